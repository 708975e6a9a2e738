package archiver

import (
	"encoding/json"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/runtimemetrics"
)

// API serves the operator. The listener has to authenticate it.
func (a *Archiver) API() http.Handler {
	status := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(a.Status()) // fails only if the caller is gone
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+control.PathStatus, status)
	mux.HandleFunc("PUT "+control.PathAssignment, func(w http.ResponseWriter, r *http.Request) {
		var assignment control.Assignment
		err := json.NewDecoder(http.MaxBytesReader(w, r.Body, control.MaxBody)).Decode(&assignment)
		if err == nil {
			err = a.Assign(assignment)
		}
		if err != nil {
			http.Error(w, "invalid assignment: "+err.Error(), http.StatusBadRequest)
			return
		}
		status(w, r)
	})
	return mux
}

// Health serves the liveness probe and the metrics.
func (a *Archiver) Health() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(runtimemetrics.Collectors()...)
	gauge := func(name, help string, value func(control.Status) time.Time) {
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			return max(0, float64(value(a.Status()).UnixMilli())/1000)
		}))
	}
	gauge("lockstep_archiver_current_timestamp_seconds", "Every write before this time can be restored; 0 without a base.",
		func(s control.Status) time.Time { return s.CurrentAsOf })
	gauge("lockstep_archiver_last_base_timestamp_seconds", "The time of the newest base; 0 without one.",
		func(s control.Status) time.Time {
			if s.LastBase == nil {
				return time.Time{}
			}
			return s.LastBase.Time
		})
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+control.PathHealth, func(http.ResponseWriter, *http.Request) {})
	mux.Handle("GET "+control.PathMetrics, promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	return mux
}
