package routes

import (
	"context"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// Router returns what the failover's driver uses of the Keeper during one reconcile.
func (k Keeper) Router(ctx context.Context) failover.Router { return router{ctx, k} }

type router struct {
	ctx    context.Context
	keeper Keeper
}

func (r router) RouteWriters(name string) { r.keeper.Lead(r.ctx, name) }

func (r router) RouteReadersFrom(name string) { r.keeper.LeadReadersFrom(r.ctx, name) }

func (r router) AwaitRoute() (time.Time, error) {
	at, err := r.keeper.Await()
	r.keeper.Obs.Unrouted = r.keeper.Memory.Unrouted() // the step that follows stores the conditions
	return at, err
}
