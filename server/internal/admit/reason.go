package admit

import (
	"math/bits"

	"github.com/lockstep-db/lockstep/server/command"
)

// Reason is why a command does not run. Each is one bit, so that a set of them is a Reason, too.
type Reason uint32

// The reasons to refuse a command. If several apply, a request is told the first, as by Redis.
const (
	DebugDisabled Reason = 1 << iota
	NotInMulti
	NotInScript
	MaxClients
	NoUsers
	NoAuth
	NoPermission
	Unroutable
	Moved     // its slot is served elsewhere
	SlotHeld  // it waits to learn where
	AtPrimary // the client is to be redirected
	NoMemory
	NoRole
	RoleEnded
	NotPrimary
	WritesOutside
	NoLease
	NoDisk
	ReadOnly
	NoQuorum
	NoReplicas
	SubscriberMode
	LinkDown
	StillLoading
	ScriptBusy
	NoRoleToRead
	MayBeStale
	MonitorMode
	ScriptMayNotWrite

	// Only for waiting, as NoLease and MayBeStale can be.

	Pause
	PrimaryUnknown
	Growth
)

const (
	// misplaced are the reasons for which an instance of a cluster disconnects the client. Services lead
	// to an old primary for a while, and connection pools keep a connection that has answered with an error.
	misplaced = NoRole | RoleEnded | NotPrimary | WritesOutside | NoLease

	// ofRequest are settled when a request is admitted, and hold for all commands within it.
	ofRequest = DebugDisabled | NotInMulti | MaxClients | NoUsers | NoAuth | AtPrimary | SubscriberMode |
		StillLoading | ScriptBusy | MonitorMode
	ofWrite = misplaced | NoMemory | NoDisk | ReadOnly | NoQuorum | NoReplicas
	ofRead  = NoRoleToRead | MayBeStale
)

// entries says how an entry differs from a request. A reason that it does not waive applies.
var entries = [Entries]struct {
	waives Reason
	first  []Reason // come before the others in this order, as in Redis
}{
	// EXEC was admitted with the flags of all its commands, and must not fail half-way. But one of them
	// may have changed the ACL.
	Queued: {waives: ofRequest | ofWrite | ofRead | LinkDown},
	// Its request was admitted, but a transaction may have loaded the script since.
	ScriptStart: {waives: ofRequest | ofRead | NoPermission, first: []Reason{NoMemory, LinkDown, ScriptMayNotWrite, ReadOnly}},
	ScriptCall:  {waives: ofRequest, first: scriptOrder},
	// It must not fail half-way. If the lease has ended meanwhile, its reply waits.
	ScriptRest: {waives: ofRequest | ofWrite | ofRead | ScriptMayNotWrite, first: scriptOrder},
}

var scriptOrder = []Reason{NotInScript, LinkDown, NoPermission, ofRead, ScriptMayNotWrite, ReadOnly, ofWrite &^ NoMemory}

// told returns the one of some reasons that the client is told.
func (e Entry) told(all Reason) Reason {
	for _, some := range entries[e].first {
		if all&some != 0 {
			all &= some
			break
		}
	}
	return 1 << bits.TrailingZeros32(uint32(all))
}

// objections returns all reasons to refuse a command.
func objections(c Command, s State) Reason {
	r := when(c.Class&Debug != 0 && c.Session&MayDebug == 0, DebugDisabled) |
		when(c.Entry >= ScriptCall && c.Flags&command.NoScript != 0, NotInScript)
	if c.Session&FromStream == 0 {
		r |= when(c.Class&ReadOnlyScript != 0 && c.mayWrite(), ScriptMayNotWrite)
		if c.Class&(OwnSlot|ForeignSlot|HeldSlot|NoSlot) != 0 {
			r |= againstSlot(c, s)
		}
		if c.Session != 0 {
			r |= againstClient(c, s)
		}
		if s&^(Managed|Quorum) != 0 {
			r |= againstAny(c, s) | againstChange(c, s)
		}
	}
	return r &^ entries[c.Entry].waives
}

// againstSlot lets a replica serve its shard's subscribers, and its reads after READONLY once it has the data.
func againstSlot(c Command, s State) Reason {
	var forPrimary bool
	switch {
	case c.Flags&command.Write != 0:
		forPrimary = true
	case publishes(c.Flags):
		forPrimary = c.Session&FromShard == 0
	case c.Class&ForSubscribers == 0:
		forPrimary = c.Session&ReadsReplicas == 0 || s.Any(Unsynced)
	}
	return when(c.Class&NoSlot != 0, Unroutable) | when(c.Class&HeldSlot != 0, SlotHeld) |
		when(c.Class&ForeignSlot != 0 || (s.Any(Following) && forPrimary), Moved)
}

func againstClient(c Command, s State) Reason {
	anonymous := c.Session&Anonymous != 0 && c.Flags&command.NoAuth == 0
	return when(c.Session&InMulti != 0 && c.Flags&command.NoMulti != 0, NotInMulti) |
		when(c.Session&OverLimit != 0, MaxClients) |
		when(anonymous && s.Any(UsersUnknown), NoUsers) |
		when(anonymous, NoAuth) |
		when(c.Session&Forbidden != 0, NoPermission) |
		when(c.wantsRedirect() && s.Any(Following), AtPrimary) |
		when(c.Session&Subscribed != 0 && c.Class&ForSubscribers == 0, SubscriberMode) |
		when(c.Session&Monitoring != 0 && (c.mayWrite() || c.Flags&command.ReadOnly != 0), MonitorMode)
}

// wantsRedirect reports whether the client prefers the primary's address to a replica's answer.
func (c Command) wantsRedirect() bool {
	return c.Session&(FollowsRedirects|FromStream|FromReplica) == FollowsRedirects &&
		(c.Flags&command.Write != 0 || c.Flags&command.ReadOnly != 0 && c.Session&ReadsReplicas == 0)
}

func againstAny(c Command, s State) Reason {
	reads := c.Flags&command.ReadOnly != 0
	onReplica := c.Entry == ScriptCall && s.Any(Following) // there a script's calls ignore maxmemory, as in Redis
	return when(s.Any(OutOfMemory) && c.Flags&command.DenyOOM != 0 && !onReplica, NoMemory) |
		when(s.Any(Stale) && c.Flags&command.Stale == 0, LinkDown) |
		when(s.Any(Loading) && c.Flags&command.Loading == 0, StillLoading) |
		when(s.Any(Busy) && c.Flags&command.AllowBusy == 0, ScriptBusy) |
		when(reads && s.Any(Unassigned), NoRoleToRead) | // what it has loaded may be of any age
		when(reads && s.Any(Unconfirmed), MayBeStale)
}

func againstChange(c Command, s State) Reason {
	switch {
	case c.Flags&command.Write != 0:
		r := againstRole(s) | when(s.Any(DiskFailing), NoDisk) | when(s.Any(ReadOnlyReplica), ReadOnly)
		if s.Any(Following) {
			return r
		}
		r |= when(s.Any(QuorumLost), NoQuorum) | when(s.Any(FewReplicas), NoReplicas)
		if r == NoDisk && c.Class&FreesDisk != 0 && !c.Entry.Nested() { // a script could write anything after it
			return 0
		}
		return r
	case publishes(c.Flags) && !s.Any(Following|Replica): // a replica's own subscribers get the message, as in Redis
		return againstRole(s)
	case c.Class&Ping != 0 && !s.Any(Managed) && !c.Entry.Nested():
		return when(s.Any(DiskFailing), NoDisk) // so that Sentinel promotes a replica
	}
	return 0
}

func againstRole(s State) Reason {
	return when(s.Any(Unassigned), NoRole) | when(s.Any(Fenced), RoleEnded) | when(s.Any(Replica), NotPrimary) |
		when(s.Any(Relay), WritesOutside) | when(s.Any(LeaseExpired), NoLease)
}
