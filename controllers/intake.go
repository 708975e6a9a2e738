package controllers

import (
	"context"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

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
	return dialing(obs) || !p.schedule.BeginIntake(p.key, p.Now())
}

// endIntake calls the next clusters.
func (p *pass) endIntake() {
	for _, next := range p.schedule.EndReconcile(p.key, p.Now()) {
		p.trigger(next)
	}
}
