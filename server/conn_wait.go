package server

import (
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// blocking is why a connection waits, and how to end the wait.
type blocking struct {
	kind    string         // for CLIENT LIST and messages, e.g. "wait"
	timer   *reactor.Timer // the time-out, or nil
	keys    *keyWait       // when it waits for keys
	acks    *waiter        // when it is in WAIT or WAITAOF
	bytes   int            // what the wait keeps of the request, for maxmemory-clients
	unblock func(reason unblockReason)
	late    bool   // the request has been executed, so pushes belong behind its reply
	pushes  []byte // they wait here
}

// forWork reports whether the server is at work on the command, outside the reactor. b may be nil.
func (b *blocking) forWork() bool {
	return b != nil && (b.kind == waitsForFile || b.kind == waitsForMigration)
}

// unblockReason says what ended a wait.
type unblockReason uint8

const (
	unblockTimeout unblockReason = iota // CLIENT UNBLOCK id TIMEOUT, or the time is over
	unblockError                        // CLIENT UNBLOCK id ERROR
	unblockClosed                       // the connection is being closed: reply nothing
	unblockDemoted                      // the server's role has changed
)

// resume continues with the requests that arrived while the connection had to wait.
func (s *Server) resume(c *conn) {
	if !c.has(flagClosed|flagCloseAfterReply|flagCloseNow) && len(c.in) > 0 {
		s.consume(c, c.in, true)
	}
	if c.Encrypted() && !c.has(flagPassed) {
		s.noticeEndOfTLS(c)
	}
}

// blockConn makes c wait: nothing more of what it sends is executed until
// unblock. fn is called exactly once, with the reason, when the wait ends from
// outside (time-out, CLIENT UNBLOCK, close), and may append a reply; otherwise
// answer ends the wait.
func (s *Server) blockConn(c *conn, kind string, t *reactor.Timer, fn func(unblockReason)) {
	s.block(c, &blocking{kind: kind, timer: t, unblock: fn})
}

func (s *Server) block(c *conn, b *blocking) {
	c.blocked = b
	s.stats.Blocked++
}

// unblock ends c's wait for the given reason.
func (s *Server) unblock(c *conn, why unblockReason) {
	b := c.blocked
	if b == nil {
		return
	}
	c.blocked = nil
	b.timer.Stop()
	s.stats.Blocked--
	before := len(c.out.Buf)
	b.unblock(why)
	if why != unblockClosed {
		s.sendReply(c, before)
		s.afterWait(c, b)
		s.resumeLater(c)
	}
}

// answer ends c's wait with the reply to its command.
func (s *Server) answer(c *conn, reply func()) {
	b, before := c.blocked, len(c.out.Buf)
	reply()
	s.unblocked(c)
	s.sendReply(c, before)
	s.afterWait(c, b)
}

// afterWait goes on with what had to wait for the reply to c's command.
func (s *Server) afterWait(c *conn, b *blocking) {
	if !b.forWork() {
		return
	}
	c.out.Raw(b.pushes)
	s.pushed(c)
	if c.flags&(flagReadStopped|flagCloseAfterReply) == flagReadStopped {
		s.readOn(c) // see throttled
	}
}

// answerOutcome is answer for a command that replies OK, or with an error unless failure is "".
func (s *Server) answerOutcome(c *conn, failure command.ReplyError) {
	s.answer(c, func() { s.replyOutcome(c, failure) })
}

func (s *Server) replyOutcome(c *conn, failure command.ReplyError) {
	if failure == "" {
		c.out.OK()
		return
	}
	before := len(c.out.Buf)
	c.out.Error(string(failure))
	s.stats.CountError(c.out.Buf[before:], false)
}

// unblocked ends c's wait because what it waited for has happened. The caller appends the reply, and
// calls sendReply.
func (s *Server) unblocked(c *conn) {
	if b := c.blocked; b != nil {
		c.blocked = nil
		b.timer.Stop()
		s.stats.Blocked--
		s.wantWrite(c)
		s.resumeLater(c)
	}
}

// resumeLater executes the requests that c has sent while it waited, at the end of this turn of
// the loop, after those of all other clients.
func (s *Server) resumeLater(c *conn) {
	c.lastUsed = s.clock.Mono
	s.resuming = append(s.resuming, c)
}

// resumeWaiting executes them. Clients that these requests unblock wait for the next turn, and so
// do the rest when these have taken long, or have written much for the replicas.
func (s *Server) resumeWaiting() {
	n := len(s.resuming)
	if n == 0 || s.executing.client != nil {
		return
	}
	began := s.clock.Mono
	for i, c := range s.resuming[:n] {
		place := c.inLine.number
		s.resume(c)
		if c.has(flagPaused) && c.inLine.number == place {
			continue // it has run nothing, and those behind it must not overtake it in the next turn
		}
		if s.clientsHadTheirTime(began) || s.feedingIsDue() {
			n = i + 1
			break
		}
	}
	rest := copy(s.resuming, s.resuming[n:])
	clear(s.resuming[rest:])
	if s.resuming = s.resuming[:rest]; rest > 0 {
		s.reactor.Again()
	}
}
