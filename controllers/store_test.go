package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func TestADecisionIsStoredAlsoWhenTheAPIServerRefusesTheRestOfTheStatus(t *testing.T) {
	c, obs := wellCluster()
	refuseMembers := interceptor.Funcs{SubResourceUpdate: func(ctx context.Context, inner client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
		if len(o.(*v1alpha1.LockstepCluster).Status.Members) > 0 {
			return apierrors.NewInvalid(schema.GroupKind{Kind: v1alpha1.Kind}, o.GetName(), nil)
		}
		return inner.SubResource(sub).Update(ctx, o, opts...)
	}}
	kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(c).WithStatusSubresource(c).WithInterceptorFuncs(refuseMembers).Build()
	if err := kube.Get(t.Context(), client.ObjectKeyFromObject(c), c); err != nil {
		t.Fatal(err)
	}
	recorder := events.NewFakeRecorder(10)
	p := passOf(&Reconciler{Options: Options{Client: kube, Events: recorder, Metrics: NewMetrics(prometheus.NewRegistry()), Now: func() time.Time { return testNow }}}, c, obs)
	next := decide.Elected(c, decide.Step{Kind: decide.StepElect, Epoch: 2, Since: testNow}, obs, testNow)
	next.Status.Members = []v1alpha1.Member{{Name: "demo-1", Role: "a role that the CRD does not know"}}
	if err := p.status().StoreStep(t.Context(), next); err != nil {
		t.Fatalf("the election was not stored: %v", err)
	}
	stored := &v1alpha1.LockstepCluster{}
	if err := kube.Get(t.Context(), p.Key, stored); err != nil {
		t.Fatal(err)
	}
	if stored.Status.Epoch != 2 || stored.Status.Failover == nil || stored.Status.Phase == v1alpha1.PhaseHealthy {
		t.Errorf("stored: %s", describe(stored))
	}
	if stalled := meta.FindStatusCondition(stored.Status.Conditions, v1alpha1.ConditionStalled); stalled.Reason != v1alpha1.ReasonStatusRefused {
		t.Errorf("the status does not say that a part of it was refused: %+v", stalled)
	}
	select {
	case e := <-recorder.Events:
		if !strings.Contains(e, v1alpha1.ReasonStatusRefused) {
			t.Errorf("event %q", e)
		}
	default:
		t.Error("no event tells of it")
	}
	if n := testutil.ToFloat64(p.Metrics.refused); n != 1 {
		t.Errorf("the metric counts %v refusals, want 1", n)
	}
}

// TestADefinitionThatIsTooOldIsNoticed: the API server drops what it does not know without a word, such as the lease that
// an election has to wait out.
func TestADefinitionThatIsTooOldIsNoticed(t *testing.T) {
	c, obs := wellCluster()
	old := true
	drops := interceptor.Funcs{SubResourceUpdate: func(ctx context.Context, inner client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
		if f := o.(*v1alpha1.LockstepCluster).Status.Failover; old && f != nil {
			f.FromLeaseMillis = 0
		}
		return inner.SubResource(sub).Update(ctx, o, opts...)
	}}
	kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(c).WithStatusSubresource(c).WithInterceptorFuncs(drops).Build()
	if err := kube.Get(t.Context(), client.ObjectKeyFromObject(c), c); err != nil {
		t.Fatal(err)
	}
	recorder := events.NewFakeRecorder(10)
	p := passOf(&Reconciler{Options: Options{Client: kube, Events: recorder, Now: func() time.Time { return testNow }}}, c, obs)
	elected := decide.Elected(c, decide.Step{Kind: decide.StepElect, Epoch: 2, Since: testNow}, obs, testNow)
	if err := p.status().Store(t.Context(), elected); err != nil {
		t.Fatal(err)
	}
	problems := func() (all string) {
		p.Problems = nil
		p.status().RecallProblems()
		for _, problem := range p.Problems {
			all += problem.Message
		}
		return all
	}
	const want = "does not keep status.failover.fromLeaseMillis"
	if !strings.Contains(problems(), want) || len(recorder.Events) != 1 || !strings.Contains(<-recorder.Events, want) {
		t.Errorf("the operator says %q, want %q, also in an event", problems(), want)
	}
	if err := p.status().Store(t.Context(), p.Cluster.DeepCopy()); err != nil || !strings.Contains(problems(), want) {
		t.Errorf("after a write without that field it says %q (%v)", problems(), err)
	}
	old = false
	next := p.Cluster.DeepCopy()
	next.Status.Failover.FromLeaseMillis = 1200
	if err := p.status().Store(t.Context(), next); err != nil || problems() != "" {
		t.Errorf("with a newer definition it still says %q (%v)", problems(), err)
	}
}

// knowsNothing is what an operator sees that has just started, in a cluster whose
// instances it cannot reach, or has not reached yet.
func knowsNothing(o decide.Observation) decide.Observation {
	blind := decide.Observation{Members: make([]decide.Member, len(o.Members))}
	copy(blind.Members, o.Members)
	for i := range blind.Members {
		blind.Members[i].View = decide.View{}
	}
	return blind
}

// TestWhatAnOperatorStoresThatKnowsNothingIsAccepted writes what every step of a change
// of primary and the report store, each with empty views and zero times, to the API
// server.
func TestWhatAnOperatorStoresThatKnowsNothingIsAccepted(t *testing.T) {
	t.Parallel()
	well, obs := wellCluster()
	blind := knowsNothing(obs)
	// The operator hears the successor alone, and least of all the old primary.
	successor := knowsNothing(obs)
	successor.Members[1] = obs.Members[1]

	gone := knowsNothing(obs)
	gone.Members[0].Pod = decide.Pod{State: decide.PodMissing}
	gone.Members[0].View.ConfirmedAt = testNow
	lone := gone
	lone.Members = append([]decide.Member{gone.Members[0]}, obs.Members[1:]...)
	for i := range lone.Members[1:] {
		up := *lone.Members[i+1].View.Status.Upstream
		up.LastIOMillis = new(int64(5000))
		st := *lone.Members[i+1].View.Status
		st.Upstream = &up
		lone.Members[i+1].View.Status = &st
	}
	elect := decide.Decide(well, lone, testNow).Step
	if elect.Kind != decide.StepElect {
		t.Fatalf("an operator that never heard the primary decides %+v, want an election", elect)
	}
	elected := decide.Elected(well, elect, lone, testNow)
	choice := &decide.Choice{Name: "demo-2", InstanceID: "id-demo-2", BootID: "boot-demo-2"}
	committed := decide.Committed(elected, decide.Step{Kind: decide.StepCommit, Epoch: 2, Choice: choice}, blind, time.Time{}, testNow)
	completed := decide.Completed(committed, successor, time.Time{}, time.Time{}, testNow)
	reported := func(c *v1alpha1.LockstepCluster, o decide.Observation) *v1alpha1.LockstepCluster {
		return decide.Reported(c, o, decide.Decide(c, o, testNow), []decide.Problem{{Reason: v1alpha1.ReasonRequestsFail, Message: strings.Repeat("long ", 20_000)}}, testNow)
	}
	fresh := well.DeepCopy()
	fresh.Status = v1alpha1.LockstepClusterStatus{}
	firstElection := decide.Elected(fresh, decide.Step{Kind: decide.StepElect, Epoch: 1, Reason: v1alpha1.FailoverBootstrap, Since: testNow}, blind, testNow)

	s := newScene(t)
	s.operator.stop()
	for _, tt := range []struct {
		name string
		c    *v1alpha1.LockstepCluster
	}{
		{"first-report", reported(fresh, decide.Observation{})},
		{"first-election", firstElection},
		{"report-of-a-first-election", reported(firstElection, blind)},
		{"elected", elected},
		{"report-of-an-election", reported(elected, blind)},
		{"committed", committed},
		{"report-of-a-commitment", reported(committed, blind)},
		{"completed", completed},
		{"report-of-a-well-cluster", reported(completed, blind)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := tt.c.DeepCopy()
			c.Namespace, c.Name, c.ResourceVersion = s.namespace, tt.name, ""
			status := c.Status
			if err := s.client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			c.Status = status
			if err := s.client.Status().Update(t.Context(), c); err != nil {
				t.Errorf("the API server refuses it: %v", err)
			}
		})
	}
}
