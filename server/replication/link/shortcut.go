package link

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Where clients write the same keys again and again, a replica that was away may have missed many times more bytes than a snapshot
// has. Over a slow link it would fetch those for minutes, while a drain waits and writers are throttled. So the primary measures each
// catch-up. If a snapshot is much quicker, it ends the link, and then answers as if the backlog did not reach back far enough.

const (
	// A full resync has to replace at least slowCatchUp of fetching, and at least leastSaving times its own time on the wire.
	slowCatchUp = 30 * time.Second
	leastSaving = 4
	// longestAckGap is the most time between two acknowledgements of a replica that is neither frozen nor cut off.
	longestAckGap = 2 * time.Second
	// verdictLasts is for how long a verdict waits for the replica's next link.
	verdictLasts = 10 * time.Minute
)

// catchUp measures how fast a replica fetches what it had missed. Unlike pace, it also works while the writers are throttled.
type catchUp struct {
	spanStart, advancedAt time.Duration
	ackedAtStart, acked   int64
}

// verdict is what an instance's next link gets if the backlog has what it asks for.
type verdict struct {
	takesShortcut bool // otherwise it catches up however long that takes
	at            time.Duration
}

// verdicts are by instance ID. An instance without one has its catch-up measured.
type verdicts map[string]verdict

func (f *Feed) decideNextLink(takesShortcut bool) {
	if id := f.InstanceID(); id != "" {
		f.node.verdicts[id] = verdict{takesShortcut: takesShortcut, at: f.node.Clock.Now()}
	}
}

// measureCatchUp begins to measure the partial resync of an instance, unless the instance has a verdict.
func (f *Feed) measureCatchUp() {
	n := f.node
	if _, isDecided := n.verdicts[f.InstanceID()]; !isDecided && f.InstanceID() != "" && n.SnapshotSize != nil {
		f.catchUp = &catchUp{}
	}
}

// takeShortcut begins the full resync for which the last link of a replica was ended, and reports whether it has.
func (f *Feed) takeShortcut() bool {
	n := f.node
	if !n.verdicts[f.InstanceID()].takesShortcut {
		return false
	}
	f.decideNextLink(false) // in case the replica cannot use the snapshot
	if n.resyncsAReplica() {
		return false
	}
	n.Logger.Noticef("Replica %s takes a full resync, which is quicker than the rest of its partial one", f)
	f.awaitSnapshot()
	return true
}

// watchCatchUps is called once a second.
func (n *Node) watchCatchUps(now time.Duration) {
	maps.DeleteFunc(n.verdicts, func(_ string, v verdict) bool { return now-v.at > verdictLasts })
	for _, f := range slices.Clone(n.feeds) {
		if !f.Online() || !f.progress.HasAcked {
			continue
		}
		delete(n.verdicts, f.InstanceID())
		if f.catchUp != nil {
			f.weighShortcut(now)
		}
	}
}

// weighShortcut ends the link if a full resync is much quicker than the rest of the catch-up.
func (f *Feed) weighShortcut(now time.Duration) {
	n, acked := f.node, f.progress.Confirmed
	missing := f.missedThrough - acked
	if missing <= 0 {
		f.catchUp = nil
		return
	}
	speed := f.catchUp.measure(acked, now)
	if speed == 0 {
		return
	}
	rest, size := time.Duration(missing/speed)*time.Second, n.SnapshotSize()
	if rest >= slowCatchUp && f.onTheWire(missing) >= leastSaving*size && !n.resyncsAReplica() {
		f.decideNextLink(true)
		f.drop(fmt.Sprintf("it needs %v for the %d bytes that it has missed, and a snapshot has about %d", rest, missing, size))
	}
}

// onTheWire estimates what is left of so many bytes of the stream after this link's compression. Writes that repeat themselves shrink
// best, and say nothing about the snapshot, which may not shrink at all.
func (f *Feed) onTheWire(bytes int64) int64 {
	plain, wire := f.Sent()
	return int64(float64(bytes) * float64(wire) / float64(max(1, plain)))
}

// measure returns the bytes a second of a span that has just ended, and otherwise 0. A stall begins the span anew.
func (c *catchUp) measure(acked int64, now time.Duration) (speed int64) {
	if acked > c.acked {
		c.acked, c.advancedAt = acked, now
	}
	if c.spanStart != 0 && now-c.advancedAt < longestAckGap {
		took := now - c.spanStart
		if took < speedSpan {
			return 0
		}
		speed = perSecond(acked-c.ackedAtStart, took)
	}
	c.spanStart, c.ackedAtStart = now, acked
	return speed
}

// resyncsAReplica reports whether a full resync is under way. The operator limits their number, and does not plan a shortcut.
func (n *Node) resyncsAReplica() bool {
	return slices.ContainsFunc(n.feeds, func(f *Feed) bool { return !f.Online() && !f.archiver })
}
