// Package backup is the controller of spec.backup and LockstepBackup. It runs a cluster's
// archiver, tells it whom to follow, runs the restore drill, and reports on both and on a recovery.
//
// It has its own queue and workers, so no failover waits for it, and it never reaches an object
// store itself. Of a cluster's status it writes only status.backup and its three conditions. Its
// memory may be lost at any time.
package backup

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/fleet/optional"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	// pollEvery bounds how long a restarted archiver idles without an assignment.
	pollEvery = 3 * time.Second
	// workers lets a few archivers hang without delaying the others.
	workers = 8
)

// Controller reconciles the backups of all clusters. Its exported fields are fixed once it runs.
type Controller struct {
	Client  client.Client // reads from caches
	Live    client.Reader // reads from the API server
	Events  events.EventRecorder
	Metrics *Metrics
	Pods    desired.PodInputs
	// Of selects a cluster's pods by the cache's index.
	Of func(*v1alpha1.LockstepCluster) client.ListOption
	// Installation is what status.operator says of the clusters to look after; empty for all.
	Installation string
	Namespaces   []string // that the caches hold; empty: all
	Now          func() time.Time

	watchesRequests atomic.Bool // false while the CRD of LockstepBackup is missing
	sessions        sync.Map    // of *session by types.NamespacedName; each belongs to its cluster's reconcile
	refreshed       sync.Map    // of time.Time, likewise: see refreshDue
	reaches         sync.Map    // of reach: see ArchivedUntil and ArchiveEnd
	drillDoublings  sync.Map    // of int: see retryWithMoreMemory
}

// AddTo runs the controller while the manager leads.
func (r *Controller) AddTo(mgr ctrl.Manager) error {
	built, err := ctrl.NewControllerManagedBy(mgr).Named("backup").
		For(&v1alpha1.LockstepCluster{}).
		Owns(&corev1.Pod{}).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: workers,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](100*time.Millisecond, pollEvery),
		}).
		Build(r)
	if err != nil {
		return fmt.Errorf("build the backup controller: %w", err)
	}
	requests := optional.Kind{Name: "LockstepBackup", List: &v1alpha1.LockstepBackupList{}, Live: r.Live, Namespaces: r.Namespaces}
	err = requests.WhenAvailable(mgr, func() error {
		r.watchesRequests.Store(true)
		toCluster := handler.EnqueueRequestsFromMapFunc(clusterOfRequest)
		return built.Watch(source.Kind[client.Object](mgr.GetCache(), &v1alpha1.LockstepBackup{}, toCluster))
	})
	if err != nil {
		return fmt.Errorf("watch named backups: %w", err)
	}
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		<-ctx.Done()
		r.Metrics.clusters.Clear() // a former leader's figures would look like stale backups
		return nil
	}))
}

func clusterOfRequest(_ context.Context, o client.Object) []reconcile.Request {
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: o.(*v1alpha1.LockstepBackup).Spec.ClusterName}}}
}

// Reconcile looks after the backups of one cluster.
func (r *Controller) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	key, stored := req.NamespacedName, &v1alpha1.LockstepCluster{}
	switch err := r.Client.Get(ctx, key, stored); {
	case apierrors.IsNotFound(err), err == nil && stored.Deleted():
		r.forget(key)
		return reconcile.Result{}, r.holdRequests(ctx, key, fmt.Sprintf("there is no LockstepCluster %s in this namespace", key.Name))
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("get cluster: %w", err)
	case r.Installation != "" && stored.Status.Operator != r.Installation:
		r.forget(key)
		return reconcile.Result{}, nil
	}
	pods, err := listPods(ctx, r.Client, stored, r.Of(stored))
	if err != nil {
		return reconcile.Result{}, err
	}
	poll, refreshPeriod := pollEvery, refreshEvery
	if r.watched(stored) {
		poll, refreshPeriod = watchedEvery, watchedEvery
	}
	c, refresh := stored.DeepCopy(), r.refreshDue(key, refreshPeriod)
	reportRecovery(c, pods.instances[desired.InstanceName(c.Name, 1)])
	err = r.backUp(ctx, c, pods, refresh)
	r.Metrics.observe(c)
	if err = errors.Join(err, r.store(ctx, stored, c, refresh)); err != nil || c.Spec.Backup == nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: poll}, nil
}

// backUp does what spec.backup asks for, and puts the outcome into c's status.
func (r *Controller) backUp(ctx context.Context, c *v1alpha1.LockstepCluster, pods pods, refresh bool) error {
	key := client.ObjectKeyFromObject(c)
	beginReport(c)
	if why := suspended(c); why != "" {
		return errors.Join(r.suspend(ctx, c, pods, why), r.holdRequests(ctx, key, why))
	}
	requests, err := r.openRequests(ctx, key)
	if err != nil {
		return err
	}
	askedAt := r.Now()
	archiver := r.assign(ctx, c, pods, requests)
	r.noteReach(c, archiver, askedAt)
	reportArchive(c.Status.Backup, archiver.Status)
	reportSizeBase(c.Status.Backup, archiver.Status)
	setCondition(c, v1alpha1.ConditionBackupCurrent, judgeArchive(c, archiver, r.Now()))
	return errors.Join(r.answerRequests(ctx, c, requests, archiver, refresh), r.drill(ctx, c, pods.drill))
}

func (r *Controller) forget(key types.NamespacedName) {
	r.sessions.Delete(key)
	r.refreshed.Delete(key)
	r.reaches.Delete(key)
	r.drillDoublings.Delete(key)
	r.Metrics.clusters.Delete(key)
}
