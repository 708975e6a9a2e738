package live

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A tail is of use only if it begins with a whole command, and names the database of that. The stream tells
// neither when it is read from any byte on. So the server reads from an earlier place where it knows both: the
// beginning of a file of the log, or a mark in the memory.

// streamMark is a place between two commands of the stream.
type streamMark struct {
	offset int64
	db     int // that is selected there
}

// markStep is how many bytes of the stream lie between two marks, unless the backlog is small. A tail that the
// memory does not hold whole loses about as many more.
const markStep = 64 << 10

// MarkStream notes that the stream has selected db at its present end, and forgets the marks that it has left.
func (l *Log) MarkStream(db int) {
	log, marks := l.node.Log(), l.marks
	if !l.host.Config().Managed || log == nil {
		return
	}
	for len(marks) > 0 && marks[0].offset < log.First()-1 {
		marks = marks[1:]
	}
	for len(marks) > 0 && marks[len(marks)-1].offset >= log.End() { // a full copy may lead to a lower offset
		marks = marks[:len(marks)-1]
	}
	l.marks = append(marks, streamMark{log.End(), max(0, db)}) // after -1 the next write selects one
}

// MarkIsDue reports whether the stream has grown by a step since the last mark.
func (l *Log) MarkIsDue() bool {
	marks := l.marks
	return l.host.Config().Managed && (len(marks) == 0 || l.node.Offset()-marks[len(marks)-1].offset >= min(markStep, l.host.Config().ReplBacklogSize/16))
}

// tailDatabase returns the database in which the Bytes of a tail begin. If no mark in the memory precedes them, it has the
// tail read from the disk instead, or begin at the next mark.
func (l *Log) tailDatabase(t *link.Tail) (db int) {
	log, marks := l.node.Log(), l.marks
	for _, m := range slices.Backward(marks) {
		if m.offset < t.From && log.Has(m.offset+1) {
			before, _ := log.Copy(m.offset+1, t.From-1) // the bounds are the log's
			return selectedAfter(m.db, before)
		}
	}
	if first := l.First(); first > 0 && first <= t.From {
		t.Bytes, t.OnDisk = nil, true
		return 0
	}
	i := slices.IndexFunc(marks, func(m streamMark) bool { return m.offset >= t.From && m.offset < t.Through })
	if i < 0 {
		l.logger.Warningf(unsavedBytes, t.From, t.Through)
		t.Bytes = nil
		return 0
	}
	l.logger.Warningf(unsavedBytes, t.From, marks[i].offset)
	skipped := marks[i].offset - t.From + 1
	t.From, t.Unsaved, t.Bytes = t.From+skipped, t.Unsaved+skipped, t.Bytes[skipped:]
	return marks[i].db
}

const unsavedBytes = "Bytes %d to %d, which this instance has written and its new primary may lack, are not saved as commands: the memory has lost where they begin"

// selectedAfter returns the database that is selected behind whole commands, if db was before them.
func selectedAfter(db int, commands []byte) int {
	var parser resp.Parser
	for {
		args, n, err := parser.Next(commands)
		if err != nil || n == 0 {
			return db
		}
		if len(args) == 2 && bytes.EqualFold(args[0], []byte("select")) {
			db, _ = strconv.Atoi(string(args[1])) // the server has executed it
		}
		commands = commands[n:]
	}
}
