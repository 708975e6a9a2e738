package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/volumes"
)

func TestAnInstanceThatIsScaledAwayGetsAClaimOnlyIfItVotesAndItsPodWaits(t *testing.T) {
	for _, tt := range []struct {
		voter bool
		pod   decide.PodState
		want  bool
	}{
		{true, decide.PodPending, true},
		{true, decide.PodMissing, false},
		{false, decide.PodPending, false},
	} {
		c, obs := wellCluster()
		m := &obs.Members[2]
		m.Wanted, m.Voter, m.Pod.State = false, tt.voter, tt.pod
		kube := fake.NewClientBuilder().WithScheme(testScheme()).Build()
		p := passOf(&Reconciler{Options: Options{Client: kube, Now: time.Now}}, c, obs)
		p.objects.claims = map[string]volumes.Known{m.Name: {}}
		if err := p.volumes().Ensure(t.Context()); err != nil {
			t.Fatal(err)
		}
		err := kube.Get(t.Context(), client.ObjectKeyFromObject(desired.Claim(c, m.Name)), &corev1.PersistentVolumeClaim{})
		if (err == nil) != tt.want {
			t.Errorf("%+v: get its claim: %v", tt, err)
		}
	}
}
