// Package transfer carries out what package move decides: it logs the ledger, brings keys to another shard, and
// deletes those that have left.
//
// To the target, the source is a client whose requests are writes. So admission, back pressure and the commit
// core treat them as any others. The source's clients never wait for the target, except in the hand-over.
//
// The reactor owns a Mover. It knows no client, and no Kubernetes.
//
//	mover.go     the ledger, the operator's orders, and what the server has to provide
//	message.go   a source's request on the wire
//	link.go      its connection
//	send.go      what it sends, and how fast
//	receive.go   the target's side
//	purge.go     deleting stray keys
package transfer

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/shard"
	"github.com/lockstep-db/lockstep/server/shard/export"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// Host is the server as a Mover sees it.
type Host interface {
	shard.Dialer
	Core() *commit.Core
	Commands() *command.Table
	State() admit.State
	Elapsed() time.Duration
	Later(d time.Duration, f func())
	// Share returns how long work that can wait may take now, and how long it must rest afterwards.
	Share(usual time.Duration) (slice, rest time.Duration)

	// Tap has f called with every effect; nil ends that.
	Tap(f func(effect [][]byte))
	// Apply executes a command of the source within one of its requests, and appends it to the stream as it is.
	Apply(within *command.Call, args [][]byte) error
	// Libraries returns the sources of the function libraries.
	Libraries() [][]byte
	// Memory returns what counts against maxmemory, and that limit; 0: there is none.
	Memory() (used, limit int64)
	// MayBuffer is how many bytes may wait for the target.
	MayBuffer() int64
	// SlotsChanged is called when the view or the state may be different.
	SlotsChanged(was, is move.View)
}

const (
	// workSlice is how long a walk may keep clients waiting.
	workSlice = 500 * time.Microsecond
	// retryAfter is the pause of work that has to wait for the lease, the disk or a replica.
	retryAfter = 2 * time.Millisecond
	// window is how many bytes a walk may be ahead of the slowest replica that they go to. Far more could drop that
	// replica, and the hand-over has to wait for them.
	window = 2 << 20
)

// Mover is a server's part in moves.
type Mover struct {
	*move.Machine
	host Host
	env  *command.Env
	keys *store.Keyspace
	log  link.Logger
	view move.View

	// Where the stream has the ledger; 0: this primary has not logged it yet.
	loggedOffset, loggedTime int64

	sender   *sender // the last one; nil: none
	receiver receiver
	purging  bool
	cursor   uint64 // of the purge
}

// New returns the mover of a server that is no shard yet.
func New(host Host, env *command.Env, log link.Logger) *Mover {
	m := &Mover{host: host, env: env, keys: env.Keyspace, log: log}
	m.Machine = move.New(machineHost{m})
	return m
}

// Specs returns the commands of streams and of other shards.
func (m *Mover) Specs() []*command.Spec {
	const flags = command.Write | command.NoScript | command.SkipMonitor | command.SkipSlowlog
	return append(export.Specs(),
		&command.Spec{Name: slots.LedgerCommand, Arity: 2, Flags: flags, Run: m.cmdLedger},
		&command.Spec{Name: Command, Arity: messageWords, Flags: flags, Run: m.cmdMove})
}

func (m *Mover) cmdLedger(c *command.Call) {
	if err := m.LoadLedger(string(c.Args[1])); err != nil {
		c.Fail(command.ReplyError("ERR " + err.Error()))
		return
	}
	m.env.Stats.Dirty++
	c.Out.OK()
}

// LoadLedger takes the one of a snapshot or a stream.
func (m *Mover) LoadLedger(text string) error {
	l, err := slots.ParseLedger(text)
	if err == nil {
		m.Load(l)
	}
	return err
}

// Order carries out one of the operator's.
func (m *Mover) Order(o instance.SlotOrder) *instance.Error {
	// Slots in doubt must not wait until the keys are counted. Any other order needs the counts to delete nothing by mistake.
	endsOpenMove := (o.Action == instance.OrderRefuse || o.Action == instance.OrderKeep) && o.Move == m.Ledger().Last.Move
	switch {
	case !m.host.State().MovesSlots():
		return &instance.Error{Code: instance.CodeNotPrimary, Message: "this instance may not write now"}
	case !m.keys.Counted() && !endsOpenMove:
		return &instance.Error{Code: instance.CodeBusy, Message: "the keys of each slot are being counted"}
	}
	return m.Obey(o)
}

// Tick is called a few times a second. A new primary logs its ledger again as soon as it may, because it does not
// know where the stream has it, and the operator may have yet to pin it.
func (m *Mover) Tick() {
	if m.view.Primary && m.view.Last.Move != 0 && m.loggedOffset == 0 && m.host.State().MovesSlots() {
		machineHost{m}.Log(m.Ledger(), 0)
	}
	m.beginPurge()
}

// Describe returns what the operator is told, except for the map.
func (m *Mover) Describe() *instance.ShardState {
	st, node := m.State(), m.host.Core().Node()
	if !m.keys.Counted() && len(m.view.Stray) > 0 {
		st.StrayKeys = max(st.StrayKeys, 1) // 0 would claim that none is left, which only a complete count can show
	}
	st.LedgerOffset, st.LedgerTime = m.loggedOffset, m.loggedTime
	if m.view.Primary && st.Ledger != "" && m.loggedOffset == 0 {
		st.LedgerOffset, st.LedgerTime = node.Offset(), node.StreamTime()
	}
	if t := st.Transfer; t != nil && m.sender.export != nil {
		t.SentKeys, t.TotalKeys = m.sender.export.Keys(), m.sender.total
	}
	return &st
}

// Close ends the link to the target.
func (m *Mover) Close() { m.sender.close() }

// machineHost is the Mover as its Machine sees it.
type machineHost struct{ *Mover }

func (m machineHost) Log(l slots.Ledger, after int64) {
	core := m.host.Core()
	core.Node().StampAfter(after)
	m.host.Tap(nil) // the record is not for the other shard
	m.env.Effects.Effect(0, [][]byte{[]byte(slots.LedgerCommand), []byte(l.String())})
	m.retap()
	m.env.Stats.Dirty++
	m.loggedOffset, m.loggedTime = core.Node().Offset(), core.Node().StreamTime()
	m.log.Noticef("Slot ledger: %.300s", l)
}

func (m machineHost) Keys(in slots.Set) int64 {
	if !m.keys.Sharded() && len(in) > 0 {
		return int64(m.keys.Len()) // they are not counted by slot, so all may be there
	}
	return m.keys.KeysIn(in)
}

func (m machineHost) Connect(to instance.Endpoint, plan move.Plan) { m.sender = m.newSender(to, plan) }

func (m machineHost) Ask(msg move.Message, agreed func()) { m.sender.ask(msg, agreed) }

func (m machineHost) Disconnect() { m.Close() }

func (m machineHost) Later(d time.Duration, f func()) { m.host.Later(d, f) }

func (m machineHost) Changed() {
	was := m.view
	if m.view = m.View(); !m.view.Primary {
		m.loggedOffset, m.loggedTime = 0, 0
	}
	if !m.Receiving() {
		m.receiver = receiver{}
	}
	m.retap()
	m.host.SlotsChanged(was, m.view)
	m.beginPurge()
}

// retap listens to effects only during a transfer.
func (m *Mover) retap() {
	switch {
	case m.sender.follows():
		m.host.Tap(m.sender.effect)
	case m.Receiving():
		m.host.Tap(m.guardImport)
	default:
		m.host.Tap(nil)
	}
}
