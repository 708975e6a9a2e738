package charts

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
)

func TestARealAPIServerTakesTheChartAndTheManifests(t *testing.T) {
	_, kube := admissiontest.StartAPIServer(t, scheme.Scheme)
	for _, name := range []string{"lockstep-system", "one", "two"} {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
		if err := kube.Create(t.Context(), namespace); err != nil {
			t.Fatal(err)
		}
	}
	for name, values := range map[string]string{
		"with its defaults":                    "",
		"for two namespaces":                   "namespaces: [one, two]",
		"with everything that can be left out": "{crds: {install: false}, metrics: {service: false}, podDisruptionBudget: {create: false}}",
	} {
		t.Run("the chart "+name, func(t *testing.T) {
			for _, object := range objects(t, values) {
				if err := kube.Create(t.Context(), object, client.DryRunAll); err != nil {
					t.Errorf("create %s %s: %v", object.GetKind(), object.GetName(), err)
				}
			}
		})
	}
	t.Run("the manifests of config", func(t *testing.T) {
		for _, object := range readManifests(t,
			"../config/crd/bases/lockstep.dev_lockstepclusters.yaml", "../config/crd/bases/lockstep.dev_lockstepbackups.yaml",
			"../config/crd/bases/lockstep.dev_lockstepshardsets.yaml",
			"../config/rbac/service_account.yaml", "../config/rbac/role.yaml", "../config/rbac/role_binding.yaml",
			"../config/rbac/user_roles.yaml", "../config/manager/operator.yaml",
		) {
			if err := kube.Create(t.Context(), object, client.DryRunAll); err != nil {
				t.Errorf("create %s %s: %v", object.GetKind(), object.GetName(), err)
			}
		}
	})
}
