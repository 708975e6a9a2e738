package sets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/backup"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// A restore has three steps. A pod finds the shards that had slots at the target, since the operator never reaches
// a store. A new shard restores the archive of each. Then their ledgers give the map, as for an earlier set's volumes.

// planStart is how long the pod may be pending before a person is asked to look.
const planStart = time.Minute

var errPlanning = errors.New("the restore is being planned")

// archiveSource is nil unless the set is to begin with the archives of another.
func (p *pass) archiveSource() *v1alpha1.ArchiveSource {
	if b := p.set.Spec.Template.Bootstrap; b != nil && b.Recovery != nil {
		return b.Recovery.Archive
	}
	return nil
}

// planRecovery ends discover. It fails until the plan is known, which is then stored with the first decision.
func (p *pass) planRecovery(ctx context.Context) error {
	switch left := len(p.restored) > 0; {
	case p.archiveSource() == nil, left && desired.ResumesLatest(&v1alpha1.LockstepCluster{Spec: p.set.Spec.Template}):
		return nil
	case left:
		return problemf(v1alpha1.ReasonHoldsData, "a restore replaces no data, and an earlier set of this name has left some. To go on with it, remove template.bootstrap. "+
			"Otherwise choose another name, or delete the clusters and volume claims of %s", strings.Join(p.restored, ", "))
	}
	result, err := p.runPlan(ctx)
	switch {
	case err != nil, result.Outcome == control.Empty:
		return err
	case result.Plan == nil:
		return problemf(v1alpha1.ReasonRestoreFailing, "%s: %s", result.Outcome, result.Message)
	}
	plan := result.Plan
	p.recovery = &v1alpha1.SetRecovery{ID: plan.Set.ID, Sources: plan.Names(), Backup: plan.Backup, Message: result.Message}
	if !plan.Until.IsZero() {
		p.recovery.Until = plan.Until.Format(time.RFC3339Nano)
	}
	for i := range plan.Shards {
		p.restored = append(p.restored, fmt.Sprintf("%s-%d", p.set.Name, i))
	}
	return nil
}

// runPlan keeps the pod as the spec wants it, and returns its result.
func (p *pass) runPlan(ctx context.Context) (none control.Result, _ error) {
	wanted, pod := desired.PlanPod(p.set, p.Backups.Pods), &corev1.Pod{}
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
	i, from := slices.Index(p.restored, c.Name), p.archiveSource()
	assigned := slices.ContainsFunc(p.state.Shards, func(s shardset.Shard) bool { return s.Position != 0 || s.Assigning != 0 })
	if p.recovery != nil && from != nil && !assigned && i >= 0 && i < len(p.recovery.Sources) {
		desired.RestoreShard(c, from, p.recovery, p.recovery.Sources[i])
	}
}
