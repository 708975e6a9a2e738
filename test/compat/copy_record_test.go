package compat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// A released replica is repaired, which sets its data aside, and then gets a finding. The present server has both.
func TestFindingsAndDataThatWasSetAsideOpenWhole(t *testing.T) {
	forReleasesSince(t, firstWithCopyRecords, func(t *testing.T, commit string) {
		const check, lease = "00000000000000c1", 60_000
		cluster := testoperator.NewCluster(t, instancetest.New(t))
		volume := []string{"--dir", t.TempDir(), "--enable-debug-command", "yes"}
		primary := cluster.Start(t, servertest.Start, "demo-1")
		old := cluster.Start(t, testoperator.Binary(releasedServer(t, commit)), "demo-2", volume...)
		follow := instance.FollowRequest{Epoch: 1, LeaseMillis: lease, Primary: instance.Endpoint{Port: primary.Port}}
		primary.Admit()
		old.Admit()
		primary.Promote(instance.PromoteRequest{Epoch: 1, LeaseMillis: lease, Members: 1})
		old.Follow(follow)
		old.UntilConnected()
		old.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "v")
		primary.Must(primary.API.Check(primary.Context(), instance.CheckRequest{Epoch: 1, ID: check}))
		old.Until("the check has ended", func(st *instance.Status) bool { return st.Check.Last != nil })
		follow.RepairAfter = check
		old.Follow(follow)
		st := old.Until("it is repaired", func(st *instance.Status) bool {
			return st.Check.RepairedAfter == check && st.Copy.SetAside.Kept()
		})
		finding := instance.Finding{Verdict: instance.VerdictDisputed, Check: check, Side: 2}
		record := instance.RecordRequest{InstanceID: st.InstanceID, Revision: st.Copy.Revision, Finding: finding}
		want := old.Must(old.API.Record(old.Context(), record))
		old.Stop(t)

		now := cluster.Start(t, servertest.Start, "demo-2", volume...)
		if got := now.Admit().Copy.CopyRecord; got != want.Copy.CopyRecord || got.Finding != finding {
			t.Errorf("the record is %+v, want %+v", got, want.Copy.CopyRecord)
		}
		restored, setAside := t.TempDir(), now.Client(t).Text("REPLCHECK", "SETASIDE", "0")
		if err := os.WriteFile(filepath.Join(restored, "dump.rdb"), []byte(setAside), 0o600); err != nil {
			t.Fatal(err)
		}
		servertest.Start(t, "--dir", restored, "--appendonly", "no").Client(t).Must("v", "GET", "only-here")
	})
}
