package status

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// RetractHealthy corrects the phase of a cluster whose primary has begun to hold writes back. The report cannot do that in
// time: it follows the upkeep, and each request of the upkeep may take seconds.
func (w Writer) RetractHealthy(ctx context.Context) error {
	primary, _ := w.Obs.Member(w.Cluster.Status.Primary)
	if w.Cluster.Status.Phase != v1alpha1.PhaseHealthy || !holdsWritesBack(primary.View.Status) {
		return nil
	}
	seen := decide.Reported(w.Cluster, w.Obs, w.Decision, w.Problems, w.Now()).Status
	if seen.Phase == v1alpha1.PhaseHealthy {
		return nil
	}
	next := w.Cluster.DeepCopy()
	next.Status.Phase = seen.Phase
	if meta.IsStatusConditionTrue(seen.Conditions, v1alpha1.ConditionReconciling) {
		meta.SetStatusCondition(&next.Status.Conditions, *meta.FindStatusCondition(seen.Conditions, v1alpha1.ConditionReconciling))
	}
	return w.Store(ctx, next)
}

func holdsWritesBack(st *instance.Status) bool {
	if st == nil {
		return false
	}
	awaitsMemory := st.Memory != nil && st.Memory.WritesDelayed
	return awaitsMemory || st.Pacing.HeldBack || st.Refusal != nil
}
