package store

import (
	"cmp"
	"math"
	"slices"
)

// A consumer can give entries back to its group. They stay pending, but at nobody, and the
// next consumer that takes over what others have left gets them first, in the order in
// which they were given back.
//
// To the group nobody is one more consumer, which has no name and is not among Consumers.

const (
	// nobody is the number of that consumer.
	nobody = math.MaxUint32 - 1

	// firstRelease is the Time of the entry that a group got back first; each further one has a
	// Time that is greater by 1. So all are below 0, and before every time of a delivery.
	firstRelease = math.MinInt64 / 2
)

// Released reports whether the entry was given back, and is pending at nobody.
func (d *StreamDelivery) Released() bool { return d.consumer == nobody }

// DeliveredAt is when the entry was last delivered, in Unix milliseconds: 0 if it was Released.
func (d *StreamDelivery) DeliveredAt() int64 { return max(d.Time, 0) }

// Released is the consumer at which entries are pending that were given back; nil if there never
// were any.
func (g *StreamGroup) Released() *StreamConsumer { return g.released }

// Release makes an entry pending at nobody, behind all others that are, whether it was pending
// before or not.
func (g *StreamGroup) Release(id StreamID, count int64) {
	g.release(id, count, g.releases)
}

// ReleaseAs is Release for a pending entry with a place among the released ones, from 0 on. It
// reports whether there is such an entry and such a place.
func (g *StreamGroup) ReleaseAs(id StreamID, place int64) bool {
	d := g.Delivery(id)
	if d == nil || place < 0 || place >= -firstRelease {
		return false
	}
	g.release(id, d.Count, place)
	return true
}

func (g *StreamGroup) release(id StreamID, count, place int64) {
	var from *StreamConsumer
	if d := g.Delivery(id); d != nil {
		from = g.Owner(d)
	}
	g.Deliver(id, g.toNobody(), firstRelease+place, count)
	g.releases = max(g.releases, place+1)
	if from != nil && from.standsForNobody() && from.pending.count == 0 {
		g.RemoveConsumer(from)
	}
}

func (g *StreamGroup) toNobody() *StreamConsumer {
	if g.released == nil {
		g.released = &StreamConsumer{Active: -1, number: nobody}
	}
	return g.released
}

// standsForNobody reports whether a consumer of Consumers came from a snapshot or a payload in
// a format without released entries. These are pending there at a consumer that has no name and
// was never seen.
func (c *StreamConsumer) standsForNobody() bool {
	return c.number != nobody && c.name == "" && c.Seen == 0
}

// NextReleased is the first released entry with an ID of from or greater, and its place among
// all that are.
func (g *StreamGroup) NextReleased(from StreamID) (id StreamID, place int64, ok bool) {
	if g.released == nil {
		return StreamID{}, 0, false
	}
	if id, ok = g.released.NextPending(from); !ok {
		return StreamID{}, 0, false
	}
	at, _ := g.pending.find(id)
	return id, g.pending.val(at).Time - firstRelease, true
}

// ReleasedInOrder returns the released entries, the first one first.
func (g *StreamGroup) ReleasedInOrder() []StreamID {
	type placed struct {
		id    StreamID
		place int64
	}
	var all []placed
	for id, place, ok := g.NextReleased(StreamID{}); ok; {
		all = append(all, placed{id, place})
		if id, ok = id.Next(); ok {
			id, place, ok = g.NextReleased(id)
		}
	}
	slices.SortFunc(all, func(a, b placed) int { return cmp.Compare(a.place, b.place) })
	ids := make([]StreamID, len(all))
	for i := range all {
		ids[i] = all[i].id
	}
	return ids
}
