package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// An instance refuses reads when it has heard of no primary for instance.StaleAfter. But while no primary accepts writes,
// data does not age. Only the operator can know that, so it vouches for the instances that lack nothing.

// currentInstances names the instances that have all known writes, if no primary can accept more.
func (el election) currentInstances() (names []string) {
	ballot, members := el.ballot(el.epoch, el.facts.oldPrimary().Name, ""), el.obs.Members
	if !el.status.Failover.Electing() {
		if el.primary.heard() && !el.primaryIsOutOfAction() {
			return nil
		}
		ballot.Epoch, members = el.nextEpoch(), el.supposeFenced(el.nextEpoch())
	}
	if el.facts.firstElection() || el.facts.followsOrigin() || el.facts.overtakenBy() != "" || !el.leaseIsVoid(ballot, members) {
		return nil
	}
	newest := el.newestKnownWrite(ballot, members)
	for _, m := range el.obs.Members {
		st := m.View.Status
		hasData := m.heard() && st.Offset != nil && st.Role != instance.RoleUnassigned && !el.facts.excluded(m)
		if hasData && ballot.standingOf(st).Eligible() && *st.Offset >= newest {
			names = append(names, m.Name)
		}
	}
	return names
}

// primaryIsOutOfAction reports whether the server that is heard in the primary's place is busy with one command, or is not the
// process that has the role any more.
func (el election) primaryIsOutOfAction() bool {
	return Stalled(el.primary.View.Status, el.silence) || endedHow(el.facts.oldPrimary(), el.obs.Members) != EndedUnknown
}

// leaseIsVoid reports whether the old primary accepts no writes, of members that are fenced or supposed to be.
func (el election) leaseIsVoid(b Ballot, members []Member) bool {
	r := revocation(b, el.facts.oldPrimary(), members, len(el.status.Voters), el.facts.leaseBound(), el.obs.Self)
	return r.Enough && !r.VoidAt.After(el.now)
}

// newestKnownWrite is the highest offset at which the cluster's status, or the last status of any instance, has a write.
func (el election) newestKnownWrite(b Ballot, members []Member) int64 {
	end := el.lastWrite(b, members)
	newest := max(end.stored, end.staleBelow)
	if end.reported != nil {
		newest = max(newest, *end.reported)
	}
	for _, m := range members {
		if st := m.View.Status; st != nil && st.Offset != nil && b.standingOf(st).Eligible() {
			newest = max(newest, *st.LastWriteOffset())
		}
	}
	return newest
}

// staleReplicas names the connected replicas that are too far behind for readers. They stay listed until their lag has halved.
func (fs facts) staleReplicas() (names []string) {
	if !fs.primaryActs() {
		return nil
	}
	primary, limit := fs.primary.View.Status, instance.StaleAfter
	if fs.status.Phase == v1alpha1.PhaseDegraded {
		limit /= 2
	}
	for _, m := range fs.obs.Members {
		if !m.Wanted || m.Name == fs.status.Primary || !fs.ready(m) {
			continue
		}
		// The replicas of a standby also refuse reads when the primary does, which the condition StandbyInSync explains.
		refuses := m.View.Status.Reads == instance.ReadsStale && primary.Reads == instance.ReadsFresh
		if refuses || Lag(m.View.Status, primary) >= limit {
			names = append(names, m.Name)
		}
	}
	return names
}

// Lag is the age of the oldest write that a replica lacks, as the primary has last reported it; 0 if it has not. Either status
// may be nil.
func Lag(replica, primary *instance.Status) time.Duration {
	if replica == nil {
		return 0
	}
	if link := linkIn(primary, replica.InstanceID); link != nil {
		return time.Duration(link.LagMillis) * time.Millisecond
	}
	return 0
}
