package shardset

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// situation is the input of one decision, and the decision so far.
type situation struct {
	Decision
	spec   Spec
	now    time.Time
	shards []*shard // those of State that are not being removed
}

// Decide says what to do about a set. It is a pure function, and changes none of its arguments.
func Decide(spec Spec, state State, obs Observation, now time.Time) Decision {
	s := &situation{Decision: Decision{State: state.clone()}, spec: spec, now: now}
	s.enlist(obs)
	s.setAsideForeign()
	s.noteRestores()
	s.dismissUnused()
	s.createAbsent()
	s.step()
	s.rollOut()
	s.reportUnownedKeys()
	s.noteServed()
	s.Changed = !reflect.DeepEqual(s.State, state)
	return s.Decision
}

func (s *situation) step() {
	move := s.State.Move
	// A repair ends the open move, so a shard that merely joins waits for that.
	astray := s.first(func(h *shard) bool { return h.astray(move) && (move == nil || !h.joins()) })
	needsRepair := astray != nil || len(s.State.Unowned()) > 0
	awaited := s.first(func(h *shard) bool { return !h.heard() && (len(h.Slots) > 0 || needsRepair && s.mayHaveData(h)) })
	switch {
	case len(s.shards) == 0 && s.spec.Adopt == "":
		s.say(WhyWaiting, "the set's only remaining shard is being deleted")
	case len(s.shards) == 0:
		s.say(WhyCannotAdopt, "spec.adopt names the LockstepCluster %q as the first shard, but no such cluster exists in this namespace: "+
			"create that cluster, or correct spec.adopt", s.spec.Adopt)
	case needsRepair && awaited == nil:
		s.repair()
	case move != nil && s.isParty(move.From) && s.isParty(move.To):
		s.drive(move)
	case awaited != nil && astray != nil && !astray.joins():
		s.say(WhyWaiting, "the slots of %s cannot be assigned until every shard has answered, and %s %s", astray.Name, awaited.Name, awaited.silence)
	case awaited != nil:
		s.say(WhyWaiting, "%s %s", awaited.Name, awaited.silence)
	case move != nil: // it names no shard of the set, as after an edit of the status
		s.repair()
	default:
		s.plan()
		s.retire()
	}
}

// isParty reports whether nothing speaks against going on with the open move on a shard.
func (s *situation) isParty(name string) bool {
	h := s.named(name)
	return h != nil && !h.astray(s.State.Move)
}

// mayHaveData reports whether a repair has to hear a shard. The stored state cannot say that it has no slots: that
// may be from a backup of etcd.
func (s *situation) mayHaveData(h *shard) bool {
	started := !h.Unstarted && h.foreignKeys == 0
	return started || h.Position != 0 || h.Assigning != 0 || (s.isNew() && (h.wanted || len(s.spec.Restored) > 0))
}

// isNew reports whether the first assignment has yet to be decided.
func (s *situation) isNew() bool {
	return !slices.ContainsFunc(s.State.Shards, func(h Shard) bool { return h.Position != 0 || h.Assigning != 0 })
}

// first returns the oldest shard of which something holds; nil when there is none.
func (s *situation) first(holds func(*shard) bool) *shard {
	if i := slices.IndexFunc(s.shards, holds); i >= 0 {
		return s.shards[i]
	}
	return nil
}

func (s *situation) all(holds func(*shard) bool) []*shard {
	return slices.DeleteFunc(slices.Clone(s.shards), func(h *shard) bool { return !holds(h) })
}

func (s *situation) named(name string) *shard {
	return s.first(func(h *shard) bool { return h.Name == name })
}

func (s *situation) say(why Why, format string, args ...any) {
	s.Why, s.Message = why, fmt.Sprintf(format, args...)
}

// reached reports whether a time has come, and asks to be woken then if not.
func (s *situation) reached(t time.Time) bool {
	if t.After(s.now) && (s.Wake.IsZero() || t.Before(s.Wake)) {
		s.Wake = t
	}
	return !t.After(s.now)
}

// order binds an order to the primary and the ledger on which it was decided.
func (s *situation) order(h *shard, o instance.SlotOrder) {
	if h.heard() {
		o.Epoch, o.Basis = h.Epoch, int64(h.ledger.Position())
		s.Orders = append(s.Orders, Order{h.Name, o})
	}
}

func (s *situation) nextID() int64 {
	s.State.LastMove++
	return s.State.LastMove
}
