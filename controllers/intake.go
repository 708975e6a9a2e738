package controllers

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// A new leader has every cluster in its queue, and its first reconcile of each makes some sixteen
// requests: it writes the status, reads the secrets and applies every object. If all workers did
// that, a cluster that needs a new primary, or the operator's grants for its lease, would wait for
// all that stand before it, and then share the API server with the rest. So the leader takes in
// clusters that are well a few at a time, and all others at once.

const (
	// workersPerIntake leaves fifteen of sixteen workers free.
	workersPerIntake = 16
	// longestIntake is how long a first reconcile keeps others waiting, because a webhook may hold
	// it for minutes. It is also how soon a cluster that waits asks again if nobody calls it.
	longestIntake = 5 * time.Second
)

// intake is the first reconciles of clusters that are well. The zero value is ready for use.
type intake struct {
	mu       sync.Mutex                         // guards what follows
	underWay map[types.NamespacedName]time.Time // by when they began
	waiting  map[types.NamespacedName]bool
}

// enter reports whether it is a cluster's turn, of which there are atOnce. Otherwise the cluster waits.
func (i *intake) enter(cluster types.NamespacedName, atOnce int, now time.Time) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.underWay == nil {
		i.underWay, i.waiting = map[types.NamespacedName]time.Time{}, map[types.NamespacedName]bool{}
	}
	if i.taken(now) >= atOnce {
		i.waiting[cluster] = true
		return false
	}
	i.underWay[cluster] = now
	return true
}

// leave notes that a reconcile has ended, and returns the clusters whose turn it may be now.
func (i *intake) leave(cluster types.NamespacedName, atOnce int, now time.Time) (next []types.NamespacedName) {
	i.mu.Lock()
	defer i.mu.Unlock()
	delete(i.underWay, cluster)
	delete(i.waiting, cluster)
	free := atOnce - i.taken(now)
	for other := range i.waiting {
		if len(next) >= free {
			break
		}
		delete(i.waiting, other)
		next = append(next, other)
	}
	return next
}

// taken counts the turns that are under way. The caller holds the mutex.
func (i *intake) taken(now time.Time) (n int) {
	for _, since := range i.underWay {
		if now.Sub(since) < longestIntake {
			n++
		}
	}
	return n
}

// intakesAtOnce is how many clusters to take in at this moment: none during a failover, which
// would interrupt them.
func (p *pass) intakesAtOnce() int {
	if p.upkeeps.giveWay(p.key, p.Now()) {
		return 0
	}
	return max(1, p.Workers/workersPerIntake)
}

// awaitsIntake reports whether to leave a cluster for later. Whatever ends its being well
// triggers a reconcile, which then asks again.
func (p *pass) awaitsIntake(ctx context.Context) bool {
	if p.memory.written != nil {
		return false // the first reconcile of a cluster that is well writes its status: see ruleOut
	}
	if p.c.Generation != p.c.Status.ObservedGeneration {
		return false // somebody waits for an edit to take effect
	}
	obs, _, err := p.observer.observe(ctx, p.c)
	if err != nil || !decide.MayWait(p.c, obs, p.Now()) {
		return false // the pass meets the error again, and reports it
	}
	return dialing(obs) || !p.intake.enter(p.key, p.intakesAtOnce(), p.Now())
}

// endIntake calls the next clusters. Every pass does, so that the intake goes on after a failover.
func (p *pass) endIntake() {
	for _, next := range p.intake.leave(p.key, p.intakesAtOnce(), p.Now()) {
		p.trigger(next)
	}
}
