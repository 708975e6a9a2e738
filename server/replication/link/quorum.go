package link

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
)

// SyncTerms say which replicas have to hold a write before a client may learn of it.
type SyncTerms struct {
	// Replicas is how many of Instances have to hold it, besides this server; 0: none.
	Replicas int
	// Instances are the IDs of those that count.
	Instances []string
	// Epoch is the epoch in which the instances follow this server. An instance that
	// introduced itself in an earlier one has promised nothing to this primary. 0: this
	// server's role has ended.
	Epoch uint64
	// MaxLoss is for how long writes may be acknowledged before the replicas hold them; 0: not at all.
	MaxLoss time.Duration
	// Alone, with 0 Replicas, says that this server's own disk has to hold a write instead.
	Alone bool
	// Buffered says that this server's own copy of a write may wait in shared memory.
	Buffered bool
}

// prompt reports whether every reply waits for replicas.
func (t SyncTerms) prompt() bool { return t.Replicas > 0 && t.MaxLoss == 0 }

// quorum tracks how much of the stream enough replicas hold.
type quorum struct {
	terms SyncTerms
	// acked is the offset that each of terms.Instances has acknowledged. It never moves
	// back: an instance that has lost data since then does not vote until it has
	// everything again (CaughtUp).
	acked []int64
	// common is the offset that enough of them have acknowledged. After stricter terms it
	// is lower than held, until the replicas have caught up with them.
	common, held int64
	since        int64 // the end of the stream when the terms were last changed
}

// SetSync changes how many replicas have to hold a write. If replies wait for them, they acknowledge
// everything as soon as they have applied it.
func (n *Node) SetSync(t SyncTerms) {
	q := &n.quorum
	samePromise := q.terms.Replicas == t.Replicas && q.terms.MaxLoss == t.MaxLoss && q.terms.Alone == t.Alone
	if samePromise && q.terms.Epoch == t.Epoch && slices.Equal(q.terms.Instances, t.Instances) {
		q.terms = t
		return
	}
	before, asked := *q, q.terms.prompt()
	if t.Epoch != before.terms.Epoch || before.terms.Replicas == 0 || (t.prompt() && !asked) {
		before = quorum{} // their acknowledgements were not counted, or without regard to their disks
	}
	*q = quorum{terms: t, acked: make([]int64, len(t.Instances)), held: before.held, since: n.LastChange()}
	for i, id := range t.Instances {
		if old := slices.Index(before.terms.Instances, id); old >= 0 {
			q.acked[i] = before.acked[old]
		}
	}
	for _, f := range n.feeds {
		n.countAck(f)
	}
	q.reckon()
	if on := t.prompt(); on != asked && t.Epoch != 0 && (len(n.feeds) > 0 || n.askedForSyncs) {
		n.askForPromptAcks(on)
	}
}

// Sync returns the present terms.
func (n *Node) Sync() SyncTerms { return n.quorum.terms }

// Held is the offset up to which enough replicas hold the stream, so that no automatic
// failover can lose it.
func (n *Node) Held() int64 {
	if n.quorum.terms.Replicas == 0 {
		return n.Offset()
	}
	return n.quorum.held
}

// Arrived is the offset up to which enough replicas have received the stream, whether or not they could apply it yet.
func (n *Node) Arrived() int64 {
	terms := &n.quorum.terms
	var room [8]int64
	received := room[:0]
	for _, f := range n.feeds {
		if f.hello != nil && f.hello.Epoch == terms.Epoch && slices.Contains(terms.Instances, f.hello.InstanceID) {
			received = append(received, f.received)
		}
	}
	return reachedBy(terms.Replicas, received)
}

// Settled reports whether the present terms also hold for everything that was written before
// they were set.
func (n *Node) Settled() bool {
	return n.quorum.terms.Replicas == 0 || n.quorum.common >= n.quorum.since
}

// countAck records the acknowledgement of a replica, if it counts. wasNeeded says that some of those bytes still lacked the quorum.
func (n *Node) countAck(f *Feed) (hasNewWrites, wasNeeded bool) {
	q := &n.quorum
	if q.terms.Replicas == 0 || f.hello == nil || f.hello.Epoch != q.terms.Epoch || !f.progress.HasAcked {
		return false, false
	}
	i := slices.Index(q.terms.Instances, f.hello.InstanceID)
	held := f.holds()
	if i < 0 || held <= q.acked[i] {
		return false, false
	}
	hasNewWrites, wasNeeded = q.acked[i] < n.LastWrite(), held > q.held
	q.acked[i] = held
	q.reckon()
	return hasNewWrites, wasNeeded
}

// holds returns up to where the replica has the stream: on its disk, if each write has to be on
// this server's disk, too.
func (f *Feed) holds() int64 {
	if f.node.countsSyncs() {
		return f.diskNext - 1
	}
	return f.progress.Confirmed
}

func (n *Node) countsSyncs() bool {
	c := n.Host.Config()
	return c.AppendOnly && c.AppendFsync == "always" && n.quorum.terms.MaxLoss == 0
}

// reckon calculates the offset that enough replicas have acknowledged.
func (q *quorum) reckon() {
	var room [8]int64
	q.common = reachedBy(q.terms.Replicas, append(room[:0], q.acked...))
	q.held = max(q.held, q.common)
}

// reachedBy returns the offset that so many replicas have reached, or 0, and sorts offsets. With 4 replicas at 10, 20, 30 and 40,
// 2 have reached 30.
func reachedBy(replicas int, offsets []int64) int64 {
	if replicas == 0 || replicas > len(offsets) {
		return 0
	}
	slices.Sort(offsets)
	return offsets[len(offsets)-replicas]
}

// askForPromptAcks asks the replicas to acknowledge everything at once, or only now and
// then. The request is a part of the stream, so a replica that comes later needs it
// again.
func (n *Node) askForPromptAcks(on bool) {
	switch {
	case !n.leads: // the stream is another server's
	case on:
		n.AppendControl(replication.GetAckAlways)
		n.beginContest()
		if n.askedForSyncs = n.countsSyncs(); n.askedForSyncs {
			n.AppendControl(replication.GetAckSynced)
		}
	default:
		n.askedForSyncs = false
		n.AppendControl(replication.GetAckSeldom)
	}
}

// tickQuorum tells the replicas of a changed appendfsync. Without a lease the offset has to stand still.
func (n *Node) tickQuorum() {
	if n.quorum.terms.prompt() && n.askedForSyncs != n.countsSyncs() && n.Lease() > 0 {
		n.askForPromptAcks(true)
	}
}

// OwesSyncs reports whether this server's primary counts only what is on this server's disk. The server then syncs each
// write, whatever its own appendfsync is: while a cluster changes that, the primary is the last to get the new value.
func (n *Node) OwesSyncs() bool {
	return n.uplink != nil && n.uplink.stream != nil && n.uplink.stream.synced
}

// CaughtUp reports whether this process holds everything that any process of this
// instance has ever acknowledged: since it got its data it was once level with its primary, or it
// is the primary. Until then such writes may have gone with its last process or with a full copy,
// and its vote proves nothing about them.
func (n *Node) CaughtUp() bool { return n.caughtUp }

// LostNothing is called at the start when the AOF has all that earlier processes have acknowledged.
func (n *Node) LostNothing() { n.caughtUp = true }

// noteCaughtUp compares the applied stream with the primary's when this link began. This
// instance cannot have acknowledged more than that before.
func (u *Uplink) noteCaughtUp() {
	n := u.node
	if !n.caughtUp && u.stream != nil && u.primaryHad >= 0 && u.stream.Applied >= u.primaryHad {
		n.caughtUp = true
		n.Host.Changed()
	}
}

// IsAwaited reports whether the primary's replies usually wait for this replica.
func (u *Uplink) IsAwaited() bool { return u.stream != nil && u.stream.atOnce && !u.stream.batches }

// AnswerGetAck handles GETACK in the stream of the primary. Its word says how often to
// acknowledge from now on; "*", which other servers send, does not change that.
func (u *Uplink) AnswerGetAck(word []byte) {
	if s := u.stream; s != nil {
		switch string(word) {
		case replication.Always:
			s.atOnce, s.synced, s.batches = true, false, false
		case replication.Seldom:
			s.atOnce, s.synced = false, false
		case replication.Synced:
			s.synced = true
		default:
			s.batches = s.batches || (u.via.Hello != nil && string(word) == replication.InBatches+u.via.Hello.InstanceID)
		}
	}
	u.Acknowledge()
}
