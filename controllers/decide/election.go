package decide

import (
	"cmp"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/history"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// election says who is the primary: whether the present one is lost or has to move, when its lease is void, and who succeeds
// it. It promises one primary in each epoch (G2), none while the last one may take writes (G3), and in mode Quorum none that may
// lack an acknowledged write (G4). It uses facts and dataSource. Begin to read at nextStep.
//
// Invariants:
//   - Each epoch that it begins is above every epoch that the status or an instance knows.
//   - It takes the role from a primary only if the instances in touch suffice to complete the election.
//   - It commits a successor only after the old primary's lease is revoked and has run out, or its process is proven to have ended.
//   - It compares only candidates that obey the new epoch, whose offsets therefore stand still; and lineage before offset (G6).
//   - It builds no text: a step that waits has a waitReason.
type election struct {
	*input
	facts  facts
	source dataSource
}

func newElection(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) election {
	source := newDataSource(c, obs, now)
	return election{source.input, source.facts, source}
}

// Lineage names the history that a new primary must continue.
//
// A primary begins a history of its own, with a new ID, at the end of the one that
// it takes over. Both are stored: the taken-over one when the primary is committed
// (its end is known then, since the candidate is fenced), and the new ID when the
// primary has reported it, before any instance is told to follow.
type Lineage struct {
	// ID of the last primary's own history; empty while it is committed and has not
	// reported its ID. No other instance can have that history then.
	ID string
	// Previous is the history that the last primary took over, through byte number
	// PreviousThrough. Data of that history beyond it is not part of the lineage.
	// Empty when there was none.
	Previous        string
	PreviousThrough int64
	// Primary is the instance ID of the last primary.
	Primary string
}

// Standing is where an instance stands in an election.
type Standing string

const (
	// StandingNewest: it is the committed primary itself, which has begun its own
	// history, and no other instance knows of it yet. Its data is newer than any
	// other.
	StandingNewest Standing = "Newest"
	// StandingSame: its data belongs to the lost primary's own history.
	StandingSame Standing = "Same"
	// StandingBefore: its data belongs to the history that the lost primary took
	// over, or to an earlier one of the cluster, and ends no later than the takeover.
	StandingBefore Standing = "Before"

	StandingUnheard   Standing = "Unheard"   // nothing was heard of it
	StandingUnfenced  Standing = "Unfenced"  // it might still follow the old primary
	StandingBusy      Standing = "Busy"      // alive, but occupied by one command
	StandingNoDisk    Standing = "NoDisk"    // it cannot store the epoch, so its server refuses every role
	StandingNoOffset  Standing = "NoOffset"  // loading, or in the middle of a full resynchronization
	StandingApart     Standing = "Apart"     // it could not apply what the lost primary had sent
	StandingDiverged  Standing = "Diverged"  // it holds bytes that the lost primary did not take over
	StandingUnrelated Standing = "Unrelated" // its data is of another history, or of another cluster
	StandingNotChosen Standing = "NotChosen" // a user has named another one
	StandingStopping  Standing = "Stopping"  // it has been told to end, and accepts no new role
	StandingNotJoined Standing = "NotJoined" // it has not followed the lost primary yet: its volume may be from long ago

	standingExcluded Standing = "Excluded" // consistency checks have found its data to be wrong
	standingBlocked  Standing = "Blocked"  // it is the old primary, which is replaced because it could accept no write

	StandingBelowFloor Standing = "BelowFloor" // it lacks a record of the shard's ledger on which the set has relied
)

// Eligible reports whether an instance of this standing may become the primary.
func (s Standing) Eligible() bool {
	return s == StandingNewest || s == StandingSame || s == StandingBefore
}

// continuesLineage reports whether a chosen instance of this standing has the lineage up to its offset: see tail.go.
func (s Standing) continuesLineage() bool { return s.Eligible() || s == StandingDiverged }

// rank orders eligible standings: lineage before offset.
func (s Standing) rank() int {
	if s == StandingNewest {
		return 1
	}
	// Same and Before are one line of bytes: the history of Same begins where the
	// valid part of Before ends. So offsets can order them.
	return 0
}

// standingOf compares data with a lineage. The offset is compared only when the
// history allows it.
func (l Lineage) standingOf(instanceID string, h instance.History, offset int64) Standing {
	if l.ID == "" && instanceID == l.Primary && l.Previous != "" && h.SecondReplicationID == l.Previous {
		return StandingNewest
	}
	stream := history.Stream{ID: l.ID, Second: l.Previous, SecondThrough: l.PreviousThrough}
	switch stream.Relation(h.ReplicationID, offset) {
	case history.Same:
		return StandingSame
	case history.Before:
		return StandingBefore
	case history.Parted:
		return StandingDiverged
	}
	return StandingUnrelated
}

// Ballot is one election: for which epoch, after which primary, with which preference.
type Ballot struct {
	Epoch   uint64
	Lineage Lineage
	UID     string // on the cluster's own volumes; empty when that is not proven
	From    string // name of the old primary; empty at a bootstrap
	Target  string // the instance that a planned move prefers; empty without preference
	// OnlyTarget: only the target may be chosen, because any other choice would
	// lose data, which only a person may accept.
	OnlyTarget bool
	// Silence is after how long an instance that says nothing is out of touch.
	Silence time.Duration
	// SlotFloor is that of a shard; 0 for any other cluster.
	SlotFloor int64

	checks     *v1alpha1.ConsistencyStatus // says who is excluded, together with the volumes; may be nil
	pardoned   string                      // may be chosen all the same
	pardonsAll bool
	// stoppedByWord says that a person has vouched for the old primary being stopped.
	stoppedByWord bool
	past          *pastHistories // the histories before Lineage.Previous; may be nil
	// ignoresDisks gives an instance that cannot store the epoch the standing of its data.
	ignoresDisks bool
	// passedOver names a running old primary that is no candidate, because it is blocked.
	passedOver string
}

// forEvidence returns the ballot without the rules that only say who may be promoted.
func (b Ballot) forEvidence() Ballot {
	b.OnlyTarget, b.SlotFloor, b.pardonsAll, b.ignoresDisks, b.passedOver = false, 0, true, true, ""
	return b
}

// Candidate is an instance with its standing.
type Candidate struct {
	Name     string
	Standing Standing
	Offset   int64 // bytes; of meaning when the standing continues the lineage
}

// standingOf compares an instance's data, whose offset must be known, with the lineage and with the histories before that.
func (b Ballot) standingOf(s *instance.Status) Standing {
	standing := b.Lineage.standingOf(s.InstanceID, s.History, *s.Offset)
	if standing != StandingUnrelated || b.past == nil {
		return standing
	}
	switch shared, known := b.past.takenOver(s.History.ReplicationID, *s.Offset); {
	case !known:
		return StandingUnrelated
	case shared < *s.Offset:
		return StandingDiverged
	}
	return StandingBefore
}

// assess returns an instance's standing. With fenced, the instance must be fenced
// already; before an election, the question is what its standing would be if it
// were.
func (b Ballot) assess(m Member, fenced bool) Candidate {
	c := Candidate{Name: m.Name}
	s := m.View.Status
	switch {
	case !m.heard():
		c.Standing = StandingUnheard
	case fenced && !Obeys(s, b.Epoch):
		c.Standing = StandingUnfenced
	case s.Stopping:
		c.Standing = StandingStopping
	case (cannotStore(s) && !b.ignoresDisks) || (b.passedOver != "" && diskIsDown(s)):
		c.Standing = StandingNoDisk
	case Stalled(s, b.Silence):
		c.Standing = StandingBusy
	case s.Divergence != nil:
		c.Standing = StandingApart
	case s.Offset == nil || s.Loading != nil:
		c.Standing = StandingNoOffset
	default:
		c.Offset = *s.Offset
		c.Standing = b.standingOf(s)
	}
	switch {
	case c.Standing == StandingBefore && differ(s.ClusterUID, b.UID):
		// The snapshot from which the cluster was made. As the primary it would make all other volumes another cluster's.
		c.Standing = StandingUnrelated
	case c.Standing.Eligible() && b.excludes(m):
		c.Standing = standingExcluded
	case c.Standing.Eligible() && m.Name == b.passedOver:
		c.Standing = standingBlocked
	case !c.Standing.Eligible() || m.Name == b.Target:
	case b.OnlyTarget:
		c.Standing = StandingNotChosen
	case b.From != "" && m.Name != b.From && !m.Voter && s.LastAckAgeMillis == nil:
		c.Standing = StandingNotJoined
	}
	if c.Standing.Eligible() {
		c.Standing = cmp.Or(unfitForFloor(s, b.SlotFloor), c.Standing)
	}
	return c
}

// Stalled reports whether the reactor has not turned for so long that it cannot
// be relied upon to do what it is told.
func Stalled(s *instance.Status, silence time.Duration) bool {
	return time.Duration(s.ReactorStallMillis)*time.Millisecond >= silence
}

// Obeys reports whether an instance has no role in the epoch and takes nothing from
// primaries of earlier epochs, so that its offset can be compared. This need not be
// durable: only a new process forgets it, and the promotion names the process that was
// chosen.
func Obeys(s *instance.Status, epoch uint64) bool {
	return s.ObeyedEpoch >= epoch && s.RoleEpoch < epoch
}

// fencedAt reports whether an instance will never again acknowledge anything to a primary
// of an earlier epoch: it has stored the epoch, and has no role in it. Both are durable,
// so they stay true when it falls silent.
func fencedAt(m Member, epoch uint64) bool {
	s := m.View.Status
	return s != nil && s.Epoch >= epoch && s.RoleEpoch < epoch
}

// choose finds the best of the candidates: lineage first, then the highest offset;
// among equals the target of a planned move, then one with the data that was served, then one that the spec still asks for, then
// one whose pod is not being deleted, then any other than the old primary, then one that need not leave a cordoned node at once, then
// one that has stored the epoch, then the lowest ordinal. disks.go may prefer one with the same writes. ok is false when no instance
// is eligible.
func (b Ballot) choose(members []Member, fenced bool) (best Candidate, all []Candidate, ok bool) {
	var bestMember Member
	for _, m := range members {
		c := b.assess(m, fenced)
		all = append(all, c)
		if !c.Standing.Eligible() {
			continue
		}
		if !ok || b.compare(c, m, best, bestMember) > 0 {
			best, bestMember, ok = c, m, true
		}
	}
	if ok && fenced {
		best = b.withBetterDisk(best, bestMember, all, members)
	}
	return best, all, ok
}

// compare is positive when a is the better choice.
func (b Ballot) compare(a Candidate, am Member, z Candidate, zm Member) int {
	return cmp.Or(
		cmp.Compare(a.Standing.rank(), z.Standing.rank()),
		cmp.Compare(a.Offset, z.Offset),
		oneIf(a.Name == b.Target)-oneIf(z.Name == b.Target),
		oneIf(changesServedData(b.checks, zm))-oneIf(changesServedData(b.checks, am)),
		oneIf(am.Wanted)-oneIf(zm.Wanted),
		oneIf(!am.Pod.Deleting)-oneIf(!zm.Pod.Deleting),
		oneIf(a.Name != b.From)-oneIf(z.Name != b.From),
		oneIf(!am.Pod.NodeCordoned)-oneIf(!zm.Pod.NodeCordoned),
		cmp.Compare(min(am.View.Status.Epoch, b.Epoch), min(zm.View.Status.Epoch, b.Epoch)),
		cmp.Compare(zm.Ordinal, am.Ordinal),
	)
}

// oneIf makes a condition a number to compare or to add up: 1 when it holds, 0 otherwise.
func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}
