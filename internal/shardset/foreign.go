package shardset

import (
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// A claim that no cluster has labelled, or that appears after the set has begun, passes Attribute. Its server then
// shows keys that the set has never given it. Such a shard gets no ledger, so its volumes stay as they were.

// setAsideForeign treats the shards with foreign data as if they had never started.
func (s *situation) setAsideForeign() {
	for _, h := range s.all(s.hasForeignData) {
		h.foreignKeys, h.silence = h.keys(), "holds keys that this set has not given it"
		h.report.BelowFloor, h.ledger = false, slots.Ledger{}
	}
}

func (s *situation) hasForeignData(h *shard) bool {
	switch {
	case !h.heard() || h.Position != 0 || h.keys() == 0 || h.Name == s.spec.Adopt:
		return false
	case h.ledger.Position() == 0:
		return true
	case s.isNew() || h.Assigning != 0 || !h.report.BelowFloor:
		return false
	}
	// A shard that etcd has forgotten looks the same, but has slots that no other shard has. Only their ledgers can tell.
	unique := h.ledger.Held()
	for _, other := range s.shards {
		if len(other.Slots) > 0 && !other.heard() {
			return false // nothing is assigned until that shard is heard
		}
		unique = unique.Minus(other.notGivenTo(h))
	}
	return len(unique) == 0
}

// notGivenTo returns the slots that a shard has, or had before it lost its data, except those that it has handed to peer.
func (h *shard) notGivenTo(peer *shard) slots.Set {
	switch {
	case h.Position == 0:
		return nil
	case h.ledger.Position() < h.Position:
		return h.Slots
	case h.ledger.Last.Peer == peer.Name:
		return h.ledger.Held().Minus(h.ledger.Relinquished())
	}
	return h.ledger.Held()
}

// reportUnownedKeys asks a person about data that the set can neither use nor delete. It overrides what the set waits for.
func (s *situation) reportUnownedKeys() {
	if s.Why.Stalled() {
		return
	}
	// A restore also needs the shards beyond Spec.Shards, until their slots have moved.
	needed := func(h *shard) bool { return h.wanted || (h.absent && s.mayHaveData(h)) }
	for _, h := range s.all(needed) {
		switch taken, occupied := s.spec.Occupied[h.Name]; {
		case occupied:
			s.say(taken.Why, "%s", taken.Message)
		case h.foreignKeys > 0:
			s.say(WhyHoldsData, "shard %s gets no slots, because its volumes hold %d keys that this set has not written. %s", h.Name, h.foreignKeys, s.wayToReplace(h))
		case h.report.RetainedKeys > 0 && s.State.Move == nil:
			s.say(WhyHoldsData, "shard %s has gone back to an older copy of its data, with %d keys of slots that other shards now serve. "+
				"It hides those keys, and can take no further slots. %s", h.Name, h.report.RetainedKeys, s.wayToReplace(h))
		default:
			continue
		}
		return
	}
}

func (s *situation) wayToReplace(h *shard) string {
	return fmt.Sprintf("Nothing is deleted. To replace the shard with a new one: kubectl delete lsc -n %s %s --wait=false", s.spec.Namespace, h.Name)
}

// keys counts hidden ones too; 0 unless the shard is heard.
func (h *shard) keys() int64 {
	if !h.heard() || h.Primary.Keys == nil {
		return 0
	}
	return *h.Primary.Keys
}

// isEmpty reports whether a shard is known to have neither keys nor slots.
func (h *shard) isEmpty() bool {
	return h.heard() && h.Primary.Keys != nil && h.keys() == 0 && len(h.ledger.Held()) == 0 && h.ledger.Last.Step != slots.Arriving
}

// awaitsRestore reports whether a shard of a new set has started empty, although an archive has its data. Only a cluster
// that is being created can be told to restore, so this one is deleted first.
func (s *situation) awaitsRestore(h *shard) bool {
	startedEmpty := h.isEmpty() && h.ledger.Position() == 0
	return s.isNew() && slices.Contains(s.spec.Archived, h.Name) && !h.Restoring && (startedEmpty || (h.Deleting && !h.heard()))
}
