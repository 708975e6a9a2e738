package command

import (
	"container/heap"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// groupNeeds answers as needed does, for many entries in ascending order, without asking every
// group about every entry. The groups must not change meanwhile.
type groupNeeds struct {
	s     *store.Stream
	asked int                // how often include was called
	read  store.StreamID     // all groups have read up to this entry
	next  *pendingHeap       // nil: the groups are still asked one by one
	last  *store.StreamGroup // the last one that had an entry pending; it is likely to have the next one, too
}

// fewEntries is how many entries are not worth a heap. An XADD to a capped stream removes one.
const fewEntries = 4

func (n *groupNeeds) include(id store.StreamID) bool {
	if n.asked++; n.asked <= fewEntries {
		return needed(n.s, id)
	}
	if n.next == nil {
		n.gather(id)
	}
	if n.read.Less(id) || n.last != nil && n.last.Delivery(id) != nil {
		return true
	}
	for len(*n.next) > 0 {
		first := &(*n.next)[0]
		if first.id == id {
			n.last = first.group
			return true
		}
		if id.Less(first.id) {
			break
		}
		var more bool
		if first.id, _, more = first.group.NextPending(id); more {
			heap.Fix(n.next, 0)
		} else {
			heap.Pop(n.next)
		}
	}
	return false
}

func (n *groupNeeds) gather(from store.StreamID) {
	n.read, n.next = store.MaxStreamID, &pendingHeap{}
	for _, g := range n.s.Groups() {
		if g.LastID.Less(n.read) {
			n.read = g.LastID
		}
		if id, _, ok := g.NextPending(from); ok {
			*n.next = append(*n.next, reference{g, id})
		}
	}
	heap.Init(n.next)
}

// pendingHeap has the next pending entry of each group, the smallest ID first.
type pendingHeap []reference

func (h pendingHeap) Len() int           { return len(h) }
func (h pendingHeap) Less(i, j int) bool { return h[i].id.Less(h[j].id) }
func (h pendingHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *pendingHeap) Push(x any)        { *h = append(*h, x.(reference)) }

func (h *pendingHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
