package archive

import (
	"context"
	"fmt"
	"slices"
)

// Expiry is a decision on what retention deletes: whatever precedes the newest base
// from before a cutoff, both by lineage and by time.
type Expiry struct {
	Bases []Base // that expire

	cutoff int64
	anchor Base
	shared lineage
}

// Expire decides what is not needed to restore any time from cutoff on.
func (c *Catalog) Expire(cutoff int64) Expiry {
	e := Expiry{cutoff: cutoff}
	for _, r := range c.Ranges() {
		for _, b := range r.Bases {
			if b.Time <= cutoff {
				e.anchor = b
			}
		}
	}
	if e.anchor.Timeline == nil {
		return e
	}
	e.shared = c.lineageOf(e.anchor.Timeline.ID)
	e.Bases = slices.DeleteFunc(slices.Clone(c.Bases), func(b Base) bool { return !e.covers(b.Timeline, b.Offset, b.Time) })
	return e
}

func (e Expiry) covers(t *Timeline, end, time int64) bool {
	if time >= e.cutoff {
		return false
	}
	if _, related := e.shared[t.ID]; related {
		return end < e.anchor.Offset
	}
	return t.Generation < e.anchor.Timeline.Generation // offsets of unrelated histories do not compare
}

// Prune carries out an Expiry, but only if the base that becomes the oldest reads
// back whole. Manifests go first, so an interruption leaves no broken base.
func (a Archive) Prune(ctx context.Context, e Expiry) error {
	if len(e.Bases) == 0 {
		return nil
	}
	m, err := a.ReadManifest(ctx, e.anchor)
	if err == nil {
		_, err = a.Examine(ctx, e.anchor, m.Parts)
	}
	if err != nil {
		return fmt.Errorf("check the oldest base to keep: %w", err)
	}
	for _, b := range e.Bases {
		if err := a.Bucket.Delete(ctx, a.key(b.Key())); err != nil {
			return err
		}
	}
	return a.list(ctx, func(key string) error {
		s, isSegment := parseSegment(key)
		b, isBase := parseBase(key)
		if isSegment && e.covers(s.Timeline, s.To, s.Time) || isBase && e.covers(b.Timeline, b.Offset, b.Time) {
			return a.Bucket.Delete(ctx, a.key(key))
		}
		return nil
	})
}
