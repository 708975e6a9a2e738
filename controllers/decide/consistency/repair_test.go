package consistency

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestAnOddReplicaIsConfirmedExcludedRepairedAndProved(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.compare("aab")
	s.says(unknown, v1alpha1.ReasonDifferenceUnconfirmed, "demo-3")
	s.has("", "")
	if !slices.Equal(s.Start.Find, []string{"00000000000000aa"}) || s.Start.Validate() != nil {
		t.Fatalf("the second check is %+v", s.Start)
	}
	s.compare("aab")
	s.answers(v1alpha1.RequestDone, "")
	s.has("demo-3", "")
	if stored, _ := json.Marshal(s.Status); strings.Contains(string(stored), "00000000000000aa") {
		t.Errorf("the status has the ID of a key: %s", stored)
	}
	s.after(drainTime)
	s.has("demo-3", "demo-3")
	s.says(no, v1alpha1.ReasonRepairing, "demo-3")
	s.ask()
	s.answers(v1alpha1.RequestWaiting, "the repair of demo-3")

	s.at(3).Status.Log = nil
	s.repairs(3)
	s.has("demo-3", "demo-3") // its disk still has the old data
	s.at(3).Status.Log = &instance.Log{}
	s.after(time.Second)
	s.has("", "")
	s.says(unknown, v1alpha1.ReasonRepaired, "demo-3")
	s.compare("aaa")
	s.says(yes, v1alpha1.ReasonSameData, "")
}

func TestADifferenceThatIsNotConfirmedChangesNothing(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.compare("aab")
	s.compare("aaa")
	s.has("", "")
	s.says(yes, v1alpha1.ReasonSameData, "")
}

func TestAReplicaThatKeepsForgettingItsDifferenceIsNotCheckedWithoutAPause(t *testing.T) {
	s := newStory(t, 3)
	s.ask()
	s.compare("aab")
	s.at(3).Status.Check.Differences = 0
	s.compare("aab")
	s.startsNothing()
	s.answers(v1alpha1.RequestDone, "")
}

func TestWithoutThePrimaryInAMajorityNothingIsReplaced(t *testing.T) {
	for data, want := range map[string][2]string{
		"ab":    {v1alpha1.ReasonNoMajorityAgrees, "kubectl lockstep resync -n shop demo demo-2"},
		"abb":   {v1alpha1.ReasonPrimaryDiffers, "kubectl lockstep switchover -n shop demo demo-2"},
		"abc":   {v1alpha1.ReasonNoMajorityAgrees, "demo-2, demo-3"},
		"ab-":   {v1alpha1.ReasonNoMajorityAgrees, "demo-2"},
		"aabb":  {v1alpha1.ReasonNoMajorityAgrees, "demo-3, demo-4"},
		"aab--": {v1alpha1.ReasonNoMajorityAgrees, "demo-3"},
		"acbbb": {v1alpha1.ReasonPrimaryDiffers, "kubectl lockstep switchover -n shop demo demo-3"},
	} {
		t.Run(data, func(t *testing.T) {
			s := newStory(t, len(data))
			s.confirmed(data)
			s.after(drainTime)
			s.has("", "")
			s.startsNothing()
			s.says(no, want[0], want[1])
		})
	}
}

func TestAnExcludedReplicaIsTheFirstToResyncAndNoTargetOfASwitchover(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	s.confirmed("acb")
	s.after(drainTime)
	s.has("demo-3", "")
	s.says(no, v1alpha1.ReasonNoMajorityAgrees, "resync -n shop demo demo-3. If demo-2 is right: kubectl lockstep switchover -n shop demo demo-2, and then resync demo-1")
}

func TestAfterASwitchoverTheWrongPrimaryIsRepaired(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("abb")
	s.switchOver("demo-2")
	s.compare("abb")
	s.compare("abb")
	s.after(drainTime)
	s.has("demo-1", "demo-1")
}

func TestADifferenceStandsUntilThatInstanceIsComparedAgain(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("abc")
	s.ask()
	s.compare("!!!")
	s.says(no, v1alpha1.ReasonNoMajorityAgrees, "demo-2, demo-3")
	s.lose(3)
	s.ask()
	s.compare("aa-")
	s.has("", "")
	s.says(no, v1alpha1.ReasonNoMajorityAgrees, "demo-3")
}

func TestReplicasAreRepairedOneAtATime(t *testing.T) {
	s := newStory(t, 5)
	s.confirmed("aaabc")
	s.after(drainTime)
	s.after(drainTime)
	s.has("demo-4, demo-5", "demo-4")
	s.repairs(4)
	s.has("demo-5", "demo-5")
}

func TestAnExclusionOutlastsRestartsAndFailoversAndNeedsANewCheck(t *testing.T) {
	for name, happens := range map[string]func(*story){
		"the replica restarts": func(s *story) { s.at(3).Status.Check = &instance.CheckState{} },
		"a failover":           func(s *story) { s.failOver("demo-2") },
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t, 3)
			s.Spec.ConsistencyChecks.Disabled = true
			s.confirmed("aab")
			s.after(drainTime)
			happens(s)
			s.after(time.Second)
			s.has("demo-3", "")
			s.says(no, v1alpha1.ReasonReplicaDiffers, "is waiting for a check")
			s.compare("aab")
			s.compare("aab")
			s.after(drainTime)
			s.has("demo-3", "demo-3")
		})
	}
}

func TestWhatEndsAnExclusion(t *testing.T) {
	for name, happens := range map[string]func(*story){
		"it agrees again":      func(s *story) { s.ask(); s.compare("aaa") },
		"a majority joins it":  func(s *story) { s.ask(); s.compare("abb") },
		"it has a new volume":  func(s *story) { s.replaceVolume(3) },
		"a person promotes it": func(s *story) { s.failOver("demo-3") },
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t, 3)
			s.confirmed("aab")
			s.has("demo-3", "")
			happens(s)
			s.after(0)
			s.has("", "")
		})
	}
}

func TestAVolumeThatComesBackAfterAScaleDownIsStillExcluded(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	s.Members = s.Members[:2]
	s.after(time.Minute)
	s.says(yes, v1alpha1.ReasonSameData, "demo-1, demo-2 had")
	s.join()
	s.after(time.Minute)
	s.has("demo-3", "")
}

func TestARepairNeverStopsWrites(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*story)
		says   string
	}{
		"each write needs both replicas": {func(s *story) { s.Status.SyncReplicas = 2 }, "minSyncReplicas"},
		"the other replica is lost":      {func(s *story) { s.Status.SyncReplicas = 1; s.lose(2) }, "minSyncReplicas"},
		"the other replica lags": {func(s *story) {
			s.Status.SyncReplicas, s.at(1).Status.Offset = 1, new(int64(2*maxLagBytes))
		}, "minSyncReplicas"},
		"the lease needs it":    {func(s *story) { s.lose(2) }, "lease"},
		"the cluster is paused": {func(s *story) { s.Spec.Paused = true }, "spec.paused"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t, 3)
			s.confirmed("aab")
			tt.change(s)
			s.after(time.Minute)
			s.has("demo-3", "")
			s.says(no, v1alpha1.ReasonReplicaDiffers, tt.says)
		})
	}
}

func TestARepairIsCalledOffWhenWritesComeToNeedTheReplicaAndIsNotTriedForEver(t *testing.T) {
	s := newStory(t, 3)
	s.Status.SyncReplicas = 1
	s.confirmed("aab")
	for range maxResyncAttempts {
		s.after(drainTime)
		s.has("demo-3", "demo-3")
		s.at(2).Serving = false
		s.after(time.Second)
		s.has("demo-3", "")
		s.at(2).Serving = true
	}
	s.after(drainTime)
	s.has("demo-3", "")
	s.says(no, v1alpha1.ReasonRepairNeedsPerson, "3 full resyncs")
}

func TestARepairIsCalledOffWhenThePrimaryRefusesWrites(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	s.after(drainTime)
	s.has("demo-3", "demo-3")
	s.at(1).Status.Sync = &instance.Sync{Stuck: true}
	s.after(time.Second)
	s.has("demo-3", "")
}

func TestAReplicaThatDiffersAgainIsLeftToAPerson(t *testing.T) {
	s := newStory(t, 3)
	s.confirmed("aab")
	s.after(drainTime)
	s.repairs(3)
	s.compare("aac")
	s.compare("aac")
	s.after(time.Minute)
	s.has("demo-3", "")
	s.startsNothing()
	s.says(no, v1alpha1.ReasonRepairNeedsPerson, "kubectl lockstep resync -n shop demo demo-3")
}

func TestAStandbyGoesByTheChecksOfItsSource(t *testing.T) {
	for data, want := range map[string]struct{ reason, says, resyncing string }{
		"aab": {v1alpha1.ReasonRepairing, "demo-3", "demo-3"},
		"baa": {v1alpha1.ReasonDiffersFromSource, "kubectl lockstep switchover -n shop demo demo-2", ""},
		"bbb": {v1alpha1.ReasonDiffersFromSource, "create it again", ""},
		"bbc": {v1alpha1.ReasonDiffersFromSource, "create it again", ""},
	} {
		t.Run(data, func(t *testing.T) {
			s := newStory(t, 3)
			s.Origin = "east:6379"
			s.compareWith("0000000000000001", 'a', "aaa")
			s.says(yes, v1alpha1.ReasonSameData, "the same data as east:6379")
			s.compareWith("0000000000000002", 'a', "!!!")
			if s.after(time.Second); s.Store != nil {
				t.Fatal("a check is recorded twice")
			}
			s.compareWith("0000000000000003", 'a', data)
			s.says(unknown, v1alpha1.ReasonDifferenceUnconfirmed, "the next check of east:6379")
			s.startsNothing()
			s.compareWith("0000000000000004", 'a', data)
			s.after(drainTime)
			s.has(want.resyncing, want.resyncing)
			s.says(no, want.reason, want.says)
		})
	}
}

// The order is built from the stored status, before Decide has had a chance to call the repair off.
func TestNoRepairIsOrderedAfterAFailoverOrDuringADispute(t *testing.T) {
	for name, event := range map[string]func(*story){
		"a failover": func(s *story) { s.failOver("demo-2") },
		"a dispute":  func(s *story) { s.Status.Consistency.Dispute = &v1alpha1.Dispute{} },
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t, 3)
			s.confirmed("aab")
			s.after(drainTime)
			s.has("demo-3", "demo-3")
			event(s)
			s.has("demo-3", "")
		})
	}
}
