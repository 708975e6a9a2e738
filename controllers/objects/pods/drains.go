package pods

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// WithBudget returns the objects with a disruption budget that allows these evictions. The budget does not wait for the status,
// whose write may take seconds.
func (o *Objects) WithBudget(c *v1alpha1.LockstepCluster, allowed desired.Evictions) []client.Object {
	if allowed == (desired.Evictions{Blocked: c.Status.EvictionsBlocked}) {
		return o.All
	}
	all := slices.Clone(o.All)
	all[slices.IndexFunc(all, isBudget)] = allowed.Budget(c)
	return all
}

func isBudget(object client.Object) bool {
	_, is := object.(*policyv1.PodDisruptionBudget)
	return is
}

// CordonChanges lets those updates of a node pass that may change NodeCordoned.
var CordonChanges = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		was, is := e.ObjectOld.(*corev1.Node), e.ObjectNew.(*corev1.Node)
		return !equality.Semantic.DeepEqual(was.Spec, is.Spec) || isPreempted(was) != isPreempted(is)
	},
}

// ClustersOnNode maps a node to the clusters that have a pod there.
func ClustersOnNode(caches client.Reader) handler.MapFunc {
	return func(ctx context.Context, node client.Object) (clusters []reconcile.Request) {
		list := &corev1.PodList{}
		if err := caches.List(ctx, list, client.HasLabels{v1alpha1.LabelInstance}, client.UnsafeDisableDeepCopy); err != nil {
			log.FromContext(ctx).Error(err, "list the pods of a node that has changed", "node", node.GetName())
		}
		for i := range list.Items {
			if pod := &list.Items[i]; pod.Spec.NodeName == node.GetName() {
				key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelCluster]}
				clusters = append(clusters, reconcile.Request{NamespacedName: key})
			}
		}
		return clusters
	}
}
