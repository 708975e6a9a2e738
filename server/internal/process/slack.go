package process

import "runtime/metrics"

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
	return h.cycles == before && held-live > max(leastSlack, live-ballastSize)
}
