package reactor

import (
	"slices"
	"testing"
	"time"
)

func TestTimersRunInTheirOrderAndStoppedOnesNot(t *testing.T) {
	r := newReactor(t)
	var ran []string
	note := func(name string) func() { return func() { ran = append(ran, name) } }
	r.After(3*time.Millisecond, note("third"))
	r.After(time.Millisecond, note("first"))
	stopped := r.After(2*time.Millisecond, note("stopped"))
	r.After(2*time.Millisecond, note("second"))
	r.After(time.Hour, note("later"))
	stopped.Stop()
	stopped.Stop()
	for len(ran) < 3 {
		turn(r)
	}
	if want := []string{"first", "second", "third"}; !slices.Equal(ran, want) {
		t.Errorf("ran %q, want %q", ran, want)
	}
	if wait := r.untilTimer(); wait < 50*time.Minute || wait > time.Hour {
		t.Errorf("the next one is in %v", wait)
	}
}

// Also when the caller has set the clock meanwhile, because something took long.
func TestATimerForNowWaitsForTheNextTurn(t *testing.T) {
	r := newReactor(t)
	runs := 0
	var again func()
	again = func() { runs++; r.After(0, again); r.clock.Update() }
	r.After(0, again)
	if turn(r); runs != 1 {
		t.Errorf("ran %d times in one turn", runs)
	}
}

func TestWhatIsDonePeriodicallyFallsTogether(t *testing.T) {
	r := newReactor(t)
	fast := r.Next(time.Hour, func() {})
	slow := r.Next(2*time.Hour, func() {})
	if fast.at != time.Hour || slow.at != 2*time.Hour {
		t.Errorf("an hour's timer is due at %v, that of two hours at %v", fast.at, slow.at)
	}
}

func TestAPeriodicTimerCanStopItself(t *testing.T) {
	r := newReactor(t)
	runs := 0
	var stop func()
	stop = r.Every(time.Millisecond, func() {
		if runs++; runs == 3 {
			stop()
		}
	})
	for runs < 3 {
		turn(r)
	}
	if wait := r.untilTimer(); wait != -1 {
		t.Errorf("stopped, it runs again in %v", wait)
	}
}
