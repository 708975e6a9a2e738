package shardload

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// phaseDeadline leaves time for new shards to start, and for the backoff after failed moves.
const phaseDeadline = 4 * time.Minute

// AwaitPhase calls cause, and returns as soon as a later move of the set enters a phase. Polling could miss it.
func AwaitPhase(t testing.TB, kube client.WithWatch, set *v1alpha1.LockstepShardSet, phase shardset.Phase, cause func()) *v1alpha1.SlotMove {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), phaseDeadline)
	defer cancel()
	changes, err := kube.Watch(ctx, &v1alpha1.LockstepShardSetList{},
		&client.ListOptions{Namespace: set.Namespace, Raw: &metav1.ListOptions{ResourceVersion: set.ResourceVersion}})
	if err != nil {
		t.Fatalf("watch %s: %v", set.Name, err)
	}
	defer changes.Stop()
	cause()
	earlier := set.Status.LastMove
	for change := range changes.ResultChan() {
		if seen, ok := change.Object.(*v1alpha1.LockstepShardSet); ok {
			set = seen
		}
		if m := set.Status.Move; m != nil && m.ID > earlier && m.Phase == string(phase) {
			return m
		}
	}
	t.Fatalf("no move has reached %s: %+v, %+v", phase, set.Status.Move, set.Status.Conditions)
	return nil
}
