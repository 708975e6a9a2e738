package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// In every election the archive is one more copy of the data, beside the volumes. This file compares the copies, and
// recovery.go carries out a restore. The comparison uses the archiver's last report, so the operator never reads the object
// store, and an ordinary failover never waits for the store. If the status does not know the archive's history, as before the first
// primary, the restore job makes the comparison instead.

// archiverGrace is how long an election waits for the archiver's report. The time covers the start of a new archiver
// and one upload interval.
const archiverGrace = 20 * time.Second

// copyVerdict says whether an election commits its choice, waits for the archiver, or first restores the archive, and why.
type copyVerdict int

const (
	useVolume     copyVerdict = iota // commit the election's choice
	awaitArchiver                    // the archive may have more data, and the archiver is about to report

	// The six reasons to restore the archive. After the restore, the election chooses again.

	restoreAllDataLost    // the choice is empty, and would replace the cluster's history with nothing
	restoreAlreadyDecided // a restore is under way for data as stale as the choice's
	restoreUnknownHistory // the archive ends in a history that the status does not know, so the restore job compares the two
	restoreChoiceIsStale  // the choice was restarted or disconnected before the primary was lost, and the archive has more
	restoreArchiveHasMore // the primary's volume is lost, and the archive has more than the choice
	restoreEndUnknown     // the primary's volume is lost, and no final report of the archiver has come in time
)

// bestCopy compares an election's choice with the archive.
func (ds dataSource) bestCopy(choice *Choice) copyVerdict {
	m, _ := ds.obs.Member(choice.Name)
	switch {
	case !ds.healsFromArchive():
		return useVolume
	case ds.losesAll(choice):
		return restoreAllDataLost
	case ds.facts.keepsQuorum() && !ds.facts.lossAccepted() && !choice.ByConsent:
		return useVolume // keepPromise has shown that the choice has every acknowledged write
	case !ds.mayHoldOwnData(m):
		return useVolume // a person has put foreign data on the volume, which the archive must not displace
	case ds.foundStale(m):
		return restoreAlreadyDecided
	case !ds.followedToTheEnd(m) && ds.archiveIsIncomparable(m):
		return restoreUnknownHistory
	case !ds.primaryVolumeIsLost():
		// The old primary's volume should still have every write, so an ordinary failover does not wait for a restore.
		if !ds.followedToTheEnd(m) && ds.archiveLead(m) > 0 {
			return restoreChoiceIsStale
		}
		return useVolume
	case ds.archiveLead(m) > 0:
		return restoreArchiveHasMore
	case ds.followedToTheEnd(m), ds.archiveEndIsFinal():
		return useVolume
	case !ds.facts.firstElection() && ds.now.Sub(later(ds.status.Failover.StartedAt.Time, m.View.BootHeardAt)) < archiverGrace:
		return awaitArchiver
	}
	return restoreEndUnknown
}

// foundStale reports whether the restore that is under way was decided for data that is at least as complete as this instance's. The
// result comes from the cluster's status, and not from the archiver's report, which the next operator may not have.
func (ds dataSource) foundStale(m Member) bool {
	return restoring(ds.status) && ds.status.Recovery.StaleOffset != nil && ds.heldOffset(m) <= *ds.status.Recovery.StaleOffset
}

// sharedOffset returns how many bytes of the lost primary's stream a copy has, given the replication ID and the offset at which the
// copy ends. Writes on an abandoned branch do not count. known is false for a history from which the cluster does not descend.
func (ds dataSource) sharedOffset(id string, offset int64) (shared int64, known bool) {
	if id == ds.lineage.ID {
		return offset, id != ""
	}
	return pastOf(ds.status, ds.lineage).takenOver(id, offset)
}

// heldOffset is the sharedOffset of an instance's data; 0 when the offset is unknown. The first election has no lost primary, so
// the instance's whole offset counts.
func (ds dataSource) heldOffset(m Member) int64 {
	st := m.View.Status
	if st == nil || st.Offset == nil {
		return 0
	}
	if ds.facts.firstElection() || ds.lineage.standingOf(st.InstanceID, st.History, *st.Offset).Eligible() {
		return *st.Offset
	}
	shared, _ := ds.sharedOffset(st.History.ReplicationID, *st.Offset)
	return shared
}

// holdsOwnData reports whether an instance's data has come from this cluster or its predecessor, however long ago.
func (ds dataSource) holdsOwnData(m Member) bool {
	st := m.View.Status
	if st == nil || st.Offset == nil {
		return false
	}
	if ds.facts.firstElection() {
		return ds.leftByEarlierCluster(m)
	}
	_, known := ds.sharedOffset(st.History.ReplicationID, *st.Offset)
	markedAsOwn := st.ClusterUID != "" && st.ClusterUID == string(ds.cluster.UID)
	return known || ds.heldOffset(m) > 0 || markedAsOwn
}

// mayHoldOwnData also counts data whose owner only the archive can show. A tool that restores the resource gives it a new UID, and
// a status that may be older than the volumes' history. The cluster's own volumes then look like another cluster's. The restore job
// tells the two apart, because it restores only an archive that continues the volume's history.
func (ds dataSource) mayHoldOwnData(m Member) bool {
	if ds.holdsOwnData(m) {
		return true
	}
	st, end := m.View.Status, ds.obs.Archive.Position
	canBeCompared := st != nil && st.Offset != nil
	_, statusIsCurrent := ds.sharedOffset(end.ID, end.Offset)
	if !canBeCompared || statusIsCurrent || ds.facts.firstElection() {
		return false
	}
	return st.ClusterUID != "" && !differ(st.ClusterUID, ds.facts.provenUID())
}

// archiveEndFor is the position that an instance has to reach to have all writes of the archive. An AOF does not sync heartbeats, so
// the heartbeats behind the last write (IdleBytes) do not count. Those heartbeats do count against a volume that ends in writes of an
// abandoned branch: the cluster has gone on without those writes, even if only idly.
func (ds dataSource) archiveEndFor(m Member) control.Position {
	end := ds.obs.Archive.Position
	st := m.View.Status
	if st != nil && st.Offset != nil && ds.heldOffset(m) == *st.Offset {
		end.Offset -= ds.obs.Archive.IdleBytes
	}
	return end
}

// archiveLead is how many bytes of the lost primary's stream the archive is known to have beyond an instance.
func (ds dataSource) archiveLead(m Member) int64 {
	end := ds.archiveEndFor(m)
	archived, _ := ds.sharedOffset(end.ID, end.Offset)
	return max(0, archived-ds.heldOffset(m))
}

// archiveIsIncomparable reports whether the archive ends in a history that neither the status nor an instance's data
// contains. After a restore of etcd, that history may be the cluster's latest.
func (ds dataSource) archiveIsIncomparable(m Member) bool {
	end := ds.archiveEndFor(m)
	_, known := ds.sharedOffset(end.ID, end.Offset)
	return end.ID != "" && !known && !reaches(m.View.Status, end)
}

// reaches reports whether an instance's data contains everything up to a position.
func reaches(st *instance.Status, end control.Position) bool {
	return *st.Offset >= end.Offset && st.History.Stream().Relation(end.ID, end.Offset).Belongs()
}

// archiveEndIsFinal reports whether the archiver has reported since the primary was lost, with nothing left to upload.
func (ds dataSource) archiveEndIsFinal() bool {
	end := ds.obs.Archive
	return !end.Pending && end.AskedAt.After(ds.status.Failover.StartedAt.Time)
}

// primaryVolumeIsLost reports whether the old primary's volume is known to be gone, empty, or rolled back.
func (ds dataSource) primaryVolumeIsLost() bool {
	m, _ := ds.obs.Member(ds.facts.oldPrimary().Name)
	return ds.primaryVolumeIsGone() || m.View.rolledBack(ds.lineage)
}

// primaryVolumeIsGone reports whether nothing is left of the old primary's data.
func (ds dataSource) primaryVolumeIsGone() bool {
	m, _ := ds.obs.Member(ds.facts.oldPrimary().Name)
	if ds.facts.firstElection() || knownEmpty(m) || m.Claim == ClaimLost {
		return true
	}
	st := m.View.Status
	if st == nil {
		return false
	}
	hasNewVolume := st.InstanceID != ds.facts.oldPrimary().InstanceID
	return hasNewVolume || holdsNothing(m)
}

// holdsNothing reports whether an instance has finished loading, and has reported an empty data set.
func holdsNothing(m Member) bool {
	st := m.View.Status
	return st != nil && st.Loading == nil && st.Offset != nil && isEmpty(st)
}

// followedToTheEnd reports whether a replica received the primary's stream until about when the primary was lost: the replica has not
// restarted, and its last acknowledgement came at most one lease and one detection timeout before the election began.
func (ds dataSource) followedToTheEnd(m Member) bool {
	age := m.View.Status.LastAckAgeMillis
	if restarted(m) || age == nil {
		return false
	}
	lastAck := m.View.HeardAt.Add(-time.Duration(*age) * time.Millisecond)
	return ds.status.Failover.StartedAt.Sub(lastAck) <= ds.facts.leaseBound()+ds.silence
}

// withoutSuperseded returns the members of an election, without the instances that a finished restore has made needless: instances
// with less data or with wrong data, and unreachable instances that a person has given up on. By standing alone, such an instance
// could beat the restored instance, because the archive may end in an earlier history.
func (ds dataSource) withoutSuperseded(members []Member) []Member {
	i := slices.IndexFunc(members, func(m Member) bool { return ds.isRestoreTarget(m) && ds.hasRestored(m) && ds.restoreIsLoaded(m) })
	if i < 0 {
		return members
	}
	restored := members[i]
	return slices.DeleteFunc(slices.Clone(members), func(m Member) bool {
		if !m.heard() {
			return ds.facts.lossAccepted()
		}
		if ds.facts.excluded(m) && m.Name != restored.Name && m.Name != ds.facts.pardoned() {
			return true
		}
		// The restore job has compared only one volume. Another one may have come back since, with more than the archive.
		hasArchivedData := m.View.Status.Offset != nil && reaches(m.View.Status, ds.restoreOf(restored).Position)
		lostComparison := ds.status.Recovery.StaleHistory != "" && ds.foundStale(m) && m.Name != restored.Name && !hasArchivedData
		hasLess := ds.holdsOwnData(m) && ds.heldOffset(m) < ds.heldOffset(restored)
		return ds.facts.isUp(m) && (hasLess || (lostComparison && ds.mayHoldOwnData(m)))
	})
}
