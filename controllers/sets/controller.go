package sets

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/backup"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/fleet/optional"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/sets/reach"
)

const (
	workers = 4
	// lookAgain is how soon to reconcile without an event.
	lookAgain = 30 * time.Second
	// lookSoon is the same for a set that waits for something.
	lookSoon = time.Second
	// lookAtLeftovers is the same for a set that cannot begin. Each look lists the namespace at the API server.
	lookAtLeftovers = 2 * time.Second
	// followOffsets is the same during a move, whose pins wait for offsets. Those trigger no event.
	followOffsets = 100 * time.Millisecond
	// requestDeadline bounds how long a frozen instance holds a reconcile up.
	requestDeadline = time.Second
)

// Fleet is the operator's contact with all instances. The answer to a request shows in the next Views.
type Fleet interface {
	Views(cluster client.ObjectKey) map[string]decide.View
	SlotMap(ctx context.Context, cluster client.ObjectKey, name string, r instance.SlotMapRequest) error
	SlotOrder(ctx context.Context, cluster client.ObjectKey, name string, o instance.SlotOrder) error
}

// Controller reconciles all shard sets. Its exported fields are fixed once it runs.
type Controller struct {
	Client  client.Client // reads from caches
	Live    client.Reader // reads from the API server
	Fleet   Fleet
	Events  events.EventRecorder
	Metrics *Metrics
	Backups *backup.Controller
	// Of selects a cluster's pods by the cache's index.
	Of func(*v1alpha1.LockstepCluster) client.ListOption
	// Installation names this installation of the operator; empty when there is only one.
	Installation string
	Namespaces   []string      // that the caches hold; empty: all
	RoutingDelay time.Duration // see reach.Checker
	Now          func() time.Time

	queue    atomic.Pointer[queue] // nil until this operator leads
	setOf    sync.Map              // the key of each shard's set, by the shard's key
	memories sync.Map              // of *memory by the set's key; each belongs to its set's reconcile
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// memory spares requests.
type memory struct {
	written    *v1alpha1.LockstepShardSet // the newest version known, which the cache may not show yet
	applied    owned.Applied
	reach      reach.Checker
	checked    map[string]checked    // by the shard's name
	switched   map[string]switchover // the last one of each shard
	secretsFor int64                 // the generation for which the Secrets were last checked
	secretsDue time.Time
	mapDue     time.Time // see spreadMap
	reportedAt time.Time
}

// AddTo runs the controller while the manager leads.
func (r *Controller) AddTo(mgr ctrl.Manager) error {
	sets := optional.Kind{Name: "LockstepShardSet", List: &v1alpha1.LockstepShardSetList{}, Live: r.Live, Namespaces: r.Namespaces}
	return sets.WhenAvailable(mgr, func() error { return r.build(mgr) })
}

func (r *Controller) build(mgr ctrl.Manager) error {
	err := ctrl.NewControllerManagedBy(mgr).Named("lockstepshardset").
		For(&v1alpha1.LockstepShardSet{}).
		Watches(&v1alpha1.LockstepCluster{}, handler.EnqueueRequestsFromMapFunc(labelledSet)).
		Owns(&corev1.Service{}).
		Owns(&discoveryv1.EndpointSlice{}).
		WatchesRawSource(source.Func(func(_ context.Context, q queue) error {
			r.queue.Store(&q)
			return nil
		})).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: workers,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](followOffsets, lookSoon),
		}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("build the controller of shard sets: %w", err)
	}
	return nil
}

func labelledSet(_ context.Context, o client.Object) []reconcile.Request {
	name := o.GetLabels()[v1alpha1.LabelShardSet]
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: o.GetNamespace(), Name: name}}}
}

// Trigger reconciles the set of a cluster, if it has one. It does not block.
func (r *Controller) Trigger(cluster client.ObjectKey) {
	if set, ok := r.setOf.Load(cluster); ok {
		if q := r.queue.Load(); q != nil {
			(*q).Add(reconcile.Request{NamespacedName: set.(client.ObjectKey)})
		}
	}
}

// Reconcile brings one set closer to its spec.
func (r *Controller) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	set := &v1alpha1.LockstepShardSet{}
	switch err := r.Client.Get(ctx, req.NamespacedName, set); {
	case apierrors.IsNotFound(err), err == nil && set.DeletionTimestamp != nil:
		r.forget(req.NamespacedName)
		return reconcile.Result{}, r.releaseAbandoned(ctx, req.NamespacedName)
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("get shard set: %w", err)
	}
	m := r.remember(set)
	p := &pass{Controller: r, memory: m, set: m.written, again: lookAgain}
	if err := p.run(ctx); apierrors.IsConflict(err) {
		p.lookIn(followOffsets) // the caches are about to show what has come between
	} else if err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: p.again}, nil
}

func (r *Controller) remember(set *v1alpha1.LockstepShardSet) *memory {
	known, _ := r.memories.Load(client.ObjectKeyFromObject(set))
	m, ok := known.(*memory)
	if !ok || m.written.UID != set.UID {
		m = &memory{written: set, applied: owned.Applied{}, checked: map[string]checked{}, switched: map[string]switchover{}}
		m.reach = reach.Checker{Cached: r.Client, Live: r.Live, RoutingDelay: r.RoutingDelay}
		r.memories.Store(client.ObjectKeyFromObject(set), m)
	}
	if order, err := resourceversion.CompareResourceVersion(set.ResourceVersion, m.written.ResourceVersion); err != nil || order >= 0 {
		m.written = set
	}
	return m
}

func (r *Controller) forget(set client.ObjectKey) {
	r.memories.Delete(set)
	r.Metrics.forget(set)
	for shard := range r.setOf.Range {
		r.setOf.CompareAndDelete(shard, set)
	}
}
