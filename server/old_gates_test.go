package server

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/acl"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/script"
)

// The gates as they are, word for word, on a server whose state is a set of bits.

// request takes one request of size bytes through the gates to its command. It returns false when
// the connection has to wait and must present the same request again.
func (s *oldServer) request(c *conn, args [][]byte, size int) bool {
	if s.stopped {
		return false // the final snapshot is written, and no write may be acknowledged that is not in it
	}
	spec, err := s.commands.Resolve(args, c.has(flagPrimary))
	if err != nil {
		s.rejectMalformed(c, spec, args[0], err)
		return true
	}
	c.lastCmd = spec
	if c.has(flagRedirect) && s.redirects(c, spec, args) == redirectLater {
		s.holdForPrimary(c)
		return false
	}
	if (s.passing.until != 0 || s.core.HasYielded()) && (mayNeedPrimary(spec) || c.arriving.under()) {
		if helped, again := s.belongsToSuccessor(c, args); helped {
			return !again
		}
	}
	if refusal := s.gate(c, spec, args); refusal != "" {
		return s.refuse(c, spec, args, refusal)
	}
	if s.writesHeld() && s.mustPause(c, spec, args) {
		s.holdBack(c)
		return false
	}
	if c.has(flagMulti) && queues(spec) {
		s.enqueue(c, spec, args, size)
		return true
	}
	if (spec.Flags&command.MayReplicate != 0 || c.tx != nil) && s.scriptAwaitsLease(c, spec, args) {
		s.holdBack(c)
		return false
	}
	if spec.Flags&command.NoAuth != 0 && s.awaitsPassword(c, spec, args) {
		s.holdBack(c)
		return false
	}
	if (spec.Flags&command.Admin != 0 || c.tx != nil) && s.awaitsFiles(c, spec, args) {
		s.holdBack(c)
		return false
	}
	s.run(c, s.executing.call, spec, args, size)
	if c.files != nil {
		s.forgetFiles(c)
	}
	s.serveReady()
	if spec.Flags&command.ReadOnly == 0 && !c.has(flagPrimary) {
		s.core.Throttle()
	}
	s.keyspace.ReclaimFresh()
	return true
}

// refuse handles a request that the gates have stopped. Most get the reason as their answer. But the
// request waits while the reason may pass in a moment, and one that belongs to the next primary is
// passed on. Like request, refuse returns false when the connection must present it again.
func (s *oldServer) refuse(c *conn, spec *command.Spec, args [][]byte, why command.ReplyError) bool {
	if why == errLeaseOver || why == errMayBeStale {
		if busy := s.busyRefusal(spec); busy != "" {
			why = busy // a busy server has read no heartbeats, so this is the real reason
		} else if s.core.AwaitsLease() {
			s.holdBack(c)
			return false
		}
	}
	forGood := s.refusedForGood(why)
	if forGood || why == errMayBeStale {
		if helped, again := s.belongsToSuccessor(c, args); helped {
			return !again
		}
	}
	s.reject(c, spec, why)
	if forGood {
		s.closeAfterReply(c)
	}
	return true
}

// importing reports whether import-mode is on: data is being copied from another
// server, which decides what expires, so this server must remove nothing.
func (s *oldServer) importing() bool { return s.config.ImportMode && !s.isReplica() }

// expiryFor returns how a command of c with these flags treats expired data.
func (s *oldServer) expiryFor(c *conn, flags command.Flags) command.ExpiryMode {
	switch {
	case c.has(flagPrimary), c.has(flagImporting) && s.importing():
		return command.ExpireIgnore
	case s.importing(), !s.repl.Leads():
		return command.ExpireHide
	case flags&command.Write != 0:
		// A transaction or a script goes on writing when a pause begins, or the lease ends, in the
		// middle of it. Replicas need the removal to compute the same result.
		return command.ExpireDelete
	case s.keepsStill() || !s.mayOriginate():
		return command.ExpireHide
	}
	return command.ExpireDelete
}

// gate returns why a command may not run now; "" when it may. The order is that of
// Redis, because clients see which reason comes first.
func (s *oldServer) gate(c *conn, spec *command.Spec, args [][]byte) command.ReplyError {
	if spec == s.debugCommand && !s.debugAllowed(c) {
		return errDebugOff
	}
	if c.flags&(flagPrimary|flagMulti) == flagMulti && spec.Flags&command.NoMulti != 0 {
		return errNotInMulti
	}
	if c.flags&(flagPrimary|flagAuthenticated|flagRestricted|flagStranger) != flagAuthenticated {
		if refusal := s.admission(c, spec, args); refusal != "" {
			return refusal
		}
	}
	if c.has(flagPrimary) {
		return ""
	}
	if c.has(flagRedirect) && s.redirects(c, spec, args) == redirectNow {
		return s.redirectReply()
	}
	flags := s.gateFlags(spec, args)
	if c.tx != nil && spec == s.execCommand {
		flags = flags&^c.tx.lacks | c.tx.flags
	}
	// Evict nothing while a script runs: it may be working on those keys.
	s.executing.outOfMemory = s.config.Maxmemory > 0 && s.scripts.run == nil && s.outOfMemory()
	if s.executing.outOfMemory && flags&command.DenyOOM != 0 {
		return command.ErrOutOfMemory
	}
	if flags&command.Write != 0 {
		if refusal := s.writeGate(false); refusal != "" && (!s.makesRoom(c, spec, flags) || !s.onlyDiskRefuses()) {
			return refusal
		}
	} else if flags&(command.PubSub|command.MayReplicate) == command.PubSub|command.MayReplicate {
		if refusal := s.publishGate(); refusal != "" {
			return refusal
		}
	} else if spec == s.pingCommand && !s.config.Managed {
		// Sentinel promotes a replica when the disk keeps the primary from taking writes.
		if refusal := s.diskGate(); refusal != "" {
			return refusal
		}
	}
	if c.listens() && !c.out.RESP3() && !inSubscriberMode(spec) {
		return errSubscriberMode(spec)
	}
	if s.repl.Stale() && flags&command.Stale == 0 && !s.config.ReplicaServeStaleData {
		return errMasterDown
	}
	if s.loading && flags&command.Loading == 0 {
		return errLoading
	}
	if s.scripts.run != nil {
		if refusal := s.busyRefusal(spec); refusal != "" {
			return refusal
		}
	}
	if flags&command.ReadOnly != 0 {
		if refusal := s.managedReadRefusal(); refusal != "" {
			return refusal
		}
	}
	if c.has(flagMonitor) && flags&(command.Write|command.ReadOnly|command.MayReplicate) != 0 {
		return errReplicaSpeaks
	}
	return ""
}

// writeGate returns why the server accepts no writes from clients. If both the role and the disk
// forbid them, a script gets the role as the reason, and any other request the disk, as in Redis.
func (s *oldServer) writeGate(script bool) command.ReplyError {
	if s.config.Managed {
		if refusal := s.managedRefusal(); refusal != "" {
			return refusal
		}
	}
	replica := !s.config.Managed && s.isReplica()
	readOnly := replica && s.config.ReplicaReadOnly
	switch {
	case !(script && readOnly) && s.diskGate() != "":
		return s.diskGate()
	case readOnly:
		return command.ErrReadOnly
	case replica:
		return ""
	}
	return s.replicasGate()
}

// onlyDiskRefuses reports whether writeGate has no other reason than the disk.
func (s *oldServer) onlyDiskRefuses() bool {
	return !s.isReplica() && (!s.config.Managed || s.managedRefusal() == "") && s.replicasGate() == ""
}

// publishGate returns why a message must not be published: a server of a cluster that
// must not lead adds nothing to the stream. On an ordinary replica, as in Redis,
// its own subscribers hear the message.
func (s *oldServer) publishGate() command.ReplyError {
	if !s.config.Managed || s.isReplica() {
		return ""
	}
	if refusal := s.managedRefusal(); refusal != command.ErrReadOnly {
		return refusal
	}
	return ""
}

// redirects decides what to do with such a client's command, from the role of this server and
// what it knows of the primary.
func (s *oldServer) redirects(c *conn, spec *command.Spec, args [][]byte) redirection {
	if c.flags&(flagPrimary|flagReplica) != 0 {
		return serveHere
	}
	flags := s.gateFlags(spec, args)
	if c.tx != nil && spec == s.execCommand {
		flags |= c.tx.flags
	}
	if flags&command.Write == 0 && (flags&command.ReadOnly == 0 || c.has(flagReadonly)) {
		return serveHere
	}
	switch {
	case !s.repl.Follows():
		if s.core.HandedOver() && !s.mayOriginate() {
			return redirectLater
		}
		return serveHere
	case s.repl.failover.state == replication.FailoverInProgress:
		// The target may not know yet that it is the primary, and would redirect the client back
		// to this server.
		return redirectLater
	}
	return redirectNow
}

// managedRefusal returns why a server of a cluster takes no writes; "" when it does. It
// uses the time of this turn of the loop, because the core checks again before the
// replies leave.
func (s *oldServer) managedRefusal() command.ReplyError {
	switch s.managed.machine.Verdict(s.leaseTime()) {
	case instance.WritesAllowed, instance.WritesPaused: // a pause holds commands back, but does not refuse them
		return ""
	case instance.WritesReplica:
		return command.ErrReadOnly
	case instance.WritesUnassigned:
		return errNoRole
	case instance.WritesLeaseExpired:
		return errLeaseOver
	case instance.WritesOrigin:
		if f := s.managed.origin; f != nil && f.settings.Standby != nil {
			return errStandbyWrites
		}
		return errOriginWrites
	}
	m := s.managed.machine
	return command.ReplyError(fmt.Sprintf("READONLY This instance is not the primary any more: its role of epoch %d has ended (epoch %d). Connect again to reach the primary.", m.RoleEpoch(), s.managed.ledger.Seen()))
}

// managedReadRefusal returns why a server of a cluster answers no reads; "" when it does.
// It refuses them only before the server has a role, because the data that it has loaded
// may be of any age.
func (s *oldServer) managedReadRefusal() command.ReplyError {
	if m := s.managed.machine; m != nil && m.Role() == instance.RoleUnassigned {
		return errNoRoleRead
	}
	if s.mayBeStale() {
		return errMayBeStale
	}
	return ""
}

// refusedForGood reports whether to disconnect a client whose write was refused, because this
// instance is not the primary. In a cluster replicas do that too: after a change of the primary,
// the -rw service may still direct connections to the old one until every node has learned of the
// new one, and connection pools keep a connection that has answered with an error. A client that
// only reads never gets here, and one that understands redirects gets the primary's address
// instead.
func (s *oldServer) refusedForGood(why command.ReplyError) bool {
	return s.managed.machine != nil && strings.HasPrefix(string(why), "READONLY ")
}

// mayOriginate reports whether the server may change data, or append to the stream, on its own:
// for expiry, eviction and messages. In a cluster only a primary that may accept writes may do
// so, because no other log would have bytes that another instance appended.
func (s *oldServer) mayOriginate() bool {
	m := s.managed.machine
	return m == nil || m.CanWrite(s.leaseTime())
}

// scriptAwaitsLease reports whether a request has to wait for the lease that the gates let pass, because nobody knows
// yet whether it writes: a script without flags, or a transaction with one. Once it runs it cannot wait.
func (s *oldServer) scriptAwaitsLease(c *conn, spec *command.Spec, args [][]byte) bool {
	m := s.managed.machine
	return m != nil && m.Verdict(s.clock.Mono) == instance.WritesLeaseExpired && s.mayWrite(c, spec, args) && s.core.AwaitsLease()
}

// mayBeStale reports whether another primary may have newer data. Only quorum mode promises that
// no read returns old data, so only there does a primary without a lease refuse reads.
func (s *oldServer) mayBeStale() bool {
	return s.core.Quorum() && !s.managed.machine.MayReply(s.leaseTime())
}

// mustPause reports whether a command has to wait for the end of the pause.
func (s *oldServer) mustPause(c *conn, spec *command.Spec, args [][]byte) bool {
	if c.flags&(flagPrimary|flagReplica) != 0 {
		return false
	}
	if s.pause.all {
		// CLIENT is exempt, so that the client that paused can unpause.
		return spec.Parent() == nil || spec.Parent().Name != "client"
	}
	return s.mayWrite(c, spec, args)
}

// mayWrite reports whether a request may add to the stream.
func (s *oldServer) mayWrite(c *conn, spec *command.Spec, args [][]byte) bool {
	flags := s.gateFlags(spec, args)
	if c.tx != nil && spec == s.execCommand {
		flags |= c.tx.flags
	}
	return flags&(command.Write|command.MayReplicate) != 0
}

// writesHeld reports whether writes, or even all commands, have to wait: while all changes do,
// while eviction is behind, or while the stream is too far ahead.
func (s *oldServer) writesHeld() bool { return s.changesHeld() || s.eviction.holds || s.core.Surging() }

// changesHeld reports whether the server's own changes have to wait as well: in a pause, while keys
// move to another server, or while the disk is behind or short of room.
func (s *oldServer) changesHeld() bool {
	return s.pause.active || s.migrating > 0 || s.core.Crowded() || s.aof.HoldsWrites() || s.snapshotBehind()
}

// keepsStill reports whether the server changes nothing by itself: it leaves expired keys where they are, and
// hides them. It does so while changes wait, and while it refuses writes because its disk or its replicas would not
// get them.
func (s *oldServer) keepsStill() bool {
	return s.changesHeld() || s.core.Refuses()
}

// diskGate refuses writes while the log on disk cannot be written, and after a snapshot
// that could not be written.
func (s *oldServer) diskGate() command.ReplyError {
	if why := s.aofFailure(); why != nil {
		return s.aofRefusal(why)
	}
	if s.saving.failed && s.config.StopWritesOnBgsaveError && len(s.config.Save) > 0 {
		return errMisconf
	}
	return ""
}

// replicasGate refuses writes when too few replicas would get them.
func (s *oldServer) replicasGate() command.ReplyError {
	if s.core.Stuck() {
		return errNoQuorum
	}
	if n := s.config.MinReplicasToWrite; n > 0 && s.config.MinReplicasMaxLag > 0 && s.repl.Good() < n {
		return errNoReplicas
	}
	return ""
}

// successor says where a write belongs that this server refuses: to a successor that is not known yet,
// or to one to which the client can be passed on.
func (s *oldServer) successor(c *conn) (later, known bool) {
	if !s.passable(c) {
		return false, false
	}
	if s.repl.Follows() {
		// A primary that is moving in follows, too. If the role has come back to it, it has no successor.
		return false, s.clock.Elapsed() < s.passing.until && !s.managed.machine.ActingPrimary()
	}
	return s.core.HandedOver(), false
}

// belongsToSuccessor handles a request that this server refuses, or that may come to a write that it refuses. It
// returns false when the server cannot help the client, and otherwise whether to present the request again.
func (s *oldServer) belongsToSuccessor(c *conn, args [][]byte) (helped, again bool) {
	later, known := s.successor(c)
	switch {
	case later:
		s.holdForPrimary(c)
	case known:
		s.passOn(c, args)
	}
	return later || known, later
}

// busyRefusal returns why a command may not run while a slow script does; "" when it may.
func (s *oldServer) busyRefusal(spec *command.Spec) command.ReplyError {
	run := s.scripts.run
	if run == nil || !run.slow || spec.Flags&command.AllowBusy != 0 {
		return ""
	}
	return run.busy()
}

// mayRun returns why a script may not begin; "" when it may. plain means that it declares no
// flags.
func (s *oldServer) mayRun(c *conn, flags script.Flags, plain, readOnly bool) command.ReplyError {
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

// refusal returns why a script may not call a command; "" when it may. The text begins
// with - when it has an error code of its own.
func (sc *oldScripts) refusal(spec *command.Spec, args [][]byte) string {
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

// tryAgain runs a blocked command again. The command passes the gates again, because the client
// may no longer be allowed to run it. The result is false if it has to be tried later.
func (s *oldServer) tryAgain(w *keyWait) (tried bool) {
	c := w.c
	switch {
	case c.has(flagCloseNow | flagCloseAfterReply):
		return false // the server is ending, and what the command removes would be lost
	case s.writesHeld() && s.mustPause(c, w.spec, w.args):
		return false // unpauseClients signals again
	}
	if refusal := s.gate(c, w.spec, w.args); refusal != "" {
		switch {
		case s.redirectSoon(c, w):
			return false
		case (refusal == errLeaseOver || refusal == errMayBeStale) && s.core.AwaitsLease():
			return false // endDoubt signals again
		case s.refusedForGood(refusal):
			s.unblock(c, unblockDemoted)
		default:
			s.served(w)
			s.reject(c, w.spec, refusal)
		}
		return true
	}
	s.run(c, s.executing.call, w.spec, w.args, w.sent)
	return true
}

// redirectSoon reports whether this server is handing over, or has just done so, and can pass c on to the
// next primary in a moment, or send it there if it understands redirects.
func (s *oldServer) redirectSoon(c *conn, w *keyWait) bool {
	if later, _ := s.successor(c); later && w.spec.Flags&command.Write != 0 {
		return true
	}
	return c.has(flagRedirect) && s.redirects(c, w.spec, w.args) == redirectLater
}

// admission returns why the user of a connection may not run a command; "" when it may. It is
// called only for connections that are not ordinary in some way.
func (s *oldServer) admission(c *conn, spec *command.Spec, args [][]byte) command.ReplyError {
	switch {
	case c.has(flagPrimary):
		return ""
	case c.has(flagStranger) && !s.introducesReplica(c, spec, args):
		s.stats.Rejected++
		s.closeAfterReply(c)
		return errMaxClients
	case s.awaitsLogin(c) && !spec.Has(command.NoAuth):
		if s.managed.users.awaited {
			return errUsersAwaited
		}
		return command.ErrNoAuth
	case !c.has(flagRestricted):
		return ""
	}
	context, db := deniedToplevel, c.db
	if c.tx != nil {
		context, db = deniedInMulti, c.tx.db
	}
	d := s.users.Check(c.user, spec, args, db)
	if d.Reason == acl.Allowed {
		return ""
	}
	s.noteDenial(c, d, context, spec, args)
	return command.ReplyError("NOPERM " + d.Text(c.user, spec, args, false))
}

// expiresItself reports whether this is a primary that may change its data by itself.
func (s *oldServer) expiresItself() bool {
	return !s.stopped && !s.loading && !s.keepsStill() && s.repl.Leads() && !s.importing() && s.mayOriginate()
}
