package controllers

import (
	"context"
	"sync"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
)

// concludeWithin is how long an operator that was told to end goes on with changes of primary.
// A drain evicts the operator just when its cordon has begun a switchover of each primary on that node. A new primary loses its
// lease if the operator leaves before the replicas were told to follow, so the time allows for a slow API server. With the
// manager's own end it is less than the pod's grace period.
const concludeWithin = 10 * time.Second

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
			r.schedule.Drain(limited)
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
