package controllers

import (
	"errors"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestTheLossCanBeAlertedOn: the counters appeared with the first loss, in which Prometheus sees no increase.
func TestTheLossCanBeAlertedOn(t *testing.T) {
	m, demo := NewMetrics(prometheus.NewRegistry()), types.NamespacedName{Namespace: "default", Name: "demo"}
	report := func(epoch int64, lost *int64) *v1alpha1.FailoverReport {
		return &v1alpha1.FailoverReport{Epoch: epoch, From: "demo-1", To: "demo-2", BytesLost: lost}
	}
	of := func(bytes int64) *int64 { return &bytes }
	for _, step := range []struct {
		name          string
		happen        func()
		lost, unknown float64
	}{
		{"the cluster is seen", func() { m.begin(demo) }, 0, 0},
		{"it gets its first primary", func() { m.failover(demo, &v1alpha1.FailoverReport{Epoch: 1, To: "demo-1"}) }, 0, 0},
		{"a failover loses nothing", func() { m.failover(demo, report(2, of(0))) }, 0, 0},
		{"a failover loses 100 bytes", func() { m.failover(demo, report(3, of(100))) }, 100, 0},
		{"the old primary reveals 30 more", func() { m.corrected(demo, report(3, of(100)), report(3, of(130))) }, 130, 0},
		{"the same report is seen again", func() { m.corrected(demo, report(3, of(130)), report(3, of(130))) }, 130, 0},
		{"a later failover is no correction", func() { m.corrected(demo, report(3, of(130)), report(4, of(500))) }, 130, 0},
		{"nobody knows what a failover has lost", func() { m.failover(demo, report(5, nil)) }, 130, 1},
	} {
		step.happen()
		if testutil.CollectAndCount(m.lost) != 1 || testutil.CollectAndCount(m.unbounded) != 1 {
			t.Fatalf("%s: a counter has no series", step.name)
		}
		if lost, unknown := testutil.ToFloat64(m.lost), testutil.ToFloat64(m.unbounded); lost != step.lost || unknown != step.unknown {
			t.Errorf("%s: %v bytes lost and %v unknown losses, want %v and %v", step.name, lost, unknown, step.lost, step.unknown)
		}
	}
}

// TestAnOperatorThatStandsByHasTheCounters: it may fail over the moment it takes the lock, and then a series began with a loss.
func TestAnOperatorThatStandsByHasTheCounters(t *testing.T) {
	c, _ := wellCluster()
	s, m := newSceneInMemory(t), NewMetrics(prometheus.NewRegistry())
	s.operator.stop()
	c.Namespace = s.namespace
	r := NewReconciler(Options{Client: s.client, Live: s.client, Connect: s.world, Leadership: NewLeadership(time.Minute, time.Now), Metrics: m, Now: time.Now})
	expect := func(after error, want int) {
		t.Helper()
		_, err := r.listen(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(c)})
		if err := errors.Join(after, err); err != nil {
			t.Fatal(err)
		}
		if lost, unknown := testutil.CollectAndCount(m.lost), testutil.CollectAndCount(m.unbounded); lost != want || unknown != want {
			t.Errorf("the counters have %d and %d series, want %d", lost, unknown, want)
		}
	}
	expect(s.client.Create(t.Context(), c), 1)
	expect(s.client.Delete(t.Context(), c), 0)
}
