package reactor

import (
	"sync"
	"testing"
)

func TestWhatManyGoroutinesPostRunsOnceAndInTheOrderOfEach(t *testing.T) {
	const posters, each = 8, 1000
	r := newReactor(t)
	var next [posters]int // of the reactor: the race detector finds out if it is not
	ran := 0
	var posting sync.WaitGroup
	for p := range posters {
		posting.Go(func() {
			for i := range each {
				r.Post(func() {
					if next[p] != i {
						t.Errorf("%d of poster %d ran, want %d", i, p, next[p])
					}
					next[p] = i + 1
					ran++
				})
			}
		})
	}
	for ran < posters*each {
		turn(r)
	}
	posting.Wait()
	if n := look(r); n != 0 || ran != posters*each {
		t.Errorf("%d events are left, and %d functions ran, want %d", n, ran, posters*each)
	}
}

func TestAPostedFunctionThatPostsWaitsForTheNextTurn(t *testing.T) {
	r := newReactor(t)
	runs := 0
	var again func()
	again = func() { runs++; r.Post(again) }
	r.Post(again)
	if turn(r); runs != 1 {
		t.Errorf("ran %d times in one turn", runs)
	}
	if turn(r); runs != 2 {
		t.Errorf("ran %d times in two turns", runs)
	}
}

// The sender must then close the socket that it wanted to hand to the reactor.
func TestPostSaysThatTheReactorHasEnded(t *testing.T) {
	clock := NewClock()
	r, err := New(&clock)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Post(func() {}) {
		t.Error("a reactor that runs takes nothing")
	}
	r.Close()
	if r.Post(func() {}) {
		t.Error("a reactor that was closed takes something")
	}
}
