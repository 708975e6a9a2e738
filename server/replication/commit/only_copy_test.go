package commit_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Until the next poll of the disk, a promoted server took its writes for a replica's, which need not be in the file.
func TestTheFirstReplyAfterAPromotionWaitsForTheFile(t *testing.T) {
	r := newRig(t, false)
	r.Settings.SharedMemory = config.SharedMemoryAuto
	r.openLog("everysec")
	r.Core.Rewrite()
	r.EndSnapshot(true)
	r.Core.ReplicaOf(link.Target{Host: "10.0.0.1", Port: 6379})
	r.Core.PollLog()
	actions["disk"](r)

	r.Core.Lead()
	actions["disk"](r)
	actions["write"](r)
	if got := r.endTurn(commit.Turn{}); got == "release" {
		t.Fatal("the reply leaves before the file has the write")
	}
	actions["disk"](r)
	if got := r.endTurn(commit.Turn{}); got != "release" {
		t.Errorf("with the write in the file, the decision is %q", got)
	}
}
