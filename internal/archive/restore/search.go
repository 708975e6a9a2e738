package restore

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/resp"
)

// shownKeys is how many keys of one write a search returns.
const shownKeys = 8

// Keys selects keys. The zero value selects all.
type Keys struct {
	Patterns []string // as for SCAN; any of them has to match
	DB       *int
}

// InDB reports whether keys of a database can be selected.
func (k Keys) InDB(db int) bool { return k.DB == nil || *k.DB == db }

// Match reports whether a key's name is selected.
func (k Keys) Match(key []byte) bool {
	return len(k.Patterns) == 0 || slices.ContainsFunc(k.Patterns, func(p string) bool { return p == "*" || command.Match([]byte(p), key) })
}

// Query selects writes.
type Query struct {
	Keys
	Commands     []string      // any of them; none: all
	History      string        // empty: all but abandoned branches
	Since, Until *time.Time    // Until is exclusive; nil: the archive's end
	Last         time.Duration // stands in for a nil Since: so long before Until
	Limit        int
}

// Search reads the log of a period, and returns the writes that match. It goes on behind damage, and warns of it.
func (l Location) Search(ctx context.Context, q Query) (control.Findings, error) {
	if l.Set != "" {
		return l.searchSet(ctx, q)
	}
	readers, err := l.readers(ctx)
	if err != nil {
		return control.Findings{}, err
	}
	r, err := l.chooseAt(readers, cmp.Or(q.Until, q.Since))
	if err != nil {
		return control.Findings{}, err
	}
	if set := r.provenance.Set.Name; set != "" {
		r.warn("this is one shard: name the set %s to search all", set)
	}
	return r.search(ctx, q)
}

func (r *reader) search(ctx context.Context, q Query) (control.Findings, error) {
	ranges := r.catalog.Ranges()
	if q.History != "" {
		h, err := r.named(q.History)
		if err != nil {
			return control.Findings{}, err
		}
		ranges = h.Ranges
	}
	s := search{Query: q, reader: r, table: command.NewTable(), until: ranges[len(ranges)-1].Until()}
	if q.Until != nil {
		s.until = min(s.until, q.Until.UnixMilli())
	}
	s.since = cmp.Or(q.Since, new(time.UnixMilli(s.until).Add(-q.Last))).UnixMilli()
	within := filter(ranges, func(span archive.Range) bool { return span.From() <= s.until && span.Until() >= s.since })
	if len(within) == 0 {
		return control.Findings{}, r.unreachable(ranges, max(s.since, s.until))
	}
	s.found = control.Findings{Archive: r.Name, Writes: []control.Write{}, Searched: control.Range{From: archive.Time(max(s.since, within[0].From())), To: archive.Time(s.until)}}
	for i, span := range within {
		if i > 0 {
			r.warn("the archive has no log between %s and %s", archive.FormatTime(within[i-1].Until()), archive.FormatTime(span.From()))
		}
		if err := s.scanRange(ctx, span); err != nil {
			return control.Findings{}, err
		}
	}
	s.found.Warnings = r.warnings
	return s.found, nil
}

type search struct {
	Query
	*reader
	table        *command.Table
	since, until int64
	served       slots.Set // where the scan is
	found        control.Findings
}

// scanRange goes from base to base, because only a base says which database the stream has selected.
func (s *search) scanRange(ctx context.Context, span archive.Range) error {
	for i := slices.Index(span.Bases, baseAt(span, s.since)); i < len(span.Bases); i++ {
		b, limit := span.Bases[i], archive.Mark{Offset: span.End(), Time: s.until}
		if i+1 < len(span.Bases) {
			limit.Offset = span.Bases[i+1].Offset
		}
		if err := s.scanFrom(ctx, span, b, limit); archive.IsDamage(err) {
			s.warn("not all of the log behind the base of %s was searched: %v", archive.FormatTime(b.Time), err)
		} else if err != nil {
			return err
		}
		if b.Time > s.until {
			break
		}
	}
	return nil
}

func (s *search) scanFrom(ctx context.Context, span archive.Range, b archive.Base, limit archive.Mark) error {
	m, err := s.ReadManifest(ctx, b)
	if err == nil {
		err = s.setLedger(m.Ledger)
	}
	if err != nil {
		return err
	}
	exact, hole := s.Expand(ctx, span, b, limit)
	if hole != nil && !archive.IsDamage(hole) {
		return hole
	}
	return cmp.Or(s.planWithin(span, exact, archive.Mark{Offset: exact.End()}).visitWrites(ctx, m.DB, s.see), hole)
}

func (s *search) see(w write) error {
	if string(w.args[0]) == slots.LedgerCommand {
		return s.setLedger(string(w.args[len(w.args)-1]))
	}
	if at := w.time.UnixMilli(); at < streamclock.TickStart(s.since) || at >= s.until {
		return nil
	}
	keys, matches := s.match(w)
	if !matches || s.movesKeys(w) {
		return nil
	}
	s.found.Total++
	if s.found.Last = w.time; len(s.found.Writes) < s.Limit {
		s.found.Writes = append(s.found.Writes, control.Write{Time: w.time, DB: w.db, Command: printable([]byte(w.name)), Keys: keys})
	}
	return nil
}

// match takes a command that affects a whole database for one that matches every pattern.
func (s *search) match(w write) (keys []string, _ bool) {
	switch {
	case len(s.Commands) > 0 && !slices.ContainsFunc(s.Commands, func(name string) bool { return strings.EqualFold(name, w.name) }):
		return nil, false
	case w.name == "FLUSHALL", w.name == "SWAPDB":
		return nil, true
	case w.name == "FLUSHDB", !s.InDB(w.db):
		return nil, s.InDB(w.db)
	}
	if spec, err := s.table.Lookup(w.args); err == nil {
		for _, ref := range spec.KeyRefs(w.args) {
			if key := w.args[ref.Index]; len(keys) < shownKeys && s.Match(key) {
				keys = append(keys, printable(key))
			}
		}
	}
	return keys, len(keys) > 0 || len(s.Patterns) == 0
}

// printable keeps a key from being taken for two, or for a terminal's control sequence.
func printable(word []byte) string {
	if quoted := strconv.Quote(string(word)); len(word) == 0 || len(quoted) != len(word)+2 || bytes.ContainsRune(word, ' ') {
		return quoted
	}
	return string(word)
}

// write is a command of the log that may change data.
type write struct {
	time time.Time
	db   int
	name string   // in upper case
	args [][]byte // valid during the visit
}

// visitWrites parses the plan's log, which begins in database db.
func (p plan) visitWrites(ctx context.Context, db int, visit func(write) error) error {
	parser := resp.Parser{Limits: resp.DefaultLimits()}
	parser.Limits.MaxBulk = math.MaxInt32
	db = max(db, 0)
	return p.copyLog(ctx, func(commands []byte, at time.Time) error {
		for len(commands) > 0 {
			args, n, err := parser.Next(commands)
			if err != nil || len(args) == 0 {
				return fmt.Errorf("parse the log of %s: %w", archive.FormatTime(at.UnixMilli()), cmp.Or(err, io.ErrUnexpectedEOF))
			}
			switch name := strings.ToUpper(string(args[0])); name {
			case "SELECT":
				db, err = strconv.Atoi(string(args[len(args)-1]))
			case "PING", "REPLCONF", "MULTI", "EXEC", "PUBLISH", "SPUBLISH":
			default:
				err = visit(write{at, db, name, args})
			}
			if err != nil {
				return err
			}
			commands = commands[n:]
		}
		return nil
	})
}
