package move

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// order is a SlotOrder that has been parsed.
type order struct {
	Plan
	record slots.Record // that it is about
	target *instance.Endpoint
	after  int64
	retain bool
}

// actions has for each order the step that it leads to, and its function.
var actions = map[instance.SlotAction]struct {
	step slots.Step
	obey func(*Machine, order) *instance.Error
}{
	instance.OrderAssign:   {slots.Assigned, (*Machine).assign},
	instance.OrderReceive:  {slots.Arriving, (*Machine).receive},
	instance.OrderRefuse:   {slots.Refused, (*Machine).refuse},
	instance.OrderSend:     {slots.Leaving, (*Machine).send},
	instance.OrderArm:      {slots.Leaving, (*Machine).arm},
	instance.OrderHandOver: {slots.Gave, (*Machine).handOver},
	instance.OrderDrop:     {slots.Gone, (*Machine).drop},
	instance.OrderKeep:     {slots.Kept, (*Machine).keep},
}

// Obey carries out a valid order, or says why not. The host calls it only while the server may write.
func (m *Machine) Obey(o instance.SlotOrder) *instance.Error {
	action, known := actions[o.Action]
	set, err := slots.ParseSet(o.Slots)
	r := slots.Record{Move: o.Move, Step: action.step, Slots: set, Peer: o.Peer}
	switch at := m.ledger.Position(); {
	case !known:
		return refusal(instance.CodeInvalidRequest, "action %.40q is unknown", o.Action)
	case err != nil:
		return refusal(instance.CodeInvalidRequest, "slots: %v", err)
	case m.epoch == 0 || o.Epoch != m.epoch:
		return refusal(instance.CodeNotPrimary, "this is not the primary of epoch %d", o.Epoch)
	case r.Position() == at && r.Slots.Equal(m.ledger.Last.Slots) && !m.belowFloor:
		return nil // repeated
	case slots.Position(o.Basis) != at || r.Position() <= at:
		return refusal(instance.CodeOutdated, "%s of move %d was decided at position %d, and the ledger is at %d", o.Action, o.Move, o.Basis, at)
	case r.Step == slots.Assigned:
	case m.belowFloor || at == 0:
		// Any other record would lift an old ledger above the floor.
		return refusal(instance.CodeConflict, "the ledger is missing or below the floor: assign slots first")
	case !m.mayFollow(r):
		return refusal(instance.CodeConflict, "%s of move %d cannot follow %s of move %d", o.Action, o.Move, m.ledger.Last.Step, m.ledger.Last.Move)
	case m.deleting():
		return stillDeleting()
	}
	defer m.host.Changed()
	return action.obey(m, order{Plan{o.Move, set, o.FromEpoch, o.ToEpoch}, r, o.Target, o.After, o.Retain})
}

// mayFollow reports whether a record continues the open move, or begins another when none is open. So nothing of
// the same move follows Took or Gone.
func (m *Machine) mayFollow(r slots.Record) bool {
	last := m.ledger.Last
	same := r.Move == last.Move && r.Slots.Equal(last.Slots)
	switch last.Step {
	case slots.Arriving:
		return same && r.Step == slots.Refused
	case slots.Leaving, slots.Gave:
		return same
	default:
		return r.Move > last.Move && r.Step != slots.Gave && r.Step != slots.Gone
	}
}

// deleting reports whether keys of released slots are left. No record may follow until they are gone, since only the last
// one shows which they are.
func (m *Machine) deleting() bool { return m.host.Keys(m.ledger.Released()) > 0 }

func stillDeleting() *instance.Error {
	return refusal(instance.CodeBusy, "keys of an earlier move are being deleted")
}

// assign deletes nothing by itself. It first ends an open move by a record of its own, which releases that move's slots.
func (m *Machine) assign(o order) *instance.Error {
	end := m.ledger.Last
	if end.Step == slots.Arriving {
		end.Step = slots.Refused
	} else {
		end.Step, end.Slots = slots.Gone, m.ledger.Relinquished().Minus(o.Slots)
	}
	others := slots.All().Minus(o.Slots).Minus(end.Slots).Minus(m.ledger.Released())
	if n := m.host.Keys(others); n > 0 && !o.retain {
		return refusal(instance.CodeConflict, "this server has up to %d keys outside the assigned slots, and has not handed them over", n)
	}
	m.forget()
	if m.host.Keys(end.Slots) > 0 {
		m.log(end, o.after)
	}
	if m.deleting() {
		return stillDeleting()
	}
	m.belowFloor = false
	m.log(o.record, o.after)
	return nil
}

func refusal(code instance.Code, format string, args ...any) *instance.Error {
	return &instance.Error{Code: code, Message: fmt.Sprintf(format, args...)}
}
