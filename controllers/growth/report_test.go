package growth

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// duringAStep is a cluster of one whose pod of 4Gi is being resized to 6Gi. Its volume holds the ceiling of 8Gi.
func duringAStep() (*v1alpha1.LockstepCluster, Seen) {
	c, seen := alone()
	c.Spec.Storage.Ephemeral, c.Spec.Autoscaling = false, &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse("8Gi")}
	c.Status.Epoch, c.Status.Size = 1, v1alpha1.SizeStatus{TargetBytes: 6 * gibibyte, ReachedBytes: 4 * gibibyte}
	pod, claim := desired.Pod(c, "demo-1", desired.PodInputs{}), desired.Claim(c, "demo-1")
	server := desired.Server(pod)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: server.Name, Resources: server.Resources.DeepCopy()}}
	server.Resources = sized.WithMemory(c, server.Resources, 6*gibibyte)
	claim.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse("18Gi")
	claim.Status.Capacity = claim.Spec.Resources.Requests.DeepCopy()
	seen.Pods["demo-1"], seen.Claims = pod, map[string]*corev1.PersistentVolumeClaim{"demo-1": claim}
	return c, seen
}

func TestCanGrowEndsWithKubernetesCause(t *testing.T) {
	kubeletSays := func(reason, message string) func(Seen) {
		return func(seen Seen) {
			seen.Pods["demo-1"].Status.Conditions = []corev1.PodCondition{{
				Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: reason, Message: message,
			}}
		}
	}
	storageSays := func(messages map[corev1.PersistentVolumeClaimConditionType]string) func(Seen) {
		return func(seen Seen) {
			status := &seen.Claims["demo-1"].Status
			status.Capacity[corev1.ResourceStorage] = resource.MustParse("7Gi")
			for kind, message := range messages {
				condition := corev1.PersistentVolumeClaimCondition{Type: kind, Status: corev1.ConditionTrue, Message: message}
				condition.LastTransitionTime.Time = seen.Now
				status.Conditions = append(status.Conditions, condition)
			}
		}
	}
	type conditions = map[corev1.PersistentVolumeClaimConditionType]string
	const shortage = "Node didn't have enough resource: memory, requested: 6442450944, used: 1000, capacity: "
	for name, tt := range map[string]struct {
		change         func(Seen)
		reason, ending string
	}{
		"a node with swap": {
			kubeletSays(corev1.PodReasonInfeasible, "In-place resize of containers with swap is not supported."),
			v1alpha1.ReasonNodeFull, "Infeasible: In-place resize of containers with swap is not supported.",
		},
		"a full node": {
			kubeletSays(corev1.PodReasonDeferred, shortage+"4294968296"), v1alpha1.ReasonNodeFull, "4294968296",
		},
		"a node with room for half of it": {
			kubeletSays(corev1.PodReasonDeferred, shortage+"5368710120"), v1alpha1.ReasonGrowing, "8Gi",
		},
		"an objection to an earlier resize": {
			func(seen Seen) {
				kubeletSays(corev1.PodReasonDeferred, shortage+"4294968296")(seen)
				pod := seen.Pods["demo-1"]
				pod.Generation, pod.Status.Conditions[0].ObservedGeneration = 3, 2
			},
			v1alpha1.ReasonGrowing, "8Gi",
		},
		"a rate limit": {
			storageSays(conditions{corev1.PersistentVolumeClaimControllerResizeError: "too many modifications"}),
			v1alpha1.ReasonVolumesCannotGrow, "too many modifications",
		},
		"a file system that waits": {
			storageSays(conditions{corev1.PersistentVolumeClaimFileSystemResizePending: ""}),
			v1alpha1.ReasonGrowing, "(FileSystemResizePending); the ceiling is 8Gi",
		},
		"a file system that fails": {
			storageSays(conditions{
				corev1.PersistentVolumeClaimFileSystemResizePending: "", corev1.PersistentVolumeClaimNodeResizeError: "resize2fs",
			}),
			v1alpha1.ReasonVolumesCannotGrow, "resize2fs",
		},
	} {
		c, seen := duringAStep()
		tt.change(seen)
		plan := Decide(c, seen)
		plan.Amend(&seen.Obs, nil)
		plan.Report(c)
		got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCanGrow)
		if got.Reason != tt.reason || !strings.HasSuffix(got.Message, tt.ending) {
			t.Errorf("%s: %s: %s", name, got.Reason, got.Message)
		}
		growing := tt.reason == v1alpha1.ReasonGrowing
		if (plan.ReachableMaxMemory() > 0) != growing || (seen.Obs.Size.CannotGrow == got.Message) == growing {
			t.Errorf("%s: writers wait for %d bytes, and Stalled would quote %q", name, plan.ReachableMaxMemory(), seen.Obs.Size.CannotGrow)
		}
	}
}

func TestExpectedDataIsNotIgnoredSilently(t *testing.T) {
	c, _ := duringAStep()
	for text, want := range map[string]struct{ warning, share string }{"3Gi": {"", "1024Mi"}, "1GB": {`"1GB" is not a quantity`, "1GB"}} {
		c.Annotations = map[string]string{v1alpha1.AnnotationExpectedData: text}
		warning, share := IgnoredExpectation(c), ShareOfExpectation(text, 3)
		if !strings.Contains(warning, want.warning) || (warning == "") != (want.warning == "") || share != want.share {
			t.Errorf("%s: the warning is %q, and each of three shards expects %s", text, warning, share)
		}
	}
}

func FuzzLimitThatFitsNode(f *testing.F) {
	f.Add("Node didn't have enough resource: memory, requested: 6442450944, used: 1000, capacity: 5368710120")
	f.Add("Node didn't have enough capacity: memory, requested: 6442450944, capacity: 999999999999999999")
	f.Fuzz(func(t *testing.T, message string) {
		_, seen := duringAStep()
		pod := seen.Pods["demo-1"]
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Message: message}}
		if limit := limitThatFitsNode(pod); limit < 0 || limit > specLimit(pod) {
			t.Errorf("%q has room for %d bytes", message, limit)
		}
	})
}
