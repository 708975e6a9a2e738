package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
	"github.com/lockstep-db/lockstep/internal/lostwrites"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// storedInstance describes the directory of demo-1, a former primary that has lost a write in a failover. Where the release
// has copy records, demo-1 was then repaired, which set its data aside, and has got storedFinding.
type storedInstance struct {
	InstanceID string
	Epoch      uint64
	Content    content
	Revision   uint64 // of the copy record
}

const (
	storedCheck = "00000000000000c1"
	leaseMillis = 60_000
)

var storedFinding = instance.Finding{Verdict: instance.VerdictDisputed, Check: storedCheck, Side: 2}

func writeInstance(t *testing.T, r release, dir string) storedInstance {
	cluster := testoperator.NewCluster(t, instancetest.New(t))
	persistence := []string{"--save", "3600 1"}
	if r.since(firstWithAOF) {
		persistence = []string{"--appendonly", "yes"}
	}
	old := cluster.Start(t, r.server(t), "demo-1", append(persistence, "--dir", dir, "--enable-debug-command", "yes")...)
	next := cluster.Start(t, r.server(t), "demo-2", "--enable-debug-command", "yes")
	t.Cleanup(next.Kill) // a primary would wait for a successor
	old.Admit()
	next.Admit()
	old.Promote(instance.PromoteRequest{Epoch: 1, LeaseMillis: leaseMillis, Members: 1})
	next.Follow(instance.FollowRequest{Epoch: 1, LeaseMillis: leaseMillis, Primary: instance.Endpoint{Port: old.Port}})
	next.UntilConnected()
	c := old.Client(t)
	reads := append(populate(t, c, "0", small), []string{"EXISTS", "lost"})
	c.Must("1", "WAIT", "1", "0")

	next.Fence(2)
	c.Must("OK", "SET", "lost", "write")
	old.Fence(2)
	next.Promote(instance.PromoteRequest{Epoch: 2, LeaseMillis: leaseMillis, Members: 1})
	follow := instance.FollowRequest{Epoch: 2, LeaseMillis: leaseMillis, Primary: instance.Endpoint{Port: next.Port}}
	old.Follow(follow)
	old.Until("it has saved its tail", func(st *instance.Status) bool { return st.SavedTail != nil })
	facts := storedInstance{InstanceID: old.UntilConnected().InstanceID, Epoch: 2}
	if r.since(firstWithCopyRecords) {
		facts.Revision = repairAndDispute(t, old, next, follow)
	}
	facts.Content = remember(next.Client(t), reads) // a replica refuses some of the reads
	old.Stop(t)
	return facts
}

// repairAndDispute returns the revision of the replica's copy record.
func repairAndDispute(t *testing.T, replica, primary *testoperator.Member, follow instance.FollowRequest) uint64 {
	replica.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "v")
	primary.Must(primary.API.Check(primary.Context(), instance.CheckRequest{Epoch: follow.Epoch, ID: storedCheck}))
	replica.Until("the check has ended", func(st *instance.Status) bool { return st.Check.Last != nil })
	follow.RepairAfter = storedCheck
	replica.Follow(follow)
	st := replica.Until("it is repaired", func(st *instance.Status) bool {
		return st.Check.RepairedAfter == storedCheck && st.Copy.SetAside.Kept()
	})
	replica.UntilConnected()
	record := instance.RecordRequest{InstanceID: st.InstanceID, Revision: replica.Status().Copy.Revision, Finding: storedFinding}
	return replica.Must(replica.API.Record(replica.Context(), record)).Copy.Revision
}

func TestStoredInstancesOpenWhole(t *testing.T) {
	forReleasesSince(t, firstRelease, func(t *testing.T, r release) {
		dir, want := stored(t, r, "instance", writeInstance)
		if r.since(firstWithCopyRecords) {
			dateSetAsideNow(t, dir)
		}
		cluster := testoperator.NewCluster(t, instancetest.New(t))
		for range 2 { // the second start finds what the first has made of the directory
			m := cluster.Start(t, servertest.Start, "demo-1",
				"--dir", dir, "--appendonly", "yes", "--enable-debug-command", "yes", "--shutdown-timeout", "0")
			st := m.Admit()
			if st.InstanceID != want.InstanceID || st.Epoch != want.Epoch {
				t.Fatalf("the instance is %s in epoch %d, want %s in epoch %d", st.InstanceID, st.Epoch, want.InstanceID, want.Epoch)
			}
			m.Until("it has loaded its data", func(st *instance.Status) bool { return st.Loading == nil })
			want.Epoch++
			m.Fence(want.Epoch)
			m.Promote(instance.PromoteRequest{Epoch: want.Epoch, LeaseMillis: leaseMillis, Members: 1})
			want.Content.heldBy(t, m.Client(t))
			if r.since(firstWithCopyRecords) {
				if got := st.Copy.CopyRecord; got.Finding != storedFinding || got.Revision < want.Revision {
					t.Errorf("the record is %+v, want revision %d with %+v", got, want.Revision, storedFinding)
				}
				hasTheDataThatWasSetAside(t, m.Client(t))
			}
			hasTheLostWrite(t, m.Client(t))
			m.Stop(t)
		}
	})
}

// dateSetAsideNow keeps the server from removing the data that was set aside, as it does after a week.
func dateSetAsideNow(t *testing.T, dir string) {
	t.Helper()
	path := filepath.Join(dir, copyrecord.FileName)
	dated := regexp.MustCompile(`"atMillis":\d+`).ReplaceAll(read(t, path), fmt.Append(nil, `"atMillis":`, time.Now().UnixMilli()))
	must(t, os.WriteFile(path, dated, 0o600))
}

func hasTheLostWrite(t *testing.T, c *servertest.Client) {
	t.Helper()
	listing, _ := c.Do("REPLCHECK", "LOSTWRITES").([]any)
	if len(listing) != 2 {
		t.Fatalf("the saved tails are %v, want one name and its size", listing)
	}
	name := listing[0].(string)
	tail := lostwrites.File{Name: name, Bytes: listing[1].(int64), ReadAt: func(offset int64) ([]byte, error) {
		return []byte(c.Text("REPLCHECK", "LOSTWRITES", name, strconv.FormatInt(offset, 10))), nil
	}}
	var commands strings.Builder
	_, err := lostwrites.Search([]lostwrites.File{tail}, lostwrites.Query{}, lostwrites.NewLineExporter(&commands))
	if err != nil || !strings.HasSuffix(commands.String(), "SET lost write\n") {
		t.Errorf("the lost writes are %q: %v", &commands, err)
	}
}

func hasTheDataThatWasSetAside(t *testing.T, c *servertest.Client) {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(c.Text("REPLCHECK", "SETASIDE", "0")), 0o600))
	servertest.Start(t, "--dir", dir, "--appendonly", "no").Client(t).Must("v", "GET", "only-here")
}
