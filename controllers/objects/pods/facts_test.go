package pods

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

var preempted = corev1.NodeCondition{Type: "PreemptionScheduled", Status: corev1.ConditionTrue}

// TestWhichNodesArePassedOver: autoscalers taint the nodes that they are about to drain, and do not cordon them. So the
// primary moved to another one of these, and a moment later again.
func TestWhichNodesArePassedOver(t *testing.T) {
	taint := func(key string, effect corev1.TaintEffect) corev1.Node {
		return corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Value: "yes", Effect: effect}}}}
	}
	c := &v1alpha1.LockstepCluster{}
	c.Spec.Scheduling.DrainTaints = []string{"example.com/leaving"}
	dedicated := corev1.Toleration{Key: "databases", Value: "yes", Effect: corev1.TaintEffectNoSchedule}
	for _, tt := range []struct {
		name string
		node corev1.Node
		want bool
	}{
		{"an ordinary one", corev1.Node{}, false},
		{"a cordoned one", corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true}}, true},
		{"one that Karpenter replaces", taint("karpenter.sh/disrupted", corev1.TaintEffectNoSchedule), true},
		{"one that is merely not preferred", taint("costs", corev1.TaintEffectPreferNoSchedule), false},
		{"one for databases, which the pod tolerates", taint("databases", corev1.TaintEffectNoSchedule), false},
		{"the same, and they have to go", taint("databases", corev1.TaintEffectNoExecute), true},
		{"one on which Cilium restarts", taint("node.cilium.io/agent-not-ready", corev1.TaintEffectNoSchedule), false},
		{"one with the user's own drain taint", taint("example.com/leaving", corev1.TaintEffectNoSchedule), true},
		{"a spot node of AKS at its end", corev1.Node{Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{preempted}}}, true},
		{"one that is unreachable", taint(corev1.TaintNodeUnreachable, corev1.TaintEffectNoExecute), false},
		{"one that lacks memory", taint(corev1.TaintNodeMemoryPressure, corev1.TaintEffectNoSchedule), false},
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{Tolerations: []corev1.Toleration{dedicated}}}
		if got := NodeCordoned(c, &tt.node, pod); got != tt.want {
			t.Errorf("%s: passed over: %t, want %t", tt.name, got, tt.want)
		}
	}
}

// TestAPodThatCannotCopyIsReplacedWhenTheSpecIsCorrected: it went on trying what the spec had named at first.
func TestAPodThatCannotCopyIsReplacedWhenTheSpecIsCorrected(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	for _, tt := range []struct {
		name     string
		phase    corev1.PodPhase
		change   func(*cluster)
		outdated bool
	}{
		{"nothing has changed", corev1.PodPending, func(*cluster) {}, false},
		{"the first election has begun", corev1.PodPending, func(c *cluster) { c.Status.Epoch = 1 }, false},
		{"another file", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap.Snapshot.Path = "other.rdb" }, true},
		{"another claim", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap.Snapshot.ClaimName = "other" }, true},
		{"no copy, and another instance leads", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap, c.Status.Epoch, c.Status.Primary = nil, 1, "demo-2" }, true},
		{"no copy, but this instance leads", corev1.PodPending, func(c *cluster) { c.Spec.Bootstrap, c.Status.Epoch, c.Status.Primary = nil, 1, "demo-1" }, false},
		{"no copy, but it is over", corev1.PodRunning, func(c *cluster) { c.Spec.Bootstrap = nil }, false},
	} {
		c := &cluster{}
		c.Name, c.Spec.Bootstrap = "demo", &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup", Path: "dump.rdb"}}
		v1alpha1.SetDefaults(c)
		pod := desired.Pod(c, "demo-1", desired.PodInputs{})
		pod.Status.Phase = tt.phase
		tt.change(c)
		got, err := Facts(t.Context(), nil, c, "demo-1", pod, nil, testNow)
		if err != nil || got.Outdated != tt.outdated || got.Upgrade {
			t.Errorf("%s: the pod is %+v (%v)", tt.name, got, err)
		}
	}
}

// TestAVolumeThatGrowsOnlyWithANewPodGetsOne, in its turn of a rolling update: some storage cannot enlarge a file system
// that is mounted, and the disk stayed full.
func TestAVolumeThatGrowsOnlyWithANewPodGetsOne(t *testing.T) {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "test", Name: "demo", Generation: 1}}
	v1alpha1.SetDefaults(c)
	pod := desired.Pod(c, "demo-2", desired.PodInputs{})
	pod.CreationTimestamp = metav1.NewTime(testNow.Add(-time.Hour))
	claim := desired.Claim(c, "demo-2")
	claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(testNow.Add(-10 * time.Minute)),
	}}
	for _, claim := range []*corev1.PersistentVolumeClaim{nil, claim} {
		got, err := Facts(t.Context(), nil, c, "demo-2", pod, claim, testNow)
		if err != nil || got.Outdated != (claim != nil) || got.Upgrade {
			t.Errorf("the volume waits for a new pod: %v; the pod is %+v (%v)", claim != nil, got, err)
		}
	}
}
