package commit

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/replication"
)

// A newer epoch ends the role of this instance. The role machine forbids everything that a fenced instance
// must not do from the moment at which the ledger has seen that epoch. This file does the rest.

type fencing struct {
	obeyed   uint64                  // the newest epoch whose fencing is complete
	draining bool                    // the instance still applies what the old primary has sent
	answers  []func(*instance.Error) // wait for the end of that
	lastAck  atomic.Int64            // see LastAck; -1: none
}

// Fence answers once this instance obeys the epoch, so that the status then has the final offset.
func (c *Core) Fence(r instance.FenceRequest, answer func(*instance.Error)) {
	if err := refusal(c.machine.Fence(r.Epoch)); err != nil {
		answer(err)
		return
	}
	if c.NoticeFencing(); c.fencing.draining {
		c.fencing.answers = append(c.fencing.answers, answer)
		return
	}
	answer(nil)
}

// NoticeFencing looks for a newer epoch in the ledger, and carries out what it means, once.
//
// A replica first applies what its old primary has sent, because clients may have been told of these writes,
// and the primary may be gone. It acknowledges none of that.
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

// electionIsOver has a replica stop listening to the old primary at once, because it gets a role in the epoch. Other
// requests, and orders of an earlier epoch, may come while the election still needs all that the replica can read.
func (c *Core) electionIsOver(epoch uint64) {
	if epoch >= c.ledger.Seen() {
		c.ledger.See(epoch)
		c.obeyFencing()
	}
}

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

// LastAck is when this instance last extended a primary's lease. Any goroutine may call it.
func (c *Core) LastAck() (at time.Duration, ever bool) {
	at = time.Duration(c.fencing.lastAck.Load())
	return at, at >= 0
}

// maxEpochStep is how far ahead of ours a replica's epoch may be. Epochs increase one by one, so no instance can
// have missed this many. Without the limit, one forged hello could use up all epochs.
const maxEpochStep = 1 << 32

// peers is the Core as link.Role.
type peers struct{ c *Core }

// Introduced obeys a higher epoch at once: the operator has decided something that this server has not heard of.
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
		// This server has no role to lose, and may hold data from outside at the address of a former primary. With an
		// epoch, that data would look like a member's that is out of date, and be overwritten.
		return link.HelloNewer, epoch
	}
	c.logger.Warningf("Instance %s says that epoch %d has begun; this instance's epoch was %d", instanceID, epoch, seen)
	c.ledger.See(epoch)
	c.host.StoreEpoch(epoch)
	c.host.After(0, c.NoticeFencing) // not now, because it closes the connection that the hello came on
	return link.HelloNewer, epoch
}

func (p peers) Acknowledged(instanceID string, linkEpoch uint64, sentAt time.Duration) {
	m, now := p.c.machine, p.c.host.Now()
	could := m.CanWrite(now)
	p.c.lag.followedAt = max(p.c.lag.followedAt, sentAt)
	if m.AckedBy(instanceID, linkEpoch, sentAt); !could && m.CanWrite(now) {
		p.c.host.Changed()
	}
}

// MayAcknowledge records the time first and then checks the epoch; fencing raises the epoch first and then reads
// the time. So either the acknowledgement is not sent, or the answer to the fencing includes it, even if the
// thread is suspended in between.
//
// A repeated acknowledgement extends no lease, because the lease counts from when the bytes were sent. If it were
// recorded, the failover of a frozen primary would wait for it.
func (p peers) MayAcknowledge(linkEpoch uint64, extends bool) bool {
	c := p.c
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
