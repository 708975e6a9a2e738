package controllers

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// concludeWithin is how long an operator that was told to end goes on with changes of primary.
// That is enough to wait out the lease of a frozen one, and with the manager's own end it is
// less than the pod's grace period.
const concludeWithin = 3 * time.Second

// changes are the changes of primary that this operator is in the middle of. Clients' writes
// wait for them, so an operator that was told to end first completes them: the next one would
// need up to a second before it could go on. A primary that serves need not wait for anybody,
// so the ending operator leaves planned changes to the next one.
type changes struct {
	mu       sync.Mutex // guards what follows
	ending   bool       // no planned change begins any more
	underWay map[types.NamespacedName]bool
	none     chan struct{} // closed when ending and nothing is under way; nil before ending
}

func (c *changes) isEnding() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ending
}

// begin reports whether to take a step of a change of primary. It notes that the change is
// under way, until done.
func (c *changes) begin(cluster types.NamespacedName, step decide.Step) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending && step.Plans() {
		return false
	}
	if step.Kind == decide.StepConfirm {
		return true // it may turn out that the primary is well
	}
	if c.underWay == nil {
		c.underWay = map[types.NamespacedName]bool{}
	}
	c.underWay[cluster] = true
	return true
}

// done notes that this operator can do no more about a cluster's primary now.
func (c *changes) done(cluster types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.underWay, cluster)
	c.tellIfNone()
}

// tellIfNone is called with the mutex held.
func (c *changes) tellIfNone() {
	if c.none != nil && len(c.underWay) == 0 {
		close(c.none)
		c.none = nil
	}
}

// conclude keeps planned changes from beginning, and returns when no change is under way, or
// when the context ends.
func (c *changes) conclude(ctx context.Context) {
	none := make(chan struct{})
	c.mu.Lock()
	c.ending, c.none = true, none
	c.tellIfNone()
	c.mu.Unlock()
	select {
	case <-none:
	case <-ctx.Done():
	}
}

// Run runs the manager until the context has ended and the changes of primary that were under
// way are complete, or until the manager fails. It returns when everything has ended.
func (r *Reconciler) Run(ctx context.Context, mgr ctrl.Manager) error {
	r.Metrics.resign() // a manager that loses the lock does not wait for its reconciles, which may have set gauges since
	defer r.Metrics.resign()
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	var concluding sync.WaitGroup
	concluding.Go(func() {
		select {
		case <-ctx.Done():
			limited, cancel := context.WithTimeout(running, concludeWithin)
			defer cancel()
			r.changes.conclude(limited)
			stop()
		case <-running.Done():
		}
	})
	err := mgr.Start(running)
	stop()
	concluding.Wait()
	r.background.Wait()
	return err
}
