package commit_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

func TestASurgeEndsWhenTheReplicasAreFed(t *testing.T) {
	r := newRig(t, true)
	r.Settings.OutputLimits[config.ClassReplica].Hard = 1
	r.Core.Append(bytes.Repeat(write, int(r.Core.MayAwaitDisk())/len(write)))
	r.Core.Throttle()
	r.Core.Relieve()
	if !r.Core.Surging() {
		t.Fatal("writes go on before the replica has got the last ones")
	}
	observations["reply"](r)
	r.Core.Relieve()
	if r.Core.Surging() {
		t.Error("writes still wait")
	}
}

// Writes pause meanwhile, and G9 bounds that pause.
func TestAHandoverEndsAtItsDeadline(t *testing.T) {
	r := newRig(t, true)
	actions["write"](r)
	var refusal *instance.Error
	r.Core.Handover(instance.HandoverRequest{Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq,
		TargetInstanceID: replicaID, TimeoutMillis: 500}, func(err *instance.Error) {
		refusal = err
	})
	r.Pass(499 * time.Millisecond)
	if refusal != nil {
		t.Fatalf("it has ended early: %v", refusal)
	}
	r.Pass(time.Millisecond)
	if refusal == nil || refusal.Code != instance.CodeHandoverTimeout {
		t.Errorf("at the deadline the answer is %v", refusal)
	}
}

func TestSharedMemoryIsFlushedWhenItHoldsMuch(t *testing.T) {
	for writes, flushed := range map[int]bool{1: false, 256 << 10 / len(write): false, 256<<10/len(write) + 1: true} {
		r := newRig(t, false)
		actions["everysec"](r)
		actions["disk"](r)
		r.Core.Append(bytes.Repeat(write, writes))
		r.Core.Commit()
		actions["disk"](r)
		if inFile := observations["pod"](r) == writes; inFile != flushed {
			t.Errorf("%d writes are in the file at once: %t", writes, inFile)
		}
	}
}

// Once a higher claim is on its way to the disk, a crash may find it there. So writes have to keep to it from then on.
func TestAClaimBindsFromWhenItIsSent(t *testing.T) {
	r := newRig(t, true)
	for _, action := range []string{"everysec", "disk", "claim", "fsync-always", "disk"} {
		actions[action](r)
	}
	r.Core.KeepClaim()
	if claimed := r.Core.Claimed(); claimed != commit.ClaimsSynced {
		t.Fatalf("while the claim is being stored, the server keeps to %v", claimed)
	}
	actions["fsync-everysec"](r)
	actions["write"](r)
	if reply := observations["reply"](r); reply == "release" {
		t.Error("a write is acknowledged before its sync")
	}
}

// The election is over, so no more of the old primary's stream is needed. An order of an earlier epoch says nothing of the kind.
func TestOnlyAnOrderOfTheNewestEpochEndsTheOldRoleAtOnce(t *testing.T) {
	for order, obeyed := range map[uint64]uint64{2: 1, 3: 3} {
		r := newRig(t, true)
		r.Core.NoticeFencing()
		r.ledger.See(3)
		_ = r.Core.Promote(instance.PromoteRequest{Epoch: order, BootID: "another boot"}, nil) // refused either way
		if got := r.status().ObeyedEpoch; got != obeyed {
			t.Errorf("after an order of epoch %d it obeys %d, want %d", order, got, obeyed)
		}
	}
}

// Until then new writes wait, but the first progress ends their refusal.
func TestWritesResumeWhenTheLastOneIsAcknowledged(t *testing.T) {
	r := newRig(t, true)
	actions["quorum"](r)
	actions["write"](r)
	observations["reply"](r)
	written := r.Core.Node().Offset()
	r.Pass(4 * time.Second)
	r.Core.Tick()
	for _, offset := range []int64{written - 1, written} {
		r.replica.Acknowledge(bytes.Fields(fmt.Append(nil, offset)))
		r.Core.Acknowledged()
		observations["reply"](r)
		r.Core.Relieve()
		if refuses, wait := r.Core.Refuses(), r.Core.Surging(); refuses || wait != (offset < written) {
			t.Errorf("with %d of %d bytes acknowledged, writes are refused: %t, and wait: %t", offset, written, refuses, wait)
		}
	}
}

func TestARewriteIsWantedUntilItBegins(t *testing.T) {
	r := newRig(t, true)
	actions["everysec"](r)
	actions["disk"](r)
	r.Core.WantBase()
	wanted := r.Core.BaseWanted()
	r.Core.Rewrite()
	if !wanted || r.Core.BaseWanted() {
		t.Errorf("it was wanted: %t, and is after it has begun: %t", wanted, r.Core.BaseWanted())
	}
}

// The server reads no acknowledgements during a long command. That excuses silent replicas once, and not for ever.
func TestLongCommandsPutTheQuorumTimeoutOffOnlyOnce(t *testing.T) {
	r := newRig(t, true)
	actions["quorum"](r)
	actions["write"](r)
	observations["reply"](r)
	for _, want := range []bool{false, true} {
		r.Began = r.Time
		r.Time += 5 * time.Second
		r.Core.Tick()
		if stuck := r.Core.Stuck(); stuck != want {
			t.Errorf("after %v of long commands, writes are refused: %t", r.Time, stuck)
		}
	}
}
