package decide

import (
	"math"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// The account says for each instance what it may hold, what it can do, and until when it is expected back. An election draws the
// account up once for each decision, and weigh.go reads nothing else about the instances.

// unlimited is holding.most of an instance that may have acknowledged anything.
const unlimited int64 = math.MaxInt64

// holding is the account of one instance. Offsets are those of the lost primary's history.
type holding struct {
	name          string
	voter         bool
	wasPrimary    bool
	standing      Standing // as a candidate
	offset        int64    // of an eligible candidate, with the heartbeats after its last write
	livedOn       bool     // its process has had a role, so no restart has cost it anything
	statusPending bool     // the operator has yet to read its status stream

	// least is the last write that the instance was seen to have; 0 if it was not seen with data of that history.
	least int64
	// unseen says that least is no evidence: the operator has never heard this voter, or only while it loaded its data.
	unseen bool
	// most is the last write that it may have, or may have acknowledged before it lost the write. doubt says why.
	most  int64
	doubt gap
	// ahead says what keeps the instance from leading, in case it has answered with more than the best candidate.
	ahead    gapKind
	answered bool // it obeys the election, with data of that history

	// follows says that it can replicate from a successor, at the latest after a new mount.
	follows bool
	// mayReturn says that it is no candidate now, and may become one with its data, because its volume exists.
	mayReturn bool

	// The instance is expected to become a candidate until these times, which are zero or past when it is not.
	answersBy time.Time // it is only slower than the others to answer the fence
	loadsBy   time.Time // it has restarted, and loads its data
	backBy    time.Time // it is away, and may come back
}

// account has a holding for each member, and what is known of the old primary's last write.
type account struct {
	holdings []holding
	old      holding
	// end is the old primary's last write, by that instance's own word; unlimited without such a word.
	end int64
	// promisedEnd is the same for the writes that spec.durability keeps. Those are all in the AOF's file, so the word also
	// counts if it comes from a new pod, which lacks what had waited in shared memory.
	promisedEnd int64
}

// drawUp returns the account of members that are fenced, or supposed to be.
func (el election) drawUp(b Ballot, members []Member) account {
	old := el.facts.oldPrimary()
	from, _ := el.obs.Member(old.Name)
	if supposed, _ := (Observation{Members: members}).Member(old.Name); supposed.heard() && !Stalled(supposed.View.Status, el.silence) {
		from = supposed // a busy one could not obey a fence
	}
	a := account{end: old.lastWrite(from.View, b, false), promisedEnd: old.lastWrite(from.View, b, true)}
	if f := el.status.Failover; f != nil && f.ElectedByConsent {
		a.promisedEnd = unlimited // that primary may lack acknowledged writes, and a consent holds for one election only
	}
	for _, m := range members {
		c := b.assess(m, true)
		h := holding{name: m.Name, voter: m.Voter, wasPrimary: m.Name == old.Name, standing: c.Standing, offset: c.Offset}
		h.livedOn, h.statusPending = h.standing.Eligible() && !restarted(m), m.verdictPending()
		h.follows = m.heard() && m.View.Status.DiskVerdict() != instance.DiskHung
		h.mayReturn = el.mayReturn(m, h.standing)
		el.boundData(&h, b, m)
		el.expect(&h, b, m)
		if h.wasPrimary {
			a.old = h
		}
		a.holdings = append(a.holdings, h)
	}
	return a
}

// boundData fills in the least and the most that an instance may hold.
func (el election) boundData(h *holding, b Ballot, m Member) {
	st := m.View.Status
	seen := lastStatusWithData(m.View)
	h.unseen = seen == nil && m.Voter
	if seen != nil && seen.Offset != nil && b.standingOf(seen).Eligible() {
		h.least = *seen.LastWriteOffset()
	}
	witness := b.forEvidence().assess(m, true) // an instance that may not be promoted is still evidence
	h.most = unlimited
	switch {
	case !witness.Standing.Eligible():
		h.doubt = gap{kind: gapIneligible, standing: witness.Standing}
	case m.View.rolledBack(b.Lineage):
		h.doubt = gap{kind: gapRolledBack, bytes: m.View.Watermark.Offset - witness.Offset}
	case !st.CaughtUp:
		h.doubt = gap{kind: gapRestarted}
	default:
		h.most = h.least
	}
	if h.most == unlimited && !h.wasPrimary {
		h.most = max(h.least, el.mostAcknowledged(b, m))
	}
	h.answered = witness.Standing.Eligible()
	switch {
	case !h.answered:
	case cannotStore(st) || b.diskHoldsUp(m):
		h.ahead = gapAheadWithoutDisk
	case b.excludes(m):
		h.ahead = gapAheadButExcluded
	case m.Name == b.passedOver:
		h.ahead = gapAheadButBlocked
	}
}

// lastStatusWithData returns the status that tells what an instance's volume holds; nil if there is none. A restarted server has no
// offset until it has loaded its data, so the process before it has to tell.
func lastStatusWithData(v View) *instance.Status {
	for _, st := range []*instance.Status{v.Status, v.LastBoot} {
		if st == nil || st.InstanceID != v.Status.InstanceID {
			break
		}
		if st.Offset != nil || st.Role != instance.RoleUnassigned {
			return st
		}
	}
	return nil
}

// mayHold reports whether an instance was seen with the writes up to an offset, or has yet to show that it lacks them.
func (h holding) mayHold(offset int64) bool {
	return h.least >= offset || (h.unseen && h.most >= offset)
}

// mostAcknowledged returns the last write that a replica can have acknowledged, for one that cannot tell itself: it is down, or has
// restarted or lost its data since.
func (el election) mostAcknowledged(b Ballot, m Member) int64 {
	v, most := m.View, unlimited
	if at, isFinal := lastAcknowledgement(m, b.Epoch, el.obs.Self); isFinal && v.Ceiling.AskedAt.After(at) {
		most = v.Ceiling.Offset
	}
	// A process that has obeyed the election has named its last write, and no later one was told to follow the old primary.
	for _, heard := range []struct {
		*instance.Status
		madeAfter time.Time
	}{{v.Status, v.MadeAfter}, {v.LastBoot, v.LastBootMadeAfter}} {
		st := heard.Status
		isComplete := st != nil && st.CaughtUp && st.Offset != nil && b.standingOf(st).Eligible()
		isComplete = isComplete && !View{Status: st, Watermark: v.Watermark}.rolledBack(b.Lineage)
		if isComplete && Obeys(st, b.Epoch) && heard.madeAfter.After(el.obs.Self.OthersUntil) {
			most = min(most, *st.LastWriteOffset())
		}
	}
	return most
}

// lastWrite is where the old primary's writes end; unlimited when that is not known. Its process says so after its role is over.
// So does the next process, if that has loaded all that the old one had left, or with filesSuffice all that was in the AOF's file.
func (old OldPrimary) lastWrite(v View, b Ballot, filesSuffice bool) int64 {
	if st := lastStatusOf(v, old.BootID); st != nil && st.Offset != nil && (old.gaveUp(View{Status: st}) || Obeys(st, b.Epoch)) {
		return *st.LastWriteOffset()
	}
	st := v.Status
	if st == nil || st.InstanceID != old.InstanceID || st.BootID == old.BootID || st.Offset == nil || st.Loading != nil {
		return unlimited
	}
	isIntact := st.Intact || (filesSuffice && st.FilesIntact)
	if isIntact && !v.rolledBack(b.Lineage) && old.hasOwnData(v, b.Lineage) {
		return *st.LastWriteOffset()
	}
	return unlimited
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

// mayReturn reports whether an instance is no candidate yet, but may become one with its data.
func (el election) mayReturn(m Member, standing Standing) bool {
	switch standing {
	case StandingUnheard, StandingUnfenced, StandingBusy, StandingStopping, StandingNoOffset, StandingNoDisk, standingBlocked:
	default:
		return false // the instance has answered, and the election has judged its data
	}
	if m.Name != el.facts.oldPrimary().Name {
		return !knownEmpty(m) && m.Claim != ClaimLost
	}
	wentWithPod := m.Claim == ClaimEphemeral && endedHow(el.facts.oldPrimary(), el.obs.Members) != EndedUnknown
	return !wentWithPod && !el.source.primaryVolumeIsLost()
}

// restarted reports whether the last process that was heard of an instance has had no role yet.
func restarted(m Member) bool {
	return m.View.Status != nil && m.View.Status.Role == instance.RoleUnassigned
}
