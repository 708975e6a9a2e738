package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// TestWhoIsAskedAboutClaimsWhileThePrimaryIsLost: a failover waited for the API server's
// word on claims that the caches do not hold. Without that word a cluster that has lost its
// volumes would never get new ones, so it is asked for when the failover does not end.
func TestWhoIsAskedAboutClaimsWhileThePrimaryIsLost(t *testing.T) {
	heard := &instance.Status{}
	committed := v1alpha1.LockstepClusterStatus{Primary: "demo-1"}
	electing := v1alpha1.LockstepClusterStatus{Failover: &v1alpha1.FailoverProgress{From: "demo-1"}}
	for _, tt := range []struct {
		name   string
		status v1alpha1.LockstepClusterStatus
		view   decide.View
		want   bool
	}{
		{"there was no primary yet", v1alpha1.LockstepClusterStatus{}, decide.View{}, false},
		{"the primary is in touch", committed, decide.View{Status: heard, HeardAt: testNow}, false},
		{"it is lost", committed, decide.View{Status: heard, HeardAt: testNow.Add(-time.Second), LostAt: testNow}, true},
		{"an election has begun", electing, decide.View{Status: heard, HeardAt: testNow.Add(-time.Second), LostAt: testNow}, true},
		{"the election does not end", electing, decide.View{Status: heard, HeardAt: testNow.Add(-time.Hour), LostAt: testNow.Add(-time.Minute)}, false},
		{"the operator has never heard it", committed, decide.View{}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &v1alpha1.LockstepCluster{Status: tt.status}
			if got := justLost(c, map[string]decide.View{"demo-1": tt.view}, testNow); got != tt.want {
				t.Errorf("just lost: %t, want %t", got, tt.want)
			}
		})
	}
}

// TestWhichNodesArePassedOver: autoscalers taint the nodes that they are about to drain, and do not cordon them. So the
// primary moved to another one of these, and a moment later again.
func TestWhichNodesArePassedOver(t *testing.T) {
	taint := func(key string, effect corev1.TaintEffect) corev1.Node {
		return corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Value: "yes", Effect: effect}}}}
	}
	dedicated := corev1.Toleration{Key: "databases", Value: "yes", Effect: corev1.TaintEffectNoSchedule}
	for _, tt := range []struct {
		name string
		node corev1.Node
		want bool
	}{
		{"an ordinary one", corev1.Node{}, false},
		{"a cordoned one", corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true}}, true},
		{"one that Karpenter replaces", taint("karpenter.sh/disrupted", corev1.TaintEffectNoSchedule), true},
		{"one that is merely not preferred", taint("costs", corev1.TaintEffectPreferNoSchedule), false},
		{"one for databases, which the pod tolerates", taint("databases", corev1.TaintEffectNoSchedule), false},
		{"the same, and they have to go", taint("databases", corev1.TaintEffectNoExecute), true},
		{"one that lacks memory", taint(corev1.TaintNodeMemoryPressure, corev1.TaintEffectNoSchedule), false},
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{Tolerations: []corev1.Toleration{dedicated}}}
		if got := nodeCordoned(&tt.node, pod); got != tt.want {
			t.Errorf("%s: passed over: %t, want %t", tt.name, got, tt.want)
		}
	}
}

// TestAnInstanceThatBeginsWithASnapshotIsNotEmpty: otherwise an instance that starts faster would
// become the first primary, without the data.
func TestAnInstanceThatBeginsWithASnapshotIsNotEmpty(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Name = "demo"
	c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup", Path: "dump.rdb"}}
	pending := func(instance string) knownClaim {
		claim := desired.Claim(c, instance)
		claim.Status.Phase = corev1.ClaimPending
		return knownClaim{claim: claim}
	}
	for _, tt := range []struct {
		instance string
		known    knownClaim
		want     decide.ClaimState
	}{
		{"demo-1", knownClaim{}, decide.ClaimPrepared}, {"demo-1", pending("demo-1"), decide.ClaimPrepared},
		{"demo-2", knownClaim{}, decide.ClaimMissing}, {"demo-2", pending("demo-2"), decide.ClaimUnbound},
	} {
		if got := claimState(c, tt.instance, tt.known); got != tt.want {
			t.Errorf("the claim of %s is %s, want %s", tt.instance, got, tt.want)
		}
	}
	c.Spec.Storage.Ephemeral = true
	if got := claimState(c, "demo-1", knownClaim{}); got != decide.ClaimPrepared {
		t.Errorf("the ephemeral storage of the first instance is %s", got)
	}
}

// TestANewVolumeIsKnownToBeEmpty also when it is bound at once: a new cluster never got a primary when one of its
// instances could not run.
func TestANewVolumeIsKnownToBeEmpty(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Name, c.UID = "demo", "this"
	bound := func(uid types.UID) knownClaim {
		by := c.DeepCopy()
		by.UID = uid
		claim := desired.Claim(by, "demo-2")
		claim.Status.Phase = corev1.ClaimBound
		return knownClaim{claim: claim}
	}
	restored := bound("this")
	restored.claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "VolumeSnapshot", Name: "yesterday"}
	for _, tt := range []struct {
		name    string
		known   knownClaim
		history string
		want    decide.ClaimState
	}{
		{"made for this cluster", bound("this"), "", decide.ClaimNew},
		{"since then there was a primary", bound("this"), "H", decide.ClaimBound},
		{"left by an earlier cluster", bound("earlier"), "", decide.ClaimBound},
		{"filled from a snapshot", restored, "", decide.ClaimBound},
	} {
		c.Status.PreviousReplicationID = tt.history
		if got := claimState(c, "demo-2", tt.known); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

// TestAnElectionCountsFromWhenItWasFirstSeen: an operator that takes it over later waits for the
// leases that others may have granted before.
func TestAnElectionCountsFromWhenItWasFirstSeen(t *testing.T) {
	now, key := testNow, types.NamespacedName{Name: "demo"}
	o := observer{fleet: NewFleet(nil, func() time.Time { return now }), now: func() time.Time { return now }}
	o.fleet.Track(key, []Target{{Name: "demo-1"}})
	sees := func(phase v1alpha1.FailoverPhase, epoch int64, want time.Time) {
		t.Helper()
		o.noteElection(key, &v1alpha1.FailoverProgress{Phase: phase, From: "demo-1", FromEpoch: epoch})
		if got := o.fleet.Views(key, 0)["demo-1"].Replaced.SeenAt; !got.Equal(want) {
			t.Errorf("%s after epoch %d counts as seen at %v, want %v", phase, epoch, got, want)
		}
		now = now.Add(time.Second)
	}
	sees(v1alpha1.FailoverElecting, 1, testNow)
	sees(v1alpha1.FailoverElecting, 1, testNow)
	sees(v1alpha1.FailoverPromoting, 2, testNow)
	sees(v1alpha1.FailoverElecting, 3, testNow.Add(3*time.Second))
}

// TestAPodThatCannotCopyIsReplacedWhenTheSpecIsCorrected: it went on trying what the spec had named at first.
func TestAPodThatCannotCopyIsReplacedWhenTheSpecIsCorrected(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	for _, tt := range []struct {
		name     string
		phase    corev1.PodPhase
		change   func(*cluster)
		outdated bool
	}{
		{"nothing has changed", corev1.PodPending, func(*cluster) {}, false},
		{"the first election has begun", corev1.PodPending, func(c *cluster) { c.Status.Epoch = 1 }, false},
		{"another file", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap.Snapshot.Path = "other.rdb" }, true},
		{"another claim", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap.Snapshot.ClaimName = "other" }, true},
		{"no copy, and another instance leads", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap, c.Status.Epoch, c.Status.Primary = nil, 1, "demo-2" }, true},
		{"no copy, but this instance leads", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap, c.Status.Epoch, c.Status.Primary = nil, 1, "demo-1" }, false},
		{"no copy, but it is over", corev1.PodRunning, func(c *cluster) { c.Spec.Bootstrap = nil }, false},
	} {
		c := &cluster{}
		c.Name, c.Spec.Bootstrap = "demo", &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup", Path: "dump.rdb"}}
		v1alpha1.SetDefaults(c)
		pod := desired.Pod(c, "demo-1", desired.PodInputs{})
		pod.Status.Phase = tt.phase
		tt.change(c)
		o := observer{now: func() time.Time { return testNow }}
		got, err := o.podFacts(t.Context(), c, "demo-1", objects{pods: map[string]*corev1.Pod{"demo-1": pod}})
		if err != nil || got.Outdated != tt.outdated || got.Upgrade {
			t.Errorf("%s: the pod is %+v (%v)", tt.name, got, err)
		}
	}
}

// TestAPodThatHoldsADeletedClaimMayHoldTheLastCopy: Kubernetes removes such a claim as soon as its pod is gone. The
// operator replaced the pod as if the volume stayed, and said until then that all was well with the storage.
func TestAPodThatHoldsADeletedClaimMayHoldTheLastCopy(t *testing.T) {
	allCrash := func(o *decide.Observation) {
		for i := range o.Members {
			m := &o.Members[i]
			m.Pod.Trouble, m.Pod.CrashLoops, m.View = "CrashLoopBackOff", true, decide.View{ConfirmedAt: testNow}
		}
	}
	for _, tt := range []struct {
		name      string
		instances int32
		change    func(*decide.Observation)
		kept      bool
	}{
		{"it is in back-off, and there is no primary", 3, func(o *decide.Observation) { allCrash(o); o.Members[1].Pod.BackedOff = true }, true},
		{"it is outdated and crashes, and there is no primary", 3, func(o *decide.Observation) { allCrash(o); outdatePods(o) }, true},
		{"it is outdated, and the only instance", 1, outdatePods, true},
		{"it is outdated, and a replica of a primary that acts", 3, outdatePods, false},
	} {
		for _, deleted := range []bool{false, true} {
			c, obs := wellCluster()
			c.Spec.Instances, c.Status.Voters, obs.Members = tt.instances, c.Status.Voters[:tt.instances], obs.Members[:tt.instances]
			for i, m := range obs.Members {
				claim := desired.Claim(c, m.Name)
				claim.Status.Phase = corev1.ClaimBound
				if deleted {
					claim.DeletionTimestamp = &metav1.Time{Time: testNow}
				}
				obs.Members[i].Claim = claimState(c, m.Name, knownClaim{claim: claim})
			}
			tt.change(&obs)
			d := decide.Decide(c, obs, testNow)
			if (d.DeletePod == nil) != (deleted && tt.kept) {
				t.Errorf("%s; its claim was deleted: %t; the operator deletes %v", tt.name, deleted, d.DeletePod)
			}
			decide.SetConditions(c, obs, d, nil, testNow)
			for _, kind := range []string{v1alpha1.ConditionStorageReady, v1alpha1.ConditionStalled} {
				if said := meta.FindStatusCondition(c.Status.Conditions, kind).Message; strings.Contains(said, "demo-1-data was deleted") != deleted {
					t.Errorf("%s; its claim was deleted: %t; %s says: %s", tt.name, deleted, kind, said)
				}
			}
			if update := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRollingUpdate); (update.Reason == v1alpha1.ReasonReplacingPods) != (d.DeletePod != nil) && tt.instances == 1 {
				t.Errorf("%s; the operator deletes %v, and RollingUpdate says %s: %s", tt.name, d.DeletePod, update.Reason, update.Message)
			}
		}
	}
}

func outdatePods(o *decide.Observation) {
	for i := range o.Members {
		o.Members[i].Pod.Outdated = true
	}
}

// TestTheFirstElectionWaitsForDataWhosePodIsGone: the pod is lost after the epoch was stored, and before the first
// primary is. An empty instance was chosen then, and the other one had to copy it.
func TestTheFirstElectionWaitsForDataWhosePodIsGone(t *testing.T) {
	seeded := &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup", Path: "dump.rdb"}}
	for _, tt := range []struct {
		name      string
		holder    string
		bootstrap *v1alpha1.BootstrapSpec
		ephemeral bool
	}{
		{"the copy that spec.bootstrap names", "demo-1", seeded, false},
		{"the same, which a new pod has to make again", "demo-1", seeded, true},
		{"the volume of an earlier cluster that had more instances", "demo-3", nil, false},
	} {
		c, obs := wellCluster()
		c.UID, c.Spec.Instances, c.Spec.Bootstrap = "this", 2, tt.bootstrap
		c.Status = v1alpha1.LockstepClusterStatus{Epoch: 1, Failover: &v1alpha1.FailoverProgress{
			Epoch: 1, Phase: v1alpha1.FailoverElecting, Reason: v1alpha1.FailoverBootstrap, Target: tt.holder,
		}}
		claims := map[string]knownClaim{}
		for _, name := range []string{"demo-1", "demo-2", tt.holder} {
			claim := desired.Claim(c, name)
			claim.Status.Phase = corev1.ClaimBound
			if name == "demo-3" {
				claim.Annotations[v1alpha1.AnnotationMadeFor] = "earlier"
			}
			claims[name] = knownClaim{claim: claim}
		}
		c.Spec.Storage.Ephemeral = tt.ephemeral
		obs.Members = obs.Members[:len(withLeftBehind(c, memberNames(c, nil), claims))]
		for i := range obs.Members {
			m := &obs.Members[i]
			m.Wanted, m.Voter, m.Claim = m.Ordinal <= 2, false, claimState(c, m.Name, claims[m.Name])
			st := m.View.Status
			st.Epoch, st.RoleEpoch, st.Offset, st.Keys = 1, 0, new(int64(0)), new(int64(0))
			if m.Name == tt.holder {
				m.Pod, m.View = decide.Pod{State: decide.PodMissing}, decide.View{}
			}
		}
		d := decide.Decide(c, obs, testNow)
		if d.Step.Kind != decide.StepWait || !slices.Contains(d.CreatePods, tt.holder) {
			t.Errorf("%s: got %s %+v and new pods %v, want to wait for a new pod of %s", tt.name, d.Step.Kind, d.Step.Choice, d.CreatePods, tt.holder)
		}
		if copies := len(desired.Pod(c, tt.holder, desired.PodInputs{}).Spec.InitContainers) > 0; copies != (tt.bootstrap != nil) {
			t.Errorf("%s: the new pod copies: %t", tt.name, copies)
		}
	}
}
