package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// When a replica has last acknowledged anything, and how much that can have been. The first bounds the old primary's lease, and
// the second what the replica may have lost in a crash.
//
// A server follows nobody until an order names its process (G1). So an instance whose process has exited acknowledges nothing more,
// unless an operator has heard a later process. This operator would know if it had. Other operators have given no order since
// Self.OthersUntil, so each piece of evidence counts only if it is from after that time.

// Exit says how the operator knows that a process has exited.
type Exit struct {
	// Proof is EndedKernel, EndedContainer, or EndedReplaced for a pod that is gone. A primary may outlive a pod that was deleted
	// by force. The guarantees assume that a replica does not.
	Proof Ended
	At    time.Time // when the operator found the proof
}

// Ceiling is the primary's last write at some moment. No replica had acknowledged more by then.
type Ceiling struct {
	Offset  int64
	AskedAt time.Time // the primary has named the offset after this time; zero when there is no ceiling
}

// ExitProof looks for a proof that the process has exited that an instance was last heard from.
func (m Member) ExitProof() Ended {
	switch v := m.View; {
	case v.Status == nil || v.Open():
		return EndedUnknown
	case (v.Severed || v.SaidGoodBye) && v.Container != "" && slices.Contains(m.Pod.EndedContainers, v.Container):
		return EndedContainer
	case v.Closed && !v.PortsClosedAt.IsZero() && !m.Pod.Proxied:
		return EndedKernel
	case v.PodUID != "" && v.PodUID != m.Pod.UID && m.Pod.State != PodUnknown && !m.Pod.Deleting:
		return EndedReplaced
	}
	return EndedUnknown
}

// NextCeiling returns the ceiling to remember for a replica. That is the earliest one from after the replica's last
// acknowledgement, so the result changes only while the replica acknowledges. primary is the view of the committed primary.
func (m Member) NextCeiling(primary View, self Self) Ceiling {
	kept, st := m.View.Ceiling, primary.Status
	if st == nil || st.Writes != instance.WritesAllowed || st.Offset == nil {
		return kept // without its lease, the instance may not be the only primary
	}
	at, _ := lastAcknowledgement(m, 0, self)
	isKept := kept.AskedAt.After(at) && kept.Offset <= *st.Offset // offsets begin anew with another history
	if at.IsZero() || isKept || !primary.AskedAt.After(at) {
		return kept
	}
	return Ceiling{Offset: *st.LastWriteOffset(), AskedAt: primary.AskedAt}
}

// lastAcknowledgement returns the latest time at which a replica can have acknowledged anything new, by what was last heard of
// it; zero when nothing was. isFinal says that it will acknowledge nothing more to a primary of an epoch before the given one.
func lastAcknowledgement(m Member, epoch uint64, self Self) (at time.Time, isFinal bool) {
	v := m.View
	if at, hasStopped := stoppedAt(m, self); hasStopped {
		return at, true
	}
	if v.Status == nil {
		return time.Time{}, false
	}
	isFinal = Obeys(v.Status, epoch)
	if v.Status.LastAckAgeMillis == nil && v.LastBootExit.Proof != EndedUnknown && v.LastBootMadeAfter.After(self.OthersUntil) {
		return v.LastBootExit.At, isFinal
	}
	return lastAck(v), isFinal
}

// stoppedAt returns since when an instance has certainly had no process that follows a primary.
func stoppedAt(m Member, self Self) (time.Time, bool) {
	switch v := m.View; {
	case v.Exit.Proof != EndedUnknown && v.MadeAfter.After(self.OthersUntil):
		return v.Exit.At, true
	case v.NoNodeAt.After(self.OthersUntil) && m.Pod.Node == "" && !v.Open():
		return v.NoNodeAt, true
	}
	return time.Time{}, false
}

// lastAck is the latest time at which a fenced instance can have acknowledged
// anything new. If this process has acknowledged nothing, the one before it may
// have, but only until this one was first heard.
func lastAck(v View) time.Time {
	if age := v.Status.LastAckAgeMillis; age != nil {
		return v.HeardAt.Add(-time.Duration(*age) * time.Millisecond)
	}
	return v.BootHeardAt
}
