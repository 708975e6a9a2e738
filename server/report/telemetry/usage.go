package telemetry

import (
	"maps"
	"time"

	"github.com/lockstep-db/lockstep/server/report/admin"
)

// Usage is a copy of what the metrics say about commands and errors.
func (r *Recorder) Usage() *admin.Usage {
	u := &admin.Usage{Commands: map[string]admin.CommandUsage{}, Errors: maps.Clone(r.host.Stats.errors)}
	r.eachCommandStat(func(name string, st *commandStat) {
		c := admin.CommandUsage{Calls: st.calls, Failed: st.failed, Rejected: st.rejected, Time: st.time}
		if st.hist != nil && st.hist.count == st.calls { // calls that were not tracked would pass for the slowest
			c.Buckets = st.hist.cumulative()
		}
		u.Commands[name] = c
	})
	return u
}

// cumulative counts the samples below each power of four from 4 µs to 1 s. Buckets begin at those, so it is exact.
func (h *histogram) cumulative() map[float64]uint64 {
	counts := map[float64]uint64{}
	next, sum := 0, uint64(0)
	for bound := time.Duration(1 << 12); bound <= 1<<30; bound <<= 2 {
		for ; next < bucketOf(bound); next++ {
			sum += uint64(h.bucket[next])
		}
		counts[bound.Seconds()] = sum
	}
	return counts
}
