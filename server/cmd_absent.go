package server

import (
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Commands of Redis for features that this server does not have. It knows their
// names, so that its refusal does not look like a reply to a misspelled command.

const (
	errNoModules command.ReplyError = "ERR this server cannot load modules"
)

func (s *Server) absentSpecs() []*command.Spec {
	refuse := func(why command.ReplyError) func(*command.Call) {
		return func(call *command.Call) { call.Fail(why) }
	}
	load := command.Admin | command.NoScript | command.NoAsyncLoading
	return []*command.Spec{
		{Name: "module", Arity: -2, Subcommands: []*command.Spec{
			{Name: "list", Arity: 2, Flags: command.Admin | command.NoScript, Run: func(c *command.Call) { c.Out.Array(0) }},
			{Name: "load", Arity: -3, Flags: load, Run: refuse(errNoModules)},
			{Name: "loadex", Arity: -3, Flags: load, Run: refuse(errNoModules)},
			{Name: "unload", Arity: 3, Flags: load, Run: refuse(errNoModules)},
			arg.HelpSpec(
				"LIST", "    Return a list of loaded modules.",
				"LOAD, LOADEX, UNLOAD", "    Not supported."),
		}},
	}
}
