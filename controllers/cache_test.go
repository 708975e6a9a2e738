package controllers

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// TestTheOperatorCachesOnlyItsOwnObjects: with those of everybody else it needs more memory than it has, in a
// Kubernetes cluster with thousands of services.
func TestTheOperatorCachesOnlyItsOwnObjects(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Name = "demo"
	v1alpha1.SetDefaults(c)
	cached, err := CachedObjects()
	if err != nil {
		t.Fatal(err)
	}
	own := []client.Object{
		desired.Pod(c, "demo-1", desired.PodInputs{}), desired.Claim(c, "demo-1"), desired.ConfigMap(c), desired.HeadlessService(c),
		desired.ServiceAccount(c), desired.DisruptionBudget(c), desired.EndpointSlices(c, "demo-rw", nil, nil)[0],
	}
	for _, object := range own {
		limited := false
		for kind, by := range cached {
			if reflect.TypeOf(kind) != reflect.TypeOf(object) || by.Label == nil {
				continue
			}
			limited = !by.Label.Matches(labels.Set{"app": "somebody-elses"})
			if !by.Label.Matches(labels.Set(object.GetLabels())) {
				t.Errorf("the cache leaves out %T %s", object, object.GetName())
			}
		}
		if !limited {
			t.Errorf("every %T of the Kubernetes cluster is cached", object)
		}
	}
}

func TestWhatTheCacheKeepsOfANode(t *testing.T) {
	node := &corev1.Node{}
	node.Name, node.Spec.Unschedulable, node.Spec.Taints = "one", true, []corev1.Taint{{Key: "karpenter.sh/disrupted"}}
	node.Status.Images = []corev1.ContainerImage{{Names: []string{"large"}}}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	kept, err := withoutDetails(node)
	if err != nil {
		t.Fatal(err)
	}
	if n := kept.(*corev1.Node); n.Name != "one" || !n.Spec.Unschedulable || len(n.Spec.Taints) != 1 || len(n.Status.Conditions) != 1 || len(n.Status.Images) > 0 {
		t.Errorf("the cache keeps %+v", n)
	}
}
