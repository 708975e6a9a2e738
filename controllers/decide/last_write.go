package decide

import "github.com/lockstep-db/lockstep/api/v1alpha1"

// lastWrite is the one source of where the old primary's writes end. Each field is named by its evidence.
type lastWrite struct {
	// These are upper bounds, so a candidate that reaches one lacks nothing. They are unlimited without that evidence.

	// byOwnWord is from the process after its role is over, or from the next process, if that has loaded all that the old one had left.
	byOwnWord int64
	// byFiles also counts the word of a new pod, which lacks what had waited in shared memory. The writes that spec.durability keeps
	// are all in the AOF's file.
	byFiles int64
	// byHandover is where the primary has given its role up in order. The cluster's status has that for an operator that has never
	// heard the primary.
	byHandover int64

	// These are lower bounds, so a candidate below one lacks writes.

	// reported is the last write in a status of the process; nil when this operator has had none.
	reported *int64
	// stored is status.failover.fromOffset, which another operator may have heard; 0 when there is none.
	stored int64
	// staleBelow is the offset below which an instance is stale (G14).
	staleBelow int64
	// ofPlannedMove is what the successor must have, because the election is part of a planned move (G9); nil if it is not, or if no
	// primary has given its role up in order.
	ofPlannedMove *int64
}

// lastWrite gathers the evidence, of members that are fenced or supposed to be.
func (el election) lastWrite(b Ballot, members []Member) lastWrite {
	old := el.facts.oldPrimary()
	from, _ := el.obs.Member(old.Name)
	end := lastWrite{
		byHandover: unlimited, reported: knownOffset(from.View, old.BootID), staleBelow: staleBelow(el.status, from.View, old.BootID),
	}
	if supposed, _ := (Observation{Members: members}).Member(old.Name); supposed.heard() && !Stalled(supposed.View.Status, el.silence) {
		from = supposed // a busy one could not obey a fence
	}
	end.byOwnWord, end.byFiles = old.ownWord(from.View, b, false), old.ownWord(from.View, b, true)
	f := el.status.Failover
	if f == nil {
		return end
	}
	if f.ElectedByConsent {
		end.byFiles = unlimited // that primary may lack acknowledged writes, and a consent holds for one election only
	}
	if f.FromOffset != nil {
		end.stored = *f.FromOffset
	}
	// An unfinished move has left KeepOffset, and its successor may have acknowledged more before it had to move too.
	end.byHandover, end.ofPlannedMove = old.handedOverAt(from.View, f), f.KeepOffset
	if IsPlanned(f.Reason) && end.byHandover != unlimited && (f.KeepOffset == nil || *f.KeepOffset < end.byHandover) {
		end.ofPlannedMove = new(end.byHandover)
	}
	return end
}

// ownWord is lastWrite.byOwnWord, or with filesSuffice lastWrite.byFiles.
func (old OldPrimary) ownWord(v View, b Ballot, filesSuffice bool) int64 {
	if st := lastStatusOf(v, old.BootID); st != nil && st.Offset != nil && (old.gaveUp(View{Status: st}) || Obeys(st, b.Epoch)) {
		return *st.LastWriteOffset()
	}
	if old.isBackWithAllWrites(v, b.Lineage, filesSuffice) {
		return *v.Status.LastWriteOffset()
	}
	return unlimited
}

// isBackWithAllWrites reports whether a later process of the old primary has loaded all that the old one had left, or with filesSuffice
// all that was in the AOF's file.
func (old OldPrimary) isBackWithAllWrites(v View, l Lineage, filesSuffice bool) bool {
	st := v.Status
	if st == nil || st.InstanceID != old.InstanceID || st.BootID == old.BootID || st.Offset == nil || st.Loading != nil {
		return false
	}
	isIntact := st.Intact || (filesSuffice && st.FilesIntact)
	return isIntact && !v.rolledBack(l) && old.hasOwnData(v, l)
}

// hasOwnData reports whether a restarted old primary has at least the data that it was elected with. A process that has ended around
// its promotion leaves data that ends exactly there. So may an old snapshot of the volume, which the watermark shows only if this
// operator has heard that process.
func (old OldPrimary) hasOwnData(v View, l Lineage) bool {
	st := v.Status
	standing := l.standingOf(st.InstanceID, st.History, *st.Offset)
	if standing != StandingBefore {
		return standing.Eligible()
	}
	wasNeverFollowed, wasWatched := l.ID == "", lastStatusOf(v, old.BootID) != nil
	return *st.Offset == l.PreviousThrough && (wasNeverFollowed || wasWatched)
}

// handedOverAt is lastWrite.byHandover.
func (old OldPrimary) handedOverAt(v View, f *v1alpha1.FailoverProgress) int64 {
	if last := lastStatusOf(v, old.BootID); old.gaveUp(View{Status: last}) && last.Offset != nil {
		return *last.LastWriteOffset()
	}
	// The two offsets are equal only if the role had ended when they were stored.
	isFinal := f.FromOffset != nil && f.FromOffsetLimit != nil && *f.FromOffset == *f.FromOffsetLimit
	if old.Ended == EndedRole && isFinal {
		return *f.FromOffset
	}
	return unlimited
}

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
