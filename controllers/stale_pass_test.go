package controllers

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/volumes"
)

// passOver is a pass that has read c, while the API server has these objects.
func passOver(c *v1alpha1.LockstepCluster, obs decide.Observation, stored ...client.Object) *pass {
	kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(stored...).Build()
	return passOf(NewReconciler(Options{Client: kube, Live: kube, Events: events.NewFakeRecorder(9), Now: time.Now}), c, obs)
}

// The claim would have gone with the cluster, although the user had just asked to keep it.
func TestAPassWithAnOldSpecTakesNoClaimThatIsToBeRetained(t *testing.T) {
	for now, owned := range map[v1alpha1.ClaimPolicy]bool{v1alpha1.RetainClaims: false, v1alpha1.DeleteClaims: true} {
		c, obs := wellCluster()
		live, claim := c.DeepCopy(), desired.Claim(c, "demo-1")
		c.Spec.Storage.WhenDeleted, live.Spec.Storage.WhenDeleted, claim.OwnerReferences = v1alpha1.DeleteClaims, now, nil
		p := passOver(c, obs, live, claim)
		p.objects.claims = map[string]volumes.Known{"demo-1": {Claim: claim}}
		err := p.volumes().Ensure(t.Context())
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(claim), claim); err != nil {
			t.Fatal(err)
		}
		if (len(claim.OwnerReferences) > 0) != owned {
			t.Errorf("with %s, the claim belongs to %v; %v", now, claim.OwnerReferences, err)
		}
	}
}

func TestAPassFromBeforeAFailoverDeletesNoPod(t *testing.T) {
	for _, promoted := range []bool{false, true} {
		c, obs := wellCluster()
		live, pod := c.DeepCopy(), desired.Pod(c, "demo-3", desired.PodInputs{})
		if promoted {
			live.Status.Epoch, live.Status.Primary = live.Status.Epoch+1, pod.Name
		}
		p := passOver(c, obs, live, pod)
		p.Decision.DeletePod = &decide.PodDeletion{Name: pod.Name, Reason: decide.DeleteSurplus}
		if err := p.driver(t.Context()).DeletePod(); err != nil {
			t.Fatal(err)
		}
		if there := p.Client.Get(t.Context(), client.ObjectKeyFromObject(pod), pod) == nil; there != promoted {
			t.Errorf("promoted: %v; the pod is still there: %v", promoted, there)
		}
	}
}

func TestASlowPassReportsWhatItHasObserved(t *testing.T) {
	c, obs := wellCluster()
	obs = judgedAt(testNow, obs)
	p := passOver(c, obs)
	p.Client = fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(c).WithStatusSubresource(c).Build()
	p.Metrics = NewMetrics(prometheus.NewRegistry())
	p.Decision = decide.Decide(c, obs, testNow)
	p.Now = func() time.Time { return testNow.Add(5 * time.Second) }
	if err := p.report(t.Context()); err != nil {
		t.Fatal(err)
	}
	if st := p.Cluster.Status; st.ReadyInstances != 3 {
		t.Errorf("the cluster is %s with %d ready instances", st.Phase, st.ReadyInstances)
	}
}

// judgedAt is an observation with its verdicts, as failover.Observe returns it.
func judgedAt(at time.Time, obs decide.Observation) decide.Observation {
	obs = obs.Seeing(nil)
	obs.At = at
	for i, m := range obs.Members {
		obs.Members[i].Liveness = m.Verdict(at, time.Second)
	}
	return obs
}

func TestOnlyTheEndOfAStreamIsReportedAsSilence(t *testing.T) {
	_, obs := wellCluster()
	v := &obs.Members[1].View
	v.HeardAt = testNow.Add(-2 * time.Second)
	if !lacksVerdict(judgedAt(testNow, obs)) {
		t.Error("an instance whose stream is open would be reported as lost")
	}
	v.LostAt = testNow
	if lacksVerdict(judgedAt(testNow, obs)) {
		t.Error("an instance whose stream has ended holds up the report")
	}
}
