package idle

import (
	"testing"
	"time"
)

type fakeTimer struct {
	at time.Duration
	fn func()
}

func (t *fakeTimer) Stop() { t.fn = func() {} }

func TestJobsSlowDownWhileNobodyUsesTheServer(t *testing.T) {
	const period, sleep = 100 * time.Millisecond, 500 * time.Millisecond
	var now time.Duration
	var timers []*fakeTimer
	p := Pacer{Next: func(d time.Duration, fn func()) Timer {
		timers = append(timers, &fakeTimer{now.Truncate(d) + d, fn})
		return timers[len(timers)-1]
	}}
	runs, busy := 0, false
	p.Every(func() time.Duration { return period }, func() {
		if runs++; busy {
			p.Wake()
		}
		p.Settle(now, sleep)
	})
	check := func(what string, span time.Duration, want int) {
		t.Helper()
		runs = 0
		for end := now + span; now < end; {
			now += period
			for _, timer := range timers {
				if timer.at == now {
					timer.fn()
				}
			}
		}
		if runs != want {
			t.Errorf("%s: %d runs in %v, want %d", what, runs, span, want)
		}
	}
	check("after the start", After, 50)
	check("asleep", time.Second, 2)
	p.Wake()
	check("woken by a client", After, 50)
	check("falling asleep again", time.Second, 3)
	busy = true
	check("woken by the job itself", time.Second, 6)
	check("in use", 2*After, 100)
}
