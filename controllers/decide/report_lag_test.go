package decide

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// laggingCluster has both replicas 20 s and 20 MiB behind.
func laggingCluster() (*v1alpha1.LockstepCluster, Observation) {
	c, o := wellCluster()
	st := o.Members[0].View.Status
	st.Offset, st.Pacing.Supported = new(int64(20<<20)), true
	st.Recency = &instance.Recency{LastWriteOffset: 20 << 20, ReplicatedOffset: 900, UnreplicatedMillis: 20_000}
	for _, m := range o.Members[1:] {
		st.Replicas = append(st.Replicas, instance.Replica{InstanceID: m.View.Status.InstanceID, AckedOffset: new(int64(900))})
	}
	return c, o
}

func catchingUpSince(d time.Duration, target string) *FailedHandover {
	return &FailedHandover{At: ago(d), Target: target, Err: &instance.Error{Code: instance.CodeCatchingUp}}
}

func TestAPlannedMoveBeginsWhileReplicasLag(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	drain := func(_ cluster, o *Observation) { o.Members[0].Pod.NodeCordoned = true }
	for _, tt := range []electionCase{
		{"a switchover", annotated(v1alpha1.AnnotationSwitchover, "demo-3"), "demo-3"},
		{"a deleted pod", func(_ cluster, o *Observation) { o.Members[0].Pod.Deleting = true }, "demo-2"},
		{"a cordon", drain, "demo-2"},
		{"not the lag alone", func(c cluster, _ *Observation) { c.Status.EvictionsBlocked = true }, ""},
		{"not with a primary that has no writers to slow", func(c cluster, o *Observation) {
			drain(c, o)
			o.Members[0].View.Status.Pacing.Supported = false
		}, ""},
		{"the target that catches up stays the target", func(c cluster, o *Observation) {
			drain(c, o)
			o.Handover, o.Members[1].View.Status.Offset = catchingUpSince(catchUpRetry, "demo-3"), new(int64(950))
		}, "demo-3"},
		{"unless another one is close", func(c cluster, o *Observation) {
			drain(c, o)
			o.Handover, o.Members[1].View.Status.Offset = catchingUpSince(catchUpRetry, "demo-3"), new(int64(20<<20))
		}, "demo-2"},
		{"the primary is not asked without a rest", func(c cluster, o *Observation) {
			drain(c, o)
			o.Handover = catchingUpSince(catchUpRetry-time.Millisecond, "demo-3")
		}, ""},
	} {
		c, o := laggingCluster()
		tt.change(c, &o)
		if step := Decide(c, o, testNow).Step; step.Target != tt.promote || step.Acts() != (step.Kind == StepHandover) {
			t.Errorf("%s: the step is %+v, want a handover to %q", tt.name, step, tt.promote)
		}
	}
}

// Writers were slowed to a third, or refused, while the status said Healthy and "2 of 2 replicas are connected".
func TestTheStatusSaysForWhichReplicasWritersAreHeldBack(t *testing.T) {
	for want, change := range map[string]func(*instance.Status){
		"until these replicas catch up: demo-2, demo-3;": func(st *instance.Status) { st.Pacing.HeldBack = true },
		"until these replicas catch up: demo-3;": func(st *instance.Status) {
			st.Pacing.HeldBack, st.Replicas[0].AckedOffset = true, new(int64(901))
		},
		"until enough replicas have acknowledged them": func(st *instance.Status) {
			st.Sync = &instance.Sync{Stuck: true}
			st.Replicas[0].AckedOffset, st.Replicas[1].AckedOffset = new(int64(901)), new(int64(901))
		},
		"until demo-3 has caught up": func(st *instance.Status) { st.Pacing.HeldBack, st.Pacing.Successor = true, "id-demo-3" },
		"refuses writes, because these replicas are not acknowledging any: demo-2, demo-3;": func(st *instance.Status) {
			st.Sync, st.Replicas = &instance.Sync{Stuck: true}, st.Replicas[:1]
		},
	} {
		c, o := laggingCluster()
		change(o.Members[0].View.Status)
		status := Reported(c, o, Decide(c, o, testNow), nil, testNow).Status
		got := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReplicationHealthy)
		if got.Reason != v1alpha1.ReasonWritersHeldBack || !strings.Contains(got.Message, want) || status.Phase != v1alpha1.PhaseDegraded {
			t.Errorf("the phase is %s, and the condition %+v, want %q", status.Phase, got, want)
		}
	}
}

// A primary that leads again counts its inherited writes as 0 s old. The next operator then promoted a stale replica at once.
func TestTheStatusKeepsWhatIsStaleWhileInheritedWritesAreUnreplicated(t *testing.T) {
	c, o := wellCluster()
	c.Status.StaleBelowOffset = 5000
	o.Members[0].View.Status.Recency = &instance.Recency{UnreplicatedMillis: 1000, UnreplicatedIsOlder: true, StaleBelowOffset: 5000}
	if got := Reported(c, o, Decision{}, nil, testNow).Status.StaleBelowOffset; got != 5000 {
		t.Errorf("the offset is %d, want 5000", got)
	}
}

// With one slow link, the two warnings alternated: nine events in 45 s.
func TestALinkStaysTooSlowWhileItsReplicaLags(t *testing.T) {
	c, o := laggingCluster()
	primary := o.Members[0].View.Status
	reasonAfterReport := func() string {
		c = Reported(c, o, Decision{}, nil, testNow)
		return meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReplicationHealthy).Reason
	}
	primary.SlowLinks = []instance.SlowLink{{InstanceID: "id-demo-2"}}
	reasonAfterReport()
	primary.SlowLinks = nil
	if reason := reasonAfterReport(); reason != v1alpha1.ReasonLinkTooSlow {
		t.Errorf("between two measurements the reason is %s", reason)
	}
	primary.Recency.UnreplicatedMillis = 0
	if reason := reasonAfterReport(); reason != v1alpha1.ReasonAllReplicasConnected {
		t.Errorf("after the lag the reason is %s", reason)
	}
}
