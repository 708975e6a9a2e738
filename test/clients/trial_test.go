package clients

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestATrialBesideBullMQ(t *testing.T) {
	for _, peer := range []string{rig.Redis, "valkey81"} {
		t.Run(peer, func(t *testing.T) {
			source := rig.StartServer(t, rig.Peer(t, peer), "--repl-diskless-sync-delay", "0")
			work := whileFollowing(func() { runNode(t, "queue.mjs", &servertest.Instance{Port: source.Port}) })
			report := trial.Run(t.Context(), trial.Options{Source: control.Source{Address: source.Addr()}, Progress: work})
			t.Logf("\n%v", report)
			if report.Verdict != trial.Same || report.Followed.Writes < 1000 || report.Compared.Keys == 0 {
				t.Error("want the same data after thousands of writes")
			}
		})
	}
}

// whileFollowing reads a trial's progress, and runs between its two snapshots.
type whileFollowing func()

func (work whileFollowing) Write(line []byte) (int, error) {
	if strings.HasPrefix(string(line), "2/5") {
		work()
	}
	return len(line), nil
}
