package move

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// Kind is what a source asks of its target.
type Kind uint8

// The kinds, in their sequence. A link keeps the order of its messages.
const (
	Begin Kind = iota // expect the keys on this link
	Data              // apply some keys or changes
	Mark              // confirm that everything has arrived
	Take              // serve the slots
)

// Message is a source's request. Servers exchange it as JSON, so the names of its fields have to stay.
type Message struct {
	Plan
	Kind Kind
	Keys int64 // of a Mark: how many the slots have
	Time int64 // of the source's stream
}

var errUnexpected = errors.New("this primary does not expect these slots, or not any more")

// receiving is the target's side of a transfer.
type receiving struct {
	Plan
	begun   bool
	spoiled error
}

func (m *Machine) receive(o order) *instance.Error {
	switch own := o.Slots.Intersect(m.ledger.Held()); {
	case m.epoch != o.ToEpoch:
		return refusal(instance.CodeConflict, "move %d is to the primary of epoch %d", o.Move, o.ToEpoch)
	case len(own) > 0:
		return refusal(instance.CodeConflict, "this shard holds slots %s already", own)
	case m.host.Keys(o.Slots) > 0:
		return hasRetained()
	}
	m.forget()
	m.receiving = &receiving{Plan: o.Plan}
	m.log(o.record, o.after)
	return nil
}

func (m *Machine) refuse(o order) *instance.Error {
	if m.epoch < o.ToEpoch {
		return refusal(instance.CodeConflict, "a deposed primary cannot refuse for that of epoch %d", o.ToEpoch)
	}
	if m.host.Keys(o.Slots.Intersect(m.ledger.Unaccounted())) > 0 {
		return hasRetained()
	}
	m.receiving = nil
	m.log(o.record, o.after)
	return nil
}

// hasRetained refuses a move into slots that have keys already. They would be deleted with the move's if that failed.
func hasRetained() *instance.Error {
	return refusal(instance.CodeConflict, "this shard retains keys of these slots that it has never handed over")
}

// Receiving reports whether the server may still take slots.
func (m *Machine) Receiving() bool { return m.receiving != nil }

// Spoil says that the arriving keys can no longer become the source's. The next message is refused with that reason.
func (m *Machine) Spoil(why error) {
	if r := m.receiving; r != nil && r.spoiled == nil {
		r.spoiled = why
	}
}

// Answer returns nil if the target agrees to a message. The host calls it only while the server may write, and
// releases the answer as it does that to a client's write.
func (m *Machine) Answer(msg Message) error {
	r := m.receiving
	if r == nil || !r.is(msg.Plan) || r.begun == (msg.Kind == Begin) {
		return errUnexpected
	}
	r.begun = true
	if msg.Kind == Mark && m.host.Keys(r.Slots) != msg.Keys {
		m.Spoil(fmt.Errorf("%d keys have arrived, and the source has %d", m.host.Keys(r.Slots), msg.Keys))
	}
	switch {
	case r.spoiled != nil:
		m.advance(slots.Refused, 0) // at once: the memory must not wait for the operator
	case msg.Kind == Take:
		m.advance(slots.Took, msg.Time)
	default:
		return nil
	}
	m.receiving = nil
	m.host.Changed()
	return r.spoiled
}
