package controllers

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/tools/events"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// TestAFenceThatNobodyAwaitsOutlivesItsPass: the pass stores its next step while the request is under way.
func TestAFenceThatNobodyAwaitsOutlivesItsPass(t *testing.T) {
	listened(t, func(t *testing.T, f *Fleet, w *fakeWorld, i *fakeInstance, _ *atomic.Int64) {
		r := &Reconciler{Options: Options{Now: time.Now}, Fleet: f}
		for epoch := uint64(2); epoch < 100; epoch++ {
			c, obs := wellCluster()
			p := passOf(r, c, obs)
			never := func(map[string]decide.View) bool { return false }
			p.driver(t.Context()).Host.Broadcast(instance.FenceRequest{Epoch: epoch}, []string{"demo-1"}, nil, time.Second, never)
			p.Scope = nil
			synctest.Wait()
			w.look(func() {
				if i.epoch != epoch {
					t.Fatalf("the instance has epoch %d, want %d", i.epoch, epoch)
				}
			})
		}
	})
}

// orderingHost turns every decision into follow orders under an acting primary, and accepts every status.
type orderingHost struct {
	failover.Host
	pass   *pass
	orders []decide.FollowOrder
}

func (h orderingHost) Observe() (decide.Observation, error) { return h.pass.Obs, nil }
func (orderingHost) Lock() failover.Lock                    { return failover.Lock{} }
func (orderingHost) Grants() failover.Grants                { return failover.Grants{} }
func (orderingHost) Assign(decide.LeaseAssignment)          {}

func (h orderingHost) Decided() {
	h.pass.Decision = decide.Decision{Step: decide.Step{Kind: decide.StepNone}, Lease: &decide.LeaseAssignment{}, Follow: h.orders}
}

func (h orderingHost) Store(next *v1alpha1.LockstepCluster) error {
	next.ResourceVersion += "1"
	h.pass.Cluster = next
	return nil
}

// TestFullCopiesThatBeginTogetherAreAllAnnounced: the orders leave side by side, and the pass has one memory.
func TestFullCopiesThatBeginTogetherAreAllAnnounced(t *testing.T) {
	listened(t, func(t *testing.T, f *Fleet, w *fakeWorld, _ *fakeInstance, _ *atomic.Int64) {
		var targets []Target
		var orders []decide.FollowOrder
		for _, name := range []string{"demo-2", "demo-3"} {
			targets = append(targets, Target{Name: name, PodUID: name, IP: w.start(name, nil).ip, Silence: time.Second})
			orders = append(orders, decide.FollowOrder{Name: name, Full: true, Request: instance.FollowRequest{Epoch: 1}})
		}
		f.Track(testKey, targets)
		synctest.Wait()
		for range 100 {
			recorder := events.NewFakeRecorder(10)
			r := &Reconciler{Options: Options{Now: time.Now, Events: recorder, Metrics: NewMetrics(prometheus.NewRegistry())}, Fleet: f}
			c, obs := wellCluster()
			c.Status.ReplicationID = "" // so nobody is an outsider
			p := passOf(r, c, obs)
			driver := p.driver(t.Context())
			driver.Host = orderingHost{driver.Host, p, orders}
			if err := driver.Settle(); err != nil { // no order is sent before the first write of the status
				t.Fatal(err)
			}
			if err := driver.Command(); err != nil {
				t.Fatal(err)
			}
			if len(recorder.Events) != 2 || len(p.memory.seen) != 2 {
				t.Fatalf("%d events, and %d copies are remembered; want 2 of each", len(recorder.Events), len(p.memory.seen))
			}
		}
	})
}
