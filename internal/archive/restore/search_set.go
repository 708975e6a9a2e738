package restore

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamwrite"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// searchSet merges the findings of all shards that the set had in the period.
func (l Location) searchSet(ctx context.Context, q Query) (control.Findings, error) {
	if q.History != "" {
		return control.Findings{}, errOneShardsTarget
	}
	sets, passedOver, err := l.candidateSets(ctx)
	if err != nil {
		return control.Findings{}, err
	}
	set, err := l.chooseSet(sets, func(s *shardSet) bool { return s.covers(cmp.Or(q.Until, q.Since)) })
	if err != nil {
		return control.Findings{}, err
	}
	until := min(set.to, cmp.Or(q.Until, new(archive.Time(set.to))).UnixMilli())
	since := max(set.earliest(), cmp.Or(q.Since, new(archive.Time(until).Add(-q.Last))).UnixMilli())
	if since > until {
		return control.Findings{}, refuse(control.TargetUnreachable, "that period is not in set %s", enumerateSets([]*shardSet{set}))
	}
	all := control.Findings{Archive: set.ID, Warnings: passedOver, Writes: []control.Write{}, Searched: control.Range{From: archive.Time(since), To: archive.Time(until)}}
	q.Since = &all.Searched.From // or a retired shard would count back from its own end
	for _, h := range set.shards {
		for _, r := range h.archives {
			if err := h.search(ctx, r, q, &all); err != nil {
				return control.Findings{}, fmt.Errorf("%s: %w", h.name, err)
			}
		}
	}
	slices.SortStableFunc(all.Writes, func(a, b control.Write) int { return a.Time.Compare(b.Time) })
	all.Latest = q.Latest
	all.Cut(q.Limit)
	return all, nil
}

// search adds the findings of one of the shard's archives.
func (h shard) search(ctx context.Context, r *reader, q Query, all *control.Findings) error {
	if end := archive.Time(r.newest().Last().Until()); all.Searched.To.Sub(end) > usualSpread {
		if last, err := h.part(ctx, Target{}); err != nil || len(last.ledger.Held()) > 0 { // it was not retired
			r.warn("its archive ends at %s", end.Format(control.TimeFormat))
		}
	}
	found, err := r.search(ctx, q)
	if err != nil && OutcomeOf(err) != control.TargetUnreachable {
		return err
	}
	if since := q.Since.UnixMilli(); err != nil && r.from() < since && since < r.newest().Last().Until() {
		r.warn("its archive has a gap in this period")
	}
	for _, w := range found.Writes {
		w.Shard = h.name
		all.Writes = append(all.Writes, w)
	}
	if found.Total > 0 {
		all.Count(found.First, found.Total-found.AtLast) // the times between the two ends do not matter
		all.Count(found.Last, found.AtLast)
	}
	all.Warnings = append(all.Warnings, about(h.name, r.warnings)...)
	return nil
}

func (s *search) setLedger(text string) error {
	ledger, err := slots.ParseLedger(text)
	s.served = served(ledger)
	return err
}

// movesKeys reports whether a write copies keys to a shard, or deletes them where they were. No client has made it.
func (s *search) movesKeys(w streamwrite.Write) bool {
	if s.served.Len() == slots.Count {
		return false
	}
	spec, err := s.matcher.Lookup(w)
	if err != nil {
		return string(w.Args[0]) == rdb.KeysCommand || string(w.Args[0]) == rdb.ExtendCommand
	}
	return slices.ContainsFunc(spec.KeyRefs(w.Args), func(ref command.KeyRef) bool { return !s.served.Has(slots.Of(w.Args[ref.Index])) })
}
