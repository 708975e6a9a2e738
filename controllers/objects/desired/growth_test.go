package desired

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestWhatAClaimAsksForWhenTheSizeChanges(t *testing.T) {
	now := time.Now()
	failed := corev1.PersistentVolumeClaimCondition{Type: corev1.PersistentVolumeClaimControllerResizeError, Status: corev1.ConditionTrue, Message: "quota exceeded"}
	growing := corev1.PersistentVolumeClaimCondition{Type: corev1.PersistentVolumeClaimResizing, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Time{Time: now.Add(-time.Minute)}}
	long := growing
	long.LastTransitionTime.Time = now.Add(-time.Hour)
	tests := []struct {
		name             string
		has, asked, size string
		condition        corev1.PersistentVolumeClaimCondition
		want             string // empty: the claim stays as it is
	}{
		{"the right size", "1Gi", "1Gi", "1Gi", corev1.PersistentVolumeClaimCondition{}, ""},
		{"a larger one", "1Gi", "1Gi", "3Gi", corev1.PersistentVolumeClaimCondition{}, "3Gi"},
		{"a volume does not shrink", "3Gi", "3Gi", "2Gi", corev1.PersistentVolumeClaimCondition{}, ""},
		{"one that is growing goes on", "1Gi", "500Gi", "2Gi", growing, ""},
		{"a size that the storage cannot give, and then a smaller one", "1Gi", "500Ti", "2Gi", failed, "2Gi"},
		{"one that has been growing for an hour, and a smaller one", "1Gi", "500Ti", "2Gi", long, "2Gi"},
		{"the API server refuses to go back to the present size itself", "1Gi", "500Ti", "1Gi", failed, "1073741825"},
		{"and below that", "2Gi", "500Ti", "1Gi", failed, "2147483649"},
		{"it is asked for that only once, also when the storage can not even give a byte", "1Gi", "1073741825", "1Gi", failed, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
			claim := Claim(cluster, "demo-1")
			claim.Spec.VolumeName = "volume"
			claim.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse(test.asked)
			claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(test.has)}
			claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{test.condition}
			cluster.Spec.Storage.Size = resource.MustParse(test.size)
			got := ""
			if next := GrowTo(cluster, claim, now); next != nil {
				got = next.Spec.Resources.Requests.Storage().String()
			}
			if got != test.want {
				t.Errorf("the claim is to ask for %q, want %q", got, test.want)
			}
		})
	}
}

func TestWhichPodIsReplacedSoThatItsVolumeGrows(t *testing.T) {
	now := time.Now()
	tests := []struct {
		name    string
		waiting time.Duration // for how long the file system has waited
		podAge  time.Duration
		want    bool
	}{
		{"the node grows most file systems by itself, within seconds", time.Minute, time.Hour, false},
		{"this one it does not", 10 * time.Minute, time.Hour, true},
		{"a new pod did not help, and another will not", 10 * time.Minute, 5 * time.Minute, false},
	}
	for _, test := range tests {
		claim := &corev1.PersistentVolumeClaim{}
		claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
			Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Time{Time: now.Add(-test.waiting)},
		}}
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.Time{Time: now.Add(-test.podAge)}}}
		if got := GrowsWithNewPod(claim, pod, now); got != test.want {
			t.Errorf("%s: replaced: %v, want %v", test.name, got, test.want)
		}
	}
	if GrowsWithNewPod(nil, &corev1.Pod{}, now) {
		t.Error("a pod without a volume claim is replaced")
	}
}

// TestAGrowthThatNobodyBeginsIsNoticed: without a resizer the claim gets no condition, so the growth counted as done,
// and the size could not be taken back.
func TestAGrowthThatNobodyBeginsIsNoticed(t *testing.T) {
	for who, asked := range map[string]string{"the operator asks": "1Gi", "somebody else has asked": "5Gi"} {
		t.Run(who, func(t *testing.T) {
			now := time.Now()
			cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
			claim := Claim(cluster, "demo-1")
			claim.Annotations, claim.Spec.VolumeName = nil, "volume"
			claim.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse(asked)
			claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
			for _, size := range []string{"5Gi", "2Gi"} {
				cluster.Spec.Storage.Size = resource.MustParse(size)
				if claim = GrowTo(cluster, claim, now); claim == nil || claim.Spec.Resources.Requests.Storage().String() != size {
					t.Fatalf("for %s the claim becomes %v", size, claim)
				}
				if why := FailsToGrow(claim, now.Add(time.Minute)); why != "" {
					t.Errorf("%s fails after a minute: %s", size, why)
				}
				now = now.Add(growsWithin)
				if again := GrowTo(cluster, claim, now); again != nil || FailsToGrow(claim, now) == "" {
					t.Fatalf("%s does not fail after %v; the claim becomes %v", size, growsWithin, again)
				}
			}
		})
	}
}
