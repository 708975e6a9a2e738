package controllers

import (
	"context"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// awaitsIntake reports whether to leave a cluster for later. Whatever ends its being well
// triggers a reconcile, which then asks again.
func (p *pass) awaitsIntake(ctx context.Context) bool {
	if p.memory.status.Written() {
		return false // the first reconcile of a cluster that is well writes its status, before it grants a lease
	}
	if p.Cluster.Generation != p.Cluster.Status.ObservedGeneration {
		return false // somebody waits for an edit to take effect
	}
	obs, _, err := p.observer.observe(ctx, p.Cluster)
	if err != nil || !decide.MayWait(p.Cluster, obs, p.Now()) {
		return false // the pass meets the error again, and reports it
	}
	return dialing(obs) || !p.schedule.BeginIntake(p.Key, p.Now())
}

// wakeNext triggers the reconciles of the clusters whose turn has come.
func (p *pass) wakeNext() {
	for _, next := range p.schedule.EndReconcile(p.Key, p.Now()) {
		p.trigger(next)
	}
}
