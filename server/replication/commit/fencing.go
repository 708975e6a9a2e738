package commit

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A newer epoch ends the role of this instance, which is then fenced. From the moment at which the ledger has seen that
// epoch, the role machine forbids everything that a fenced instance must not do. This file does the remaining work: it
// closes the links and answers the operator.

// fencing is how far the instance has carried out the fencing by a newer epoch.
type fencing struct {
	obeyed   uint64                  // the newest epoch whose fencing is complete
	draining bool                    // the replica is still applying what its old primary has sent
	answers  []func(*instance.Error) // the callbacks of the Fence requests that wait for the draining to end
	lastAck  atomic.Int64            // the time that LastAck returns; -1 before the first acknowledgement
}

// Fence carries out the operator's request to obey a new epoch. On a replica the answer waits until the old primary's
// last bytes are applied, so that the instance's status in the answer has the final offset.
func (c *Core) Fence(r instance.FenceRequest, answer func(*instance.Error)) {
	if err := refusal(c.machine.Fence(r.Epoch)); err != nil {
		answer(err)
		return
	}
	c.NoticeFencing()
	if c.fencing.draining {
		c.fencing.answers = append(c.fencing.answers, answer)
		return
	}
	answer(nil)
}

// NoticeFencing fences the instance if the ledger has seen an epoch that the instance has not obeyed yet.
//
// A replica first applies the writes that its old primary has sent, because clients may have got replies to these
// writes, and the primary may be gone. The replica does not acknowledge these writes, because an acknowledgement would
// extend the old primary's lease.
func (c *Core) NoticeFencing() {
	f := &c.fencing
	if c.machine == nil || f.obeyed >= c.ledger.Seen() || f.draining {
		return
	}
	if c.state != Replica {
		c.obeyFencing()
		return
	}
	f.draining = true
	c.node.Drain(func() {
		answers := f.answers
		f.draining, f.answers = false, nil
		c.obeyFencing()
		for _, answer := range answers {
			answer(nil)
		}
	})
}

// electionIsOver is called for an order that assigns a role in the epoch. Such an order proves that the election has
// ended, so a replica stops draining its old primary's link at once. An order of an earlier epoch proves nothing: the
// election may still need every byte that the replica can read.
func (c *Core) electionIsOver(epoch uint64) {
	if epoch >= c.ledger.Seen() {
		c.ledger.See(epoch)
		c.obeyFencing()
	}
}

// obeyFencing completes the fencing for the newest epoch in the ledger, once per epoch. If the instance has a role from
// an older epoch, the role ends, and so does a running handover.
func (c *Core) obeyFencing() {
	seen := c.ledger.Seen()
	if c.fencing.obeyed >= seen {
		return
	}
	c.fencing.obeyed = seen
	if c.machine.Fenced() {
		c.logger.Warningf("Fenced by epoch %d: the role of %s in epoch %d has ended", seen, c.machine.Role(), c.machine.RoleEpoch())
		c.breakOffHandover(instance.CodeStaleEpoch, fmt.Sprintf("epoch %d began", seen))
		c.become(transition{RoleChange: RoleChange{To: Fenced}, why: "this instance has been fenced"})
	}
	c.host.Changed()
}

// LastAck returns when this instance last sent an acknowledgement that extended a primary's lease, and whether it ever
// did. Any goroutine may call LastAck.
func (c *Core) LastAck() (at time.Duration, ever bool) {
	at = time.Duration(c.fencing.lastAck.Load())
	return at, at >= 0
}

// maxEpochStep is how far a replica's epoch may be ahead of this instance's. Epochs increase one by one, so no instance
// can have missed this many. Without the limit, one forged hello could use up all epochs.
const maxEpochStep = 1 << 32

// peers implements link.Role, through which the replication links ask the Core about other instances.
type peers struct{ c *Core }

// Introduced answers the hello of an instance that wants to replicate from this server. The results say how the peer's
// epoch compares with this server's, and which epoch to report to the peer. A higher epoch is obeyed at once, because
// it shows that the operator has made a decision of which this server has not heard.
func (p peers) Introduced(epoch uint64, instanceID string) (link.HelloAnswer, uint64) {
	c := p.c
	seen := c.ledger.Seen()
	switch {
	case epoch < seen || !replication.ValidID(instanceID):
		return link.HelloStale, seen
	case epoch-seen > maxEpochStep:
		c.logger.Warningf("Instance %s says that epoch %d has begun, which is impossible: this instance's epoch is %d", instanceID, epoch, seen)
		return link.HelloStale, seen
	case epoch == seen:
		return link.HelloSame, seen
	case seen == 0:
		// This server has never seen an epoch, so it has no role to lose. It may hold data from outside the cluster, at
		// the address of a former primary. If the server stored the epoch, that data would look like the outdated data
		// of a member, and be overwritten.
		return link.HelloNewer, epoch
	}
	c.logger.Warningf("Instance %s says that epoch %d has begun; this instance's epoch was %d", instanceID, epoch, seen)
	c.ledger.See(epoch)
	c.host.StoreEpoch(epoch)
	// Fencing is deferred, because it closes the connection on which the hello arrived.
	c.host.After(0, c.NoticeFencing)
	return link.HelloNewer, epoch
}

// Acknowledged counts a replica's acknowledgement of bytes that were sent at sentAt towards the primary's lease.
// linkEpoch is the epoch in the replica's hello. If the lease becomes valid again, the host is told that the instance's
// status has changed.
func (p peers) Acknowledged(instanceID string, linkEpoch uint64, sentAt time.Duration) {
	m, now := p.c.machine, p.c.host.Now()
	couldWrite := m.CanWrite(now)
	p.c.lag.followedAt = max(p.c.lag.followedAt, sentAt)
	m.AckedBy(instanceID, linkEpoch, sentAt)
	if !couldWrite && m.CanWrite(now) {
		p.c.host.Changed()
	}
}

// MayAcknowledge reports whether this replica may send an acknowledgement on a link that began in linkEpoch. extends
// says that the acknowledgement covers new bytes, and so extends the primary's lease.
//
// MayAcknowledge records the time first and then checks the epoch; fencing raises the epoch first and then reads the
// time. So either the acknowledgement is not sent, or the answer to the fencing includes its time, even if the thread
// is suspended in between.
//
// A repeated acknowledgement extends no lease, because the lease counts from when the bytes were sent. Recording its
// time would only delay the failover of a frozen primary.
func (p peers) MayAcknowledge(linkEpoch uint64, extends bool) bool {
	c := p.c
	c.noteAcknowledgement()
	if !extends {
		return c.machine.Acknowledges(linkEpoch)
	}
	before := c.fencing.lastAck.Swap(int64(c.host.Elapsed()))
	if c.machine.Acknowledges(linkEpoch) {
		return true
	}
	c.fencing.lastAck.Store(before)
	return false
}
