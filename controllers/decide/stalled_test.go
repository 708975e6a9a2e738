package decide

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/stall"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestAProblemThatMayPassIsReconcilingUntilItsDeadline(t *testing.T) {
	for _, tt := range []struct {
		reason, text string
		change       func(*Observation) // nil: the problem is met while acting
	}{
		{v1alpha1.ReasonPodsUnschedulable, "no node", func(o *Observation) {
			o.Members[2].Pod = Pod{State: PodPending, Unschedulable: "no node"}
		}},
		{v1alpha1.ReasonPodsCanNotStart, "ErrImagePull", func(o *Observation) {
			o.Members[2].Pod, o.Members[2].View = Pod{State: PodPending, Trouble: "ErrImagePull"}, View{}
		}},
		{v1alpha1.ReasonCertificatesInvalid, "no Secret", nil},
		{v1alpha1.ReasonVolumesCannotGrow, "busy", nil},
	} {
		c, obs := wellCluster()
		var met []Problem
		if tt.change != nil {
			tt.change(&obs)
		} else {
			met = []Problem{{tt.reason, tt.text}}
		}
		c = Reported(c, obs, Decision{}, met, testNow)
		got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciling)
		if got.Status != metav1.ConditionTrue || got.Reason != tt.reason || !strings.Contains(got.Message, tt.text) {
			t.Errorf("%s: Reconciling is %+v", tt.reason, got)
		}
		if meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionStalled) || c.Status.Phase == v1alpha1.PhaseHealthy {
			t.Errorf("%s: the phase is %s at once", tt.reason, c.Status.Phase)
		}
		c.Status.Problems[0].StallsAt.Time = c.Status.Problems[0].StallsAt.Add(-stall.Patience)
		if got := conditionOf(c, obs, v1alpha1.ConditionStalled, met...); got.Status != metav1.ConditionTrue || got.Reason != tt.reason {
			t.Errorf("%s: at the deadline Stalled is %+v", tt.reason, got)
		}
	}
}

func TestARefusedFailoverStallsAtOnceUnlessAnInstanceStarts(t *testing.T) {
	for want, pod := range map[metav1.ConditionStatus]Pod{
		metav1.ConditionFalse: {State: PodPending},
		metav1.ConditionTrue:  {State: PodRunning, NodeLost: true},
	} {
		c, obs := wellCluster()
		lost(&obs)
		for i := 1; i < 3; i++ {
			silent(&obs.Members[i], time.Minute)
			obs.Members[i].Pod = pod
		}
		if got := conditionOf(c, obs, v1alpha1.ConditionStalled); got.Status != want || got.Reason != v1alpha1.ReasonFailoverRefused {
			t.Errorf("with the pods %+v Stalled is %+v", pod, got)
		}
	}
}

func TestFullMemoryStallsWithItsRemedy(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[0].View.Status.Refusal = &instance.Refusal{Reason: instance.RefusesMemory, Message: "its memory is full"}
	for kind, want := range map[string]metav1.ConditionStatus{
		v1alpha1.ConditionStalled: metav1.ConditionTrue,
		v1alpha1.ConditionReady:   metav1.ConditionFalse,
	} {
		got := conditionOf(c, obs, kind)
		const remedy = "raise spec.resources.limits.memory"
		if got.Status != want || got.Reason != v1alpha1.ReasonMemoryFull || !strings.Contains(got.Message, remedy) {
			t.Errorf("%s is %+v", kind, got)
		}
	}
}

func TestALimitThatOutgrowsTheVolumeStalls(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[0].Volume.Bytes, obs.Members[0].View.Status.Memory = 1<<30, &instance.Memory{MaxBytes: 1400 << 20}
	got := conditionOf(c, obs, v1alpha1.ConditionStalled)
	if got.Status != metav1.ConditionTrue || got.Reason != v1alpha1.ReasonVolumesTooSmall || !strings.Contains(got.Message, "size to 5Gi") {
		t.Errorf("Stalled is %+v", got)
	}
}

func TestTheDefaultVolumeStallsNoCluster(t *testing.T) {
	for limit := int64(128 << 20); limit <= 1<<40; limit += limit / 2 {
		c, obs := wellCluster()
		c.Status = v1alpha1.LockstepClusterStatus{}
		c.Spec.Storage.Size = resource.Quantity{}
		c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(limit, resource.BinarySI)}
		m := &obs.Members[0]
		m.View, m.Pod.MemoryLimit = View{}, limit
		m.Volume.Bytes = desired.Claim(c, m.Name).Spec.Resources.Requests.Storage().Value()
		if why := newReport(c, obs, testNow).volumeBelowMemory(); why != "" {
			t.Errorf("with a limit of %d: %s", limit, why)
		}
	}
}
