package volumes

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// test/rig/contract/README.md says what each of these facts and orders must mean.

func servedCluster() *v1alpha1.LockstepCluster {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo", UID: "this"}}
	v1alpha1.SetDefaults(c)
	c.Status.ReplicationID = "H"
	return c
}

func usersClaim() *corev1.PersistentVolumeClaim {
	named := metav1.ObjectMeta{Namespace: "default", Name: desired.ClaimName("demo-1"), UID: "users"}
	return &corev1.PersistentVolumeClaim{ObjectMeta: named}
}

// Elections go on without an instance whose claim is Missing or Unbound. So only the API server's own word may lead to these two.
func TestContractOfWhatAClaimMayHold(t *testing.T) {
	type claim = corev1.PersistentVolumeClaim
	c := servedCluster()
	holding := func(change func(*claim)) client.Reader {
		own := desired.Claim(c, "demo-1")
		change(own)
		return fake.NewClientBuilder().WithObjects(own).Build()
	}
	silent := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return errors.New("no answer")
		},
	}).Build()
	emptyCaches := fake.NewClientBuilder().WithIndex(&claim{}, scope.ClusterIndex, func(client.Object) []string { return nil }).Build()
	for name, tt := range map[string]struct {
		api      client.Reader
		notAsked bool
		want     decide.ClaimState
	}{
		"the API server has none":      {api: fake.NewClientBuilder().Build(), want: decide.ClaimMissing},
		"the API server is silent":     {api: silent, want: decide.ClaimUnknown},
		"the API server was not asked": {api: fake.NewClientBuilder().Build(), notAsked: true, want: decide.ClaimUnknown},
		"it waits for an empty volume": {api: holding(func(*claim) {}), want: decide.ClaimUnbound},
		"it is bound":                  {api: holding(func(c *claim) { c.Status.Phase = corev1.ClaimBound }), want: decide.ClaimBound},
		"it names a volume":            {api: holding(func(c *claim) { c.Spec.VolumeName = "kept" }), want: decide.ClaimBound},
		"a user has made it":           {api: fake.NewClientBuilder().WithObjects(usersClaim()).Build(), want: decide.ClaimPrepared},
		"it selects a volume": {
			api: holding(func(c *claim) { c.Spec.Selector = &metav1.LabelSelector{} }), want: decide.ClaimPrepared,
		},
		"it is filled from a source": {
			api:  holding(func(c *claim) { c.Spec.DataSourceRef = &corev1.TypedObjectReference{Name: "backup"} }),
			want: decide.ClaimPrepared,
		},
		"its volume is gone": {
			api: holding(func(c *claim) { c.Spec.VolumeName, c.Status.Phase = "gone", corev1.ClaimLost }), want: decide.ClaimLost,
		},
		"only its pod keeps it": {
			api: holding(func(c *claim) {
				c.Status.Phase, c.DeletionTimestamp = corev1.ClaimBound, new(metav1.Now())
				c.Finalizers = []string{"kubernetes.io/pvc-protection"}
			}),
			want: decide.ClaimDeleted,
		},
	} {
		claims, err := Find(t.Context(), emptyCaches, tt.api, c, []string{"demo-1"}, !tt.notAsked)
		if got := State(c, "demo-1", claims["demo-1"]); err != nil || got != tt.want {
			t.Errorf("%s: %q (%v), want %q", name, got, err, tt.want)
		}
	}
}

func TestContractOfDeletingAClaim(t *testing.T) {
	c := servedCluster()
	own := desired.Claim(c, "demo-1")
	own.UID = "judged"
	for name, tt := range map[string]struct {
		known   Known
		answer  error
		deletes string // the UID in the precondition
	}{
		"the claim that was observed, and no later one": {known: Known{Claim: own}, deletes: "judged"},
		"a failure is reported":                         {known: Known{Claim: own}, answer: context.DeadlineExceeded, deletes: "judged"},
		"no claim that a user has made":                 {known: Known{Claim: usersClaim()}},
		"no claim that was not observed":                {known: Known{Err: errNotAsked}},
	} {
		var deleted string
		api := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
			Delete: func(_ context.Context, _ client.WithWatch, _ client.Object, given ...client.DeleteOption) error {
				deleted = "whichever has the name"
				if p := new(client.DeleteOptions).ApplyOptions(given).Preconditions; p != nil && p.UID != nil {
					deleted = string(*p.UID)
				}
				return tt.answer
			},
		}).Build()
		k := Keeper{Scope: &scope.Scope{Client: api}, Claims: map[string]Known{"demo-1": tt.known}}
		k.Cluster = c
		if err := k.Discard(t.Context(), "demo-1"); !errors.Is(err, tt.answer) || deleted != tt.deletes {
			t.Errorf("%s: deleted %q (%v), want %q", name, deleted, err, tt.deletes)
		}
	}
}
