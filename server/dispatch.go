package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
	"github.com/lockstep-db/lockstep/server/shard/transfer"
)

// request takes one request of size bytes through admission to its command. It returns false when
// the connection has to wait and must present the same request again.
func (s *Server) request(c *conn, args [][]byte, size int) bool {
	if s.stopped {
		return false // the final snapshot is written, and no write may be acknowledged that is not in it
	}
	if (c.out.Unsent() > outputCheck || s.effects.pushes.isFull()) && c.awaitReplies() {
		return false
	}
	spec, err := s.commands.Resolve(args, c.has(flagPrimary) || c.has(flagSource) && string(args[0]) == transfer.Command)
	if err != nil {
		s.rejectMalformed(c, spec, args[0], err)
		return true
	}
	c.lastCmd = spec
	inv := s.executing.call
	v := s.verdict(inv, admit.Request, c, spec, args)
	if v.Action != admit.Run {
		return s.divert(v, c, spec, args, size)
	}
	// The command may run, but needs something from outside the reactor first.
	if spec.Flags&command.NoAuth != 0 && s.awaitsPassword(c, spec, args) ||
		(spec.Flags&command.Admin != 0 || c.tx != nil) && s.awaitsFiles(c, spec, args) {
		s.holdBack(c)
		return false
	}
	s.run(c, inv, v, spec, args, size)
	if inv.Waiting == forGrowth {
		return s.divert(admit.Verdict{Action: admit.Wait, Reason: admit.Growth}, c, spec, args, size)
	}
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

// divert carries out any verdict about a request but Run. Its result is that of request.
func (s *Server) divert(v admit.Verdict, c *conn, spec *command.Spec, args [][]byte, size int) bool {
	c.inLine.reason = 0
	switch v.Action {
	case admit.Queue:
		s.enqueue(c, spec, args, size)
	case admit.Proxy:
		s.passOn(c, args)
	case admit.Wait:
		s.holdBack(c)
		c.inLine.reason = v.Reason
		if v.Reason == admit.Growth {
			s.readOff(c) // the wait can be long, and all writers together must stay within maxmemory-clients
		}
		if v.Reason == admit.PrimaryUnknown && s.core.HasYielded() {
			s.reactor.After(commit.HandoverPatience, s.releaseHeld)
		}
		return false
	default:
		s.reject(c, spec, v.Action, s.refused(s.executing.call, admit.Request, c, spec, args, v.Reason))
	}
	return true
}

// run executes a command that was admitted, and then handles, in this order: its
// effects, the monitors, the accounting, the reply, and pushes that waited for it. The
// commands of a transaction pass here as well, inside EXEC.
func (s *Server) run(c *conn, inv *invocation, v admit.Verdict, spec *command.Spec, args [][]byte, size int) {
	if len(c.heldPushes) > 0 && s.effects.depth == 0 {
		s.effects.pushes.makeWayFor(c, spec)
	}
	began, before, commands := s.executing.began, len(c.out.Buf), c.commands
	again := c.blocked != nil // the command has waited for keys
	s.prepare(c, inv, args, c.db, size)
	whole := s.executing.client == nil
	c.out.Most = s.replyBound(c, spec)
	wrote := c.session.Wrote
	if whole {
		s.executing.saw, s.executing.published = 0, false
	}
	s.execute(c, inv, v, spec)
	c.out.Most = 0
	onlyRead := whole && s.executing.saw != 0 && c.session.Wrote == wrote
	if onlyRead && inv.Waiting != nil && spec.Flags&command.ReadOnly != 0 && s.core.Unconfirmable(s.executing.saw) {
		inv.Waiting = nil // not even the reply to its timeout could leave
		inv.Fail(admit.ErrUnconfirmed)
	}
	if inv.Waiting == forGrowth {
		s.buffers.Cut(&c.out, before)
		c.commands = commands // c keeps its place in line
		s.releasePushes(c)
		return
	}

	if len(s.monitors) > 0 && !again {
		s.feedMonitors(c, spec, args)
	}
	took := s.tookSince(began)
	switch {
	case inv.Waiting != nil:
		s.awaitKeys(c, &inv.Call, spec, took)
	case again:
		w := c.blocked.keys
		s.served(w)
		s.complete(c, inv, spec, took+w.spent, before, whole)
	default:
		s.complete(c, inv, spec, took, before, whole)
	}
	if whole {
		if onlyRead {
			c.noteRead(before)
		}
		s.afterReply(c, spec)
		if s.saver.Running() {
			s.saver.LimitBuffers()
		}
		if s.executing.began-s.clock.Mono >= clockStep {
			s.clock.Update()
		}
	}
}

// clockStep is how old the clock may be when a command begins. After a command that took longer,
// the server reads the clock again.
const clockStep = time.Millisecond

// complete accounts for a command that has replied, and handles the reply.
func (s *Server) complete(c *conn, call *invocation, spec *command.Spec, took time.Duration, before int, whole bool) {
	s.account(c, call, spec, took, before)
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

// account counts a command after its reply, which begins at before. A command that had to wait
// counts once, without the time of the wait.
func (s *Server) account(c *conn, call *invocation, spec *command.Spec, took time.Duration, before int) {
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
		s.note(c, telemetry.Execution{Call: &call.Call, Keys: &call.keys, Spec: spec, Took: took, ReplyBytes: replied})
	}
}

// note adds who has sent a notable command.
func (s *Server) note(c *conn, e telemetry.Execution) {
	scripted := c == &s.scripts.conn
	e.Duplicate, e.Muted = scripted || e.Spec == s.execCommand, c.flags&(flagReplyOff|flagReplySkip|flagPrimary|flagReplica) != 0
	if scripted && s.executing.client != nil {
		c = s.executing.client
	}
	e.Peer, e.Name, e.User = c.peer, c.name, c.user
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
	if t := c.tracker(); t != nil {
		s.observers.Tracking.Release(t)
		if c.blocked == nil || c.blocked.keys == nil { // otherwise the command runs again
			c.cachingUsed(spec)
		}
	}
	if len(s.executing.pushes) > 0 {
		s.releasePushes(c)
	}
}

// cachingUsed ends the effect of CLIENT CACHING: it is for one command, or for one transaction.
func (c *conn) cachingUsed(spec *command.Spec) {
	if !c.has(flagMulti) {
		c.tracker().Answered(spec)
	}
}
