package keystats

import (
	"cmp"
	"container/heap"
	"slices"
)

// ranking keeps the keys with the highest priorities, of any number that it is offered.
type ranking struct {
	most      int
	kept      rankedKeys
	threshold float64 // the highest priority that was not kept; 0 while all were
}

type rankedKey struct {
	keyFacts
	priority float64
}

// admits reports whether to call add. The two are apart because describing a key copies its name.
func (r *ranking) admits(priority float64) bool {
	hasRoom := len(r.kept) < r.most
	if (hasRoom && priority > r.threshold) || (!hasRoom && r.most > 0 && priority > r.kept[0].priority) {
		return true
	}
	if priority > r.threshold {
		r.threshold = priority
	}
	return false
}

func (r *ranking) add(key keyFacts, priority float64) {
	if len(r.kept) < r.most {
		heap.Push(&r.kept, rankedKey{key, priority})
		return
	}
	r.threshold = r.kept[0].priority
	r.kept[0] = rankedKey{key, priority}
	heap.Fix(&r.kept, 0)
}

// forget removes the keys of a database. The threshold stays, since the keys below it are gone for good.
func (r *ranking) forget(database int) {
	r.kept = slices.DeleteFunc(r.kept, func(k rankedKey) bool { return k.database == database })
	heap.Init(&r.kept)
}

// sorted returns the keys, the highest priority first.
func (r *ranking) sorted() []rankedKey {
	return slices.SortedFunc(slices.Values(r.kept), func(a, b rankedKey) int {
		return cmp.Or(cmp.Compare(b.priority, a.priority), cmp.Compare(a.name, b.name))
	})
}

// rankedKeys is a heap with the lowest priority first.
type rankedKeys []rankedKey

func (h rankedKeys) Len() int           { return len(h) }
func (h rankedKeys) Less(i, j int) bool { return h[i].priority < h[j].priority }
func (h rankedKeys) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *rankedKeys) Push(key any)      { *h = append(*h, key.(rankedKey)) }

func (h *rankedKeys) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
