package controllers

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/backup"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/fleet/schedule"
	"github.com/lockstep-db/lockstep/controllers/fleet/timerlag"
	"github.com/lockstep-db/lockstep/controllers/objects/certificates"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/routes"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/controllers/objects/status"
	"github.com/lockstep-db/lockstep/controllers/objects/users"
)

const (
	// firstRetry and lastRetry bound the pause before a failed reconcile is tried
	// again.
	firstRetry = 10 * time.Millisecond
	lastRetry  = time.Second
	// passwordsEvery is the default of Options.PasswordsEvery.
	passwordsEvery = 30 * time.Second
)

// Options are the parts of an operator.
type Options struct {
	Client     client.Client // reads from caches
	Live       client.Reader // reads from the API server
	Connect    Connector
	Leadership *Leadership
	Events     events.EventRecorder
	Metrics    *Metrics
	// Installation names this installation of the operator, as NAMESPACE/NAME of its
	// lock; empty when there is no lock, and only one operator.
	Installation string
	// Namespaces are those to which the caches are limited; empty when they are not.
	Namespaces []string
	// Image is for specs that name none.
	Image string
	Now   func() time.Time // with a monotonic reading
	// PasswordsEvery is how often to look for new passwords in secrets; 0 means every 30
	// seconds.
	PasswordsEvery time.Duration
	// RoutingDelay is for how long a Service may still lead clients to an instance that it no longer lists, up to
	// instance.LongestRoutingDelay. Servers assume at least instance.LeastRoutingDelay. No slots move to a shard
	// whose primary is younger than RoutingDelay.
	RoutingDelay time.Duration
	// Workers is how many clusters are reconciled at the same time.
	Workers int
	// CheckConfig returns why the server would refuse a configuration file, in one line. With nil, the
	// instances find the mistakes.
	CheckConfig func(file string) error
}

// Reconciler reconciles LockstepClusters.
type Reconciler struct {
	Options
	observer observer
	Fleet    *Fleet       // fixed; to be added to the manager
	Leases   *LeaseKeeper // fixed; to be added to the manager

	background sync.WaitGroup // requests that outlive the step that sent them
	schedule   schedule.Scheduler
	lag        timerlag.Monitor

	mu     sync.Mutex // guards what follows
	memory map[types.NamespacedName]*memory
	queue  workqueue.TypedRateLimitingInterface[reconcile.Request]
}

// memory is what a reconciler keeps of a cluster between reconciles. It may be lost
// at any time, at the cost of a repeated event or a write that changes nothing. One
// reconcile at a time uses it.
type memory struct {
	uid types.UID

	// Each of these is private to its package.
	failover     failover.Memory
	status       status.Memory
	routes       routes.Memory
	users        users.Memory
	certificates certificates.Memory
	applied      owned.Applied
	reaches      pods.Reaches

	// dialed: this operator has tried to reach each instance: see stillDialing.
	dialed   bool
	seen     map[string]seenMember
	offsets  time.Time // when offsets were last refreshed in the status
	switched int64     // the epoch of the last switchover that was announced as done
	// evictionTold is the generation of the spec for which a cache was last warned of a lower limit.
	evictionTold int64
	// expectationTold is the last warning about the annotation lockstep.dev/expected-data.
	expectationTold string
	// leftTo is the installation to which this one last left the cluster; takenOn:
	// this one has stored that it looks after the cluster.
	leftTo   string
	presence presence
	takenOn  bool
	// failingSince is when reconciles began to fail; zero when the last did not.
	failingSince time.Time
	// failure is what the status last said about that, at failureTold.
	failure     string
	failureTold time.Time
}

// NewReconciler makes one, with its fleet and its lease keeper.
func NewReconciler(o Options) *Reconciler {
	o.Client = owned.SpareTerminating(o.Client, o.Now)
	r := &Reconciler{Options: o, memory: map[types.NamespacedName]*memory{}}
	r.Fleet = NewFleet(o.Connect, o.Now)
	r.Leases = NewLeaseKeeper(r.Fleet, o.Leadership)
	r.Fleet.changed = r.trigger
	r.Fleet.leads = o.Leadership.MayGrant
	r.Fleet.leaseAtRisk = func(cluster types.NamespacedName) {
		if !r.Leases.assigned(cluster) { // a new leader may not have come to it yet
			r.trigger(cluster)
		}
	}
	r.Fleet.lostPrimary = r.primaryStreamEnded
	r.Fleet.starved = r.lag.Starved
	r.schedule.Workers, r.schedule.Starved = o.Workers, r.lag.Starved
	r.observer = observer{reader: o.Client, live: o.Live, fleet: r.Fleet, image: o.Image, checkConfig: o.CheckConfig, now: o.Now}
	return r
}

// AddTo adds everything that has to run to the manager.
func (r *Reconciler) AddTo(mgr ctrl.Manager) error {
	yes := true
	if err := addIndexes(context.Background(), mgr.GetFieldIndexer()); err != nil {
		return err
	}
	namespace, _, _ := strings.Cut(r.Installation, "/")
	r.lag.Observe, r.Leadership.starved = r.tick, r.lag.Starved
	for _, runnable := range []interface {
		Start(context.Context) error
	}{r.Leadership, NewSuccession(r.Leadership), sharedLock{r.Leadership, namespace, r.Live, r.Events}, r.Fleet, r.Leases, &r.lag} {
		if err := mgr.Add(runnable); err != nil {
			return fmt.Errorf("add to manager: %w", err)
		}
	}
	backups := &backup.Controller{
		Client: r.Client, Live: r.Live, Events: r.Events, Metrics: r.Metrics.backups, Now: r.Now,
		Pods: desired.PodInputs{DefaultImage: r.Image}, Of: scope.Of, Installation: r.Installation, Namespaces: r.Namespaces,
	}
	r.observer.archiveEnd = backups.ArchiveEnd
	if err := backups.AddTo(mgr); err != nil {
		return err
	}
	if err := r.addSets(mgr, backups); err != nil {
		return err
	}
	if err := r.addListener(mgr); err != nil {
		return err
	}
	err := ctrl.NewControllerManagedBy(mgr).
		Named("lockstepcluster").
		For(&v1alpha1.LockstepCluster{}, r.withNews()).
		Owns(&corev1.Pod{}).
		// Claims may outlive the cluster, so it does not own all of them.
		Watches(&corev1.PersistentVolumeClaim{}, handler.EnqueueRequestsFromMapFunc(labelledCluster)).
		Owns(&corev1.Service{}).
		Owns(&corev1.ConfigMap{}).
		Owns(&corev1.ServiceAccount{}).
		// Kubernetes may make some for the cluster's services, too: see routes.Keeper.DropSelectors.
		Watches(&discoveryv1.EndpointSlice{}, handler.EnqueueRequestsFromMapFunc(labelledCluster)).
		Owns(&networkingv1.NetworkPolicy{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(pods.ClustersOnNode(r.Client)),
			builder.WithPredicates(pods.CordonChanges)).
		WatchesRawSource(source.Func(r.feed)).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: max(1, r.Workers),
			// Otherwise the next leader would begin by reading all objects.
			EnableWarmup: &yes,
			// An election that failed because the API server was away must not
			// wait for minutes when it is back.
			RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](firstRetry, lastRetry),
		}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("build controller: %w", err)
	}
	return nil
}

// labelledCluster is the cluster that an object names by its label.
func labelledCluster(_ context.Context, o client.Object) []reconcile.Request {
	name := o.GetLabels()[v1alpha1.LabelCluster]
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: name}}}
}

// addListener keeps the fleet aimed on every replica of the operator, also on those
// that do not lead.
func (r *Reconciler) addListener(mgr ctrl.Manager) error {
	everywhere := false
	err := ctrl.NewControllerManagedBy(mgr).
		Named("listener").
		For(&v1alpha1.LockstepCluster{}, r.withNews()).
		Owns(&corev1.Pod{}).
		WithOptions(controller.Options{NeedLeaderElection: &everywhere}).
		Complete(reconcile.Func(r.listen))
	if err != nil {
		return fmt.Errorf("build listener: %w", err)
	}
	return nil
}

// listen is what every replica of the operator does about a cluster.
func (r *Reconciler) listen(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	c := &v1alpha1.LockstepCluster{}
	err := r.Client.Get(ctx, req.NamespacedName, c)
	if apierrors.IsNotFound(err) {
		r.Fleet.Forget(req.NamespacedName)
		r.schedule.Forget(req.NamespacedName) // an operator that stands by has no other occasion
		r.observer.wanted.Forget(req.NamespacedName)
		r.Metrics.forget(req.NamespacedName)
		return reconcile.Result{}, nil
	}
	if err == nil {
		r.Metrics.begin(req.NamespacedName)
		// This not only aims at the pods: it also fills the caches that a
		// decision needs, and learns in which containers the processes run.
		_, _, err = r.observer.observe(ctx, c)
	}
	return reconcile.Result{}, err
}

// feed keeps the queue, so that the fleet can trigger reconciles directly.
func (r *Reconciler) feed(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.queue = queue
	return nil
}

func (r *Reconciler) trigger(cluster types.NamespacedName) { r.enqueue(cluster, schedule.Routine) }

// tick runs a few times a second, with the lag of its timer.
func (r *Reconciler) tick(lag time.Duration) {
	r.Metrics.timerLag(lag)
	for _, next := range r.schedule.Wake(r.Now()) {
		r.trigger(next)
	}
}

// primaryStreamEnded frees the workers, and puts the cluster before all that wait for one.
func (r *Reconciler) primaryStreamEnded(cluster types.NamespacedName) {
	r.schedule.PrimaryLost(cluster, r.Now())
	r.enqueue(cluster, schedule.Urgent)
}

func (r *Reconciler) enqueue(cluster types.NamespacedName, priority int) {
	r.mu.Lock()
	queue := r.queue
	r.mu.Unlock()
	request := reconcile.Request{NamespacedName: cluster}
	if ordered, ok := queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		ordered.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, request)
	} else if queue != nil {
		queue.Add(request)
	}
}

// Reconcile brings one cluster closer to its spec.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	c := &v1alpha1.LockstepCluster{}
	err := r.Client.Get(ctx, req.NamespacedName, c)
	if apierrors.IsNotFound(err) || err == nil && c.Deleted() {
		// Kubernetes deletes what the cluster owns. Without renewals and
		// acknowledgements the primary stops by itself if its pod lingers.
		r.forget(req.NamespacedName)
		return reconcile.Result{}, nil
	}
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("get cluster: %w", err)
	}
	p := r.begin(c)
	if other := p.memory.otherInstallation(&p.Cluster.Status, p.Installation, p.Now()); other != "" {
		p.leaveTo(other)
		return reconcile.Result{RequeueAfter: seenEvery}, nil
	}
	if awaitsCreator(p.Cluster, p.Installation, p.Now()) {
		return reconcile.Result{RequeueAfter: seenEvery}, nil
	}
	if p.awaitsIntake(ctx) {
		return reconcile.Result{RequeueAfter: lookAgain, Priority: new(schedule.Routine)}, nil // the scheduler wakes it sooner
	}
	defer p.wakeNext()
	if err := p.run(ctx); err != nil {
		if errors.Is(err, owned.ErrOwnerDeleted) {
			return reconcile.Result{}, nil // the next reconcile comes when the cache shows it
		}
		if apierrors.IsConflict(err) {
			return p.afterConflict(ctx)
		}
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: p.again(), Priority: new(r.schedule.Priority(p.Key, r.Now()))}, nil
}

func (r *Reconciler) forget(key types.NamespacedName) {
	r.Leases.Forget(key)
	r.Fleet.Forget(key)
	r.Metrics.forget(key)
	r.schedule.Forget(key)
	r.observer.wanted.Forget(key)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.memory, key)
}

// remember returns the memory of a cluster; empty when the cluster is a new one of
// the same name.
func (r *Reconciler) remember(c *v1alpha1.LockstepCluster) *memory {
	r.mu.Lock()
	defer r.mu.Unlock()
	key := client.ObjectKeyFromObject(c)
	m := r.memory[key]
	if m == nil || m.uid != c.UID {
		m = &memory{uid: c.UID, applied: owned.Applied{}, reaches: pods.Reaches{}, seen: map[string]seenMember{}}
		r.memory[key] = m
	}
	return m
}
