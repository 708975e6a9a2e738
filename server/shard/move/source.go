package move

import (
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

const (
	// LongestPause is how long requests wait for a hand-over.
	LongestPause = 500 * time.Millisecond
	// markPatience leaves the rest of that pause for the offer.
	markPatience = 400 * time.Millisecond
	// mostMarks is how often a hand-over is tried. One slow moment of the target must not cost the whole copy.
	mostMarks = 5
)

var (
	errSlowTarget = fmt.Errorf("the target has not caught up within %v, %d times; give it more CPU, or move while there are fewer writes", markPatience, mostMarks)
	errUndone     = errors.New("the move was undone")
)

// sending is the source's side of a transfer.
type sending struct {
	Plan
	state   instance.TransferState
	failure string
	marks   int  // hand-overs that were begun
	sealed  bool // the slots are not served
	pausing bool // their requests wait
}

func (m *Machine) send(o order) *instance.Error {
	switch {
	case m.sending != nil && m.sending.Move >= o.Move:
		return nil // repeated or late. A second link would find keys of the first
	case m.epoch != o.FromEpoch:
		return refusal(instance.CodeConflict, "move %d is from the primary of epoch %d", o.Move, o.FromEpoch)
	case len(o.Slots.Minus(m.ledger.Held())) > 0:
		return refusal(instance.CodeConflict, "this shard does not hold slots %s", o.Slots.Minus(m.ledger.Held()))
	}
	m.host.Disconnect()
	m.sending = &sending{Plan: o.Plan, state: instance.TransferCopying}
	m.host.Connect(*o.target, o.Plan)
	return nil
}

// CaughtUp says that the target has all keys, and follows their changes closely.
func (m *Machine) CaughtUp() {
	if s := m.sending; s != nil && s.state == instance.TransferCopying {
		s.state = instance.TransferCaughtUp
		m.host.Changed()
	}
}

// Fail ends the transfer. Once the slots have been offered, they stay in doubt until the operator has asked the target.
func (m *Machine) Fail(why error) {
	s := m.sending
	if s == nil || s.state == instance.TransferFailed || s.state == instance.TransferDone {
		return
	}
	s.sealed = s.state == instance.TransferOffered
	s.state, s.failure = instance.TransferFailed, why.Error()
	m.host.Disconnect()
	m.host.Changed()
}

// mayHandOver refuses a successor too, which has no transfer. If it could log Leaving, the pin of that would let
// its predecessor hand over old data.
func (m *Machine) mayHandOver(o order) *instance.Error {
	if s := m.sending; s == nil || !s.is(o.Plan) || s.state == instance.TransferCopying || s.state == instance.TransferFailed {
		return refusal(instance.CodeConflict, "this primary has no transfer of move %d that has caught up", o.Move)
	}
	return nil
}

func (m *Machine) arm(o order) *instance.Error {
	if err := m.mayHandOver(o); err != nil {
		return err
	}
	m.log(o.record, o.after)
	return nil
}

func (m *Machine) handOver(o order) *instance.Error {
	s := m.sending
	if err := m.mayHandOver(o); err != nil || s.sealed {
		return err
	}
	s.marks++
	s.state, s.sealed, s.pausing = instance.TransferHolding, true, true
	// The answer to an earlier mark says nothing of the writes since then.
	ofThisMark := func(f func()) func() {
		mark := s.marks
		return func() {
			if m.sending == s && s.marks == mark {
				f()
				m.host.Changed()
			}
		}
	}
	m.host.Ask(Message{Plan: s.Plan, Kind: Mark, Keys: m.host.Keys(s.Slots)}, ofThisMark(m.offer))
	m.host.Later(markPatience, ofThisMark(m.resume))
	m.host.Later(LongestPause, ofThisMark(func() { s.pausing = false }))
	return nil
}

// resume serves the slots again, unless they have been offered: from then on no timeout may.
func (m *Machine) resume() {
	if s := m.sending; s.state == instance.TransferHolding {
		s.state, s.sealed = instance.TransferCaughtUp, false
		if s.marks == mostMarks {
			m.Fail(errSlowTarget)
		}
	}
}

func (m *Machine) offer() {
	s := m.sending
	if s.state != instance.TransferHolding {
		return
	}
	s.state = instance.TransferOffered
	m.host.Ask(Message{Plan: s.Plan, Kind: Take}, func() {
		if m.sending == s && s.state == instance.TransferOffered {
			m.gave(slots.Gave, 0)
			m.host.Changed()
		}
	})
}

func (m *Machine) gave(step slots.Step, after int64) {
	if s := m.sending; s != nil {
		s.state, s.failure = instance.TransferDone, ""
	}
	m.host.Disconnect()
	m.advance(step, after)
}

func (m *Machine) drop(o order) *instance.Error {
	m.gave(slots.Gone, o.after)
	return nil
}

func (m *Machine) keep(o order) *instance.Error {
	m.Fail(errUndone)
	m.log(o.record, o.after)
	return nil
}
