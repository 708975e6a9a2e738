package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/internal/streamwrite"
)

// named returns the history that a person has chosen.
func (r *reader) named(id string) (archive.History, error) {
	if id == control.NewestHistory {
		return r.newest(), nil
	}
	found := filter(r.histories, func(h archive.History) bool { return strings.HasPrefix(h.ID, strings.ToLower(id)) })
	if len(found) != 1 {
		return archive.History{}, refuse(control.TargetUnreachable, "%.50q does not name one history of archive %s, which has %s", id, r.Name, r.describe(r.histories...))
	}
	return found[0], nil
}

// latest returns the history of the latest state. That is the newest one, unless it
// would stand in for an unrelated one with data without a person having said so.
func (r *reader) latest(ctx context.Context) (archive.History, error) {
	lines := filter(r.histories, func(h archive.History) bool { return !h.Abandoned })
	for i, broken := len(lines)-1, false; i > 0 && !r.firstManifest(lines[i]).Accepted; i-- {
		older := lines[i-1]
		if broken = broken || !r.related(older, lines[i]) && !r.carriedOver(older, lines[i]); !broken {
			continue
		}
		empty, err := r.isEmpty(ctx, older)
		if err != nil {
			return archive.History{}, err
		}
		if !lineage.Judge(lineage.Copy{History: lineage.History{ID: older.ID}, Empty: empty}, lineage.History{ID: r.newest().ID}).MayGiveWay() {
			return archive.History{}, r.ambiguous(older, r.newest())
		}
	}
	return r.newest(), nil
}

func (r *reader) ambiguous(histories ...archive.History) error {
	return refuse(control.AmbiguousHistory, "archive %s has unrelated histories, as after a loss of all data or from two servers; choose with --history or --until: %s", r.Name, r.describe(histories...))
}

// related reports whether two histories have a common past, by a fork in the archive or by what the source has said.
func (r *reader) related(older, newer archive.History) bool {
	return newer.Includes(older.ID) || slices.ContainsFunc(r.firstManifest(newer).Ancestors, func(id string) bool {
		return older.Includes(id) || slices.Contains(r.firstManifest(older).Ancestors, id)
	})
}

// carriedOver judges a source that does not tell its ancestors, as Redis after a restart
// from its AOF: it came after the older history, and began with at least half as many keys.
func (r *reader) carriedOver(older, newer archive.History) bool {
	first := r.firstManifest(newer)
	return !first.Traced && older.Last().To() <= newer.Ranges[0].From() && first.Keys > 0 && 2*first.Keys >= r.manifests[older.Last().LastBase()].Keys
}

func (r *reader) firstManifest(h archive.History) archive.Manifest {
	return r.manifests[h.Ranges[0].Bases[0]]
}

var errWritten = errors.New("the log has a write")

// isEmpty reports whether a history is known to end without keys.
func (r *reader) isEmpty(ctx context.Context, h archive.History) (bool, error) {
	span := h.Last()
	m, readable := r.manifests[span.LastBase()]
	if !readable || m.Keys > 0 {
		return false, nil
	}
	p, err := r.planFrom(ctx, span, span.LastBase(), archive.Mark{Offset: span.End()})
	if err == nil {
		err = p.visitWrites(ctx, m.DB, func(streamwrite.Write) error { return errWritten })
	}
	if errors.Is(err, errWritten) || archive.IsDamage(err) {
		return false, nil
	}
	return err == nil, err
}

// covering returns the histories that can restore a time.
func (r *reader) covering(at int64) []archive.History {
	return filter(r.histories, func(h archive.History) bool { return rangeAt(h, at) >= 0 })
}

func rangeAt(h archive.History, at int64) int {
	return slices.IndexFunc(h.Ranges, func(span archive.Range) bool { return span.From() <= at && at <= span.Until() })
}

// state says how a history relates to the newest.
func (r *reader) state(h archive.History) control.HistoryState {
	switch {
	case h.ID == r.newest().ID:
		return control.Newest
	case h.Abandoned, r.related(h, r.newest()):
		return control.Abandoned
	}
	return control.Unrelated
}

// mentionOthers names the last histories whose writes the newest may lack.
func (r *reader) mentionOthers() {
	const most = 3
	if others := r.histories[:len(r.histories)-1]; len(others) > 0 {
		r.warn("the archive has earlier histories, whose last writes this state may lack; --history restores them: %s", r.describe(others[max(0, len(others)-most):]...))
	}
}

func (r *reader) describe(histories ...archive.History) string {
	var texts []string
	for _, h := range histories {
		span := h.Last()
		texts = append(texts, fmt.Sprintf("%.12s (%s, %s to %s, a base of %d keys and %d bytes of log)", h.ID, r.state(h),
			archive.FormatTime(h.Ranges[0].From()), archive.FormatTime(span.Until()), r.manifests[span.LastBase()].Keys, span.End()-span.LastBase().Offset))
	}
	return strings.Join(texts, "; ")
}
