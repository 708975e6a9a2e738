package decide

import "github.com/lockstep-db/lockstep/api/v1alpha1"

// A planned move must lose nothing (G9), also if its election has to be repeated because the successor fails before it leads.

// IsPlanned reports whether somebody has asked Kubernetes or the operator for a change of primary, and so can wait for it. A
// server that gets SIGTERM although its pod is not deleted, as when its node shuts down, follows the rules of a crash.
func IsPlanned(reason v1alpha1.FailoverReason) bool {
	switch reason {
	case v1alpha1.FailoverNodeDrain, v1alpha1.FailoverNodeShared, v1alpha1.FailoverPodDeleted, v1alpha1.FailoverSwitchover,
		v1alpha1.FailoverRollingUpdate, v1alpha1.FailoverScaleDown, v1alpha1.FailoverInstanceFenced:
		return true
	default:
		return false
	}
}

// offsetToKeep returns the last write that the successor must have, because the stored election is part of a planned move; nil if
// it is not, or if the old primary did not give its role up in order.
func (el election) offsetToKeep() *int64 {
	f := el.status.Failover
	if f.KeepOffset == nil && IsPlanned(f.Reason) {
		return el.lastWriteOfRole()
	}
	return f.KeepOffset
}

// lastWriteOfRole returns the offset of the old primary's last write, if the primary has given its role up in order. The result
// is nil otherwise. The cluster's status has the offset for an operator that has never heard that primary.
func (el election) lastWriteOfRole() *int64 {
	old, f := el.facts.oldPrimary(), el.status.Failover
	m, _ := el.obs.Member(old.Name)
	if last := lastStatusOf(m.View, old.BootID); old.gaveUp(View{Status: last}) {
		return last.LastWriteOffset()
	}
	// The two offsets are equal only if the role had ended when they were stored.
	isFinal := f.FromOffset != nil && f.FromOffsetLimit != nil && *f.FromOffset == *f.FromOffsetLimit
	if old.Ended == EndedRole && isFinal {
		return f.FromOffset
	}
	return nil
}
