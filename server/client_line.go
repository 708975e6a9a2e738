package server

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/server/reactor"
)

// clientLine describes a connection as CLIENT LIST does.
func (s *Server) clientLine(c *conn) string {
	multi, multiMem := -1, 0
	if c.has(flagMulti) {
		multi = len(c.tx.queue)
		multiMem = c.tx.bytes
	}
	fd := c.fd
	if p := s.repl.primary; p != nil && p.c == c {
		fd = p.socket.fd
	}
	var b strings.Builder
	fmt.Fprintf(&b, "id=%d addr=%s laddr=%s fd=%d name=%s age=%d idle=%d flags=%s capa=%s db=%d",
		c.id, c.peer, c.localAddress(), fd, c.name, seconds(s.clock.Mono-c.created), seconds(s.idle(c)), clientFlags(c), clientCapabilities(c), c.db)
	fmt.Fprintf(&b, " sub=%d psub=%d ssub=%d multi=%d watch=%d",
		c.subscribed(topicChannel), c.subscribed(topicPattern), c.subscribed(topicShard), multi, len(c.watches))
	queries, room := len(c.in), cap(c.in)-len(c.in)
	taken, arguments := c.parser.Taken()
	queries += c.arriving.have - min(taken, queries)
	if c == s.executing.client && c.reading > queries {
		queries, room = c.reading, readChunk-c.reading
	}
	fmt.Fprintf(&b, " qbuf=%d qbuf-free=%d argv-mem=%d multi-mem=%d rbs=%d rbp=%d obl=%d oll=%d omem=%d tot-mem=%d",
		queries, max(0, room), s.argumentBytes(c)+arguments, multiMem, cap(c.out.Buf), cap(c.out.Buf),
		c.waiting()-c.waitingMore(), (c.waitingMore()+firstReplies-1)/firstReplies, c.waitingMore(), c.memory())
	fmt.Fprintf(&b, " events=%s cmd=%s user=%s redir=%d resp=%d", s.eventLetters(fd, c), lastCommand(c), c.user.Name(), c.redirection(), max(c.out.Proto, 2))
	fmt.Fprintf(&b, " lib-name=%s lib-ver=%s io-thread=0 tot-net-in=%d tot-net-out=%d tot-cmds=%d", c.libName, c.libVer, c.netInput, c.netOutput, c.commands)
	return b.String()
}

// argumentBytes is the length of the arguments of the command that is being
// executed for c.
func (s *Server) argumentBytes(c *conn) int {
	n := 0
	if c == s.executing.client {
		for _, arg := range s.executing.call.Args {
			n += len(arg)
		}
	}
	return n
}

const (
	// connOverhead is what a connection costs without its buffers, roughly.
	connOverhead = 700
	// tlsOverhead is the additional cost of encryption, measured with 2,000
	// connections with client certificates.
	tlsOverhead = 28 << 10
	// interestOverhead is roughly what a subscription, a prefix or a watched key
	// costs besides its name.
	interestOverhead = 100
)

// memory is what the connection occupies, in bytes.
func (c *conn) memory() int { return c.memoryBesideReplies() + c.replyMemory() }

// memoryBesideReplies is the memory of a connection without the replies that wait for the client.
func (c *conn) memoryBesideReplies() int {
	n := connOverhead + cap(c.in) + c.arriving.have + c.interests
	if c.tx != nil {
		n += c.tx.bytes
	}
	if c.tls != nil {
		n += tlsOverhead
	}
	return n
}

// replyMemory is the part of memory that holds replies and messages.
func (c *conn) replyMemory() int { return cap(c.out.Buf) + c.tls.pending() + c.kept }

func lastCommand(c *conn) string {
	if c.lastCmd == nil {
		return "NULL"
	}
	return c.lastCmd.FullName()
}

func (s *Server) eventLetters(fd int, c *conn) string {
	switch {
	case c.has(flagReadStopped) || fd < 0:
		return ""
	case s.reactor.Interest(fd)&reactor.Writable != 0:
		return "rw"
	}
	return "r"
}

// All letters that flags and capa can have, here or in Valkey.
const (
	allClientFlags        = "ABEIMNOPRSTUbcdeirtux"
	allClientCapabilities = "r"
)

// clientFlags returns a letter for each special state of a connection, and N for none.
func clientFlags(c *conn) string {
	var b []byte
	for _, f := range []struct {
		on     bool
		letter byte
	}{
		{c.has(flagMonitor), 'O'}, {c.has(flagReplica) && !c.has(flagMonitor), 'S'}, {c.has(flagPrimary), 'M'},
		{c.listens(), 'P'}, {c.has(flagMulti), 'x'}, {c.blocked != nil || c.has(flagPaused), 'b'},
		{c.tracking != nil, 't'}, {c.tracking != nil && c.tracking.broken, 'R'}, {c.tracking != nil && c.tracking.broadcast, 'B'},
		{c.has(flagDirtyCAS), 'd'}, {c.has(flagCloseAfterReply), 'c'}, {c.has(flagCloseNow), 'A'}, {c.has(flagUnix), 'U'},
		{c.has(flagReadonly), 'r'}, {c.has(flagNoEvict), 'e'}, {c.has(flagNoTouch), 'T'}, {c.has(flagImporting), 'I'},
	} {
		if f.on {
			b = append(b, f.letter)
		}
	}
	if len(b) == 0 {
		return "N"
	}
	return string(b)
}

// clientCapabilities are those that it has announced by CLIENT CAPA, a letter each.
func clientCapabilities(c *conn) string {
	if c.has(flagRedirect) {
		return "r"
	}
	return ""
}

// clientType is what CLIENT LIST and KILL call a type.
func clientType(c *conn) string {
	switch {
	case c.has(flagPrimary):
		return "master"
	case c.has(flagReplica):
		return "replica"
	case c.listens():
		return "pubsub"
	}
	return "normal"
}
