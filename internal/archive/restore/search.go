package restore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/preview"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/internal/streamwrite"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Keys selects keys.
type Keys = streamwrite.Keys

// Query selects writes.
type Query struct {
	streamwrite.Filter
	History      string        // empty: all but abandoned branches
	Since, Until *time.Time    // Until is exclusive; nil: the archive's end
	Last         time.Duration // stands in for a nil Since: so long before Until
	Limit        int
	Latest       bool // the limit keeps the last writes instead of the first
	Values       bool // the writes have their arguments
}

// Search reads the log of a period, and returns the writes that match. It goes on behind damage, and warns of it.
func (l Location) Search(ctx context.Context, q Query) (control.Findings, error) {
	search := l.searchArchive
	if l.Set != "" {
		search = l.searchSet
	}
	found, err := search(ctx, q)
	if err != nil {
		return found, err
	}
	warnings, err := q.CheckCommands(found.Writes, found.Total)
	found.Warnings = slices.Concat(found.Warnings, warnings, q.CheckPatterns(found.Writes, found.Total))
	return found, err
}

func (l Location) searchArchive(ctx context.Context, q Query) (control.Findings, error) {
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
	found, err := r.search(ctx, q)
	since := cmp.Or(q.Since, new(found.Searched.To.Add(-q.Last))).UnixMilli()
	others := filter(readers, func(other *reader) bool {
		return other != r && !l.foreign(other) && other.from() < found.Searched.To.UnixMilli() && other.newest().Last().Until() >= since
	})
	if len(others) > 0 {
		found.Warnings = append(found.Warnings, "other archives have writes of this period, and --archive searches them: "+enumerate(others))
	}
	return found, err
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
	s := search{Query: q, reader: r, matcher: streamwrite.NewMatcher(q.Filter), until: ranges[len(ranges)-1].Until()}
	if q.Until != nil {
		s.until = min(s.until, q.Until.UnixMilli())
	}
	s.since = cmp.Or(q.Since, new(time.UnixMilli(s.until).Add(-q.Last))).UnixMilli()
	within := filter(ranges, func(span archive.Range) bool { return span.From() <= s.until && span.Until() >= s.since })
	if len(within) == 0 {
		return control.Findings{}, r.unreachable(ranges, max(s.since, s.until))
	}
	s.found = control.Findings{Archive: r.Name, Writes: []control.Write{}, Searched: control.Range{From: archive.Time(max(s.since, within[0].From())), To: archive.Time(s.until)}}
	s.found.Latest = q.Latest
	for i, span := range within {
		if i > 0 {
			r.warn("the archive has no log between %s and %s", archive.FormatTime(within[i-1].Until()), archive.FormatTime(span.From()))
		}
		if err := s.scanRange(ctx, span); err != nil {
			return control.Findings{}, err
		}
	}
	if q.History == "" {
		s.mentionUnsearched(ranges)
	}
	s.found.Warnings = r.warnings
	return s.found, nil
}

// mentionUnsearched names the histories that have writes in the period, beyond the ranges that were searched.
func (s *search) mentionUnsearched(searched []archive.Range) {
	others := filter(s.histories, func(h archive.History) bool {
		last := h.Last()
		included := slices.ContainsFunc(searched, func(span archive.Range) bool { return span.LastBase() == last.LastBase() && span.End() >= last.End() })
		return h.ID != s.newest().ID && (h.Abandoned || !included) && last.Until() >= s.since && h.Ranges[0].From() <= s.until
	})
	if len(others) > 0 {
		s.warn("other histories have writes that the source lost in a failover or restart, and --history searches them: %s", s.describe(others...))
	}
}

type search struct {
	Query
	*reader
	matcher      *streamwrite.Matcher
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

func (s *search) see(w streamwrite.Write) error {
	if string(w.Args[0]) == slots.LedgerCommand {
		return s.setLedger(string(w.Args[len(w.Args)-1]))
	}
	if at := w.Time.UnixMilli(); at < streamclock.TickStart(s.since) || at >= s.until {
		return nil
	}
	w = w.Unwrapped()
	found, matches := s.matcher.Match(w)
	if !matches || s.movesKeys(w) {
		return nil
	}
	s.found.Count(w.Time, 1)
	if len(s.found.Writes) == s.Limit && !s.Latest {
		return nil
	}
	if s.Values {
		args := w.Args[1:]
		found.Arguments = preview.Arguments(args, s.matcher.FirstKey(w)-1)
	}
	s.found.Writes = append(s.found.Writes, found)
	s.found.Cut(s.Limit)
	return nil
}

// visitWrites parses the plan's log, which begins in database db.
func (p plan) visitWrites(ctx context.Context, db int, visit func(streamwrite.Write) error) error {
	parser := resp.Parser{Limits: resp.DefaultLimits()}
	parser.Limits.MaxBulk = math.MaxInt32
	cursor := streamwrite.Cursor{DB: max(db, 0)}
	return p.copyLog(ctx, func(commands []byte, at time.Time) error {
		for len(commands) > 0 {
			args, n, err := parser.Next(commands)
			if err != nil || len(args) == 0 {
				return fmt.Errorf("parse the log of %s: %w", archive.FormatTime(at.UnixMilli()), cmp.Or(err, io.ErrUnexpectedEOF))
			}
			w, isWrite, err := cursor.Next(args, at)
			if isWrite {
				err = visit(w)
			}
			if err != nil {
				return err
			}
			commands = commands[n:]
		}
		return nil
	})
}
