package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamwrite"
)

// A set that was created over some of its volumes, or over empty ones, may be archived without ever serving. It is
// then the newest set of its name, and must not hide the one that has the data. A set that has served is never passed
// over, whatever its archives lack: an older one would silently take its place.

// candidateSets returns the sets that can be meant, and a warning for each of the others. There is at least one.
func (l Location) candidateSets(ctx context.Context) (served []*shardSet, warnings []string, _ error) {
	all, err := l.sets(ctx)
	if err != nil || l.Archive != "" {
		return all, nil, err
	}
	for _, s := range all {
		never, err := s.neverServed(ctx)
		if err != nil {
			return nil, nil, err
		}
		if never {
			warnings = append(warnings, fmt.Sprintf("set %s was passed over: it lacks slots, and no client has written to it", enumerateSets([]*shardSet{s})))
		} else {
			served = append(served, s)
		}
	}
	switch {
	case len(served) > 0:
		return served, warnings, nil
	case slices.ContainsFunc(all, (*shardSet).hasKeys):
		return all, nil, nil // whoever asks learns which slots are missing
	}
	return nil, nil, refuse(control.NoBackup, "the location has no backup of a set %s that has served: %s had neither all slots nor any keys", l.Set, enumerateSets(all))
}

// neverServed reports whether the set's archives lack slots, and prove that no client has written to it.
func (s *shardSet) neverServed(ctx context.Context) (bool, error) {
	p, err := s.gather(ctx, Target{})
	if err != nil || len(p.absent) > 0 || len(divide(p.parts)) == 0 {
		return false, err
	}
	for _, r := range s.archives {
		if unwritten, err := r.unwrittenIn(ctx, s.Set); err != nil || !unwritten {
			return false, err
		}
	}
	return true, nil
}

func (s *shardSet) hasKeys() bool {
	return slices.ContainsFunc(s.archives, func(r *reader) bool {
		m, readable := r.manifests[r.newest().Last().LastBase()]
		return !readable || m.Keys > 0
	})
}

// unwrittenIn reports whether the archive has its whole log since it joined a set, and no client's write in that.
func (r *reader) unwrittenIn(ctx context.Context, set control.Set) (bool, error) {
	joined, err := r.joined(ctx)
	if err != nil {
		return false, err
	}
	first := r.catalog.Bases[0]
	trimmed := first.Timeline.Generation > 1 || first.Offset > first.Timeline.Start // by retention
	if trimmed && first.Time >= joined[set] {
		return false, nil
	}
	spans := filter(r.newest().Ranges, func(span archive.Range) bool { return span.Until() >= joined[set] })
	if len(r.histories) > 1 || len(spans) != 1 {
		return false, nil // the writes may be in a gap, or on an abandoned branch
	}
	p, err := r.planFrom(ctx, spans[0], baseAt(spans[0], joined[set]), archive.Mark{Offset: spans[0].End()})
	if err == nil {
		err = p.visitWrites(ctx, 0, func(w streamwrite.Write) error {
			if string(w.Args[0]) == slots.LedgerCommand || w.Name == "DEL" || w.Name == "UNLINK" { // keys expire without a client
				return nil
			}
			return errWritten
		})
	}
	if errors.Is(err, errWritten) || archive.IsDamage(err) {
		return false, nil
	}
	return err == nil, err
}
