package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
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

// TestAnInstanceThatHasToRunIsRepairedAlthoughTheSpecDoesNotAskForIt: it got its pod from a spec with a mistake, kept
// it after the correction, and the cluster waited for it for ever.
func TestAnInstanceThatHasToRunIsRepairedAlthoughTheSpecDoesNotAskForIt(t *testing.T) {
	noImage := func(m *Member) { neverStarted(m, "ImagePullBackOff", "") }
	leftBehind := func(c *v1alpha1.LockstepCluster, o *Observation) {
		c.Status = v1alpha1.LockstepClusterStatus{}
		for i := range o.Members {
			o.Members[i].Voter = false
		}
	}
	noPrimary := func(_ *v1alpha1.LockstepCluster, o *Observation) { lost(o) }
	for _, tt := range []struct {
		name     string
		cluster  func(*v1alpha1.LockstepCluster, *Observation)
		third    func(*Member)
		replaced bool
	}{
		{"an earlier cluster has left its volume, and its image is wrong", leftBehind, noImage, true},
		{"or its configuration", leftBehind, crashLooping, true},
		{"or the operator cannot reach it", leftBehind, func(m *Member) { m.View = View{} }, true},
		{"an election waits for it, and its image is wrong", noPrimary, noImage, true},
		{"or its configuration", noPrimary, crashLooping, true},
		{"not if its data would go with its pod, although the spec asks for one instance", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Instances, o.Members[1].Wanted = 1, false
			lost(o)
		}, func(m *Member) { crashLooping(m); m.Claim = ClaimEphemeral }, false},
		{"not while it runs", noPrimary, func(*Member) {}, false},
		{"writes wait for it", func(_ *v1alpha1.LockstepCluster, o *Observation) { silent(&o.Members[1], time.Minute) }, crashLooping, true},
		{"not if it is about to leave anyway", func(*v1alpha1.LockstepCluster, *Observation) {}, crashLooping, false},
	} {
		c, o := quorumCluster()
		c.Spec.Instances, o.Members[2].Wanted, o.Members[2].Claim = 2, false, ClaimBound
		outdated(&o, "demo-1", "demo-2")
		tt.cluster(c, &o)
		tt.third(&o.Members[2])
		if d := newUpkeep(c, o, testNow).podToDelete(); (d != nil) != tt.replaced || d != nil && d.Name != "demo-3" {
			t.Errorf("%s: it deletes %v", tt.name, d)
		}
	}
}

// TestStalledNamesEachPodThatIsKeptForItsDeletedClaim: an election waited for a leaving voter that was not repaired, and
// nothing said why. Before the first primary, a pod with a restored volume was replaced all the same.
func TestStalledNamesEachPodThatIsKeptForItsDeletedClaim(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.LockstepCluster, *Observation){
		"an election waits for a voter that is to leave": func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Instances, o.Members[2].Wanted = 2, false
			lost(o)
		},
		"there has been no primary yet": func(c *v1alpha1.LockstepCluster, _ *Observation) { c.Status = v1alpha1.LockstepClusterStatus{} },
	} {
		c, o := quorumCluster()
		outdated(&o, "demo-1", "demo-2")
		change(c, &o)
		crashLooping(&o.Members[2])
		o.Members[2].Claim = ClaimDeleted
		rp := newReport(c, o, testNow)
		if d := rp.upkeep.podToDelete(); d != nil {
			t.Errorf("%s: it deletes %v", name, d)
		}
		if said := rp.verdict(Decision{}, nil).Message; !strings.Contains(said, "demo-3-data was deleted") {
			t.Errorf("%s: Stalled says: %s", name, said)
		}
	}
}
