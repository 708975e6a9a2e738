package consistency

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func (s *story) hasNoFindings() {
	s.t.Helper()
	s.after(time.Second)
	for _, m := range s.Members {
		if finding := m.copyState().Finding; finding.Verdict != "" {
			s.t.Fatalf("the volume of %s still records %+v", m.Name, finding)
		}
	}
	if state := s.Status.Consistency; state.Dispute != nil || len(state.Cleared) > 0 {
		s.t.Fatalf("the status still has %+v", state)
	}
}

func TestACopyOfADisputedPrimaryOutvotesNobody(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("abb")
	s.asks(v1alpha1.ReasonPrimaryDiffers, "switchover -n shop demo demo-2")
	s.replaceVolume(3)
	s.compare("aba")
	s.after(time.Minute)
	s.has("", "")
	s.asks(v1alpha1.ReasonNoMajorityAgrees, "does not count: demo-3")

	t.Log("naming the primary does not make its copy a witness")
	s.switchOver("demo-1")
	s.asks("", "")
	s.compare("aba")
	s.after(time.Minute)
	s.has("", "")
	s.asks(v1alpha1.ReasonNoMajorityAgrees, "resync -n shop demo demo-2")

	s.replaceVolume(2)
	s.compare("aaa")
	s.says(yes, v1alpha1.ReasonSameData, "")
	s.hasNoFindings()
}

func TestACopyIsAWitnessOnlyAfterAllHaveAgreed(t *testing.T) {
	for _, test := range []struct{ between, excluded string }{{"", ""}, {"aa-", ""}, {"aaa", "demo-3"}} {
		s := newStory(t, 3)
		s.replaceVolume(2)
		if test.between != "" {
			s.ask()
			s.compare(test.between)
		}
		s.confirmed("aab")
		s.has(test.excluded, "")
	}
}

func TestAMajorityThatFormsByItselfAnswersNoQuestion(t *testing.T) {
	for name, happens := range map[string]func(*story){
		"a failover to the other side": func(s *story) {
			s.confirmed("abb")
			s.failOver("demo-2")
			s.after(0)
			s.compare("abb")
			s.compare("abb")
		},
		"the missing replica returns": func(s *story) {
			s.confirmed("ba-")
			s.failOver("demo-2")
			s.after(time.Minute)
			s.compare("baa")
			s.compare("baa")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t, 3)
			happens(s)
			s.after(time.Minute)
			s.has("", "")
			s.startsNothing()
			s.asks(v1alpha1.ReasonDisputeOpen, "then repairs the others: kubectl lockstep switchover -n shop demo demo-2")
			s.switchOver("demo-2")
			s.compare("abb")
			s.after(drainTime)
			s.has("demo-1", "demo-1")
			s.repairs(1)
			s.compare("bbb")
			s.hasNoFindings()
		})
	}
}

func TestAnAnswerIsOnlyForThePrimaryThatItNamed(t *testing.T) {
	s := newStory(t, 5)
	s.confirmed("aabbb")
	s.switchOver("demo-1")
	s.failOver("demo-3")
	s.after(time.Second)
	s.after(time.Minute)
	s.compare("aabbb")
	s.compare("aabbb")
	s.after(drainTime)
	s.has("", "")
	s.asks(v1alpha1.ReasonDisputeOpen, "demo-1, demo-2 differed from the primary")
}

func TestFindingsOutlastTheStatus(t *testing.T) {
	for name, loseStatus := range map[string]func(s *story, early *v1alpha1.ConsistencyStatus){
		"the cluster is created again": func(s *story, _ *v1alpha1.ConsistencyStatus) { s.createAgain("demo-1") },
		"etcd is restored": func(s *story, early *v1alpha1.ConsistencyStatus) {
			s.Status.Consistency = early
			delete(s.Annotations, v1alpha1.AnnotationVerify)
			s.after(0)
		},
	} {
		for data, want := range map[string]string{"aab": "demo-3", "abb": ""} {
			t.Run(name+"/"+data, func(t *testing.T) {
				s := newStory(t, 3)
				s.ask()
				s.compare("aaa")
				early := s.Status.Consistency.DeepCopy()
				s.confirmed(data)
				loseStatus(s, early)
				s.has(want, "")
				if got := Condition(s.Cluster, s.now); got.Status != no || Disputed(s.Cluster) != (want == "") {
					t.Errorf("the condition is %+v", got)
				}
			})
		}
	}
}

func TestAnExclusionFromAnEarlierClusterIsRepaired(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	s.createAgain("demo-2")
	s.asks("", "")
	s.compare("aab")
	s.compare("aab")
	s.after(drainTime)
	s.has("demo-3", "demo-3")
	s.repairs(3)
	s.compare("aaa")
	s.hasNoFindings()
}

func TestAFindingIsClearedOnAVolumeThatWasAway(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	away := s.at(3).Status
	finding := away.Copy.Finding
	s.after(drainTime)
	s.repairs(3)
	away.Copy.Finding = finding // the order to drop it was lost
	if Excludes(s.Status.Consistency, away.InstanceID, away) {
		t.Error("a finding that has ended still counts")
	}
	s.compare("aaa")
	s.hasNoFindings()
}

func TestAPartyThatWasScaledAwayOpensTheDisputeAgain(t *testing.T) {
	s := newStory(t, 2)
	s.confirmed("ab")
	both := s.Members
	s.Members = both[:1]
	s.after(time.Second)
	s.asks("", "")
	s.Members = both
	s.after(time.Second)
	if !Disputed(s.Cluster) {
		t.Error("the dispute is forgotten")
	}
}

func TestADifferenceThatAnEarlierReleaseHasReportedIsADispute(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("abb")
	s.Status.Consistency.Dispute = nil
	for _, m := range s.Members {
		m.Status.Copy = nil
	}
	s.asks(v1alpha1.ReasonPrimaryDiffers, "demo-2, demo-3 agreed")
}

func TestARepairThatCouldNotBeUndoneWaitsForAPerson(t *testing.T) {
	for remedy, change := range map[string]func(*instance.Status){
		"Raise spec.storage.size": func(st *instance.Status) { st.Copy.LacksSpace = true },
	} {
		s := newStory(t, 3)
		s.confirmed("aab")
		able := *s.at(3).Status.Copy
		change(s.at(3).Status)
		s.after(time.Minute)
		s.has("demo-3", "")
		s.asks(v1alpha1.ReasonReplicaDiffers, remedy)
		s.at(3).Status.Copy = &able
		s.after(time.Second)
		s.has("demo-3", "demo-3")
		s.asks("", "")
	}
}

func TestAReplicaThatCannotSetItsDataAsideIsNotOrderedToForEver(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	s.at(3).Status.Copy.SetAsideError = "the disk fails"
	for range 2 * maxResyncAttempts {
		s.after(drainTime)
	}
	s.has("demo-3", "")
	s.asks(v1alpha1.ReasonRepairNeedsPerson, "resync -n shop demo demo-3")
}

func TestOnlyAMoveThatNobodyHasAskedForWarns(t *testing.T) {
	s := newStory(t, 3)
	move := &v1alpha1.FailoverReport{From: "demo-1", To: "demo-2"}
	if warning := DisputedMove(s.LockstepCluster, move); warning != "" {
		t.Errorf("without a dispute: %s", warning)
	}
	s.confirmed("abb")
	if warning := DisputedMove(s.LockstepCluster, move); !strings.Contains(warning, "different values") {
		t.Errorf("in a dispute: %q", warning)
	}
	s.Annotations[v1alpha1.AnnotationSwitchover] = "demo-2"
	if warning := DisputedMove(s.LockstepCluster, move); warning != "" {
		t.Errorf("as the answer: %s", warning)
	}
}

func TestADisputeThatOnlyAnExcludedReplicaKeepsOpenHasAWayOut(t *testing.T) {
	s := newStory(t, 3)
	s.Spec.Paused = true // holds the repair up
	s.confirmed("aab")
	s.confirmed("acb")
	s.replaceVolume(2)
	s.compare("aab")
	s.asks(v1alpha1.ReasonRepairNeedsPerson, "resync -n shop demo demo-3")
	s.replaceVolume(3)
	s.compare("aaa")
	s.hasNoFindings()
}
