package consistency

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestAClusterIsCheckedSoonAfterItsStartAndThenDaily(t *testing.T) {
	s := newStory(t, 3)
	s.says(unknown, v1alpha1.ReasonNotChecked, "kubectl lockstep verify -n shop demo")
	if waited := s.awaitCheck(); waited < 5*time.Minute || waited > 10*time.Minute {
		t.Errorf("the first check came after %v", waited)
	}
	s.compare("aaa")
	s.says(yes, v1alpha1.ReasonSameData, "demo-1, demo-2, demo-3 had the same data (7 keys) in the check of 2026-03-01T12:0")
	s.says(yes, v1alpha1.ReasonSameData, "at offset 900")
	s.awaitCheck()
	began := s.now
	s.compare("aaa")
	if s.after(23 * time.Hour); s.Store != nil || s.Start != nil {
		t.Errorf("between two checks the operator wants %+v", s.Decision)
	}
	if s.awaitCheck(); s.now.Sub(began) != 24*time.Hour {
		t.Errorf("two checks were %v apart", s.now.Sub(began))
	}
}

func TestTheChecksOfAFleetAreSpreadOverTheDay(t *testing.T) {
	var byHour [24]int
	for n := range 2400 {
		s := newStory(t, 3)
		s.Name = fmt.Sprint("cache-", n)
		byHour[newSituation(s.Cluster, s.now).nextRegularTime().Hour()]++
	}
	for hour, n := range byHour {
		if n < 50 || n > 150 {
			t.Errorf("%d of 2400 checks are at %d o'clock", n, hour)
		}
	}
}

func TestAnUpdateIsCheckedOnceItIsDone(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.compare("aaa")
	s.Image, s.at(3).HeardSince = "", s.now
	s.after(30 * time.Minute)
	s.startsNothing()
	s.Image, s.at(1).HeardSince = "lockstep:2", s.now
	if waited := s.awaitCheck(); waited > 10*time.Minute {
		t.Errorf("the check came %v after the update", waited)
	}
}

func TestANewInstanceIsNotVouchedForUntilItWasCompared(t *testing.T) {
	s := newStory(t, 2)
	s.ask()
	s.compare("aa")
	s.join()
	s.says(unknown, v1alpha1.ReasonNotAllCompared, "demo-3: it has joined since")
	if waited := s.awaitCheck(); waited > 10*time.Minute {
		t.Errorf("the check came after %v", waited)
	}
}

func TestAMissingInstanceDoesNotKeepTheOthersFromBeingChecked(t *testing.T) {
	s := newStory(t, 3)
	s.lose(3)
	s.awaitCheck()
	s.compare("aa-")
	s.says(unknown, v1alpha1.ReasonNotAllCompared, "demo-3: it was unreachable")
	if waited := s.awaitCheck(); waited < 20*time.Hour {
		t.Errorf("the check was repeated after %v, although it could do no better", waited)
	}
}

func TestChecksThatAreGivenUpBackOff(t *testing.T) {
	s := newStory(t, 3)
	s.awaitCheck()
	s.compare("aaa")
	s.awaitCheck()
	var pauses []time.Duration
	for range 14 {
		s.compare("!!!")
		s.says(unknown, v1alpha1.ReasonCheckGivenUp, "demo-1: a snapshot had to go first")
		pauses = append(pauses, s.awaitCheck())
	}
	if pauses[0] > 10*time.Second || pauses[3] != 80*time.Second || pauses[13] != 6*time.Hour {
		t.Errorf("the pauses are %v", pauses)
	}
	s.compare("a!!")
	s.says(unknown, v1alpha1.ReasonCheckGivenUp, "demo-2: it aborted")
	s.awaitCheck()
	s.compare("aaa")
	s.says(yes, v1alpha1.ReasonSameData, "")
}

func TestAnOldResultVouchesForNothing(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.compare("aaa")
	s.now = s.now.Add(50 * time.Hour)
	s.says(unknown, v1alpha1.ReasonCheckOverdue, "at offset 900")
}

func TestARequestIsAnsweredAlsoWhenChecksAreOff(t *testing.T) {
	s := newStory(t, 3)
	s.Spec.ConsistencyChecks.Disabled = true
	if s.after(100 * time.Hour); s.Decision != (Decision{}) {
		t.Fatalf("the operator wants %+v", s.Decision)
	}
	s.ask()
	s.answers(v1alpha1.RequestChecking, "")
	s.compare("aaa")
	s.answers(v1alpha1.RequestDone, "")
	s.says(unknown, v1alpha1.ReasonChecksDisabled, "at offset 900")
}

func TestACheckThatRunsAlreadyDoesNotAnswerARequest(t *testing.T) {
	s := newStory(t, 3)
	s.awaitCheck()
	s.ask()
	s.compare("aaa")
	s.answers(v1alpha1.RequestChecking, "")
	s.compare("aaa")
	s.answers(v1alpha1.RequestDone, "")
}

func TestWhatARequestWaitsForAndWhyItFails(t *testing.T) {
	const waits, fails = v1alpha1.RequestWaiting, v1alpha1.RequestFailed
	for name, tt := range map[string]struct {
		change       func(*story)
		phase        v1alpha1.CheckRequestPhase
		says, reason string
	}{
		"a full resync": {func(s *story) { s.at(3).Status.Upstream = &instance.Upstream{State: instance.LinkSyncing} }, waits, "full resync of demo-3", v1alpha1.ReasonNotChecked},
		"a move": {func(s *story) {
			s.at(1).Status.Shard = &instance.ShardState{Transfer: &instance.Transfer{State: instance.TransferCopying}}
		}, waits, "move of slots", v1alpha1.ReasonNotChecked},
		"replicas that connect": {func(s *story) { s.at(2).Serving, s.at(3).Serving = false, false }, waits, "connect", v1alpha1.ReasonNotChecked},
		"lost replicas":         {func(s *story) { s.lose(2); s.lose(3) }, fails, "no replica is reachable", v1alpha1.ReasonNotChecked},
		"one instance":          {func(s *story) { s.Members = s.Members[:1] }, fails, "one instance", v1alpha1.ReasonSingleInstance},
		"an origin":             {func(s *story) { s.Origin = "east:6379" }, fails, "replicates from east:6379", v1alpha1.ReasonNoChecksFromOrigin},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t, 3)
			tt.change(s)
			s.after(48 * time.Hour)
			s.startsNothing()
			s.ask()
			s.startsNothing()
			s.answers(tt.phase, tt.says)
			s.says(unknown, tt.reason, "")
		})
	}
}

func TestNothingIsDecidedDuringAFailoverAndItsCheckIsGivenUp(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.Steady = false
	if s.after(time.Second); s.Decision != (Decision{}) {
		t.Fatalf("the operator wants %+v", s.Decision)
	}
	s.Steady = true
	s.failOver("demo-2")
	s.after(time.Second)
	s.answers(v1alpha1.RequestFailed, "the primary has changed")
}

func TestACheckWaitsForAReplicaThatLagsButNotForEver(t *testing.T) {
	s := newStory(t, 3)
	s.at(3).Status.Offset = new(int64(900))
	s.ask()
	s.compare("aa-")
	s.answers(v1alpha1.RequestChecking, "")
	s.after(checkTimeout)
	s.answers(v1alpha1.RequestDone, "")
	s.says(unknown, v1alpha1.ReasonNotAllCompared, "demo-3")
}

func TestProgressIsStoredInTenthsAndOnlyForARequest(t *testing.T) {
	for _, asked := range []bool{false, true} {
		s := newStory(t, 3)
		if asked {
			s.ask()
		} else {
			s.awaitCheck()
		}
		id, writes := s.Start.ID, 0
		for keys := range int64(1000) {
			s.at(1).Status.Check.Running = &instance.CheckProgress{ID: id, Keys: keys, TotalKeys: 1000}
			if s.after(time.Second); s.Store != nil {
				writes++
			}
		}
		if want := map[bool]int{true: 9}[asked]; writes != want {
			t.Errorf("asked: %v; %d writes of the status, want %d", asked, writes, want)
		}
	}
}
