package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/volumes"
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
				obs.Members[i].Claim = volumes.State(c, m.Name, volumes.Known{Claim: claim})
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
		claims := map[string]volumes.Known{}
		for _, name := range []string{"demo-1", "demo-2", tt.holder} {
			claim := desired.Claim(c, name)
			claim.Status.Phase = corev1.ClaimBound
			if name == "demo-3" {
				claim.Annotations[v1alpha1.AnnotationMadeFor] = "earlier"
			}
			claims[name] = volumes.Known{Claim: claim}
		}
		c.Spec.Storage.Ephemeral = tt.ephemeral
		obs.Members = obs.Members[:len(withLeftBehind(c, memberNames(c, nil), claims))]
		for i := range obs.Members {
			m := &obs.Members[i]
			m.Wanted, m.Voter, m.Claim = m.Ordinal <= 2, false, volumes.State(c, m.Name, claims[m.Name])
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
