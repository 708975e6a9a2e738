package pods

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

var threeInstances = []string{"demo-1", "demo-2", "demo-3"}

// evictable names the pods that the eviction API would let go first, if all three are ready or just one is busy.
func evictable(t *testing.T, c *v1alpha1.LockstepCluster, objects []client.Object) []string {
	t.Helper()
	spec := objects[slices.IndexFunc(objects, isBudget)].(*policyv1.PodDisruptionBudget).Spec
	selector, err := metav1.LabelSelectorAsSelector(spec.Selector)
	if err != nil {
		t.Fatal(err)
	}
	unprotected := slices.DeleteFunc(slices.Clone(threeInstances), func(name string) bool {
		return selector.Matches(labels.Merge(desired.PodLabels(c), labels.Set{v1alpha1.LabelInstance: name}))
	})
	evictsAnyUnready := *spec.UnhealthyPodEvictionPolicy == policyv1.AlwaysAllow
	if evictsAnyUnready || len(threeInstances)-len(unprotected) > spec.MinAvailable.IntValue() {
		return threeInstances
	}
	return unprotected
}

func TestTheBudgetFollowsTheDecisionBeforeTheStatusDoes(t *testing.T) {
	for _, statusBlocks := range []bool{false, true} {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo"}}
		c.Spec.Instances, c.Status.EvictionsBlocked = 3, statusBlocks
		cached := &Objects{All: []client.Object{desired.ServiceAccount(c), desired.DisruptionBudget(c)}}
		before := evictable(t, c, cached.All)
		for allowed, want := range map[desired.Evictions][]string{
			{}:                                threeInstances,
			{Blocked: true}:                   nil,
			{Blocked: true, Except: "demo-2"}: {"demo-2"},
		} {
			if got := evictable(t, c, cached.WithBudget(c, allowed)); !slices.Equal(got, want) {
				t.Errorf("with evictionsBlocked=%v and %+v, a drain can evict %v; want %v", statusBlocks, allowed, got, want)
			}
			if !slices.Equal(evictable(t, c, cached.All), before) || c.Status.EvictionsBlocked != statusBlocks {
				t.Fatalf("%+v has changed the cached objects", allowed)
			}
		}
	}
}

func TestACordonOrATaintWakesTheOperatorAndAHeartbeatDoesNot(t *testing.T) {
	for name, test := range map[string]struct {
		node  corev1.Node
		wakes bool
	}{
		"cordon":     {corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true}}, true},
		"taint":      {corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: "karpenter.sh/disrupted"}}}}, true},
		"preemption": {corev1.Node{Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{preempted}}}, true},
		"heartbeat":  {corev1.Node{Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady}}}}, false},
	} {
		if got := CordonChanges.Update(event.UpdateEvent{ObjectOld: &corev1.Node{}, ObjectNew: &test.node}); got != test.wakes {
			t.Errorf("a %s wakes the operator: %v; want %v", name, got, test.wakes)
		}
	}
}

func TestANodeWakesOnlyTheClustersWithAnInstanceThere(t *testing.T) {
	pod := func(name, node string, labels map[string]string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, Labels: labels}, Spec: corev1.PodSpec{NodeName: node},
		}
	}
	caches := fake.NewClientBuilder().WithObjects(
		pod("carts-1", "w1", labels.Set{v1alpha1.LabelCluster: "carts", v1alpha1.LabelInstance: "carts-1"}),
		pod("orders-1", "w2", labels.Set{v1alpha1.LabelCluster: "orders", v1alpha1.LabelInstance: "orders-1"}),
		pod("orders-archiver", "w1", labels.Set{v1alpha1.LabelCluster: "orders"}),
	).Build()
	woken := ClustersOnNode(caches)(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w1"}})
	if len(woken) != 1 || woken[0].String() != "shop/carts" {
		t.Errorf("w1 wakes %v; want only shop/carts", woken)
	}
}
