package backup

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func TestTheArchiverPrefersAReplicaInItsZone(t *testing.T) {
	nodes, instances := fake.NewClientBuilder(), map[string]*corev1.Pod{}
	for _, zone := range []string{"a", "b", "primary"} {
		nodes.WithObjects(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: zone, Labels: map[string]string{corev1.LabelTopologyZone: zone}}})
		instances[zone] = &corev1.Pod{Spec: corev1.PodSpec{NodeName: zone}, Status: corev1.PodStatus{PodIP: zone}}
	}
	r := &Controller{Client: nodes.Build()}
	for node, want := range map[string]string{"a": "a:6379", "b": "b:6379", "primary": "a:6379", "unknown": "a:6379"} {
		sources := []control.Source{{Address: "a:6379"}, {Address: "b:6379"}, {Address: "primary:6379"}}
		r.nearFirst(t.Context(), sources, &corev1.Pod{Spec: corev1.PodSpec{NodeName: node}}, instances, instances["primary"])
		if sources[0].Address != want {
			t.Errorf("on the node %s the sources are %v", node, sources)
		}
	}
}
