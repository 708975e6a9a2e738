package telemetry

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// eachCommandStat visits the commands that were called or rejected, by name.
func (r *Recorder) eachCommandStat(visit func(name string, st *commandStat)) {
	for _, spec := range r.host.Commands.Sorted() {
		if st := &r.host.Stats.perCommand[spec.ID()]; st.calls > 0 || st.rejected > 0 {
			visit(spec.FullName(), st)
		}
	}
}

// InfoCommandstats writes that section of INFO.
func (r *Recorder) InfoCommandstats(b *Info) {
	b.Section("Commandstats")
	r.eachCommandStat(func(name string, st *commandStat) {
		us := float64(st.time) / float64(time.Microsecond)
		b.Fieldf("cmdstat_"+name, "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
			st.calls, int64(us), us/float64(max(1, st.calls)), st.rejected, st.failed)
	})
}

// InfoErrorstats writes that section of INFO.
func (r *Recorder) InfoErrorstats(b *Info) {
	b.Section("Errorstats")
	for _, code := range slices.Sorted(maps.Keys(r.host.Stats.errors)) {
		b.Fieldf("errorstat_"+code, "count=%d", r.host.Stats.errors[code])
	}
}

// InfoLatencystats writes that section of INFO.
func (r *Recorder) InfoLatencystats(b *Info) {
	b.Section("Latencystats")
	if !r.host.Config().LatencyTracking {
		return
	}
	r.eachCommandStat(func(name string, st *commandStat) {
		if st.hist == nil || st.hist.count == 0 {
			return
		}
		parts := make([]string, 0, 3)
		for _, p := range r.host.Config().LatencyPercentiles {
			parts = append(parts, fmt.Sprintf("p%s=%.3f", trimFloat(p), float64(st.hist.percentile(p))/1e3))
		}
		b.Field("latency_percentiles_usec_"+name, strings.Join(parts, ","))
	})
}

func trimFloat(f float64) string { return strings.TrimSuffix(fmt.Sprintf("%g", f), ".0") }

// InfoHotkeys writes that section of INFO.
func (r *Recorder) InfoHotkeys(b *Info) {
	b.Section("Hotkeys")
	if r.hot != nil {
		b.Field("hotkeys-tracking-active", r.hot.active())
	}
}
