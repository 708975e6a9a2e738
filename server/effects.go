package server

import (
	"slices"
	"strconv"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// effects turns the changes of commands into bytes of the replication log.
//
// Effects between Begin and End reach a replica as one: a single one stands by
// itself, two or more are enclosed in MULTI and EXEC. When the database changes, a
// SELECT precedes the effect, also within a group, as in Redis from 7.2 on.
type effects struct {
	server       *Server
	db           int // the stream's selected database; -1: unknown, select before the next effect
	dbBefore     int // db at the outermost Begin
	depth        int
	count        int            // effects since the outermost Begin
	flushes      bool           // one of them is a FLUSHALL or FLUSHDB
	effectsPiece                // the last of them
	earlier      []effectsPiece // those before, if the group is large
	tap          func([][]byte) // gets each effect while slots move; otherwise nil
	pushes       heldPushes     // that may tell of these effects
}

// effectsPiece is a part of a group.
type effectsPiece struct {
	buf   []byte      // the bytes of its effects
	loans []resp.Loan // large values among them, which are not in buf
}

// pieceBytes is about how large the pieces of a large group are. One buffer that grew by quarters would leave
// four times its size as garbage, which the process holds until the next collection.
const pieceBytes = 1 << 20

var multiCommand = resp.AppendCommand(nil, []byte("MULTI"))

// forceSelect puts a SELECT in front of the next effect. A replica that begins at this point of
// the stream needs it.
func (e *effects) forceSelect() { e.db = -1 }

// Begin opens a group; groups nest.
func (e *effects) Begin() {
	if e.depth++; e.depth == 1 {
		e.dbBefore = e.db
		e.server.core.BeginGroup()
	}
}

// End closes a group and, when it is the outermost, appends it to the log.
func (e *effects) End() {
	if e.depth--; e.depth > 0 {
		return
	}
	if e.server.core.EndGroup(); e.count == 0 {
		return
	}
	if e.server.stopped {
		e.discard()
		return
	}
	e.server.repl.Stamp(e.flushes)
	if e.count > 1 {
		e.server.appendToLog(multiCommand)
		e.buf = append(e.buf, "*1\r\n$4\r\nEXEC\r\n"...)
	}
	for _, p := range e.earlier {
		p.appendTo(e.server)
	}
	e.appendTo(e.server)
	e.forget()
}

func (p *effectsPiece) appendTo(s *Server) {
	from := 0
	for _, l := range p.loans {
		s.appendToLog(p.buf[from:l.At])
		s.appendToLog(l.Data)
		from = l.At
	}
	s.appendToLog(p.buf[from:])
}

func (p *effectsPiece) empty(s *Server) {
	for _, l := range p.loans {
		s.keyspace.Return(store.LoanID(l.ID))
	}
	p.buf, p.loans = s.buffers.Empty(p.buf), nil
}

// forget empties a group.
func (e *effects) forget() {
	for _, p := range e.earlier {
		p.empty(e.server)
	}
	e.empty(e.server)
	e.count, e.flushes, e.earlier = 0, false, nil
}

// discard drops the effects of a script that SHUTDOWN NOSAVE has ended in the middle: half of its work
// must reach neither the disk nor replicas. Its client gets no answer, because nothing is left of it.
func (e *effects) discard() {
	e.forget()
	if c := e.server.executing.client; c != nil {
		c.flags |= flagCloseNow
		e.server.wantWrite(c)
	}
}

// Effect takes one effect on a database.
func (e *effects) Effect(db int, args [][]byte) {
	if !e.server.repl.Records() {
		e.server.noteBypass()
		return
	}
	if e.tap != nil {
		e.tap(args)
	}
	if db != e.db {
		e.buf = appendSelect(e.buf, db)
		e.db = db
	}
	switch {
	case command.Newer(args) && (e.depth > 0 || e.server.repl.FollowedByOthers() || e.server.config.AppendOnly): // Redis may load the log
		e.Begin() // it may take several commands
		for words := range command.Tolerated(args) {
			e.gather(words)
		}
		e.End()
	case e.depth > 0:
		e.gather(args)
	case link.IsMessage(args[0]):
		e.server.repl.Stamp(false)
		e.buf = resp.StreamCommand(e.buf, e.appendControl, args...)
		e.appendControl(e.buf)
		e.buf = e.server.buffers.Empty(e.buf)
	default:
		flush := aof.Empties(args[0])
		if flush {
			e.server.core.Commit() // it begins a frame of its own, so that a restore to its time has all writes before it
		}
		if flush || !e.server.repl.Stamped(e.server.clock.UnixMilli) {
			e.server.repl.Stamp(flush)
		}
		e.buf = resp.StreamCommand(e.buf, e.server.appendToLog, args...)
		e.server.appendToLog(e.buf)
		e.buf = e.server.buffers.Empty(e.buf)
	}
}

// appendControl is appendToLog for commands that change no data.
func (e *effects) appendControl(p []byte) {
	switch t, c := e.server.core.AppendControl(p), e.server.executing.client; {
	case t == 0 || c == nil:
	case e.server.core.Quorum():
		c.published = t // no failover can take a message back, so the reply need not wait for the replicas
	default:
		c.session.Wrote = t
	}
}

// noteBypass is called for an effect that goes into no stream. It notes those of a writable replica's clients.
func (s *Server) noteBypass() {
	if c := s.executing.client; !s.config.ReplicaReadOnly && !s.config.Managed && s.isReplica() && c != nil && !c.has(flagPrimary) {
		s.core.Bypass()
	}
}

// gather adds an effect to the open group. It borrows values that lie in drafts, so that they are
// copied only once, to the log.
func (e *effects) gather(args [][]byte) {
	s := e.server
	e.count++
	e.flushes = e.flushes || aof.Empties(args[0])
	if size := argumentBytes(args); size < store.LeastDraft || !slices.ContainsFunc(args, s.keyspace.IsDraft) {
		e.makeRoom(size + framing*(len(args)+1))
		e.buf = resp.AppendCommand(e.buf, args...)
		return
	}
	w := resp.Writer{Buf: e.buf, Loans: e.loans, Borrows: true}
	w.Array(len(args))
	for _, arg := range args {
		s.writeArgument(&w, arg)
	}
	e.buf, e.loans = w.Buf, w.Loans
}

// framing is the most that the protocol adds to an argument: $536870912 and two line ends.
const framing = 14

// makeRoom makes room for n more bytes in buf.
func (e *effects) makeRoom(n int) {
	if len(e.buf)+n > cap(e.buf) && len(e.buf) >= pieceBytes/2 {
		e.earlier = append(e.earlier, e.effectsPiece)
		e.effectsPiece, n = effectsPiece{}, max(n, pieceBytes)
	}
	e.buf = e.server.buffers.Grow(e.buf, n)
}

func appendSelect(dst []byte, db int) []byte {
	var scratch [20]byte
	return resp.AppendCommand(dst, []byte("SELECT"), strconv.AppendInt(scratch[:0], int64(db), 10))
}
