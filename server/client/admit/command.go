package admit

import "github.com/lockstep-db/lockstep/server/data/command"

// Command is what Decide needs to know about one command and its client.
type Command struct {
	Entry   Entry   // the way by which the command comes to run
	Class   Class   // the command's properties beyond its flags
	Session Session // the properties of the command's client
	// Flags are the flags by which the command is judged. For EXEC they are the flags of the queued commands, and for a
	// script they follow from what the script declares: see ScriptCommandFlags.
	Flags command.Flags
}

// Entry is the way by which a command comes to run. The order of the values matters: all entries from Queued on are
// nested, and all from ScriptCall on are calls of a script.
type Entry uint8

// The entries.
const (
	Request     Entry = iota // a client or a replication stream has sent the command
	Unblocked                // the command was blocked on a key, which has changed
	MigrateEnd               // MIGRATE is about to delete the keys that the destination server has confirmed
	Queued                   // EXEC has reached the queued command
	ScriptStart              // a script or function is about to begin
	ScriptCall               // a script that has not written yet calls the command
	ScriptRest               // a script that has already written calls the command
	Entries                  // the number of entries
)

// Nested reports whether the command runs inside another command, such as EXEC or EVAL. A nested command cannot go to
// another server, and can wait only if it is Restartable.
func (e Entry) Nested() bool { return e >= Queued }

// Class is a set of a command's properties that its flags do not express.
type Class uint32

// The classes that follow from a command's name.
const (
	Writes         Class = 1 << iota // the command itself writes; EXEC and scripts do so only through nested commands
	Reads                            // the command itself reads keys
	Publishes                        // the command itself publishes a message
	ShowsLibraries                   // the reply depends on the function libraries
	Ping                             // PING
	Debug                            // DEBUG
	Immediate                        // the command is not queued between MULTI and EXEC
	ForSubscribers                   // a RESP2 subscriber may send the command
	Unpausable                       // CLIENT, which runs during a pause, so that the pause can be ended
	BeginsMulti                      // MULTI, which waits during a switchover, because a client within a transaction cannot be proxied
	// ForPrimary marks commands that go to the successor after a switchover, although a replica would not refuse them.
	// A script or a transaction may turn out to write, and SCRIPT LOAD and SCRIPT EXISTS prepare such a script. WAIT asks about an
	// earlier write. A published message must reach the subscribers, which have moved to the new primary.
	ForPrimary

	// Classify does not set the following classes. The caller adds them for each command.

	// FreesDisk marks a deletion, which is allowed even on a full volume.
	FreesDisk
	// ReadOnlyScript marks the start and the calls of a script that a *_RO command runs, and the calls of a script
	// that declares no-writes.
	ReadOnlyScript
	// PlainScript marks the start of a script without a shebang, which declares no flags.
	PlainScript
	// Restartable marks the calls of a script that has had no effect yet, and is no part of a transaction. Such a script
	// waits by being abandoned, and begins again later.
	Restartable
	// Overdraws marks what needs no memory by its flags, but is known to lead to a call that does: a script that was
	// abandoned, a script's first effect, or an EXEC with such a script.
	Overdraws

	// In a shard, a command with keys has exactly one of the following classes.

	OwnSlot     // this shard serves the keys' hash slot
	ForeignSlot // this shard does not serve the hash slot
	HeldSlot    // the hash slot is being handed to another shard
	NoSlot      // the keys are in several hash slots, or the command cannot run in a shard at all
)

// Classify returns the classes that follow from a command's name and flags. The result never changes, so callers cache
// it.
func Classify(spec *command.Spec) Class {
	c := when(spec.Has(command.Write), Writes) | when(spec.Has(command.ReadOnly), Reads) |
		when(publishes(spec.Flags), Publishes|ForPrimary) |
		when(spec.Has(command.PubSub|command.NoScript), ForSubscribers) // SUBSCRIBE, UNSUBSCRIBE and their variants
	if parent := spec.Parent(); parent != nil {
		preparesScript := spec.Name == "load" || spec.Name == "exists"
		return c | when(parent.Name == "client", Unpausable) | when(parent.Name == "function", ShowsLibraries) |
			when(parent.Name == "script" && preparesScript, ForPrimary)
	}
	switch spec.Name {
	case "ping":
		c |= Ping | ForSubscribers
	case "debug":
		c |= Debug
	case "multi":
		c |= Immediate | BeginsMulti | ForPrimary
	case "exec", "discard", "watch":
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

// publishes reports whether the flags are those of PUBLISH or SPUBLISH, the only Pub/Sub commands that may be
// replicated.
func publishes(f command.Flags) bool {
	return f&(command.PubSub|command.MayReplicate) == command.PubSub|command.MayReplicate
}

// mayWrite reports whether the command may add to the replication stream.
func (c Command) mayWrite() bool { return c.Flags&(command.Write|command.MayReplicate) != 0 }

// awaitsGrowth reports whether the command has to wait for a higher maxmemory, because a full server would refuse it.
func (c Command) awaitsGrowth(s State) bool {
	takesMemory := c.Flags&command.DenyOOM != 0 || c.Class&Overdraws != 0
	return s.Any(AwaitsGrowth) && takesMemory && c.Session&(FromStream|FromReplica) == 0
}

// Session is a set of properties of a command's client. An ordinary client has none of them.
type Session uint16

// What a client can be.
const (
	FromStream       Session = 1 << iota // the primary's stream or the AOF, whose commands were admitted when they first ran
	FromReplica                          // a replica, which gets no replies
	Monitoring                           // the client has sent MONITOR
	InMulti                              // the client is between MULTI and EXEC
	Subscribed                           // the client is a RESP2 subscriber
	OverLimit                            // accepted above maxclients, and the command is no part of a replica's handshake
	Anonymous                            // the client has to authenticate, and has not done so
	Forbidden                            // the ACL denies this command to the client's user
	MayDebug                             // enable-debug-command allows DEBUG for this client
	FollowsRedirects                     // the client has sent CLIENT CAPA redirect
	ReadsReplicas                        // the client has sent READONLY
	ImportSource                         // the client has sent CLIENT IMPORT-SOURCE ON
	FromShard                            // another node of a sharded cluster, which forwards published messages
	ByService                            // the client may have dialed the Service of the shard's primary, and reached a replica
	Portable                             // all of the client's state can be recreated on another server, so it can be proxied
)

// when returns bits if the condition holds, and otherwise none.
func when[T ~uint8 | ~uint16 | ~uint32 | ~uint64](condition bool, bits T) T {
	if condition {
		return bits
	}
	return 0
}
