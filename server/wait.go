package server

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// Refusals of WAIT, as Redis spells them.
const (
	errWaitOnReplica   command.ReplyError = "ERR WAIT cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated."
	errWaitTimeout     command.ReplyError = "ERR timeout is negative"
	errWaitNotInteger  command.ReplyError = "ERR timeout is not an integer or out of range"
	errWaitTooLong     command.ReplyError = "ERR timeout is out of range"
	errWaitAOFReplica  command.ReplyError = "ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated."
	errWaitAOFOff      command.ReplyError = "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."
	errWaitLocal       command.ReplyError = "ERR value is out of range, value must between 0 and 1"
	errWaitPositive    command.ReplyError = "ERR value is out of range, must be positive"
	unblockedByDemote                     = "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"
	unblockedByCommand                    = "UNBLOCKED client unblocked via CLIENT UNBLOCK"
)

// waiter is what a client in WAIT or WAITAOF waits for.
type waiter struct {
	ticket commit.Ticket // of its last write
	need   commit.Need
}

// replyHolders tells c how many servers have the write.
func (s *Server) replyHolders(c *conn, w *waiter) {
	if w.need.OnDisk {
		c.out.Array(2)
		c.out.Int(int64(flag(s.core.Synced(w.ticket))))
	}
	c.out.Int(s.core.Holders(w.ticket, w.need.OnDisk))
}

func (s *Server) cmdWait(call *command.Call) {
	if s.isReplica() || s.leaderless() {
		call.Fail(errWaitOnReplica)
		return
	}
	want, ok := parseInt(call.Args[1])
	if !ok {
		call.Fail(errNotInteger)
		return
	}
	s.wait(call, commit.Need{Replicas: want}, call.Args[2])
}

func (s *Server) cmdWaitAOF(call *command.Call) {
	local, ok := parseInt(call.Args[1])
	if !ok || local < 0 || local > 1 {
		call.Fail(errWaitLocal)
		return
	}
	want, ok := parseInt(call.Args[2])
	switch {
	case !ok || want < 0:
		call.Fail(errWaitPositive)
	case s.isReplica() || s.leaderless():
		call.Fail(errWaitAOFReplica)
	case local > 0 && !s.config.AppendOnly:
		call.Fail(errWaitAOFOff)
	default:
		s.wait(call, commit.Need{Replicas: want, OnDisk: true, LocalSync: local > 0}, call.Args[3])
	}
}

// wait answers as soon as enough servers have the client's last write, and at the latest after
// the timeout.
func (s *Server) wait(call *command.Call, need commit.Need, timeout []byte) {
	ms, ok := parseInt(timeout)
	switch {
	case !ok:
		call.Fail(errWaitNotInteger)
		return
	case ms > math.MaxInt64-s.clock.UnixMilli:
		call.Fail(errWaitTooLong)
		return
	case ms < 0:
		call.Fail(errWaitTimeout)
		return
	}
	c := session(call)
	writer := c
	if call.Scripted && s.executing.client != nil {
		writer = s.executing.client // the client that called the script
	}
	w := &waiter{max(writer.session.Wrote, writer.published), need}
	if s.core.Check(w.ticket, need) != commit.Wait || c.has(flagMulti) || call.Scripted {
		s.replyHolders(c, w)
		return
	}
	var t *reactor.Timer
	if ms > 0 {
		t = s.reactor.After(milliseconds(ms), func() { s.unblock(c, unblockTimeout) })
	}
	s.block(c, &blocking{kind: "wait", timer: t, acks: w, unblock: func(why unblockReason) { s.waitEnded(c, w, why) }})
	s.core.Watch(c.asSession(), w.ticket, need)
}

// waitEnded is called when a wait ends too early. That is no error: the client learns how many
// servers have its write.
func (s *Server) waitEnded(c *conn, w *waiter, why unblockReason) {
	s.core.Unwatch(&c.session)
	switch why {
	case unblockTimeout:
		s.replyHolders(c, w)
	case unblockError:
		c.out.Error(unblockedByCommand)
	case unblockDemoted:
		c.out.Error(unblockedByDemote)
	}
}

// endWait answers a client whose watch the core has ended.
func (s *Server) endWait(c *conn) {
	if c.has(flagClosed) {
		return
	}
	w := c.blocked.acks
	s.answer(c, func() {
		if w.need.LocalSync && !s.core.AppendOnly() {
			c.out.Error(string(errWaitAOFOff))
			return
		}
		s.replyHolders(c, w)
	})
	if len(c.in) > 0 {
		s.reactor.Again() // for its next requests
	}
}

// dismissWaiters ends the waits at a server that is about to follow another one. As a replica it
// has no replicas that WAIT could count, and a client that waits to pop an element must do so at
// the primary. Clients that only read may stay if the server was a replica before; otherwise they
// came for the primary, and find it by connecting again.
func (s *Server) dismissWaiters(wasReplica bool) {
	s.dismissKeyWaits(wasReplica)
	for _, session := range s.core.Watchers() {
		s.unblock(clientOf(session), unblockDemoted)
	}
}
