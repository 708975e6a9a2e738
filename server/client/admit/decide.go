package admit

import "github.com/lockstep-db/lockstep/server/data/command"

// Verdict is what the server is to do with a command.
type Verdict struct {
	Action Action             // what the server does
	Reason Reason             // why the command does not run; zero with Run, Queue and Proxy
	Reply  Need               // with Run: what the reply has to wait for
	Expiry command.ExpiryMode // with Run: how the command treats expired data
}

// Action is what the server does with a command. The zero value is not a valid action, so that a verdict that was never
// made runs nothing.
type Action uint8

// The actions. A nested command only gets Run, Refuse or Disconnect, and Wait if it is Restartable.
const (
	Run        Action = iota + 1 // execute the command now
	Queue                        // keep the command until EXEC
	Wait                         // keep the command, and call Decide again when the reason may have passed
	Refuse                       // answer with the reason's error
	Disconnect                   // answer with the reason's error, and then close the connection
	Redirect                     // answer with the address of the server that takes the command, or that no server does
	Proxy                        // proxy the command and the client's connection to this primary's successor
)

// Need is what a reply waits for, besides the command's own effects.
type Need uint8

// The needs.
const (
	Lease    Need = 1 << iota // the reply leaves only under this primary's lease
	Revealed                  // the reply leaves only when the writes that it shows have reached the quorum
)

// mayDelay are the states in which a command may have to wait although there is no reason to refuse it.
const mayDelay = WritesPaused | Congested | Throttled | RepliesLag | AwaitsDisk | LeasePending | AwaitsGrowth

// Decide returns what a server in the state s is to do with the command c.
func Decide(c Command, s State) Verdict {
	reasons := refusalReasons(c, s)
	switch {
	case c.Entry.Nested():
		if reasons != 0 {
			v := refuse(c.Entry.reported(reasons))
			if v.Action == Redirect {
				// A redirected client would send the whole transaction or script again, and so repeat the part
				// that has already run here.
				v.Action = Refuse
			}
			return v
		}
		if c.Class&Restartable != 0 && c.awaitsGrowth(s) {
			return wait(Growth)
		}
		if c.Class&Restartable != 0 && c.Class&Writes != 0 && s.Any(RepliesLag) {
			return wait(Pause)
		}
	case reasons != 0 || c.Session&^FromStream != 0 || s.Any(mayDelay):
		// The condition only saves time: an ordinary client of a healthy server skips divert.
		if v, diverted := divert(c, s, reasons); diverted {
			return v
		}
	}
	return Verdict{Action: Run, Reply: replyNeeds(c, s), Expiry: expiryMode(c, s)}
}

// divert returns the verdict for a command that is not nested and must not run now, because the command has to wait, be
// queued, be refused or go to the successor. diverted is false if the command may run. reasons are all reasons to
// refuse the command, and may be none.
func divert(c Command, s State, reasons Reason) (v Verdict, diverted bool) {
	switch {
	case c.awaitsPrimaryAddress(s):
		return wait(PrimaryUnknown), true
	case c.Class&ForPrimary != 0 && c.canGoToSuccessor(s):
		return toSuccessor(s), true
	case reasons != 0:
		return refuseOrDefer(c, s, reasons), true
	case paused(c, s):
		return wait(Pause), true
	case c.awaitsGrowth(s):
		// This case comes before Queue, so that a long transaction waits in its socket and not in the server's memory.
		return wait(Growth), true
	case c.Session&InMulti != 0 && c.Class&Immediate == 0:
		return Verdict{Action: Queue}, true
	case s.awaitsLeaseConfirmation() && c.mayWrite() && c.Session&FromStream == 0:
		// refuseOrDefer has dealt with plain writes. This case is for commands such as a script without declared flags,
		// which may turn out to write, and cannot wait once it runs.
		return wait(NoLease), true
	}
	return Verdict{}, false
}

// refuseOrDefer returns the verdict for a command that is not nested, given at least one reason to refuse the command.
// The command waits instead if the reported reason may pass in a moment, and goes to the successor if the command only
// needs the primary.
func refuseOrDefer(c Command, s State, reasons Reason) Verdict {
	why := c.Entry.reported(reasons)
	lacksLease := why&LacksLease != 0
	// A replica under an operator would answer MOVED with the address of its own shard. That address is a Service,
	// which may still lead to this server. A client that kept its connection for the address would be redirected
	// in a circle.
	movedToOwnShard := why == Moved && c.Class&OwnSlot != 0 && s.Any(Managed)
	needsPrimary := why&(wrongInstance|MayBeStale) != 0 || movedToOwnShard
	switch {
	case lacksLease && reasons&ScriptBusy != 0:
		return refuse(ScriptBusy) // a busy server has read no acknowledgements, so the script is the real reason
	case lacksLease && s.Any(LeasePending), why == SlotHeld:
		return wait(why)
	case why == NoQuorum && c.Flags&command.Blocking != 0 && c.Session&InMulti == 0:
		return wait(why) // a worker that asks for its next job is prepared to wait, whereas an error ends a worker of Celery
	case why == ScriptBusy && c.Session&FromShard != 0 && c.Class&Publishes != 0:
		return wait(why) // the publisher already has its reply from the forwarding node, and cannot try again
	case needsPrimary && c.canGoToSuccessor(s):
		return toSuccessor(s)
	case movedToOwnShard && c.Session&ByService != 0:
		return Verdict{Action: Disconnect, Reason: why}
	}
	return refuse(why)
}

// Dismiss returns the verdict for a blocked command, such as BLPOP, that cannot stay blocked here because the server's
// role has changed. The action is Wait, Proxy, Redirect or Disconnect.
func Dismiss(c Command, s State) Verdict {
	switch {
	case c.awaitsPrimaryAddress(s):
		return wait(PrimaryUnknown)
	case c.canGoToSuccessor(s):
		return toSuccessor(s)
	case c.Session&FollowsRedirects != 0 && s.Any(Following):
		return refuse(AtPrimary)
	}
	return refuse(RoleEnded)
}

// wait returns the verdict that makes a command wait for the given reason.
func wait(why Reason) Verdict { return Verdict{Action: Wait, Reason: why} }

// refuse returns the verdict that refuses a command for one reason. The reason determines whether the client is
// redirected, is disconnected after the error, or only gets the error.
func refuse(why Reason) Verdict {
	switch {
	case why&(AtPrimary|Moved|Unroutable) != 0:
		return Verdict{Action: Redirect, Reason: why}
	case why&(wrongInstance|MaxClients|TooOld|Differs) != 0: // a reader's pool, too, would keep its connection to the wrong instance
		return Verdict{Action: Disconnect, Reason: why}
	}
	return Verdict{Action: Refuse, Reason: why}
}

// awaitsPrimaryAddress reports whether the client is to be redirected to a new primary that is not known or not ready
// yet. During a FAILOVER the chosen replica may not know of its new role, and would redirect the client back.
func (c Command) awaitsPrimaryAddress(s State) bool {
	return s.Any(HandedOver|FailingOver) && c.wantsRedirect()
}

// canGoToSuccessor reports whether this server has handed its role over, and can proxy the command to the next primary.
// New requests and blocked writes, such as BLPOP, can be proxied. A blocked read, such as XREAD, cannot: it would miss
// what has been written on the successor since the switchover.
func (c Command) canGoToSuccessor(s State) bool {
	if !s.Any(HandedOver|Proxying) || c.Session&Portable == 0 {
		return false
	}
	blockedWrite := c.Entry == Unblocked && c.Class&Writes != 0
	return c.Entry == Request || blockedWrite
}

// toSuccessor returns the verdict for a command that goes to the next primary: Wait until the successor is known, and
// then Proxy.
func toSuccessor(s State) Verdict {
	if s.Any(HandedOver) {
		return wait(PrimaryUnknown)
	}
	return Verdict{Action: Proxy}
}

// paused reports whether the command has to wait for the end of a pause or of backpressure. Replication never waits.
func paused(c Command, s State) bool {
	switch {
	case c.Session&(FromStream|FromReplica) != 0:
		return false
	case s.Any(AllPaused):
		return c.Class&Unpausable == 0
	case c.Entry == MigrateEnd:
		// A MIGRATE that is told to wait at this point does not delete its keys. Keeping the keys is too drastic for a moment of
		// backpressure, so only a real pause counts.
		return s.Any(WritesPaused)
	case c.Class&BeginsMulti != 0:
		return s.Any(HandingOver)
	case c.Class&ForPrimary != 0 && c.Flags&command.Write == 0:
		s &^= RepliesLag // the reply to a message waits for no replica, and a plain script waits when it turns out to write
	}
	return s.HoldsWrites() && c.mayWrite()
}

// replyNeeds returns what the reply to a command that runs has to wait for. Under an operator, writes and replicated
// messages need the lease. In quorum mode reads need the lease too, and the writes that a reply shows need the quorum.
func replyNeeds(c Command, s State) Need {
	switch {
	case !s.Any(Managed) || c.Session&(FromStream|FromReplica) != 0:
		return 0
	case s.Any(Quorum) && c.Class&(Reads|Writes|ShowsLibraries) != 0:
		return Lease | Revealed // a replaced primary must not show old data, either
	}
	replicatedMessage := c.Class&Publishes != 0 && s.ReplicatesMessages()
	return when(c.Class&Writes != 0 || replicatedMessage, Lease)
}

// expiryMode returns how a command that runs treats expired data: as still present (ExpireIgnore), as absent but
// without deleting it (ExpireHide), or by deleting it (ExpireDelete).
func expiryMode(c Command, s State) command.ExpiryMode {
	switch {
	// The primary or the import's source decides what has expired, and sends the deletions itself.
	case c.Session&FromStream != 0, c.Session&ImportSource != 0 && s.Any(Importing):
		return command.ExpireIgnore
	case s.Any(Importing | Passive):
		return command.ExpireHide
	case c.Class&Writes == 0 && s.Any(changesBlocked|notLeading):
		// The server must not add to the stream now, so a read only hides expired data. A write still deletes: a
		// transaction or a script goes on writing when a pause begins or the lease ends in its middle, and replicas
		// need the deletion to compute the same result.
		return command.ExpireHide
	}
	return command.ExpireDelete
}
