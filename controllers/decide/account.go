package decide

import (
	"math"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// The account says for each instance what it may hold, what it can do, and until when it is expected back. An election draws the
// account up once for each decision, and the rules of weigh.go cannot reach anything else about the instances.

// unlimited is holding.most of an instance that may have acknowledged anything.
const unlimited int64 = math.MaxInt64

// holding is the account of one instance. Offsets are those of the lost primary's history.
type holding struct {
	name          string
	voter         bool
	wasPrimary    bool
	standing      Standing // as a candidate
	offset        int64    // of an eligible candidate, with the heartbeats after its last write
	isEmpty       bool     // it has loaded its data, and has none
	storedEpoch   bool     // its disk has the election's epoch
	outOfReach    bool     // it could be a candidate if it answered
	busy          bool     // it would be a candidate if its clients left it time, and is not stuck in one command
	keepsVolume   bool     // Kubernetes is not about to remove its volume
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
	// hasAllSynced says that it has answered with all that it was seen to have synced, so it has lost no more than a power loss costs.
	hasAllSynced bool

	// follows says that it can replicate from a successor, at the latest after a new mount.
	follows bool
	// mayReturn says that it is no candidate now, and may become one with its data, because its volume exists.
	mayReturn bool
	// mayReturnWithLess is the same for an old primary that has lost writes which it was seen to have, as in a power loss.
	mayReturnWithLess bool

	// The instance is expected to become a candidate until these times, which are zero or past when it is not.
	answersBy time.Time // it is only slower than the others to answer the fence
	loadsBy   time.Time // it has restarted, and loads its data
	backBy    time.Time // it is away, and may come back

	bootHeardAt time.Time // when its present process was first heard
}

// account has a holding for each member, and what is known of the old primary.
type account struct {
	holdings []holding
	old      holding
	end      lastWrite
	// oldHasRestarted says that another process answers from the volume of a primary that no stored election replaces yet.
	oldHasRestarted bool
	// slowUntil is until when a silent old primary may only be slow; zero if anything shows that it has ended.
	slowUntil time.Time
	// saved is the last write of an old primary that has shut down in order, which is expected back with that data until savedBy.
	saved   int64
	savedBy time.Time
}

// of returns the holding of an instance; zero if there is none of that name.
func (a account) of(name string) holding {
	if i := slices.IndexFunc(a.holdings, func(h holding) bool { return h.name == name }); i >= 0 {
		return a.holdings[i]
	}
	return holding{}
}

// drawUp returns the account of members that are fenced, or supposed to be.
func (el election) drawUp(b Ballot, members []Member) account {
	old := el.facts.oldPrimary()
	a := account{end: el.lastWrite(b, members), slowUntil: el.slowUntil()}
	for _, m := range members {
		c := b.assess(m, true)
		h := holding{name: m.Name, voter: m.Voter, wasPrimary: m.Name == old.Name, standing: c.Standing, offset: c.Offset}
		h.livedOn, h.statusPending = h.standing.Eligible() && !restarted(m), m.verdictPending()
		h.isEmpty, h.storedEpoch, h.bootHeardAt = holdsNothing(m), fencedAt(m, b.Epoch), m.View.BootHeardAt
		h.busy = el.busyWithClients(b, m) && !Stalled(m.View.Status, el.silence)
		h.follows, h.outOfReach = el.facts.usability(m) != unusable, el.outOfReach(m, h.standing)
		mayReturn, hasLess := el.mayReturn(m, h.standing), h.wasPrimary && m.View.rolledBack(el.lineage)
		h.mayReturn, h.mayReturnWithLess, h.keepsVolume = mayReturn && !hasLess, mayReturn && hasLess, m.Claim != ClaimDeleted
		el.boundData(&h, b, m)
		el.expect(&h, b, m)
		a.holdings = append(a.holdings, h)
	}
	a.old = a.of(old.Name)
	a.saved, a.savedBy = el.savedUntil(a.old)
	if el.primary.heard() {
		st := el.primary.View.Status
		a.oldHasRestarted = st.InstanceID == old.InstanceID && st.BootID != old.BootID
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
	witness, hasTail := b.forEvidence().withTail(m) // an instance that may not be promoted is still evidence
	// After a consent, the tail may be the very writes that were given up, and a consent holds for one election only.
	f := el.status.Failover
	hasTail = hasTail && (f == nil || !f.ElectedByConsent)
	if hasTail {
		h.least = witness.Offset
	}
	h.most, h.answered = unlimited, witness.Standing.Eligible() || hasTail
	switch {
	case !h.answered:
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
	h.hasAllSynced = h.answered && !m.View.lostSyncedWrites(b.Lineage)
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
	// A primary that has only given its role up lives on, with its data.
	proof := endedHow(el.facts.oldPrimary(), el.obs.Members)
	livesOn := proof == EndedUnknown || (proof == EndedRole && !leaving(m) && m.View.Exit.Proof == EndedUnknown && !restarted(m))
	return (livesOn || m.Claim != ClaimEphemeral) && !el.source.primaryVolumeIsGone()
}

// restarted reports whether the last process that was heard of an instance has had no role yet.
func restarted(m Member) bool {
	return m.View.Status != nil && m.View.Status.Role == instance.RoleUnassigned
}
