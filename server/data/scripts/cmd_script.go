package scripts

import (
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Spec is the command SCRIPT.
func (sc *Cache) Spec(kill func(*command.Call)) *command.Spec {
	sub := func(name string, arity int, flags command.Flags, fn func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: flags | command.NoScript, Categories: command.CatScripting, Run: fn}
	}
	help := arg.HelpSpec(
		"DEBUG (YES|SYNC|NO)",
		"    Set the debug mode for subsequent scripts executed.",
		"EXISTS <sha1> [<sha1> ...]",
		"    Return information about the existence of the scripts in the script cache.",
		"FLUSH [ASYNC|SYNC]",
		"    Flush the Lua scripts cache. Very dangerous on replicas.",
		"    When called without the optional mode argument, the behavior is determined by the",
		"    lazyfree-lazy-user-flush configuration directive. Valid modes are:",
		"    * ASYNC: Asynchronously flush the scripts cache.",
		"    * SYNC: Synchronously flush the scripts cache.",
		"KILL",
		"    Kill the currently executing Lua script.",
		"LOAD <script>",
		"    Load a script into the scripts cache without executing it.",
		"SHOW <sha1>",
		"    Show a script from the scripts cache.")
	help.Categories = command.CatScripting
	return &command.Spec{Name: "script", Arity: -2, Subcommands: []*command.Spec{
		sub("debug", 3, 0, cmdScriptDebug),
		sub("exists", -3, 0, sc.cmdScriptExists),
		sub("flush", -2, 0, sc.cmdScriptFlush),
		sub("kill", 2, command.AllowBusy, kill),
		sub("load", 3, command.Stale, sc.cmdScriptLoad),
		sub("show", 3, 0, sc.cmdScriptShow),
		help,
	}}
}

func cmdScriptDebug(call *command.Call) {
	switch mode := call.Args[2]; {
	case arg.Is(mode, "no"):
		call.Out.OK()
	case arg.Is(mode, "yes"), arg.Is(mode, "sync"):
		call.Fail("ERR SCRIPT DEBUG is not supported: scripts cannot be run step by step")
	default:
		call.Fail("ERR Use SCRIPT DEBUG YES/SYNC/NO")
	}
}

func (sc *Cache) cmdScriptExists(call *command.Call) {
	call.Out.Array(len(call.Args) - 2)
	for _, sha := range call.Args[2:] {
		n := int64(0)
		if sc.Find(sha) != nil {
			n = 1
		}
		call.Out.Int(n)
	}
}

func (sc *Cache) cmdScriptFlush(call *command.Call) {
	if !arg.FlushMode(call.Args) {
		call.Fail("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
		return
	}
	sc.Flush()
	call.Out.OK()
}

const errCacheFull command.ReplyError = "OOM loaded scripts take an eighth of maxmemory, and no more are accepted: " +
	"pass what varies as arguments instead of generating scripts, and send SCRIPT FLUSH"

func (sc *Cache) cmdScriptLoad(call *command.Call) {
	if !call.FromPrimary && !sc.roomToKeep(call.Args[2]) {
		call.Fail(errCacheFull)
		return
	}
	cs, why := sc.Get(call.Args[2], true)
	if why != "" {
		call.Fail(why)
		return
	}
	call.Out.BulkString(cs.SHA)
}

func (sc *Cache) cmdScriptShow(call *command.Call) {
	cs := sc.Find(call.Args[2])
	if cs == nil {
		call.Fail(ErrNoScript)
		return
	}
	call.Out.BulkString(cs.body)
}
