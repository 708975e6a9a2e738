package compat

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

// They would drop the ledger, and serve hidden keys. The first release reads no note of a snapshot, so only
// the operator keeps it out of a shard.
func TestReleasesRefuseTheSnapshotOfAShard(t *testing.T) {
	header := snapshot.Header{Ledger: "1 Assigned 0-99 - 0-99@1"}
	file, dir := header.Append(nil), t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), rdb.AppendEOF(file, rdb.Checksum(0, file)), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := servertest.TryStart(t, "--dir", dir); err != nil {
		t.Fatal(err)
	}
	for _, commit := range []string{"3b3996ba", "fca52b6a"} {
		program := releasedServer(t, commit)
		ctx, cancel := context.WithTimeout(t.Context(), servertest.Deadline)
		output, err := exec.CommandContext(ctx, program, "--dir", dir, "--bind", "127.0.0.1", "--port", strconv.Itoa(servertest.FreePort(t))).CombinedOutput()
		cancel()
		if err == nil || !strings.Contains(string(output), "a note about") {
			t.Errorf("%s: %v\n%s", commit, err, output)
		}
	}
}

const (
	// moving is half of the slots of the first shard.
	moving    = "0-4095"
	shardKeys = 500
)

// moveSteps are the steps of a move, in order. Each leaves other ledgers, and other keys that clients must not see.
var moveSteps = []struct {
	name string
	take func(*shards.Move)
}{
	{"at rest", func(*shards.Move) {}},
	{"copied", func(m *shards.Move) {
		m.Begin()
		m.Await(instance.TransferCaughtUp)
	}},
	{"leaving", (*shards.Move).Arm},
	{"taken", (*shards.Move).HandOver},
	{"settled", (*shards.Move).Settle},
	{"gone", (*shards.Move).Drop},
}

func fillSet(t *testing.T, set *shards.Managed, value string) {
	t.Helper()
	batch := set.ClusterClient().Pipeline()
	for i := range shardKeys {
		batch.Set(t.Context(), fmt.Sprint("key", i), value, 0)
	}
	if _, err := batch.Exec(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// setHas checks that each key is served with the value, and that no shard keeps another copy.
func setHas(t *testing.T, set *shards.Managed, value string) {
	t.Helper()
	for _, s := range set.Shards {
		s.AwaitClean()
		c, owned := s.Client(), 0
		for i := range shardKeys {
			if key := fmt.Sprint("key", i); set.Owner(key) == s {
				c.Must(value, "GET", key)
				owned++
			}
		}
		c.Must(fmt.Sprint(owned), "DBSIZE")
	}
}

// Released servers stop at each step of a move. Present ones open their directories, and finish or undo the move.
func TestTheDataDirectoriesOfShardsOpenWhole(t *testing.T) {
	forReleasesSince(t, firstWithShards, openShardDirectories)
}

func openShardDirectories(t *testing.T, commit string) {
	program := releasedServer(t, commit)
	for _, form := range []struct {
		name    string
		aof     bool
		persist func(*servertest.Client)
	}{
		{"AOF", true, func(*servertest.Client) {}},
		{"rewritten AOF", true, func(c *servertest.Client) {
			before, _ := strconv.Atoi(c.Info("persistence")["aof_rewrites"]) // a wrong number fails the wait
			c.Do("BGREWRITEAOF")
			c.AwaitInfo("persistence", "aof_rewrites", fmt.Sprint(before+1))
			c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
		}},
		{"snapshot", false, func(c *servertest.Client) { c.Must("OK", "SAVE") }},
	} {
		for last, step := range moveSteps {
			t.Run(form.name+"/"+step.name, func(t *testing.T) {
				set := shards.StartManaged(t, shards.Options{Program: program, AOF: form.aof, Directives: []string{"--lockstep-shared-memory", sharedMemory(t)}})
				fillSet(t, set, "released")
				move := set.Plan(set.Shards[0], set.Shards[1], moving)
				for _, step := range moveSteps[:last+1] {
					step.take(move)
				}
				ledgers := map[*shards.Shard]slots.Position{}
				for _, s := range set.Shards {
					ledgers[s] = s.Primary.Ledger().Position()
					form.persist(s.Client())
				}
				for _, s := range set.Shards {
					s.Primary.Kill()
				}

				set.Upgrade("")
				for range 2 { // the second start finds what the first has made of it
					for _, s := range set.Shards {
						s.Primary.Restart()
						s.Failover()
						if got := s.Primary.Ledger(); got.Position() != ledgers[s] {
							t.Fatalf("%s has the ledger %v, want the position %v", s.Name, got, ledgers[s])
						}
					}
				}
				switch step.name {
				case "copied", "leaving", "taken":
					if undone := move.Undo(); undone == (step.name == "taken") {
						t.Errorf("the move was undone: %v", undone)
					}
				case "settled":
					move.Drop()
				}
				setHas(t, set, "released")
			})
		}
	}
}

// During a rolling update, source and target of a move run different versions.
func TestSlotsMoveBetweenReleasedAndPresentServers(t *testing.T) {
	forReleasesSince(t, firstWithShards, moveSlotsBetweenVersions)
}

func moveSlotsBetweenVersions(t *testing.T, commit string) {
	set := shards.StartManaged(t, shards.Options{Program: releasedServer(t, commit), Shards: 1})
	fillSet(t, set, "released")
	set.Upgrade("")
	old, now := set.Shards[0], set.AddShard()
	set.Move(old, now, moving)
	setHas(t, set, "released")
	fillSet(t, set, "both")
	set.Move(now, old, moving)
	setHas(t, set, "both")
}
