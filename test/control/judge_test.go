package control

import (
	"context"
	"net"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// judge has a writer at each instance, and holds a test to the rules "one primary" and "no more loss than promised".
type judge struct {
	c        *cluster
	recorder *robustness.Recorder
	stop     func() // returns when the writers have ended

	applications int // how many were started
}

// newJudge waits until the cluster is healthy and has acknowledged a write. The test defers verdict, which needs the test's context.
func (c *cluster) newJudge() *judge {
	c.t.Helper()
	o := c.ready()
	kind := robustness.Kind{Quorum: o.Spec.Durability.Mode == v1alpha1.DurabilityQuorum || o.Status.SyncTarget != nil,
		Lease: o.Spec.Failover.LeaseDuration.Duration}
	if bound := o.Spec.Durability.MaxLoss; bound != nil {
		kind.MaxLoss = bound.Duration
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	recorder := robustness.NewRecorder(ctx, robustness.Episode{Kind: kind}, o.Status.Voters)
	j := &judge{c: c, recorder: recorder, stop: func() { cancel(); running.Wait() }}
	c.t.Cleanup(j.stop)
	j.recorder.Saw(robustness.StatusOf(&o.Status))
	target := robustness.Target{Password: c.password(), DialInstance: func(ctx context.Context, name string) (net.Conn, error) {
		return (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", c.kubelet.clientAddress(name))
	}}
	running.Go(func() { j.recorder.WriteAtInstances(ctx, target) })
	running.Go(func() { j.followStatus(ctx) })
	j.awaitWrite()
	return j
}

func (j *judge) followStatus(ctx context.Context) {
	for ticks := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-ticks {
		if o := new(v1alpha1.LockstepCluster); stage.client.Get(ctx, j.c.key, o) == nil {
			j.recorder.Saw(robustness.StatusOf(&o.Status))
		}
	}
}

// awaitWrite waits until the primary has acknowledged a new write, so that the record has that primary.
func (j *judge) awaitWrite() {
	j.c.t.Helper()
	now := j.recorder.Now()
	j.c.eventually("the judge's writer is served", func(o *v1alpha1.LockstepCluster) bool {
		return j.recorder.HasAcknowledged(o.Status.Primary, now)
	})
}

// strike sends an instance a signal, and records that as a fault until end is called. Only such a fault excuses a loss.
func (j *judge) strike(name string, signal syscall.Signal, effect robustness.Effect) (end func()) {
	j.c.t.Helper()
	end = j.recorder.Begin(robustness.Fault{Name: name + " is " + string(effect), Impairs: []string{name}, Effect: effect})
	j.c.succeeds(j.c.kubelet.signal(name, signal))
	return end
}

// startApplication starts a client that writes through the Service, and whose writes the verdict covers too.
func (j *judge) startApplication(valueBytes int, pace time.Duration) *application {
	j.c.t.Helper()
	j.applications++
	app := j.c.startApplication(j.recorder, robustness.Application{
		Name: strconv.Itoa(j.applications), Routes: []robustness.Route{j.c.route()}, ValueBytes: valueBytes, Pace: pace, Timeout: patience,
	})
	stopOthers := j.stop
	j.stop = func() { app.stop(); stopOthers() }
	return app
}

// verdict also looks for a second primary if the test has failed. Only a healthy cluster can tell what is lost.
func (j *judge) verdict() {
	t := j.c.t
	t.Helper()
	var final redis.Cmdable
	if !t.Failed() {
		j.awaitWrite()
		j.stop()
		o := j.c.ready()
		j.recorder.Saw(robustness.StatusOf(&o.Status))
		final = j.c.clientOf(o.Status.Primary)
	}
	j.stop()
	record, err := j.recorder.Finish(t.Context(), final)
	j.c.succeeds(err)
	for _, violation := range robustness.JudgeSafety(record) {
		t.Errorf("%s", violation)
	}
}
