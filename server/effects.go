package server

import (
	"strconv"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/resp"
)

// effects turns the changes of commands into bytes of the replication log.
//
// Effects between Begin and End reach a replica as one: a single one stands by
// itself, two or more are enclosed in MULTI and EXEC. When the database changes, a
// SELECT precedes the effect, also within a group, as in Redis from 7.2 on.
type effects struct {
	server *Server
	db     int // the stream's selected database; -1: unknown, select before the next effect
	depth  int
	count  int    // effects since the outermost Begin
	buf    []byte // their bytes
}

// forceSelect puts a SELECT in front of the next effect. A replica that begins at this point of
// the stream needs it.
func (e *effects) forceSelect() { e.db = -1 }

// Begin opens a group; groups nest.
func (e *effects) Begin() { e.depth++ }

// End closes a group and, when it is the outermost, appends it to the log.
func (e *effects) End() {
	e.depth--
	if e.depth > 0 || e.count == 0 {
		return
	}
	if e.server.stopped {
		e.discard()
		return
	}
	if e.count > 1 {
		e.server.appendToLog([]byte("*1\r\n$5\r\nMULTI\r\n"))
		e.server.appendToLog(e.buf)
		e.server.appendToLog([]byte("*1\r\n$4\r\nEXEC\r\n"))
	} else {
		e.server.appendToLog(e.buf)
	}
	e.count, e.buf = 0, e.server.emptyScratch(e.buf)
}

// discard drops the effects of a script that SHUTDOWN NOSAVE has ended in the middle: half of its work
// must reach neither the disk nor replicas. Its client gets no answer, because nothing is left of it.
func (e *effects) discard() {
	e.count, e.buf = 0, nil
	if c := e.server.executing.client; c != nil {
		c.flags |= flagCloseNow
		e.server.wantWrite(c)
	}
}

// Effect takes one effect on a database.
func (e *effects) Effect(db int, args [][]byte) {
	if !e.server.repl.Records() {
		return
	}
	e.count++
	if db != e.db {
		e.buf = appendSelect(e.buf, db)
		e.db = db
	}
	if (e.depth > 0 || e.server.repl.FollowedByOthers()) && command.Newer(args) {
		for words := range command.Tolerated(args) {
			e.buf = resp.AppendCommand(e.buf, words...)
		}
	} else if e.depth == 0 {
		e.buf = resp.StreamCommand(e.buf, e.server.appendToLog, args...)
	} else {
		size := 0
		for _, arg := range args {
			size += len(arg)
		}
		e.buf = resp.AppendCommand(e.server.withRoom(e.buf, size), args...)
	}
	if e.depth == 0 {
		e.server.appendToLog(e.buf)
		e.count, e.buf = 0, e.server.emptyScratch(e.buf)
	}
}

func appendSelect(dst []byte, db int) []byte {
	var scratch [20]byte
	return resp.AppendCommand(dst, []byte("SELECT"), strconv.AppendInt(scratch[:0], int64(db), 10))
}
