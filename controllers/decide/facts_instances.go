package decide

import (
	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// The facts about single instances.

// withoutUsers returns the instances whose servers did not know users when they were last heard. They serve
// everybody, and cannot log in at a primary that does not.
func (fs facts) withoutUsers() []string {
	var old []string
	for _, m := range fs.obs.Members {
		if st := m.View.Status; st != nil && st.Users == nil {
			old = append(old, m.Name)
		}
	}
	return old
}

// usersOf is what an instance knows of the users; nil when it is not in touch, or of a version
// without them.
func (fs facts) usersOf(m Member) *instance.UsersState {
	if !m.heard() {
		return nil
	}
	return m.View.Status.Users
}

func (fs facts) wanted() []string {
	var names []string
	for _, m := range fs.obs.Members {
		if m.Wanted {
			names = append(names, m.Name)
		}
	}
	return names
}

// canTakeOver reports whether a handover to an instance can be expected to work.
func (fs facts) canTakeOver(m Member) bool {
	lag := fs.lagOf(m)
	return m.Name != fs.status.Primary && !leaving(m) && !fs.mustStop(m) && !fs.excluded(m) && fs.linked(m) && lag != nil &&
		*lag <= catchUp &&
		unfitForFloor(m.View.Status, fs.cluster.SlotFloor()) == ""
}

// neverHeard reports whether there is an instance of this name whose ID this operator does not know.
func (fs facts) neverHeard(name string) bool {
	m, exists := fs.obs.Member(name)
	return exists && m.View.Status == nil
}

// follows reports whether an instance follows the primary in this epoch, linked or
// not.
func (fs facts) follows(m Member) bool {
	st := m.View.Status
	return st != nil && st.Role == instance.RoleReplica && st.RoleEpoch == fs.epoch && st.Epoch == fs.epoch &&
		st.Upstream != nil && followsAddress(st, fs.primary)
}

// linked reports whether an instance receives the stream of the primary.
func (fs facts) linked(m Member) bool {
	return m.heard() && fs.follows(m) && m.View.Status.Upstream.State == instance.LinkConnected
}

// ready reports whether an instance serves its role.
func (fs facts) ready(m Member) bool {
	if m.Name == fs.status.Primary {
		return fs.primaryActs() && m.View.Status.Writes != instance.WritesFenced
	}
	return fs.linked(m) && m.View.Status.Offset != nil
}

// lagOf is how many bytes an instance is behind the primary, by their last
// statuses; nil when it is not known.
func (fs facts) lagOf(m Member) *int64 {
	p, st := fs.primary.View.Status, m.View.Status
	if p == nil || st == nil || p.Offset == nil || st.Offset == nil || !fs.follows(m) {
		return nil
	}
	lag := max(0, *p.Offset-*st.Offset)
	return &lag
}

// usersHoldUpdate reports whether an update waits for mistakes in the users' rules. A running instance
// goes on with the rules before them, but one that starts empty has none, and locks the user out. They
// do not count when a pod that the spec asks for understands the rules: then the update is the cure.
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

// failing reports whether an instance's container does not start or does not stay.
func (fs facts) failing(m Member) bool { return m.Pod.Trouble != "" && !fs.isUp(m) }

// isUp reports whether an instance's server has started. Hearing it while it loads its data proves
// nothing: loading may be what ends it.
func (fs facts) isUp(m Member) bool {
	return m.heard() && m.View.Status.Loading == nil
}

// listenedLongEnough reports whether the operator has listened to an instance for long enough.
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

func (fs facts) intent(m Member) lifecycle.Intent { return fs.life.Intent(m.Name, hasPod(m)) }

// mustStop reports whether an instance is to have no pod for now.
func (fs facts) mustStop(m Member) bool { return fs.intent(m) == lifecycle.Stop }
