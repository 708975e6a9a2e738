package managed

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// TestWhatAKilledPrimaryHadAnsweredIsNotLost: the writes were in the replica's socket, and
// the replica, which was busy, left the link to the dead primary before it had read them all.
func TestWhatAKilledPrimaryHadAnsweredIsNotLost(t *testing.T) {
	lastWritesSurvive(t, func(replica *member) (*instance.Status, error) {
		return replica.api.Fence(replica.ctx(), instance.FenceRequest{Epoch: 2})
	})
}

// TestOtherRequestsDoNotCostTheLastWrites: the operator also tells users
// while an election waits, and each request but a fence had the replica leave the link at once.
func TestOtherRequestsDoNotCostTheLastWrites(t *testing.T) {
	lastWritesSurvive(t, func(replica *member) (*instance.Status, error) {
		st := replica.status()
		return replica.api.Users(replica.ctx(), instance.UsersRequest{
			Epoch: 2, BootID: st.BootID, StatusSeq: st.Seq, Version: "2", ReplicationPassword: "secret",
			Users: []instance.User{{Name: instance.DefaultUser, NoPassword: true, Rules: []string{"~*", "+@all"}}},
		})
	})
}

// lastWritesSurvive kills a primary whose writes wait in the socket of a busy replica, which then learns of epoch 2 by tell.
func lastWritesSurvive(t *testing.T, tell func(replica *member) (*instance.Status, error)) {
	c := newCluster(t, longLease)
	primary, replica := c.startProcess("demo-1"), c.startProcess("demo-2")
	primary.promote(1, 1)
	replica.follow(1, primary)
	replica.caughtUp(primary)

	// A client that has waited goes on at the end of a turn. Elsewhere the replica would read its primary right after the sleep.
	sleeper := replica.Client(t)
	sleeper.Send("XREAD", "BLOCK", "100", "STREAMS", "none", "$")
	sleeper.Send("DEBUG", "SLEEP", "1")
	replica.until("the replica is busy", func(st *instance.Status) bool { return st.ReactorStallMillis > 0 })
	// More than a replica reads at once, and less than sockets take.
	const writes = 200
	client := primary.Client(t)
	for i := range writes {
		client.Must("OK", "SET", fmt.Sprint("key:", i), strings.Repeat("x", 1000))
	}
	primary.Kill()
	// It answers that it is busy, or later with what it has; either way it has heard of the epoch.
	if st, err := tell(replica); err != nil && instance.CodeOf(err) != instance.CodeBusy {
		t.Fatalf("the request: %v, %v", st, err)
	}
	replica.until("the replica obeys the new epoch", func(st *instance.Status) bool { return st.ObeyedEpoch == 2 })
	replica.Client(t).Must(fmt.Sprint(writes), "DBSIZE")
}
