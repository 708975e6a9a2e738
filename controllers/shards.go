package controllers

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/backup"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/controllers/sets"
)

var errNoSlots = errors.New("the connection to the instance cannot carry requests about slots")

// addSets runs the controller of shard sets, and has the fleet trigger it.
func (r *Reconciler) addSets(mgr ctrl.Manager, backups *backup.Controller) error {
	controller := &sets.Controller{
		Client: r.Client, Live: r.Live, Fleet: shardFleet{r}, Events: r.Events, Metrics: r.Metrics.sets,
		Backups: backups, Of: scope.Of, Installation: r.Installation, Namespaces: r.Namespaces, RoutingDelay: r.RoutingDelay, Now: r.Now,
	}
	r.Fleet.slotsChanged = controller.Trigger
	r.Fleet.changed = func(cluster types.NamespacedName) {
		r.trigger(cluster)
		controller.Trigger(cluster)
	}
	return controller.AddTo(mgr)
}

// sharded is an Instance that can be part of a shard.
type sharded interface {
	SlotMap(context.Context, instance.SlotMapRequest) (*instance.Status, error)
	SlotOrder(context.Context, instance.SlotOrder) (*instance.Status, error)
}

// shardFleet implements sets.Fleet.
type shardFleet struct{ r *Reconciler }

func (f shardFleet) Views(cluster types.NamespacedName) map[string]decide.View {
	return f.r.Fleet.Views(cluster, 0)
}

func (f shardFleet) SlotMap(ctx context.Context, cluster types.NamespacedName, name string, r instance.SlotMapRequest) error {
	return f.ask(ctx, cluster, name, func(s sharded) (*instance.Status, error) { return s.SlotMap(ctx, r) })
}

func (f shardFleet) SlotOrder(ctx context.Context, cluster types.NamespacedName, name string, o instance.SlotOrder) error {
	return f.ask(ctx, cluster, name, func(s sharded) (*instance.Status, error) { return s.SlotOrder(ctx, o) })
}

func (f shardFleet) ask(ctx context.Context, cluster types.NamespacedName, name string, request func(sharded) (*instance.Status, error)) error {
	if !f.r.Leadership.current().MayOrder(f.r.Now()) {
		return failover.ErrMayBeDeposed
	}
	_, err := f.r.ask(ctx, cluster, name, func(_ context.Context, i Instance) (*instance.Status, error) {
		if server, ok := i.(sharded); ok {
			return request(server)
		}
		return nil, errNoSlots
	})
	return err
}

// awaitsCreator reports whether a new shard is left to another installation, which looks after its set.
func awaitsCreator(c *v1alpha1.LockstepCluster, own string, now time.Time) bool {
	creator := c.Annotations[v1alpha1.AnnotationCreatedBy]
	return creator != "" && own != "" && creator != own && c.Status.Operator == "" && now.Sub(c.CreationTimestamp.Time) < goneAfter
}
