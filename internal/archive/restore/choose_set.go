package restore

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// No object lists the shards of a set, since a list could be lost or fall behind. Each base names its set
// instead, and a shard takes part in no move before it has such a base.

// foldersAtOnce is how many clusters' folders are looked at in parallel. Each makes several requests at a time.
const foldersAtOnce = 8

// shardSet is the archives of one set, those of retired shards included.
type shardSet struct {
	control.Set
	shards   []shard
	archives []*reader // of all shards
	from, to int64
	warnings []string // about other sets of its name
}

// A shard has several archives if its cluster was created again.
type shard struct {
	Location
	name     string
	archives []*reader
}

func (s *shardSet) add(h shard, r *reader, joined int64) {
	if n := len(s.shards); n == 0 || s.shards[n-1].name != h.name {
		s.shards = append(s.shards, shard{Location: h.Location, name: h.name})
	}
	last := &s.shards[len(s.shards)-1]
	last.archives, s.archives = append(last.archives, r), append(s.archives, r)
	s.from, s.to = min(s.from, joined), max(s.to, r.newest().Last().Until())
}

func (l Location) within(folder string) Location {
	l.Bucket, l.Archive, l.Set = bucket.Within(l.Bucket, folder), "", ""
	return l
}

// sets returns those of the name l.Set, of which there is at least one. An adopted shard may be in any folder.
func (l Location) sets(ctx context.Context) (found []*shardSet, _ error) {
	folders, err := l.Bucket.Folders(ctx, "")
	if err != nil {
		return nil, err
	}
	slices.SortFunc(folders, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	open := func(ctx context.Context, i int) (shard, error) { return l.openShard(ctx, folders[i]) }
	for h, err := range archive.Prefetch(ctx, len(folders), foldersAtOnce, func(int) int64 { return 1 }, open) {
		if err != nil {
			return nil, fmt.Errorf("%s: %w", h.name, err)
		}
		for _, r := range h.archives {
			joined, err := r.joined(ctx)
			if err != nil {
				return nil, err
			}
			for set, at := range joined {
				i := slices.IndexFunc(found, func(s *shardSet) bool { return s.Set == set })
				if i < 0 {
					i, found = len(found), append(found, &shardSet{Set: set, from: at})
				}
				found[i].add(h, r, at)
			}
		}
	}
	if len(found) == 0 {
		return nil, l.explainNoSet(ctx, folders)
	}
	slices.SortStableFunc(found, func(a, b *shardSet) int { return cmp.Compare(a.from, b.from) })
	named := filter(found, func(s *shardSet) bool { return s.Name == l.Set && cmp.Or(l.Archive, s.ID) == s.ID })
	if len(named) == 0 {
		return nil, refuse(control.TargetUnreachable, "no set %s has the ID %.128q; there is %s", l.Set, l.Archive, enumerateSets(found))
	}
	own := filter(named, func(s *shardSet) bool { return l.mayRead(s.archives[0]) })
	if len(own) == 0 {
		return nil, l.onlyForeign(enumerateSets(named))
	}
	return own, nil
}

// openShard opens the archives of a folder whose newest base names l.Set.
func (l Location) openShard(ctx context.Context, folder string) (shard, error) {
	h := shard{Location: l.within(folder), name: folder}
	names, err := h.Bucket.Folders(ctx, "")
	if err != nil {
		return h, err
	}
	for _, name := range names {
		set, err := lastSet(ctx, archive.Archive{Bucket: h.Bucket, Name: name})
		if err != nil {
			return h, err
		}
		if set.Name != l.Set {
			continue
		}
		r, err := h.open(ctx, name)
		if err != nil {
			return h, err
		}
		if len(r.histories) > 0 {
			h.archives = append(h.archives, r)
		}
	}
	relate(h.archives)
	return h, nil
}

func lastSet(ctx context.Context, a archive.Archive) (control.Set, error) {
	bases, err := a.ListBases(ctx)
	for _, b := range slices.Backward(bases) {
		if m, err := a.ReadManifest(ctx, b); !archive.IsDamage(err) {
			return m.Set, err
		}
	}
	return control.Set{}, err
}

// explainNoSet says NoBackup, which may start a set empty, only if the folders of its name hold nothing.
func (l Location) explainNoSet(ctx context.Context, folders []string) error {
	for _, folder := range filter(folders, regexp.MustCompile(`^`+regexp.QuoteMeta(l.Set)+`(-\d+)?$`).MatchString) {
		if _, err := l.within(folder).readers(ctx); err == nil {
			return refuse(control.WrongLocation, "%s has backups, but none that names the set %s: restore it as a LockstepCluster, which a set can adopt", folder, l.Set)
		} else if OutcomeOf(err) != control.NoBackup {
			return fmt.Errorf("%s: %w", folder, err)
		}
	}
	return refuse(control.NoBackup, "the location has no backup of a set %s (its folders: %q)", l.Set, folders)
}

// Shards returns how many shards of the set l.Set have slots in its latest state.
func (l Location) Shards(ctx context.Context) (int, error) {
	p, err := l.planSet(ctx, Target{})
	return len(p.parts), err
}

// chooseSet follows the rules of choose and chooseAt. has says whether a set has the target.
func (l Location) chooseSet(sets []*shardSet, has func(*shardSet) bool) (*shardSet, error) {
	if some := filter(sets, has); len(some) > 0 {
		sets = some
	}
	ends := filter(sets, func(s *shardSet) bool {
		return !slices.ContainsFunc(sets, func(other *shardSet) bool { return other.succeeds(s) })
	})
	if len(ends) != 1 {
		return nil, refuse(control.AmbiguousArchive, "several sets have had the name %s; name one of %s", l.Set, enumerateSets(ends))
	}
	return ends[0], nil
}

// adopted returns the archive of the cluster that the set began with; nil if it began with shards of its own. Unlike
// one that was left by an earlier set, that archive begins with a base that names no set and has no ledger.
func (s *shardSet) adopted() *reader {
	for _, r := range s.archives {
		m, readable := r.manifests[r.histories[0].Ranges[0].Bases[0]]
		if readable && m.Set.ID == "" && m.Ledger == "" && r.from() < s.from {
			return r
		}
	}
	return nil
}

// earliest is when the set's data begins, which is before the set if that has adopted a cluster.
func (s *shardSet) earliest() int64 {
	if r := s.adopted(); r != nil {
		return r.from()
	}
	return s.from
}

func (s *shardSet) covers(at *time.Time) bool {
	return at != nil && s.earliest() <= at.UnixMilli() && at.UnixMilli() <= s.to
}

// succeeds reports whether s took the place of another set: it went on with its clusters, or began with its data after its end.
func (s *shardSet) succeeds(other *shardSet) bool {
	return other.from < s.from && slices.ContainsFunc(s.archives, func(r *reader) bool {
		return slices.ContainsFunc(other.archives, func(o *reader) bool {
			return r == o || other.to <= s.from && r.provenance.DescendsFrom(o.Name, o.catalog.Timelines)
		})
	})
}

func enumerateSets(sets []*shardSet) string {
	var choices []string
	for _, s := range sets {
		choices = append(choices, fmt.Sprintf("%s (%s to %s, namespace %s)", s.ID, archive.FormatTime(s.from), archive.FormatTime(s.to), s.archives[0].provenance.Namespace))
	}
	return strings.Join(choices, ", ")
}
