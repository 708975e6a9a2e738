package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestTheOperatorIsAliveWhileTheAPIServerIsAway: the kubelet would kill it otherwise, and start it again ever more slowly.
func TestTheOperatorIsAliveWhileTheAPIServerIsAway(t *testing.T) {
	asked := make(chan struct{}, 1)
	away := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		select {
		case asked <- struct{}{}:
		default:
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer away.Close()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	text := fmt.Sprintf("{clusters: [{name: a, cluster: {server: %q}}], contexts: [{name: a, context: {cluster: a}}], current-context: a}", away.URL)
	if err := os.WriteFile(kubeconfig, []byte("# Leads to an API server that is away.\n"+text), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", kubeconfig)
	metrics.Registry = prometheus.NewRegistry() // a registry takes the operator's metrics only once

	f := flags{logLevel: "info", metricsAddress: "0", healthAddress: fmt.Sprintf("127.0.0.1:%d", servertest.FreePort(t))}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- operate(ctx, f, io.Discard) }()
	select {
	case <-asked:
	case err := <-ended:
		t.Fatalf("the operator has ended: %v", err)
	}
	for path, want := range map[string]int{"/healthz": http.StatusOK, "/readyz": http.StatusServiceUnavailable} {
		response, err := http.Get("http://" + f.healthAddress + path)
		if err != nil {
			t.Errorf("%s: %v", path, err)
			continue
		}
		response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("%s answers %s, want %d", path, response.Status, want)
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Errorf("the operator ends with: %v", err)
	}
}

func TestTheOperatorIsReadyWhenTheCachesOfItsManagerAreFilled(t *testing.T) {
	probes := &health{}
	for filled, want := range map[bool]int{false: http.StatusServiceUnavailable, true: http.StatusOK} {
		probes.follow(func(context.Context) bool { return filled })
		answer := httptest.NewRecorder()
		probes.ready(answer, httptest.NewRequest(http.MethodGet, "/readyz", nil))
		if answer.Code != want {
			t.Errorf("caches filled: %v; /readyz answers %d, want %d", filled, answer.Code, want)
		}
	}
}
