package archive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// Expiry is a decision on what retention deletes: whatever is older than a cutoff, and
// is not needed by any history to restore a time from the cutoff on.
type Expiry struct {
	Bases []Base // that expire

	cutoff int64
	known  []*Timeline // another archiver may have begun more
	kept   []keptHistory
}

type keptHistory struct {
	shared overlap
	anchor *Base // its newest base from before the cutoff; nil: all of it is needed
}

// Expire decides what is not needed to restore any time from cutoff on.
func (c *Catalog) Expire(cutoff int64) Expiry {
	e, superseded := Expiry{cutoff: cutoff, known: slices.Clone(c.Timelines)}, false
	for _, h := range slices.Backward(c.Histories()) {
		if superseded && h.Last().Until() < cutoff {
			continue
		}
		k := keptHistory{shared: h.shared}
		for _, r := range h.Ranges {
			for _, b := range r.Bases {
				if b.Time <= cutoff {
					k.anchor, superseded = &b, true
				}
			}
		}
		e.kept = append(e.kept, k)
	}
	e.Bases = slices.DeleteFunc(slices.Clone(c.Bases), func(b Base) bool { return !e.covers(b.Timeline, b.Offset, b.Offset, b.Time) })
	return e
}

func (e Expiry) covers(t *Timeline, from, to, time int64) bool {
	known := func(k *Timeline) bool { return k.ID == t.ID }
	return time < e.cutoff && slices.ContainsFunc(e.known, known) && !slices.ContainsFunc(e.kept, func(k keptHistory) bool {
		through, related := k.shared[t.ID]
		// A timeline's first segment keeps the record of its fork, which may link two others.
		return related && (from <= through || from == t.Start) && (k.anchor == nil || to >= k.anchor.Offset)
	})
}

func (e Expiry) coversKey(key string) bool {
	if s, ok := parseSegment(strings.TrimPrefix(key, ledgerFolder)); ok {
		return e.covers(s.Timeline, s.From, s.To, s.Time)
	}
	if b, ok := parseBase(key); ok {
		return e.covers(b.Timeline, b.Offset, b.Offset, b.Time)
	}
	return strings.HasPrefix(key, probeFolder) && key < probeKey(e.cutoff)
}

// Prune carries out an Expiry, but only if the bases that become the oldest read
// back whole. Manifests go first, so an interruption leaves no broken base.
func (a Archive) Prune(ctx context.Context, e Expiry) error {
	if len(e.Bases) == 0 {
		return nil
	}
	if err := a.checkAnchors(ctx, e); err != nil {
		return fmt.Errorf("check the oldest base to keep: %w", err)
	}
	for _, b := range e.Bases {
		if err := a.Bucket.Delete(ctx, a.key(b.Key())); err != nil {
			return err
		}
	}
	deletions, ctx := parallel(ctx)
	for key, err := range a.Bucket.List(ctx, bucket.Query{Folder: a.key("")}) {
		if err != nil {
			return cmp.Or(deletions.Wait(), err)
		}
		if e.coversKey(strings.TrimPrefix(key, a.key(""))) {
			deletions.Go(func() error { return a.Bucket.Delete(ctx, key) })
		}
	}
	return deletions.Wait()
}

func (a Archive) checkAnchors(ctx context.Context, e Expiry) error {
	checked := map[Base]bool{}
	for _, k := range e.kept {
		if k.anchor == nil || checked[*k.anchor] {
			continue
		}
		checked[*k.anchor] = true
		m, err := a.ReadManifest(ctx, *k.anchor)
		if err == nil {
			_, err = a.Examine(ctx, *k.anchor, m.Parts)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
