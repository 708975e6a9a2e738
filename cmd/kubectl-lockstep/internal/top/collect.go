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

const (
	// mostTunnels is more than a cluster has instances.
	mostTunnels = 16
	// mostShards is how many primaries of a set are asked. Each takes a connection through the API server.
	mostShards = 64
)

var errSilent = errors.New("no answer")

// collector keeps the observations of one cluster or set current, until stop is called.
type collector struct {
	kube Kubernetes
	stop context.CancelFunc
	// running counts its goroutines. One that is dialing a frozen API server ends only when the dial does.
	running sync.WaitGroup

	// onlyPrimary is for a shard in its set's overview.
	onlyPrimary bool

	mu      *sync.Mutex // guards what follows; a set shares it with its shards
	seen    observations
	workers map[string]context.CancelFunc // by instance
	shards  map[string]shardCollector     // of a set, by name
	chosen  string                        // the instance whose load is sampled; empty: the primary
	paused  bool                          // nobody looks, so no load is sampled
}

// shardCollector gets its resource from the collector of its set.
type shardCollector struct {
	*collector
	take func(*v1alpha1.LockstepCluster, time.Time)
}

func newCollector(ctx context.Context, kube Kubernetes) (*collector, context.Context) {
	c := &collector{kube: kube, mu: &sync.Mutex{}, workers: map[string]context.CancelFunc{}, shards: map[string]shardCollector{}}
	c.seen = observations{
		instances: map[string]*instanceObservations{}, workloads: map[string]workload{}, watched: map[string]*observations{},
		operator: &operatorObservations{},
	}
	ctx, c.stop = context.WithCancel(ctx)
	return c, ctx
}

// collectCluster begins with a cluster as it was read at some time.
func collectCluster(ctx context.Context, kube Kubernetes, subject Subject, readAt time.Time) *collector {
	c, ctx := newCollector(ctx, kube)
	name := subject.Cluster.Name
	c.update(func(*observations) {
		c.chosen, c.paused = subject.Instance, subject.HealthOnly
		c.takeCluster(ctx, subject.Cluster, readAt)
	})
	c.pollResource(ctx, func(asking context.Context) error {
		cluster, err := kube.Cluster(asking, name)
		if err == nil {
			c.update(func(*observations) { c.takeCluster(ctx, cluster, time.Now()) })
		}
		return err
	})
	c.watchOperator(ctx)
	c.every(ctx, func() { c.nameClients(ctx) })
	if !subject.HealthOnly {
		c.watchEvents(ctx, "LockstepCluster", name)
	}
	return c
}

// collectSet asks only the primaries: a set may have hundreds of instances.
func collectSet(ctx context.Context, kube Kubernetes, subject Subject) *collector {
	c, ctx := newCollector(ctx, kube)
	name := subject.Set.Name
	c.update(func(*observations) { c.takeSet(ctx, subject.Set, subject.Shards, time.Now()) })
	c.pollResource(ctx, func(asking context.Context) error {
		set, shards, err := kube.Set(asking, name)
		if err == nil {
			c.update(func(*observations) { c.takeSet(ctx, set, shards, time.Now()) })
		}
		return err
	})
	c.watchOperator(ctx)
	if !subject.HealthOnly {
		c.watchEvents(ctx, "LockstepShardSet", name)
	}
	return c
}

// takeSet gives each shard a collector. The caller holds mu.
func (c *collector) takeSet(ctx context.Context, set *v1alpha1.LockstepShardSet, shards []v1alpha1.LockstepCluster, now time.Time) {
	o := &c.seen
	o.noteGeneration(set.Generation, set.Status.ObservedGeneration, now)
	o.set, o.shards, o.readAt = set, shards, now
	for name, shard := range c.shards {
		if o.shard(name) == nil {
			shard.stop()
			delete(c.shards, name)
			delete(o.watched, name)
		}
	}
	for _, s := range set.Status.Shards {
		cluster := o.shard(s.Name)
		if _, known := c.shards[s.Name]; !known && cluster != nil && len(c.shards) < mostShards {
			shard, ctx := newCollector(ctx, c.kube)
			shard.mu, shard.seen.operator, shard.onlyPrimary, shard.paused = c.mu, o.operator, true, true
			take := func(cluster *v1alpha1.LockstepCluster, now time.Time) { shard.takeCluster(ctx, cluster, now) }
			c.shards[s.Name], o.watched[s.Name] = shardCollector{shard, take}, &shard.seen
		}
		if shard, known := c.shards[s.Name]; known {
			shard.take(cluster, now)
		}
	}
}

// noteGeneration is called before readAt is set. A status that is out of date at the first look may have been so for long.
func (o *observations) noteGeneration(ofSpec, observed int64, now time.Time) {
	switch {
	case observed >= ofSpec:
		o.specUnseenSince = time.Time{}
	case o.readAt.IsZero():
		o.specUnseenSince = now.Add(-staleAfter)
	case o.specUnseenSince.IsZero():
		o.specUnseenSince = now
	}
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
	o.noteGeneration(cluster.Generation, cluster.Status.ObservedGeneration, now)
	o.operator.name(cluster.Status.Operator)
	o.cluster, o.readAt = cluster, now
	if c.onlyPrimary {
		members = slices.DeleteFunc(slices.Clone(members), func(m v1alpha1.Member) bool { return m.Name != cluster.Status.Primary })
	}
	for name, stop := range c.workers {
		if _, exists := findMember(members, name); !exists {
			stop()
			delete(c.workers, name)
			delete(o.instances, name)
		}
	}
	for _, m := range members {
		if c.workers[m.Name] == nil && len(c.workers) < mostTunnels {
			w := newWorker(c, m.Name)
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
