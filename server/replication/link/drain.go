package link

import "time"

const (
	// drainPause is how long the link has to be silent before Drain takes it that nothing
	// more is on its way. The kernel of a primary that was killed sends the end of the
	// stream at once, so this is for one that is frozen or cut off, whose lease an election
	// has to wait for anyway.
	drainPause = 50 * time.Millisecond
	// drainLimit bounds the wait for a primary that goes on sending. An election waits no
	// longer than half a second for this instance.
	drainLimit = 250 * time.Millisecond
	// drainPoll is how often to look whether the link has ended.
	drainPoll = time.Millisecond
	// drainBytes is more than the sockets at both ends of a link usually hold. It stops the last reads
	// only when a primary goes on sending faster than this server applies.
	drainBytes = 32 << 20
)

// Drain calls done once nothing more is to be expected from the primary: now, when no stream
// flows, otherwise when it has ended or fallen silent. Until then it is applied as always.
//
// A primary sends a write to its replicas before it answers the client. If it is killed then,
// the write may exist only in the replicas' sockets, or on the way there. A replica that
// left the link as soon as it hears of an election would throw it away.
func (n *Node) Drain(done func()) {
	u, began := n.uplink, n.Clock.Now()
	lookedAt := began
	var look func()
	look = func() {
		now := n.Clock.Now()
		flows := func() bool { return u != nil && n.uplink == u && u.phase == streaming }
		// Clients can make one turn longer than the pause, and a turn finds only what was there when it began. So
		// the silence counts only up to the last look.
		over := func() bool { return now >= began+drainLimit || lookedAt >= max(began, u.heardAt)+drainPause }
		if flows() && over() {
			u.readWaiting(drainBytes) // a turn reads only so much, and among too many sockets it may miss this one
		}
		if !flows() || over() {
			done()
			return
		}
		wait := drainPoll
		if now-lookedAt >= drainPause {
			wait = 0 // otherwise the timer would miss the next turn, which the election cannot spare
		}
		lookedAt = now
		n.Clock.After(wait, look)
	}
	look()
}
