package process

import (
	"runtime/metrics"
	"slices"
)

// leastSlack is how much of the heap may always be garbage or free.
const leastSlack = 2 << 20

// Slack reports whether the heap should be collected, and its free pages returned. It is asked about once a second.
//
// The ballast saves collections while garbage comes fast. But a trickle fills it as well, in the end,
// and a burst leaves it full, so that every server would occupy that much more. So whenever the
// collector has had nothing to do since the last look, the heap is held to twice what is alive.
func (h *Heap) Slack() bool {
	if h.ballast == nil {
		return false
	}
	samples := []metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"}}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	before, live, held := h.cycles, value(1), value(2)+value(3)
	h.cycles = value(0)
	return h.swell.recheck(live) || h.cycles == before && outgrows(held, live)
}

// outgrows reports whether a size of the heap is more than twice another, apart from the ballast.
func outgrows(size, other int64) bool { return size-other > max(leastSlack, other-ballastSize) }

// swell follows a live heap that has doubled. Often a collection has met the buffers of a burst or of a snapshot. They
// count as alive until the next one, and an idle server makes no garbage that would cause it.
type swell struct {
	usual int64 // the live heap before; 0: not known
	looks int   // since it has doubled
}

// rechecks are the looks at which a swollen heap is collected: in pairs, since a sync.Pool outlasts one
// collection. What is still alive at the last one is needed.
var rechecks = []int{4, 5, 8, 9, 16, 17, 32, 33, 64, 65}

func (s *swell) recheck(live int64) bool {
	switch {
	case s.usual == 0 || live < s.usual || s.looks == slices.Max(rechecks):
		*s = swell{usual: live}
	case outgrows(live, s.usual):
		s.looks++
	default:
		s.looks = 0
	}
	return slices.Contains(rechecks, s.looks)
}
