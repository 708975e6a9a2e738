package volumes

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/growth"
	"github.com/lockstep-db/lockstep/controllers/internal/scope"
)

func TestANewStorageClassDeletesAClaimAtOnceOnlyIfItCannotHoldData(t *testing.T) {
	type claim = corev1.PersistentVolumeClaim
	bind := func(c *claim) { c.Spec.VolumeName = "with-data" }
	for name, tt := range map[string]struct {
		observed, since func(*claim) // changes before and after the operator has read the claim
		sameClass       bool
		deleted         bool
	}{
		"it waits for an empty volume": {deleted: true},
		"the class has not changed":    {sameClass: true},
		"it has a volume":              {observed: bind},
		"it has got a volume since":    {since: bind},
		"it is filled from a snapshot": {observed: func(c *claim) { c.Spec.DataSourceRef = &corev1.TypedObjectReference{Name: "backup"} }},
		"a user has made it":           {observed: func(c *claim) { delete(c.Labels, "app.kubernetes.io/managed-by") }},
	} {
		t.Run(name, func(t *testing.T) {
			c := servedCluster()
			observed := desired.Claim(c, "demo-1")
			if tt.observed != nil {
				tt.observed(observed)
			}
			api := fake.NewClientBuilder().WithObjects(observed).Build()
			if tt.since != nil {
				next := observed.DeepCopy()
				tt.since(next)
				if err := api.Update(t.Context(), next); err != nil {
					t.Fatal(err)
				}
			}
			if !tt.sameClass {
				c.Spec.Storage.ClassName = new("fast")
			}
			k := Keeper{Scope: &scope.Scope{Client: api, Live: api}, Claims: map[string]Known{"demo-1": {Claim: observed}}}
			k.Cluster, k.Obs.Members = c, []decide.Member{{Name: "demo-1", Wanted: true}}
			k.Now, k.Refusals = time.Now, &growth.Refusals{}
			k.Size = growth.Decide(c, growth.Seen{Obs: k.Obs, Refusals: k.Refusals, Now: k.Now()})
			if err := k.Ensure(t.Context()); err != nil && !apierrors.IsConflict(err) {
				t.Fatal(err)
			}
			err := api.Get(t.Context(), client.ObjectKeyFromObject(observed), &claim{})
			if got := apierrors.IsNotFound(err); got != tt.deleted {
				t.Errorf("the claim is deleted: %v, want %v", got, tt.deleted)
			}
		})
	}
}
