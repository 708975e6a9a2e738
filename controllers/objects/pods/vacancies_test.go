package pods

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func TestWhichNodesWouldTakeAReplica(t *testing.T) {
	var nodes []corev1.Node
	for name, change := range map[string]func(*corev1.Node){
		"fits":       func(*corev1.Node) {},
		"other zone": func(n *corev1.Node) { n.Labels[corev1.LabelTopologyZone] = "b" },
		"other pool": func(n *corev1.Node) { n.Labels["pool"] = "web" },
		"cordoned":   func(n *corev1.Node) { n.Spec.Unschedulable = true },
		"not ready":  func(n *corev1.Node) { n.Status.Conditions = nil },
		"tainted": func(n *corev1.Node) {
			n.Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
		},
	} {
		node := corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		node.Labels = map[string]string{"pool": "data", corev1.LabelTopologyZone: "a"}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		change(&node)
		nodes = append(nodes, node)
	}
	c, pod := &v1alpha1.LockstepCluster{}, &corev1.Pod{Spec: corev1.PodSpec{NodeSelector: map[string]string{"pool": "data"}}}
	zonal := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{
		{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: []string{"a"}},
	}}}}
	got := Vacancies(c, pod, zonal, nodes)
	if len(got) != 2 || !slices.Contains(got, decide.Vacancy{Node: "fits", Zone: "a"}) ||
		!slices.Contains(got, decide.Vacancy{Node: "other zone", Zone: "b", BeyondVolume: true}) {
		t.Errorf("with a zonal volume: %+v", got)
	}
	pod.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{}}
	if got := Vacancies(c, pod, nil, nodes); got != nil {
		t.Errorf("with an affinity to other pods: %+v", got)
	}
}
