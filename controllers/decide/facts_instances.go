package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
)

// The facts about single instances.

// usersOf is what an instance knows of the users; nil when the instance is unreachable.
func (fs facts) usersOf(m Member) *instance.UsersState {
	if !m.heard() {
		return nil
	}
	return m.View.Status.Users
}

// wanted returns the names of the instances that the spec asks for.
func (fs facts) wanted() []string {
	var names []string
	for _, m := range fs.obs.Members {
		if m.Wanted {
			names = append(names, m.Name)
		}
	}
	return names
}

// usability says whether an instance can take a role, and will stay.
type usability int

const (
	unusable   usability = iota
	usableSoon           // once it has loaded its data, or its volume is mounted again
	usableNow
)

// usability is the one judge of whether an instance is of use as a replica or as a successor, whatever its data is.
func (fs facts) usability(m Member) usability {
	switch st := m.View.Status; {
	case !m.heard() || fs.mustStop(m):
		return unusable
	case st.DiskIsShutDown():
		return usableSoon
	case leaving(m) || diskIsDown(st) || cannotStore(st):
		return unusable
	case st.Loading != nil:
		return usableSoon
	}
	return usableNow
}

// canTakeOver reports whether a handover to an instance can be expected to work at once.
func (fs facts) canTakeOver(m Member) bool { return fs.canSucceed(m) && *fs.lagOf(m) <= catchUp }

// canCatchUp reports whether an instance can be the target of a planned move: it can take over, or the primary can slow its
// writers down until it can. A primary that follows an origin has no writers to slow.
func (fs facts) canCatchUp(m Member) bool {
	return fs.canTakeOver(m) || (fs.canSucceed(m) && fs.primary.View.Status.Pacing.Supported)
}

// canSucceed reports whether nothing but its lag could keep a replica from taking over.
func (fs facts) canSucceed(m Member) bool {
	if m.Name == fs.status.Primary || fs.usability(m) != usableNow || !fs.linked(m) || fs.lagOf(m) == nil {
		return false
	}
	// A link that has been cut looks connected until repl-timeout.
	return !fs.isCutOff(m) && !fs.excluded(m) && unfitForFloor(m.View.Status, fs.cluster.SlotFloor()) == ""
}

// catchingUp names the replica for which the primary has just agreed to slow its writers; empty when there is none.
func (fs facts) catchingUp() string {
	f := fs.obs.Handover
	if f == nil || instance.CodeOf(f.Err) != instance.CodeCatchingUp || fs.now.Sub(f.At) >= catchUpKept {
		return ""
	}
	return f.Target
}

// neverHeard reports whether an instance of this name exists, and has never reported to this operator, so that its ID is unknown.
func (fs facts) neverHeard(name string) bool {
	m, exists := fs.obs.Member(name)
	return exists && m.View.Status == nil
}

// follows reports whether an instance is a replica of the primary in this epoch, whether or not the replica is connected.
func (fs facts) follows(m Member) bool {
	st := m.View.Status
	if st == nil || st.Role != instance.RoleReplica || st.Upstream == nil {
		return false
	}
	return st.RoleEpoch == fs.epoch && st.Epoch == fs.epoch && followsAddress(st, fs.primary)
}

// linked reports whether an instance receives the stream of the primary.
func (fs facts) linked(m Member) bool {
	return m.heard() && fs.follows(m) && m.View.Status.Upstream.State == instance.LinkConnected
}

// primaryHears reports whether a replica still acknowledges. Writes may depend on such a replica although the operator cannot reach it.
// Unlike in linkIn, an old link counts too, because a new one may not have acknowledged anything yet.
func (fs facts) primaryHears(m Member) bool {
	primary := fs.primary.View.Status
	return m.View.Status != nil && primary != nil && slices.ContainsFunc(primary.Replicas, func(r instance.Replica) bool {
		isRecent := r.LastAckAgeMillis != nil && *r.LastAckAgeMillis < refusalPatience.Milliseconds()
		return isRecent && r.InstanceID == m.View.Status.InstanceID
	})
}

// ready reports whether an instance serves its role: the acting primary unless a newer epoch has fenced it, or a connected replica that
// knows its offset.
func (fs facts) ready(m Member) bool {
	if m.Name == fs.status.Primary {
		return fs.primaryActs() && m.View.Status.Writes != instance.WritesFenced
	}
	return fs.linked(m) && m.View.Status.Offset != nil
}

// lagOf is how many bytes an instance is behind the primary, by the last status of each; nil when the lag is unknown.
func (fs facts) lagOf(m Member) *int64 {
	p, st := fs.primary.View.Status, m.View.Status
	hasOffset := func(s *instance.Status) bool { return s != nil && s.Offset != nil }
	if !hasOffset(p) || !hasOffset(st) || !fs.follows(m) {
		return nil
	}
	lag := max(0, *p.Offset-*st.Offset)
	return &lag
}

// usersHoldUpdate reports whether a rolling update has to wait until mistakes in the users' ACL rules are corrected. A running
// instance keeps the previous rules, but an instance that starts empty has no previous rules, and would lock the user out. The update
// proceeds if an up-to-date pod accepts the rules, because then the update itself is the cure.
func (fs facts) usersHoldUpdate() bool {
	mistaken := false
	for _, m := range fs.obs.Members {
		switch known := fs.usersOf(m); {
		case known == nil:
		case len(known.Mistakes) > 0:
			mistaken = true
		case m.Wanted && !m.Pod.Outdated && known.Version == fs.obs.Users.Version:
			return false
		}
	}
	return mistaken
}

// stuck reports whether an instance cannot become ready by itself: its container
// does not start, or no node is found for its pod.
func (fs facts) stuck(m Member) bool { return fs.failing(m) || m.Pod.Unschedulable != "" }

// failing reports whether an instance's container does not start, or keeps exiting.
func (fs facts) failing(m Member) bool { return m.Pod.Trouble != "" && !fs.isUp(m) }

// isUp reports whether an instance's server has started. A server that is still loading does not count,
// because the load may yet crash the server.
func (fs facts) isUp(m Member) bool {
	return m.heard() && m.View.Status.Loading == nil
}

// listenedLongEnough reports whether the operator has watched an instance for long enough to conclude that the instance will not
// become ready by itself. An operator that has just started has heard nobody yet.
func (fs facts) listenedLongEnough(m Member) bool {
	if m.Pod.IP == "" {
		return true
	}
	since := m.View.TryingSince
	if !m.heard() {
		since = m.View.SilentSince()
	}
	return fs.now.Sub(since) >= listenFirst
}

// allReady reports whether every instance that the spec asks for is ready.
func (fs facts) allReady() bool {
	for _, m := range fs.obs.Members {
		if m.Wanted && !fs.ready(m) {
			return false
		}
	}
	return true
}

// singleInstance reports whether there is no other instance to hand over to.
func (fs facts) singleInstance() bool { return len(fs.wanted()) == 1 }

// intent says whether an instance is to run or to stop, given spec.fencedInstances, hibernation and pause.
func (fs facts) intent(m Member) lifecycle.Intent { return fs.life.Intent(m.Name, hasPod(m)) }

// mustStop reports whether an instance is to have no pod for now.
func (fs facts) mustStop(m Member) bool { return fs.intent(m) == lifecycle.Stop }

// linkIn returns what a primary says of the link of the replica with an instance ID; nil if the primary says nothing, or is nil. A
// replica that has reconnected may be listed twice, and counts by its new link, which comes last.
func linkIn(primary *instance.Status, id string) *instance.Replica {
	if primary == nil || id == "" {
		return nil
	}
	for i := range slices.Backward(primary.Replicas) {
		if link := &primary.Replicas[i]; link.InstanceID == id {
			return link
		}
	}
	return nil
}
