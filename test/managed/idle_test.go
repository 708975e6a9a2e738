package managed

import (
	"errors"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// watchUntil reads a stream of deltas, as the operator does, until ok accepts a status and the one before it.
func (m *member) watchUntil(what string, ok func(before, st *instance.Status) bool) (last *instance.Status) {
	m.t.Helper()
	done := errors.New("done")
	m.api.AcceptDeltas()
	err := m.api.Watch(m.ctx(), servertest.Deadline, func(st *instance.Status) error {
		before := last
		if last = st; before != nil && ok(before, st) {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) {
		m.t.Fatalf("waiting until %s: %v", what, err)
	}
	return last
}

// asleep waits until an instance makes no more statuses than it sends. Awake, it makes four times as many.
func (m *member) asleep() {
	m.t.Helper()
	inARow := 0
	m.watchUntil("it sleeps", func(before, st *instance.Status) bool {
		if inARow++; st.Seq-before.Seq > 2 || st.ReactorStallMillis > 0 {
			inARow = 0
		}
		return inARow == 3
	})
}

func TestIdleInstancesSleepAndStillCallForTheLeaseInTime(t *testing.T) {
	t.Parallel()
	const lease = 8 * time.Second // long enough for a busy machine
	c := newCluster(t, lease.Milliseconds())
	primary, replica := c.start("demo-1"), c.startProcess("demo-2")
	primary.lead(replica)
	primary.asleep()
	replica.asleep()

	replica.freeze()
	st := primary.watchUntil("it asks for renewals", func(_, st *instance.Status) bool { return !st.Lease.Sustained })
	if left := time.Duration(st.Lease.RemainingMillis) * time.Millisecond; left < lease/4 {
		t.Errorf("only %v of the lease are left", left)
	}
	primary.watchUntil("it is awake", func(before, st *instance.Status) bool { return st.Seq-before.Seq >= 4 })
}
