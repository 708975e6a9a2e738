// Package observers is the one place that tells the parts of the server that a key, or a set of keys,
// has changed or gone. Commands, expiry and eviction report here through their environment; whatever
// else changes keys calls the methods. The reactor owns it all.
package observers

import (
	"github.com/lockstep-db/lockstep/server/client/blocked"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/revealed"
	"github.com/lockstep-db/lockstep/server/client/tracking"
	"github.com/lockstep-db/lockstep/server/client/watch"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Observers are all that must learn of changes.
type Observers struct {
	Watches  *watch.Table
	Blocked  *blocked.Table
	Tracking *tracking.Table
	Revealed revealed.Writes
	// Tail is what Revealed begins with if this process's first role is that of a primary in quorum mode.
	Tail *revealed.Tail
	// Also is told of each changed key, unless it is nil.
	Also func(db int, key []byte)

	env   *command.Env
	hooks command.Env // what Rehook copies into env, so that it allocates nothing
}

// Attach has the commands of env report here. o must not move afterwards.
func (o *Observers) Attach(env *command.Env) {
	o.env = env
	o.hooks = command.Env{Touched: o.changed, Emptied: func(db int) { o.removing(keys.In(db)) }, Swapped: o.swapped,
		Ready: o.Blocked.Signal, Flushed: o.Tracking.InvalidateAll, Dropped: o.Tracking.Dropped}
	o.Watches.Rehook, o.Blocked.Rehook, o.Tracking.Rehook = o.Rehook, o.Rehook, o.Rehook
	o.Rehook()
}

// Rehook makes commands report those changes that somebody wants to know of, and no others: a feature
// that nobody uses costs nothing. Who replaces Revealed or Also has to call it.
func (o *Observers) Rehook() {
	everything := o.Watches.Clients() > 0 || o.Revealed.Recording()
	waited, tracked := o.Blocked.Keys() > 0, o.Tracking.Clients() > 0
	e, h := o.env, &o.hooks
	e.Touched, e.Emptied, e.Swapped, e.Ready, e.Flushed, e.Dropped = nil, nil, nil, nil, nil, nil
	if everything || tracked || o.Blocked.GoneKeys() > 0 || o.Also != nil {
		e.Touched = h.Touched
	}
	if everything || waited {
		e.Emptied, e.Swapped = h.Emptied, h.Swapped
	}
	if tracked {
		e.Flushed, e.Dropped = h.Flushed, h.Dropped
	}
	if waited {
		e.Ready = h.Ready
	}
}

// Removing is called before a set of keys vanishes.
func (o *Observers) Removing(some keys.Set) {
	o.removing(some)
	o.Tracking.InvalidateAll()
}

// Leaving is called when another shard may change a set of keys from now on. Nobody here would learn of that.
func (o *Observers) Leaving(some keys.Set) {
	o.Watches.Leaving(some)
	o.Tracking.InvalidateAll()
}

// Overwriting is called before keys are loaded over the present ones, and Added afterwards.
func (o *Observers) Overwriting() { o.Tracking.InvalidateAll() }

// Added is called after a set of keys was loaded.
func (o *Observers) Added(some keys.Set) {
	o.Blocked.SignalAll(some)
	o.Watches.Added(some)
}

func (o *Observers) changed(db int, key []byte) {
	if o.Also != nil {
		o.Also(db, key)
	}
	o.Blocked.Changed(db, key)
	if !o.env.Expiring { // every instance takes an expired key for missing, whether or not it has got the deletion
		o.Revealed.Changed(db, key)
	}
	if o.Tracking.Clients() > 0 {
		o.Tracking.Changed(db, key)
	}
	o.Watches.Changed(db, key)
}

// removing leaves tracking out: FLUSHALL comes here for each database, and sends one invalidation.
func (o *Observers) removing(some keys.Set) {
	o.Revealed.ChangedMany()
	if o.Blocked.GoneKeys() > 0 {
		o.Blocked.SignalAll(some)
	}
	o.Watches.Removing(some)
}

func (o *Observers) swapped(a, b int) {
	o.Revealed.ChangedMany()
	o.Blocked.SignalAll(keys.In(a, b))
	o.Watches.Swapped(a, b)
}
