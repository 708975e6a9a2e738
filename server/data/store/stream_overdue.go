package store

import (
	"cmp"
	"math"
	"slices"
)

// A consumer may take over entries that others have had for long. Mostly there are few or none,
// among perhaps millions of pending ones. So a group, and each block of its pending entries,
// knows a time before which none of them was delivered. These times are updated only as far as
// that costs nothing: they may be too early, and a search corrects them.

// OverdueEntry is an entry that may be taken over.
type OverdueEntry struct {
	ID          StreamID
	Time, Count int64 // of its last delivery, as in a StreamDelivery, and of deliveries
}

// Overdue finds entries pending at a group that were Released, or last delivered at until or
// earlier, in Unix milliseconds: the earliest first, and up to n of them, or all if n is 0. Those that
// the stream does not have any more are passed over. If there are none, next is a time after
// until at which a search may find the next one, or 0.
func (s *Stream) Overdue(g *StreamGroup, until int64, n int) (found []OverdueEntry, next int64) {
	switch {
	case s.Length == 0 || until < 0:
		return nil, 0
	case g.earliest > until:
		return nil, g.earliest
	}
	all := g.pending.blocks[g.pending.seek(s.FirstID).block:]
	var due []*orderedBlock[StreamDelivery]
	next = math.MaxInt64
	for _, b := range all {
		if b.earliest <= until {
			due = append(due, b)
		} else {
			next = min(next, b.earliest)
		}
	}
	slices.SortStableFunc(due, func(a, b *orderedBlock[StreamDelivery]) int { return cmp.Compare(a.earliest, b.earliest) })
	enough := false // n were found, and until is the time of the last of them
	for _, b := range due {
		if enough && until <= b.earliest {
			break
		}
		found = s.overdueIn(b, until, found)
		if b.earliest > until {
			next = min(next, b.earliest)
		}
		// Sorting again only after n more keeps its cost in proportion to what was found.
		if n > 0 && (len(found)/2 >= n || !enough && len(found) >= n) {
			found = byDelivery(found)[:n]
			enough, until = true, found[n-1].Time
		}
	}
	if enough {
		return byDelivery(found)[:n], 0
	}
	if len(found) > 0 {
		return byDelivery(found), 0
	}
	g.earliest = next
	if next == math.MaxInt64 {
		next = 0
	}
	return nil, next
}

// overdueIn appends the overdue entries of a block.
func (s *Stream) overdueIn(b *orderedBlock[StreamDelivery], until int64, found []OverdueEntry) []OverdueEntry {
	b.earliest = math.MaxInt64
	entry := s.Finder()
	for i := range b.ids {
		id, d := b.ids[i], &b.vals[i]
		if d.Time >= b.earliest && d.Time > until || !entry.Seek(id) {
			continue
		}
		b.earliest = min(b.earliest, d.Time)
		if d.Time <= until {
			found = append(found, OverdueEntry{id, d.Time, d.Count})
		}
	}
	return found
}

func byDelivery(all []OverdueEntry) []OverdueEntry {
	slices.SortFunc(all, func(a, b OverdueEntry) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.ID.Ms, b.ID.Ms), cmp.Compare(a.ID.Seq, b.ID.Seq))
	})
	return all
}

// delivered notes when the pending entry at a place was delivered, in Unix milliseconds.
func (g *StreamGroup) delivered(at orderedAt, time int64) {
	b := g.pending.blocks[at.block]
	b.earliest, g.earliest = min(b.earliest, time), min(g.earliest, time)
}

// AllowAgain must be called before the stream gets entries with IDs that it had before, which
// may still be pending.
func (s *Stream) AllowAgain() {
	for g := range s.groups.each {
		g.earliest = math.MinInt64
		for _, b := range g.pending.blocks {
			b.earliest = math.MinInt64
		}
	}
}
