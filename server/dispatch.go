package server

import (
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/telemetry"
)

// request takes one request of size bytes through the gates to its command. It returns false when
// the connection has to wait and must present the same request again.
func (s *Server) request(c *conn, args [][]byte, size int) bool {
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
func (s *Server) refuse(c *conn, spec *command.Spec, args [][]byte, why command.ReplyError) bool {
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

// rejectMalformed answers a request whose command does not exist, for which spec is nil, or has another
// number of arguments.
func (s *Server) rejectMalformed(c *conn, spec *command.Spec, name []byte, err error) {
	if spec == nil && looksLikeHTTP(name) {
		s.log.Warningf("Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to this server. "+
			"This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise it. Connection from %s aborted.", c.peer)
		s.closeConn(c)
		return
	}
	if c.has(flagPrimary) {
		s.streamFailed(c, spec, name, []byte(asReply(err)), true)
	}
	s.reject(c, spec, asReply(err))
}

// looksLikeHTTP reports whether a web browser is talking to the server; an
// attacker's page could have chosen what follows.
func looksLikeHTTP(word []byte) bool { return foldIs(word, "post") || foldIs(word, "host:") }

func asReply(err error) command.ReplyError {
	var re command.ReplyError
	if errors.As(err, &re) {
		return re
	}
	return command.ReplyError("ERR " + err.Error())
}

// run executes a command that has passed the gates, and then handles, in this order: its
// effects, the monitors, the accounting, the reply, and pushes that waited for it. The
// commands of a transaction pass here as well, inside EXEC.
func (s *Server) run(c *conn, call *command.Call, spec *command.Spec, args [][]byte, size int) {
	began, before := s.executing.began, len(c.out.Buf)
	again := c.blocked != nil // the command has waited for keys
	s.prepare(c, call, spec, args, c.db, size)

	whole, wrote := s.executing.enter(c), c.session.Wrote
	if s.core.Quorum() {
		s.settleChanges() // keys that the server has just evicted, or removed as expired
	}
	c.out.Most = s.replyBound(c, spec)
	s.commands.Execute(call, spec)
	c.out.Most = 0
	if c.session.Wrote != wrote && spec.Flags&command.ReadOnly != 0 {
		c.session.Seen, c.session.Wrote = c.session.Wrote, wrote // it has removed expired keys; only quorum mode waits for that
	}
	if s.tracking.clients > 0 {
		s.track(spec, args)
	}
	if s.core.Quorum() {
		s.noteSeen(spec, args)
	}
	s.executing.leave(whole)

	if len(s.monitors) > 0 && !again {
		s.feedMonitors(c, spec, args)
	}
	took := s.tookSince(began)
	switch {
	case call.Waiting != nil:
		s.awaitKeys(c, call, spec, took)
	case again:
		w := c.blocked.keys
		s.served(w)
		s.complete(c, call, spec, took+w.spent, before, whole)
	default:
		s.complete(c, call, spec, took, before, whole)
	}
	if whole {
		s.afterReply(c, spec)
		if s.repl.snapshot != nil && s.repl.Offset() != s.repl.snapshot.offer.Offset {
			s.limitSnapshot()
		}
		if s.executing.began-s.clock.Mono >= clockStep {
			s.clock.Update()
		}
	}
}

// clockStep is how old the clock may be when a command begins. After a command that took longer,
// the server reads the clock again.
const clockStep = time.Millisecond

// prepare fills a call with everything that a command may ask about the request, the connection
// and the time.
func (s *Server) prepare(c *conn, call *command.Call, spec *command.Spec, args [][]byte, db, size int) {
	call.Args, call.RequestBytes = args, size
	call.DBIndex, call.DB = db, s.keyspace.DB(db)
	call.Out = &c.out.Writer
	call.Now = s.clock.UnixMilli
	call.Session = c
	call.FromPrimary = c.has(flagPrimary)
	call.NoTouch = c.has(flagNoTouch)
	call.Expiry = s.expiryFor(c, spec.Flags)
	call.Importing = s.importing()
	call.MayWait = s.executing.client == nil && c.flags&(flagPrimary|flagReplica) == 0
}

// importing reports whether import-mode is on: data is being copied from another
// server, which decides what expires, so this server must remove nothing.
func (s *Server) importing() bool { return s.config.ImportMode && !s.isReplica() }

// expiryFor returns how a command of c with these flags treats expired data.
func (s *Server) expiryFor(c *conn, flags command.Flags) command.ExpiryMode {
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

// complete accounts for a command that has replied, and handles the reply.
func (s *Server) complete(c *conn, call *command.Call, spec *command.Spec, took time.Duration, before int, whole bool) {
	s.account(c, call, spec, took, before)
	if spec.Flags&command.Write != 0 {
		s.hasWritten(c)
	}
	switch {
	case !whole:
		s.boundReplies(c) // EXEC decides about the reply of the whole transaction
	case c.blocked == nil: // otherwise the reply comes later
		s.sendReply(c, before)
	}
	if len(c.out.Loans) > 0 && s.buffers.LoansHaveGrown(&c.out) {
		s.checkOutputLimit(c)
	}
}

// hasWritten makes an instance of a cluster check the lease again before c's replies leave.
func (s *Server) hasWritten(c *conn) {
	if s.config.Managed && !c.has(flagPrimary|flagReplica) {
		s.core.NeedLease(c.asSession())
	}
}

// account counts a command after its reply, which begins at before. A command that had to wait
// counts once, without the time of the wait.
func (s *Server) account(c *conn, call *command.Call, spec *command.Spec, took time.Duration, before int) {
	s.stats.Ran(spec.ID(), took, call.Failed)
	c.commands++
	if call.Failed {
		reply := c.out.Buf[min(before, len(c.out.Buf)):]
		if !call.Counted {
			s.stats.CountError(reply, spec.Categories&command.CatScripting != 0)
		}
		if c.has(flagPrimary) {
			s.streamFailed(c, spec, nil, reply, false)
		}
	}
	if replied := c.out.Since(before); s.telemetry.Notable(took, call.RequestBytes, replied) {
		s.note(c, telemetry.Execution{Call: call, Spec: spec, Took: took, ReplyBytes: replied})
	}
}

// note adds who has sent a notable command.
func (s *Server) note(c *conn, e telemetry.Execution) {
	scripted := c == &s.scripts.conn
	e.Duplicate, e.Muted = scripted || e.Spec == s.execCommand, c.flags&(flagReplyOff|flagReplySkip|flagPrimary|flagReplica) != 0
	if scripted && s.executing.client != nil {
		c = s.executing.client
	}
	e.Peer, e.Name = c.peer, c.name
	s.telemetry.Note(e)
}

// sendReply arranges for the reply that begins at before to be written, or removes it if c must
// not get it.
func (s *Server) sendReply(c *conn, before int) {
	if c.flags&(flagReplyOff|flagReplySkip|flagReplySkipNext|flagPrimary|flagReplica|flagPushReply) != 0 {
		if c.has(flagPushReply) {
			c.flags &^= flagPushReply
			s.pushed(c)
		} else if before < len(c.out.Buf) {
			s.buffers.Cut(&c.out, before)
			if c.out.HasMapping() {
				s.buffers.Fit(&c.out)
			}
			if c.has(flagReplica) {
				s.feedSpoke(c)
			}
		}
		c.flags &^= flagReplySkip
		if c.has(flagReplySkipNext) {
			c.flags = c.flags&^flagReplySkipNext | flagReplySkip
		}
		return
	}
	if c.out.Unsent() > 0 {
		s.wantWrite(c)
		if c.out.Unsent() > outputCheck {
			s.checkOutputLimit(c)
			s.buffers.MapBeforeGrowth(&c.out)
		}
	}
}

// afterReply ends what lasts for one request: it releases the pushes that waited for the
// reply, and ends the effect of CLIENT CACHING.
func (s *Server) afterReply(c *conn, spec *command.Spec) {
	if s.executing.pushes.any() {
		s.releasePushes(c)
	}
	if c.tracking != nil && (c.blocked == nil || c.blocked.keys == nil) { // otherwise the command runs again
		c.cachingUsed(spec)
	}
}

// reject answers a request that does not run.
func (s *Server) reject(c *conn, spec *command.Spec, why command.ReplyError) {
	before := len(c.out.Buf)
	if spec != nil {
		s.stats.RejectedCalls(spec.ID())
		if spec == s.execCommand && isRedirect(why) {
			s.endTransaction(c) // errors about the role stay as they are, so that the client turns to the primary
		} else if spec == s.execCommand {
			why = command.ReplyError(fmt.Sprintf("EXECABORT Transaction discarded because of: %s", trimCode(why)))
			s.endTransaction(c)
		}
	}
	if c.has(flagMulti) {
		c.flags |= flagDirtyExec
	}
	if c.files != nil {
		s.forgetFiles(c) // the next command may need what is in the files then
	}
	c.out.Error(string(why))
	s.stats.CountError(c.out.Buf[before:], false)
	s.sendReply(c, before)
	if c.tracking != nil {
		c.cachingUsed(spec)
	}
}

// trimCode removes "ERR " from the front of an error. Other codes carry a meaning, and stay.
func trimCode(e command.ReplyError) string {
	if len(e) > 4 && e[:4] == "ERR " {
		return string(e[4:])
	}
	return string(e)
}
