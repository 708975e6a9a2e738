package server

import (
	"math"
	"slices"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/reactor"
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

// waiter is a client in WAIT or WAITAOF.
type waiter struct {
	c      *conn
	disk   bool  // WAITAOF: it counts servers that have the stream on disk
	local  int64 // for disk: 1 if this server must be among them, otherwise 0
	want   int64 // replicas
	offset int64 // of the client's last write
	at     int   // its place among the waiters
}

// holding is how many servers have the stream up to a waiter's offset.
type holding struct{ local, replicas int64 }

// holding counts the servers that have what w waits for.
func (s *Server) holding(w *waiter) holding {
	if !w.disk {
		return holding{replicas: s.repl.Holders(w.offset)}
	}
	h := holding{replicas: s.repl.HoldersOnDisk(w.offset)}
	if s.aof.log != nil {
		if synced, has := (aofDisk{s}).Synced(); has && synced >= w.offset {
			h.local = 1
		}
	}
	return h
}

func (w *waiter) satisfied(h holding) bool { return h.local >= w.local && h.replicas >= w.want }

func (w *waiter) reply(h holding) {
	if w.disk {
		w.c.out.Array(2)
		w.c.out.Int(h.local)
	}
	w.c.out.Int(h.replicas)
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
	s.wait(call, &waiter{want: want}, call.Args[2])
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
		s.wait(call, &waiter{disk: true, local: local, want: want}, call.Args[3])
	}
}

// wait answers w as soon as enough servers have the client's last write, and at the latest after
// the timeout.
func (s *Server) wait(call *command.Call, w *waiter, timeout []byte) {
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
	w.c, w.offset = c, writer.writeOffset
	if writer.wroteOld && w.offset == 0 {
		w.reply(holding{}) // no server is known to have its last write, and none will be
		return
	}
	if w.disk && s.aof.log != nil {
		s.aof.log.Await() // before counting, so that no progress is missed
	}
	if have := s.holding(w); w.satisfied(have) || c.has(flagMulti) || call.Scripted {
		w.reply(have)
		return
	}
	w.at, s.repl.waiters = len(s.repl.waiters), append(s.repl.waiters, w)
	var t *reactor.Timer
	if ms > 0 {
		t = s.reactor.After(milliseconds(ms), func() { s.unblock(c, unblockTimeout) })
	}
	s.blockConn(c, "wait", t, func(why unblockReason) { s.waitEnded(w, why) })
	s.repl.wantAcks = true
}

// waitEnded is called when a wait ends too early. That is no error: the client learns how many
// servers have its write.
func (s *Server) waitEnded(w *waiter, why unblockReason) {
	s.forgetWaiter(w)
	switch why {
	case unblockTimeout:
		w.reply(s.holding(w))
	case unblockError:
		w.c.out.Error(unblockedByCommand)
	case unblockDemoted:
		w.c.out.Error(unblockedByDemote)
	}
}

// forgetWaiter gives w's place to the last waiter, because one acknowledgement may end thousands of waits.
func (s *Server) forgetWaiter(w *waiter) {
	all := s.repl.waiters
	last := len(all) - 1
	if w.at > last || all[w.at] != w {
		return // its wait has ended already
	}
	all[last].at = w.at
	all[w.at], all[last] = all[last], nil
	s.repl.waiters = all[:last]
}

// settleWaiters answers the waiters for which enough servers have the stream now.
func (s *Server) settleWaiters() {
	if len(s.repl.waiters) == 0 {
		return
	}
	if s.aof.log != nil {
		s.aof.log.Await() // a client may be waiting in WAITAOF
	}
	for _, w := range slices.Clone(s.repl.waiters) {
		if have := s.holding(w); w.satisfied(have) {
			s.forgetWaiter(w)
			s.answer(w.c, func() { w.reply(have) })
		}
	}
}

// refuseDiskWaiters ends the waits for a log on disk that this server no longer has.
func (s *Server) refuseDiskWaiters() {
	for _, w := range slices.Clone(s.repl.waiters) {
		if w.local > 0 {
			s.forgetWaiter(w)
			s.answer(w.c, func() { w.c.out.Error(string(errWaitAOFOff)) })
		}
	}
}

// forgetWrites is called before a full copy replaces the data. The offsets of clients' writes mean nothing in the
// stream that follows: they would confirm writes that are gone, and hold replies for those of others.
func (s *Server) forgetWrites() {
	if s.aof.log != nil {
		s.dropDiskWaiters()
	}
	for _, c := range s.conns {
		c.wroteOld = c.wroteOld || c.writeOffset > 0
		c.writeOffset, c.seen, c.mark = 0, 0, replyMark{}
	}
}

// dismissWaiters ends the waits at a server that is about to follow another one. As a replica it
// has no replicas that WAIT could count, and a client that waits to pop an element must do so at
// the primary. Clients that only read may stay if the server was a replica before; otherwise they
// came for the primary, and find it by connecting again.
func (s *Server) dismissWaiters(wasReplica bool) {
	s.dismissKeyWaits(wasReplica)
	for _, w := range slices.Clone(s.repl.waiters) {
		s.unblock(w.c, unblockDemoted)
	}
}
