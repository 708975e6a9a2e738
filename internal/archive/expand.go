package archive

import (
	"cmp"
	"context"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// Expand lists the segments of a range from one of its bases on, so that they can be read.
// It stops at limit.Offset, or behind the first timestamp that is later than a limit.Time other than 0.
// If a segment is missing, it returns the part before it with a DamageError.
func (a Archive) Expand(ctx context.Context, r Range, from Base, limit Mark) (Range, error) {
	expand := func(toEnd bool) (Range, error) {
		return bucket.Relisting(func() (Range, error) { return a.expand(ctx, r, from, limit, toEnd) })
	}
	exact, err := expand(false)
	if IsDamage(err) {
		return expand(true) // a store that lists out of order may have the segment on a later page
	}
	return exact, err
}

// expand first lists each timeline to its end if toEnd is set. That shows the Bucket whether the store lists in order.
func (a Archive) expand(ctx context.Context, r Range, from Base, limit Mark, toEnd bool) (Range, error) {
	var log []Slice
	end := min(limit.Offset, r.End())
	for _, run := range runs(r.Log) {
		if run.From, run.To = max(run.From, from.Offset), min(run.To, end); run.From >= run.To {
			continue
		}
		t := run.Segment.Timeline
		if toEnd {
			if err := a.visitLog(ctx, t, a.logQuery(t, run.From-MaxPayload, unbounded), func(Segment) bool { return true }); err != nil {
				return Range{}, err
			}
		}
		start, err := a.segmentStart(ctx, t, run.From)
		if err != nil {
			return Range{}, err
		}
		err = a.visitLog(ctx, t, a.logQuery(t, start, run.To), func(s Segment) bool {
			log = append(log, Slice{Segment: s, From: s.From, To: min(s.To, run.To)})
			if limit.Time != 0 && s.Time > limit.Time && !s.Open && s.To > run.From && s.To <= run.To {
				end = s.To
				return false
			}
			return true
		})
		if err != nil {
			return Range{}, err
		}
	}
	slices.SortStableFunc(log, func(a, b Slice) int { return cmp.Compare(a.From, b.From) })
	exact := rangeFrom(from, log)
	if exact.End() < end {
		return exact, a.brokenAfter(exact)
	}
	return exact, nil
}

// runs joins the adjacent slices of each timeline.
func runs(log []Slice) (joined []Slice) {
	for _, s := range log {
		if n := len(joined); n > 0 && joined[n-1].Segment.Timeline == s.Segment.Timeline {
			joined[n-1].To = s.To
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// segmentStart returns where the segment with the byte at offset begins. It looks back in
// growing steps, since MaxPayload can be one segment or a quiet week's.
func (a Archive) segmentStart(ctx context.Context, t *Timeline, offset int64) (int64, error) {
	start, found := offset, offset == t.Start
	for back := int64(MaxPayload >> 12); back <= MaxPayload && !found; back <<= 4 {
		err := a.visitLog(ctx, t, a.logQuery(t, offset-back, offset+1), func(s Segment) bool {
			if found = s.To > offset; found {
				start = s.From
			}
			return !found
		})
		if err != nil {
			return 0, err
		}
	}
	return start, nil
}
