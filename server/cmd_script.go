package server

import (
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
	"github.com/lockstep-db/lockstep/server/data/scripts"
)

// scriptSpecs are the commands about scripts.
func (s *Server) scriptSpecs() []*command.Spec {
	const any = command.NoScript | command.Stale | command.SkipMonitor | command.NoMandatoryKeys
	run := func(name string, flags command.Flags, notes string, access command.KeyFlags, fn func(*command.Call)) *command.Spec {
		keys := command.CountedKeys(2, access)
		keys.Notes = notes
		return &command.Spec{Name: name, Arity: -3, Flags: any | flags, Categories: command.CatScripting, Run: fn,
			KeySpecs: []command.KeySpec{keys}}
	}
	const (
		worstRW = "We cannot tell how the keys will be used so we assume the worst, RW and UPDATE"
		worstRO = "We cannot tell how the keys will be used so we assume the worst, RO and ACCESS"
		rw      = command.KeyRW | command.KeyAccess | command.KeyUpdate
		ro      = command.KeyRO | command.KeyAccess
	)
	return []*command.Spec{
		run("eval", command.MayReplicate, worstRW, rw, func(c *command.Call) { s.cmdEval(c, false, false) }),
		run("evalsha", command.MayReplicate, "", rw, func(c *command.Call) { s.cmdEval(c, true, false) }),
		run("eval_ro", command.ReadOnly, worstRO, ro, func(c *command.Call) { s.cmdEval(c, false, true) }),
		run("evalsha_ro", command.ReadOnly, "", ro, func(c *command.Call) { s.cmdEval(c, true, true) }),
		run("fcall", command.MayReplicate, worstRW, rw, func(c *command.Call) { s.cmdFcall(c, false) }),
		run("fcall_ro", command.ReadOnly, worstRO, ro, func(c *command.Call) { s.cmdFcall(c, true) }),
		s.scripts.cache.Spec(func(c *command.Call) { s.killScript(c, true) }),
		s.functions.Spec(func(c *command.Call) { s.killScript(c, false) }, s.cmdFunctionStats),
	}
}

// scriptArgs reads the number of keys and tells keys from arguments.
func scriptArgs(call *command.Call) (keys, args [][]byte, ok bool) {
	n, isNumber := parseInt(call.Args[2])
	rest := call.Args[3:]
	switch {
	case !isNumber:
		call.Fail(errNotInteger)
	case n > int64(len(rest)):
		call.Fail("ERR Number of keys can't be greater than number of args")
	case n < 0:
		call.Fail("ERR Number of keys can't be negative")
	default:
		return rest[:n], rest[n:], true
	}
	return nil, nil, false
}

func (s *Server) cmdEval(call *command.Call, bySHA, readOnly bool) {
	sc := &s.scripts
	var cs *scripts.Cached
	if bySHA {
		if cs = sc.cache.Find(call.Args[1]); cs == nil {
			call.Fail(scripts.ErrNoScript)
			return
		}
		sc.cache.Used(cs)
	}
	keys, args, ok := scriptArgs(call)
	if !ok {
		return
	}
	if cs == nil {
		var why command.ReplyError
		if cs, why = sc.cache.Get(call.Args[1], false); why != "" {
			call.Fail(why)
			return
		}
	}
	what := admit.Script{Flags: cs.Flags, Plain: cs.Plain, ReadOnly: readOnly, Restartable: call.MayWait}
	if !sc.begin(call, sc.cache.Engine(), cs.SHA, what) {
		return
	}
	run, entries := sc.run, s.keyspace.Entries()
	run.eval, run.cached = true, cs
	call.Failed, call.Counted = run.engine.Run(cs.Code, cs.SHA, keys, args, call.Out)
	if run.abandoned {
		call.Waiting = forGrowth
	} else if gate := s.managed.backpressure; gate.Waiting() && run.mayHaveAdded && s.keyspace.Entries() > entries {
		gate.NoteOverdraft(cs.SHA, run.firstEffect.ID())
	}
	sc.end()
}

func (s *Server) cmdFcall(call *command.Call, readOnly bool) {
	sc := &s.scripts
	f := s.functions.Find(call.Args[1])
	if f == nil {
		call.Fail("ERR Function not found")
		return
	}
	if _, isNumber := parseInt(call.Args[2]); !isNumber {
		call.Fail("ERR Bad number of keys provided")
		return
	}
	keys, args, ok := scriptArgs(call)
	if !ok {
		return
	}
	if !sc.begin(call, s.functions.Engine(), f.Name, admit.Script{Flags: f.Flags, ReadOnly: readOnly}) {
		return
	}
	failed, counted := sc.run.engine.RunFunction(f, keys, args, call.Out)
	sc.end()
	call.Failed, call.Counted = failed, counted
}

var _ script.Host = (*scripting)(nil)

func (s *Server) cmdFunctionStats(call *command.Call) {
	out, run := call.Out, s.scripts.run
	if run != nil && run.eval {
		call.Fail(errBusyEval)
		return
	}
	out.Map(2)
	out.BulkString("running_script")
	if run == nil {
		out.Null()
	} else {
		out.Map(3)
		out.BulkString("name")
		out.BulkString(run.name)
		out.BulkString("command")
		out.Array(len(run.command))
		for _, arg := range run.command {
			out.Bulk(arg)
		}
		out.BulkString("duration_ms")
		out.Int((s.clock.Elapsed() - run.started).Milliseconds())
	}
	out.BulkString("engines")
	out.Map(1)
	out.BulkString("LUA")
	out.Map(2)
	out.BulkString("libraries_count")
	out.Int(int64(s.functions.Libraries()))
	out.BulkString("functions_count")
	out.Int(int64(s.functions.Count()))
}
