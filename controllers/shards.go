package controllers

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/internal/backup"
	"github.com/lockstep-db/lockstep/controllers/internal/sets"
)

var errNoSlots = errors.New("the connection to the instance cannot carry requests about slots")

// addSets runs the controller of shard sets, and has the fleet trigger it.
func (r *Reconciler) addSets(mgr ctrl.Manager, backups *backup.Controller) error {
	controller := &sets.Controller{
		Client: r.Client, Live: r.Live, Fleet: shardFleet{r}, Events: r.Events, Metrics: r.Metrics.sets,
		Backups: backups, Apply: r.applyNow, Of: of, Installation: r.Installation, Namespaces: r.Namespaces, Now: r.Now,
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
	_, err := f.r.ask(ctx, cluster, name, func(_ context.Context, i Instance) (*instance.Status, error) {
		if server, ok := i.(sharded); ok {
			return request(server)
		}
		return nil, errNoSlots
	})
	return err
}

// sharedSecret returns the data of the set's Secret of a kind. It is nil for a cluster that is no shard, and while
// the set has none: the shard goes on with its copy then.
func sharedSecret(ctx context.Context, live client.Reader, c *v1alpha1.LockstepCluster, name func(string) string) (map[string][]byte, error) {
	set, secret := c.ShardSet(), &corev1.Secret{}
	if set == "" {
		return nil, nil
	}
	if err := live.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name(set)}, secret); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get secret %s: %w", name(set), err)
	}
	if secret.Labels[v1alpha1.LabelShardSet] != set {
		return nil, nil
	}
	return secret.Data, nil
}

// awaitsCreator reports whether a new shard is left to another installation, which looks after its set.
func awaitsCreator(c *v1alpha1.LockstepCluster, own string, now time.Time) bool {
	creator := c.Annotations[v1alpha1.AnnotationCreatedBy]
	return creator != "" && own != "" && creator != own && c.Status.Operator == "" && now.Sub(c.CreationTimestamp.Time) < goneAfter
}
