package decide

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// quorumCluster is wellCluster in quorum mode: each acknowledged write is on one replica or more.
func quorumCluster() (*v1alpha1.LockstepCluster, Observation) {
	c, o := wellCluster()
	c.Spec.Durability.Mode = v1alpha1.DurabilityQuorum
	c.Status.SyncReplicas = 1
	for _, m := range o.Members {
		m.View.Status.CaughtUp = true
	}
	st := o.Members[0].View.Status
	st.Sync = &instance.Sync{SyncTerms: instance.SyncTerms{Replicas: 1, Instances: []string{"id-demo-2", "id-demo-3"}}, HeldOffset: 900, Settled: true}
	told(&o)
	for _, m := range o.Members[1:] {
		st.Replicas = append(st.Replicas, instance.Replica{InstanceID: m.View.Status.InstanceID, State: instance.FeedOnline})
	}
	return c, o
}

// told has the primary accept from this operator what it keeps to.
func told(o *Observation) {
	terms := o.Members[0].View.Status.Sync.SyncTerms
	o.Members[0].View.SyncTold = ToldSync{Epoch: 1, Terms: &terms}
}

func restartedWithLess(m *Member) {
	m.View.Status.BootID, m.View.Status.CaughtUp = "new", false
	m.View.Status.Offset = ptr(int64(10))
}

// restored has an instance that was seen with its log come back at an offset, sure that it has lost nothing.
func restored(m *Member, offset int64) {
	st := m.View.Status
	st.Log = &instance.Log{SyncedOffset: *st.Offset}
	m.View.NoteLog(st)
	st.BootID, st.Intact, st.Offset, st.Log.SyncedOffset = "new", true, &offset, offset
	m.View.NoteLog(st)
}

// restartedAroundPromotion restarts all instances after the primary was elected with 10 bytes of history G. The operator has stored
// heardID as the new history, and the primary's log is intact.
func restartedAroundPromotion(heardID string, logged instance.History, offset int64) func(*v1alpha1.LockstepCluster, *Observation) {
	return func(c *v1alpha1.LockstepCluster, o *Observation) {
		c.Status.ReplicationID, c.Status.PreviousReplicationID, c.Status.PreviousValidThrough = heardID, "G", new(int64(10))
		elected := *o.Members[0].View.Status
		elected.Offset, o.Members[0].View.LastBoot = new(int64(10)), &elected
		for i := range o.Members {
			restartedWithLess(&o.Members[i])
			st := o.Members[i].View.Status
			st.Role, st.History, st.Offset = instance.RoleUnassigned, instance.History{ReplicationID: "G"}, new(int64(9))
		}
		primary := &o.Members[0].View
		primary.HeardAt, primary.LostAt = testNow, primary.BootHeardAt
		primary.Status.Intact, primary.Status.History, primary.Status.Offset = true, logged, &offset
	}
}

// TestQuorumWritesSurvive: an election goes on only if one of those that hold the last
// acknowledged write takes part.
func TestQuorumWritesSurvive(t *testing.T) {
	takenOver, begun := instance.History{ReplicationID: "G"}, instance.History{ReplicationID: "N", SecondReplicationID: "G"}
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		kind   StepKind
		says   string
	}{
		{"without its primary a cluster of three goes on", func(*v1alpha1.LockstepCluster, *Observation) {}, StepElect, ""},
		{"not when a replica was restarted and may have forgotten writes", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			restartedWithLess(&o.Members[2])
		}, StepWait, "demo-3 was restarted"},
		{"not when a replica takes a full copy", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].View.Status.Offset = nil
		}, StepWait, "demo-3 is loading"},
		{"when a replica has lived on with a tail, and so has acknowledged nothing", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].View.Status.History.ReplicationID = "G"
		}, StepElect, ""},
		{"not when it has restarted with that tail", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].View.Status.History.ReplicationID, o.Members[2].View.Status.CaughtUp = "G", false
		}, StepWait, "demo-3 was restarted"},
		{"when each write is on both replicas, one is enough", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Status.SyncReplicas = 2
			restartedWithLess(&o.Members[2])
		}, StepElect, ""},
		{"when a person accepts the loss", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
			restartedWithLess(&o.Members[2])
		}, StepElect, ""},
		{"not when the loss of another primary was accepted", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "0"}
			restartedWithLess(&o.Members[2])
		}, StepWait, "accept-data-loss=1"},
		{"not even when a person names an instance that has less", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Failover.Automatic = ptr(false)
			c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
			o.Members[2].View.Status.Offset = ptr(int64(899))
		}, StepWait, "demo-2 has 1 bytes more than demo-3"},
		{"in mode Async nothing is promised", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Durability.Mode = v1alpha1.DurabilityAsync
			restartedWithLess(&o.Members[2])
		}, StepElect, ""},
		{"a primary that has handed over everything is not missed", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			restartedWithLess(&o.Members[2])
			*o = Observation{Members: slices.Clone(o.Members), Self: o.Self}
			o.Members[0] = with(heardMember(1, 900), func(m *Member) {
				st := m.View.Status
				st.Role, st.Epoch, st.RoleEpoch, st.Writes, st.Stopping = instance.RolePrimary, 1, 1, instance.WritesFenced, true
				st.ObeyedEpoch = st.Epoch
			})
		}, StepElect, ""},
		{"when all were restarted, and the log of the primary is intact", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			for i := range o.Members {
				restartedWithLess(&o.Members[i])
			}
			o.Members[0].View.HeardAt, o.Members[0].View.LostAt = testNow, o.Members[0].View.BootHeardAt
			o.Members[0].View.Status.Intact = true
		}, StepElect, ""},
		{"also if they ended before its promotion", restartedAroundPromotion("", takenOver, 10), StepElect, ""},
		{"or before its new history was heard", restartedAroundPromotion("", begun, 12), StepElect, ""},
		{"or before that history was in its log", restartedAroundPromotion("N", takenOver, 10), StepElect, ""},
		{"not if its election has needed a consent", func(c *v1alpha1.LockstepCluster, o *Observation) {
			restartedAroundPromotion("", takenOver, 10)(c, o)
			c.Status.Failover = &v1alpha1.FailoverProgress{
				Epoch: 1, Phase: v1alpha1.FailoverPromoting, From: "demo-2", Candidate: "demo-1", ElectedByConsent: true,
			}
		}, StepWait, "demo-1 was restarted"},
		{"nor with less than it was elected with", restartedAroundPromotion("", takenOver, 9), StepWait, "demo-1 was restarted"},
		{"nor with what may be an old snapshot of the volume", func(c *v1alpha1.LockstepCluster, o *Observation) {
			restartedAroundPromotion("N", takenOver, 10)(c, o)
			o.Members[0].View.LastBoot = nil
		}, StepWait, "demo-1 was restarted"},
		{"not when the primary's volume has gone back in time", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			restored(&o.Members[0], 10)
			restartedWithLess(&o.Members[1])
			o.Members[0].View.HeardAt, o.Members[0].View.LostAt = testNow, o.Members[0].View.BootHeardAt
		}, StepWait, "less than it had before"},
		{"not when a replica's has", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			restored(&o.Members[2], 899)
		}, StepWait, "demo-3 has 1 bytes less"},
		{"when a replica is back with all that it had", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			restored(&o.Members[2], 900)
		}, StepElect, ""},
		{"when it lacks only what the cluster has left behind", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[2].View.Watermark = Watermark{History: instance.History{ReplicationID: "G"}, Offset: 5000}
		}, StepElect, ""},
		{"when all were restarted, a person has to say so", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			for i := range o.Members {
				restartedWithLess(&o.Members[i])
			}
			o.Members[0].View.HeardAt, o.Members[0].View.LostAt = testNow, o.Members[0].View.BootHeardAt
		}, StepWait, "demo-1 was restarted"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := quorumCluster()
			lost(&o)
			tt.change(c, &o)
			step := Decide(c, o, testNow).Step
			if step.Kind != tt.kind || !strings.Contains(step.Message, tt.says) {
				t.Errorf("%s, %s: %s", step.Kind, step.Why, step.Message)
			}
			if step.Kind == StepWait && step.Why != WhyWouldLose {
				t.Errorf("it waits because of %s", step.Why)
			}
		})
	}
}

func TestAnElectionByConsentIsRememberedUntilTheNextCommit(t *testing.T) {
	c, obs := quorumCluster()
	electing(c)
	commit := func(name string) {
		choice := &Choice{Name: name, History: "H", Offset: 900, Standing: StandingSame}
		c = Committed(c, Step{Choice: choice}, obs, testNow, testNow)
	}
	c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
	commit("demo-2")
	c.Annotations = nil
	c = Elected(c, Step{Epoch: 3, Since: testNow}, obs, testNow)
	if !c.Status.Failover.ElectedByConsent {
		t.Error("the next election does not know that demo-2 was elected by consent")
	}
	commit("demo-3")
	if c.Status.Failover.ElectedByConsent {
		t.Error("demo-3 counts as elected by consent, although nobody has given another one")
	}
}

// TestThePromiseIsNeverLargerThanWhatThePrimaryKeeps goes through the changes of quorum mode, one
// decision after the other.
func TestThePromiseIsNeverLargerThanWhatThePrimaryKeeps(t *testing.T) {
	type change struct {
		promise  *int32 // stored in the status
		replicas int    // told to the primary; -1: nothing is
	}
	for _, tt := range []struct {
		name   string
		change func(c *v1alpha1.LockstepCluster, sync *instance.Sync)
		want   change
		// anotherOperator has told the primary, and its last order may still be under way.
		anotherOperator bool
	}{
		{name: "nothing changes", change: func(*v1alpha1.LockstepCluster, *instance.Sync) {}, want: change{nil, -1}},
		{name: "a new operator sees to it that no earlier order can change that", change: func(c *v1alpha1.LockstepCluster, sync *instance.Sync) {
			c.Spec.Durability.MinSyncReplicas = ptr(int32(2))
			sync.Replicas = 2
		}, want: change{nil, 2}, anotherOperator: true},
		{name: "a larger number is told first", change: func(c *v1alpha1.LockstepCluster, _ *instance.Sync) {
			c.Spec.Durability.MinSyncReplicas = ptr(int32(2))
		}, want: change{nil, 2}},
		{name: "and not stored before it holds for earlier writes", change: func(c *v1alpha1.LockstepCluster, sync *instance.Sync) {
			c.Spec.Durability.MinSyncReplicas = ptr(int32(2))
			sync.Replicas, sync.Settled = 2, false
		}, want: change{nil, -1}},
		{name: "but then", change: func(c *v1alpha1.LockstepCluster, sync *instance.Sync) {
			c.Spec.Durability.MinSyncReplicas = ptr(int32(2))
			sync.Replicas = 2
		}, want: change{ptr(int32(2)), -1}},
		{name: "a smaller one is stored first", change: func(c *v1alpha1.LockstepCluster, sync *instance.Sync) {
			c.Status.SyncReplicas, sync.Replicas = 2, 2
		}, want: change{ptr(int32(1)), -1}},
		{name: "and then told", change: func(_ *v1alpha1.LockstepCluster, sync *instance.Sync) { sync.Replicas = 2 }, want: change{nil, 1}},
		{name: "the mode ends in the same order", change: func(c *v1alpha1.LockstepCluster, _ *instance.Sync) {
			c.Spec.Durability.Mode = v1alpha1.DurabilityAsync
		}, want: change{ptr(int32(0)), -1}},
		{name: "and it begins with the primary", change: func(c *v1alpha1.LockstepCluster, sync *instance.Sync) {
			c.Status.SyncReplicas, sync.Replicas, sync.Instances = 0, 0, nil
		}, want: change{nil, 1}},
		{name: "an instance with a new volume counts as another one", change: func(_ *v1alpha1.LockstepCluster, sync *instance.Sync) {
			sync.Instances = []string{"id-demo-2", "id-of-a-lost-volume"}
		}, want: change{nil, 1}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := quorumCluster()
			tt.change(c, o.Members[0].View.Status.Sync)
			told(&o)
			if tt.anotherOperator {
				o.Members[0].View.SyncTold = ToldSync{}
			}
			d := Decide(c, o, testNow)
			got := change{nil, -1}
			if d.Promise != nil {
				got.promise = &d.Promise.SyncReplicas
			}
			if d.Terms != nil {
				got.replicas = d.Terms.Sync.Replicas
			}
			if (got.promise == nil) != (tt.want.promise == nil) || got.promise != nil && *got.promise != *tt.want.promise || got.replicas != tt.want.replicas {
				t.Errorf("stores %v and tells %d", got.promise, got.replicas)
			}
		})
	}
}

// TestAVoterLeavesWhenTheOthersHoldEverything: it may be the one that holds the last writes.
func TestAVoterLeavesWhenTheOthersHoldEverything(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances = 2
	o.Members[2].Wanted = false
	st := o.Members[0].View.Status
	d := Decide(c, o, testNow)
	if d.Voters != nil || d.Terms == nil || !slices.Equal(d.Terms.Sync.Instances, []string{"id-demo-2"}) {
		t.Fatalf("first the primary stops counting on it: voters %v, terms %+v", d.Voters, d.Terms)
	}
	st.Sync.Instances, st.Sync.Settled = d.Terms.Sync.Instances, false
	told(&o)
	if d := Decide(c, o, testNow); d.Voters != nil {
		t.Fatalf("it must stay while the other lacks something: voters %v", d.Voters)
	}
	st.Sync.Settled = true
	if d := Decide(c, o, testNow); !slices.Equal(d.Voters, []string{"demo-1", "demo-2"}) {
		t.Errorf("voters %v", d.Voters)
	}
}

// TestAVoterDoesNotVouchForItsOwnRemoval: an operator that had heard neither replica took the ID of the one that
// leaves for that of the one that stays.
func TestAVoterDoesNotVouchForItsOwnRemoval(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances = 2
	o.Members[2].Wanted = false
	o.Members[1].View, o.Members[2].View = View{}, View{}
	o.Members[0].View.Status.Sync.Instances = []string{"id-demo-3"}
	told(&o)
	if d := Decide(c, o, testNow); d.Voters != nil {
		t.Errorf("voters %v, though only demo-3 is known to hold the writes", d.Voters)
	}
}

// TestLostInstancesCanBeScaledAway: writes waited for two replicas of five, and so did the first removal.
func TestLostInstancesCanBeScaledAway(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances, c.Status.SyncReplicas = 2, 2
	c.Status.Voters = append(c.Status.Voters, "demo-4", "demo-5")
	o.Members = o.Members[:2]
	for n := 3; n <= 5; n++ {
		o.Members = append(o.Members, Member{Name: fmt.Sprint("demo-", n), Ordinal: n, Voter: true})
	}
	st := o.Members[0].View.Status
	st.Replicas = st.Replicas[:1]
	st.Sync.Replicas, st.Sync.Instances, st.Sync.Settled = 2, []string{"id-demo-2", "id-demo-3", "id-demo-4", "id-demo-5"}, false
	for range 10 {
		switch d := Decide(c, o, testNow); {
		case d.Promise != nil:
			c.Status.SyncReplicas = d.Promise.SyncReplicas
		case d.Voters != nil:
			c.Status.Voters, o.Members = d.Voters, o.Members[:len(d.Voters)]
		case d.Terms != nil:
			st.Sync.SyncTerms = *d.Terms.Sync
			st.Sync.Settled = st.Sync.Replicas == 1 && slices.Contains(st.Sync.Instances, "id-demo-2")
			told(&o)
		}
	}
	if !slices.Equal(c.Status.Voters, []string{"demo-1", "demo-2"}) || !st.Sync.Settled {
		t.Errorf("voters %v, and writes wait for %+v", c.Status.Voters, st.Sync)
	}
}

// TestWhoeverIsElectedVotes: the next election did not miss a primary that was no voter, though it was one of
// the two that held each write.
func TestWhoeverIsElectedVotes(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances, c.Status.Voters = 2, []string{"demo-1", "demo-2"}
	o.Members[2].Wanted, o.Members[2].Voter = false, false
	o.Members[2].View.Status.Offset = ptr(int64(901))
	lost(&o)
	electing(c)
	fencedIn2(&o)
	for _, m := range o.Members[1:] {
		m.View.Status.LastAckAgeMillis = ptr(int64(5000)) // the lease is over
	}
	step := Decide(c, o, testNow).Step
	if step.Kind != StepCommit || step.Choice.Name != "demo-3" {
		t.Fatalf("%s, %s: %s %+v", step.Kind, step.Why, step.Message, step.Choice)
	}
	if got := Committed(c, step, o, testNow, testNow).Status.Voters; !slices.Equal(got, []string{"demo-1", "demo-2", "demo-3"}) {
		t.Errorf("voters %v", got)
	}
}

func TestQuorumSatisfied(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(c *v1alpha1.LockstepCluster, st *instance.Status)
		reason string
	}{
		{"all is well", func(*v1alpha1.LockstepCluster, *instance.Status) {}, v1alpha1.ReasonWritesHeld},
		{"nothing is asked for", func(c *v1alpha1.LockstepCluster, _ *instance.Status) {
			c.Spec.Durability.Mode = v1alpha1.DurabilityAsync
		}, v1alpha1.ReasonQuorumNotAsked},
		{"no replica is there", func(_ *v1alpha1.LockstepCluster, st *instance.Status) { st.Replicas = nil }, v1alpha1.ReasonTooFewReplicas},
		{"more replicas are asked for than have joined", func(c *v1alpha1.LockstepCluster, st *instance.Status) {
			c.Spec.Instances, c.Spec.Durability.MinSyncReplicas = 5, ptr(int32(3))
			c.Status.SyncReplicas, st.Sync.Replicas = 2, 2
		}, v1alpha1.ReasonTooFewReplicas},
		{"the mode has just been chosen", func(c *v1alpha1.LockstepCluster, _ *instance.Status) { c.Status.SyncReplicas = 0 }, v1alpha1.ReasonQuorumBegins},
		{"the server does not know the mode", func(_ *v1alpha1.LockstepCluster, st *instance.Status) { st.Sync = nil }, v1alpha1.ReasonQuorumUnsupported},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := quorumCluster()
			tt.change(c, o.Members[0].View.Status)
			SetConditions(c, o, Decide(c, o, testNow), nil, testNow)
			got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumSatisfied)
			if got == nil || got.Reason != tt.reason {
				t.Errorf("%+v", got)
			}
		})
	}
}

// TestAVoterStaysWhileWritesNeedIt: with demo-2 down, scaling to two stopped all writes until it was back.
func TestAVoterStaysWhileWritesNeedIt(t *testing.T) {
	both, one := []string{"id-demo-2", "id-demo-3"}, []string{"id-demo-2"}
	for _, tt := range []struct {
		name   string
		change func(o *Observation)
		counts []string
	}{
		{"it alone is linked", func(*Observation) {}, both},
		{"it has not linked to a new primary yet", func(o *Observation) { o.Members[2].View.Status.Upstream = nil }, both},
		{"a new operator has heard neither yet", func(o *Observation) { o.Members[1].View, o.Members[2].View = View{}, View{} }, both},
		{"its pod was evicted", func(o *Observation) {
			silent(&o.Members[2], time.Minute)
			o.Members[2].Pod = Pod{State: PodMissing}
		}, both},
		{"the other one is back", func(o *Observation) { o.Members[1] = follower(2) }, one},
		{"once it does not count, it never does again: its removal may be on the way to the API server", func(o *Observation) {
			sync := o.Members[0].View.Status.Sync
			sync.Instances, sync.Settled = one, false
		}, one},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := quorumCluster()
			c.Spec.Instances, o.Members[2].Wanted = 2, false
			silent(&o.Members[1], time.Minute)
			tt.change(&o)
			o.Members[0].View.SyncTold = ToldSync{} // so that the terms are told in any case
			d := Decide(c, o, testNow)
			if d.Voters != nil || d.DeletePod != nil || !slices.Equal(d.Terms.Sync.Instances, tt.counts) {
				t.Errorf("voters %v, deletes %v, and %v count", d.Voters, d.DeletePod, d.Terms.Sync.Instances)
			}
			SetConditions(c, o, d, nil, testNow)
			said := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciling).Message
			if strings.Contains(said, "demo-3 is not removed") != (len(tt.counts) == 2) || len(tt.counts) == 2 && !strings.HasSuffix(said, ": demo-2") {
				t.Errorf("it says: %s", said)
			}
		})
	}
}

// TestAVoterThatWritesNeedGetsANewPod: after an eviction it got none, and writes stopped although it had its volume.
func TestAVoterThatWritesNeedGetsANewPod(t *testing.T) {
	for _, needed := range []bool{true, false} {
		c, o := quorumCluster()
		c.Spec.Instances, o.Members[2].Wanted = 2, false
		silent(&o.Members[2], time.Minute)
		o.Members[2].Pod = Pod{State: PodMissing}
		if needed {
			silent(&o.Members[1], time.Minute)
		}
		if made := Decide(c, o, testNow).CreatePods; slices.Contains(made, "demo-3") != needed {
			t.Errorf("writes need it: %t; the new pods are %v", needed, made)
		}
	}
}

// TestANewPrimaryCountsOnAVoterThatIsToLeave: none is linked yet, so nobody knows whether the others are enough.
func TestANewPrimaryCountsOnAVoterThatIsToLeave(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances, o.Members[2].Wanted = 2, false
	if got := FirstSyncTerms(c, o).Instances; !slices.Equal(got, []string{"id-demo-2", "id-demo-3"}) {
		t.Errorf("%v count", got)
	}
}

// TestWritesThatWaitNameAVoterThatCountsNoMore: a new primary had not heard of demo-3, and nothing said how to end the wait.
func TestWritesThatWaitNameAVoterThatCountsNoMore(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances, o.Members[2].Wanted = 2, false
	silent(&o.Members[1], time.Minute)
	st := o.Members[0].View.Status
	st.Sync.Instances, st.Sync.Settled, st.Replicas = []string{"id-demo-2"}, false, st.Replicas[1:]
	told(&o)
	if said := newReport(c, o, testNow).quorumSatisfied().Message; !strings.Contains(said, "demo-3") ||
		!strings.Contains(said, "spec.instances back to 3") {
		t.Errorf("it says: %s", said)
	}
	c.Spec.Instances, o.Members[2].Wanted = 3, true
	if terms := Decide(c, o, testNow).Terms; terms == nil || !slices.Contains(terms.Sync.Instances, "id-demo-3") {
		t.Errorf("after that the primary is told %+v", terms)
	}
	if said := newReport(c, o, testNow).quorumSatisfied().Message; strings.Contains(said, "spec.instances") {
		t.Errorf("after that it says: %s", said)
	}
}

// TestANewPrimaryCountsOnAVoterThatOnlyAnEarlierOperatorHasHeard: after a restart of everything in the middle of a
// scale-down, writes waited for demo-2 although demo-3 was linked, because that one had come up late.
func TestANewPrimaryCountsOnAVoterThatOnlyAnEarlierOperatorHasHeard(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances, o.Members[2].Wanted = 2, false
	c = Reported(c, o, Decision{}, nil, testNow)
	o.Members[2].View = View{}
	c = Reported(c, o, Decision{}, nil, testNow)
	first := FirstSyncTerms(c, o)

	o.Members[0].View.Status.Sync.SyncTerms, o.Members[0].View.SyncTold = *first, ToldSync{}
	silent(&o.Members[1], time.Minute)
	for _, third := range []View{{}, follower(3).View} {
		o.Members[2].View = third
		if d := Decide(c, o, testNow); d.Voters != nil || !slices.Equal(d.Terms.Sync.Instances, []string{"id-demo-2", "id-demo-3"}) {
			t.Errorf("demo-3 was heard: %t; the voters become %v, and %v count", third.Status != nil, d.Voters, d.Terms.Sync.Instances)
		}
	}
}

// TestTheStatusKeepsTheIDOfALeavingVoterThatWaitsForItsNextPod: when all pods were gone, the status dropped that voter.
func TestTheStatusKeepsTheIDOfALeavingVoterThatWaitsForItsNextPod(t *testing.T) {
	c, o := quorumCluster()
	c.Spec.Instances, o.Members[2].Wanted = 2, false
	c = Reported(c, o, Decision{}, nil, testNow)
	for i := range o.Members {
		o.Members[i].Pod, o.Members[i].View = Pod{State: PodMissing}, View{}
	}
	c = Reported(c, o, Decision{}, nil, testNow)
	if counted := FirstSyncTerms(c, o).Instances; !slices.Contains(counted, "id-demo-3") {
		t.Errorf("a new primary counts on %v", counted)
	}
}
