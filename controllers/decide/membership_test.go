package decide

import (
	"slices"
	"testing"
)

// Only an acting primary lets a voter go, and without that voter there may never be one.
func TestAVoterThatIsScaledAwayGetsAPodWhileThereIsNoPrimary(t *testing.T) {
	c, o := wellCluster()
	c.Spec.Instances = 2
	surplus := &o.Members[2]
	surplus.Wanted, surplus.Pod = false, Pod{State: PodMissing}
	if d := Decide(c, o, testNow); len(d.CreatePods) > 0 {
		t.Errorf("beside an acting primary it creates %v", d.CreatePods)
	}
	lost(&o)
	surplus.View = View{}
	if d := Decide(c, o, testNow); d.Step.Why != WhyNoMajority || !slices.Equal(d.CreatePods, []string{"demo-3"}) {
		t.Errorf("it creates %v, and says: %s", d.CreatePods, d.Step.Message)
	}
}

func TestAClusterDoesNotShrinkWhileItsPrimaryIsAboutToEnd(t *testing.T) {
	for _, ends := range []bool{false, true} {
		c, o := wellCluster()
		c.Spec.Instances, c.Status.Voters = 1, []string{"demo-1", "demo-2"}
		o.Members[1].Wanted, o.Members[2].Wanted, o.Members[2].Voter = false, false, false
		primary := o.Members[0].View.Status
		primary.Lease.Members, primary.Stopping = 2, ends
		if d := Decide(c, o, testNow); (d.DeletePod == nil) != ends || (d.Voters == nil) != ends {
			t.Errorf("the primary ends: %t; it deletes %v and stores the voters %v", ends, d.DeletePod, d.Voters)
		}
	}
}

func TestAVoterThatIsScaledAwayIsNotLeftBackedOffWhileThereIsNoPrimary(t *testing.T) {
	c, o := wellCluster()
	c.Spec.Instances = 2
	lost(&o)
	surplus := &o.Members[2]
	surplus.Wanted, surplus.Pod.BackedOff, surplus.Claim, surplus.View = false, true, ClaimBound, View{}
	if d := Decide(c, o, testNow).DeletePod; d == nil || d.Name != "demo-3" || d.Reason != DeleteBackedOff {
		t.Errorf("it deletes %v", d)
	}
	surplus.Claim = ClaimEphemeral
	if d := Decide(c, o, testNow).DeletePod; d != nil {
		t.Errorf("it deletes %v, and the data with it", d)
	}
}

// TestAPodThatCannotGoDoesNotKeepTheNextSurplusOne, which ran on without a vote and counted in the disruption budget.
func TestAPodThatCannotGoDoesNotKeepTheNextSurplusOne(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(last *Member)
		goesOn bool
	}{
		{"one that is ending is waited for", func(m *Member) { m.Pod.Deleting = true }, false},
		{"not one on a dead node", terminatesForEver, true},
		{"nor one that has ended, and that a finalizer keeps", func(m *Member) { m.Pod.Deleting, m.Pod.State = true, PodEnded }, true},
		{"but one that still votes", func(m *Member) { terminatesForEver(m); m.Voter = true }, false},
	} {
		c, o := wellCluster()
		for n := 4; n <= 5; n++ {
			o.Members = append(o.Members, with(follower(n), func(m *Member) { m.Wanted, m.Voter = false, false }))
		}
		tt.change(&o.Members[4])
		if d := Decide(c, o, testNow).DeletePod; (d != nil) != tt.goesOn || d != nil && d.Name != "demo-4" {
			t.Errorf("%s: it deletes %v", tt.name, d)
		}
	}
}

// TestAPodInBackOffIsKeptWhileItsSuccessorWouldNotStart: the kubelet starts the old one again, and the new one never.
func TestAPodInBackOffIsKeptWhileItsSuccessorWouldNotStart(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(o *Observation)
		want   DeletionReason // empty: no pod is deleted
	}{
		{"the update is stuck", func(o *Observation) { outdated(o, "demo-2") }, ""},
		{"it waits for another cluster, in which an upgrade of the operator fails", func(o *Observation) { o.Members[0].Pod.Upgrade = true }, ""},
		{"another new pod runs, perhaps on the last node with room", func(o *Observation) {
			outdated(o, "demo-2", "demo-3")
			madeInOrder(o, 1, 3, 2)
		}, ""},
		{"the spec was taken back to that of an older pod, which runs", func(o *Observation) {
			outdated(o, "demo-2", "demo-3")
			madeInOrder(o, 3, 1, 2)
		}, DeleteBackedOff},
		{"its successor is the same as itself", func(o *Observation) { outdated(o, "demo-1", "demo-2") }, DeleteBackedOff},
		{"a pod that has ended comes first, since it waits for no configuration", func(o *Observation) { o.Members[2].Pod.State = PodEnded }, DeleteEnded},
	} {
		c, o := wellCluster()
		lost(&o)
		crashLooping(&o.Members[0])
		o.Members[0].Pod.BackedOff = true
		neverStarted(&o.Members[1], "ImagePullBackOff", "")
		tt.change(&o)
		if d := Decide(c, o, testNow).DeletePod; (d == nil) != (tt.want == "") || d != nil && d.Reason != tt.want {
			t.Errorf("%s: it deletes %v", tt.name, d)
		}
	}
}
