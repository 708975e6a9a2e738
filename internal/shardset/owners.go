package shardset

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// acceptLoss is the annotation from which the operator reads Spec.AcceptLoss.
const acceptLoss = "lockstep.dev/accept-data-loss"

// owners finds the shard of each slot. ok is false if nothing may be assigned until a person has acted.
func (s *situation) owners(heard []*shard) (owned map[*shard]slots.Set, ok bool) {
	owned, missing := map[*shard]slots.Set{}, slots.All()
	give := func(h *shard, some slots.Set) {
		owned[h], missing = owned[h].Union(some.Intersect(missing)), missing.Minus(some)
	}
	// Who may be serving a slot keeps it. Then come the copies that may be the latest, and last any copy at all.
	everything := func(_ *shard, held slots.Holding) slots.Set { return held.Slots }
	for _, claim := range []func(*shard, slots.Holding) slots.Set{s.mayServe, s.mayBeLatest, everything} {
		claims := make([]slots.Ledger, len(heard))
		for i, h := range heard {
			for _, held := range s.holdings(h, heard) {
				claims[i].Holdings = append(claims[i].Holdings, slots.Holding{Slots: claim(h, held), Move: held.Move})
			}
		}
		won, _ := slots.Resolve(claims)
		for i, h := range heard {
			give(h, won[i])
		}
	}
	var stranded slots.Set // perhaps taken by a shard that the set does not know
	for _, h := range heard {
		if h.report.BelowFloor {
			give(h, h.Slots) // its cluster has decided to go on without the data
		}
		if s.lacksPeer(h) {
			stranded = stranded.Union(h.ledger.Last.Slots.Intersect(owned[h]))
		}
	}
	lost := missing.Union(stranded)
	if len(lost.Minus(s.spec.AcceptLoss)) == 0 {
		give(heard[0], missing)
		return owned, true
	}
	accept := fmt.Sprintf("To continue without that data: kubectl annotate lss -n %s %s --overwrite %s=%s", s.spec.Namespace, s.spec.Name, acceptLoss, lost)
	if s.isNew() && !s.spec.FromArchives && s.spec.Backup == BackupUnknown {
		s.NeedsPlan = true
		s.say(WhyWaiting, "No volume has the latest data of %d slots, and the set restores them as soon as it finds them in its backup. %s", lost.Len(), accept)
		return owned, false
	}
	s.say(WhySlotsMissing, "no shard is known to have the latest data of %d slots. %s. %s", lost.Len(), s.otherCopies(), accept)
	return owned, len(stranded) == 0 && !s.isNew()
}

// otherCopies names every place that may still have missing slots.
func (s *situation) otherCopies() string {
	volumes := "If the cluster or the volumes of the shard that had them still exist, bring them back" + s.unlabelledClaims()
	switch {
	case s.isNew() && s.spec.FromArchives:
		return "The backup may have those slots as of another time: restore the set to that time"
	case s.spec.Backup == BackupNone:
		return volumes
	case s.isNew() && len(s.spec.Archived) == 0:
		return volumes + ". The store has no backup of this set"
	}
	return fmt.Sprintf("%s. The backup may have them too: restore it as a new set with \"kubectl lockstep restore NEW --from %s\", "+
		"and move your clients to that set", volumes, s.spec.Name)
}

// unlabelledClaims continues that sentence if a cluster with a shard's name has left claims without the set's label. A
// plain cluster under release 0.4.0 took the label off.
func (s *situation) unlabelledClaims() string {
	for _, name := range slices.SortedFunc(maps.Keys(s.spec.Occupied), byOrdinal) {
		ordinal, named := strings.CutPrefix(name, s.spec.Name+"-")
		if _, err := strconv.Atoi(ordinal); named && err == nil && s.spec.Occupied[name].Why == WhyHoldsData {
			return fmt.Sprintf(". The volume claims of %s may be those: to take them back, delete the set, "+
				"run \"kubectl label pvc -n %s -l lockstep.dev/cluster=%[1]s %[3]s=%s\", and create the set again",
				name, s.spec.Namespace, setLabel, s.spec.Name)
		}
	}
	return ""
}

// lacksPeer reports whether a shard's present ledger hands slots over to one that cannot be asked.
func (s *situation) lacksPeer(h *shard) bool {
	present := !h.report.BelowFloor || s.isNew() && !s.spec.FromArchives
	peer := s.named(h.ledger.Last.Peer)
	return present && h.handsOver() && (peer == nil || !peer.heard())
}

// isUndone reports whether the open move has this ID, and was decided for its source.
func (s *situation) isUndone(move int64) bool {
	m := s.State.Move
	return m != nil && m.ID == move && m.Phase == Undone
}

// mayServe returns the part of a holding that a shard serves, or may serve again by an order that is under way.
func (s *situation) mayServe(h *shard, held slots.Holding) slots.Set {
	last := h.ledger.Last
	if h.report.BelowFloor {
		return nil
	}
	if peer := s.named(last.Peer); h.handsOver() && peer != nil && !s.isUndone(last.Move) {
		if slices.ContainsFunc(peer.ledger.Holdings, func(p slots.Holding) bool { return p.Move >= last.Move && len(p.Slots.Intersect(last.Slots)) > 0 }) {
			return held.Slots.Minus(last.Slots)
		}
	}
	return held.Slots
}

// mayBeLatest returns a holding without what the map knows to have left the shard since. An archive may end
// with a Took that was undone, which has a higher move than the source's newer data.
func (s *situation) mayBeLatest(h *shard, held slots.Holding) slots.Set {
	if held.Move <= h.Position.Move() || s.isUndone(held.Move) {
		return held.Slots.Intersect(h.Slots)
	}
	return held.Slots
}
