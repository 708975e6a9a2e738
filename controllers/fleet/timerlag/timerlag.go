// Package timerlag measures whether the operator is short of CPU, by how late its timers fire. That covers a CPU limit, a
// busy node and a paused virtual machine alike.
//
// The result only postpones routine work and feeds a metric. The failure detector does not depend on it.
package timerlag

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// interval is a prime number of milliseconds, so that the samples do not keep step with the 100 ms period of a CPU quota.
	interval = 233 * time.Millisecond
	// starvedLag is about the lag at which a healthy instance's status, sent every 400 ms, seems overdue.
	starvedLag = 75 * time.Millisecond
	// recovery is how many samples in a row must be on time before the operator counts as recovered: about five seconds.
	recovery = 20
)

// Monitor samples the lag. The zero value is ready for use, and is not starved. Only Start changes the state.
type Monitor struct {
	// Observe receives each sample. Set it before Start.
	Observe func(lag time.Duration)

	untilRecovered atomic.Int32 // samples
}

// Start samples until the context ends.
func (m *Monitor) Start(ctx context.Context) error {
	for {
		due := time.Now().Add(interval)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(interval):
		}
		m.record(time.Since(due))
	}
}

// NeedLeaderElection says that every replica of the operator measures its own lag.
func (m *Monitor) NeedLeaderElection() bool { return false }

func (m *Monitor) record(lag time.Duration) {
	switch {
	case lag >= starvedLag:
		m.untilRecovered.Store(recovery)
	case m.Starved():
		m.untilRecovered.Add(-1)
	}
	if m.Observe != nil {
		m.Observe(lag)
	}
}

// Starved reports whether a timer has recently fired too late. It is safe for concurrent use.
func (m *Monitor) Starved() bool { return m.untilRecovered.Load() > 0 }
