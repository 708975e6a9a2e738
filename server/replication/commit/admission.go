package commit

import "github.com/lockstep-db/lockstep/server/process/config"

// backpressure makes writers wait while the stream is too far ahead of the AOF and the replicas.
//
// The AOF and the replicas get new bytes only at the end of an event-loop iteration, and a few dozen clients with large
// values can add more in one iteration than the AOF's queue or a replica's output buffer may take. In quorum mode a
// pipeline can also run ahead of all replicas. Without backpressure the server would disconnect the replicas for
// exceeding their output buffer limit, however fast they are, although its clients wait for them.
type backpressure struct {
	// iterationFull says that this iteration has added as many bytes as may be committed at once.
	iterationFull bool
	// replicasBehind says that, in quorum mode or under a loss bound, too much of the stream is unacknowledged.
	replicasBehind bool
	// longWait is what a write has waited too long for: see Core.longWait.
	longWait waitReason
	// successorBehind says that the target of a handover has to catch up first: see catch_up.go.
	successorBehind bool
}

// awaitsReplicas reports whether writers wait for an acknowledgement.
func (b backpressure) awaitsReplicas() bool { return b.awaitsQuorum() || b.successorBehind }

// awaitsQuorum reports whether writers wait for an acknowledgement of the quorum.
func (b backpressure) awaitsQuorum() bool { return b.replicasBehind || b.longWait == forQuorum }

// minDiskQueueBytes is the lower limit of MayAwaitDisk. With a smaller limit, a burst of large values would look like a
// failing disk.
const minDiskQueueBytes = 4 << 20

// MayAwaitDisk returns how many bytes of the stream may be queued for the disk: a quarter of the hard
// client-output-buffer-limit of replicas, or 64 MiB if there is no such limit. The operator assumes the same fraction
// when it divides a pod's memory.
func (c *Core) MayAwaitDisk() int64 {
	if limit := c.host.Config().OutputLimits[config.ClassReplica].Hard; limit > 0 {
		return max(limit/4, minDiskQueueBytes)
	}
	return 64 << 20
}

// crowdedAt returns the length of the AOF's queue, in bytes, above which all changes have to wait. Above an inherited queue,
// that leaves the same room for small writes as diskpace.Backlog.QueueLimit leaves on any primary.
func (c *Core) crowdedAt() int64 {
	half := c.MayAwaitDisk() / 2
	return max(half, c.log.inherited+half/8)
}

// LongestQueue returns how many bytes writers can queue for the disk before all of them wait. The result exceeds MayAwaitDisk
// only while a new primary works off an inherited queue.
func (c *Core) LongestQueue() int64 { return c.crowdedAt() + c.MayAwaitDisk()/2 }

// inheritQueue lets a new primary take small writes behind all that it has queued for the disk as a replica. Nothing has paced
// that stream, so the queue can be far longer than a primary's, and take a slow disk many seconds.
func (c *Core) inheritQueue() {
	if l := &c.log; l.queue != nil {
		l.inherited = l.queue.Waiting()
		c.sessions.resume = c.sessions.resume || l.queueFull
		l.queueFull = false
	}
}

// Failure returns why no write can be made safe: the AOF cannot be written, or an invariant is broken. The result is
// nil on a healthy server.
func (c *Core) Failure() error {
	if c.breach != nil {
		return c.breach
	}
	return c.log.failure
}

// Refuses reports whether writes are refused, because their replies would wait in vain for a failed AOF or for silent
// replicas, or because an invariant is broken.
func (c *Core) Refuses() bool { return c.Failure() != nil || c.Stuck() }

// Crowded reports whether the AOF's queue is so long that all changes to the data have to wait for Ready.Resume.
func (c *Core) Crowded() bool { return c.log.queueFull }

// Surging reports whether backpressure makes clients' writes wait. Throttle turns backpressure on, and Relieve turns it
// off.
func (c *Core) Surging() bool { return c.StreamIsFull() || c.RepliesLag() }

// StreamIsFull reports whether backpressure applies to all that adds to the stream. Otherwise Surging spares published messages.
func (c *Core) StreamIsFull() bool {
	return c.backpressure.iterationFull || c.backpressure.replicasBehind || c.backpressure.successorBehind
}

// RepliesLag reports whether writes wait before they run, because an earlier write has waited too long for the quorum or the AOF.
func (c *Core) RepliesLag() bool { return c.backpressure.longWait != notWaiting }

// Paced reports whether writes wait for replicas, and not only for the next event-loop iteration or for the AOF.
func (c *Core) Paced() bool { return c.backpressure.awaitsReplicas() && !c.TurnIsFull() }

// TurnIsFull reports whether this event-loop iteration has added so much to the stream that further writes have to wait
// for the next iteration.
func (c *Core) TurnIsFull() bool { return c.backpressure.iterationFull }

// Throttle turns backpressure on if this iteration has added too much to the stream, or if the replicas are too far
// behind. The host calls Throttle after each request that may have added to the stream.
func (c *Core) Throttle() {
	if c.bounded() {
		c.throttleForBound()
	}
	if c.catchUp != nil && c.successorBlocksWrites() {
		c.backpressure.successorBehind = true
		c.timeHold()
	}
	addedBytes := c.node.Unfed() // appended since the last Ready, which feeds the AOF and the replicas
	if addedBytes <= minDiskQueueBytes/2 && !c.quorumLagsBy(minDiskQueueBytes) {
		return // below the smallest possible limits, so the configuration need not be read
	}
	limit := c.MayAwaitDisk()
	// One iteration may add half of the limit. The other half is for the bytes that earlier iterations have queued
	// for the disk: see Commit.
	c.backpressure.iterationFull = c.backpressure.iterationFull || addedBytes > limit/2
	c.blockWritesIf(c.unackedBytes() > limit)
}

// quorumLagsBy reports whether the server is in quorum mode, and more than limit bytes lack the quorum.
func (c *Core) quorumLagsBy(limit Ticket) bool {
	return c.Quorum() && c.End()-c.quorum.held > limit
}

// blockWritesIf turns backpressure on if the replicas are too far behind. Only Relieve turns it off.
func (c *Core) blockWritesIf(tooFarBehind bool) {
	if tooFarBehind && !c.backpressure.replicasBehind {
		c.backpressure.replicasBehind = true
		// Start the quorum timeout even if no reply waits, so that blocked writers get an error in the end.
		c.beginQuorumWait()
		c.timeHold()
	}
}

// judgeWait turns backpressure on if a write has waited too long. Only Relieve turns it off.
func (c *Core) judgeWait() {
	why := c.longWait()
	if why == notWaiting || why == c.backpressure.longWait {
		return
	}
	if why == forQuorum {
		c.beginQuorumWait() // as in blockWritesIf
	}
	c.backpressure.longWait = why
	c.timeHold()
}

// Relieve turns backpressure off if its causes have passed. Unacknowledged bytes must fall to half of the limit at
// which Throttle blocks writers.
//
// The host calls Relieve just before it resumes the waiting clients. If backpressure ended any earlier, newly arrived
// requests would overtake the waiting clients each time.
func (c *Core) Relieve() {
	c.countAcks()
	c.judgeBound()
	half := c.MayAwaitDisk() / 2
	tooFarBehind := c.unackedBytes() > half
	if !tooFarBehind && c.bounded() {
		tooFarBehind = c.lossBoundBlocksWrites()
	}
	longWait := c.backpressure.longWait // judgeWait notices a change of the reason
	if c.longWait() == notWaiting {
		longWait = notWaiting
	}
	c.backpressure = backpressure{
		iterationFull:   c.node.Unfed() > half,
		replicasBehind:  c.backpressure.replicasBehind && tooFarBehind,
		longWait:        longWait,
		successorBehind: c.backpressure.successorBehind && c.successorBlocksWrites(),
	}
	c.timeHold()
}

// unackedBytes returns how many bytes that were written in quorum mode still lack the quorum. The result is 0 in other
// modes, and also while the server is Stuck: new writes are then refused at once instead of waiting.
func (c *Core) unackedBytes() int64 {
	if c.Quorum() && !c.Stuck() {
		return int64(c.End() - max(c.quorum.held, c.quorum.began))
	}
	return 0
}
