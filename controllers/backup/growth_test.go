package backup

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestARestoreThatGetsMoreMemoryHasNotFailed(t *testing.T) {
	for _, tt := range []struct {
		ceiling string
		exit    corev1.ContainerStateTerminated
		want    metav1.ConditionStatus
	}{
		{"4Gi", corev1.ContainerStateTerminated{Message: `{"outcome":"NeedsMemory"}`}, metav1.ConditionUnknown},
		{"4Gi", corev1.ContainerStateTerminated{Reason: "OOMKilled"}, metav1.ConditionUnknown},
		{"512Mi", corev1.ContainerStateTerminated{Reason: "OOMKilled"}, metav1.ConditionFalse},
		{"4Gi", corev1.ContainerStateTerminated{Message: `{"outcome":"Damaged"}`}, metav1.ConditionFalse},
	} {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}}
		c.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse(tt.ceiling)}
		archive := &v1alpha1.ArchiveSource{Source: "s3://backups"}
		c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: archive}}
		pod := desired.Pod(c, "demo-1", desired.PodInputs{})
		seeder := corev1.ContainerStatus{Name: desired.SeedContainerName, State: corev1.ContainerState{Terminated: &tt.exit}}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{seeder}
		reportRecovery(c, pod)
		if got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRecovered); got.Status != tt.want {
			t.Errorf("below %s, after %v: %v", tt.ceiling, tt.exit, got)
		}
	}
}
