// Package move decides which slots a server serves, and takes its part in moving them to another shard.
//
// Its promise: of two shards, at most one serves a slot, whatever orders and messages are lost, late or repeated.
// That needs the operator to pin records, as docs/internals/sharding.md describes. A second promise needs nothing of
// the operator: a server deletes only keys that its own ledger shows as handed over or refused.
//
// A Machine belongs to one thread. It has no socket, clock or data, so the server and the simulation run the
// same code. Only the ledger is stored. The rest ends with a primary's epoch, which is why a successor can end
// a move, and never continue it.
//
//	machine.go   the ledger, and what follows from it
//	orders.go    which of the operator's orders may be obeyed
//	source.go    handing slots over
//	target.go    taking them
package move

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// Host is the server as a Machine sees it. None of its methods calls one that changes the Machine.
type Host interface {
	// Log appends a ledger to the replication stream, at a time of the stream's clock later than after.
	Log(l slots.Ledger, after int64)
	// Keys counts those in some slots, hidden and expired ones too. A server that is no shard yet may count too many.
	Keys(in slots.Set) int64
	// Connect opens the link to the target, and sends Begin, the keys and all their changes. It leads to
	// CaughtUp or Fail.
	Connect(to instance.Endpoint, plan Plan)
	// Ask sends a message behind all changes so far, and sets its Time. If the target agrees, the host calls agreed,
	// at a moment when the server may write. Otherwise it calls Fail.
	Ask(m Message, agreed func())
	// Disconnect closes the link, if there is one. No call comes of it any more.
	Disconnect()
	// Later calls f after d.
	Later(d time.Duration, f func())
	// Changed says that View or State may be different.
	Changed()
}

// Plan names a move, and the two primaries that may carry it out.
type Plan struct {
	Move               int64
	Slots              slots.Set
	FromEpoch, ToEpoch uint64
}

func (p Plan) is(o Plan) bool {
	return p.Move == o.Move && p.FromEpoch == o.FromEpoch && p.ToEpoch == o.ToEpoch && p.Slots.Equal(o.Slots)
}

// Machine is the state of one server.
type Machine struct {
	host   Host
	ledger slots.Ledger

	epoch      uint64 // in which the server is the primary; 0: it is none
	belowFloor bool
	sending    *sending   // the last transfer of this epoch; nil: none
	receiving  *receiving // nil: no slots can be taken
}

// New returns the machine of a server that is no shard yet.
func New(host Host) *Machine { return &Machine{host: host} }

// Ledger returns the present one.
func (m *Machine) Ledger() slots.Ledger { return m.ledger }

// Load takes the ledger from a snapshot, the AOF or the primary's stream.
func (m *Machine) Load(l slots.Ledger) {
	m.forget()
	m.ledger, m.belowFloor = l, m.belowFloor && m.epoch != 0
	m.host.Changed()
}

// Promoted is called after each PromoteRequest that has succeeded, before the next command runs.
func (m *Machine) Promoted(epoch uint64, floor slots.Position) {
	if epoch != m.epoch {
		m.forget()
		m.epoch, m.belowFloor = epoch, m.ledger.Position() < floor
		m.host.Changed()
	}
}

// Demoted is called when the server has stopped being the primary.
func (m *Machine) Demoted() {
	if m.epoch != 0 {
		m.forget()
		m.epoch = 0
		m.host.Changed()
	}
}

func (m *Machine) forget() {
	m.host.Disconnect()
	m.sending, m.receiving = nil, nil
}

func (m *Machine) log(r slots.Record, after int64) {
	m.ledger = m.ledger.With(r)
	m.host.Log(m.ledger, after)
}

// advance logs another step of the last record's move.
func (m *Machine) advance(to slots.Step, after int64) {
	r := m.ledger.Last
	r.Step = to
	m.log(r, after)
}

// View is what clients find. Requests for slots that it does not name are redirected.
type View struct {
	// Sharded is false for a server that serves all keys, and knows no slots.
	Sharded bool
	Primary bool
	Served  slots.Set
	// Doubted slots may or may not have a new owner. Their requests wait while Pausing, and otherwise get TRYAGAIN.
	Doubted slots.Set
	Pausing bool
	// Stray are the slots whose keys this server has to delete.
	Stray slots.Set
	Last  slots.Record
}

// View returns the present one.
func (m *Machine) View() View {
	last, held := m.ledger.Last, m.ledger.Held()
	v := View{Sharded: last.Move != 0 || m.belowFloor, Primary: m.epoch != 0}
	if v.Primary {
		v.Stray = m.ledger.Released()
	}
	if m.belowFloor || !v.Sharded {
		return v
	}
	v.Served, v.Last = held, last
	switch {
	case last.Step == slots.Gave:
		v.Served = held.Minus(last.Slots)
	case last.Step == slots.Leaving && v.Primary && (m.sending == nil || m.sending.sealed):
		// A successor cannot know whether its predecessor has offered the slots.
		v.Served, v.Doubted, v.Pausing = held.Minus(last.Slots), last.Slots, m.sending != nil && m.sending.pausing
	case last.Step == slots.Arriving && v.Primary && m.receiving == nil:
		v.Doubted = last.Slots // the source may redirect here, so a redirect could go in a circle
	}
	return v
}

// State returns what the operator is told, except for the map, the ledger's place and the numbers of a transfer.
func (m *Machine) State() instance.ShardState {
	st := instance.ShardState{Ledger: m.ledger.String(), BelowFloor: m.belowFloor && m.epoch != 0, StrayKeys: m.host.Keys(m.View().Stray)}
	if m.ledger.Position() != 0 {
		st.RetainedKeys = m.host.Keys(m.ledger.Unaccounted())
	}
	if s := m.sending; s != nil {
		st.Transfer = &instance.Transfer{Move: s.Move, State: s.state, Error: s.failure}
	}
	return st
}
