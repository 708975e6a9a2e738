package lostwrites

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/internal/streamwrite"
	"github.com/lockstep-db/lockstep/internal/tailname"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Query selects lost writes.
type Query struct {
	streamwrite.Filter
	// Since and Until bound the period unless they are zero; Until is exclusive. A write of unknown time is in every period.
	Since, Until time.Time
	Limit        int // how many writes the Findings list; all are counted
}

func (q Query) covers(at time.Time) bool {
	if at.IsZero() {
		return true
	}
	tooEarly := !q.Since.IsZero() && at.UnixMilli() < streamclock.TickStart(q.Since.UnixMilli())
	tooLate := !q.Until.IsZero() && !at.Before(q.Until)
	return !tooEarly && !tooLate
}

// Findings are the result of a Search. The fields that control.Findings also has mean the same there.
type Findings struct {
	Files    []string        `json:"files"`  // that were read, oldest first
	Writes   []control.Write `json:"writes"` // the first that match, up to the limit
	Total    int64           `json:"total"`
	Last     time.Time       `json:"last,omitzero"`
	Warnings []string        `json:"warnings,omitempty"`
}

// Search reads files in the order in which they were written, and passes each write that matches to export, which may be nil.
// A write that several instances have saved counts once. Search goes on behind a file that cannot be read, and then
// returns both the findings and an error.
func Search(files []File, q Query, export *Exporter) (Findings, error) {
	s := search{query: q, matcher: streamwrite.NewMatcher(q.Filter), export: export, seenThrough: map[tick]int64{}}
	s.found = Findings{Files: []string{}, Writes: []control.Write{}}
	var withCommands []datedFile
	for _, f := range files {
		if name, isTail := tailname.Parse(f.Name); isTail && !name.Snapshot {
			withCommands = append(withCommands, dated(f, name))
		} else {
			s.warn("%s is a snapshot, because the lost commands were no longer known; its writes are not listed", f)
		}
	}
	slices.SortStableFunc(withCommands, oldestFirst)
	var failures error
	for _, f := range withCommands {
		if err := s.read(f); err != nil {
			failures = errors.Join(failures, fmt.Errorf("read %s: %w", f, err))
		}
	}
	warnings, mistake := q.CheckCommands(s.found.Writes, s.found.Total)
	s.found.Warnings = append(s.found.Warnings, warnings...)
	return s.found, errors.Join(failures, mistake, export.flush())
}

type search struct {
	query   Query
	matcher *streamwrite.Matcher
	export  *Exporter
	found   Findings
	// seenThrough has the offset of the last write that was read behind each timestamp.
	seenThrough map[tick]int64
}

// tick identifies a timestamp in a stream, or with millis 0 the beginning of a tail. After two failovers in a row, both
// former primaries can have saved the same writes, under different replication IDs. Those writes share their tick.
type tick struct {
	shard          string
	offset, millis int64
}

func (s *search) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.found.Warnings, text) {
		s.found.Warnings = append(s.found.Warnings, text)
	}
}

func (s *search) read(f datedFile) error {
	s.found.Files = append(s.found.Files, f.String())
	defer s.export.endFile()
	var cursor streamwrite.Cursor
	now, current := f.begins, tick{shard: f.Shard.Name, offset: f.stream.From}
	return f.visit(func(e entry) error {
		// The file ends where its part of the stream does. Its first command, a SELECT, is no part of the stream.
		offset := f.stream.Through - (f.Bytes - e.end)
		if !e.time.IsZero() {
			now, current = e.time, tick{shard: f.Shard.Name, offset: offset, millis: e.time.UnixMilli()}
		}
		s.export.noteTransaction(e.args[0])
		w, isWrite, err := cursor.Next(e.args, now)
		if isWrite && offset > s.seenThrough[current] {
			s.seenThrough[current] = offset
			s.see(f.File, w.Unwrapped())
		}
		return err
	})
}

func (s *search) see(f File, w streamwrite.Write) {
	if isOfMove(f.Shard, w) {
		s.warn("%s may have commands of a move of slots. Those that can be told from clients' writes are left out; "+
			"check the others before you replay them", f)
		return
	}
	shown, matches := s.matcher.Match(w)
	if !matches || !s.query.covers(w.Time) {
		return
	}
	shown.Shard = f.Shard.Name
	s.found.Total++
	s.found.Last = w.Time
	if len(s.found.Writes) < s.query.Limit {
		s.found.Writes = append(s.found.Writes, shown)
	}
	s.export.write(w)
}

// isOfMove reports whether a move of slots, and no client, may have made a write. That includes the UNLINK of keys that
// have left the shard: replayed, it would delete the keys at their new owner.
func isOfMove(shard Shard, w streamwrite.Write) bool {
	for _, internal := range []string{slots.LedgerCommand, rdb.KeysCommand, rdb.ExtendCommand} {
		if strings.EqualFold(w.Name, internal) {
			return true
		}
	}
	if shard.Name == "" || w.Name != "UNLINK" {
		return false
	}
	return slices.ContainsFunc(w.Args[1:], func(key []byte) bool { return !shard.Slots.Has(slots.Of(key)) })
}

// Print writes the findings for people.
func (f Findings) Print(out io.Writer) {
	for _, w := range f.Writes {
		fmt.Fprintln(out, w)
	}
	if len(f.Files) == 0 {
		fmt.Fprintln(out, "No lost writes are saved as commands.")
		return
	}
	fmt.Fprintf(out, "%d lost writes match in %s.\n", f.Total, strings.Join(f.Files, ", "))
	if f.Total > int64(len(f.Writes)) {
		fmt.Fprintf(out, "The first %d are shown; --limit shows more, and -o commands prints all with their values.\n", len(f.Writes))
	}
}
