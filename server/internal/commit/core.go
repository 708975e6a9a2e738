package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/role"
)

// Host is the server around a Core. None of its methods waits.
type Host interface {
	link.Host
	link.Clock

	// Elapsed reads the clock of Now afresh. A lease is judged by it: the process may have been frozen.
	Elapsed() time.Duration
	// TurnBegan is when this event-loop iteration began. No acknowledgement has been read since.
	TurnBegan() time.Duration
	// StreamDB is the database that the stream has selected at its present end; -1: none.
	StreamDB() int

	// StoreEpoch makes an epoch durable in the background.
	StoreEpoch(epoch uint64)
	// RoleChanged is the last step of a transition. The host dismisses, redirects or proxies its clients.
	RoleChanged(RoleChange)
	// QuorumChanged is called when Quorum has another answer.
	QuorumChanged()
	// PauseWrites holds new writes back for a handover of at most d, and UnpauseWrites ends that.
	PauseWrites(d time.Duration)
	UnpauseWrites()
}

// Options configure a new Core.
type Options struct {
	Host   Host
	Logger link.Logger
	NewID  func() string // draws a replication ID
	Ledger *role.Ledger  // nil: the server is standalone
	BootID string        // names this process to the operator
}

// Core is the commit state of one server.
type Core struct {
	// Fixed.
	host    Host
	logger  link.Logger
	bootID  string
	node    *link.Node
	ledger  *role.Ledger  // nil: standalone
	machine *role.Machine // likewise

	tickets  tickets
	sessions sessions
	lease    lease
	quorum   quorum
	lag      lag
	log      logState
	surge    surge
	slot     Purpose

	state    State
	orders   orders
	fencing  fencing
	handover *handover // nil: none is under way

	grouping bool  // see BeginGroup
	stopping bool  // see SetStopping
	bypassed bool  // see Bypass
	breach   error // the first invariant that did not hold
}

// New returns the Core of a process that has loaded nothing yet.
func New(o Options) *Core {
	c := &Core{host: o.Host, logger: o.Logger, bootID: o.BootID, ledger: o.Ledger}
	c.lease.term = 1
	c.fencing.lastAck.Store(-1)
	node := link.Options{Host: o.Host, Clock: o.Host, Logger: o.Logger, NewID: o.NewID, HistoryChanged: c.historyChanged}
	switch {
	case o.Ledger != nil:
		c.machine, c.fencing.obeyed = role.New(o.Ledger, o.BootID), o.Ledger.Stored()
		node.Role = peers{c}
	case o.Host.Config().ReplicaOf == nil:
		c.state, node.Leads = Primary, true
	}
	c.node = link.New(node)
	return c
}

// Node is the server's replication. Callers load the data through it and attach replicas, but leave roles,
// terms and appends to the Core.
func (c *Core) Node() *link.Node { return c.node }

// Machine is the role under an operator, for reading; nil for a standalone server.
func (c *Core) Machine() *role.Machine { return c.machine }

// Tick is called once a second.
func (c *Core) Tick() {
	c.node.Tick()
	c.watchQuorum()
	c.pruneWriteTimes()
	c.Acknowledged()
}

// Acknowledged is called when a replica has acknowledged more of the stream.
func (c *Core) Acknowledged() {
	c.sessions.stirred = c.sessions.stirred || c.sessions.watches > 0
	if c.machine != nil && c.state == Primary {
		c.noteBestReplica()
	}
}

// BeginGroup says that a transaction or a script runs. Until EndGroup the data is ahead of the stream,
// so no snapshot may be cut.
func (c *Core) BeginGroup() { c.grouping = true }

// EndGroup ends what BeginGroup has begun.
func (c *Core) EndGroup() { c.grouping = false }

// Bypass notes that a replica has changed its data in a way that is not in the stream.
func (c *Core) Bypass() { c.bypassed = true }

// OffStream reports whether the data is not what the stream had at its present offset. A base would claim
// that it is, and after a restart the server would continue from there.
func (c *Core) OffStream() bool { return c.node.Incomplete() || c.node.Divergence() != nil }

// Disconnect drops all links, when the server exits.
func (c *Core) Disconnect() {
	c.node.Leave("the server stops")
	c.node.DropReplicas("the server stops")
}

func stop(t *link.Timer) {
	if *t != nil {
		(*t).Stop()
		*t = nil
	}
}
