package server

import (
	"strconv"

	"github.com/lockstep-db/lockstep/internal/archive/upstream"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/net/proxy"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/shard"
)

// Refusals of the replication commands, as Redis spells them where it has them.
const (
	errSyncPending  command.ReplyError = "ERR SYNC and PSYNC are invalid with pending output"
	errSyncFilter   command.ReplyError = "ERR Filtered replica requires EOF capability"
	errPort         command.ReplyError = "ERR Invalid master port"
	errFromReplica  command.ReplyError = "ERR Command is not valid when client is a replica."
	errFailingOver  command.ReplyError = "ERR REPLICAOF not allowed while failing over."
	errManagedRole  command.ReplyError = "ERR This server belongs to a cluster whose operator assigns the roles. To move the primary role, ask the operator for a switchover."
	errNoRoleToFeed command.ReplyError = "NOMASTERLINK Can't SYNC while this instance is not the primary of its cluster"
)

func (s *Server) replicationSpecs() []*command.Spec {
	sync := command.Admin | command.NoScript | command.NoAsyncLoading | command.NoMulti
	role := command.Admin | command.NoScript | command.Stale | command.NoAsyncLoading
	wait := command.Blocking
	return []*command.Spec{
		{Name: "psync", Arity: -3, Flags: sync, Run: s.cmdPSync},
		{Name: "sync", Arity: 1, Flags: sync, Run: s.cmdSync},
		{Name: "replconf", Arity: -1, Flags: command.Admin | command.NoScript | command.Loading | command.Stale | command.AllowBusy, Run: s.cmdReplConf},
		{Name: "replicaof", Arity: 3, Flags: role, Run: s.cmdReplicaOf},
		{Name: "slaveof", Arity: 3, Flags: role, Run: s.cmdReplicaOf},
		{Name: "role", Arity: 1, Flags: command.NoScript | command.Loading | command.Stale | command.Fast, Categories: command.CatAdmin | command.CatDangerous, Run: s.cmdRole},
		{Name: "failover", Arity: -1, Flags: command.Admin | command.NoScript | command.Stale, Run: s.cmdFailover},
		{Name: "wait", Arity: 3, Flags: wait, Categories: command.CatConnection, Run: s.cmdWait},
		{Name: "bgrewriteaof", Arity: 1, Flags: command.Admin | command.NoScript | command.NoAsyncLoading, Run: s.cmdBgRewriteAOF},
		{Name: "waitaof", Arity: 4, Flags: wait, Categories: command.CatConnection, Run: s.cmdWaitAOF},
		s.repl.checks.Spec(partsHost{linkHost{s}}.setAsideSpec(), partsHost{linkHost{s}}.lostWritesSpec()),
	}
}

// cmdSync is the synchronization of servers that do not know PSYNC.
func (s *Server) cmdSync(call *command.Call) {
	c := session(call)
	if c.replica.Attached() {
		return
	}
	refusal := s.syncGate(c)
	if refusal == "" {
		refusal = command.ReplyError(s.feedOf(c).Sync())
	}
	if refusal != "" {
		call.Fail(refusal)
	}
}

func (s *Server) cmdPSync(call *command.Call) {
	c := session(call)
	if c.replica.Attached() {
		return
	}
	ask, ok := parseAsk(call.Args)
	if !ok {
		call.Fail(errNotInteger)
		return
	}
	if refusal := s.syncGate(c); refusal != "" {
		call.Fail(refusal)
		return
	}
	if ask.Failover && s.config.Managed {
		call.Fail(errManagedRole)
		return
	}
	if s.repl.TakesOver(ask) {
		s.log.Warningf("Failover request from the primary: taking over")
		s.core.Lead()
		s.config.ReplicaOf = nil
		ask.Failover = false
	}
	if refusal := s.feedOf(c).PSync(ask); refusal != "" {
		call.Fail(command.ReplyError(refusal))
	}
}

func parseAsk(args [][]byte) (replication.Ask, bool) {
	next, ok := parseInt(args[2])
	a := replication.Ask{ID: string(args[1]), Next: next}
	a.Failover = len(args) > 3 && foldIs(args[3], "failover")
	return a, ok
}

// syncGate returns why this connection cannot become a replica's.
func (s *Server) syncGate(c *conn) command.ReplyError {
	if refusal := s.shardGate(c); refusal != "" {
		return refusal
	}
	if m := s.managed.machine; m != nil && !m.ActingPrimary() && !s.isReplica() {
		return errNoRoleToFeed
	}
	if c.waiting() > 0 {
		return errSyncPending
	}
	if c.replica.Filtered() {
		return errSyncFilter
	}
	return ""
}

// cmdReplConf handles what a replica reports about itself, and its acknowledgements, which get no
// reply.
func (s *Server) cmdReplConf(call *command.Call) {
	c, words := session(call), call.Args[1:]
	switch {
	case len(words) > 1 && foldIs(words[0], "ack"):
		c.replica.Acknowledge(words[1:])
		s.core.Acknowledged()
		if s.repl.FailingOver {
			s.failoverCron()
		}
	case len(words) == 2 && foldIs(words[0], upstream.Option):
		epoch, primary := uint64(0), s.repl.Leads()
		if m := s.managed.machine; m != nil {
			epoch, primary = m.RoleEpoch(), m.ActingPrimary()
		}
		call.Out.Simple(s.feedOf(c).IntroduceArchiver(epoch, primary, s.eviction.Used()))
	case len(words) == 2 && foldIs(words[0], "getack"):
		if p := s.repl.primary; p != nil && c == p.c {
			if string(words[1]) == "*" { // the other words say how to acknowledge from now on
				p.socket.batch.Asked(s.clock.Mono)
			}
			s.repl.Uplink().AnswerGetAck(words[1])
			s.core.ApplySyncPolicy()
		}
	case len(words) == 2 && foldIs(words[0], shard.Option) && s.shard != nil:
		c.set(flagShardLink, !s.config.Managed)
		if foldIs(words[1], shard.StatusQuery) {
			call.Out.Simple(s.shard.Status())
			return
		}
		s.greetShard(c, call)
	case len(words) > 0 && foldIs(words[0], proxy.Option):
		if refusal := s.takeClient(c, words[1:]); refusal != "" {
			call.Fail(refusal)
			return
		}
		call.Out.OK()
	default:
		if len(words) == 3 && foldIs(words[0], "lockstep-hello") {
			if refusal := s.mayIntroduce(c, words[1]); refusal != "" {
				call.Fail(refusal)
				return
			}
		}
		reply, refusal := s.feedOf(c).Introduce(words)
		if refusal != "" {
			call.Fail(command.ReplyError(refusal))
			return
		}
		call.Out.Simple(reply)
	}
}

func (s *Server) cmdReplicaOf(call *command.Call) {
	if s.config.Managed {
		call.Fail(errManagedRole)
		return
	}
	if s.repl.failover.state != replication.NoFailover {
		call.Fail(errFailingOver)
		return
	}
	c := session(call)
	host, port := string(call.Args[1]), call.Args[2]
	if foldIs(call.Args[1], "no") && foldIs(port, "one") {
		if s.isReplica() {
			s.warnOfPartialCopy()
			s.core.Lead()
			s.log.Noticef("MASTER MODE enabled (user request from '%s')", s.clientLine(c))
		}
		s.config.ReplicaOf = nil
		if c.tx != nil {
			c.tx.changeRole = nil
		}
		call.Out.OK()
		return
	}
	if c.replica.Attached() {
		call.Fail(errFromReplica)
		return
	}
	n, ok := parseInt(port)
	if !ok || n < 0 || n > 65535 {
		call.Fail(errPort)
		return
	}
	t := link.Target{Host: host, Port: int(n)}
	if u := s.repl.Uplink(); u != nil && u.Target().Same(t) {
		u.Hurry()
		call.Out.Simple("OK Already connected to specified master")
		return
	}
	if tx := c.tx; tx != nil && !s.isReplica() && (s.effects.count > 0 || tx.flags&(command.Write|command.MayReplicate) != 0) {
		s.config.ReplicaOf = &config.Address{Host: t.Host, Port: t.Port} // CONFIG REWRITE may come next
		tx.changeRole = func() { s.core.ReplicaOf(t) }
	} else {
		s.setReplicaOf(t)
	}
	s.log.Noticef("REPLICAOF %s enabled (user request from '%s')", t, s.clientLine(c))
	call.Out.OK()
}

// warnOfPartialCopy warns when a replica becomes a primary before its first
// synchronization has ended, and says what data it has then.
func (s *Server) warnOfPartialCopy() {
	u := s.repl.Uplink()
	switch {
	case u == nil:
	case s.loader.Snapshot() != nil:
		s.log.Warningf("The synchronization with master %s has not finished: "+
			"this server keeps loading the snapshot that it has received, and gets nothing that came after it", u.Target())
	case s.repl.Incomplete():
		s.log.Warningf("The synchronization with master %s has not finished: this server has given up its own data for a snapshot that could not be loaded", u.Target())
		s.keepUnloaded()
	case s.repl.Divergence() != nil:
		s.log.Warningf("This server becomes a primary with data that is not that of master %s: %s", u.Target(), s.repl.Divergence())
	case s.repl.checks.State().Differences > 0:
		s.log.Warningf("This server becomes a primary with data that differed from that of master %s in a consistency check", u.Target())
	case !u.WasUp():
		s.log.Warningf("The first synchronization with master %s has not finished: this server keeps the data that it held before", u.Target())
	}
}

// keepUnloaded gives a snapshot that could not be loaded a second name, because the next
// save would replace it.
func (s *Server) keepUnloaded() {
	path, name := s.dataFile.Path(), s.dataPath("unloaded-"+strconv.FormatInt(s.clock.Unix, 10)+".rdb")
	s.onDataFiles(func() error { return aof.Disk{}.Link(path, name) }, func(err error) {
		if err != nil {
			s.log.Warningf("The snapshot that could not be loaded cannot be kept: %v", err)
			return
		}
		s.log.Warningf("The snapshot that could not be loaded is kept as %s", name)
	})
}

// cmdRole answers in the form that clients and sentinels know.
func (s *Server) cmdRole(call *command.Call) {
	out := call.Out
	if u := s.repl.Uplink(); u != nil {
		out.Array(5)
		out.BulkString("slave")
		out.BulkString(u.Target().Host)
		out.Int(int64(u.Target().Port))
		out.BulkString(u.WireState())
		offset := int64(-1)
		if u.Connected() {
			offset = s.repl.Offset()
		}
		out.Int(offset)
		return
	}
	if s.leaderless() {
		out.Array(5)
		out.BulkString("slave")
		out.BulkString("")
		out.Int(0)
		out.BulkString("none")
		out.Int(-1)
		return
	}
	out.Array(3)
	out.BulkString("master")
	out.Int(s.repl.Offset())
	var online []*link.Feed
	for _, f := range s.repl.Replicas() {
		if f.Online() {
			online = append(online, f)
		}
	}
	out.Array(len(online))
	for _, f := range online {
		host, port := f.Address()
		out.Array(3)
		out.BulkString(host)
		out.BulkString(strconv.Itoa(port))
		out.BulkString(strconv.FormatInt(f.Progress().Confirmed, 10))
	}
}
