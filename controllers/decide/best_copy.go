package decide

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/internal/human"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// In every election the archive is one more copy of the data, beside the volumes. This file compares them; recovery.go
// carries a restore out. The comparison uses what the archiver has last reported, so the operator never reads the store,
// and an ordinary failover never waits for it. Without a report, as before the first primary, the restore compares.

// archiverGrace is how long an election waits for the archiver's report. It covers the start of a new archiver
// and one upload interval.
const archiverGrace = 20 * time.Second

// copyVerdict says with which copy an election goes on.
type copyVerdict int

const (
	useVolume     copyVerdict = iota // commit the election's choice
	awaitArchiver                    // the archive may have more, and its archiver is about to report
	useArchive                       // restore it, and choose again
)

// bestCopy compares an election's choice with the archive.
func (s situation) bestCopy(choice *Choice) copyVerdict {
	m, _ := s.obs.Member(choice.Name)
	switch {
	case !s.heals():
		return useVolume
	case s.losesAll(choice):
		return useArchive
	case s.keepsQuorum() && !s.lossAccepted(s.old()):
		return useVolume // mayLose has shown that it has every acknowledged write
	case !s.holdsOwnData(m):
		return useVolume // a person has put that data there
	case s.foundStale(m):
		return useArchive
	case !s.primaryVolumeIsLost():
		// That volume should have everything. Only an instance that was restarted or disconnected loses against the archive.
		if !s.followedToTheEnd(m) && s.archiveLead(m) > 0 {
			return useArchive
		}
		return useVolume
	case s.archiveLead(m) > 0:
		return useArchive
	case s.followedToTheEnd(m), s.archiveEndIsFinal():
		return useVolume
	case !s.firstElection() && s.now.Sub(later(s.status.Failover.StartedAt.Time, m.View.BootHeardAt)) < archiverGrace:
		return awaitArchiver
	}
	return useArchive // only a restore can tell now
}

// foundStale reports whether the restore that is under way was begun because of data like this instance's. The next
// operator may not know the reasons.
func (s situation) foundStale(m Member) bool {
	return restoring(s.status) && s.status.Recovery.StaleOffset != nil && s.heldOffset(m) <= *s.status.Recovery.StaleOffset
}

// sharedOffset is how many bytes of the lost primary's stream a copy has that ends at this position. known is false
// for a history that the cluster does not descend from.
func (s situation) sharedOffset(id string, offset int64) (shared int64, known bool) {
	if id == s.lineage.ID {
		return offset, id != ""
	}
	forks := append(slices.Clone(s.status.Ancestors), v1alpha1.Ancestor{ID: s.lineage.Previous, Through: s.lineage.PreviousThrough})
	for _, fork := range slices.Backward(forks) {
		if fork.ID == "" {
			continue
		}
		offset = min(offset, fork.Through)
		if fork.ID == id {
			return offset, true
		}
	}
	return 0, false
}

// heldOffset is the sharedOffset of an instance's data; 0 when that is not known. Without a lost primary, all of it counts.
func (s situation) heldOffset(m Member) int64 {
	st := m.View.Status
	if st == nil || st.Offset == nil {
		return 0
	}
	if s.firstElection() || s.lineage.standingOf(st.InstanceID, st.History, *st.Offset).Eligible() {
		return *st.Offset
	}
	shared, _ := s.sharedOffset(st.History.ReplicationID, *st.Offset)
	return shared
}

// holdsOwnData reports whether an instance's data has come from this cluster or its predecessor, however long ago.
func (s situation) holdsOwnData(m Member) bool {
	st := m.View.Status
	if st == nil || st.Offset == nil {
		return false
	}
	if s.firstElection() {
		return s.leftByEarlierCluster(m) && st.Copy != nil // the restore of an older image cannot compare
	}
	_, known := s.sharedOffset(st.History.ReplicationID, *st.Offset)
	return known || s.heldOffset(m) > 0 || (st.ClusterUID != "" && st.ClusterUID == string(s.cluster.UID))
}

// archiveLead is how many bytes of the lost primary's stream the archive is known to have beyond an instance.
func (s situation) archiveLead(m Member) int64 {
	end := s.obs.Archive.Position
	archived, _ := s.sharedOffset(end.ID, end.Offset)
	return max(0, archived-s.heldOffset(m))
}

// archiveEndIsFinal reports whether the archiver has reported since the primary was lost, with nothing left to upload.
func (s situation) archiveEndIsFinal() bool {
	end := s.obs.Archive
	return !end.Pending && end.AskedAt.After(s.status.Failover.StartedAt.Time)
}

// primaryVolumeIsLost reports whether the old primary's volume is known to be gone, empty, or rolled back.
func (s situation) primaryVolumeIsLost() bool {
	m, _ := s.obs.Member(s.old().Name)
	if s.firstElection() || knownEmpty(m) || m.Claim == ClaimLost {
		return true
	}
	st := m.View.Status
	return st != nil && (st.InstanceID != s.old().InstanceID || holdsNothing(m) || m.View.rolledBack(s.lineage))
}

// holdsNothing reports whether an instance has said that it is empty.
func holdsNothing(m Member) bool {
	st := m.View.Status
	return st != nil && st.Loading == nil && st.Offset != nil && isEmpty(st)
}

// followedToTheEnd reports whether a replica received the primary's stream until about when the primary was lost.
func (s situation) followedToTheEnd(m Member) bool {
	age := m.View.Status.LastAckAgeMillis
	if restarted(m) || age == nil {
		return false
	}
	lastAck := m.View.HeardAt.Add(-time.Duration(*age) * time.Millisecond)
	return s.status.Failover.StartedAt.Sub(lastAck) <= s.leaseBound()+s.silence
}

// withoutSuperseded leaves those out of an election that a finished restore has made needless: instances with less
// data or wrong data, and those that a person has given up on. Their standings alone would not always lose against the restored one,
// which may end in an earlier history.
func (s situation) withoutSuperseded(members []Member) []Member {
	i := slices.IndexFunc(members, func(m Member) bool { return s.restores(m) && s.hasRestored(m) && s.restoreIsLoaded(m) })
	if i < 0 {
		return members
	}
	restored := members[i]
	return slices.DeleteFunc(slices.Clone(members), func(m Member) bool {
		if !m.View.Heard(s.now, s.silence) {
			return s.lossAccepted(s.old())
		}
		if s.excluded(m) && m.Name != restored.Name && m.Name != s.pardoned() {
			return true
		}
		return s.up(m) && s.holdsOwnData(m) && s.heldOffset(m) < s.heldOffset(restored)
	})
}

// otherCopies names the copies that could avoid or lessen a loss, as sentences for a message that offers to accept it.
func (s situation) otherCopies() string {
	var volumes []string
	for _, m := range s.obs.Members {
		if m.Voter && !s.up(m) && !knownEmpty(m) && m.Claim != ClaimLost {
			volumes = append(volumes, m.Name)
		}
	}
	var text string
	if len(volumes) > 0 {
		text = fmt.Sprintf(" These instances are down or unreachable, and their volumes may have the writes: %s.", strings.Join(volumes, ", "))
	}
	if s.cluster.Spec.Backup == nil || s.followsOrigin() {
		return text
	}
	if asOf := s.archivedUntil(); asOf != "" {
		return text + " The backup has the writes before " + asOf + "."
	}
	return text + " How far the backup reaches is not known."
}

// archivedUntil is the time before which the archive has every write; empty when that is not known. It stands still
// while there is no primary, so a condition's message may have it.
func (s situation) archivedUntil() string {
	asOf := s.obs.Archive.AsOf
	if b := s.status.Backup; b != nil && b.CurrentAsOf != nil {
		asOf = later(asOf, b.CurrentAsOf.Time)
	}
	if asOf.IsZero() {
		return ""
	}
	return asOf.UTC().Format(time.RFC3339)
}

// acceptLossCommand is the command with which a person lets this election go on.
func (s situation) acceptLossCommand() string {
	return s.annotateCommand(v1alpha1.AnnotationAcceptLoss)
}

func (s situation) annotateCommand(annotation string) string {
	return fmt.Sprintf("kubectl annotate lsc %s -n %s --overwrite %s=%d", s.cluster.Name, s.cluster.Namespace, annotation, s.old().Epoch)
}

// archiveAhead reports that an instance leads although the archive has more.
func (s situation) archiveAhead(m Member) string {
	return fmt.Sprintf("%s is the new primary, and the backup has %s of writes that it lacks, up to %s. "+
		"To see which keys they would bring back: kubectl lockstep restore-keys %s -n %s --history %.12s --match '*' --dry-run",
		m.Name, human.Bytes(s.archiveLead(m)), s.archivedUntil(), s.cluster.Name, s.cluster.Namespace, s.obs.Archive.Position.ID)
}

// displacedWarning says where the data is that a restore has replaced.
func displacedWarning(instance string, staleOffset int64) string {
	return fmt.Sprintf("the older data of %s is kept on its volume in the directory %s, until you delete it", instance, control.DisplacedDir(staleOffset))
}
