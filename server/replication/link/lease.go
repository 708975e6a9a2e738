package link

import (
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
)

// heartbeats keep the lease of a cluster's primary. They keep its stream moving, and
// remember when each byte was sent, because a replica's acknowledgement extends the lease
// from that time.
type heartbeats struct {
	lease  time.Duration      // 0: there are none
	marks  *replication.Marks // when which byte was sent; nil without a lease
	timer  Timer
	due    time.Duration // when timer should run
	beatAt int64         // the stream's end at the last heartbeat
}

// SetLease sets the duration of the lease. A primary sends a heartbeat at every quarter
// of it, and a replica acknowledges as often. 0 ends both, and forgets when bytes were
// sent.
func (n *Node) SetLease(d time.Duration) {
	h := &n.beats
	if d == h.lease {
		return
	}
	stop(&h.timer)
	*h = heartbeats{lease: d}
	if d > 0 {
		h.marks = replication.NewMarks(d)
		h.beatAt = -1
		h.timer = n.Clock.After(0, n.beat)
	}
}

// Lease returns the duration that SetLease has set.
func (n *Node) Lease() time.Duration { return n.beats.lease }

// beat keeps the stream moving, so that replicas always have something new to
// acknowledge.
func (n *Node) beat() {
	h := &n.beats
	now := n.Clock.Now()
	late := now-h.due >= h.lease/8 // after a long command, what was written since the last beat may be too old to help
	// At multiples of the time between two beats, as other periodic work: see reactor.Next.
	h.due = now + h.lease/4 - now%(h.lease/4)
	h.timer = n.Clock.After(h.due-now, n.beat)
	if u := n.uplink; u != nil {
		// It has acknowledged the primary's heartbeats at once.
		if u.stream == nil || now-u.stream.ackedAt >= h.lease/4 {
			u.Acknowledge()
		}
		return
	}
	if n.leads && !n.HandingOver && len(n.feeds) > 0 && (n.Offset() == h.beatAt || h.beatAt < 0 || late) {
		from := n.LastChange()
		n.AppendControl(n.heartbeat())
		n.quiet = quietEnd{id: n.history.ID, from: from, through: n.Offset()}
	}
	h.beatAt = n.Offset()
}

// quietEnd is a part of a stream in which there is nothing but heartbeats.
type quietEnd struct {
	id            string // of the history
	from, through int64  // offsets before the first heartbeat, and behind the last
}

// LastChange is Offset without the heartbeats that this server has appended at the end. Whatever has to wait
// until the stream is safe must wait for this offset: no disk is synced for heartbeats alone.
func (n *Node) LastChange() int64 {
	end := n.Offset()
	if end == n.quiet.through && n.history.ID == n.quiet.id {
		return n.quiet.from
	}
	return end
}

// noteSent records that everything appended so far is on its way. It is called before
// anything is written, so the recorded time is never later than the sending.
func (n *Node) noteSent() {
	if n.beats.marks != nil && n.uplink == nil {
		n.beats.marks.Sent(n.log.End(), n.Clock.Now())
	}
}

// leaseAcked passes an acknowledgement of the lease to the role.
func (f *Feed) leaseAcked(received int64) {
	marks := f.node.beats.marks
	if marks == nil || f.hello == nil {
		return
	}
	if at, ok := marks.SentAt(received); ok {
		f.node.Role.Acknowledged(f.hello.InstanceID, f.hello.Epoch, at)
	}
}
