package top

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// mostTunnels is more than a cluster has instances.
const mostTunnels = 16

var errSilent = errors.New("no answer")

// collector keeps the observations of one cluster or set current, until stop is called.
type collector struct {
	kube Kubernetes
	stop context.CancelFunc
	// running counts its goroutines. One that is dialing a frozen API server ends only when the dial does.
	running sync.WaitGroup

	mu      sync.Mutex // guards what follows
	seen    observations
	workers map[string]context.CancelFunc // by instance
	chosen  string                        // the instance whose load is sampled; empty: the primary
	paused  bool                          // nobody looks, so no load is sampled
}

func newCollector(ctx context.Context, kube Kubernetes) (*collector, context.Context) {
	c := &collector{kube: kube, workers: map[string]context.CancelFunc{}}
	c.seen.instances, c.seen.workloads = map[string]*instanceObservations{}, map[string]workload{}
	ctx, c.stop = context.WithCancel(ctx)
	return c, ctx
}

// collectCluster begins with a cluster as it was read at some time.
func collectCluster(ctx context.Context, kube Kubernetes, first *v1alpha1.LockstepCluster, readAt time.Time, chosen string) *collector {
	c, ctx := newCollector(ctx, kube)
	c.update(func(*observations) {
		c.chosen = chosen
		c.takeCluster(ctx, first, readAt)
	})
	c.pollResource(ctx, func(asking context.Context) error {
		cluster, err := kube.Cluster(asking, first.Name)
		if err == nil {
			c.update(func(*observations) { c.takeCluster(ctx, cluster, time.Now()) })
		}
		return err
	})
	c.watchEvents(ctx, "LockstepCluster", first.Name)
	c.every(ctx, func() { c.nameClients(ctx) })
	return c
}

// collectSet reads resources alone: a set may have hundreds of instances.
func collectSet(ctx context.Context, kube Kubernetes, first *v1alpha1.LockstepShardSet, shards []v1alpha1.LockstepCluster) *collector {
	c, ctx := newCollector(ctx, kube)
	c.seen.set, c.seen.shards, c.seen.readAt = first, shards, time.Now()
	c.pollResource(ctx, func(asking context.Context) error {
		set, shards, err := kube.Set(asking, first.Name)
		if err == nil {
			c.update(func(o *observations) { o.set, o.shards, o.readAt = set, shards, time.Now() })
		}
		return err
	})
	c.watchEvents(ctx, "LockstepShardSet", first.Name)
	return c
}

// update must not wait for anything.
func (c *collector) update(change func(*observations)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(&c.seen)
}

func (c *collector) model(now time.Time) *Model {
	c.mu.Lock()
	defer c.mu.Unlock()
	return buildModel(&c.seen, c.chosen, now)
}

func (c *collector) look(chosen string, paused bool) {
	c.update(func(*observations) { c.chosen, c.paused = chosen, paused })
}

// every runs work now, and then once in each period.
func (c *collector) every(ctx context.Context, work func()) {
	c.running.Go(func() {
		for began := time.Now(); ctx.Err() == nil; began = time.Now() {
			work()
			pause(ctx, period-time.Since(began))
		}
	})
}

func pause(ctx context.Context, length time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
}

// pollResource polls instead of watching, because a watch that is silent proves nothing about the age of a status.
func (c *collector) pollResource(ctx context.Context, read func(context.Context) error) {
	c.every(ctx, func() {
		asking, cancel := context.WithTimeoutCause(ctx, 5*patience, errSilent) // a slow answer is better than none
		defer cancel()
		err := read(asking)
		c.update(func(o *observations) { o.apiProblem = explain(err, "get the resource") })
	})
}

// takeCluster notes what has changed, and gives each instance a worker. The caller holds mu.
func (c *collector) takeCluster(ctx context.Context, cluster *v1alpha1.LockstepCluster, now time.Time) {
	o, members := &c.seen, cluster.Status.Members
	if o.cluster != nil {
		o.noteReadiness(members, now)
	}
	o.noteEpoch(cluster.Status.Epoch)
	o.noteFailover(cluster.Status.LastFailover)
	o.cluster, o.readAt = cluster, now
	for name, stop := range c.workers {
		if _, exists := findMember(members, name); !exists {
			stop()
			delete(c.workers, name)
			delete(o.instances, name)
		}
	}
	for _, m := range members {
		if c.workers[m.Name] == nil && len(c.workers) < mostTunnels {
			w := &worker{collector: c, name: m.Name, own: &instanceObservations{}}
			working, stop := context.WithCancel(ctx)
			o.instances[m.Name], c.workers[m.Name] = w.own, stop
			c.running.Go(func() { w.run(working) })
		}
	}
}

func findMember(members []v1alpha1.Member, name string) (v1alpha1.Member, bool) {
	if i := slices.IndexFunc(members, func(m v1alpha1.Member) bool { return m.Name == name }); i >= 0 {
		return members[i], true
	}
	return v1alpha1.Member{}, false
}

func (c *collector) watchEvents(ctx context.Context, kind, name string) {
	c.every(ctx, func() {
		err := c.kube.WatchEvents(ctx, kind, name, func(e *corev1.Event) {
			c.update(func(o *observations) {
				o.eventsProblem = ""
				o.noteKubernetesEvent(e)
			})
		})
		c.update(func(o *observations) { o.eventsProblem = explain(err, "watch events") })
		if err != nil {
			pause(ctx, longestBackoff)
		}
	})
}
