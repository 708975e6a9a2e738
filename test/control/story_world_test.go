package control

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const quotaName = "pods"

// world is the namespace of one story.
type world struct {
	*cluster // for its kubelet and operator
	habits
	accounts
	limited bool     // by a quota
	created []step   // the last one for each name
	fenced  []string // the instance that was last left behind, if its volume may still be stale
	owners  map[types.UID]bool
	sweeps  int // how often the garbage collector has yet to look, since an owner has gone
}

func newWorld(t *testing.T, h habits) *world {
	w := &world{cluster: newNamespace(t).start(), habits: h, accounts: accounts{keys: map[string]*account{}, reported: map[types.UID]string{}}}
	w.differences = map[string]*difference{}
	w.succeeds(os.MkdirAll(w.bucket(), 0o700))
	if h.confined {
		w.confine()
	}
	return w
}

func (w *world) bucket() string { return filepath.Join(w.kubelet.Dir, "buckets", "backups") }

func (w *world) clusters() []v1alpha1.LockstepCluster {
	var list v1alpha1.LockstepClusterList
	w.list(&list)
	return list.Items
}

func (w *world) claims() []corev1.PersistentVolumeClaim {
	var list corev1.PersistentVolumeClaimList
	w.list(&list)
	return list.Items
}

// store is what an application connects to: the set, or a cluster that is no shard.
type store struct {
	client.Object
	set        *v1alpha1.LockstepShardSet // nil for a cluster
	clusters   []v1alpha1.LockstepCluster // itself, or its shards
	phase      v1alpha1.Phase
	conditions []metav1.Condition
}

func (s *store) stalled() *metav1.Condition {
	if c := meta.FindStatusCondition(s.conditions, v1alpha1.ConditionStalled); c != nil && c.Reason != v1alpha1.ReasonNotStalled {
		return c
	}
	return nil
}

func (w *world) stores() []*store {
	stores, _ := w.look()
	return stores
}

// look returns the stores, and all clusters.
func (w *world) look() (stores []*store, clusters []v1alpha1.LockstepCluster) {
	var sets v1alpha1.LockstepShardSetList
	w.list(&sets)
	clusters = w.clusters()
	for _, set := range sets.Items {
		shards := slices.DeleteFunc(slices.Clone(clusters), func(c v1alpha1.LockstepCluster) bool { return !metav1.IsControlledBy(&c, &set) })
		stores = append(stores, &store{Object: &set, set: &set, clusters: shards, phase: set.Status.Phase, conditions: set.Status.Conditions})
	}
	for _, c := range clusters {
		if c.SlotFloor() == 0 {
			stores = append(stores, &store{Object: &c, clusters: []v1alpha1.LockstepCluster{c}, phase: c.Status.Phase, conditions: c.Status.Conditions})
		}
	}
	return stores, clusters
}

// store is nil if there is none of that name.
func (w *world) store(name string) *store {
	for _, s := range w.stores() {
		if s.GetName() == name {
			return s
		}
	}
	return nil
}

// playKubernetes does the work of the controllers that a bare API server lacks, and reports whether some is left.
func (w *world) playKubernetes(stores []*store, clusters []v1alpha1.LockstepCluster) (busy bool) {
	if w.limited {
		w.updateQuota()
	}
	owners := map[types.UID]bool{}
	for _, s := range stores {
		owners[s.GetUID()] = true
		if slices.Contains(s.GetFinalizers(), metav1.FinalizerOrphanDependents) {
			w.orphanDependents(s)
			busy = true
		}
	}
	for _, c := range clusters {
		owners[c.UID] = true
	}
	for uid := range w.owners {
		if !owners[uid] {
			w.sweeps = 3 // a reconcile that was under way may yet create objects for it
		}
	}
	w.owners = owners
	if w.sweeps > 0 {
		if w.collectGarbage(w.owners) {
			w.sweeps--
		}
	}
	return busy || w.sweeps > 0
}

func (w *world) orphanDependents(s *store) {
	w.eachOwned(func(object *metav1.PartialObjectMetadata, owner *metav1.OwnerReference) {
		if owner.UID == s.GetUID() {
			w.patch(object, `{"metadata": {"ownerReferences": null}}`)
		}
	})
	w.patch(s.Object, `{"metadata": {"finalizers": null}}`)
}

func (w *world) countPods() (n int64) {
	var pods corev1.PodList
	w.list(&pods)
	for _, pod := range pods.Items {
		if pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed {
			n++
		}
	}
	return n
}

// updateQuota counts the pods anew. The API server only ever adds to the count.
func (w *world) updateQuota() {
	quota := &corev1.ResourceQuota{}
	w.succeeds(stage.client.Get(w.t.Context(), client.ObjectKey{Namespace: w.namespace, Name: quotaName}, quota))
	used := corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(w.countPods(), resource.DecimalSI)}
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: used}
	if err := stage.client.Status().Update(w.t.Context(), quota); !apierrors.IsConflict(err) {
		w.succeeds(err)
	}
}
