package restore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// choose returns the one archive among the candidates that can be meant: the end of a line of
// descent, preferably in the location's namespace. It never just takes the newest, which may
// be that of an empty cluster made by accident.
func (l Location) choose(candidates []*reader) (*reader, error) {
	if own := filter(candidates, func(r *reader) bool { return !l.foreign(r) }); len(own) > 0 {
		candidates = own
	}
	ends := filter(candidates, func(r *reader) bool {
		return !slices.ContainsFunc(candidates, func(other *reader) bool { return other.succeeds(r) })
	})
	if len(ends) != 1 {
		return nil, refuse(control.AmbiguousArchive, "the location has several archives; name one of %s", enumerate(ends))
	}
	r := ends[0]
	if l.foreign(r) {
		r.warn("archive %s was written in namespace %s, not in %s", r.Name, r.provenance.Namespace, l.Namespace)
	}
	if r.provenance.Shard {
		r.warn("archive %s has the keys of only one shard of a Redis Cluster or of a fixed map", r.Name)
	}
	return r, nil
}

func (l Location) foreign(r *reader) bool {
	return l.Namespace != "" && r.provenance.Namespace != "" && r.provenance.Namespace != l.Namespace
}

// mayRead keeps one manifest, applied in many namespaces, from filling all of them with the data of one.
func (l Location) mayRead(r *reader) bool {
	return !l.foreign(r) || l.Archive != "" || l.ShardOf != "" || l.everyNamespace
}

// onlyForeign says NoBackup, so that a new environment may start empty beside the archives of others.
func (l Location) onlyForeign(choices string) error {
	return refuse(control.NoBackup, "the location has no backup of namespace %s "+
		"(to read another's, give --archive, or archive.id in a spec: %s)", l.Namespace, choices)
}

// chooseAt prefers the archives that cover a time, but does not leave the namespace for that.
func (l Location) chooseAt(readers []*reader, at *time.Time) (*reader, error) {
	hasOwn := slices.ContainsFunc(readers, func(r *reader) bool { return !l.foreign(r) })
	covering := filter(readers, func(r *reader) bool {
		return at != nil && len(r.covering(at.UnixMilli())) > 0 && (!hasOwn || !l.foreign(r))
	})
	if len(covering) > 0 {
		readers = covering
	}
	return l.choose(readers)
}

// relate sets the ancestors of each archive. They began earlier, so there is no cycle.
func relate(readers []*reader) {
	byAge := slices.SortedStableFunc(slices.Values(readers), func(a, b *reader) int { return cmp.Compare(a.from(), b.from()) })
	for i, r := range byAge {
		for _, older := range byAge[:i] {
			if r.provenance.DescendsFrom(older.Name, older.catalog.Timelines) {
				r.ancestors = filter(byAge[:i], func(a *reader) bool {
					return a == older || slices.Contains(older.ancestors, a) || slices.Contains(r.ancestors, a)
				})
			}
		}
	}
}

// succeeds reports whether r took the place of another archive. A copy that ran beside its original did not.
func (r *reader) succeeds(other *reader) bool {
	return slices.Contains(r.ancestors, other) && other.newest().Last().To() <= r.from()
}

// elsewhere adds to a refusal the other archives that cover a time.
func (l Location) elsewhere(ctx context.Context, refusal error, tried *reader, at int64) error {
	l.Archive, l.everyNamespace = "", true
	all, _ := l.readers(ctx) // the refusal stands without the hint
	if others := filter(all, func(r *reader) bool { return r.Name != tried.Name && len(r.covering(at)) > 0 }); len(others) > 0 {
		return fmt.Errorf("%w; that time is in archive %s", refusal, enumerate(others))
	}
	return refusal
}

func enumerate(readers []*reader) string {
	var choices []string
	for _, r := range readers {
		about := archive.FormatTime(r.from()) + " to " + archive.FormatTime(r.newest().Last().Until())
		if r.provenance.Namespace != "" {
			about += ", namespace " + r.provenance.Namespace
		}
		choices = append(choices, r.Name+" ("+about+")")
	}
	return strings.Join(choices, ", ")
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}
