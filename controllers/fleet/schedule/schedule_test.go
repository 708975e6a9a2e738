package schedule

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var testNow = time.Unix(1e9, 0)

func numbered(i int) Cluster { return Cluster{Name: strconv.Itoa(i)} }

func TestUpkeepGivesWayToFailoversOfOthers(t *testing.T) {
	var s Scheduler
	one, other := Cluster{Name: "one"}, Cluster{Name: "other"}
	check := func(what string, cluster Cluster, now time.Time, want bool) {
		t.Helper()
		if got := !s.BeginUpkeep(cluster, true, now); got != want {
			t.Errorf("%s: gives way %t, want %t", what, got, want)
		}
	}
	check("nothing is lost", other, testNow, false)
	s.NoteFailover(one, true, testNow)
	check("another cluster's primary is lost", other, testNow, true)
	check("its own primary is lost: what is missing may be what it waits for", one, testNow, false)
	s.NoteFailover(one, true, testNow.Add(FailoverHold))
	check("the other failover does not come to an end", other, testNow.Add(FailoverHold), false)
	s.NoteFailover(one, false, testNow)
	check("the other failover is over", other, testNow, false)
}

// TestAPrimaryThatCrashesAgainAndAgainLetsTheUpkeepOfOthersBeDone: each crash interrupted the
// upkeep of all clusters.
func TestAPrimaryThatCrashesAgainAndAgainLetsTheUpkeepOfOthersBeDone(t *testing.T) {
	var s Scheduler
	one, other := Cluster{Name: "one"}, Cluster{Name: "other"}
	check := func(what string, lost Cluster, now time.Time, want bool) {
		t.Helper()
		got, err := s.RunUpkeep(t.Context(), Cluster{Name: "third"}, func(ctx context.Context) error {
			s.PrimaryLost(lost, now)
			return ctx.Err()
		})
		if got != want || (err != nil) != want {
			t.Errorf("%s: interrupted %t (%v), want %t", what, got, err, want)
		}
	}
	check("a primary is lost", one, testNow, true)
	check("the same cluster's is lost again", one, testNow.Add(time.Second), false)
	check("another cluster's is lost", other, testNow.Add(time.Second), true)
	check("much later", one, testNow.Add(rules[interruption].hold), true)
}

func TestElectionsTakeTurnsInTheOrderInWhichTheyBegan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		const clusters = ElectionsAtOnce + 2
		begun := make(chan int, clusters)
		for i := range clusters {
			go func() {
				s.BeginElection(t.Context(), numbered(i))
				begun <- i
			}()
			synctest.Wait()
		}
		const others = -1
		go func() {
			s.YieldToElections(t.Context())
			begun <- others
		}()
		start := time.Now()
		for i := range clusters {
			synctest.Wait()
			if want := min(ElectionsAtOnce, clusters-i); len(begun) != want {
				t.Fatalf("after %d elections %d are under way; want %d", i, len(begun), want)
			}
			if got := <-begun; got != i {
				t.Fatalf("election %d has the turn of %d", got, i)
			}
			s.EndElection(numbered(i))
		}
		if <-begun != others || time.Since(start) != 0 {
			t.Error("what gives way to elections does not follow the last one at once")
		}
	})
}

func TestElectionsThatHangHoldOthersUpForABoundedTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		start := time.Now()
		for i := range ElectionsAtOnce + 1 {
			s.BeginElection(t.Context(), numbered(i))
		}
		s.YieldToElections(t.Context())
		if waited := time.Since(start); waited != 2*longestStill {
			t.Errorf("an election and a report have waited for %v; want %v each", waited, longestStill)
		}
	})
}

// TestAQueueThatMovesIsNotOverrun: all that were left began at once after 0.6 s, and then ended with the last one.
func TestAQueueThatMovesIsNotOverrun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		const clusters = 20
		var ahead sync.WaitGroup
		for i := range clusters {
			ahead.Go(func() {
				s.BeginElection(t.Context(), numbered(i))
				time.Sleep(longestStill * 2 / 3)
				s.EndElection(numbered(i))
			})
			synctest.Wait()
		}
		start := time.Now()
		s.BeginElection(t.Context(), numbered(clusters))
		if waited := time.Since(start); waited != longestQueued {
			t.Errorf("the last election has waited for %v; want %v", waited, longestQueued)
		}
		ahead.Wait()
	})
}

func TestAFirstReconcileThatHangsDoesNotKeepTheOthersWaiting(t *testing.T) {
	var s Scheduler
	hangs, next, now := Cluster{Name: "hangs"}, Cluster{Name: "next"}, time.Now()
	if !s.BeginIntake(hangs, now) || s.BeginIntake(next, now) {
		t.Fatal("want one at a time")
	}
	if !s.BeginIntake(next, now.Add(intakeHold)) {
		t.Error("the next one still waits")
	}
}

func TestAFailoverIsUrgentForABoundedTime(t *testing.T) {
	var s Scheduler
	s.NoteFailover(numbered(1), true, testNow)
	got := [...]int{s.Priority(numbered(1), testNow), s.Priority(numbered(2), testNow), s.Priority(numbered(1), testNow.Add(FailoverHold))}
	if want := [...]int{Urgent, Routine, Routine}; got != want {
		t.Errorf("priorities of the cluster, another one, and the first much later: %v, want %v", got, want)
	}
}

func TestAForgottenClusterHoldsNobodyUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		gone, next := numbered(1), numbered(2)
		s.BeginIntake(gone, testNow)
		s.BeginUpgrade(gone, Health{Ready: true}, testNow)
		s.NoteHealth(gone, Health{Failing: true})
		s.BeginChange(gone, false)
		s.NoteFailover(gone, true, testNow)
		s.Forget(gone)
		if holder, failing := s.BeginUpgrade(next, Health{}, testNow); holder != next || failing {
			t.Errorf("the upgrade waits for %v, failing: %t", holder, failing)
		}
		if !s.BeginIntake(next, testNow) || !s.BeginUpkeep(next, true, testNow) {
			t.Error("intake or upkeep waits")
		}
		s.Drain(t.Context()) // synctest fails if this blocks
	})
}

func TestAStarvedOperatorDoesUpkeepInTurnsAfterTheFailover(t *testing.T) {
	s := Scheduler{Starved: func() bool { return true }}
	lost, degraded := numbered(0), numbered(4)
	s.NoteFailover(lost, true, testNow)
	now := testNow.Add(2 * FailoverHold) // the failover is slow too
	for i := 1; i <= 4; i++ {
		if s.BeginUpkeep(numbered(i), numbered(i) != degraded, now) {
			t.Fatalf("the upkeep of cluster %d competes with a failover", i)
		}
	}
	expect := func(when string, got []Cluster, want ...Cluster) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Fatalf("%s: %v are woken, want %v", when, got, want)
		}
	}
	expect("during the failover", s.Wake(now))
	s.NoteFailover(lost, false, now)
	expect("after the failover", s.EndReconcile(lost, now), degraded, numbered(1))
	expect("while both slots are reserved", s.Wake(now))
	if s.BeginUpkeep(numbered(3), true, now) || !s.BeginUpkeep(degraded, false, now) {
		t.Fatal("a reserved slot goes to another cluster")
	}
	expect("after one upkeep", s.EndReconcile(degraded, now), numbered(2))
	expect("when the others hang", s.Wake(now.Add(upkeepHold)), numbered(3))
}

func TestAFailoverThatHangsReleasesTheWaitingClusters(t *testing.T) {
	var s Scheduler
	s.NoteFailover(numbered(0), true, testNow)
	s.BeginUpkeep(numbered(1), true, testNow)
	s.DeferUpkeep(numbered(2))
	if got := s.Wake(testNow.Add(FailoverHold)); !slices.Equal(got, []Cluster{numbered(1), numbered(2)}) {
		t.Errorf("%v are woken", got)
	}
}

// A cluster that had failed over stayed Degraded for minutes, because it was already waiting behind a thousand others.
func TestAWaitingClusterGoesFirstWhileItIsUrgent(t *testing.T) {
	s := Scheduler{Starved: func() bool { return true }}
	for i := range 7 {
		s.BeginUpkeep(numbered(i), true, testNow) // the first two run
	}
	for _, ask := range []struct {
		cluster int
		routine bool
	}{{6, false}, {4, false}, {5, false}, {5, true}, {2, true}} {
		s.BeginUpkeep(numbered(ask.cluster), ask.routine, testNow)
	}
	running := numbered(0)
	for _, want := range []int{4, 6, 2, 3, 5} {
		next := s.EndReconcile(running, testNow)
		if len(next) != 1 || next[0] != numbered(want) {
			t.Fatalf("after %v come %v, want %v", running, next, numbered(want))
		}
		running = next[0]
	}
}
