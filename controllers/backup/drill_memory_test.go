package backup

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestADrillThatIsOOMKilledGetsMoreMemory(t *testing.T) {
	c, r := &v1alpha1.LockstepCluster{}, &Controller{}
	c.Spec.Backup = &v1alpha1.BackupSpec{Destination: "s3://backups"}
	c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("256Mi")}
	drill := func(end string) (limit string, retried bool) {
		pod := desired.DrillPod(c, r.Pods)
		r.addDrillMemory(c, pod)
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: desired.ComponentDrill, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: end}},
		}}
		r.retryWithMoreMemory(c, pod) // a cache may show the pod twice
		return pod.Spec.Containers[0].Resources.Limits.Memory().String(), r.retryWithMoreMemory(c, pod)
	}
	var limits []string
	for limit, retried := "", true; retried && len(limits) < 10; {
		limit, retried = drill("OOMKilled")
		limits = append(limits, limit)
	}
	if got := fmt.Sprint(limits); got != "[256Mi 512Mi 1Gi 2Gi 4Gi 8Gi 16Gi]" {
		t.Errorf("the attempts have %s", got)
	}
	if limit, retried := drill("Error"); limit != "256Mi" || retried {
		t.Errorf("the next drill has %s, and after another failure it is repeated: %t", limit, retried)
	}
}
