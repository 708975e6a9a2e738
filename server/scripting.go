package server

import (
	"container/list"
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/wire"
	"github.com/lockstep-db/lockstep/server/script"
)

// scripting runs scripts and functions, and is the server as they see it. The commands
// that they call run on a connection and a Call of their own, and all their changes form
// one group of effects.
type scripting struct {
	server *Server
	engine *script.Engine // of EVAL; nil until it is needed
	bySHA  map[string]*cachedScript
	byBody map[string]*cachedScript
	recent *list.List // scripts that only EVAL has sent, the least recently used first

	cachedBytes   int64
	evicted       int64
	conn          conn // on which the commands of a script run
	call          command.Call
	run           *scriptRun
	current       scriptRun // what run points to
	loadingSince  time.Duration
	polled        time.Duration // when other clients last had their turn while a script runs
	spareArrivals arrivals      // the read buffers while a script keeps the ordinary ones
	spareTLS      []byte
}

// scriptRun is a script or function that is under way.
type scriptRun struct {
	c        *conn // the client that has called it
	name     string
	command  [][]byte
	eval     bool // a script, not a function
	readOnly bool
	allowOOM bool
	overOOM  bool // memory was short when it began
	wrote    bool // the script has changed data, and must not be stopped any more
	// misplaced: the server refused it a write, because this instance is not the primary.
	misplaced bool
	killed    bool
	slow      bool // it has taken longer than busy-reply-threshold
	signalled bool // the log says that a shutdown waits for it
	started   time.Duration
	gated     time.Duration // clock.Mono when it passed the gates
	now       int64         // for all its commands, Unix milliseconds
	effects   int           // where its effects go: script.Replicate...
}

const (
	errNoScript     command.ReplyError = "NOSCRIPT No matching script. Please use EVAL."
	errBusyEval     command.ReplyError = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
	errBusyFunction command.ReplyError = "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE."
	errNotBusy      command.ReplyError = "NOTBUSY No scripts in execution right now."
	errUnkillable   command.ReplyError = "UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command."
	errOfPrimary    command.ReplyError = "UNKILLABLE The busy script was sent by a master instance in the context of replication and cannot be killed."
	errScriptOOM    command.ReplyError = "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'"
	errScriptStale  command.ReplyError = "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and 'allow-stale' flag is not set on the script."
	errWriteWithRO  command.ReplyError = "ERR Can not execute a script with write flag using *_ro command."
)

func (s *Server) initScripting() {
	s.scripts.server = s
	s.scripts.conn = conn{Socket: wire.Socket{FD: -1}, peer: "lua"}
	out := &s.scripts.conn.out.Writer
	// Append adds a quarter each time, and would copy a large reply five times.
	out.Large = func() { out.Buf = append(make([]byte, 0, 2*cap(out.Buf)), out.Buf...) }
	s.scripts.call.Env, s.scripts.call.Scripted = &s.env, true
	s.functions.server = s
	s.scripts.flush()
}

func (sc *scripting) machine() *script.Engine {
	if sc.engine == nil {
		sc.engine = script.New(sc, scriptVersions(sc.server.config.RedisVersion))
	}
	return sc.engine
}

// scriptFlags returns the flags by which the gates judge a call of a script: its own if
// it declares any, otherwise those of the command.
func (s *Server) scriptFlags(spec *command.Spec, args [][]byte) command.Flags {
	flags := spec.Flags
	var of script.Flags
	switch spec.Name {
	case "eval", "eval_ro":
		if len(args[1]) < 2 || string(args[1][:2]) != "#!" {
			return flags
		}
		cs, why := s.scripts.get(args[1], false)
		if why != "" || cs.plain {
			return flags
		}
		of = cs.flags
	case "evalsha", "evalsha_ro":
		cs := s.scripts.find(args[1])
		if cs == nil || cs.plain {
			return flags
		}
		of = cs.flags
	default:
		f := s.functions.find(args[1])
		if f == nil {
			return flags
		}
		of = f.Flags
	}
	flags &^= command.Stale | command.DenyOOM | command.Write | command.MayReplicate
	if of&script.NoWrites == 0 {
		flags |= command.Write
	}
	if of&(script.AllowOOM|script.NoWrites) == 0 {
		flags |= command.DenyOOM
	}
	if of&script.AllowStale != 0 {
		flags |= command.Stale
	}
	return flags
}

// mayRun returns why a script may not begin; "" when it may. plain means that it declares no
// flags.
func (s *Server) mayRun(c *conn, flags script.Flags, plain, readOnly bool) command.ReplyError {
	stale := s.repl.Stale() && !s.config.ReplicaServeStaleData && !c.has(flagPrimary)
	switch {
	case plain && stale:
		return errMasterDown
	case plain || c.has(flagPrimary):
		return ""
	case flags&(script.AllowOOM|script.NoWrites) == 0 && s.executing.outOfMemory:
		return errScriptOOM
	case stale && flags&script.AllowStale == 0:
		return errScriptStale
	case flags&script.NoWrites != 0:
		return ""
	case readOnly:
		return errWriteWithRO
	}
	why := s.writeGate(true)
	if s.refusedForGood(why) {
		s.closeAfterReply(c)
	}
	return why
}

// begin prepares a run; the caller must call end after it.
func (sc *scripting) begin(call *command.Call, name string, flags script.Flags, plain, readOnly bool) {
	s, c := sc.server, session(call)
	sc.current = scriptRun{c: c, name: name, command: call.Args, started: s.beginNow(), gated: s.clock.Mono, now: call.Now, effects: script.ReplicateAll,
		readOnly: readOnly || !plain && flags&script.NoWrites != 0, allowOOM: !plain && flags&script.AllowOOM != 0}
	sc.run = &sc.current
	sc.run.overOOM = s.executing.outOfMemory && !c.has(flagPrimary) // a stream has not passed that gate
	sc.conn.flags = c.flags & (flagPrimary | flagAuthenticated | flagRestricted | flagNoTouch | flagImporting | flagUnix)
	sc.conn.user, sc.conn.db, sc.conn.id = c.user, call.DBIndex, c.id
	if len(s.monitors) > 0 {
		s.showMonitors(c, call.Spec, call.Args)
	}
	s.effects.Begin()
}

func (sc *scripting) end() {
	s, run := sc.server, sc.run
	sc.run = nil
	s.effects.End()
	if run.wrote {
		s.hasWritten(run.c)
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
	if why := sc.refusal(spec, args); why != "" {
		return nil, sc.refuse(spec, why)
	}
	if spec.Flags&command.Write != 0 {
		sc.run.wrote = true
	}
	c.out.Buf, c.out.Proto = c.out.Buf[:0], proto
	call := &sc.call
	s.prepare(c, call, spec, args, c.db, 0)
	call.Now = sc.run.now
	call.Unreplicated = sc.run.effects&script.ReplicateReplicas == 0
	s.commands.Execute(call, spec)
	s.ranInScript(c.db, spec, args)
	s.account(c, call, spec, s.tookSince(s.executing.began), 0)
	sc.run.c.commands++
	return c.out.Buf, ""
}

// refuse counts a refusal and returns it.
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

// refusal returns why a script may not call a command; "" when it may. The text begins
// with - when it has an error code of its own.
func (sc *scripting) refusal(spec *command.Spec, args [][]byte) string {
	s, run := sc.server, sc.run
	if spec.Flags&command.NoScript != 0 {
		return "This Redis command is not allowed from script"
	}
	if run.c.has(flagPrimary) {
		return ""
	}
	if s.repl.Stale() && !s.config.ReplicaServeStaleData && spec.Flags&command.Stale == 0 {
		return "Can not execute the command on a stale replica"
	}
	if why := s.aclCheckScript(&sc.conn, spec, args); why != "" {
		return "-" + string(why)
	}
	if run.wrote {
		return "" // it must not fail half-way. If the lease has ended meanwhile, its reply waits
	}
	if spec.Flags&command.ReadOnly != 0 {
		if why := s.managedReadRefusal(); why != "" {
			return "-" + string(why)
		}
	}
	if run.readOnly && spec.Flags&(command.Write|command.MayReplicate) != 0 {
		return "Write commands are not allowed from read-only scripts."
	}
	if spec.Flags&command.Write != 0 {
		if why := s.writeGate(true); why != "" {
			run.misplaced = run.misplaced || s.refusedForGood(why)
			return "-" + string(why)
		}
	} else if spec.Flags&(command.PubSub|command.MayReplicate) == command.PubSub|command.MayReplicate {
		if why := s.publishGate(); why != "" {
			return "-" + string(why)
		}
	}
	if spec.Flags&command.DenyOOM != 0 && run.overOOM && !run.allowOOM && !s.isReplica() {
		return "-" + string(command.ErrOutOfMemory)
	}
	return ""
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
