package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

const (
	// moving is half of the slots of the first shard.
	moving    = "0-4095"
	shardKeys = 100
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

// storedShard is what an operator would know of a shard whose directory is stored.
type storedShard struct {
	Epoch           uint64
	Slots           string
	Floor, Position int64
}

// releasedSet starts two shards of a release. Without shared memory, a killed server leaves all writes in its directory.
func releasedSet(t *testing.T, r release, aof bool) *shards.Managed {
	t.Helper()
	directives := []string{"--lockstep-shared-memory", ""}
	return shards.StartManaged(t, shards.Options{Program: r.program(t, "lockstep-server"), AOF: aof, Directives: directives})
}

// storeSet kills the servers, and copies their directories into dir.
func storeSet(t *testing.T, set *shards.Managed, dir string) (all []storedShard) {
	t.Helper()
	for _, s := range set.Shards {
		all = append(all, storedShard{s.Epoch, s.Slots.String(), s.Floor, int64(s.Primary.Ledger().Position())})
	}
	for _, s := range set.Shards {
		s.Primary.Kill()
		must(t, os.CopyFS(filepath.Join(dir, s.Name), os.DirFS(s.Primary.Dir)))
	}
	return all
}

// resumeSet restarts the servers of a new set on the directories that storeSet has copied.
func resumeSet(t *testing.T, set *shards.Managed, dir string, all []storedShard) {
	t.Helper()
	for i, s := range set.Shards {
		served, err := slots.ParseSet(all[i].Slots)
		must(t, err)
		s.Primary.Kill()
		s.Primary.Dir, s.Epoch, s.Floor, s.Slots = filepath.Join(dir, s.Name), all[i].Epoch, all[i].Floor, served
	}
	for i, s := range set.Shards {
		s.Primary.Restart()
		s.Failover()
		if got := s.Primary.Ledger(); int64(got.Position()) != all[i].Position {
			t.Fatalf("%s has the ledger %v, want the position %d", s.Name, got, all[i].Position)
		}
		all[i].Epoch = s.Epoch
	}
}

// shardForms are the ways in which a shard's keys and ledger are on its disk.
var shardForms = []struct {
	name    string
	aof     bool
	persist func(*servertest.Client)
}{
	{"aof", true, func(*servertest.Client) {}},
	{"rewritten", true, rewriteAOF},
	{"snapshot", false, func(c *servertest.Client) { c.Must("OK", "SAVE") }},
}

func rewriteAOF(c *servertest.Client) {
	before, _ := strconv.Atoi(c.Info("persistence")["aof_rewrites"]) // a wrong number fails the wait
	c.Do("BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_rewrites", fmt.Sprint(before+1))
	c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
}

// writeShards stops a move at each step, in each form. The result is by folder.
func writeShards(t *testing.T, r release, dir string) map[string][]storedShard {
	sets := map[string][]storedShard{}
	for _, form := range shardForms {
		for last, step := range moveSteps {
			set, folder := releasedSet(t, r, form.aof), form.name+"/"+step.name
			fillSet(t, set, "released")
			move := set.Plan(set.Shards[0], set.Shards[1], moving)
			for _, step := range moveSteps[:last+1] {
				step.take(move)
			}
			for _, s := range set.Shards {
				form.persist(s.Client())
			}
			sets[folder] = storeSet(t, set, filepath.Join(dir, folder))
		}
	}
	return sets
}

// Present servers open the directories of each step of a move, and finish or undo the move.
func TestStoredShardsOpenWhole(t *testing.T) {
	forReleasesSince(t, firstWithShards, func(t *testing.T, r release) {
		dir, sets := stored(t, r, "shards", writeShards)
		for _, form := range shardForms {
			for _, step := range moveSteps {
				if testing.Short() && step.name != "leaving" {
					continue
				}
				folder := form.name + "/" + step.name
				t.Run(folder, func(t *testing.T) { endStoredMove(t, filepath.Join(dir, folder), sets[folder], form.aof, step.name) })
			}
		}
	})
}

func endStoredMove(t *testing.T, dir string, all []storedShard, aof bool, step string) {
	set := shards.StartManaged(t, shards.Options{AOF: aof})
	move := set.Plan(set.Shards[0], set.Shards[1], moving) // a new set gives it the ID and the epochs that the stored move has

	for range 2 { // the second start finds what the first has made of the directories
		resumeSet(t, set, dir, all)
	}
	switch step {
	case "copied", "leaving", "taken":
		if undone := move.Undo(); undone == (step == "taken") {
			t.Errorf("the move was undone: %v", undone)
		}
	case "settled":
		move.Drop()
	}
	setHas(t, set, "released")
}

// During a rolling update, source and target of a move run different versions.
func TestSlotsMoveBetweenReleasedAndPresentServers(t *testing.T) {
	set := shards.StartManaged(t, shards.Options{Program: lastRelease(t).program(t, "lockstep-server"), Shards: 1})
	fillSet(t, set, "released")
	set.Upgrade("")
	old, now := set.Shards[0], set.AddShard()
	set.Move(old, now, moving)
	setHas(t, set, "released")
	fillSet(t, set, "both")
	set.Move(now, old, moving)
	setHas(t, set, "both")
}
