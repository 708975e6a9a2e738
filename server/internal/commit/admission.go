package commit

import "github.com/lockstep-db/lockstep/server/config"

// surge is backpressure on writers while the stream is too far ahead of those who read it.
//
// Disk and replicas get the stream at the end of an iteration, and some dozen clients with large values can add more
// in one than may wait for either. And in quorum mode a pipeline can run ahead of all replicas. The server would
// then disconnect the replicas, however fast they are, although its clients wait for them.
type surge struct {
	inTurn bool // one iteration has added as much as may be committed at once
	unheld bool // in quorum mode or under a loss bound, too much has not been acknowledged
}

// leastDiskWait is how many bytes of the stream may wait for the disk at least. With less, a burst
// of large values would look like a disk that fails.
const leastDiskWait = 4 << 20

// MayAwaitDisk is how many bytes of the stream may wait for the disk: a quarter of what may wait
// for a slow replica. The operator reckons with that when it divides a pod's memory.
func (c *Core) MayAwaitDisk() int64 {
	if limit := c.host.Config().OutputLimits[config.ClassReplica].Hard; limit > 0 {
		return max(limit/4, leastDiskWait)
	}
	return 64 << 20
}

// Failure is why no write can be made safe: the AOF cannot be written, or an invariant is broken. nil: they can.
func (c *Core) Failure() error {
	if c.breach != nil {
		return c.breach
	}
	return c.log.failure
}

// Refuses reports whether a change would wait in vain, for the disk or for replicas.
func (c *Core) Refuses() bool { return c.Failure() != nil || c.Stuck() }

// Crowded reports whether all changes have to wait for Ready.Resume, because the disk is behind.
func (c *Core) Crowded() bool { return c.log.crowded }

// Surging reports whether clients' writes have to wait until Relieve ends that.
func (c *Core) Surging() bool { return c.surge.inTurn || c.surge.unheld }

// TurnIsFull reports whether they wait only for the next iteration.
func (c *Core) TurnIsFull() bool { return c.surge.inTurn }

// Throttle is called after a request that may have added to the stream.
func (c *Core) Throttle() {
	if c.quorum.pacer.window > 0 {
		c.holdWritesIf(c.boundHoldsWrites())
	}
	if c.node.Unfed() <= leastDiskWait/2 && (!c.Quorum() || c.End()-c.quorum.held <= leastDiskWait) {
		return // below any limit
	}
	u, most := &c.surge, c.MayAwaitDisk()
	u.inTurn = u.inTurn || c.node.Unfed() > most/2 // with the other half waiting, the AOF is Crowded
	c.holdWritesIf(c.unheld() > most)
}

// holdWritesIf begins a surge if the replicas are too far behind. Only Relieve ends it.
func (c *Core) holdWritesIf(tooFarBehind bool) {
	if tooFarBehind && !c.surge.unheld {
		c.surge.unheld = true
		c.beginQuorumWait() // perhaps no reply waits, and the writers must not wait for ever either
	}
}

// Relieve ends a surge that is over. The host calls it just before waiting clients resume. Any earlier, those
// whose requests have only just arrived would go first each time.
func (c *Core) Relieve() {
	c.countAcks()
	c.judgeBound()
	half := c.MayAwaitDisk() / 2
	tooFarBehind := c.unheld() > half || (c.bounded() && c.boundHoldsWrites())
	c.surge = surge{inTurn: c.node.Unfed() > half, unheld: c.surge.unheld && tooFarBehind}
}

// unheld is for how many bytes of the stream new writes have to wait in quorum mode. While the server refuses
// writes, they need not wait for that answer.
func (c *Core) unheld() int64 {
	if c.Quorum() && !c.Stuck() {
		return int64(c.End() - max(c.quorum.held, c.quorum.began))
	}
	return 0
}
