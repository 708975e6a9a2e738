package shardset

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// A repair goes in rounds: bring the ledgers to rest, find the owners, store them, rewrite the ledgers that differ. A stored
// assignment is never changed, because its order may be under way. What happens meanwhile is left to the next round.

// founding is the ID of the assignment with which a set begins that has no ledgers.
const founding = 1

// repair takes the next step. Every shard that may have data has been heard.
func (s *situation) repair() {
	s.say(WhyAssigning, "the operator is checking which slots each shard holds")
	heard := s.all((*shard).heard)
	s.overtake(heard)
	if open := s.all(func(h *shard) bool { return h.Assigning != 0 }); len(open) > 0 {
		s.say(WhyAssigning, "the operator is assigning slots to %s", open[0].Name)
		for _, h := range open {
			s.assign(h)
		}
		return
	}
	switch {
	case s.State.LastMove == 0 && len(s.spec.Restored) == 0:
		s.found()
	case s.endMoves(heard) && s.pinAll(heard):
		s.reassign(heard)
	}
}

// overtake goes on above all IDs that the shards know. If they know more than the state, its assignments are long over.
func (s *situation) overtake(heard []*shard) {
	stored := s.State.LastMove
	for _, h := range heard {
		s.State.LastMove = max(s.State.LastMove, h.ledger.Last.Move, h.reliedOn().Move())
	}
	if s.State.LastMove > stored {
		for _, h := range s.shards {
			h.Assigning = 0
		}
	}
}

// found divides the slots for the first time. An adopted cluster has the keys of all.
func (s *situation) found() {
	founders := s.all(func(h *shard) bool { return h.wanted })
	if s.spec.Adopt != "" {
		h := s.named(s.spec.Adopt)
		switch founders = []*shard{h}; {
		case h == nil || !h.wanted:
			s.say(WhyCannotAdopt, "%s does not exist, or is being deleted: correct spec.adopt", s.spec.Adopt)
			return
		case h.Primary.HighestDatabase > 0:
			s.say(WhyCannotAdopt, "%s has keys in database %d, and a shard has only database 0: move or delete them", h.Name, h.Primary.HighestDatabase)
			return
		case h.unready() != "":
			s.say(WhyWaiting, "waiting to adopt %s, which %s", h.Name, h.unready())
			return
		}
	}
	s.State.LastMove = founding
	rest := slots.All()
	for i, h := range slices.Backward(founders) {
		h.Slots, h.Assigning = rest.Highest(share(i, len(founders))), founding
		rest = rest.Minus(h.Slots)
	}
}

// endMoves reports whether no shard can still take slots, and has those refuse that could. The stored move may be
// outdated, so the ledgers are searched as well.
func (s *situation) endMoves(heard []*shard) bool {
	var moves []Move
	for _, h := range heard {
		if last := h.ledger.Last; h.handsOver() {
			moves = append(moves, Move{ID: last.Move, Slots: last.Slots, From: h.Name, To: last.Peer})
		} else if last.Step == slots.Arriving {
			moves = append(moves, Move{ID: last.Move, Slots: last.Slots, From: last.Peer, To: h.Name})
		}
	}
	if m := s.State.Move; m != nil {
		moves = append(moves, *m)
	}
	for _, m := range moves {
		if to := s.named(m.To); to != nil && to.heard() && !to.report.BelowFloor && to.ledger.Position() < slots.At(m.ID, slots.Took) {
			s.order(to, instance.SlotOrder{Action: instance.OrderRefuse, Move: m.ID, Slots: m.Slots.String(), Peer: m.From})
			return false
		}
	}
	return true
}

func (s *situation) pinAll(heard []*shard) bool {
	pinned := true
	for _, h := range heard {
		if !s.pin(h) {
			pinned = false
			s.say(WhyAssigning, "waiting for the instances of %s to store the shard's list of slots", h.Name)
		}
	}
	return pinned
}

// reassign rebuilds the map from ledgers that are at rest, and opens the assignments.
func (s *situation) reassign(heard []*shard) {
	owned, ok := s.owners(heard)
	if !ok {
		return
	}
	id := s.State.LastMove + 1
	for _, h := range heard {
		s.noteLoss(owned[h].Minus(h.ledger.Held()), h.rolledBack(owned[h]))
		surplus := h.ledger.Held().Minus(owned[h])
		behind := s.first(func(o *shard) bool { return len(owned[o].Intersect(surplus)) > 0 && o.lacking() != "" })
		h.Slots = owned[h]
		switch {
		case !h.report.BelowFloor && !h.handsOver() && !h.joins() && h.ledger.Held().Equal(h.Slots):
			h.accept()
		case !h.report.BelowFloor && behind != nil && (h.handsOver() || behind.tookUnseenFrom(h)):
			s.say(WhyAssigning, "%s keeps its copy of %d slots until %s of %s has them", h.Name, surplus.Len(), behind.lacking(), behind.Name)
		default:
			h.Assigning, s.State.LastMove = id, id
		}
	}
	s.State.Move = nil
}

// assign takes the next step of a shard's open assignment.
func (s *situation) assign(h *shard) {
	switch {
	case h.at(h.Assigning, slots.Assigned) && !h.report.BelowFloor && h.ledger.Held().Equal(h.Slots):
		if s.pin(h) {
			h.accept()
		}
	case h.ledger.Last.Move >= h.Assigning: // a failover has come before the pin
		h.Assigning = s.nextID()
	default:
		if h.Assigning != founding {
			s.noteLoss(h.Slots.Minus(h.ledger.Held()), nil)
		}
		o := instance.SlotOrder{Action: instance.OrderAssign, Move: h.Assigning, Slots: h.Slots.String()}
		o.Retain = !h.joins() // its keys are the set's own, though some may be outdated copies
		for _, other := range s.shards {
			o.After = max(o.After, other.report.LedgerTime)
		}
		s.order(h, o)
	}
}
