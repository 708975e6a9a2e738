package owned

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestANewNamespaceDoesNotInheritTheRefusalOfTheOldOne(t *testing.T) {
	requests, beingDeleted := 0, true
	api := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			requests++
			if beingDeleted {
				return terminating(o.GetNamespace())
			}
			return nil
		},
	}).Build()
	kube := SpareTerminating(api, time.Now)
	objectsOf := func(uid types.UID) []client.Object {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo", UID: uid}}
		v1alpha1.SetDefaults(c)
		return []client.Object{desired.Pod(c, "demo-1", desired.PodInputs{}), desired.Claim(c, "demo-1")}
	}
	for _, object := range objectsOf("old") {
		if err := kube.Create(t.Context(), object); !Refused(err) || requests != 1 {
			t.Errorf("%T of the old cluster: %v after %d requests, want a refusal after 1", object, err, requests)
		}
	}
	beingDeleted = false
	for _, object := range objectsOf("new") {
		if err := kube.Create(t.Context(), object); err != nil {
			t.Errorf("%T of the new cluster: %v", object, err)
		}
	}
}
