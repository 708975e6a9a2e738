package desired

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestASnapshotIsCopiedOnce, by the first instance of a new cluster, and no pod has to be replaced
// afterwards.
func TestASnapshotIsCopiedOnce(t *testing.T) {
	c := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup", Path: "redis/dump.rdb"}}
	first := Pod(c, "demo-1", inputs)
	if len(first.Spec.InitContainers) != 1 || first.Spec.InitContainers[0].Args[3] != "/seed/redis/dump.rdb" {
		t.Errorf("the first pod copies %+v", first.Spec.InitContainers)
	}
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	restricted := podsecurity.LevelVersion{Level: podsecurity.LevelRestricted, Version: podsecurity.LatestVersion()}
	for _, result := range evaluator.EvaluatePod(restricted, &first.ObjectMeta, &first.Spec) {
		if !result.Allowed {
			t.Errorf("%s: %s", result.ForbiddenReason, result.ForbiddenDetail)
		}
	}
	if second := Pod(c, "demo-2", inputs); len(second.Spec.InitContainers) > 0 {
		t.Error("the second instance copies the file, too")
	}
	c.Status.Epoch = 1
	later := Pod(c, "demo-1", inputs)
	if len(later.Spec.InitContainers) > 0 || Outdated(first, later) {
		t.Errorf("after the first election: init containers %v, the first pod is outdated: %v", later.Spec.InitContainers, Outdated(first, later))
	}
	mounted := func(pod *corev1.Pod) bool {
		for _, v := range pod.Spec.Volumes {
			if v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == "backup" {
				return true
			}
		}
		return false
	}
	if !mounted(first) || mounted(later) {
		t.Errorf("the volume with the file is mounted at first: %v, later: %v", mounted(first), mounted(later))
	}
}

func TestTheFirstInstanceBeginsWithWhatAnotherOneHad(t *testing.T) {
	for _, tt := range []struct {
		recovery v1alpha1.RecoverySpec
		want     []string
	}{
		{v1alpha1.RecoverySpec{ClaimName: "old-1-data"}, []string{"--seed", "--for", "uid", "/seed", "/data"}},
		{v1alpha1.RecoverySpec{ClaimName: "old-1-data", Until: "2026-11-30T02:59:31.5Z"}, []string{"--seed", "--for", "uid", "--until", "2026-11-30T02:59:31.5Z", "/seed", "/data"}},
	} {
		c := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
		c.UID, c.Spec.Bootstrap = "uid", &v1alpha1.BootstrapSpec{Recovery: &tt.recovery}
		pod := Pod(c, "demo-1", inputs)
		if len(pod.Spec.InitContainers) != 1 || !slices.Equal(pod.Spec.InitContainers[0].Args, tt.want) {
			t.Errorf("the first pod copies %+v, want %q", pod.Spec.InitContainers, tt.want)
		}
	}
}
