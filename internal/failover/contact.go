package failover

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/liveness"
)

// transit is how old a status of a stream may be when it arrives. That also holds after the operator itself was
// stopped for a while: it then reads everything that was sent, and the last status is recent, or was made shortly
// before the stream ended.
const transit = 100 * time.Millisecond

// Contact is what an operator has heard of one instance. The zero value has heard nothing.
type Contact struct {
	View       decide.View
	pod        Pod
	fenceEpoch uint64 // of View.FenceTriedAt
	// unheard: no status has come from the present pod, whose volume may be another one than View.Status tells of.
	unheard bool
	movedAt time.Time // when the present pod was first seen
	// peers are the UIDs of the other running pods while the instance is the primary; nil before it was seen as that.
	// peerLeftAt is when one was last found gone, or when the record began.
	peers      []string
	peerLeftAt time.Time
}

// Pod is where an instance runs; zero when it has no pod.
type Pod struct{ UID, IP string }

// IP is the address to listen to; empty when there is none.
func (c *Contact) IP() string { return c.pod.IP }

// In returns the view for a decision in an epoch.
func (c *Contact) In(epoch uint64) decide.View {
	view := c.View
	if c.fenceEpoch != epoch {
		view.FenceTriedAt = time.Time{}
	}
	return view
}

// Aim takes in the instance's present pod, and reports whether the connection to the last one has to be closed.
// listening says whether there is such a connection. It stays while a process outlives its pod.
func (c *Contact) Aim(pod Pod, listening bool, now time.Time) (moved bool) {
	if pod == (Pod{}) && listening && c.View.Open() {
		c.View.Outlives, c.pod.UID = c.pod.IP, ""
		return false
	}
	moved = pod != c.pod
	if moved {
		c.pod, c.unheard, c.movedAt = pod, true, now
		c.View.Failure, c.View.Outlives = "", ""
	}
	if pod.IP != "" && c.View.TryingSince.IsZero() {
		c.View.TryingSince = now
	}
	return moved
}

// Stream takes in a status of the instance's stream, and reports whether it is the newest.
func (c *Contact) Stream(st *instance.Status, now time.Time) bool {
	if !c.hear(st, now.Add(-transit), now) {
		return false
	}
	c.View.LostAt = time.Time{}
	return true
}

// Answer takes in the status in the answer to a request, and reports whether it is the newest.
func (c *Contact) Answer(st *instance.Status, sentAt, now time.Time) bool {
	// A late answer from a process that was replaced meanwhile would look like a newer process.
	if v := &c.View; v.Status != nil && v.Status.BootID != st.BootID && sentAt.Before(v.BootHeardAt) {
		return false
	}
	if sentAt.Before(c.movedAt) {
		return false // it is from the last pod
	}
	return c.hear(st, sentAt, now)
}

// hear records a status that was made after madeAfter. It drops one that is older than the last: answers to requests
// do not come on the stream's connection, so they may overtake each other.
func (c *Contact) hear(st *instance.Status, madeAfter, now time.Time) bool {
	v := &c.View
	old := v.Status
	if old != nil && old.BootID == st.BootID && st.Seq < old.Seq {
		return false
	}
	if old == nil || old.BootID != st.BootID {
		v.LastBoot, v.LastBootMadeAfter, v.LastBootPeakRate, v.BootHeardAt = old, v.MadeAfter, v.Peak.Highest(), now
		v.Container, v.Followed, v.LeaseTold, v.SyncTold, v.LinkDown, v.Peak = "", nil, 0, decide.ToldSync{}, decide.LinkDown{}, decide.PeakRate{}
	}
	if c.unheard {
		c.unheard, v.FenceTriedAt = false, time.Time{} // no fence was sent to this pod, so one is due at once
	}
	v.NotePeak(st, now)
	v.NoteLink(st, now)
	v.NoteLog(st)
	v.NoteLoad(st, now)
	v.Status, v.HeardAt, v.MadeAfter = st, now, madeAfter
	v.Severed, v.Closed, v.SaidGoodBye, v.Failure = false, false, false, ""
	return true
}

// Break records that a stream has ended, or could not be opened; heard says whether it had carried any status. It
// reports whether to stop dialing, because the pod is gone and the next process at its address is another instance.
func (c *Contact) Break(err error, heard bool, now time.Time) (gone bool) {
	if !heard && !liveness.IsEvidence(err) {
		return false // the operator was late, and dials again
	}
	v := &c.View
	v.Failure = instance.FailureOf(err)
	if v.Failure == "" {
		v.Failure = instance.FailureProtocol
	}
	if heard {
		v.LostAt, v.PortsClosedAt = now, time.Time{}
		v.Severed, v.Closed = instance.Severed(err), instance.KernelClosed(err)
		v.SaidGoodBye = v.Failure == instance.FailureEnded
	}
	gone = v.Outlives != ""
	v.Outlives = ""
	return gone
}

// Ports takes in whether both ports of the instance refuse connections, after its kernel has closed the stream at
// lostAt. It reports whether that break is still the last thing known.
func (c *Contact) Ports(refuse bool, lostAt, now time.Time) (current bool) {
	current = c.View.Closed && c.View.LostAt.Equal(lostAt)
	if current && refuse {
		c.View.PortsClosedAt = now
	}
	return current
}

// Unanswered records that a request for a suspected primary's status has failed, with an error that liveness.IsEvidence
// accepts. The failure confirms nothing if a status has arrived since the request was sent.
func (c *Contact) Unanswered(sentAt, now time.Time) {
	if !c.View.HeardAt.After(sentAt) {
		c.View.ConfirmedAt = now
	}
}

// TryFence records that the instance is being fenced with an epoch.
func (c *Contact) TryFence(epoch uint64, now time.Time) {
	c.View.FenceTriedAt, c.fenceEpoch = now, epoch
}

// seeElection remembers when this operator, which may not lead yet, first saw the election that replaces the
// instance as the primary of an epoch.
func (c *Contact) seeElection(epoch uint64, now time.Time) {
	if c.View.Replaced.Epoch != epoch {
		c.View.Replaced = decide.Replacement{Epoch: epoch, SeenAt: now}
	}
}

// seePeers takes in the members of the cluster whose primary, of this name, the instance is.
func (c *Contact) seePeers(name string, members []decide.Member, now time.Time) {
	running := make([]string, 0, len(members))
	for _, m := range members {
		if m.Name != name && m.Pod.State == decide.PodRunning {
			running = append(running, m.Pod.UID)
		}
	}
	if c.peers == nil || slices.ContainsFunc(c.peers, func(uid string) bool { return !slices.Contains(running, uid) }) {
		c.peerLeftAt = now
	}
	c.peers = running
}

// ofBoot changes the view if it is still that of a certain process.
func (c *Contact) ofBoot(boot string, change func(*decide.View)) {
	if st := c.View.Status; st != nil && st.BootID == boot {
		change(&c.View)
	}
}
