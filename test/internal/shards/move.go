package shards

import (
	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Move takes slots from one shard to another. Its steps are Begin, Arm, HandOver, Settle and Drop; Undo ends it
// after any of the first three.
type Move struct {
	ID       int64
	Slots    slots.Set
	From, To *Shard
	// Target is what the source dials. Before Begin, a test may put a proxy's port here.
	Target *instance.Endpoint

	set                *Managed
	fromEpoch, toEpoch uint64
}

// Plan prepares a move of slots, such as "0-99,200", for the present primaries. It sends nothing.
func (set *Managed) Plan(from, to *Shard, text string) *Move {
	set.t.Helper()
	return &Move{
		ID: set.nextMove(), Slots: set.parse(text), From: from, To: to, Target: to.Primary.Endpoint(),
		set: set, fromEpoch: from.Epoch, toEpoch: to.Epoch,
	}
}

// Move plans one, and takes all its steps.
func (set *Managed) Move(from, to *Shard, text string) {
	set.t.Helper()
	m := set.Plan(from, to, text)
	m.Begin()
	m.Finish()
}

// Finish takes the steps after Begin.
func (m *Move) Finish() {
	m.set.t.Helper()
	m.Arm()
	m.HandOver()
	m.Settle()
	m.Drop()
}

// Try sends one order, once, to the shard that it is for.
func (m *Move) Try(action instance.SlotAction) (*instance.Status, error) {
	m.set.t.Helper()
	shard, peer := m.From, m.To
	if action == instance.OrderReceive || action == instance.OrderRefuse {
		shard, peer = peer, shard
	}
	o := instance.SlotOrder{Action: action, Move: m.ID, Slots: m.Slots.String(), Peer: peer.Name, FromEpoch: m.fromEpoch, ToEpoch: m.toEpoch}
	if action == instance.OrderSend {
		o.Target = m.Target
	}
	if !peer.Primary.away {
		o.After = peer.Primary.Status().Shard.LedgerTime
	}
	return shard.Order(o)
}

// Order repeats an order until it is obeyed. It waits for nothing that comes of it, and pins nothing.
func (m *Move) Order(action instance.SlotAction) {
	m.set.t.Helper()
	servertest.Until(m.set.t, string(action)+" is obeyed", func() error {
		_, err := m.Try(action)
		return err
	})
}

// Await waits until the transfer is in a state. One that fails instead fails the test.
func (m *Move) Await(state instance.TransferState) instance.Transfer {
	m.set.t.Helper()
	last := m.From.Primary.watch("its transfer is "+string(state), func(st *instance.Status) bool {
		t := st.Shard.Transfer
		return t != nil && t.Move == m.ID && (t.State == state || t.State == instance.TransferFailed)
	}).Shard.Transfer
	if last.State != state {
		m.set.t.Fatalf("the transfer is %+v, want %s", *last, state)
	}
	return *last
}

// Begin starts the copy.
func (m *Move) Begin() {
	m.set.t.Helper()
	m.Order(instance.OrderReceive)
	m.Order(instance.OrderSend)
}

// Arm waits for the copy, and pins Leaving.
func (m *Move) Arm() {
	m.set.t.Helper()
	m.Await(instance.TransferCaughtUp)
	m.Order(instance.OrderArm)
	m.From.Pin()
}

// HandOver returns when the target serves and the source redirects.
func (m *Move) HandOver() {
	m.set.t.Helper()
	m.From.Primary.Until("it has handed over", func(st *instance.Status) bool {
		t := st.Shard.Transfer
		if t != nil && t.State == instance.TransferCaughtUp { // also after a mark that took too long
			m.Order(instance.OrderHandOver)
		}
		return t != nil && (t.State == instance.TransferDone || t.State == instance.TransferFailed)
	})
	m.Await(instance.TransferDone)
}

// Settle pins Took, and changes the map.
func (m *Move) Settle() {
	m.set.t.Helper()
	m.To.Primary.Until("it has logged Took", m.taken)
	m.To.Pin()
	m.From.Slots, m.To.Slots = m.From.Slots.Minus(m.Slots), m.To.Slots.Union(m.Slots)
	m.From.moves++
	m.To.moves++
	m.set.SendMap()
}

func (m *Move) taken(target *instance.Status) bool {
	return m.To.Primary.ledgerIn(target).Position() == slots.At(m.ID, slots.Took)
}

// Drop pins Gone. The source may still be deleting: see Shard.AwaitClean.
func (m *Move) Drop() {
	m.set.t.Helper()
	m.Order(instance.OrderDrop)
	m.From.Pin()
}

// Undo ends the move, for which both shards need a primary. If the target has taken the slots it is
// too late: the move is finished, and undone is false.
func (m *Move) Undo() (undone bool) {
	m.set.t.Helper()
	servertest.Until(m.set.t, "the target has taken or refused the slots", func() error {
		_, err := m.Try(instance.OrderRefuse)
		if undone = !m.taken(m.To.Primary.Status()); undone {
			return err
		}
		return nil
	})
	if !undone {
		m.Settle()
		m.Drop()
		return false
	}
	m.To.Pin()
	m.Order(instance.OrderKeep)
	m.From.Pin()
	return true
}
