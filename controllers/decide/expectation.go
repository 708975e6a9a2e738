package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Until when an election expects an instance that is no candidate yet. weigh.go says whether that instance is worth the wait.

const (
	// restartGrace is how long an instance that is out of reach is expected back.
	restartGrace = 10 * time.Second
	// podStartGrace replaces restartGrace for an instance whose server has exited, or whose pod is replaced. The time covers a few
	// attempts of the kubelet. It ends no wait for a start that the kubelet has yet to try.
	podStartGrace = 45 * time.Second
	// mostLoads is how many loads of one instance in a row an election waits for. One may have ended by chance. If the
	// next one ends as well, the data probably does not fit into the memory, and each further one would end, too.
	mostLoads = 2
)

// expect fills in the times of a holding. Before an election is stored, only a load has a time.
func (el election) expect(h *holding, b Ballot, m Member) {
	h.loadsBy = el.loadsUntil(m, h.standing)
	f := el.status.Failover
	if !f.Electing() {
		return
	}
	// The operator that began the election may have another clock, so the age can be negative.
	lostAt := f.StartedAt.Time
	age := el.now.Sub(lostAt)
	switch st := m.View.Status; {
	case st == nil || age < 0:
	case el.busyWithClients(b, m):
		h.answersBy = lostAt.Add(restartGrace)
	case !Obeys(st, b.Epoch):
		h.answersBy = lostAt.Add(el.silence)
	}
	cannotRun := m.Pod.NodeLost || el.facts.mustStop(m) || m.View.Loads > mostLoads
	staysOut := h.standing == standingBlocked || (h.standing == StandingNoDisk && !m.View.Status.DiskIsShutDown())
	if !h.mayReturn || cannotRun || staysOut {
		return
	}
	h.backBy = h.loadsBy
	if age >= -restartGrace {
		h.backBy = later(h.backBy, el.returnsUntil(m, h.wasPrimary, lostAt))
	}
}

// busyWithClients reports whether an instance has stored the epoch and is in touch, and could be chosen if its reactor had time.
// A series of long commands can keep that busy for seconds.
func (el election) busyWithClients(b Ballot, m Member) bool {
	if !fencedAt(m, b.Epoch) {
		return false
	}
	standing := b.assess(m, false).Standing
	return standing == StandingBusy || (standing.Eligible() && !Obeys(m.View.Status, b.Epoch))
}

// returnsUntil is until when an instance may come back that was away at lostAt.
func (el election) returnsUntil(m Member, wasPrimary bool, lostAt time.Time) time.Time {
	hasExited := m.View.Exit.Proof != EndedUnknown || (wasPrimary && el.status.Failover.FromEnded != "")
	if m.View.Status == nil { // only the kubelet can tell an operator that has started since
		hasExited = hasExited || el.startIsDue(m.Pod, lostAt)
	}
	restarts := hasExited || m.Pod.State != PodRunning || m.Pod.Deleting || el.facts.needsRemount(m)
	if !m.Pod.CrashLoops && (!restarts || el.facts.stuck(m)) {
		return lostAt.Add(restartGrace)
	}
	if el.startIsDue(m.Pod, lostAt) {
		return later(lostAt.Add(podStartGrace), el.now.Add(el.silence))
	}
	return lostAt.Add(podStartGrace)
}

// startIsDue reports whether the pod's status says that the kubelet will start the server, or has just done so, and no start has
// failed since lostAt. The node has a clock of its own, for which restartGrace leaves a margin.
func (el election) startIsDue(pod Pod, lostAt time.Time) bool {
	switch {
	case pod.Node == "" || pod.Deleting || pod.EndedAt.After(lostAt.Add(restartGrace)):
		return false
	case pod.State == PodPending:
		return pod.Trouble == ""
	case !pod.RunningSince.IsZero():
		return el.now.Sub(pod.RunningSince).Abs() < restartGrace
	}
	return pod.State == PodRunning && !pod.EndedAt.IsZero() && (pod.Trouble == "" || pod.CrashLoops)
}

// outOfReach reports whether an instance could be a candidate if it answered.
func (el election) outOfReach(m Member, standing Standing) bool {
	return standing == StandingUnheard || (standing == StandingUnfenced && !el.source.isOutsider(m))
}

// loadsUntil is until when to wait for a restarted instance to become a candidate; zero when there is no reason to.
// Gigabytes take minutes, so the time begins anew whenever the load advances. It outlasts a short silence, and a
// standstill for as long as a primary may be busy: the log has the primary's slow commands, and is synced at the end.
func (el election) loadsUntil(m Member, standing Standing) time.Time {
	switch v := m.View; {
	case !restarted(m) || v.Loads > mostLoads || v.Status.Stopping:
	case standing == StandingUnheard:
		return v.HeardAt.Add(restartGrace)
	case v.Status.Loading != nil || standing == StandingBusy || el.outOfReach(m, standing):
		return v.LoadMovedAt.Add(max(restartGrace, el.busy))
	}
	return time.Time{}
}

// savedUntil returns the last write of an old primary that has shut down in order, and until when that primary is expected back;
// zero if it has not shut down so. Its next process is heard before it has loaded that data.
func (el election) savedUntil(old holding) (saved int64, until time.Time) {
	m, _ := el.obs.Member(old.name)
	hasSaved := func(st *instance.Status) bool {
		return el.facts.oldPrimary().gaveUp(View{Status: st}) && st.Stopping && st.Offset != nil
	}
	switch v := m.View; {
	case m.Claim == ClaimEphemeral && (m.Pod.Deleting || m.Pod.UID != v.PodUID): // what it has saved goes with its pod
	case hasSaved(v.Status):
		return *v.Status.LastWriteOffset(), v.HeardAt.Add(restartGrace)
	case hasSaved(v.LastBoot):
		return *v.LastBoot.LastWriteOffset(), old.loadsBy
	}
	return 0, time.Time{}
}

// lonePatience is how many times as long a silence may last when replacing the primary is
// known to lose data. On a machine that many failovers keep busy, a new primary may be silent
// for a second before its replicas have joined it.
const lonePatience = 3

// slowUntil is account.slowUntil.
func (el election) slowUntil() time.Time {
	v := el.primary.View
	// Another process in its place keeps talking, so that this wait would never end.
	isReplaced := v.Status == nil || v.Status.BootID != el.status.PrimaryBootID
	hasEnded := v.Severed || v.SaidGoodBye || v.Failure == instance.FailureRefused || el.primary.Pod.State != PodRunning
	if isReplaced || hasEnded {
		return time.Time{}
	}
	return v.SilentSince().Add(lonePatience * el.silence)
}
