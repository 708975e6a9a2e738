package volumes

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

func TestAClaimForTheWrongVolumeIsDeletedAtOnceOnlyIfItCannotHoldData(t *testing.T) {
	type claim = corev1.PersistentVolumeClaim
	unchanged := func(*claim) {}
	bind := func(c *claim) { c.Spec.VolumeName = "with-data" }
	for change, changeSpec := range map[string]func(*v1alpha1.StorageSpec){
		"nothing":   func(*v1alpha1.StorageSpec) {},
		"the class": func(s *v1alpha1.StorageSpec) { s.ClassName = new("fast") },
		"the size":  func(s *v1alpha1.StorageSpec) { s.Size = resource.MustParse("77Gi") },
	} {
		for name, tt := range map[string]struct {
			before, after func(*claim) // the operator reads the claim
			mayHoldData   bool
		}{
			"waits for an empty volume": {unchanged, unchanged, false},
			"has a volume":              {bind, unchanged, true},
			"has got a volume since":    {unchanged, bind, true},
			"is filled from a snapshot": {func(c *claim) { c.Spec.DataSourceRef = &corev1.TypedObjectReference{} }, unchanged, true},
			"was made by a user":        {func(c *claim) { delete(c.Labels, "app.kubernetes.io/managed-by") }, unchanged, true},
		} {
			t.Run(change+" changes, and the claim "+name, func(t *testing.T) {
				c := servedCluster()
				observed := desired.Claim(c, "demo-1")
				tt.before(observed)
				api := fake.NewClientBuilder().WithObjects(observed).Build()
				next := observed.DeepCopy()
				tt.after(next)
				if next.Spec.VolumeName != observed.Spec.VolumeName {
					if err := api.Update(t.Context(), next); err != nil {
						t.Fatal(err)
					}
				}
				changeSpec(&c.Spec.Storage)
				if err := keeperOf(c, observed, api).Ensure(t.Context()); err != nil && !apierrors.IsConflict(err) {
					t.Fatal(err)
				}
				err := api.Get(t.Context(), client.ObjectKeyFromObject(observed), &claim{})
				if got, want := apierrors.IsNotFound(err), change != "nothing" && !tt.mayHoldData; got != want {
					t.Errorf("the claim is deleted: %v, want %v", got, want)
				}
			})
		}
	}
}

// keeperOf returns the Keeper of a cluster whose only instance has this claim, and no pod.
func keeperOf(c *v1alpha1.LockstepCluster, observed *corev1.PersistentVolumeClaim, api client.Client) Keeper {
	k := Keeper{
		Scope:    &scope.Scope{Client: api, Live: api, Events: &events.FakeRecorder{}, Now: time.Now},
		Claims:   map[string]Known{"demo-1": {Claim: observed}},
		Refusals: &growth.Refusals{},
	}
	k.Cluster, k.Obs.Members = c, []decide.Member{{Name: "demo-1", Wanted: true, Pod: decide.Pod{State: decide.PodMissing}}}
	k.Size = growth.Decide(c, growth.Seen{Obs: k.Obs, Refusals: k.Refusals, Now: k.Now()})
	return k
}
