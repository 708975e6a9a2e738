package admit

import (
	"math/bits"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// Reason is why a command does not run. Each reason is one bit, so a Reason can also be a set of reasons.
type Reason uint64

// The reasons to refuse a command. If several reasons apply, a request gets the error of the first, as in Redis.
const (
	DebugDisabled     Reason = 1 << iota // enable-debug-command forbids DEBUG for this client
	NotInMulti                           // the command is not allowed in a transaction
	NotInScript                          // the command is not allowed in a script
	MaxClients                           // the connection exceeds maxclients
	NoUsers                              // the operator has not yet said who may log in
	NoAuth                               // the client has not authenticated
	NoPermission                         // the ACL denies the command
	Unroutable                           // no shard can run the command: see NoSlot
	Moved                                // another server serves the command's hash slot
	SlotHeld                             // the hash slot is being handed over, so the command waits to learn its owner
	AtPrimary                            // the client is to be redirected to the primary
	NoMemory                             // the server is above maxmemory
	NoRole                               // a write, on an instance that has had no role since it started
	RoleEnded                            // a write or a blocked command, on an instance whose role has ended
	NotPrimary                           // a write, on a replica under an operator
	WritesOutside                        // a write, on a Relay, whose writes belong to a server outside the cluster
	NoLease                              // a write, on a primary whose lease has expired
	NoDisk                               // the disk keeps the server from taking writes: see DiskFailing
	ReadOnly                             // a write, on a read-only replica without an operator
	NoQuorum                             // too few replicas have acknowledged the last writes
	NoReplicas                           // min-replicas-to-write is not met
	SubscriberMode                       // a RESP2 subscriber may not send the command
	LinkDown                             // the link to the primary is down, and replica-serve-stale-data is off
	StillLoading                         // the data set is being loaded
	ScriptBusy                           // a script has run for longer than busy-reply-threshold
	NoRoleToRead                         // a read, on an instance that has had no role since it started
	NoCopy                               // a read, on an instance that has yet to receive the data, or to catch up once
	MayBeStale                           // a read in quorum mode, while another primary may have newer data
	TooOld                               // a read, on an instance whose data is not known to be fresh any more
	Differs                              // a read, on a replica that consistency checks have excluded
	MonitorMode                          // a client in MONITOR may not access keys
	ScriptMayNotWrite                    // a read-only script declares or tries a write

	// The following reasons only make a command wait. NoLease, MayBeStale, TooOld and NoQuorum can make a command wait, too.

	Pause          // a pause or backpressure
	PrimaryUnknown // the next primary is not known or not ready yet
	Growth         // the operator is about to raise maxmemory
)

// LacksLease are the reasons that pass when a primary's lease is confirmed.
const LacksLease = NoLease | MayBeStale | TooOld

const (
	// wrongInstance are the reasons that say that a client has sent a write to an instance which is not the acting
	// primary. Such a client is disconnected: a Service leads to an old primary for a while, and a connection pool
	// would keep a connection that has only answered with an error.
	wrongInstance = NoRole | RoleEnded | NotPrimary | WritesOutside | NoLease

	// requestReasons are checked once, when a request is admitted, and not again for its nested commands.
	requestReasons = DebugDisabled | NotInMulti | MaxClients | NoUsers | NoAuth | AtPrimary | SubscriberMode |
		StillLoading | ScriptBusy | MonitorMode
	// writeReasons are the reasons for which the server takes no writes.
	writeReasons = wrongInstance | NoMemory | NoDisk | ReadOnly | NoQuorum | NoReplicas
	// readReasons are the reasons for which the server's data may be too old, or wrong.
	readReasons = NoRoleToRead | NoCopy | MayBeStale | TooOld | Differs
)

// entries says how each Entry differs from a Request. Every reason that an entry does not waive applies.
var entries = [Entries]struct {
	waives Reason   // the reasons that do not apply to the entry
	first  []Reason // sets of reasons that are reported before all others, in this order, as in Redis
}{
	// EXEC was admitted with the flags of all its commands, and must not fail half-way. NoPermission still applies,
	// because an earlier command of the transaction may have changed the ACL.
	Queued: {waives: requestReasons | writeReasons | readReasons | LinkDown},
	// The request that runs the script was admitted. But an earlier command of the same transaction may have loaded the
	// script since, so the script's declared flags are checked now.
	ScriptStart: {waives: requestReasons | readReasons | NoPermission, first: []Reason{NoMemory, LinkDown, ScriptMayNotWrite, ReadOnly}},
	ScriptCall:  {waives: requestReasons, first: scriptOrder},
	// A script that has written must not fail half-way. If the lease has ended meanwhile, the script's reply waits.
	ScriptRest: {waives: requestReasons | writeReasons | readReasons | ScriptMayNotWrite, first: scriptOrder},
}

// scriptOrder is the precedence of the reasons to refuse a script's call.
var scriptOrder = []Reason{NotInScript, LinkDown, NoPermission, readReasons, ScriptMayNotWrite, ReadOnly, writeReasons &^ NoMemory}

// reported picks, from a set of reasons that is not empty, the reason whose error the client gets. The entry's own
// precedence comes first, and then the order in which the reasons are declared.
func (e Entry) reported(reasons Reason) Reason {
	for _, preferred := range entries[e].first {
		if reasons&preferred != 0 {
			reasons &= preferred
			break
		}
	}
	return 1 << bits.TrailingZeros64(uint64(reasons))
}

// refusalReasons returns all reasons to refuse a command, without the reasons that its entry waives. Commands from the
// primary's stream or the AOF were admitted when they first ran, so almost no reason applies to them.
func refusalReasons(c Command, s State) Reason {
	r := when(c.Class&Debug != 0 && c.Session&MayDebug == 0, DebugDisabled) |
		when(c.Entry >= ScriptCall && c.Flags&command.NoScript != 0, NotInScript)
	if c.Session&FromStream == 0 {
		r |= when(c.Class&ReadOnlyScript != 0 && c.mayWrite(), ScriptMayNotWrite)
		// Each of the three conditions below only skips checks that could find no reason, to keep the common case fast.
		if c.Class&(OwnSlot|ForeignSlot|HeldSlot|NoSlot) != 0 {
			r |= slotReasons(c, s)
		}
		if c.Session != 0 {
			r |= clientReasons(c, s)
		}
		if s&^(Managed|Quorum) != 0 {
			r |= serverReasons(c, s) | changeReasons(c, s)
		}
	}
	return r &^ entries[c.Entry].waives
}

// slotReasons returns the reasons that follow from the command's hash slot in a shard. A replica redirects writes, and
// messages that clients publish, to its primary. The replica serves subscribers itself, and also reads if the client
// has sent READONLY and the data is complete and fresh.
func slotReasons(c Command, s State) Reason {
	var forPrimary bool
	switch {
	case c.Flags&command.Write != 0:
		forPrimary = true
	case publishes(c.Flags):
		forPrimary = c.Session&FromShard == 0
	case c.Class&ForSubscribers == 0:
		forPrimary = c.Session&ReadsReplicas == 0 || s.Any(Unsynced|Unproven|Outdated|Excluded)
	}
	redirectsToPrimary := s.Any(Following) && forPrimary
	return when(c.Class&NoSlot != 0, Unroutable) | when(c.Class&HeldSlot != 0, SlotHeld) |
		when(c.Class&ForeignSlot != 0 || redirectsToPrimary, Moved)
}

// clientReasons returns the reasons that follow from the state of the command's client.
func clientReasons(c Command, s State) Reason {
	anonymous := c.Session&Anonymous != 0 && c.Flags&command.NoAuth == 0
	accessesData := c.mayWrite() || c.Flags&command.ReadOnly != 0
	return when(c.Session&InMulti != 0 && c.Flags&command.NoMulti != 0, NotInMulti) |
		when(c.Session&OverLimit != 0, MaxClients) |
		when(anonymous && s.Any(UsersUnknown), NoUsers) |
		when(anonymous, NoAuth) |
		when(c.Session&Forbidden != 0, NoPermission) |
		when(c.wantsRedirect() && s.Any(Following), AtPrimary) |
		when(c.Session&Subscribed != 0 && c.Class&ForSubscribers == 0, SubscriberMode) |
		when(c.Session&Monitoring != 0 && accessesData, MonitorMode)
}

// wantsRedirect reports whether a replica should answer the command with its primary's address. That applies to a
// client that has sent CLIENT CAPA redirect and is no replication link: to its writes, and also to its reads unless the
// client has sent READONLY.
func (c Command) wantsRedirect() bool {
	if c.Session&(FollowsRedirects|FromStream|FromReplica) != FollowsRedirects {
		return false
	}
	readsFromPrimary := c.Flags&command.ReadOnly != 0 && c.Session&ReadsReplicas == 0
	return c.Flags&command.Write != 0 || readsFromPrimary
}

// serverReasons returns the reasons that follow from the server's state and are not limited to writes. A command's
// flags say in which of these states the command may run.
func serverReasons(c Command, s State) Reason {
	reads := c.Flags&command.ReadOnly != 0
	// On a replica, the calls of a script ignore maxmemory, as in Redis.
	onReplica := c.Entry == ScriptCall && s.Any(Following)
	return when(s.Any(OutOfMemory) && c.Flags&command.DenyOOM != 0 && !onReplica, NoMemory) |
		when(s.Any(Stale) && c.Flags&command.Stale == 0, LinkDown) |
		when(s.Any(Loading) && c.Flags&command.Loading == 0, StillLoading) |
		when(s.Any(Busy) && c.Flags&command.AllowBusy == 0, ScriptBusy) |
		when(reads && s.Any(Unassigned), NoRoleToRead) | // the data that the instance has loaded may be of any age
		when(reads && s.Any(Unproven), NoCopy) | // nil would say that a key does not exist
		when(reads && s.Any(Unconfirmed), MayBeStale) |
		when(reads && s.Any(Outdated), TooOld) |
		when(reads && s.Any(Excluded), Differs)
}

// changeReasons returns the reasons for which the server's role, disk or replicas forbid a write, or a published
// message that would enter the stream. Without an operator, a failing disk also makes PING fail.
func changeReasons(c Command, s State) Reason {
	switch {
	case c.Flags&command.Write != 0:
		r := roleReasons(s) | when(s.Any(DiskFailing), NoDisk) | when(s.Any(ReadOnlyReplica), ReadOnly)
		if s.Any(Following) {
			return r // the remaining checks are for primaries
		}
		r |= when(s.Any(QuorumLost), NoQuorum) | when(s.Any(FewReplicas), NoReplicas)
		// A deletion may run on a full volume, because deleting is the way to free space. A nested deletion may not,
		// because a script that has written once could write anything afterwards.
		if r == NoDisk && c.Class&FreesDisk != 0 && !c.Entry.Nested() {
			return 0
		}
		return r
	case publishes(c.Flags) && !s.Any(Following|Replica): // on a replica, the replica's own subscribers get the message, as in Redis
		return roleReasons(s)
	case c.Class&Ping != 0 && !s.Any(Managed) && !c.Entry.Nested():
		return when(s.Any(DiskFailing), NoDisk) // so that Sentinel promotes a replica
	}
	return 0
}

// roleReasons returns the reason for which the role that the operator has assigned, or an expired lease, forbids
// writes.
func roleReasons(s State) Reason {
	return when(s.Any(Unassigned), NoRole) | when(s.Any(Fenced), RoleEnded) | when(s.Any(Replica), NotPrimary) |
		when(s.Any(Relay), WritesOutside) | when(s.Any(LeaseExpired), NoLease)
}
