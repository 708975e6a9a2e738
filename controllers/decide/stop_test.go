package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func (s setting) decide() Decision { return Decide(s.LockstepCluster, s.Observation, testNow) }

func (s setting) reported() v1alpha1.LockstepClusterStatus {
	return Reported(s.LockstepCluster, s.Observation, s.decide(), nil, testNow).Status
}

func (s setting) mustReport(t *testing.T, kind, reason, text string) {
	t.Helper()
	if c := meta.FindStatusCondition(s.reported().Conditions, kind); c == nil || c.Reason != reason || !strings.Contains(c.Message, text) {
		t.Errorf("%s is %+v, want %s and %q", kind, c, reason, text)
	}
}

func asleep(s setting) {
	s.Spec.Hibernated, s.Status.Hibernated = true, true
	for i := range s.Members {
		s.Members[i].Pod, s.Members[i].View = Pod{State: PodMissing}, View{}
	}
}

func TestAWakingClusterSaysWhatKeepsItsLastPrimaryAway(t *testing.T) {
	s := settingWith(asleep)
	s.Spec.Hibernated = false
	s.mustReport(t, v1alpha1.ConditionPrimaryAvailable, v1alpha1.ReasonWaking, "demo-1")
	s.mustReport(t, v1alpha1.ConditionReady, v1alpha1.ReasonWaking, "demo-1")
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonNotStalled, "")
	s.Spec.FencedInstances = []string{"demo-1"}
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonInstanceStopped, "spec.fencedInstances")
	s.Spec.FencedInstances, s.Spec.Paused = nil, true
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonInstanceStopped, "spec.paused")
}

func TestAPausedClusterHandsOverAlthoughItIsToHibernate(t *testing.T) {
	for _, cause := range []func(setting){
		func(s setting) { s.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"} },
		func(s setting) { s.Members[0].Pod.Deleting = true },
	} {
		s := settingWith(cause)
		s.Spec.Paused, s.Spec.Hibernated = true, true
		if step := s.decide().Step; step.Kind != StepHandover {
			t.Errorf("the step is %+v", step)
		}
	}
}

func TestAHibernatedClusterStaysSoWhenPaused(t *testing.T) {
	s := settingWith(asleep)
	s.Spec.Paused = true
	if phase := s.reported().Phase; phase != v1alpha1.PhaseHibernated {
		t.Errorf("the phase is %s", phase)
	}
}

func TestAHibernationIsNoRollingUpdate(t *testing.T) {
	s := settingWith(func(s setting) { s.Spec.Hibernated, s.Members[1].Pod.Outdated = true, true })
	s.mustReport(t, v1alpha1.ConditionRollingUpdate, v1alpha1.ReasonNoUpdate, "")
}

func TestAFenceKeepsAPodThatMayHoldTheLastCopy(t *testing.T) {
	for claim, goes := range map[ClaimState]bool{ClaimBound: true, ClaimEphemeral: false, ClaimDeleted: false} {
		s := settingWith(func(s setting) { s.Spec.FencedInstances, s.Members[1].Claim = []string{"demo-2"}, claim })
		if PodToDelete(s.LockstepCluster, s.Observation, testNow) == nil {
			t.Errorf("%s: the pod stays beside an acting primary", claim)
		}
		lost(&s.Observation)
		if d := PodToDelete(s.LockstepCluster, s.Observation, testNow); (d != nil) != goes {
			t.Errorf("%s: without a primary the deletion is %+v", claim, d)
		}
	}
}

func TestAnElectionIsNotStalledWhileItsFenceIsUnderWay(t *testing.T) {
	s := settingWith(func(s setting) { s.Members[0].View.Status.Writes, s.Members[0].Pod.Ready = instance.WritesFenced, true })
	s.Members, s.Status.Voters = s.Members[:1], []string{"demo-1"}
	s.LockstepCluster = Elected(s.LockstepCluster, s.decide().Step, s.Observation, testNow)
	s.Members[0].View.FenceTriedAt = testNow
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonNotStalled, "")
	s.Status.Failover.StartedAt.Time = ago(time.Minute)
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "no instance can be promoted")
}

func TestWithSentinelAnUpdateOutwaitsDNSCaches(t *testing.T) {
	s := settingWith(func(s setting) { s.Spec.Services.Sentinel, s.Members[0].Pod.Outdated = &v1alpha1.SentinelSpec{}, true })
	for age, want := range map[time.Duration]StepKind{29 * time.Second: StepNone, 30 * time.Second: StepHandover} {
		s.Members[1].View.TryingSince = ago(age)
		if got := s.decide().Step.Kind; got != want {
			t.Errorf("%v after a replica got its address: %s, want %s", age, got, want)
		}
	}
}

func TestAFailingBackupDegradesTheCluster(t *testing.T) {
	for _, tt := range []struct {
		kind, reason string
		age          time.Duration
		want         v1alpha1.Phase
	}{
		{v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonStoreFailing, 0, v1alpha1.PhaseDegraded},
		{v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonNoBase, time.Second, v1alpha1.PhaseHealthy},
		{v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonNoBase, time.Minute, v1alpha1.PhaseDegraded},
		{v1alpha1.ConditionBackupVerified, "Damaged", 0, v1alpha1.PhaseDegraded},
	} {
		s := settingWith(func(s setting) {
			s.Status.Conditions = []metav1.Condition{{Type: tt.kind, Status: metav1.ConditionFalse, Reason: tt.reason, LastTransitionTime: metav1.NewTime(ago(tt.age))}}
		})
		if got := s.reported().Phase; got != tt.want {
			t.Errorf("%+v: %s", tt, got)
		}
	}
}

func TestAQuorumWaitsForFencedReplicasOnlyIfTooFewAreLeft(t *testing.T) {
	for fenced, want := range map[string]bool{"demo-2": false, "demo-2 demo-3": true} {
		c, obs := wellCluster()
		c.Spec.FencedInstances = strings.Fields(fenced)
		obs.Members[0].View.Status.Sync = &instance.Sync{SyncTerms: instance.SyncTerms{Replicas: 1}}
		for _, name := range c.Spec.FencedInstances {
			at := slices.IndexFunc(obs.Members, func(m Member) bool { return m.Name == name })
			obs.Members[at].Pod, obs.Members[at].View = Pod{State: PodMissing}, View{}
		}
		if got := newReport(c, obs, testNow).waitsFor(obs.Members[1], Step{Why: WhyActing}); got != want {
			t.Errorf("with %s fenced, the cluster waits for demo-2: %v", fenced, got)
		}
	}
}
