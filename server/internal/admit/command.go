package admit

import "github.com/lockstep-db/lockstep/server/command"

// Command is what asks to run.
type Command struct {
	Entry   Entry
	Class   Class
	Session Session
	// Flags are those that the command is judged by: for EXEC those of the queued commands, and for a
	// script those that it declares.
	Flags command.Flags
}

// Entry is the way by which a command comes to run.
type Entry uint8

// The entries.
const (
	Request     Entry = iota // a client or a replication stream has sent it
	Unblocked                // it has waited for a key, which has changed
	MigrateEnd               // MIGRATE is about to delete what the other server has confirmed
	Queued                   // EXEC has reached it
	ScriptStart              // a script or function is about to begin
	ScriptCall               // a script calls it, and has not written yet
	ScriptRest               // a script calls it after its first write
	Entries                  // how many there are
)

// Nested reports whether the command is a part of another one. It can then neither wait nor go to
// another server.
func (e Entry) Nested() bool { return e >= Queued }

// Class is what sets a command apart, beyond its flags.
type Class uint32

// The classes that follow from a command's name.
const (
	Writes         Class = 1 << iota // by itself, which EXEC and scripts do not
	Reads                            // the same
	Publishes                        // the same
	ShowsLibraries                   // its reply depends on the function libraries
	Ping
	Debug
	Immediate      // runs at once between MULTI and EXEC
	ForSubscribers // a RESP2 subscriber may send it
	Unpausable     // CLIENT, so that the client that paused can unpause
	// ForPrimary may need the primary although a replica would not refuse it: scripts may write, which
	// nobody knows before they do, and are loaded for that. WAIT is about an earlier write.
	// Subscribers have gone to the primary.
	ForPrimary

	// The caller adds these.

	FreesDisk      // a deletion that a full volume still takes
	ReadOnlyScript // the script is called by a *_RO command; for its calls, also if it declares no-writes
	PlainScript    // the script declares no flags; with AwaitsGrowth, also for its request and its EXEC

	// In a shard, a command with keys has one of these.

	OwnSlot
	ForeignSlot
	HeldSlot // it is being handed to another shard
	NoSlot   // its keys are in several, or it cannot run in a shard at all
)

// Classify returns the classes of a command. They never change, so callers keep them.
func Classify(spec *command.Spec) Class {
	c := when(spec.Has(command.Write), Writes) | when(spec.Has(command.ReadOnly), Reads) |
		when(publishes(spec.Flags), Publishes|ForPrimary) |
		when(spec.Has(command.PubSub|command.NoScript), ForSubscribers)
	if parent := spec.Parent(); parent != nil {
		return c | when(parent.Name == "client", Unpausable) | when(parent.Name == "function", ShowsLibraries) |
			when(parent.Name == "script" && (spec.Name == "load" || spec.Name == "exists"), ForPrimary)
	}
	switch spec.Name {
	case "ping":
		c |= Ping | ForSubscribers
	case "debug":
		c |= Debug
	case "multi", "exec", "discard", "watch":
		c |= Immediate
	case "quit", "reset":
		c |= Immediate | ForSubscribers
	case "eval", "evalsha", "wait", "waitaof":
		c |= ForPrimary
	case "fcall":
		c |= ForPrimary | ShowsLibraries
	case "fcall_ro":
		c |= ShowsLibraries
	}
	return c
}

func publishes(f command.Flags) bool {
	return f&(command.PubSub|command.MayReplicate) == command.PubSub|command.MayReplicate
}

// mayWrite reports whether the command may add to the replication stream.
func (c Command) mayWrite() bool { return c.Flags&(command.Write|command.MayReplicate) != 0 }

// mayTakeMemory reports whether a full server would refuse the command, or perhaps one of its calls. A script cannot
// wait once it runs, so a script without flags counts even if it turns out to only read or delete.
func (c Command) mayTakeMemory() bool {
	return c.Flags&command.DenyOOM != 0 || c.Class&PlainScript != 0
}

// Session is what sets a command's client apart. An ordinary one has none of it.
type Session uint16

// What a client can be.
const (
	FromStream       Session = 1 << iota // the primary's stream or the AOF, which was admitted when it was written
	FromReplica                          // a replica, which gets no replies
	Monitoring                           // has sent MONITOR
	InMulti                              // between MULTI and EXEC
	Subscribed                           // to a channel, in RESP2
	OverLimit                            // accepted above maxclients, and this is not how a replica begins
	Anonymous                            // needs a password, and has given none
	Forbidden                            // the ACL denies its user this command
	MayDebug                             // enable-debug-command allows it DEBUG
	FollowsRedirects                     // CLIENT CAPA redirect
	ReadsReplicas                        // READONLY
	ImportSource                         // CLIENT IMPORT-SOURCE ON
	FromShard                            // another node, which passes messages on
	ByService                            // it may have dialed its shard's address, and reached a replica
	Portable                             // another server can be told all of its state, so it can be proxied
)

// when returns bits if the condition holds, and otherwise none.
func when[T ~uint8 | ~uint16 | ~uint32 | ~uint64](condition bool, bits T) T {
	if condition {
		return bits
	}
	return 0
}
