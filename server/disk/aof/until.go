package aof

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Before finds the end that the log had at a time. What was written in that millisecond is not part of
// it, so the time of a command leads to the state before it. The primary's timestamps decide, which all
// instances share; where the stream has none, the times at which this server wrote its frames.
func (s *Stored) Before(baseFrom int64, at time.Time) (Moment, error) {
	r := &replay{into: func(Piece) error { return nil }}
	search := &timeSearch{replay: r, at: at}
	r.each = search.frame
	end, err := s.replay(baseFrom, r)
	m := r.moment()
	m.Untimed = end.recalled != nil
	var damage *DamageError
	if search.found != nil && (err == nil || errors.Is(err, errReached) || errors.Is(err, ErrNoTimes) || errors.As(err, &damage)) {
		m, err = *search.found, nil // what lies behind the cut does not matter
	}
	m.AfterBase = search.afterBase
	return m, err
}

type timeSearch struct {
	replay    *replay
	parser    resp.Parser
	at        time.Time
	stampedID string  // the history of the last timestamp; the next primary may send none
	found     *Moment // the best cut so far
	afterBase bool
}

func (s *timeSearch) frame(f Frame) error {
	if f.Written.IsZero() {
		return fmt.Errorf("%s: %w", f.File, ErrNoTimes)
	}
	id := s.replay.end.History.ID
	for i := 0; i < len(f.Commands); {
		_, n, err := s.parser.Next(f.Commands[i:])
		if err != nil || n == 0 {
			n = len(f.Commands) - i // the load reports it
		}
		command := f.Commands[i : i+n]
		if bytes.Equal(command, replication.Ping) {
			s.stampedID = ""
		}
		if millis, ok := streamclock.Parse(command); ok {
			if s.stampedID = id; s.timestamp(f, i, millis) {
				return errReached
			}
		} else if s.found == nil && s.stampedID != id && !f.Written.Before(s.at) {
			s.cutAt(f, i, f.Written)
		}
		i += n
	}
	return nil
}

// timestamp handles the one at byte i of a frame, and reports whether the search is over.
func (s *timeSearch) timestamp(f Frame, i int, millis int64) bool {
	until := s.at.UnixMilli()
	if millis <= until { // so is all before it, however late a replica has written it
		s.found, s.afterBase = nil, true
	}
	if streamclock.TickEnd(millis) > until { // within a tick, the frames' own times tell more
		s.stampedID = ""
	}
	if millis >= until && s.found == nil {
		s.cutAt(f, i, time.UnixMilli(millis))
	}
	return millis >= until
}

// cutAt ends the log before byte i of a frame. The commands before that get a frame of their own.
func (s *timeSearch) cutAt(f Frame, i int, next time.Time) {
	var trailer []byte
	if kept, salt := f.Commands[:i], s.replay.salt; i > 0 {
		line := frame{offset: f.Offset, length: int64(i), time: next.UnixMilli(), sum: crc32.Update(salt, castagnoli, kept)}
		trailer = append(appendFrame(nil, line, salt), kept...)
	}
	f.Commands, f.Offset, f.Written = f.Commands[i:], f.Offset+int64(i), next
	s.found = &Moment{file: f.File, size: f.At, trailer: append(trailer, noBuffer...), Next: f}
}
