package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// How the primary's role is moved away from an instance that is about to end.

func stopping(m *Member) { m.View.Status.Stopping = true }

// goneByForce is a member whose pod the API server does not hold any more, and whose
// process is still heard.
func goneByForce(m *Member) {
	m.View.Outlives = m.Pod.IP
	m.Pod = Pod{State: PodMissing, IP: m.Pod.IP, Deleting: true}
}

func TestWhoTakesOverFromAPrimaryThatIsAboutToEnd(t *testing.T) {
	gone := &instance.Error{Code: instance.CodeUnknownTarget}
	late := &instance.Error{Code: instance.CodeHandoverTimeout}
	for _, tt := range []struct {
		name   string
		change func(*Observation)
		target string // empty: nobody, and the primary is left alone
		reason v1alpha1.FailoverReason
	}{
		{"its server says so before the API server does", func(o *Observation) { stopping(&o.Members[0]) }, "demo-2", v1alpha1.FailoverPrimaryStopping},
		{"its pod is deleted", func(o *Observation) { o.Members[0].Pod.Deleting = true }, "demo-2", v1alpha1.FailoverPodDeleted},
		{"its node is drained", func(o *Observation) {
			stopping(&o.Members[0])
			o.Members[0].Pod.NodeCordoned = true
		}, "demo-2", v1alpha1.FailoverNodeDrain},
		{"all old nodes are being drained: it moves to the new one at once", func(o *Observation) {
			stopping(&o.Members[0])
			o.Members[0].Pod.NodeCordoned, o.Members[1].Pod.NodeCordoned = true, true
			o.Members[2].View.Status.Offset = ptr(int64(890)) // it catches up while the primary pauses
		}, "demo-3", v1alpha1.FailoverNodeDrain},
		{"its pod was deleted by force", func(o *Observation) { goneByForce(&o.Members[0]) }, "demo-2", v1alpha1.FailoverPodDeleted},
		{"a replica that ends as well is passed over", func(o *Observation) {
			stopping(&o.Members[0])
			stopping(&o.Members[1])
		}, "demo-3", v1alpha1.FailoverPrimaryStopping},
		{"all end at once: it serves until one is back", func(o *Observation) {
			for i := range o.Members {
				stopping(&o.Members[i])
			}
		}, "", ""},
		{"the operator ends as well: it serves until the next one leads", func(o *Observation) {
			stopping(&o.Members[0])
			o.Self.Ending = true
		}, "", ""},
		{"a target that went away is passed over at once", func(o *Observation) {
			stopping(&o.Members[0])
			o.Handover = &FailedHandover{At: ago(time.Millisecond), Target: "demo-2", Failures: 1, Err: gone}
		}, "demo-3", v1alpha1.FailoverPrimaryStopping},
		{"writes that have waited for one target do not wait for the next at once", func(o *Observation) {
			stopping(&o.Members[0])
			o.Handover = &FailedHandover{At: ago(time.Millisecond), Target: "demo-2", Failures: 1, Err: late}
		}, "", ""},
		{"a moment later the next one has its turn", func(o *Observation) {
			stopping(&o.Members[0])
			o.Handover = &FailedHandover{At: ago(2 * time.Second), Target: "demo-2", Failures: 1, Err: late}
		}, "demo-3", v1alpha1.FailoverPrimaryStopping},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			tt.change(&obs)
			d := Decide(c, obs, testNow)
			want := StepHandover
			if tt.target == "" {
				want = StepNone
			}
			if d.Step.Kind != want || d.Step.Target != tt.target || d.Step.Reason != tt.reason {
				t.Errorf("got %s to %q (%s), want %s to %q (%s)", d.Step.Kind, d.Step.Target, d.Step.Reason, want, tt.target, tt.reason)
			}
			if len(d.CreatePods) > 0 {
				t.Errorf("pods are made beside processes that still run: %v", d.CreatePods)
			}
		})
	}
}

// handedOver is an election after demo-1 has given its role up, at offset 900.
func handedOver() (*v1alpha1.LockstepCluster, Observation) {
	c, obs := wellCluster()
	electing(c)
	fencedIn2(&obs)
	stopping(&obs.Members[0])
	obs.Members[0].View.Status.Writes = instance.WritesFenced
	return c, obs
}

// TestALeaseThatWasGivenUpIsNotWaitedFor, whether or not its holder lives to hear of the
// next epoch: the whole lease was waited out.
func TestALeaseThatWasGivenUpIsNotWaitedFor(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Member)
		want   StepKind
	}{
		{"its process is heard", func(*v1alpha1.LockstepCluster, *Member) {}, StepCommit},
		{"its process has ended", func(_ *v1alpha1.LockstepCluster, m *Member) {
			m.View.LostAt, m.View.SaidGoodBye, m.View.Failure = testNow, true, instance.FailureEnded
		}, StepCommit},
		{"another operator has heard it say so", func(c *v1alpha1.LockstepCluster, m *Member) {
			c.Status.Failover.FromEnded, m.View = string(EndedRole), View{TryingSince: ago(time.Second), FenceTriedAt: testNow}
		}, StepCommit},
		{"that was in an earlier epoch", func(_ *v1alpha1.LockstepCluster, m *Member) { m.View.Status.RoleEpoch = 0 }, StepWait},
		{"that was another process", func(c *v1alpha1.LockstepCluster, m *Member) {
			c.Status.Failover.FromInstanceID = "another"
		}, StepWait},
		{"its last word was that it takes writes", func(_ *v1alpha1.LockstepCluster, m *Member) {
			m.View.Status.Writes = instance.WritesAllowed
		}, StepWait},
		{"it had closed the stream, and the kubelet says that its container has ended", func(_ *v1alpha1.LockstepCluster, m *Member) {
			m.View.Status.Writes, m.View.LostAt, m.View.SaidGoodBye = instance.WritesAllowed, testNow, true
			m.View.Container, m.Pod.EndedContainers = "c1", []string{"c1"}
		}, StepCommit},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := handedOver()
			tt.change(c, &obs.Members[0])
			if d := Decide(c, obs, testNow); d.Step.Kind != tt.want {
				t.Errorf("got %s %s (%s), want %s", d.Step.Kind, d.Step.Why, d.Step.Message, tt.want)
			}
		})
	}
}

// TestAPrimaryThatHasSavedMoreThanAnybodyHoldsIsWaitedFor: it was told to end while no
// replica had everything, and is back within seconds.
func TestAPrimaryThatHasSavedMoreThanAnybodyHoldsIsWaitedFor(t *testing.T) {
	c, obs := handedOver()
	c.Status.Failover.FromEnded = string(EndedRole)
	obs.Members[1].View.Status.Offset, obs.Members[2].View.Status.Offset = ptr(int64(800)), ptr(int64(700))
	if d := Decide(c, obs, testNow); d.Step.Kind != StepWait || d.Step.Why != WhyRestart {
		t.Errorf("while it saves: %s %s (%s)", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
	obs.Members[0].View.HeardAt, obs.Members[0].View.LostAt = ago(restartGrace), ago(restartGrace)
	if d := Decide(c, obs, testNow); d.Step.Kind != StepCommit || d.Step.Choice.Name != "demo-2" {
		t.Errorf("when it does not come back: %s %s (%s)", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
	back := *obs.Members[0].View.Status
	back.BootID, back.Role, back.RoleEpoch, back.Epoch, back.Stopping = "new", instance.RoleUnassigned, 0, 2, false
	back.ObeyedEpoch = back.Epoch
	obs.Members[0].View.Status, obs.Members[0].View.HeardAt, obs.Members[0].View.LostAt = &back, testNow, time.Time{}
	if d := Decide(c, obs, testNow); d.Step.Kind != StepCommit || d.Step.Choice.Name != "demo-1" {
		t.Errorf("when it is back: %s %s (%s)", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
}

// TestTheOldPrimaryIsToldWhereItsClientsFindTheNewOne also while it ends.
func TestTheOldPrimaryIsToldWhereItsClientsFindTheNewOne(t *testing.T) {
	c, obs := wellCluster()
	promoting(c)
	fencedIn2(&obs)
	old, next := obs.Members[0].View.Status, obs.Members[1].View.Status
	old.Stopping, old.Writes, old.Epoch = true, instance.WritesFenced, 2
	next.Role, next.RoleEpoch, next.Writes = instance.RolePrimary, 2, instance.WritesAllowed
	next.History = instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900}
	told := func() bool {
		for _, order := range Decide(Completed(c, obs, testNow, testNow, testNow), obs, testNow).Follow {
			if order.Name == "demo-1" {
				return order.Request.Primary.Host == "10.0.0.2"
			}
		}
		return false
	}
	if !told() {
		t.Error("it is not told")
	}
	old.Offset = ptr(int64(950))
	if told() {
		t.Error("it is to take a full copy before it ends")
	}
}

func TestThePodTellsWhyAServerWasToldToEnd(t *testing.T) {
	c, obs := wellCluster()
	promoting(c)
	c.Status.Failover.Reason = v1alpha1.FailoverPrimaryStopping
	obs.Members[0].Pod.Deleting = true // which the operator's cache did not show before
	if got := Completed(c, obs, testNow, testNow, testNow).Status.LastFailover.Reason; got != v1alpha1.FailoverPodDeleted {
		t.Errorf("reported as %s", got)
	}
}

func TestAPodThatASilentNodeHoldsIsExplained(t *testing.T) {
	c, obs := wellCluster()
	lost(&obs)
	obs.Members[0].Pod.Deleting, obs.Members[0].Pod.NodeLost, obs.Members[0].Pod.Node = true, true, "n1"
	rp := newReport(c, obs, testNow)
	const want = "kubectl taint node n1 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
	if state, message := rp.stateOf(obs.Members[0], Decision{}); state != v1alpha1.MemberTerminating || !strings.Contains(message, want) {
		t.Errorf("the member is %s: %q", state, message)
	}
	available := rp.primaryAvailable(Decision{})
	if !strings.Contains(available.Message, "demo-1: its node n1 is unreachable") || !strings.Contains(available.Message, want) {
		t.Errorf("%s: %q", available.Type, available.Message)
	}
	obs.Members[0].Pod.NodeLost = false
	if _, message := newReport(c, obs, testNow).stateOf(obs.Members[0], Decision{}); message != "" {
		t.Errorf("a pod that ends on a node that is well: %q", message)
	}
}

// TestASwitchoverToAnInstanceThatIsScaledAwayIsRefused: while that one was linked, the primary moved there and back.
func TestASwitchoverToAnInstanceThatIsScaledAwayIsRefused(t *testing.T) {
	c, o := wellCluster()
	c.Spec.Instances, o.Members[2].Wanted = 2, false
	c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
	if d := Decide(c, o, testNow); d.Step.Acts() || d.DropSwitchover == nil || d.DropSwitchover.Done {
		t.Errorf("the step is %v, and the answer %v", d.Step.Kind, d.DropSwitchover)
	}
}

// The operator had no target for the election, so another replica took over, and the switchover began again.
func TestAHandoverThatEndsAfterItsRequestKeepsItsTarget(t *testing.T) {
	c, obs := wellCluster()
	c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
	obs.Handover = &FailedHandover{At: ago(time.Second), Target: "demo-3", Reason: v1alpha1.FailoverSwitchover, Failures: 1, Err: &instance.Error{Code: instance.CodeBusy}}
	obs.Members[0].View.Status.Writes = instance.WritesFenced
	obs.Members[2].View.Status.Upstream.State = instance.LinkConnecting // the old primary has dropped its replicas
	if step := Decide(c, obs, testNow).Step; step.Kind != StepElect || step.Target != "demo-3" {
		t.Errorf("got %s with the target %q, want an election of demo-3", step.Kind, step.Target)
	}
}

func TestOnlyAServerWhosePodHasItsGracePeriodIsToldNotToHurry(t *testing.T) {
	for name, tt := range map[string]struct {
		pod  Pod
		want bool
	}{
		"the pod is deleted":            {Pod{Deleting: true, GracePeriod: time.Minute}, true},
		"SIGTERM without a deletion":    {Pod{GracePeriod: time.Minute}, false},
		"a short grace period":          {Pod{Deleting: true, GracePeriod: 5 * time.Second}, false},
		"its node shuts down meanwhile": {Pod{Deleting: true, GracePeriod: time.Minute, NodeLost: true}, false},
	} {
		m := follower(2)
		m.Pod = tt.pod
		if HurriesNeedlessly(m) {
			t.Errorf("%s: a server that does not hurry is told, and may not know the request", name)
		}
		m.View.Status.Hurries = true
		if got := HurriesNeedlessly(m); got != tt.want {
			t.Errorf("%s: %v, want %v", name, got, tt.want)
		}
	}
}
