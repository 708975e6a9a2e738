package admit

import "github.com/lockstep-db/lockstep/server/command"

// Verdict is what becomes of a command.
type Verdict struct {
	Action Action
	Reason Reason             // unless it is run, queued or proxied
	Reply  Need               // with Run
	Expiry command.ExpiryMode // with Run: how the command treats expired data
}

// Action is what the server does with a command. The zero value is none, so that a verdict that
// was never made runs nothing.
type Action uint8

// The actions. A nested command only gets Run, Refuse or Disconnect.
const (
	Run        Action = iota + 1
	Queue             // until EXEC
	Wait              // ask again when the reason may have passed
	Refuse            // answer with the reason
	Disconnect        // Refuse, and close the connection after the reply
	Redirect          // answer with the address of the server that takes it, or that there is none
	Proxy             // pass it and its client on to this primary's successor
)

// Need is what a reply waits for, besides the command's own effects.
type Need uint8

// The needs.
const (
	Lease    Need = 1 << iota // it leaves only under this primary's lease
	Revealed                  // the writes that it shows have reached the quorum
)

// Decide returns the verdict about a command.
func Decide(c Command, s State) Verdict {
	all := objections(c, s)
	switch {
	case c.Entry.Nested():
		if all != 0 {
			v := refuse(c.Entry.told(all))
			if v.Action == Redirect {
				v.Action = Refuse // the client would repeat what has run before it
			}
			return v
		}
	case all != 0 || c.Session&^FromStream != 0 || s.Any(WritesPaused|Congested|Throttled|LeasePending|AwaitsGrowth):
		if v, diverted := divert(c, s, all); diverted {
			return v
		}
	}
	return Verdict{Action: Run, Reply: needs(c, s), Expiry: expiry(c, s)}
}

// divert returns what keeps a command that is not nested from running. all are the objections to it.
func divert(c Command, s State, all Reason) (v Verdict, diverted bool) {
	switch {
	case c.awaitsAddress(s):
		return wait(PrimaryUnknown), true
	case c.Class&ForPrimary != 0 && c.hasSuccessor(s):
		return toSuccessor(s), true
	case all != 0:
		return objected(c, s, all), true
	case paused(c, s):
		return wait(Pause), true
	case s.Any(AwaitsGrowth) && c.mayTakeMemory() && c.Session&(FromStream|FromReplica) == 0:
		// This comes before Queue, so that a long transaction waits in its socket and not in memory.
		return wait(Growth), true
	case c.Session&InMulti != 0 && c.Class&Immediate == 0:
		return Verdict{Action: Queue}, true
	case s.Any(LeaseExpired) && s.Any(LeasePending) && c.mayWrite() && c.Session&FromStream == 0:
		// Nobody knows yet whether a script without flags writes, and once it runs it cannot wait.
		return wait(NoLease), true
	}
	return Verdict{}, false
}

// objected refuses a command, unless the reason may pass in a moment, or the successor can run it.
func objected(c Command, s State, all Reason) Verdict {
	why := c.Entry.told(all)
	leaseless := why&(NoLease|MayBeStale) != 0
	// The address of a shard is a Service, which may still lead here. A client that kept this connection for it
	// would be redirected in a circle.
	toOwnShard := why == Moved && c.Class&OwnSlot != 0 && s.Any(Managed)
	switch {
	case leaseless && all&ScriptBusy != 0:
		return refuse(ScriptBusy) // a busy server has read no heartbeats, so this is the real reason
	case leaseless && s.Any(LeasePending), why == SlotHeld:
		return wait(why)
	case why == ScriptBusy && c.Session&FromShard != 0 && c.Class&Publishes != 0:
		return wait(why) // its client has had a reply, and cannot try again
	case (why&(misplaced|MayBeStale) != 0 || toOwnShard) && c.hasSuccessor(s):
		return toSuccessor(s)
	case toOwnShard && c.Session&ByService != 0:
		return Verdict{Action: Disconnect, Reason: why}
	}
	return refuse(why)
}

// Dismiss returns where a blocked command goes when it cannot go on waiting here, because the
// server's role has changed: Wait, Proxy, Redirect or Disconnect.
func Dismiss(c Command, s State) Verdict {
	switch {
	case c.awaitsAddress(s):
		return wait(PrimaryUnknown)
	case c.hasSuccessor(s):
		return toSuccessor(s)
	case c.Session&FollowsRedirects != 0 && s.Any(Following):
		return refuse(AtPrimary)
	}
	return refuse(RoleEnded)
}

func wait(why Reason) Verdict { return Verdict{Action: Wait, Reason: why} }

func refuse(why Reason) Verdict {
	switch {
	case why&(AtPrimary|Moved|Unroutable) != 0:
		return Verdict{Action: Redirect, Reason: why}
	case why&(misplaced|MaxClients) != 0:
		return Verdict{Action: Disconnect, Reason: why}
	}
	return Verdict{Action: Refuse, Reason: why}
}

// awaitsAddress reports whether the client is to be redirected to a primary that is not known yet. The
// target of a FAILOVER may not know of its role, and would redirect the client back.
func (c Command) awaitsAddress(s State) bool {
	return s.Any(HandedOver|FailingOver) && c.wantsRedirect()
}

// hasSuccessor reports whether the next primary can take the command. A blocked read, such as XREAD,
// would miss what has been written there since the switchover.
func (c Command) hasSuccessor(s State) bool {
	return s.Any(HandedOver|Proxying) && c.Session&Portable != 0 && (c.Entry == Request || c.Entry == Unblocked && c.Class&Writes != 0)
}

func toSuccessor(s State) Verdict {
	if s.Any(HandedOver) {
		return wait(PrimaryUnknown)
	}
	return Verdict{Action: Proxy}
}

func paused(c Command, s State) bool {
	switch {
	case c.Session&(FromStream|FromReplica) != 0:
		return false
	case s.Any(AllPaused):
		return c.Class&Unpausable == 0
	case c.Entry == MigrateEnd:
		return s.Any(WritesPaused) // to wait means to keep the keys, which is too much for a moment of back pressure
	}
	return s.HoldsWrites() && c.mayWrite()
}

func needs(c Command, s State) Need {
	switch {
	case !s.Any(Managed) || c.Session&(FromStream|FromReplica) != 0:
		return 0
	case s.Any(Quorum) && c.Class&(Reads|Writes|ShowsLibraries) != 0:
		return Lease | Revealed // a replaced primary must not show old data, either
	}
	return when(c.Class&Writes != 0 || c.Class&Publishes != 0 && s.ReplicatesMessages(), Lease)
}

func expiry(c Command, s State) command.ExpiryMode {
	switch {
	case c.Session&FromStream != 0, c.Session&ImportSource != 0 && s.Any(Importing):
		return command.ExpireIgnore
	case s.Any(Importing | Passive):
		return command.ExpireHide
	case c.Class&Writes == 0 && s.Any(still|notLeading):
		// A transaction or a script goes on writing when a pause begins, or the lease ends, in the middle
		// of it. So a write deletes: replicas need that to compute the same result.
		return command.ExpireHide
	}
	return command.ExpireDelete
}
