package charts

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
)

func TestOnlyItsSetTakesAShardInTheForeground(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	known := runtime.NewScheme()
	must(errors.Join(scheme.AddToScheme(known), v1alpha1.AddToScheme(known)))
	config, kube := admissiontest.StartAPIServer(t, known, "../config/crd/bases")
	for _, object := range objects(t, "") {
		if strings.HasPrefix(object.GetKind(), "ValidatingAdmissionPolicy") {
			must(kube.Create(t.Context(), object))
		}
	}
	create := func(name string, finalizers ...string) client.Object {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, Finalizers: finalizers}}
		must(kube.Create(t.Context(), c))
		return c
	}
	shard, foreground := create("big-0", v1alpha1.FinalizerSlots), client.PropagationPolicy(metav1.DeletePropagationForeground)

	var refusal error // a new policy takes a moment to apply
	must(wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		refusal = kube.Delete(ctx, shard, foreground, client.DryRunAll)
		return refusal != nil, nil
	}))
	if !strings.Contains(refusal.Error(), "--cascade=background") {
		t.Errorf("the refusal does not say what to do: %v", refusal)
	}
	must(kube.Delete(t.Context(), create("demo"), foreground))
	must(kube.Delete(t.Context(), shard, client.DryRunAll))
	must(kube.DeleteAllOf(t.Context(), shard, client.InNamespace("default"), client.DryRunAll)) // as for a namespace

	config.Impersonate.UserName = "system:serviceaccount:kube-system:generic-garbage-collector"
	collector, err := client.New(config, client.Options{Scheme: known})
	must(err)
	must(collector.Delete(t.Context(), shard, foreground))
}
