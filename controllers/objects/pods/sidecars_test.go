package pods

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// TestAProxyInThePodIsNoticed: when one ends, its connections and ports look as if the server had ended.
func TestAProxyInThePodIsNoticed(t *testing.T) {
	always := corev1.ContainerRestartPolicyAlways
	for _, tt := range []struct {
		name string
		add  func(*corev1.Pod)
		want bool
	}{
		{"nothing is added", func(*corev1.Pod) {}, false},
		{"a proxy that comes before the server", func(pod *corev1.Pod) {
			pod.Spec.Containers = append([]corev1.Container{{Name: "linkerd-proxy"}}, pod.Spec.Containers...)
		}, true},
		{"a proxy that is an init container and stays", func(pod *corev1.Pod) {
			pod.Spec.InitContainers = []corev1.Container{{Name: "istio-proxy", RestartPolicy: &always}}
		}, true},
		{"an init container that ends before the server starts", func(pod *corev1.Pod) {
			pod.Spec.InitContainers = []corev1.Container{{Name: "seed"}}
		}, false},
		{"a proxy outside the pod", func(pod *corev1.Pod) { pod.Annotations[ambientMesh] = "enabled" }, true},
	} {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "test", Name: "demo"}}
		v1alpha1.SetDefaults(c)
		pod := desired.Pod(c, "demo-1", desired.PodInputs{})
		tt.add(pod)
		if got := proxied(pod); got != tt.want {
			t.Errorf("%s: noticed: %t, want %t", tt.name, got, tt.want)
		}
		recorder := events.NewFakeRecorder(10)
		Keeper{Scope: &scope.Scope{State: failover.State{Cluster: c}, Events: recorder}}.warnOfAdditions(pod)
		if told := len(recorder.Events) > 0; told != (len(sidecars(pod)) > 0) {
			t.Errorf("%s: an event tells of it: %t", tt.name, told)
		}
	}
}
