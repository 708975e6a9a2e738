package growth

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/inplace"
)

// alone is a cluster of one running instance with ephemeral storage and a limit of 4Gi.
func alone() (*v1alpha1.LockstepCluster, Seen) {
	c := &v1alpha1.LockstepCluster{}
	c.Spec.Instances, c.Spec.Storage.Ephemeral = 1, true
	c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("4Gi")}
	v1alpha1.SetDefaults(c)
	now := time.Unix(1e9, 0)
	m := decide.Member{Name: "demo-1", Wanted: true, Pod: decide.Pod{State: decide.PodRunning, MemoryLimit: 4 << 30}}
	m.View = decide.View{HeardAt: now, Status: &instance.Status{Memory: &instance.Memory{UsedBytes: 1 << 20, MaxBytes: 2900 << 20}}}
	return c, Seen{
		Obs: decide.Observation{Members: []decide.Member{m}}, Refusals: &Refusals{}, Now: now,
		Pods: map[string]*corev1.Pod{m.Name: desired.Pod(c, m.Name, desired.PodInputs{})},
	}
}

// A LimitRange adds that limit to the pod, so the spec does not show it.
func TestALimitOnEphemeralStorageCounts(t *testing.T) {
	for limit, want := range map[string]string{"1Gi": "set spec.resources.limits.ephemeral-storage to 9Gi", "9Gi": ""} {
		c, seen := alone()
		desired.Server(seen.Pods["demo-1"]).Resources.Limits[corev1.ResourceEphemeralStorage] = resource.MustParse(limit)
		Decide(c, seen).Amend(&seen.Obs, nil)
		if got := seen.Obs.Size.StorageTooSmall; !strings.HasSuffix(got, want) || (got == "") != (want == "") {
			t.Errorf("with %s: %q, want %q", limit, got, want)
		}

		c.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse("8Gi")}
		Decide(c, seen).Report(c)
		canGrow := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCanGrow)
		full := canGrow.Reason == v1alpha1.ReasonVolumesCannotGrow
		if full != (want != "") || !strings.Contains(canGrow.Message, "ephemeral-storage to 18Gi") {
			t.Errorf("with %s and a ceiling: %v", limit, canGrow)
		}
	}
}

func TestAPodIsGivenUpOnlyIfSomeNodeIsLargeEnough(t *testing.T) {
	failed := inplace.Change{Replace: true, Failed: true}
	for allocatable, want := range map[string]inplace.Change{"4Gi": failed, "3Gi": {Resizing: true, Infeasible: true}} {
		node := &corev1.Node{}
		node.Name, node.Status.Allocatable = "only", corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(allocatable)}
		if got, err := Decide(alone()).Restrain(t.Context(), fake.NewClientBuilder().WithObjects(node).Build(), failed); got != want {
			t.Errorf("with a node of %s: %+v (%v), want %+v", allocatable, got, err, want)
		}
	}
}

func TestAnAnnotationThatIsNoSizeAsksForNothing(t *testing.T) {
	for text, want := range map[string]int64{"3Gi": 3 << 30, "1000": 1000, "": 0, "lots": 0, "-1Gi": 0, "1e999999999": 0, "7Pi": 0} {
		if got := bytesIn(text); got != want {
			t.Errorf("%q is %d bytes, want %d", text, got, want)
		}
	}
}
