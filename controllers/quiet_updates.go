package controllers

import (
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// withNews leaves out the updates of a cluster that only refresh its offsets and the operator's sign of life. Each
// would cost every replica of the operator an observation, and the leader a whole reconcile.
func (r *Reconciler) withNews() builder.Predicates {
	return builder.WithPredicates(predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		old, next := e.ObjectOld.(*v1alpha1.LockstepCluster), e.ObjectNew.(*v1alpha1.LockstepCluster)
		if bringsNews(old, next) {
			return true
		}
		r.observer.wanted.Carry(old, next)
		return false
	}})
}

func bringsNews(old, next *v1alpha1.LockstepCluster) bool {
	if !old.Status.OperatorSeenAt.Before(next.Status.OperatorSeenAt) {
		return true // whoever else edits the status gets an answer at once
	}
	type news struct {
		Meta   metav1.ObjectMeta // its generation stands for the spec
		Status v1alpha1.LockstepClusterStatus
	}
	of := func(c *v1alpha1.LockstepCluster) *news {
		n := &news{c.ObjectMeta, withoutOffsets(c.Status)}
		n.Meta.ResourceVersion, n.Meta.ManagedFields, n.Status.OperatorSeenAt = "", nil, nil
		return n
	}
	return !equality.Semantic.DeepEqual(of(old), of(next))
}
