package server

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// outputCheck is lower than every sensible output limit, so that the server need not check the
// limits for short replies.
const outputCheck = 64 << 10

// outputBeforeLogin is the limit for a client that has yet to give its password, whatever the configuration
// says. It holds the errors for a pipeline of 25,000 commands.
const outputBeforeLogin = 1 << 20

// checkOutputLimit disconnects a client that does not read its replies.
func (s *Server) checkOutputLimit(c *conn) {
	waiting := int64(c.waitingMore())
	if c == s.executing.client {
		waiting += int64(len(s.executing.pushes))
	}
	if c.replyIsLate() {
		waiting += int64(len(c.blocked.pushes))
	}
	if waiting == 0 || c.has(flagReplica|flagPrimary|flagClosed) {
		return // what waits for a replica is in the log, which has its own limit
	}
	limit := s.config.OutputLimits[outputClass(c)]
	over := limit.Hard > 0 && waiting >= limit.Hard || c.parser.Unauthenticated && waiting >= outputBeforeLogin
	if limit.Soft > 0 && waiting >= limit.Soft && !c.session.Held() { // the time of a wait is not the client's fault
		if c.softSince == 0 {
			c.softSince = s.clock.Mono
		}
		over = over || s.clock.Mono-c.softSince > config.Seconds(limit.SoftSeconds)
	} else {
		c.softSince = 0
	}
	if !over || c.has(flagCloseNow) {
		return
	}
	s.log.Warningf("Client %s scheduled to be closed ASAP for overcoming of output buffer limits.", s.clientLine(c))
	s.stats.OutputLimits++
	c.flags |= flagCloseNow
	if c == s.executing.client {
		s.executing.pushes = nil // the replies stay for now: its command may refer to places in them
	} else {
		s.buffers.Discard(&c.out)
	}
	s.wantWrite(c)
}

// replyBound is the length of c's buffer at which a command may stop writing its reply, because
// checkOutputLimit will close c afterwards; 0: there is none. Without it one HGETALL of a large hash
// would take several times the hash's memory, for a reply that nobody gets.
//
// Only commands about data have one. Others may change the limit or the client's class, or keep
// their reply for later. A script gets its bound when it returns, because other clients are served
// in the middle of it. Nobody reads the replies to a primary or to the log on disk, except for errors,
// which the bound does not cut.
func (s *Server) replyBound(c *conn, spec *command.Spec) int {
	if spec.Flags&(command.ReadOnly|command.Write) == 0 || spec.Categories&command.CatScripting != 0 {
		return 0
	}
	if c.has(flagPrimary) {
		return 1
	}
	return s.outputBound(c)
}

// outputBound is replyBound for a reply that the server writes now.
func (s *Server) outputBound(c *conn) int {
	hard := s.config.OutputLimits[outputClass(c)].Hard
	if hard <= 0 {
		return 0
	}
	return c.out.Sent() + int(min(max(hard, outputCheck+1), math.MaxInt/2)) // shorter replies are not checked
}

// boundReplies keeps the replies of a running transaction below the client's limit. The server
// will close a client above it; the transaction continues without replies.
func (s *Server) boundReplies(c *conn) {
	if c.waiting() > outputCheck {
		s.checkOutputLimit(c)
		s.buffers.MapBeforeGrowth(&c.out)
	}
	if c.has(flagCloseNow) {
		s.buffers.Discard(&c.out)
	}
}

// outputClass is the class of client-output-buffer-limit.
func outputClass(c *conn) int {
	if c.has(flagReplica) {
		return config.ClassReplica
	}
	if c.Listens() {
		return config.ClassPubSub
	}
	return config.ClassNormal
}
