package admit

import (
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
)

// ScriptCommandFlags returns the flags by which to judge a command such as EVAL or FCALL when its script declares
// flags, as functions and scripts with a shebang do. commandFlags are the flags of the command itself. As in Redis, the
// script's declaration (no-writes, allow-oom, allow-stale) replaces what commandFlags say about writing, memory and
// stale data.
func ScriptCommandFlags(commandFlags command.Flags, declared script.Flags) command.Flags {
	return commandFlags&^(command.Stale|command.DenyOOM|command.Write|command.MayReplicate) |
		when(declared&script.NoWrites == 0, command.Write) |
		when(declared&(script.AllowOOM|script.NoWrites) == 0, command.DenyOOM) |
		when(declared&script.AllowStale != 0, command.Stale)
}

// Script is what a script has declared, and how it was called.
type Script struct {
	Flags    script.Flags // the flags that the script declares
	Plain    bool         // the script has no shebang, so only its calls show whether it writes
	ReadOnly bool         // a *_RO command, such as EVAL_RO, runs the script
	// Restartable is true while the script has neither written nor published, unless a transaction runs the script.
	Restartable bool
}

// Start returns the Command to pass to Decide before the script begins. client describes the script's caller.
func (s Script) Start(client Session) Command {
	if s.Plain {
		return Command{Entry: ScriptStart, Class: PlainScript, Session: client}
	}
	return Command{Entry: ScriptStart, Class: when(s.ReadOnly, ReadOnlyScript), Session: client, Flags: ScriptCommandFlags(0, s.Flags)}
}

// Calls returns c, a command that the script calls, adjusted to the script's flags: a read-only script may not write,
// and a script with allow-oom is exempt from maxmemory.
func (s Script) Calls(c Command) Command {
	c.Class |= when(s.ReadOnly || s.Flags&script.NoWrites != 0, ReadOnlyScript) | when(s.Restartable, Restartable)
	c.Flags &^= when(s.Flags&script.AllowOOM != 0, command.DenyOOM)
	return c
}
