// Package runtimemetrics exports the two figures of Go's runtime that show a leak. Prometheus's own collector has the same names,
// but would add dozens of series to each instance.
package runtimemetrics

import (
	"runtime"
	"runtime/metrics"

	"github.com/prometheus/client_golang/prometheus"
)

// Collectors returns the gauges go_goroutines and go_gc_heap_live_bytes.
func Collectors() []prometheus.Collector {
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "go_goroutines", Help: "Goroutines that exist."}, goroutines),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "go_gc_heap_live_bytes", Help: "Heap after the last collection."}, liveHeap),
	}
}

func goroutines() float64 { return float64(runtime.NumGoroutine()) }

func liveHeap() float64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return float64(sample[0].Value.Uint64())
}
