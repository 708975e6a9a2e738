package timerlag

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestOneLateTimerCountsAsStarvationForFiveSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var total time.Duration
		m := &Monitor{Observe: func(lag time.Duration) { total += lag }}
		m.record(starvedLag - time.Millisecond)
		if m.Starved() {
			t.Error("starved after a small lag")
		}
		m.record(time.Second)
		ctx, stop := context.WithCancel(t.Context())
		stopped := make(chan error)
		go func() { stopped <- m.Start(ctx) }()
		time.Sleep(4 * time.Second)
		if !m.Starved() {
			t.Error("recovered within four seconds")
		}
		time.Sleep(time.Second)
		if m.Starved() {
			t.Error("still starved after five seconds without lag")
		}
		stop()
		<-stopped
		if want := time.Second + starvedLag - time.Millisecond; total != want {
			t.Errorf("the samples add up to %v, want %v", total, want)
		}
	})
}
