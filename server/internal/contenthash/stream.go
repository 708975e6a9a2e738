package contenthash

import (
	"math"

	"github.com/lockstep-db/lockstep/server/store"
)

// Tags keep the kinds of a stream's elements apart.
const (
	tagCounters = iota + 1
	tagEntry
	tagGroup
	tagConsumer
	tagPending
)

// streamWalk goes through a stream that does not change meanwhile: first the entries, then what is pending at each consumer.
type streamWalk struct {
	value   *value
	stream  *store.Stream
	entries bool           // are yet to be completed
	owners  []owner        // whose pending entries are yet to be completed
	next    store.StreamID // where to go on, among the entries or the first owner's pending entries
}

// owner is a consumer of a group, or the place of the entries that consumers have given back.
type owner struct {
	group    *store.StreamGroup
	consumer *store.StreamConsumer
	hash     uint64 // of both names
}

func (v *value) addStream(s *store.Stream) {
	// The walk has a value of its own, which keeps the values of all other types off the heap.
	whole := &value{hasher: v.hasher}
	newStreamWalk(whole, s).addPart(math.MaxInt / 2)
	v.sum, v.elements = whole.sum, whole.elements
}

// newStreamWalk adds the counters, the groups and their consumers at once.
func newStreamWalk(v *value, s *store.Stream) *streamWalk {
	w := &streamWalk{value: v, stream: s, entries: true}
	v.add(joinID(joinID(join(tagCounters, uint64(s.Added)), s.LastID), s.MaxDeletedID))
	for _, g := range s.Groups() {
		name := v.hash([]byte(g.Name()))
		v.add(join(joinID(join(name, tagGroup), g.LastID), uint64(g.Read)))
		for _, c := range g.Consumers() {
			names := join(name, v.hash([]byte(c.Name())))
			v.add(join(names, tagConsumer))
			w.owners = append(w.owners, owner{group: g, consumer: c, hash: names})
		}
		if released := g.Released(); released != nil {
			w.owners = append(w.owners, owner{group: g, consumer: released, hash: name})
		}
	}
	return w
}

func joinID(hash uint64, id store.StreamID) uint64 { return join(join(hash, id.Ms), id.Seq) }

func (w *streamWalk) addPart(n int) (done bool) {
	end := w.value.hasher.work + n
	if w.entries {
		if !w.addEntries(end) {
			return false
		}
		w.entries, w.next = false, store.StreamID{}
	}
	for len(w.owners) > 0 {
		if !w.addPending(w.owners[0], end) {
			return false
		}
		w.owners, w.next = w.owners[1:], store.StreamID{}
	}
	return true
}

// addEntries goes on until the hasher's work has reached end.
func (w *streamWalk) addEntries(end int) (done bool) {
	v := w.value
	it := w.stream.Range(w.next, store.MaxStreamID, false)
	for it.Next() {
		if v.hasher.work >= end {
			w.next = it.ID()
			return false
		}
		hash := joinID(tagEntry, it.ID())
		for range it.Fields() {
			name, content := it.Field()
			hash = join(join(hash, v.hash(name)), v.hash(content))
		}
		v.add(hash)
	}
	return true
}

// addPending goes on until the hasher's work has reached end.
func (w *streamWalk) addPending(o owner, end int) (done bool) {
	v := w.value
	for v.hasher.work < end {
		v.hasher.work += 2 // both lookups are searches
		id, more := o.consumer.NextPending(w.next)
		if !more {
			return true
		}
		_, delivery, _ := o.group.NextPending(id)
		v.add(join(joinID(join(o.hash, tagPending), id), uint64(delivery.Count)))
		w.next, more = id.Next()
		if !more {
			return true
		}
	}
	return false
}
