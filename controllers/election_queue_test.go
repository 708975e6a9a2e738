package controllers

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestElectionsTakeTurnsInTheOrderInWhichTheyBegan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q electionQueue
		passes := make([]pass, electionsAtOnce+2)
		begun := make(chan int, len(passes))
		for i := range passes {
			go func() {
				q.enter(t.Context(), &passes[i])
				begun <- i
			}()
			synctest.Wait()
		}
		const others = -1
		go func() {
			q.giveWay(t.Context())
			begun <- others
		}()
		start := time.Now()
		for i := range passes {
			synctest.Wait()
			if want := min(electionsAtOnce, len(passes)-i); len(begun) != want {
				t.Fatalf("after %d elections %d are under way; want %d", i, len(begun), want)
			}
			if got := <-begun; got != i {
				t.Fatalf("election %d has the turn of %d", got, i)
			}
			q.leave(&passes[i])
		}
		if <-begun != others || time.Since(start) != 0 {
			t.Error("what gives way to elections does not follow the last one at once")
		}
	})
}

func TestElectionsThatHangHoldOthersUpForABoundedTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q electionQueue
		start := time.Now()
		for range electionsAtOnce + 1 {
			q.enter(t.Context(), &pass{})
		}
		q.giveWay(t.Context())
		if waited := time.Since(start); waited != 2*longestStill {
			t.Errorf("an election and a report have waited for %v; want %v each", waited, longestStill)
		}
	})
}

// TestAQueueThatMovesIsNotOverrun: all that were left began at once after 0.6 s, and then ended with the last one.
func TestAQueueThatMovesIsNotOverrun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q electionQueue
		passes := make([]pass, 20)
		var ahead sync.WaitGroup
		for i := range passes {
			ahead.Go(func() {
				q.enter(t.Context(), &passes[i])
				time.Sleep(longestStill * 2 / 3)
				q.leave(&passes[i])
			})
			synctest.Wait()
		}
		start := time.Now()
		q.enter(t.Context(), &pass{})
		if waited := time.Since(start); waited != longestQueued {
			t.Errorf("the last election has waited for %v; want %v", waited, longestQueued)
		}
		ahead.Wait()
	})
}

// clusters names those whose elections are in the queue.
func (q *electionQueue) clusters() (names []string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, p := range q.queued {
		names = append(names, p.key.Name)
	}
	return names
}

// watchQueue starts another operator, and returns its queue and the clusters that were in it at any write.
func (s *scene) watchQueue() (*electionQueue, *sync.Map) {
	var queue atomic.Pointer[electionQueue]
	var seen sync.Map
	s.operator.stop()
	s.operator = s.startOperator(func(string) error {
		if q := queue.Load(); q != nil {
			for _, name := range q.clusters() {
				seen.Store(name, true)
			}
		}
		return nil
	})
	queue.Store(&s.operator.reconciler.elections)
	return queue.Load(), &seen
}

func TestFailoversGoThroughTheQueueAndASwitchoverDoesNot(t *testing.T) {
	s := newSceneInMemory(t)
	queue, seen := s.watchQueue()
	await := func(name string, epoch int64, ready int32) {
		s.eventually(name+" has a primary that its replicas follow", func() (bool, string) {
			c := s.get(name)
			return c.Status.Epoch == epoch && c.Status.Failover == nil && c.Status.ReadyInstances == ready, describe(c)
		})
	}
	failing := []string{"a", "b", "c"}
	for _, name := range append(failing, "demo") {
		s.create(name, v1alpha1.LockstepClusterSpec{})
		await(name, 1, 3)
	}
	for range electionsAtOnce { // these hang, so every other election has to wait
		queue.enter(t.Context(), &pass{})
	}
	s.requestSwitchover("demo-3")
	await("demo", 2, 3)
	if _, queued := seen.Load("demo"); queued {
		t.Error("the switchover was queued")
	}
	for _, name := range failing {
		s.kill(s.get(name).Status.Primary)
	}
	for _, name := range failing {
		await(name, 2, 2)
		if _, queued := seen.Load(name); !queued {
			t.Errorf("the failover of %s was not queued", name)
		}
	}
	if left := queue.clusters(); len(left) != electionsAtOnce {
		t.Errorf("%q are left in the queue", left)
	}
}
