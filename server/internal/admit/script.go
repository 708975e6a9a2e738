package admit

import (
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/script"
)

// Declared returns the flags by which a command is judged that runs a script with a shebang, or a function.
func Declared(own command.Flags, of script.Flags) command.Flags {
	return own&^(command.Stale|command.DenyOOM|command.Write|command.MayReplicate) |
		when(of&script.NoWrites == 0, command.Write) |
		when(of&(script.AllowOOM|script.NoWrites) == 0, command.DenyOOM) |
		when(of&script.AllowStale != 0, command.Stale)
}

// Script is what a script has declared, and how it was called.
type Script struct {
	Flags    script.Flags
	Plain    bool // it has no shebang, so only its calls show whether it writes
	ReadOnly bool // by a *_RO command
}

// Start returns what to ask before the script begins.
func (s Script) Start(by Session) Command {
	if s.Plain {
		return Command{Entry: ScriptStart, Class: PlainScript, Session: by}
	}
	return Command{Entry: ScriptStart, Class: when(s.ReadOnly, ReadOnlyScript), Session: by, Flags: Declared(0, s.Flags)}
}

// Calls returns c as a command that the script calls.
func (s Script) Calls(c Command) Command {
	c.Class |= when(s.ReadOnly || s.Flags&script.NoWrites != 0, ReadOnlyScript)
	c.Flags &^= when(s.Flags&script.AllowOOM != 0, command.DenyOOM)
	return c
}
