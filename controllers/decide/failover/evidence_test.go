package failover

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func TestOnlyTheAPIServerProvesThatAVoterHasNoNode(t *testing.T) {
	for _, confirms := range []bool{false, true} {
		s := newStage(t)
		s.podHasNoNode = confirms
		s.Cluster.Status.Voters = append(slices.Clone(names), "demo-4", "demo-5")
		for ordinal, name := range map[int]string{4: "demo-4", 5: "demo-5"} {
			pod := decide.Pod{State: decide.PodPending, UID: name}
			s.others, s.contacts[name] = append(s.others, decide.Member{Name: name, Ordinal: ordinal, Voter: true, Pod: pod}), &Contact{}
			s.contacts[name].SetPod(Pod{UID: name}, false, s.now)
		}
		s.losePrimary()
		if step := s.settle(); (step.Why == decide.WhyNoMajority) == confirms {
			t.Errorf("the API server confirms: %t, and the step is %s (%s)", confirms, step.Kind, step.Why)
		}
	}
}

func TestNoOrderToFollowIsSentWhileAnElectionMayBePending(t *testing.T) {
	s := newStage(t)
	s.writeFails = []error{errTimeout}
	s.settle()
	if len(s.Decision.Follow) == 0 {
		t.Fatal("no order is due")
	}
	isFollow := func(r Request) bool { _, ok := r.(instance.FollowRequest); return ok }
	_ = s.Command() // only the orders matter
	if slices.ContainsFunc(s.requests, isFollow) {
		t.Error("an order was sent before the status was written")
	}
	s.settle()
	_ = s.Command()
	if !slices.ContainsFunc(s.requests, isFollow) {
		t.Error("no order was sent afterwards")
	}
}

func TestACeilingRestsOnARequestAndNotOnTheStream(t *testing.T) {
	s := newStage(t)
	s.passes(time.Second)
	s.settle()
	if ceiling := s.contacts["demo-2"].View.Ceiling; ceiling != (decide.Ceiling{}) {
		t.Fatalf("a streamed status, which may be of any age, has given the ceiling %+v", ceiling)
	}
	s.contacts["demo-1"].Answer(s.status("demo-1"), s.now, s.now)
	s.settle()
	if ceiling := s.contacts["demo-2"].View.Ceiling; ceiling.Offset != 900 || !ceiling.AskedAt.Equal(s.now) {
		t.Errorf("the ceiling is %+v", ceiling)
	}
}
