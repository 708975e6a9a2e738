package telemetry

import (
	"testing"
	"time"
)

func TestBucketsForPrometheusAreCumulative(t *testing.T) {
	var h histogram
	for _, d := range []time.Duration{4095, 4097, time.Millisecond, time.Minute} {
		h.add(d)
	}
	got := h.cumulative()
	for bound, want := range map[time.Duration]uint64{1 << 12: 1, 1 << 14: 2, 1 << 18: 2, 1 << 20: 3, 1 << 30: 3} {
		if got[bound.Seconds()] != want {
			t.Errorf("%d samples up to %v, want %d", got[bound.Seconds()], bound, want)
		}
	}
}
