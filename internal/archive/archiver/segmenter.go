package archiver

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

const (
	// idleIntervals is how many intervals heartbeats alone wait for their upload.
	// They prove that nothing was written, so that a time in an idle period can be restored.
	idleIntervals = 12
	// flushDelay is the most that a flush waits: somebody is about to look for it. A move waits for a ledger.
	flushDelay = time.Second
)

// upload is a segment on its way to the store.
type upload struct {
	segment   archive.Segment
	index     archive.Index
	ledgers   []archive.LedgerRecord
	stream    []byte
	lastWrite int64 // the time of its last write; 0: it has none
}

// segmenter cuts the stream of one connection into segments. It does no I/O.
type segmenter struct {
	timeline *archive.Timeline
	interval time.Duration
	scanner  scanner

	buffer []byte       // received, and in no segment yet
	from   int64        // the offset of buffer; behind whole within a large unit
	whole  archive.Mark // the end of the last unit, and the time there
	// writesEnd is an offset behind which no unit has changed data.
	writesEnd int64
	// clocked: the primary sends timestamps. Otherwise arrival times stand in for them.
	clocked bool

	index     archive.Index
	ledgers   []archive.LedgerRecord
	lastWrite int64
	due       time.Time // of the next segment; zero while no unit waits
}

// space is where the next bytes are to be read to.
func (s *segmenter) space() []byte { return s.buffer[len(s.buffer):cap(s.buffer)] }

// received takes n bytes that were read into space.
func (s *segmenter) received(n int, now time.Time) error {
	at, wait := len(s.buffer), idleIntervals*s.interval
	s.buffer = s.buffer[:at+n]
	for at < len(s.buffer) {
		used, u, complete, err := s.scanner.scan(s.buffer[at:])
		if err != nil {
			return fmt.Errorf("parse the stream behind offset %d: %w", s.whole.Offset, err)
		}
		if at += used; complete {
			s.note(u, now.UnixMilli())
			if u.ledger {
				s.noteLedger(at)
			}
			s.whole.Offset = s.from + int64(at)
			if u.changesData {
				s.writesEnd = s.whole.Offset
			}
		}
	}
	if len(s.index.Flushes) > 0 || len(s.ledgers) > 0 {
		wait = min(s.interval, flushDelay)
	} else if s.lastWrite != 0 {
		wait = s.interval
	}
	if due := now.Add(wait); s.hasUnits() && (s.due.IsZero() || due.Before(s.due)) {
		s.due = due
	}
	return nil
}

// note indexes the unit that begins at whole.
func (s *segmenter) note(u unit, now int64) {
	s.clocked = u.timestamp != 0 || s.clocked && !u.ping
	if !s.clocked && (u.writes || u.ping) {
		if next := streamclock.Next(s.whole.Time, now, u.flush != "" || u.unsupported != "" && s.index.Unsupported == nil); next != s.whole.Time {
			u.timestamp = next
		}
	}
	if u.timestamp != 0 {
		s.whole.Time = u.timestamp
		s.index.Marks = append(s.index.Marks, s.whole)
	}
	if u.flush != "" {
		s.index.Flushes = append(s.index.Flushes, archive.Event{Mark: s.whole, Command: u.flush})
	}
	if u.unsupported != "" && s.index.Unsupported == nil {
		s.index.Unsupported = &archive.Event{Mark: s.whole, Command: u.unsupported}
	}
	if u.writes {
		s.lastWrite = max(s.whole.Time, 1)
	}
}

// noteLedger indexes the ledger that ends at this byte of the buffer. It stands outside transactions, and is far
// smaller than the buffer, so all of it is there.
func (s *segmenter) noteLedger(end int) {
	var parser resp.Parser
	if args, _, err := parser.Next(s.buffer[max(0, s.whole.Offset-s.from):end]); err == nil && len(args) == 2 {
		s.ledgers = append(s.ledgers, archive.LedgerRecord{End: s.from + int64(end), Text: string(args[1])})
	}
}

func (s *segmenter) hasUnits() bool { return s.whole.Offset > s.from }

func (s *segmenter) ready(now time.Time) bool {
	return len(s.space()) == 0 || s.hasUnits() && !now.Before(s.due)
}

// cut makes a segment of the whole units, or of the part of a unit that fills the buffer.
func (s *segmenter) cut() upload {
	segment := archive.Segment{Timeline: s.timeline, From: s.from, To: s.whole.Offset, Time: s.whole.Time, Flush: len(s.index.Flushes) > 0}
	if s.hasUnits() {
		s.index.IdleBytes = segment.To - s.writesEnd
	} else {
		segment.To, segment.Open = s.from+int64(len(s.buffer)), true
	}
	n := segment.To - segment.From
	u := upload{segment: segment, index: s.index, ledgers: s.ledgers, stream: append([]byte(nil), s.buffer[:n]...), lastWrite: s.lastWrite}
	s.buffer = s.buffer[:copy(s.buffer, s.buffer[n:])]
	s.from, s.index, s.ledgers, s.lastWrite, s.due = segment.To, archive.Index{}, nil, 0, time.Time{}
	return u
}
