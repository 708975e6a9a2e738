package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A primary is blocked if it answers the operator, but refuses writes for a failed disk or for want of replicas, and no replica
// reaches it that could take over or acknowledge. If enough other instances are well, they replace it as after a crash (G17).

const (
	// refusalPatience is how long the primary must have refused writes, and its replicas must have been without a word from it.
	// A replica that has just been told to follow connects within that time.
	refusalPatience = 3 * time.Second
	// replacementRest is how long a primary stays that has replaced a blocked one. The instances may not reach each other
	// either, and would then take turns.
	replacementRest = time.Minute
)

// replaceBlocked returns the election that replaces a blocked primary, if one is due and can be completed. A primary that is
// leaving is left to the planned move, which loses nothing.
func (el election) replaceBlocked() (Step, bool) {
	if el.obs.Self.Ending || leaving(el.primary) || !el.facts.isBlocked() || el.facts.disputed() || el.facts.followsOrigin() {
		return Step{}, false
	}
	sound := el.facts.soundReplicas()
	// The primary can follow a successor that reaches it, as in a cluster of five in which one replica does.
	primaryFollows := !el.facts.diskFails() && slices.ContainsFunc(sound, func(m Member) bool { return !el.facts.isCutOff(m) })
	othersSuffice := len(sound)+oneIf(primaryFollows) > el.facts.replicasForWrites()
	if el.facts.adapts() && el.facts.diskFails() {
		othersSuffice = len(sound) > 0 // a successor can go on alone, which this primary cannot
	}
	if isDue := el.facts.automatic() && othersSuffice && !el.facts.replacementRests(); !isDue && !el.facts.lossAccepted() {
		return Step{}, false
	}
	step := el.elect(v1alpha1.FailoverPrimaryBlocked, el.facts.pardoned(), el.now)
	return step, step.Acts()
}

// replacementRests reports whether the primary has replaced a blocked one within replacementRest.
func (fs facts) replacementRests() bool {
	last := fs.status.LastFailover
	return last != nil && last.Reason == v1alpha1.FailoverPrimaryBlocked && fs.now.Sub(last.CompletedAt.Time) < replacementRest
}

// replacesBlockedPrimary reports whether the stored election is one that replaceBlocked has begun.
func (el election) replacesBlockedPrimary() bool {
	return el.status.Failover.Electing() && el.status.Failover.Reason == v1alpha1.FailoverPrimaryBlocked
}

// isBlocked reports whether the acting primary refuses writes, and too few replicas reach it to end that.
func (fs facts) isBlocked() bool {
	v := fs.primary.View
	needed := 1 // to take over
	switch {
	case v.RefusesSince.IsZero() || fs.now.Sub(v.RefusesSince) < refusalPatience:
		return false
	case fs.lacksQuorum():
		needed = fs.replicasForWrites()
	case !fs.diskFails():
		return false
	}
	var cutOff, caughtUp, lagging int
	for _, m := range fs.soundReplicas() {
		switch {
		case fs.isCutOff(m):
			cutOff++
		case holdsWritesOf(m.View.Status, v.Status):
			caughtUp++
		default:
			lagging++
		}
	}
	// In a cluster of five, a replica that has caught up may have enough followers without the lagging ones: this primary, and
	// the replicas that are cut off from this primary.
	anotherIsSooner := 0 < caughtUp && caughtUp < needed && caughtUp+cutOff >= needed
	return caughtUp+lagging < needed || anotherIsSooner
}

// lacksQuorum reports whether the primary refuses writes because too few replicas acknowledge them.
func (fs facts) lacksQuorum() bool {
	st := fs.primary.View.Status
	return st.Refusal != nil && st.Refusal.Reason == instance.RefusesReplicas && st.Sync != nil && st.Sync.Stuck
}

// disksPreventQuorum reports whether every write waits for a replica that cannot connect, because its disk is down. The primary
// knows nothing of that disk: it reports the lack of replicas only after a write has waited for four leases.
func (fs facts) disksPreventQuorum() bool {
	st := fs.primary.View.Status
	if st.Sync == nil || st.Sync.MaxLossMillis > 0 || connectedForQuorum(st) >= st.Sync.Replicas {
		return false
	}
	var shutOut, others int
	for _, m := range fs.obs.Members {
		switch {
		case !m.Voter || m.Name == fs.status.Primary:
		case m.heard() && diskIsDown(m.View.Status) && !fs.linked(m):
			shutOut++
		default:
			others++
		}
	}
	return shutOut > 0 && others < st.Sync.Replicas
}

// soundReplicas are the voters other than the primary that could lead or follow now. A replica whose disk returns errors can still
// acknowledge, but is no help to a primary whose own disk fails.
func (fs facts) soundReplicas() (sound []Member) {
	for _, m := range fs.obs.Members {
		if m.Voter && m.Name != fs.status.Primary && fs.usability(m) == usableNow {
			sound = append(sound, m)
		}
	}
	if fs.primary.heard() && fs.diskFails() {
		return slices.DeleteFunc(sound, func(m Member) bool { return m.View.Status.DiskVerdict() == instance.DiskFailed })
	}
	return sound
}

// isCutOff reports whether a replica tries to follow the primary, and hears nothing from it.
func (fs facts) isCutOff(m Member) bool {
	if !fs.follows(m) || m.View.Status.Upstream.State == instance.LinkSyncing || fs.now.Sub(m.View.BootHeardAt) < refusalPatience {
		return false
	}
	if fs.followsOrigin() && fs.linked(m) && fs.primaryHears(m) {
		return false // the primary is as silent as its origin
	}
	quiet := m.View.Status.Upstream.LastIOMillis
	return quiet == nil || *quiet >= refusalPatience.Milliseconds()
}
