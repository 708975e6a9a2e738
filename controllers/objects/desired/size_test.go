package desired

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestEveryPodThatHoldsTheDataGetsTheReachedSize(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	v1alpha1.SetDefaults(c)
	c.Spec.Backup = &v1alpha1.BackupSpec{Destination: "s3://backups"}
	c.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse("8Gi")}
	c.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("256Mi")}
	first := Pod(c, "demo-1", PodInputs{})
	c.Status.Size = v1alpha1.SizeStatus{TargetBytes: 3 << 30, ReachedBytes: 2 << 30}
	replica := Pod(c, "demo-1", PodInputs{})
	for name, pod := range map[string]*corev1.Pod{
		"replica": replica, "drill": DrillPod(c, PodInputs{}), "restore-keys": RestoreKeysPod(c, PodInputs{}, "", nil, nil),
	} {
		r := pod.Spec.Containers[0].Resources
		if got := fmt.Sprint(r.Requests.Memory(), " of ", r.Limits.Memory()); got != "1Gi of 2Gi" {
			t.Errorf("%s: %s", name, got)
		}
	}
	if Outdated(first, replica) || ResourcesChanged(c, first) || DeclaredConfig(first) == DeclaredConfig(replica) {
		t.Error("growth has to change what is declared, and outdate no pod")
	}
}

func TestASmallerStorageSizeDoesNotLowerMaxmemory(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Spec.MemoryPlan, c.Spec.Storage.Size = v1alpha1.MemoryDense, resource.MustParse("1Gi")
	c.Status.Size.VolumeBytes = 4 << 30
	if file := LiveConfig(c, 1<<30); !strings.Contains(file, "maxmemory 740") { // 706Mi
		t.Error(file)
	}
}
