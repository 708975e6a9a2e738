package owned

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestAnObjectIsNotAppliedAgainForItsStatus: Kubernetes writes the status of a disruption
// budget whenever a pod comes or goes.
func TestAnObjectIsNotAppliedAgainForItsStatus(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*policyv1.PodDisruptionBudget)
		want   bool
	}{
		{"status", func(b *policyv1.PodDisruptionBudget) { b.Status.CurrentHealthy = 2 }, true},
		{"label", func(b *policyv1.PodDisruptionBudget) { b.Labels = map[string]string{"a": "b"} }, false},
		{"spec", func(b *policyv1.PodDisruptionBudget) { b.Spec.Selector = &metav1.LabelSelector{} }, false},
	} {
		known := appliedObject{asked: "asked", version: "1"}
		budget := &policyv1.PodDisruptionBudget{}
		budget.ResourceVersion = "1"
		if !known.unchanged("asked", budget) {
			t.Fatal("the version that came of it counts as changed")
		}
		tt.change(budget)
		budget.ResourceVersion = "2"
		if got := known.unchanged("asked", budget); got != tt.want {
			t.Errorf("%s changed: unchanged %t, want %t", tt.name, got, tt.want)
		}
	}
	known := appliedObject{asked: "asked", version: "1"}
	if known.unchanged("something else", client.Object(&corev1.Service{})) {
		t.Error("what is asked for has changed, and it is not applied")
	}
}
