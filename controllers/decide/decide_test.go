package decide

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const testLease = int64(v1alpha1.DefaultLeaseDuration / time.Millisecond)

// wellCluster is a cluster of three in epoch 1: demo-1 is the primary, and the
// others follow it.
func wellCluster() (*v1alpha1.LockstepCluster, Observation) {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo"}}
	c.Spec.Durability.Mode = v1alpha1.DurabilityAsync
	v1alpha1.SetDefaults(c)
	c.Status = v1alpha1.LockstepClusterStatus{
		Epoch: 1, Primary: "demo-1", PrimaryInstanceID: "id-demo-1", PrimaryBootID: "boot-demo-1",
		ReplicationID: "H", PreviousReplicationID: "G", PreviousValidThrough: ptr(int64(500)),
		Voters: []string{"demo-1", "demo-2", "demo-3"}, LeaseMillis: testLease,
	}
	primary := with(heardMember(1, 900), func(m *Member) {
		st := m.View.Status
		st.Role, st.Epoch, st.RoleEpoch, st.Writes = instance.RolePrimary, 1, 1, instance.WritesAllowed
		st.ObeyedEpoch = st.Epoch
		st.Lease = &instance.Lease{DurationMillis: testLease, RemainingMillis: testLease, Members: 3}
		st.Window = instance.Window{FirstOffset: 1, Bytes: 900, CapacityBytes: 64 << 20}
	})
	obs := Observation{Members: []Member{primary, follower(2), follower(3)}, Self: Self{OthersUntil: ago(time.Hour)}}
	return c, obs
}

func follower(ordinal int) Member {
	return with(heardMember(ordinal, 900), func(m *Member) {
		st := m.View.Status
		st.Epoch, st.ObeyedEpoch, st.RoleEpoch, st.Writes = 1, 1, 1, instance.WritesReplica
		st.Window.CapacityBytes = 64 << 20
		st.Upstream = &instance.Upstream{Address: "10.0.0.1:6379", State: instance.LinkConnected, LastIOMillis: ptr(int64(10))}
		m.View.Followed = &instance.FollowRequest{Epoch: 1, Primary: instance.Endpoint{Host: "10.0.0.1", Port: 6379}, LeaseMillis: testLease}
	})
}

// lost makes the primary silent, and the replicas' links too.
func lost(o *Observation) {
	o.Members[0].View.HeardAt, o.Members[0].View.LostAt = ago(2*time.Second), ago(time.Second)
	o.Members[0].View.ConfirmedAt = ago(100 * time.Millisecond)
	for i := range o.Members[1:] {
		o.Members[i+1].View.Status.Upstream.LastIOMillis = ptr(int64(2000))
	}
}

// onlyJustJoined is a cluster of one that is scaled up when its primary is killed: the others
// run, and did not follow yet.
func onlyJustJoined(c *v1alpha1.LockstepCluster, o *Observation) {
	c.Status.Voters = []string{"demo-1"}
	o.Members[0].View.Severed, o.Members[0].View.Container, o.Members[0].Pod.EndedContainers = true, "c1", []string{"c1"}
	for i := range o.Members[1:] {
		m := &o.Members[i+1]
		m.Voter, m.View.Status.LastAckAgeMillis = false, nil
	}
}

func TestOnlyAClusterThatIsWellMayWait(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*Observation)
		want   bool
	}{
		{"all is well", func(*Observation) {}, true},
		{"a replica is yet to be tried", func(o *Observation) { o.Members[1].View = View{} }, true},
		{"replicas that are yet to be tried have left the primary", func(o *Observation) {
			o.Members[1].View, o.Members[2].View, o.Members[0].View.Status.Replicas = View{}, View{}, nil
		}, false},
		{"only the operator still hears a replica", func(o *Observation) {
			o.Members[0].View.Status.Replicas[0].LastAckAgeMillis = ptr(int64(testLease))
		}, false},
		{"a server from outside follows in a replica's place", func(o *Observation) { o.Members[0].View.Status.Replicas[0].InstanceID = "" }, false},
		{"the primary is yet to be tried", func(o *Observation) { o.Members[0].View = View{} }, true},
		{"it was tried in vain", func(o *Observation) { o.Members[0].View = View{Failure: instance.FailureRefused} }, false},
		{"the primary is lost", lost, false},
		{"the primary is told to end", func(o *Observation) { stopping(&o.Members[0]) }, false},
		{"its lease has run out", func(o *Observation) { o.Members[0].View.Status.Writes = instance.WritesLeaseExpired }, false},
		{"a replica cannot be reached", func(o *Observation) { o.Members[1].View = View{Failure: instance.FailureRefused} }, false},
		{"a replica has no pod", func(o *Observation) { o.Members[1].Pod, o.Members[1].View = Pod{State: PodMissing}, View{} }, false},
		{"a replica is unusually quiet", func(o *Observation) { o.Members[1].View.HeardAt = ago(500 * time.Millisecond) }, false},
		{"it is quiet, but sustains the primary's lease", func(o *Observation) {
			o.Members[1].View.HeardAt = ago(500 * time.Millisecond)
			o.Members[0].View.Status.Lease = &instance.Lease{Sustained: true}
		}, true},
		{"a replica has no link", func(o *Observation) { o.Members[1].View.Status.Upstream.State = instance.LinkNone }, false},
		{"a replica is told to end", func(o *Observation) { stopping(&o.Members[1]) }, false},
	} {
		c, obs := leftWell()
		tt.change(&obs)
		if got := MayWait(c, obs, testNow); got != tt.want {
			t.Errorf("%s: may wait: %v, want %v", tt.name, got, tt.want)
		}
	}
}

// leftWell is a cluster in which the last leader has left nothing to do.
func leftWell() (*v1alpha1.LockstepCluster, Observation) {
	c, obs := wellCluster()
	c.Status.Phase = v1alpha1.PhaseHealthy
	primary := obs.Members[0].View.Status
	for _, id := range []string{"id-demo-2", "id-demo-3"} {
		primary.Replicas = append(primary.Replicas, instance.Replica{InstanceID: id, State: instance.FeedOnline, LastAckAgeMillis: ptr(int64(testLease / 4))})
	}
	return c, obs
}

// TestAClusterWithUnfinishedWorkDoesNotWait: all its instances were well, so it waited behind hundreds of others.
func TestAClusterWithUnfinishedWorkDoesNotWait(t *testing.T) {
	for _, phase := range []v1alpha1.Phase{v1alpha1.PhaseUpdating, v1alpha1.PhaseDegraded} {
		c, obs := leftWell()
		c.Status.Phase = phase
		if MayWait(c, obs, testNow) {
			t.Errorf("it waits in the phase %s", phase)
		}
	}
	for request, value := range map[string]string{
		v1alpha1.AnnotationSwitchover: "demo-9", v1alpha1.AnnotationCutover: v1alpha1.CutoverStopWriters, v1alpha1.AnnotationAcceptLoss: "1",
	} {
		c, obs := leftWell()
		c.Annotations = map[string]string{request: value}
		if MayWait(c, obs, testNow) {
			t.Errorf("it waits with %s=%s", request, value)
		}
	}
}

func TestNextStep(t *testing.T) {
	no := false
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		kind   StepKind
		why    Why
	}{
		{"a primary that is well is left alone", func(*v1alpha1.LockstepCluster, *Observation) {}, StepNone, WhyActing},
		{"a primary that was silent for a moment is listened to", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.HeardAt, o.Members[0].View.LostAt = ago(900*time.Millisecond), ago(100*time.Millisecond)
		}, StepWait, WhyListening},
		{"a primary that has missed a heartbeat still acts", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.HeardAt = ago(900 * time.Millisecond)
		}, StepNone, WhyActing},
		{"a primary whose kernel closed the stream is asked again at once", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.LostAt, o.Members[0].View.Severed = testNow, true
		}, StepConfirm, ""},
		{"a primary that was silent for long is asked again", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[0].View.ConfirmedAt = time.Time{}
		}, StepConfirm, ""},
		{"a probe from before the loss does not count", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[0].View.ConfirmedAt = ago(1500 * time.Millisecond)
		}, StepConfirm, ""},
		{"a primary that is silent and that nobody hears is replaced", func(_ *v1alpha1.LockstepCluster, o *Observation) { lost(o) }, StepElect, ""},
		{"one that alone has its last writes is waited for", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[0].View.Status.Offset = ptr(int64(901))
		}, StepWait, WhyListening},
		{"but not for long", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[0].View.Status.Offset, o.Members[0].View.HeardAt = ptr(int64(901)), ago(3*time.Second)
		}, StepElect, ""},
		{"and not when its kernel says that it has ended", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[0].View.Status.Offset, o.Members[0].View.Severed = ptr(int64(901)), true
		}, StepElect, ""},
		{"a replica that still hears the primary is a veto", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[2].View.Status.Upstream.LastIOMillis = ptr(int64(400))
		}, StepWait, WhyVetoed},
		{"also when a long lease lets the primary be heard only now and then", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.LeaseDuration.Duration = 10 * time.Second
			lost(o)
			o.Members[2].View.Status.Upstream.LastIOMillis = ptr(int64(2600))
		}, StepWait, WhyVetoed},
		{"but not for longer than that", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.LeaseDuration.Duration = 10 * time.Second
			lost(o)
			o.Members[1].View.Status.Upstream.LastIOMillis, o.Members[2].View.Status.Upstream.LastIOMillis = ptr(int64(5000)), ptr(int64(5000))
		}, StepElect, ""},
		{"a veto does not run out because the operator reads late", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			for i := 1; i <= 2; i++ {
				o.Members[i].View.HeardAt, o.Members[i].View.Status.Upstream.LastIOMillis = ago(800*time.Millisecond), ptr(int64(250))
			}
		}, StepConfirm, ""},
		{"not even when another replica reports the loss", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[2].View.HeardAt, o.Members[2].View.Status.Upstream.LastIOMillis = ago(800*time.Millisecond), ptr(int64(250))
		}, StepConfirm, ""},
		{"a replica that is stuck in a command is none, since it repeats what it knew before", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[2].View.Status.Upstream.LastIOMillis, o.Members[2].View.Status.ReactorStallMillis = ptr(int64(10)), 5000
		}, StepElect, ""},
		{"a replica that hears another address is none", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[2].View.Status.Upstream.LastIOMillis = ptr(int64(400))
			o.Members[2].View.Status.Upstream.Address = "10.0.0.9:6379"
		}, StepElect, ""},
		{"a busy primary is not suspect", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.Status.ReactorStallMillis = 29_000
		}, StepNone, WhyBusy},
		{"a primary that is busy for too long is replaced", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.Status.ReactorStallMillis = 30_000
		}, StepElect, ""},
		{"a new process in the primary's place gets no role without an election", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.Status.BootID, o.Members[0].View.Status.Role, o.Members[0].View.Status.RoleEpoch = "new", instance.RoleUnassigned, 0
		}, StepElect, ""},
		{"without automatic failover a human is waited for", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			lost(o)
		}, StepWait, WhyDisabled},
		{"a human who names another one is obeyed", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
			lost(o)
		}, StepElect, ""},
		{"without automatic failover a restarted primary with all data has its role back", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			o.Members[0].View.Status.BootID, o.Members[0].View.Status.Role, o.Members[0].View.Status.RoleEpoch = "new", instance.RoleUnassigned, 0
			o.Members[1].View.Status.Offset, o.Members[2].View.Status.Offset = ptr(int64(899)), ptr(int64(899))
		}, StepElect, ""},
		{"also when its replicas have as much", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			o.Members[0].View.Status.BootID, o.Members[0].View.Status.Role, o.Members[0].View.Status.RoleEpoch = "new", instance.RoleUnassigned, 0
		}, StepElect, ""},
		{"but not when one has more", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			o.Members[0].View.Status.BootID, o.Members[0].View.Status.Role, o.Members[0].View.Status.RoleEpoch = "new", instance.RoleUnassigned, 0
			o.Members[2].View.Status.Offset = ptr(int64(901))
		}, StepWait, WhyDisabled},
		{"an election that could not end is not begun: too few to end the lease", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[2].View.HeardAt = ago(2 * time.Second)
		}, StepWait, WhyNoMajority},
		{"an election that could not end is not begun: nobody is eligible", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			o.Members[1].View.Status.Offset, o.Members[2].View.Status.Offset = nil, nil
		}, StepWait, WhyNoCandidate},
		{"an instance that has just joined is not promoted: its volume was kept since it was scaled away", func(c *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			onlyJustJoined(c, o)
		}, StepWait, WhyNoCandidate},
		{"unless a human names it", func(c *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			onlyJustJoined(c, o)
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
		}, StepElect, ""},
		{"or it has followed the lost primary", func(c *v1alpha1.LockstepCluster, o *Observation) {
			lost(o)
			onlyJustJoined(c, o)
			o.Members[2].View.Status.LastAckAgeMillis = ptr(int64(900))
		}, StepElect, ""},
		{"an instance of a higher epoch needs a higher one still", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].View.Status.Epoch, o.Members[2].View.Status.ObeyedEpoch = 7, 7
		}, StepElect, ""},
		{"in an election everybody is told first", func(c *v1alpha1.LockstepCluster, o *Observation) { electing(c) }, StepFence, ""},
		{"an election goes on when enough are fenced and the lease is over", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			fencedIn2(o)
			lost(o)
			o.Members[1].View.Status.LastAckAgeMillis, o.Members[2].View.Status.LastAckAgeMillis = ptr(int64(2500)), ptr(int64(2500))
		}, StepCommit, ""},
		{"an election waits for the rest of the lease", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			fencedIn2(o)
			lost(o)
		}, StepWait, WhyLeaseRunning},
		{"an election waits for an instance that had more and has not answered yet", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			oneHasMore(c, o)
		}, StepWait, WhyHeldMore},
		{"but not for long", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			oneHasMore(c, o)
			c.Status.Failover.StartedAt = metav1.NewMicroTime(ago(time.Second))
		}, StepCommit, ""},
		{"longer if it has stored the epoch, and its clients keep it from answering", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			busyOneHasMore(c, o)
		}, StepWait, WhyHeldMore},
		{"or if it has answered, and is busy with one command since", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			busyOneHasMore(c, o)
			o.Members[2].View.Status.ObeyedEpoch, o.Members[2].View.Status.ReactorStallMillis = 2, 1500
		}, StepWait, WhyHeldMore},
		{"but not for ever", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			busyOneHasMore(c, o)
			c.Status.Failover.StartedAt = metav1.NewMicroTime(ago(restartGrace))
		}, StepCommit, ""},
		{"nor once it has fallen silent", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			busyOneHasMore(c, o)
			silentFor(&o.Members[2], time.Second)
		}, StepCommit, ""},
		{"nor when the operator that began has a clock that is ahead", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			oneHasMore(c, o)
			c.Status.Failover.StartedAt = metav1.NewMicroTime(testNow.Add(time.Hour))
		}, StepCommit, ""},
		{"and not for one whose data is of another history", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			oneHasMore(c, o)
			o.Members[2].View.Status.History.ReplicationID = "X"
		}, StepCommit, ""},
		{"a switchover waits for a target that its clients keep from answering", busyTarget, StepWait, WhyTargetBusy},
		{"but not for one that is stuck in a command", func(c *v1alpha1.LockstepCluster, o *Observation) {
			busyTarget(c, o)
			o.Members[2].View.Status.ReactorStallMillis = 1000
		}, StepCommit, ""},
		{"an update takes another replica instead", func(c *v1alpha1.LockstepCluster, o *Observation) {
			busyTarget(c, o)
			c.Status.Failover.Reason = v1alpha1.FailoverRollingUpdate
		}, StepCommit, ""},
		{"but not the old primary", func(c *v1alpha1.LockstepCluster, o *Observation) {
			busyTarget(c, o)
			c.Status.Failover.Reason, o.Members[1].View.Status.ObeyedEpoch = v1alpha1.FailoverRollingUpdate, 1
		}, StepWait, WhyTargetBusy},
		{"without automatic failover it waits for the instance that was named", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			namedOneIsGone(c, o)
		}, StepWait, WhyNoCandidate},
		{"or for a human to name another one", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = &no
			namedOneIsGone(c, o)
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
		}, StepCommit, ""},
		{"an election waits while the old primary may have a majority", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			fencedIn2(o)
			lost(o)
			o.Members[2].View.Status.Epoch, o.Members[2].View.FenceTriedAt = 1, ago(10*time.Millisecond)
			o.Members[2].View.Status.ObeyedEpoch = o.Members[2].View.Status.Epoch
		}, StepWait, WhyNoMajority},
		{"a committed primary that has not heard of it is told", func(c *v1alpha1.LockstepCluster, o *Observation) {
			promoting(c)
			fencedIn2(o)
		}, StepPromote, ""},
		{"a committed primary whose process ended is not", func(c *v1alpha1.LockstepCluster, o *Observation) {
			promoting(c)
			fencedIn2(o)
			o.Members[1].View.Status.BootID = "new"
		}, StepElect, ""},
		{"nor is one that is about to end, if there is another", func(c *v1alpha1.LockstepCluster, o *Observation) {
			promoting(c)
			fencedIn2(o)
			stopping(&o.Members[1])
		}, StepElect, ""},
		{"or else it is told all the same: it may still serve for a while", func(c *v1alpha1.LockstepCluster, o *Observation) {
			promoting(c)
			fencedIn2(o)
			stopping(&o.Members[1])
			silent(&o.Members[0], time.Minute)
			silent(&o.Members[2], time.Minute)
		}, StepPromote, ""},
		{"the history of a promoted primary is stored", func(c *v1alpha1.LockstepCluster, o *Observation) {
			promoting(c)
			fencedIn2(o)
			st := o.Members[1].View.Status
			st.Role, st.RoleEpoch, st.Writes, st.History.ReplicationID = instance.RolePrimary, 2, instance.WritesAllowed, "N"
		}, StepComplete, ""},
		{"a primary that has handed over is replaced, whoever had asked for it", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.Status.Writes = instance.WritesFenced
		}, StepElect, ""},
		{"a primary whose pod is asked to end hands over", func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[0].Pod.Deleting = true }, StepHandover, ""},
		{"a handover that has just failed rests", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].Pod.Deleting = true
			o.Handover = &FailedHandover{At: ago(100 * time.Millisecond), Target: "demo-2", Failures: 1}
		}, StepNone, WhyActing},
		{"nobody takes over who is not linked", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].Pod.Deleting = true
			o.Members[1].View.Status.Upstream.State, o.Members[2].View.Status.Upstream.State = instance.LinkConnecting, instance.LinkSyncing
		}, StepNone, WhyActing},
		{"a switchover goes to the named instance", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
		}, StepHandover, ""},
		{"a primary that is scaled away hands over", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].Wanted = false
		}, StepHandover, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			tt.change(c, &obs)
			d := Decide(c, obs, testNow)
			if d.Step.Kind != tt.kind || d.Step.Why != tt.why {
				t.Errorf("got %s %s (%s), want %s %s", d.Step.Kind, d.Step.Why, d.Step.Message, tt.kind, tt.why)
			}
			if d.Step.Acts() && (d.Lease != nil) != (tt.kind == StepComplete || tt.kind == StepConfirm) {
				t.Errorf("lease %+v; of all steps, only a confirmation and the one after the promotion renew it", d.Lease)
			}
		})
	}
}

// An operator that has just started has no word of a primary whose pod is gone, not even
// since when it is silent. The API server refuses an election without a beginning.
func TestAPrimaryThatWasNeverHeardIsReplacedAndTheElectionHasABeginning(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[0].Pod, obs.Members[0].View = Pod{State: PodMissing}, View{ConfirmedAt: testNow}
	for i := range obs.Members[1:] {
		obs.Members[i+1].View.Status.Upstream.State = instance.LinkConnecting
	}
	step := Decide(c, obs, testNow).Step
	if step.Kind != StepElect {
		t.Fatalf("got %s %s (%s), want an election", step.Kind, step.Why, step.Message)
	}
	if began := Elected(c, step, obs, testNow).Status.Failover.StartedAt; began.IsZero() {
		t.Error("the election began at no time")
	}
}

func electing(c *v1alpha1.LockstepCluster) {
	c.Status.Failover = &v1alpha1.FailoverProgress{
		Epoch: 2, Phase: v1alpha1.FailoverElecting, Reason: v1alpha1.FailoverPrimaryUnreachable,
		From: "demo-1", FromInstanceID: "id-demo-1", FromBootID: "boot-demo-1", FromReplicationID: "H", FromEpoch: 1,
	}
	c.Status.Epoch, c.Status.Primary, c.Status.PrimaryInstanceID, c.Status.PrimaryBootID = 2, "", "", ""
}

func promoting(c *v1alpha1.LockstepCluster) {
	electing(c)
	c.Status.Failover.Phase, c.Status.Failover.Candidate, c.Status.Failover.CandidateOffset = v1alpha1.FailoverPromoting, "demo-2", ptr(int64(900))
	c.Status.Primary, c.Status.PrimaryInstanceID, c.Status.PrimaryBootID = "demo-2", "id-demo-2", "boot-demo-2"
	c.Status.PreviousReplicationID, c.Status.PreviousValidThrough, c.Status.ReplicationID = "H", ptr(int64(900)), ""
}

// fencedIn2 fences the replicas in epoch 2. The old primary was tried and not
// reached.
func fencedIn2(o *Observation) {
	o.Members[0].View.FenceTriedAt = ago(10 * time.Millisecond)
	for i := range o.Members[1:] {
		o.Members[i+1].View.Status.Epoch, o.Members[i+1].View.Status.ObeyedEpoch = 2, 2
		o.Members[i+1].View.Status.Writes = instance.WritesFenced
	}
}

// oneHasMore is an election a moment after the primary was killed: demo-2 obeys, and demo-3
// had more data when it was last heard.
func oneHasMore(c *v1alpha1.LockstepCluster, o *Observation) {
	fencedIn2(o)
	lost(o)
	c.Status.Failover.StartedAt, c.Status.Failover.FromEnded = metav1.NewMicroTime(ago(300*time.Millisecond)), string(EndedKernel)
	slow := &o.Members[2]
	slow.View.Status.Epoch, slow.View.Status.Offset, slow.View.FenceTriedAt = 1, ptr(int64(905)), ago(10*time.Millisecond)
	slow.View.Status.ObeyedEpoch = slow.View.Status.Epoch
}

// busyOneHasMore is the same two seconds later: demo-3 has stored the epoch, and its reactor has not come to it.
func busyOneHasMore(c *v1alpha1.LockstepCluster, o *Observation) {
	oneHasMore(c, o)
	c.Status.Failover.StartedAt = metav1.NewMicroTime(ago(2 * time.Second))
	o.Members[2].View.Status.Epoch, o.Members[2].View.Status.ObeyedEpoch = 2, 1
}

// busyTarget is an election after a handover to demo-3, which has stored the epoch. The others obey it already.
func busyTarget(c *v1alpha1.LockstepCluster, o *Observation) {
	electing(c)
	fencedIn2(o)
	f := c.Status.Failover
	f.Reason, f.Target, f.FromEnded, f.StartedAt = v1alpha1.FailoverSwitchover, "demo-3", string(EndedRole), metav1.NewMicroTime(ago(2*time.Second))
	o.Members[0].View.Status.Epoch, o.Members[0].View.Status.Writes = 2, instance.WritesFenced
	o.Members[0].View.Status.ObeyedEpoch = o.Members[0].View.Status.Epoch
	o.Members[2].View.Status.ObeyedEpoch = 1
}

// namedOneIsGone is an election after a handover to demo-2, which was lost before it took over.
func namedOneIsGone(c *v1alpha1.LockstepCluster, o *Observation) {
	electing(c)
	fencedIn2(o)
	lost(o)
	c.Status.Failover.Target, c.Status.Failover.FromEnded = "demo-2", string(EndedRole)
	silentFor(&o.Members[1], time.Minute)
}

func TestAnElectionWaitsForNoDiskOnceTheOldPrimaryHasEnded(t *testing.T) {
	c, obs := wellCluster()
	electing(c)
	lost(&obs)
	fence := Step{Kind: StepFence, Epoch: 2, Names: []string{"demo-1", "demo-2", "demo-3"}}
	for _, tt := range []struct {
		name string
		now  func()
		want bool
	}{
		{"nobody has heard of the epoch", func() {}, false},
		{"all obey it, and the old primary may live on", func() {
			obs.Members[1].View.Status.ObeyedEpoch, obs.Members[2].View.Status.ObeyedEpoch = 2, 2
		}, false},
		{"the old primary has ended", func() { c.Status.Failover.FromEnded = string(EndedKernel) }, true},
		{"one does not obey yet", func() { obs.Members[2].View.Status.ObeyedEpoch = 1 }, false},
		{"that one is silent", func() { silentFor(&obs.Members[2], 2*time.Second) }, true},
	} {
		tt.now()
		if got := Revoked(c, fence, obs, testNow); got != tt.want {
			t.Errorf("%s: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestThePromotedOneIsTheChosenOne(t *testing.T) {
	c, obs := wellCluster()
	electing(c)
	fencedIn2(&obs)
	lost(&obs)
	for i := range obs.Members[1:] {
		obs.Members[i+1].View.Status.LastAckAgeMillis = ptr(int64(2500))
	}
	obs.Members[2].View.Status.Offset = ptr(int64(905))
	d := Decide(c, obs, testNow)
	if d.Step.Choice == nil || d.Step.Choice.Name != "demo-3" || d.Step.Choice.BootID != "boot-demo-3" || d.Step.Choice.Offset != 905 || d.Step.Choice.History != "H" {
		t.Fatalf("choice is %+v", d.Step.Choice)
	}
	next := Committed(c, d.Step, obs, testNow, testNow)
	if next.Status.Primary != "demo-3" || next.Status.ReplicationID != "" || next.Status.PreviousReplicationID != "H" || *next.Status.PreviousValidThrough != 905 {
		t.Errorf("stored %+v", next.Status)
	}
}

// TestAShorterLeaseDoesNotEndTheOneThatIsWaitedFor: somebody is tired of waiting, shortens failover.leaseDuration and
// starts the operator again. That one has never heard the old primary, which still takes writes.
func TestAShorterLeaseDoesNotEndTheOneThatIsWaitedFor(t *testing.T) {
	c, obs := wellCluster()
	c.Spec.Failover.LeaseDuration.Duration = time.Minute
	obs.Members[0].View.Status.Lease.DurationMillis = time.Minute.Milliseconds()
	lost(&obs)
	for i := range obs.Members[1:] {
		st := obs.Members[i+1].View.Status
		st.LastAckAgeMillis, st.Upstream.LastIOMillis = ptr(int64(40_000)), ptr(int64(40_000))
	}
	c = Elected(c, Decide(c, obs, testNow).Step, obs, testNow)
	fencedIn2(&obs)
	obs.Self.OthersUntil = ago(5 * time.Second)
	if d := Decide(c, obs, testNow); d.Step.Why != WhyLeaseRunning {
		t.Fatalf("at first: %s %s (%s)", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
	c.Spec.Failover.LeaseDuration.Duration = time.Second
	obs.Members[0].View = View{TryingSince: ago(5 * time.Second), FenceTriedAt: ago(time.Millisecond)}
	if d := Decide(c, obs, testNow); d.Step.Why != WhyLeaseRunning {
		t.Errorf("then: %s %s (%s), want it to wait for the lease of a minute", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
}

// TestALeaseThatWasShortenedWhileNoOperatorRanIsWaitedFor: the next operator has never heard the primary, which was cut
// off meanwhile and takes writes for a minute. The spec knows nothing of that lease any more.
func TestALeaseThatWasShortenedWhileNoOperatorRanIsWaitedFor(t *testing.T) {
	c, obs := wellCluster()
	c.Status.LeaseMillis = time.Minute.Milliseconds()
	obs.Members[0].View = View{TryingSince: ago(31 * time.Second), Failure: instance.FailureSilence, ConfirmedAt: testNow}
	for i := range obs.Members[1:] {
		st := obs.Members[i+1].View.Status
		st.LastAckAgeMillis, st.Upstream.LastIOMillis = ptr(int64(31_000)), ptr(int64(31_000))
	}
	step := Decide(c, obs, testNow).Step
	if step.Kind != StepElect {
		t.Fatalf("at first: %s %s (%s), want an election", step.Kind, step.Why, step.Message)
	}
	c = Elected(c, step, obs, testNow)
	fencedIn2(&obs)
	rest := 29*time.Second - testNow.Sub(obs.Members[1].View.HeardAt)
	if step = Decide(c, obs, testNow).Step; step.Why != WhyLeaseRunning || !step.Until.Equal(testNow.Add(rest)) {
		t.Errorf("then: %s %s until %v (%s), want it to wait for the other %v of the lease", step.Kind, step.Why, step.Until, step.Message, rest)
	}
}

// TestWhoCanNotStoreTheEpochDoesNotLead: its server refuses every promotion, so the cluster had no primary for as long
// as that disk failed, beside a replica with the same data.
func TestWhoCanNotStoreTheEpochDoesNotLead(t *testing.T) {
	lostWith := func(ended Ended) (*v1alpha1.LockstepCluster, Observation) {
		c, obs := wellCluster()
		electing(c)
		c.Status.Failover.FromEnded = string(ended)
		fencedIn2(&obs)
		lost(&obs)
		st := obs.Members[1].View.Status
		st.Epoch, st.ObeyedEpoch, st.DiskError = 1, 2, "write: read-only file system"
		obs.Members[1].View.FenceTriedAt = ago(10 * time.Millisecond)
		return c, obs
	}
	c, obs := lostWith(EndedKernel)
	if d := Decide(c, obs, testNow); d.Step.Kind != StepCommit || d.Step.Choice.Name != "demo-3" {
		t.Errorf("%s %s (%s), choice %+v; want demo-3", d.Step.Kind, d.Step.Why, d.Step.Message, d.Step.Choice)
	}
	c.Status.Failover.Phase, c.Status.Failover.Candidate, c.Status.Failover.CandidateOffset = v1alpha1.FailoverPromoting, "demo-2", ptr(int64(900))
	c.Status.Primary, c.Status.PrimaryInstanceID, c.Status.PrimaryBootID = "demo-2", "id-demo-2", "boot-demo-2"
	c.Status.PreviousReplicationID, c.Status.PreviousValidThrough, c.Status.ReplicationID = "H", ptr(int64(900)), ""
	if d := Decide(c, obs, testNow); d.Step.Kind != StepElect {
		t.Errorf("when the disk fails only after the choice: %s %s (%s), want another election", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
	next := Elected(c, Decide(c, obs, testNow).Step, obs, testNow)
	for i := range obs.Members { // all are told, and demo-1 is still away
		m := &obs.Members[i]
		m.View.FenceTriedAt = ago(10 * time.Millisecond)
		if m.View.Status.ObeyedEpoch = 3; i == 2 {
			m.View.Status.Epoch, m.View.Status.ObeyedEpoch = 3, 3
		}
	}
	obs.Members[0].View.Status.ObeyedEpoch = 0
	if d := Decide(next, obs, testNow); d.Step.Kind != StepCommit || d.Step.Choice.Name != "demo-3" {
		t.Errorf("that election: %s %s (%s), choice %+v; want demo-3", d.Step.Kind, d.Step.Why, d.Step.Message, d.Step.Choice)
	}
	silent(&obs.Members[2], time.Minute)
	if d := Decide(next, obs, testNow); d.Step.Kind != StepWait || !strings.Contains(d.Step.Message, "demo-2: cannot write to its volume") {
		t.Errorf("when nobody else is there: %s %s (%s)", d.Step.Kind, d.Step.Why, d.Step.Message)
	}
}

func TestAVetoEndsWhenTheReplicaHasHeardNothingForTooLong(t *testing.T) {
	c, obs := wellCluster()
	lost(&obs)
	obs.Members[2].View.Status.Upstream.LastIOMillis = ptr(int64(400)) // when the status was made, 50 ms ago
	step := Decide(c, obs, testNow).Step
	if want := testNow.Add(550 * time.Millisecond); step.Why != WhyVetoed || !step.Until.Equal(want) {
		t.Errorf("%s until %v, want %s until %v", step.Why, step.Until, WhyVetoed, want)
	}
}

// TestAFailoverAboutToGoOnKeepsOtherWorkBack: objects and the report can wait for a moment,
// and are not forgotten when a replica goes on hearing a primary that the operator does not.
func TestAFailoverAboutToGoOnKeepsOtherWorkBack(t *testing.T) {
	for _, tt := range []struct {
		lostAgo time.Duration
		want    bool
	}{{20 * time.Millisecond, true}, {5 * time.Second, false}} {
		c, obs := wellCluster()
		v := &obs.Members[0].View
		v.HeardAt, v.LostAt, v.ConfirmedAt, v.Severed = ago(tt.lostAgo), ago(tt.lostAgo), ago(0), true
		if d := Decide(c, obs, testNow); d.Step.Why != WhyVetoed || d.Imminent != tt.want {
			t.Errorf("lost %v ago: %s, imminent %t, want %t", tt.lostAgo, d.Step.Why, d.Imminent, tt.want)
		}
	}
}

func TestNobodyIsToldToFollowBeforeTheHistoryIsStored(t *testing.T) {
	c, obs := wellCluster()
	promoting(c)
	fencedIn2(&obs)
	st := obs.Members[1].View.Status
	st.Role, st.RoleEpoch, st.Writes = instance.RolePrimary, 2, instance.WritesAllowed
	st.History = instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900}
	lost(&obs)
	if d := Decide(c, obs, testNow); len(d.Follow) > 0 {
		t.Errorf("told to follow: %+v", d.Follow)
	}
	next := Completed(c, obs, testNow, testNow, testNow)
	d := Decide(next, obs, testNow)
	if len(d.Follow) != 1 || d.Follow[0].Name != "demo-3" || d.Follow[0].Request.Primary.Host != "10.0.0.2" {
		t.Errorf("told to follow: %+v, want demo-3 to follow 10.0.0.2", d.Follow)
	}
}

func TestNobodyIsToldToFollowAPrimaryWhoseAddressIsNotKnown(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[1].View.Followed = nil // an order is due
	if d := Decide(c, obs, testNow); len(d.Follow) != 1 || d.Follow[0].Name != "demo-2" {
		t.Fatalf("told to follow: %+v, want demo-2", d.Follow)
	}
	obs.Members[0].Pod.State, obs.Members[0].Pod.UID, obs.Members[0].Pod.IP = PodMissing, "", ""
	if d := Decide(c, obs, testNow); len(d.Follow) > 0 {
		t.Errorf("told to follow: %+v", d.Follow)
	}
}

func TestTheLeaseIsRenewedForNobodyInAnElection(t *testing.T) {
	c, obs := wellCluster()
	if d := Decide(c, obs, testNow); d.Lease == nil || d.Lease.Name != "demo-1" || d.Lease.Duration != c.Spec.Failover.LeaseDuration.Duration {
		t.Errorf("lease of a well primary: %+v", d.Lease)
	}
	electing(c)
	fencedIn2(&obs)
	if d := Decide(c, obs, testNow); d.Lease != nil {
		t.Errorf("lease in an election: %+v", d.Lease)
	}
}

func TestFullCopiesAreTakenOneAtATime(t *testing.T) {
	c, obs := wellCluster()
	c.Status.Voters = nil
	for i := range obs.Members[1:] {
		m := &obs.Members[i+1]
		m.View.Status.Role, m.View.Status.RoleEpoch, m.View.Status.Upstream, m.View.Followed = instance.RoleUnassigned, 0, nil, nil
		m.View.Status.History.ReplicationID = "X"
	}
	d := Decide(c, obs, testNow)
	if len(d.Follow) != 1 || !d.Follow[0].Full || len(d.Withheld) != 1 {
		t.Errorf("follow %+v, withheld %v, want one of each", d.Follow, d.Withheld)
	}
	c.Spec.Replication.MaxConcurrentFullResyncs = 2
	if d := Decide(c, obs, testNow); len(d.Follow) != 2 {
		t.Errorf("follow %+v, want two", d.Follow)
	}
}

func TestAFullCopyComesFromAnotherReplica(t *testing.T) {
	const large = 1 << 30
	for _, tt := range []struct {
		name   string
		change func(primary, replica *Member)
		want   string // the source's address; "" for the primary
	}{
		{"if the data is large", func(_, _ *Member) {}, "10.0.0.2"},
		{"not if only the primary is in its zone", func(_, r *Member) { r.Pod.Zone = "other" }, ""},
		{"if neither is", func(p, r *Member) { p.Pod.Zone, r.Pod.Zone = "other", "other" }, "10.0.0.2"},
		{"not if it is small", func(p, _ *Member) { p.View.Status.Volume.NextSnapshotBytes = 1 << 20 }, ""},
		{"not if the primary forgets too soon what it writes meanwhile", func(p, _ *Member) { p.View.Status.Window.WriteBytesPerSecond = ptr(1e9) }, ""},
		{"not if the other replica is not linked", func(_, r *Member) { r.View.Status.Upstream.State = instance.LinkSyncing }, ""},
		{"not if the other replica is about to end", func(_, r *Member) { r.Pod.Deleting = true }, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.Spec.Replication.MaxConcurrentFullResyncs = 2
			p, replica, fresh := &obs.Members[0], &obs.Members[1], &obs.Members[2]
			p.View.Status.Volume = &instance.Volume{NextSnapshotBytes: large}
			p.View.Status.Window.WriteBytesPerSecond = ptr(1000.0)
			fresh.View.Status.Role, fresh.View.Status.RoleEpoch, fresh.View.Status.Upstream, fresh.View.Followed = instance.RoleUnassigned, 0, nil, nil
			fresh.View.Status.History.ReplicationID = "X"
			tt.change(p, replica)
			replica.View.Followed.Zone = replica.Pod.Zone
			d := Decide(c, obs, testNow)
			if len(d.Follow) != 1 || d.Follow[0].Request.Primary.Host != "10.0.0.1" {
				t.Fatalf("follow %+v, want demo-3 to follow the primary", d.Follow)
			}
			got := ""
			if source := d.Follow[0].Request.Source; source != nil {
				got = source.Host
			}
			if got != tt.want {
				t.Errorf("the copy comes from %q, want %q", got, tt.want)
			}
		})
	}
}

func TestNeedsFullCopy(t *testing.T) {
	primary := &instance.Status{
		Role: instance.RolePrimary, RoleEpoch: 7,
		Offset: ptr(int64(1000)), History: instance.History{ReplicationID: "H", SecondReplicationID: "G", SecondValidThrough: 600},
		Window: instance.Window{FirstOffset: 501, Bytes: 500},
	}
	for _, tt := range []struct {
		name    string
		history string
		held    *int64
		want    bool
	}{
		{"byte 501 is the oldest kept, and the next one that is needed", "H", ptr(int64(500)), false},
		{"byte 500 is needed and gone", "H", ptr(int64(499)), true},
		{"nothing is missing", "H", ptr(int64(1000)), false},
		{"more than the primary has is another story", "H", ptr(int64(1001)), true},
		{"the previous history counts up to its end", "G", ptr(int64(600)), false},
		{"and not beyond", "G", ptr(int64(601)), true},
		{"another history never does", "X", ptr(int64(700)), true},
		{"an unknown offset needs everything", "H", nil, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			replica := &instance.Status{Offset: tt.held, History: instance.History{ReplicationID: tt.history}}
			if got := needsFullCopy(replica, primary); got != tt.want {
				t.Errorf("got %v, want %v", got, tt.want)
			}
		})
	}
	follower := &instance.Status{Role: instance.RoleReplica, RoleEpoch: 7, Offset: ptr(int64(1001)), History: instance.History{ReplicationID: "H"}}
	if needsFullCopy(follower, primary) {
		t.Error("a replica of this primary is not ahead of it; the primary's status is older")
	}
}

func TestAPrimaryWhoseDiskFailsHandsOver(t *testing.T) {
	no := false
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		target string
	}{
		{"to a replica whose disk works", func(*v1alpha1.LockstepCluster, *Observation) {}, "demo-2"},
		{"not to one whose disk fails as well", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[1].View.Status.DiskError = "write: no space left on device"
		}, "demo-3"},
		{"also while a switchover waits for another one", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
			silent(&o.Members[1], time.Minute)
		}, "demo-3"},
		{"to nobody when all fail", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[1].View.Status.DiskError, o.Members[2].View.Status.DiskError = "write: no space left on device", "write: no space left on device"
		}, ""},
		{"not again a moment after the last time", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Status.LastFailover = &v1alpha1.FailoverReport{Reason: v1alpha1.FailoverStorageFailed, CompletedAt: metav1.NewMicroTime(ago(time.Minute))}
		}, ""},
		{"but some time later", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Status.LastFailover = &v1alpha1.FailoverReport{Reason: v1alpha1.FailoverStorageFailed, CompletedAt: metav1.NewMicroTime(ago(time.Hour))}
		}, "demo-2"},
		{"not when only people may change the primary", func(c *v1alpha1.LockstepCluster, _ *Observation) { c.Spec.Failover.Automatic = &no }, ""},
		{"not for a full memory, which is as full elsewhere", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.Status.Refusal.Reason, o.Members[0].View.Status.DiskError = instance.RefusesMemory, ""
		}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			st := obs.Members[0].View.Status
			st.Refusal, st.DiskError = &instance.Refusal{Reason: instance.RefusesDisk, Message: "the disk is full"}, "write: no space left on device"
			tt.change(c, &obs)
			d := Decide(c, obs, testNow)
			if d.Step.Target != tt.target || (d.Step.Kind == StepHandover) != (tt.target != "") {
				t.Errorf("decided %+v, want a handover to %q", d.Step, tt.target)
			}
			rp := newReport(c, obs, testNow)
			if got := rp.primaryAvailable(d); got.Status != metav1.ConditionFalse || got.Reason != v1alpha1.ReasonPrimaryRefusesWrites ||
				!strings.Contains(got.Message, "the disk is full") {
				t.Errorf("PrimaryAvailable is %+v", got)
			}
			if !rp.facts.ready(rp.primary) {
				t.Error("the primary is not ready, which would hold up an update of it")
			}
		})
	}
}

func TestMembership(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		want   func(Decision) bool
	}{
		{"a missing pod is made", func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[2].Pod = Pod{State: PodMissing} },
			func(d Decision) bool { return len(d.CreatePods) == 1 && d.CreatePods[0] == "demo-3" }},
		{"a pod that could not be observed is not made again", func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[2].Pod = Pod{} },
			func(d Decision) bool { return len(d.CreatePods) == 0 }},
		{"a pod that has ended is removed", func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[2].Pod.State = PodEnded },
			func(d Decision) bool { return d.DeletePod != nil && d.DeletePod.Reason == DeleteEnded }},
		{"but not at once when its node did not take it", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Pod.State, o.Members[2].Pod.Rejected = PodEnded, true
		}, func(d Decision) bool { return d.DeletePod == nil && len(d.CreatePods) == 0 }},
		{"a pod in a long back-off is made anew when there is no primary", func(c *v1alpha1.LockstepCluster, o *Observation) {
			no := false
			c.Spec.Failover.Automatic = &no
			lost(o)
			o.Members[0].Pod.BackedOff, o.Members[0].Claim = true, ClaimBound
		}, func(d Decision) bool { return d.DeletePod != nil && d.DeletePod.Reason == DeleteBackedOff }},
		{"but not when its data would go with it", func(c *v1alpha1.LockstepCluster, o *Observation) {
			no := false
			c.Spec.Failover.Automatic = &no
			lost(o)
			o.Members[0].Pod.BackedOff, o.Members[0].Claim = true, ClaimEphemeral
		}, func(d Decision) bool { return d.DeletePod == nil }},
		{"nor when there is a primary", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Pod.BackedOff, o.Members[2].Claim = true, ClaimBound
		}, func(d Decision) bool { return d.DeletePod == nil }},
		{"a pod that ends on a lost node is left to Kubernetes", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Pod.Deleting, o.Members[2].Pod.NodeLost = true, true
			o.Members[2].View.HeardAt = ago(time.Minute)
		}, func(d Decision) bool { return d.DeletePod == nil && len(d.CreatePods) == 0 }},
		{"a surplus instance leaves the voters first", func(c *v1alpha1.LockstepCluster, o *Observation) { o.Members[2].Wanted = false },
			func(d Decision) bool { return len(d.Voters) == 2 && d.DeletePod == nil }},
		{"then the primary is told", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Wanted, o.Members[2].Voter = false, false
			c.Status.Voters = []string{"demo-1", "demo-2"}
		}, func(d Decision) bool { return d.Terms != nil && d.Terms.Members == 2 && d.DeletePod == nil }},
		{"then its pod goes", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Wanted, o.Members[2].Voter = false, false
			c.Status.Voters = []string{"demo-1", "demo-2"}
			o.Members[0].View.Status.Lease.Members = 2
		}, func(d Decision) bool {
			return d.DeletePod != nil && d.DeletePod.Name == "demo-3" && d.DeletePod.Reason == DeleteSurplus
		}},
		{"a new voter is stored when the primary has accepted it", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Voter = false
			c.Status.Voters = []string{"demo-1", "demo-2"}
			o.Members[0].View.Status.Lease.Members = 2
		}, func(d Decision) bool { return d.Terms != nil && d.Terms.Members == 3 && len(d.Voters) == 3 }},
		{"also when the primary reckons with it already: an order that was sent earlier could undo that", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Voter = false
			c.Status.Voters = []string{"demo-1", "demo-2"}
		}, func(d Decision) bool { return d.Terms != nil && d.Terms.Members == 3 && len(d.Voters) == 3 }},
		{"what the primary was told of an instance that is to vote stays while that is away", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Voter = false
			o.Members[2].View.Status.Upstream.State = instance.LinkConnecting
			c.Status.Voters = []string{"demo-1", "demo-2"}
		}, func(d Decision) bool { return d.Terms == nil && d.Voters == nil }},
		{"terms that the primary has not confirmed are told again", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.LeaseTold = time.Minute
		}, func(d Decision) bool { return d.Terms != nil && d.Terms.Duration < time.Minute && d.Voters == nil }},
		{"a longer lease is stored, and the primary told after that", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Spec.Failover.LeaseDuration.Duration = time.Minute
		}, func(d Decision) bool {
			return d.LeaseLimit != nil && *d.LeaseLimit == time.Minute && d.Terms != nil && d.Terms.Duration == time.Minute
		}},
		{"a shorter lease is told once more before it is stored: an order that was sent earlier could undo what the primary reports", func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Status.LeaseMillis = time.Minute.Milliseconds()
		}, func(d Decision) bool {
			return d.LeaseLimit != nil && *d.LeaseLimit == v1alpha1.DefaultLeaseDuration && d.Terms != nil && d.Terms.Duration == *d.LeaseLimit
		}},
		{"a lease that is as the spec asks needs neither", func(*v1alpha1.LockstepCluster, *Observation) {},
			func(d Decision) bool { return d.LeaseLimit == nil && d.Terms == nil }},
		{"an instance that is not linked does not vote yet", func(c *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Voter = false
			o.Members[2].View.Status.Upstream.State = instance.LinkSyncing
			c.Status.Voters = []string{"demo-1", "demo-2"}
			o.Members[0].View.Status.Lease.Members = 2
		}, func(d Decision) bool { return d.Terms == nil && d.Voters == nil }},
		{"an update begins with a replica", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			for i := range o.Members {
				o.Members[i].Pod.Outdated = true
			}
		}, func(d Decision) bool { return d.DeletePod != nil && d.DeletePod.Name == "demo-2" }},
		{"an update waits until every instance is ready", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Pod.Outdated = true
			o.Members[1].View.Status.Upstream.State = instance.LinkConnecting
		}, func(d Decision) bool { return d.DeletePod == nil }},
		{"an update replaces a pod that is not ready itself", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[1].Pod.Outdated, o.Members[2].Pod.Outdated = true, true
			o.Members[2].View.Status.Upstream.State = instance.LinkConnecting
		}, func(d Decision) bool { return d.DeletePod != nil && d.DeletePod.Name == "demo-3" }},
		{"an operator that has just begun to listen takes nothing for not ready", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].Pod.Outdated = true
			o.Members[2].View = View{TryingSince: ago(time.Second)}
		}, func(d Decision) bool { return d.DeletePod == nil }},
		{"an update waits while a pod ends", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[1].Pod.Deleting, o.Members[2].Pod.Outdated = true, true
		}, func(d Decision) bool { return d.DeletePod == nil }},
		{"the primary hands over before its pod is replaced", func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[0].Pod.Outdated = true },
			func(d Decision) bool { return d.DeletePod == nil && d.Step.Kind == StepHandover }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			tt.change(c, &obs)
			if d := Decide(c, obs, testNow); !tt.want(d) {
				t.Errorf("decided %+v", d)
			}
		})
	}
}

// TestAPersonMayNameThePrimaryThatCameBackEmpty: in a cluster of one there is no other name, and that was ignored.
func TestAPersonMayNameThePrimaryThatCameBackEmpty(t *testing.T) {
	for _, tt := range []struct {
		name, id  string
		instances int
		named     bool
		want      StepKind
	}{
		{"its pod was replaced", "new", 1, true, StepElect},
		{"only its process was, and has found no data", "id-demo-1", 1, true, StepElect},
		{"nobody has named it", "new", 1, false, StepWait},
		{"replicas have the data", "new", 3, true, StepWait},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := wellCluster()
			c.Spec.Failover.Automatic = ptr(false)
			c.Status.Voters, o.Members = c.Status.Voters[:tt.instances], o.Members[:tt.instances]
			if tt.named {
				c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-1"}
			}
			lost(&o)
			v := &o.Members[0].View
			v.HeardAt, v.ConfirmedAt = ago(time.Millisecond), testNow
			v.Status = &instance.Status{
				InstanceID: tt.id, BootID: "new", Role: instance.RoleUnassigned,
				History: instance.History{ReplicationID: "X"}, Offset: ptr(int64(0)), Keys: ptr(int64(0)),
			}
			step := Decide(c, o, testNow).Step
			if step.Kind != tt.want || strings.Contains(step.Message, "=demo-1") != (tt.instances == 1 && !tt.named) {
				t.Fatalf("%s, %s: %s", step.Kind, step.Why, step.Message)
			}
			if step.Kind == StepElect {
				c = Elected(c, step, o, testNow)
				v.Status.Epoch, v.Status.ObeyedEpoch = step.Epoch, step.Epoch
				if step = Decide(c, o, testNow).Step; step.Kind != StepCommit || step.Choice.Name != "demo-1" {
					t.Errorf("the election goes on with %s, %s: %s", step.Kind, step.Why, step.Message)
				}
			}
		})
	}
}

func TestAFailoverNamesWhatIsKnownOfTheLoss(t *testing.T) {
	for want, change := range map[v1alpha1.FailoverReason]func(*Member){
		v1alpha1.FailoverPrimaryUnreachable: func(*Member) {},
		v1alpha1.FailoverPrimaryTerminated:  func(m *Member) { m.View.Closed = true },
		v1alpha1.FailoverNodeLost:           func(m *Member) { m.Pod.NodeLost = true },
		v1alpha1.FailoverPodDeleted:         func(m *Member) { m.Pod.Deleting = true },
	} {
		c, obs := wellCluster()
		lost(&obs)
		change(&obs.Members[0])
		if got := newElection(c, obs, testNow).lossReason(); got != want {
			t.Errorf("the reason is %s, want %s", got, want)
		}
	}
}
