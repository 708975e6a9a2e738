package archive

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
)

// Catalog is what the keys of an archive say. It is not safe for concurrent use.
type Catalog struct {
	Timelines []*Timeline // by generation
	Bases     []Base
	segments  []Segment
	lastAdded Segment // as its key has it, not merged
	// summary merges adjacent segments, so that the size does not grow with the log.
	// Only those with a flush can then be read; Archive.Expand finds the others.
	summary bool
}

func (c *Catalog) intern(t *Timeline) *Timeline {
	i, found := slices.BinarySearchFunc(c.Timelines, t, func(a, b *Timeline) int {
		return cmp.Or(cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Epoch, b.Epoch),
			cmp.Compare(a.Start, b.Start), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Parent, b.Parent))
	})
	if !found {
		c.Timelines = slices.Insert(c.Timelines, i, t)
	}
	return c.Timelines[i]
}

// AddBase records a complete base.
func (c *Catalog) AddBase(b Base) {
	if b.Timeline = c.intern(b.Timeline); !slices.Contains(c.Bases, b) {
		c.Bases = append(c.Bases, b)
	}
}

// AddSegment records a stored segment.
func (c *Catalog) AddSegment(s Segment) {
	s.Timeline = c.intern(s.Timeline)
	c.lastAdded = s
	for c.summary && !s.Open && !s.Flush && len(c.segments) > 0 {
		last := c.segments[len(c.segments)-1]
		if last.Timeline != s.Timeline || last.Flush || s.From > last.To || s.To < last.To {
			break
		}
		s.From, c.segments = min(s.From, last.From), c.segments[:len(c.segments)-1]
	}
	c.segments = append(c.segments, s)
}

// RemoveBases forgets bases that have expired or were lost.
func (c *Catalog) RemoveBases(gone ...Base) {
	c.Bases = slices.DeleteFunc(c.Bases, func(b Base) bool { return slices.Contains(gone, b) })
}

// RemoveLog forgets the Head's history between two offsets, which was lost.
func (c *Catalog) RemoveLog(from Mark, to int64) {
	shared := c.lineageOf(c.Head().ID)
	var kept []Segment
	for _, s := range c.segments {
		if s.From >= to || min(s.To, shared[s.Timeline.ID]) <= from.Offset {
			kept = append(kept, s)
			continue
		}
		if s.From < from.Offset {
			kept = append(kept, Segment{Timeline: s.Timeline, From: s.From, To: from.Offset, Time: from.Time})
		}
		if s.From = to; s.To >= to {
			kept = append(kept, s)
		}
	}
	c.segments = kept
}

// Head is the newest timeline; nil in an empty archive.
func (c *Catalog) Head() *Timeline {
	if len(c.Timelines) == 0 {
		return nil
	}
	return c.Timelines[len(c.Timelines)-1]
}

// End is the last command boundary in the log of the Head, which must exist.
func (c *Catalog) End() Mark {
	end := Mark{Offset: c.Head().Start}
	for _, s := range c.segments {
		if s.Timeline.ID == c.Head().ID && !s.Open && s.To >= end.Offset {
			end = Mark{Offset: s.To, Time: s.Time}
		}
	}
	return end
}

// overlap says, for each related replication ID, how many bytes it shares with one history.
type overlap map[string]int64

// lineageOf follows the forks. If C left B at 200 and B left A at 100, C shares 200
// bytes with B and 100 with A; whatever those wrote later was lost in the failover.
func (c *Catalog) lineageOf(id string) overlap {
	shared := overlap{id: math.MaxInt64}
	for grown := true; grown; {
		grown = false
		for _, t := range slices.Backward(c.Timelines) {
			if t.Parent != "" && (shared.extend(t.ID, t.Parent, t.Start) || shared.extend(t.Parent, t.ID, t.Start)) {
				grown = true
			}
		}
	}
	return shared
}

func (l overlap) extend(from, to string, fork int64) bool {
	through, related := l[from]
	if old, known := l[to]; !related || known && old >= min(through, fork) {
		return false
	}
	l[to] = min(through, fork)
	return true
}

// Slice is the part of a segment that a range uses.
type Slice struct {
	Segment  Segment
	From, To int64
}

// Range is a base and the unbroken log behind it.
type Range struct {
	Bases []Base  // by offset; the first begins the range
	Log   []Slice // adjacent; the last ends on a command boundary
	// Beyond is the next segment of the same history, which the log does not reach.
	Beyond *Segment
}

// From is the earliest time that can be restored.
func (r Range) From() int64 { return r.Bases[0].Time }

// To is the last timestamp: the range has every write before it.
func (r Range) To() int64 {
	for _, s := range slices.Backward(r.Log) {
		if s.To == s.Segment.To { // otherwise its time is from behind a fork
			return max(r.From(), s.Segment.Time)
		}
	}
	return r.From()
}

// Until is the time that restores the whole range. The writes behind its last timestamp
// were made within that tick, so a restore until To would leave them out.
func (r Range) Until() int64 {
	if len(r.Log) == 0 {
		return r.To()
	}
	return streamclock.TickEnd(r.To())
}

// Period is From and Until.
func (r Range) Period() control.Range {
	return control.Range{From: Time(r.From()), To: Time(r.Until())}
}

// LastBase is the base with the highest offset.
func (r Range) LastBase() Base { return r.Bases[len(r.Bases)-1] }

// End is the offset at which the range ends.
func (r Range) End() int64 {
	if len(r.Log) == 0 {
		return r.Bases[0].Offset
	}
	return r.Log[len(r.Log)-1].To
}

// Missing names the objects that were lost behind a range. It is nil if the log
// ends there, or if the archiver itself has left the gap.
func (a Archive) Missing(r Range) error {
	s := r.Beyond
	if s == nil || s.From == s.Timeline.Start && s.Timeline.Parent == "" {
		return nil
	}
	return a.brokenAfter(r)
}

func (a Archive) brokenAfter(r Range) error {
	return &DamageError{Key: a.key(fmt.Sprintf("log/*/%018d-*", r.End())), Why: "is missing: the log breaks off at " + FormatTime(r.Until())}
}

// Ranges returns what can be restored, oldest first, without abandoned branches.
func (c *Catalog) Ranges() (ranges []Range) {
	for _, h := range c.Histories() {
		if !h.Abandoned {
			ranges = append(ranges, h.Ranges...)
		}
	}
	return ranges
}

// Current returns the newest range if it reaches the end of the Head. Otherwise the
// latest state cannot be restored until there is a new base.
func (c *Catalog) Current() (Range, bool) {
	if c.Head() == nil {
		return Range{}, false
	}
	ranges := c.rangesOf(c.lineageOf(c.Head().ID))
	if len(ranges) == 0 {
		return Range{}, false
	}
	last := ranges[len(ranges)-1]
	return last, last.End() >= c.End().Offset
}

func (c *Catalog) rangesOf(shared overlap) (ranges []Range) {
	var log []Slice
	for _, s := range c.segments {
		if to := min(s.To, shared[s.Timeline.ID]); to > s.From {
			log = append(log, Slice{Segment: s, From: s.From, To: to})
		}
	}
	slices.SortStableFunc(log, func(a, b Slice) int { return cmp.Compare(a.From, b.From) })
	for _, b := range slices.SortedFunc(slices.Values(c.Bases), compareBases) {
		switch through, related := shared[b.Timeline.ID]; {
		case !related || b.Offset > through:
		case len(ranges) > 0 && b.Offset <= ranges[len(ranges)-1].End():
			last := &ranges[len(ranges)-1]
			last.Bases = append(last.Bases, b)
		default:
			ranges = append(ranges, rangeFrom(b, log))
		}
	}
	return ranges
}

func compareBases(a, b Base) int {
	return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Time, b.Time))
}

// rangeFrom joins sorted slices, which may overlap.
func rangeFrom(b Base, log []Slice) Range {
	r, whole := Range{Bases: []Base{b}}, 0
	for i, s := range log {
		if s.From > r.End() {
			r.Beyond = &log[i].Segment
			break
		}
		if s.To > r.End() {
			s.From = r.End()
			r.Log = append(r.Log, s)
			if !s.Segment.Open || s.To < s.Segment.To { // a fork is a boundary too
				whole = len(r.Log)
			}
		}
	}
	r.Log = r.Log[:whole]
	return r
}
