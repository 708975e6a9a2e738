package server

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Here managed mode and replication meet: replication asks this file before it feeds a replica or
// acknowledges to a primary, and gets its orders from here.

// maxEpochStep is how far ahead of ours a replica's epoch may be. Epochs increase one by one, so
// no instance can have missed this many. Without the limit, one forged hello could use up all
// epochs.
const maxEpochStep = 1 << 32

// helloReceived handles a replica's introduction. The replica's acknowledgements on that
// connection count for the epoch that it names.
//
// A higher epoch than ours means that the operator has decided something that this server
// has not heard of. The server obeys it at once, but stores it on another goroutine: a
// replica's hello must not make clients wait for a disk.
func (s *Server) helloReceived(epoch uint64, instanceID string) (link.HelloAnswer, uint64) {
	m := &s.managed
	seen := m.ledger.Seen()
	switch {
	case epoch < seen || !replication.ValidID(instanceID):
		return link.HelloStale, seen
	case epoch-seen > maxEpochStep:
		s.log.Warningf("Instance %s says that epoch %d has begun, which is impossible: this instance's epoch is %d", instanceID, epoch, seen)
		return link.HelloStale, seen
	case epoch == seen:
		return link.HelloSame, seen
	}
	s.log.Warningf("Instance %s says that epoch %d has begun; this instance's epoch was %d", instanceID, epoch, seen)
	m.ledger.See(epoch)
	m.running.Go(func() {
		if err := m.ledger.Raise(epoch); err != nil {
			s.log.Warningf("Epoch %d is obeyed, but is not on disk: %v", epoch, err)
		}
	})
	s.reactor.After(0, s.noticeFencing) // not now, because it closes connections, including the one that the hello came on
	return link.HelloNewer, epoch
}

// leaseAcked handles the acknowledgement of bytes that were sent at sentAt.
func (s *Server) leaseAcked(instanceID string, linkEpoch uint64, sentAt time.Duration) {
	m := s.managed.machine
	could := m.CanWrite(s.clock.Mono)
	m.AckedBy(instanceID, linkEpoch, sentAt)
	if !could && m.CanWrite(s.clock.Mono) {
		s.statusChanged()
	}
}

// mayAcknowledge reports whether a replica may send an acknowledgement. linkEpoch is the epoch of
// the hello with which the link began.
//
// It records the time first and then checks the epoch; fencing raises the epoch first and then
// reads the time. So either the acknowledgement is not sent, or the answer to the fencing
// includes it, even if the reactor is suspended in between.
//
// A repeated acknowledgement extends no lease, because the lease counts from when the bytes were
// sent. So it is not recorded. Otherwise the failover of a frozen primary would also have to wait
// for acknowledgements that its replicas merely repeat.
func (s *Server) mayAcknowledge(linkEpoch uint64, extends bool) bool {
	m := &s.managed
	if !extends {
		return m.machine.Acknowledges(linkEpoch)
	}
	before := m.lastAck.Swap(int64(s.clock.Elapsed()))
	if m.machine.Acknowledges(linkEpoch) {
		return true
	}
	m.lastAck.Store(before)
	return false
}

// assignment is the operator's latest order to follow a primary.
type assignment struct {
	primary instance.Endpoint
	source  *instance.Endpoint // the replica to take a full copy from; nil: the primary
	epoch   uint64             // that the hello names
}

// repeats reports whether an order leaves the link of the one before as it is. An operator that takes over does not know
// which source its predecessor has named, and a copy that is under way must not begin anew for that.
func (a assignment) repeats(before assignment) bool {
	return a.epoch == before.epoch && a.primary == before.primary && (a.source == nil || before.source != nil && *a.source == *before.source)
}

func (s *Server) followAssigned(a assignment) {
	m := &s.managed
	hello := &replication.Hello{Epoch: a.epoch, InstanceID: m.ledger.InstanceID(), User: instance.ReplicationUser, Password: m.users.password}
	m.hello = hello
	to := func(e instance.Endpoint) link.Target {
		return link.Target{Host: e.Host, Port: e.Port, Hello: hello, Encrypted: e.TLS}
	}
	t := to(a.primary)
	if a.source != nil {
		source := to(*a.source)
		t.Source = &source
	}
	s.followTarget(t)
}

// replicaProgress returns how far the replica with this instance ID has acknowledged the
// stream, and whether it is online and has everything. Its newest connection counts, because an older
// one may be dead.
func (s *Server) replicaProgress(instanceID string) (acked int64, online, complete bool) {
	for _, f := range slices.Backward(s.repl.Feeds()) {
		if f.InstanceID() == instanceID {
			p := f.Progress()
			return p.Confirmed, f.Online(), p.Holds(s.repl.Offset())
		}
	}
	return 0, false, false
}
