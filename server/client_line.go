package server

import (
	"github.com/lockstep-db/lockstep/server/client/pubsub"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// clientLine describes a connection as CLIENT LIST does.
func (s *Server) clientLine(c *conn) string { return string(s.appendClientLine(nil, c)) }

// clientLineBytes is the length of a usual line, rounded up.
const clientLineBytes = 400

func (s *Server) appendClientLine(b []byte, c *conn) []byte {
	multi := -1
	if c.has(flagMulti) {
		multi = len(c.tx.queue)
	}
	fd := c.FD
	if p := s.repl.primary; p != nil && p.c == c {
		fd = p.socket.FD
	}
	b = telemetry.AppendInt(append(b, "id="...), c.id)
	b = append(append(b, " addr="...), c.peer...)
	b = append(append(b, " laddr="...), c.localAddress()...)
	b = telemetry.AppendInt(append(b, " fd="...), fd)
	b = append(append(b, " name="...), c.name...)
	b = telemetry.AppendInt(append(b, " age="...), seconds(s.clock.Mono-c.created))
	b = telemetry.AppendInt(append(b, " idle="...), seconds(s.idle(c)))
	b = append(append(b, " flags="...), clientFlags(c)...)
	b = append(append(b, " capa="...), clientCapabilities(c)...)
	b = telemetry.AppendInt(append(b, " db="...), c.db)
	b = telemetry.AppendInt(append(b, " sub="...), c.subs.Count(pubsub.Channel))
	b = telemetry.AppendInt(append(b, " psub="...), c.subs.Count(pubsub.Pattern))
	b = telemetry.AppendInt(append(b, " ssub="...), c.subs.Count(pubsub.Shard))
	b = telemetry.AppendInt(append(b, " multi="...), multi)
	b = telemetry.AppendInt(append(b, " watch="...), c.watches.Len())
	b = s.appendClientMemory(b, c)
	b = append(append(b, " events="...), s.eventLetters(fd, c)...)
	b = append(append(b, " cmd="...), lastCommand(c)...)
	b = append(append(b, " user="...), c.user.Name()...)
	b = telemetry.AppendInt(append(b, " redir="...), c.tracker().Redirection())
	b = telemetry.AppendInt(append(b, " resp="...), max(c.out.Proto, 2))
	b = append(append(b, " lib-name="...), c.libName...)
	b = append(append(b, " lib-ver="...), c.libVer...)
	b = telemetry.AppendInt(append(b, " io-thread="...), 0)
	b = telemetry.AppendInt(append(b, " tot-net-in="...), c.netInput)
	b = telemetry.AppendInt(append(b, " tot-net-out="...), c.netOutput)
	return telemetry.AppendInt(append(b, " tot-cmds="...), c.commands)
}

// appendClientMemory appends the part of the line that is about buffers.
func (s *Server) appendClientMemory(b []byte, c *conn) []byte {
	queued := 0
	if c.has(flagMulti) {
		queued = c.tx.bytes
	}
	queries, room := len(c.in), cap(c.in)-len(c.in)
	taken, arguments := c.parser.Taken()
	queries += c.arriving.have - min(taken, queries)
	if c == s.executing.client {
		arguments += argumentBytes(s.executing.call.Args)
	}
	if c == s.executing.client && c.reading > queries {
		queries, room = c.reading, readChunk-c.reading
	}
	more := c.waitingMore()
	b = telemetry.AppendInt(append(b, " qbuf="...), queries)
	b = telemetry.AppendInt(append(b, " qbuf-free="...), max(0, room))
	b = telemetry.AppendInt(append(b, " argv-mem="...), arguments)
	b = telemetry.AppendInt(append(b, " multi-mem="...), queued)
	b = telemetry.AppendInt(append(b, " rbs="...), c.out.Size())
	b = telemetry.AppendInt(append(b, " rbp="...), c.out.Size())
	b = telemetry.AppendInt(append(b, " obl="...), c.waiting()-more)
	b = telemetry.AppendInt(append(b, " oll="...), (more+firstReplies-1)/firstReplies)
	b = telemetry.AppendInt(append(b, " omem="...), more)
	return telemetry.AppendInt(append(b, " tot-mem="...), c.memory())
}

const (
	// connOverhead is what a connection costs without its buffers, roughly.
	connOverhead = 700
	// tlsOverhead is the additional cost of encryption, measured with 2,000
	// connections with client certificates.
	tlsOverhead = 28 << 10
)

// memory is what the connection occupies, in bytes.
func (c *conn) memory() int {
	n := connOverhead + cap(c.in) + c.requestMemory() + c.subs.Bytes() + c.watches.Bytes() + c.tracker().Bytes() + len(c.name) + len(c.libName) + len(c.libVer)
	if c.Encrypted() {
		n += tlsOverhead
	}
	if c.blocked != nil {
		n += cap(c.blocked.pushes)
	}
	return n + c.replyMemory()
}

// requestMemory is what requests occupy outside c.in: the one that is arriving, the one that is blocked,
// and those of an open transaction.
func (c *conn) requestMemory() int {
	n := c.arriving.have + c.parser.Memory()
	if c.tx != nil {
		n += c.tx.bytes
	}
	if c.blocked != nil {
		n += c.blocked.bytes
	}
	return n
}

// memoryBesideReplies is the memory of a connection without the replies that wait for the client.
func (c *conn) memoryBesideReplies() int { return c.memory() - c.replyMemory() }

// replyMemory is the part of memory that holds replies and messages.
func (c *conn) replyMemory() int { return c.out.Size() + c.out.LoanList() + c.Pending() + c.out.Kept }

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
		{c.Listens(), 'P'}, {c.has(flagMulti), 'x'}, {c.blocked != nil || c.has(flagPaused), 'b'},
		{c.tracker() != nil, 't'}, {c.tracker().Broken(), 'R'}, {c.tracker().Broadcasts(), 'B'},
		{c.watches.Dirty(), 'd'}, {c.has(flagCloseAfterReply), 'c'}, {c.has(flagCloseNow), 'A'}, {c.has(flagUnix), 'U'},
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
	case c.Listens():
		return "pubsub"
	}
	return "normal"
}
