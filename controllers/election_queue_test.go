package controllers

import (
	"testing"
	"testing/synctest"
	"time"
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
		if waited := time.Since(start); waited != 2*longestQueued {
			t.Errorf("an election and a report have waited for %v; want %v each", waited, longestQueued)
		}
	})
}
