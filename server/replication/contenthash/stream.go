package contenthash

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// Tags keep the kinds of a stream's elements apart.
const (
	tagCounters = iota + 1
	tagEntry
	tagGroup
	tagConsumer
	tagPending
)

// streamWalk goes through a stream that does not change meanwhile: first the entries, then each group with its consumers
// and what is pending at them.
type streamWalk struct {
	value   *value
	stream  *store.Stream
	entries bool           // are yet to be completed
	next    store.StreamID // where to go on, among the entries or the owner's pending entries

	groups    func() *store.StreamGroup
	group     *store.StreamGroup // under way; nil: none is
	groupHash uint64             // of its name
	consumers func() *store.StreamConsumer
	owner     owner // whose pending entries are yet to be completed; zero: nobody's

	bookkeeping *uint64 // sums up Value.Bookkeeping; nil: that is a part of the value
}

// addCounted adds an element that has a counter.
func (w *streamWalk) addCounted(element uint64, counter int64) {
	if w.bookkeeping != nil {
		*w.bookkeeping += join(element, uint64(counter))
		counter = 0
	}
	w.value.add(join(element, uint64(counter)))
}

// owner is a consumer of a group, or the place of the entries that consumers have given back.
type owner struct {
	consumer *store.StreamConsumer
	hash     uint64 // of the names of group and consumer
}

func (v *value) addStream(s *store.Stream) {
	// The walk has a value of its own, which keeps the values of all other types off the heap.
	whole := &value{pass: v.pass}
	newStreamWalk(whole, s).addPart(math.MaxInt / 2)
	v.sum, v.elements = whole.sum, whole.elements
}

// newStreamWalk adds the counters.
func newStreamWalk(v *value, s *store.Stream) *streamWalk {
	v.add(joinID(joinID(join(tagCounters, uint64(s.Added)), s.LastID), s.MaxDeletedID))
	return &streamWalk{value: v, stream: s, entries: true, groups: s.GroupCursor()}
}

func joinID(hash uint64, id store.StreamID) uint64 { return join(join(hash, id.Ms), id.Seq) }

func (w *streamWalk) addPart(n int) (done bool) {
	end := w.value.pass.work + n
	if w.entries {
		if !w.addEntries(end) {
			return false
		}
		w.entries, w.next = false, store.StreamID{}
	}
	for w.value.pass.work < end {
		switch {
		case w.owner.consumer != nil:
			if w.addPending(w.owner, end) {
				w.owner, w.next = owner{}, store.StreamID{}
			}
		case w.group != nil:
			w.addConsumer()
		case !w.addGroup():
			return true
		}
	}
	return false
}

// addGroup begins the next group, and reports whether there is one.
func (w *streamWalk) addGroup() bool {
	g := w.groups()
	if g == nil {
		return false
	}
	w.group, w.groupHash, w.consumers = g, w.value.hash([]byte(g.Name())), g.ConsumerCursor()
	w.addCounted(joinID(join(w.groupHash, tagGroup), g.LastID), g.Read)
	w.owner = owner{consumer: g.Released(), hash: w.groupHash}
	return true
}

// addConsumer begins the next consumer of the group, or ends the group.
func (w *streamWalk) addConsumer() {
	c := w.consumers()
	switch {
	case c == nil:
		w.group = nil
	case c.Name() == "": // servers without XNACK keep released entries there, and pass them on in that form
		w.owner = owner{consumer: c, hash: w.groupHash}
	default:
		names := join(w.groupHash, w.value.hash([]byte(c.Name())))
		if w.bookkeeping != nil { // its pending entries have its name, too
			*w.bookkeeping += join(names, tagConsumer)
		} else {
			w.value.add(join(names, tagConsumer))
		}
		w.owner = owner{consumer: c, hash: names}
	}
}

// addEntries goes on until the step's work has reached end.
func (w *streamWalk) addEntries(end int) (done bool) {
	v := w.value
	it := w.stream.Range(w.next, store.MaxStreamID, false)
	for it.Next() {
		if v.pass.work >= end {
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

// addPending goes on until the step's work has reached end.
func (w *streamWalk) addPending(o owner, end int) (done bool) {
	v := w.value
	for v.pass.work < end {
		v.pass.work += 2 // both lookups are searches
		id, more := o.consumer.NextPending(w.next)
		if !more {
			return true
		}
		_, delivery, _ := w.group.NextPending(id)
		w.addCounted(joinID(join(o.hash, tagPending), id), delivery.Count)
		w.next, more = id.Next()
		if !more {
			return true
		}
	}
	return false
}
