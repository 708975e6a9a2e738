package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"
)

// health answers the kubelet's probes for as long as the process lives. A manager cannot do that: there is none while the
// API server is away, and the kubelet would kill an operator that only waits for it.
type health struct {
	mu sync.Mutex // guards what follows
	// synced waits for the caches of the present manager; nil when there is no manager.
	synced func(context.Context) bool
}

// follow makes readiness that of a manager's caches; with nil the operator is not ready.
func (h *health) follow(synced func(context.Context) bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.synced = synced
}

func (h *health) ready(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	synced := h.synced
	h.mu.Unlock()
	switch {
	case synced == nil:
		http.Error(w, "the operator is starting, or cannot use the API server: see its log", http.StatusServiceUnavailable)
	case !synced(r.Context()):
		http.Error(w, "the caches are not filled yet", http.StatusServiceUnavailable)
	default:
		fmt.Fprint(w, "ok")
	}
}

// serve answers at the address until stop is called; with the address 0 or none, nowhere.
func (h *health) serve(address string) (stop func(), err error) {
	if address == "" || address == "0" {
		return func() {}, nil
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--health-address %q: %w", address, err)
	}
	paths := http.NewServeMux()
	paths.HandleFunc("/healthz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "ok") })
	paths.HandleFunc("/readyz", h.ready)
	// A standby keeps silent connections open here, for much less than that: see controllers.Succession.
	server := &http.Server{Handler: paths, ReadHeaderTimeout: 30 * time.Second, IdleTimeout: 30 * time.Second}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // should it fail, so does the liveness probe
	return func() {
		_ = server.Close() // the process is ending
		serving.Wait()
	}, nil
}
