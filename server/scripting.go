package server

import (
	"cmp"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
	"github.com/lockstep-db/lockstep/server/data/scripts"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/shard"
)

// scripting runs scripts and functions, and is the server as they see it. The commands
// that they call run on a connection and a Call of their own, and all their changes form
// one group of effects.
type scripting struct {
	server *Server
	cache  *scripts.Cache

	conn          conn // on which the commands of a script run
	call          invocation
	run           *scriptRun
	current       scriptRun // what run points to
	loadingSince  time.Duration
	polled        time.Duration // when other clients last had their turn while a script runs
	spareArrivals arrivals      // the read buffers while a script keeps the ordinary ones
	spareTLS      []byte
}

// scriptRun is a script or function that is under way.
type scriptRun struct {
	c       *conn // the client that has called it
	engine  *script.Engine
	room    int64 // bytes that the script may take until it writes; 0: no bound is known
	name    string
	command [][]byte
	eval    bool // a script, not a function
	script  admit.Script
	route   shard.Route
	wrote   bool // the script has changed data, and must not be stopped any more
	// misplaced: the server refused it a write, because this instance is not the primary.
	misplaced bool
	killed    bool
	abandoned bool // its first write has to wait, as for growth, and it begins again later
	slow      bool // it has taken longer than busy-reply-threshold
	signalled bool // the log says that a shutdown waits for it
	started   time.Duration
	gated     time.Duration // clock.Mono when it was admitted
	now       int64         // for all its commands, Unix milliseconds
	effects   int           // where its effects go: script.Replicate...

	cached       *scripts.Cached // nil for a function
	firstEffect  *command.Spec   // the first write or message; nil: there was none
	mayHaveAdded bool            // it has called a command that a full server refuses
}

const (
	errBusyEval     command.ReplyError = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
	errBusyFunction command.ReplyError = "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE."
	errNotBusy      command.ReplyError = "NOTBUSY No scripts in execution right now."
	errUnkillable   command.ReplyError = "UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command."
	errOfPrimary    command.ReplyError = "UNKILLABLE The busy script was sent by a master instance in the context of replication and cannot be killed."
)

func (s *Server) initScripting() {
	s.scripts.server = s
	s.scripts.conn = conn{server: s, Socket: wire.Socket{FD: -1}, peer: "lua"}
	out := &s.scripts.conn.out.Writer
	// Append adds a quarter each time, and would copy a large reply five times.
	out.Large = func() { out.Buf = append(make([]byte, 0, 2*cap(out.Buf)), out.Buf...) }
	s.scripts.call.Env, s.scripts.call.Scripted = &s.env, true
	s.scripts.cache = scripts.NewCache(func() *script.Engine { return script.New(&s.scripts, scriptVersions(s.config.RedisVersion)) })
	s.scripts.cache.Limit = func() int64 {
		const least = 1 << 20 // an application's ordinary scripts fit, however small maxmemory is
		if s.config.Maxmemory == 0 {
			return 0
		}
		return max(s.config.Maxmemory/8, least)
	}
	s.functions.NewEngine = func() *script.Engine { return script.NewLibraries(&s.scripts, scriptVersions(s.config.RedisVersion)) }
	s.functions.Loading = func() { s.scripts.loadingSince = s.clock.Elapsed() }
}

// buffers is how many bytes are kept for the next run. Functions share the buffer for replies.
func (sc *scripting) buffers() int64 { return int64(cap(sc.conn.out.Buf)) + sc.cache.Buffers() }

// scriptFlags returns the flags by which a call of a script is admitted: its own if
// it declares any, otherwise those of the command.
func (s *Server) scriptFlags(spec *command.Spec, args [][]byte) command.Flags {
	flags := spec.Flags
	var of script.Flags
	switch spec.Name {
	case "eval", "eval_ro":
		if len(args[1]) < 2 || string(args[1][:2]) != "#!" {
			return flags
		}
		cs, why := s.scripts.cache.Get(args[1], false)
		if why != "" || cs.Plain {
			return flags
		}
		of = cs.Flags
	case "evalsha", "evalsha_ro":
		cs := s.scripts.cache.Find(args[1])
		if cs == nil || cs.Plain {
			return flags
		}
		of = cs.Flags
	case "fcall", "fcall_ro":
		f := s.functions.Find(args[1])
		if f == nil {
			return flags
		}
		of = f.Flags
	default:
		return flags
	}
	return admit.ScriptCommandFlags(flags, of)
}

// begin prepares a run, which the caller must end. If the script may not begin, it fails the call instead.
func (sc *scripting) begin(call *command.Call, engine *script.Engine, name string, what admit.Script) (ok bool) {
	s, c := sc.server, session(call)
	cmd, inv := what.Start(c.standing()), s.executing.call
	if c.tx != nil {
		inv = s.executing.queued
	}
	if s.shard != nil {
		inv.route = inv.route.ForScript(what)
		cmd.Class |= s.shard.Place(&inv.route, call.Spec, cmd.Entry, c.db, false)
	}
	if v := admit.Decide(cmd, s.state()); v.Action != admit.Run {
		if call.Fail(cmp.Or(admit.Text(cmd, v.Reason), s.refused(inv, cmd.Entry, c, call.Spec, call.Args, v.Reason))); v.Action == admit.Disconnect {
			s.closeAfterReply(c)
		}
		return false
	}
	sc.current = scriptRun{c: c, name: name, command: call.Args, script: what, route: inv.route, started: s.beginNow(), gated: s.clock.Mono, now: call.Now, effects: script.ReplicateAll}
	sc.run = &sc.current
	sc.run.engine = engine
	if !c.has(flagPrimary) {
		sc.run.room = s.process.Heap.Free(s.clientSizes.total)
	}
	engine.SetRoom(sc.run.room)
	sc.conn.flags = c.flags & (flagPrimary | flagAuthenticated | flagRestricted | flagNoTouch | flagImporting | flagUnix)
	sc.conn.user, sc.conn.db, sc.conn.id = c.user, call.DBIndex, c.id
	if len(s.monitors) > 0 {
		s.showMonitors(c, call.Spec, call.Args)
	}
	s.effects.Begin()
	return true
}

func (sc *scripting) end() {
	s, run := sc.server, sc.run
	sc.run = nil
	s.effects.End()
	if run.slow && s.shard != nil {
		s.reactor.After(0, s.resumeRequests) // messages of other shards have waited
	}
	if run.misplaced {
		s.closeAfterReply(run.c)
	}
	sc.current, sc.call.Args = scriptRun{}, nil
	if cap(sc.conn.out.Buf) > script.KeepBuffer {
		sc.conn.out.Buf = nil
	}
}

// Call implements script.Host.
func (sc *scripting) Call(args [][]byte, proto int) (reply []byte, refused string) {
	s, c := sc.server, &sc.conn
	spec, err := s.commands.Resolve(args, sc.run.c.has(flagPrimary))
	if spec == nil {
		return nil, sc.refuse(nil, "Unknown Redis command called from script")
	}
	if err != nil {
		return nil, sc.refuse(spec, "Wrong number of args calling Redis command from script")
	}
	call, entry := &sc.call, admit.ScriptCall
	if sc.run.wrote {
		entry = admit.ScriptRest
	}
	v := s.verdict(call, entry, c, spec, args)
	if v.Action == admit.Wait {
		sc.run.abandoned = true
		return nil, errScriptAbandoned
	}
	if v.Action != admit.Run {
		sc.run.misplaced = sc.run.misplaced || v.Action == admit.Disconnect
		return nil, sc.refuse(spec, cmp.Or(admit.LuaError(v.Reason), "-"+string(s.refused(call, entry, c, spec, args, v.Reason))))
	}
	sc.run.noteEffects(spec, s.classes[spec.ID()])
	// The buffer grows by doubling, and the script gets a copy of the reply, so a reply may take a quarter of the room.
	c.out.Buf, c.out.Proto, c.out.Most = c.out.Buf[:0], proto, int(sc.run.room/4)
	s.prepare(c, call, args, c.db, 0)
	call.Now = sc.run.now
	call.Unreplicated = sc.run.effects&script.ReplicateReplicas == 0
	s.execute(sc.run.c, call, v, spec)
	if len(s.monitors) > 0 && spec.Flags&(command.SkipMonitor|command.Admin) == 0 {
		s.writeMonitors("lua", c.db, spec, args)
	}
	s.account(c, call, spec, s.tookSince(s.executing.began), 0)
	sc.run.c.commands++
	if c.out.Full() {
		return nil, sc.refuse(nil, "The reply of "+spec.FullName()+" is too large"+script.RoomAdvice)
	}
	return c.out.Buf, ""
}

// noteEffects is called before the script's next command. A script that has written must not fail half-way, and one that
// has published must not run twice.
func (r *scriptRun) noteEffects(spec *command.Spec, class admit.Class) {
	if spec.Flags&command.Write != 0 {
		r.wrote, r.room = true, 0
		r.engine.SetRoom(0)
	}
	if hasEffect(spec, class) {
		r.script.Restartable, r.firstEffect = false, cmp.Or(r.firstEffect, spec)
		r.mayHaveAdded = r.mayHaveAdded || spec.Flags&command.DenyOOM != 0
	}
}

func hasEffect(spec *command.Spec, class admit.Class) bool {
	return spec.Flags&command.Write != 0 || class&admit.Publishes != 0
}

// refuse counts a refusal and returns it. The text begins with - when it has an error code of its own.
func (sc *scripting) refuse(spec *command.Spec, why string) string {
	s := sc.server
	if spec != nil {
		s.stats.RejectedCalls(spec.ID())
	}
	if why[0] == '-' {
		s.stats.CountError([]byte(why), false)
	} else {
		s.stats.CountError([]byte("-ERR "), false)
	}
	return why
}

// Allowed implements script.Host.
func (sc *scripting) Allowed(args [][]byte) (allowed bool, invalid string) {
	switch spec, err := sc.server.commands.Resolve(args, false); {
	case spec == nil:
		return false, script.UnknownToACL
	case err != nil: // the check looks for keys where a valid request has them
		return false, "Wrong number of args for redis.acl_check_cmd()"
	default:
		return sc.server.aclCheck(&sc.conn, spec, args) == "", ""
	}
}

// SetReplication implements script.Host. Replicas and restarts read the same log, so it has no
// effects that must not reach replicas.
func (sc *scripting) SetReplication(flags int) { sc.run.effects = flags }

// CountError implements script.Host.
func (sc *scripting) CountError(text string) { sc.server.stats.CountError([]byte("-"+text), true) }

// ReplyBound implements script.Host.
func (sc *scripting) ReplyBound() int { return sc.server.outputBound(sc.run.c) }

// Log implements script.Host.
func (sc *scripting) Log(level int, text string) {
	log := sc.server.log
	[]func(string, ...any){log.Debugf, log.Verbosef, log.Noticef, log.Warningf}[level]("%s", text)
}
