package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// Host is the server around a Core. None of its methods blocks.
type Host interface {
	link.Host
	link.Clock

	// Elapsed reads the monotonic clock afresh, whereas Now may return a cached reading. Leases are judged by Elapsed,
	// because the process may have been frozen since the cached reading.
	Elapsed() time.Duration
	// TurnBegan returns when this event-loop iteration began. No acknowledgement has been read since then.
	TurnBegan() time.Duration
	// StreamDB returns the database that the stream has selected at its present end, or -1 if none is selected.
	StreamDB() int

	// StoreEpoch makes an epoch durable in the background.
	StoreEpoch(epoch uint64)
	// RoleChanged is the last step of a transition. The host dismisses, redirects or proxies its clients.
	RoleChanged(RoleChange)
	// QuorumChanged is called when quorum mode or a loss bound begins or ends, or when the bound changes.
	QuorumChanged()
	// PauseWrites makes new writes wait during a handover, for at most d.
	PauseWrites(d time.Duration)
	// UnpauseWrites ends the pause that PauseWrites has begun.
	UnpauseWrites()
}

// Options configure a new Core.
type Options struct {
	Host   Host          // the server around the Core
	Logger link.Logger   // gets the messages for the server's log
	NewID  func() string // draws a replication ID
	Ledger *role.Ledger  // stores the instance ID and the newest epoch; nil for a standalone server
	BootID string        // names this process to the operator
}

// Core is the commit state of one server.
type Core struct {
	// These fields are fixed by New.
	host    Host
	logger  link.Logger
	bootID  string        // names this process to the operator
	node    *link.Node    // the replication stream, and the links to the primary and the replicas
	ledger  *role.Ledger  // stores the instance ID and the newest epoch; nil for a standalone server
	machine *role.Machine // decides which role changes are allowed; nil for a standalone server

	tickets      tickets      // translates replication offsets to tickets
	sessions     sessions     // the clients whose replies await a decision
	lease        lease        // whether the primary's lease lets replies leave
	quorum       quorum       // how far enough replicas hold the stream
	lag          lag          // how old the unreplicated writes are
	log          logState     // how far the AOF has the stream
	backpressure backpressure // whether writers have to wait
	holds        holds        // for how long writers have waited for replicas
	slot         Purpose      // what the running snapshot is for

	state    State     // the server's part in replication
	orders   orders    // what the operator has last asked for
	fencing  fencing   // how far the server has obeyed a newer epoch
	handover *handover // nil unless a handover is under way
	catchUp  *catchUp  // nil unless writers are slowed for the target of a handover
	yielding yielding  // the wait for a successor

	inGroup  bool  // a transaction or a script is running: see BeginGroup
	stopping bool  // a shutdown is under way
	bypassed bool  // the data has changes that are not in the stream: see Bypass
	breach   error // the first invariant that was found broken; nil if none was
}

// New returns the Core of a process that has loaded nothing yet. A standalone server without replicaof starts as a
// Primary, and every other server as Unassigned.
func New(o Options) *Core {
	c := &Core{host: o.Host, logger: o.Logger, bootID: o.BootID, ledger: o.Ledger}
	c.lease.generation = 1      // in a Session, generation 0 means that no lease is needed
	c.fencing.lastAck.Store(-1) // no acknowledgement has been sent yet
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

// Node returns the server's replication state. Callers load the data and attach replicas through the Node, but must
// leave role changes, lease and quorum settings, and appends to the Core.
func (c *Core) Node() *link.Node { return c.node }

// Machine returns the role state machine of a server under an operator, or nil for a standalone server. Callers must
// only read from the machine.
func (c *Core) Machine() *role.Machine { return c.machine }

// Tick does the periodic work of replication, including the quorum timeout. The host calls Tick once a second.
func (c *Core) Tick() {
	c.node.Tick()
	c.watchQuorum()
	c.pruneWriteTimes()
	c.judgeHolds()
	c.Acknowledged()
}

// Acknowledged is called when a replica has acknowledged more of the stream. The next Ready then rechecks the clients
// in WAIT, and a cluster's primary records how far its best replica is.
func (c *Core) Acknowledged() {
	c.sessions.needRecheck = c.sessions.needRecheck || c.sessions.watches > 0
	if c.machine != nil && c.state == Primary {
		c.noteBestReplica()
		c.paceForSuccessor()
	}
}

// BeginGroup records that a transaction or a script is running. Until EndGroup the data is ahead of the stream, so no
// snapshot may begin.
func (c *Core) BeginGroup() { c.inGroup = true }

// EndGroup records that the transaction or script has ended.
func (c *Core) EndGroup() { c.inGroup = false }

// Bypass records that a replica has changed its data in a way that is not in the stream. If the replica is promoted,
// its AOF is rewritten, because replaying the AOF would not reproduce the data.
func (c *Core) Bypass() { c.bypassed = true }

// OffStream reports whether the data differs from what the stream yields at its present offset, because the data is
// incomplete or has diverged from the primary's. No AOF base may be written then: the base would carry that offset, and
// after a restart the server would continue the stream from wrong data.
func (c *Core) OffStream() bool { return c.node.Incomplete() || c.node.Divergence() != nil }

// Disconnect closes the links to the primary and to all replicas. The host calls it when the server exits.
func (c *Core) Disconnect() {
	c.node.Leave("the server stops")
	c.node.DropReplicas("the server stops")
}

// stopTimer stops the timer, if one is set, and sets the variable to nil.
func stopTimer(t *link.Timer) {
	if *t != nil {
		(*t).Stop()
		*t = nil
	}
}
