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
)

// conditionOf is what a condition says of what is known.
func conditionOf(c *v1alpha1.LockstepCluster, obs Observation, kind string, problems ...Problem) *metav1.Condition {
	rp, d := newReport(c, obs, testNow), Decide(c, obs, testNow)
	return meta.FindStatusCondition(rp.conditions(d, problems, rp.verdict(d, problems)), kind)
}

func TestACrashLoopStallsTheClusterAlsoWhileItsServerIsLoading(t *testing.T) {
	c, obs := wellCluster()
	m := &obs.Members[1]
	m.Pod.Trouble, m.Pod.CrashLoops = "CrashLoopBackOff: the server ended with code 137 (OOMKilled)", true
	if got := conditionOf(c, obs, v1alpha1.ConditionStalled); got.Status != metav1.ConditionFalse {
		t.Errorf("with a server that is linked: %s %s", got.Status, got.Message)
	}
	m.View.Status.Loading = &instance.Progress{}
	if got := conditionOf(c, obs, v1alpha1.ConditionStalled); got.Reason != v1alpha1.ReasonPodsCanNotStart {
		t.Errorf("with a server that loads: %s %s", got.Status, got.Message)
	}
}

func TestAPortThatDropsPacketsIsNamed(t *testing.T) {
	c, obs := wellCluster()
	m := &obs.Members[1]
	m.View = View{Failure: instance.FailureTimeout, TryingSince: ago(time.Second)}
	if got := conditionOf(c, obs, v1alpha1.ConditionStalled); got.Status != metav1.ConditionFalse {
		t.Errorf("after a second: %s", got.Message)
	}
	m.View.TryingSince = ago(time.Minute)
	got := conditionOf(c, obs, v1alpha1.ConditionStalled)
	if got.Reason != v1alpha1.ReasonPortClosed || !strings.Contains(got.Message, "port 7379 of demo-2 (10.0.0.2) does not answer the operator") {
		t.Errorf("after a minute: %s: %s", got.Reason, got.Message)
	}
}

// A server waits in silence for its predecessor to let go of the data file.
func TestAStartThatTakesLongSaysWhereToLook(t *testing.T) {
	c, obs := wellCluster()
	m := &obs.Members[1]
	for _, tt := range []struct {
		since time.Duration
		want  string
	}{
		{time.Second, ""},
		{time.Minute, "the server is running, but does not answer yet; its log says what it waits for: kubectl logs -n default demo-2"},
	} {
		m.View = View{Failure: instance.FailureRefused, TryingSince: ago(tt.since)}
		if state, message := newReport(c, obs, testNow).stateOf(*m, Decision{}); state != v1alpha1.MemberStarting || message != tt.want {
			t.Errorf("after %v: %s, %q, want %q", tt.since, state, message, tt.want)
		}
	}
}

// TestAPodThatAFinalizerKeepsIsExplained: it counted as one that is being replaced, and that took for ever.
func TestAPodThatAFinalizerKeepsIsExplained(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[2].Pod.State, obs.Members[2].Pod.Deleting, obs.Members[2].Pod.Finalizers = PodEnded, true, []string{"example.com/backup"}
	got := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status.Members[2]
	if got.State != v1alpha1.MemberTerminating || !strings.Contains(got.Message, "finalizers are removed from it: example.com/backup") {
		t.Errorf("demo-3 is %s: %s", got.State, got.Message)
	}
}

// TestAPodThatAFinalizerKeepsForLongStallsOnlyItself: no condition said that a person was needed, and a corrected
// spec repaired no other pod.
func TestAPodThatAFinalizerKeepsForLongStallsOnlyItself(t *testing.T) {
	for _, long := range []bool{false, true} {
		c, obs := wellCluster()
		m := &obs.Members[2]
		m.Pod.State, m.Pod.Deleting, m.Pod.Finalizers, m.Pod.Kept = PodEnded, true, []string{"example.com/backup"}, long
		silent(m, time.Minute)
		stalled := conditionOf(c, obs, v1alpha1.ConditionStalled)
		if named := strings.Contains(stalled.Message, "demo-3: the pod has terminated") && strings.Contains(stalled.Message, "example.com/backup"); named != long {
			t.Errorf("kept for long: %v; Stalled says %q", long, stalled.Message)
		}
		outdated(&obs)
		crashLooping(&obs.Members[1])
		if got := Decide(c, obs, testNow).DeletePod; (got != nil && got.Name == "demo-2") != long {
			t.Errorf("kept for long: %v; the pod to delete is %+v", long, got)
		}
	}
}

func TestASwitchoverToAnInstanceThatCanNotTakeOverSaysForWhatItWaits(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		reason string
		says   string
	}{
		{"not ready", func(_ *v1alpha1.LockstepCluster, o *Observation) { silent(&o.Members[2], time.Minute) },
			v1alpha1.ReasonSwitchoverWaiting, "waits for demo-3, which is not ready; remove the annotation lockstep.dev/switchover-to"},
		{"being deleted", func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[2].Pod.Deleting = true },
			v1alpha1.ReasonSwitchoverWaiting, "waits for demo-3, which is being deleted"},
		{"far behind", func(_ *v1alpha1.LockstepCluster, o *Observation) { *o.Members[0].View.Status.Offset += catchUp + 1 },
			v1alpha1.ReasonSwitchoverWaiting, "waits for demo-3, which is too far behind"},
		{"well: it does not wait", func(*v1alpha1.LockstepCluster, *Observation) {}, v1alpha1.ReasonNoFailover, ""},
		{"the primary already", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Annotations[v1alpha1.AnnotationSwitchover] = "demo-1"
		}, v1alpha1.ReasonNoFailover, ""},
		{"nobody: it is refused", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Annotations[v1alpha1.AnnotationSwitchover] = "demo-9"
		}, v1alpha1.ReasonNoFailover, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
			tt.change(c, &obs)
			got := conditionOf(c, obs, v1alpha1.ConditionFailoverInProgress)
			if got.Status != metav1.ConditionFalse || got.Reason != tt.reason || !strings.Contains(got.Message, tt.says) {
				t.Errorf("%s %s: %s; want %s: %s", got.Status, got.Reason, got.Message, tt.reason, tt.says)
			}
		})
	}
}

func TestAStalledClusterTellsAllProblemsTheMostUrgentFirst(t *testing.T) {
	c, obs := wellCluster()
	lost(&obs)
	crashLooping(&obs.Members[0])
	obs.Members[1].Pod.State, obs.Members[1].Pod.Unschedulable = PodPending, "no node is large enough"
	silent(&obs.Members[1], time.Minute)
	crashLooping(&obs.Members[2])
	obs.Members[2].Pod.Trouble, obs.Members[2].Pod.CrashLoops = "ImagePullBackOff", false
	refused := Problem{v1alpha1.ReasonObjectRefused, "the API server refuses Service demo-rw"}
	got := conditionOf(c, obs, v1alpha1.ConditionStalled, refused, refused)
	if got.Reason != v1alpha1.ReasonFailoverRefused {
		t.Errorf("the reason is %s, want %s", got.Reason, v1alpha1.ReasonFailoverRefused)
	}
	_, others, _ := strings.Cut(got.Message, "; also: ")
	want := "the API server refuses Service demo-rw; also: demo-3: ImagePullBackOff; also: demo-1: CrashLoopBackOff: exit code 1; also: demo-2: no node is large enough"
	if others, _, _ = strings.Cut(others, " (this may resolve"); others != want {
		t.Errorf("beside the first:\n got %s\nwant %s", others, want)
	}
}

func TestAReplicaThatCouldNotApplyACommandIsNamedWithTheReason(t *testing.T) {
	c, obs := wellCluster()
	st := obs.Members[2].View.Status
	st.Divergence = &instance.Divergence{Command: "NEW", Reason: "unknown command", Offset: 7}
	st.Offset, st.Upstream.State = nil, instance.LinkConnecting
	got := conditionOf(c, obs, v1alpha1.ConditionReplicationHealthy)
	if got.Status != metav1.ConditionFalse || got.Reason != v1alpha1.ReasonReplicaDiverged ||
		!strings.Contains(got.Message, "demo-3: NEW of the primary's stream failed at offset 7: unknown command") {
		t.Errorf("%s %s: %s", got.Status, got.Reason, got.Message)
	}
}

// A replica that has ended its link by itself is no witness of its primary's end.
func TestALinkThatTheReplicaHasEndedSaysNothingOfThePrimary(t *testing.T) {
	var v View
	down := int64(5)
	st := &instance.Status{Upstream: &instance.Upstream{Address: "a:1", State: instance.LinkConnecting, DownMillis: &down}, Divergence: &instance.Divergence{}}
	if v.NoteLink(st, testNow); v.LinkDown.Address != "" {
		t.Errorf("it counts as %v", v.LinkDown)
	}
	st.Divergence = nil
	if v.NoteLink(st, testNow); v.LinkDown.Address != "a:1" {
		t.Errorf("a link that was lost counts as %v", v.LinkDown)
	}
}

func TestAReplicaThatRestsLetsOthersTakeTheirFullCopy(t *testing.T) {
	c, obs := wellCluster()
	st := obs.Members[2].View.Status
	st.Offset, st.Upstream.State = nil, instance.LinkConnecting
	if n := newUpkeep(c, obs, testNow).fullCopiesUnderWay(); n != 1 {
		t.Errorf("about to ask for one: %d under way, want 1", n)
	}
	st.Upstream.RetryMillis = ptr(int64(20_000))
	if n := newUpkeep(c, obs, testNow).fullCopiesUnderWay(); n != 0 {
		t.Errorf("resting: %d under way, want 0", n)
	}
}

func TestAClusterThatWaitsForItsUpdateSaysForWhom(t *testing.T) {
	c, obs := wellCluster()
	obs.UpdatesAfter = "default/a"
	if got := conditionOf(c, obs, v1alpha1.ConditionRollingUpdate); got.Reason != v1alpha1.ReasonUpdateLater {
		t.Errorf("%s: %s", got.Reason, got.Message)
	}
}

func TestANodeWhoseLossPreventsAFailoverIsNamed(t *testing.T) {
	for nodes, want := range map[string]string{
		"a b c": "",
		"a b b": "demo-2, demo-3 are on the node b",
		"a b a": "demo-1, demo-3 are on the node a",
		"a a a": "demo-1, demo-2, demo-3 are on the node a",
	} {
		c, obs := wellCluster()
		for i, node := range strings.Fields(nodes) {
			obs.Members[i].Pod.Node = node
		}
		got := conditionOf(c, obs, v1alpha1.ConditionReplicationHealthy)
		if got.Status != metav1.ConditionTrue || (got.Reason == v1alpha1.ReasonReplicasShareNode) != (want != "") || !strings.Contains(got.Message, want) {
			t.Errorf("on the nodes %s: %s, %s: %s", nodes, got.Status, got.Reason, got.Message)
		}
	}
}

func TestStorageThatCannotTakeTheNextSnapshotIsNotReady(t *testing.T) {
	const gi = 1 << 30
	for _, tt := range []struct {
		name              string
		ephemeral         bool
		size, free, next  int64
		diskError         string
		reason, inMessage string
	}{
		{"a volume with room", false, gi, gi / 2, gi / 4, "", v1alpha1.ReasonVolumesBound, ""},
		{"a volume without", false, gi, gi / 4, gi / 4, "", v1alpha1.ReasonVolumesTooSmall, "to 2Gi"},
		{"a full volume is told a size, too", false, gi, 0, gi / 4, "no space left", v1alpha1.ReasonVolumesFailing, "to 2Gi"},
		{"the size is larger than the claim that it has", false, 8*gi - gi/5, gi / 100, gi / 10, "", v1alpha1.ReasonVolumesTooSmall, "to 16Gi"},
		{"the size has room for a snapshot beside the log", false, 7 * gi, 0, 2 * gi, "", v1alpha1.ReasonVolumesTooSmall, "to 16Gi"},
		{"ephemeral storage with room", true, 100 * gi, 90 * gi, gi, "", v1alpha1.ReasonEphemeralStorage, ""},
		{"ephemeral storage is outgrown however large the node's disk is", true, 100 * gi, 90 * gi, 3 * gi, "", v1alpha1.ReasonVolumesTooSmall, "to 4Gi"},
		{"ephemeral storage can fail", true, 100 * gi, 0, gi, "no space left", v1alpha1.ReasonVolumesFailing, "no space left"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.Spec.Storage = v1alpha1.StorageSpec{Ephemeral: tt.ephemeral, Size: resource.MustParse("1Gi")}
			st := obs.Members[1].View.Status
			st.Volume, st.DiskError = &instance.Volume{SizeBytes: tt.size, FreeBytes: tt.free, NextSnapshotBytes: tt.next}, tt.diskError
			if got := conditionOf(c, obs, v1alpha1.ConditionStorageReady); got.Reason != tt.reason || !strings.Contains(got.Message, tt.inMessage) {
				t.Errorf("%s: %s; want %s and %q", got.Reason, got.Message, tt.reason, tt.inMessage)
			}
		})
	}
}

func TestAVolumeThatCannotGrowIsToldAlsoWhileAnotherIsMissing(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[2].Claim = ClaimMissing
	got := conditionOf(c, obs, v1alpha1.ConditionStorageReady, Problem{v1alpha1.ReasonVolumesCannotGrow, "the volume of demo-1 cannot grow"})
	if got.Reason != v1alpha1.ReasonVolumesCannotGrow {
		t.Errorf("%s: %s", got.Reason, got.Message)
	}
}

func TestABacklogThatDoesNotFitIsNeitherKeptInSilenceNorAdvised(t *testing.T) {
	for _, tt := range []struct {
		name           string
		ephemeral      bool
		limit, backlog string
		miBPerMinute   float64
		ends           string
	}{
		{"one that fills the limit", false, "256Mi", "256Mi", 0, "capped at 71Mi: lower the field to that size, or raise spec.resources.limits.memory to 672Mi or more"},
		{"the advice for that limit holds", false, "672Mi", "256Mi", 0, "a disconnection of any length"},
		{"and so does that for the backlog", false, "256Mi", "71Mi", 0, "a disconnection of any length"},
		{"a small pod is advised a small one", true, "128Mi", "1Mi", 9.5, "backlog.memory to 10Mi or more"},
		{"a larger one needs a larger limit", true, "256Mi", "1Mi", 255.5, "backlog.memory to 256Mi and spec.resources.limits.memory to 672Mi or more"},
		{"more than the API server accepts", true, "256Mi", "1Mi", 70000, "lower spec.replication.backlog.minWindow"},
		{"on a volume with room", false, "256Mi", "1Mi", 9.5, "backlog.disk to 64Mi or more"},
		{"on a volume without", false, "256Mi", "1Mi", 2047.5, "backlog.disk to 2048Mi or more, and add as much to spec.storage.size"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.Spec.Storage.Ephemeral = tt.ephemeral
			c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(tt.limit)}
			c.Spec.Replication.Backlog.Memory = resource.MustParse(tt.backlog)
			obs.Members[0].View.Status.Window = instance.Window{CapacityBytes: 1 << 20, WriteBytesPerSecond: ptr(tt.miBPerMinute * (1 << 20) / 60)}
			if got := conditionOf(c, obs, v1alpha1.ConditionBacklogSufficient); !strings.HasSuffix(got.Message, tt.ends) {
				t.Errorf("%s: %s; want it to end with %q", got.Reason, got.Message, tt.ends)
			}
		})
	}
}

func TestAFullCopyFromAnEmptyWindowIsNotSaidToMissZeroBytes(t *testing.T) {
	_, obs := wellCluster()
	primary, replica := obs.Members[0], obs.Members[1]
	primary.View.Status.Window = instance.Window{}
	if why := WhyFull(replica, primary); !strings.Contains(why, "is still empty") {
		t.Errorf("the event says: %s", why)
	}
}

// TestAStalledClusterIsNotCalledHealthy: all instances may be well while no service leads writers to them.
func TestAStalledClusterIsNotCalledHealthy(t *testing.T) {
	c, obs := wellCluster()
	for want, problems := range map[v1alpha1.Phase][]Problem{
		v1alpha1.PhaseHealthy:  nil,
		v1alpha1.PhaseDegraded: {{v1alpha1.ReasonObjectRefused, "the API server refuses to lead service demo-rw to demo-1"}},
		v1alpha1.PhaseStalled:  {{v1alpha1.ReasonStatusRefused, "the CRD is too old"}},
	} {
		if got := Reported(c, obs, Decide(c, obs, testNow), problems, testNow).Status.Phase; got != want {
			t.Errorf("with the problems %v the phase is %s, want %s", problems, got, want)
		}
	}
}
