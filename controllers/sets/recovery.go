package sets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/backup"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// A restore has three steps. A pod finds the shards that had slots at the target, since the operator never reaches
// a store. A new shard restores the archive of each. Then their ledgers give the map, as for an earlier set's volumes.
// A set that begins with such volumes takes the same steps when they turn out to lack slots.

// planStart is how long the pod may be pending before a person is asked to look.
const planStart = time.Minute

var errPlanning = errors.New("the restore is being planned")

// restoreSpec says which archives the set may begin with: those of template.bootstrap, or else the latest of its own
// backup. It is nil if the template has neither.
func (p *pass) restoreSpec() *v1alpha1.RecoverySpec {
	t := &p.set.Spec.Template
	if b := t.Bootstrap; b != nil && b.Recovery != nil && b.Recovery.Archive != nil {
		return b.Recovery
	}
	if t.Backup == nil {
		return nil
	}
	return &v1alpha1.RecoverySpec{Archive: &v1alpha1.ArchiveSource{Source: t.Backup.Destination, StoreAccess: t.Backup.StoreAccess, IfEmpty: v1alpha1.IfEmptyCreate}}
}

func (p *pass) backup() shardset.Backup {
	switch {
	case p.restoreSpec() == nil:
		return shardset.BackupNone
	case p.recovery == nil:
		return shardset.BackupUnknown
	}
	return shardset.BackupSearched
}

// archived is shardset.Spec.Archived.
func (p *pass) archived() []string {
	if p.recovery == nil || !p.recovery.BesideVolumes {
		return nil
	}
	return p.recovery.Sources
}

// planRecovery gives each archive of the plan a shard with a new name.
func (p *pass) planRecovery(ctx context.Context) (err error) {
	p.recovery, err = p.plan(ctx)
	if p.recovery != nil {
		for i := range p.recovery.Sources {
			p.own.Restored = append(p.own.Restored, fmt.Sprintf("%s-%d", p.set.Name, i))
		}
	}
	return err
}

// planBesideVolumes keeps the names of the plan, so that a shard whose volumes are left goes on with them.
func (p *pass) planBesideVolumes(ctx context.Context) (err error) {
	p.recovery, err = p.plan(ctx)
	if p.recovery != nil {
		p.recovery.BesideVolumes = true
		others := slices.DeleteFunc(slices.Clone(p.own.Restored), func(name string) bool { return slices.Contains(p.recovery.Sources, name) })
		p.own.Restored = slices.Concat(p.recovery.Sources, others)
	}
	return err
}

// plan fails until the plan is known, which is then stored with the next decision. It is nil if the store has no backup.
func (p *pass) plan(ctx context.Context) (*v1alpha1.SetRecovery, error) {
	result, err := p.runPlan(ctx)
	switch {
	case err != nil, result.Outcome == control.Empty:
		return nil, err
	case result.Plan == nil:
		return nil, problemf(v1alpha1.ReasonRestoreFailing, "%s: %s", result.Outcome, result.Message)
	}
	plan := result.Plan
	recovery := &v1alpha1.SetRecovery{ID: plan.Set.ID, Sources: plan.Names(), Backup: plan.Backup, Message: result.Message}
	if !plan.Until.IsZero() {
		recovery.Until = plan.Until.Format(time.RFC3339Nano)
	}
	return recovery, nil
}

// runPlan keeps the pod as the spec wants it, and returns its result.
func (p *pass) runPlan(ctx context.Context) (none control.Result, _ error) {
	planning := p.set.DeepCopy()
	planning.Spec.Template.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: p.restoreSpec()}
	wanted, pod := desired.PlanPod(planning, p.Backups.Pods), &corev1.Pod{}
	switch err := p.Live.Get(ctx, p.key(wanted.Name), pod); {
	case apierrors.IsNotFound(err):
		return none, cmp.Or(failed("create pod", wanted.Name, p.Client.Create(ctx, wanted)), errPlanning)
	case err != nil:
		return none, failed("get pod", wanted.Name, err)
	case pod.Labels[v1alpha1.LabelShardSet] != p.set.Name:
		return none, notOwned("Pod", pod.Name)
	case pod.Annotations[v1alpha1.AnnotationRevision] != wanted.Annotations[v1alpha1.AnnotationRevision], pod.Status.Phase == corev1.PodFailed:
		return none, cmp.Or(failed("delete pod", pod.Name, p.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID})), errPlanning)
	}
	switch result, err := backup.ReaderResult(pod); {
	case err == nil:
		return result, nil
	case pod.Status.Phase == corev1.PodPending && p.Now().Sub(pod.CreationTimestamp.Time) > planStart:
		return none, problemf(v1alpha1.ReasonPodsCanNotStart, "%v", err)
	default:
		return none, fmt.Errorf("%w: %w", errPlanning, err)
	}
}

// restore gives a shard that is being created its part of the plan. Once the set has served, a cluster that is
// created again gets none: one shard must not go back in time.
func (p *pass) restore(c *v1alpha1.LockstepCluster) {
	i, from := slices.Index(p.own.Restored, c.Name), p.restoreSpec()
	assigned := slices.ContainsFunc(p.state.Shards, func(s shardset.Shard) bool { return s.Position != 0 || s.Assigning != 0 })
	if p.recovery != nil && from != nil && !assigned && i >= 0 && i < len(p.recovery.Sources) {
		desired.RestoreShard(c, from.Archive, p.recovery, p.recovery.Sources[i])
		c.Annotations[v1alpha1.AnnotationRestoredFor] = string(p.set.UID)
	}
}

// withWayWithoutBackup adds to a lasting failure of the plan how to go on with the volumes alone.
func withWayWithoutBackup(err error, d shardset.Decision) error {
	var lasting *problem
	if !errors.As(err, &lasting) {
		return err
	}
	return problemf(lasting.reason, "the backup cannot be restored (%s). %s", decide.Shorten(lasting.message, longestMessage/2), d.Message)
}
