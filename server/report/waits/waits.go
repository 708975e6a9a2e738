// Package waits measures for how long clients wait for something other than their own command, by cause.
//
// The slow log and the latency histograms count only the time in which a command runs. A write that waits 300 ms for a replica
// appears in neither. The reactor owns all state, and times are readings of its monotonic clock.
package waits

import "time"

// Cause is what a client waits for.
type Cause uint8

// The causes. The zero value is a client that does not wait.
const (
	None     Cause = iota
	Replicas       // their acknowledgements
	Disk           // the AOF or a snapshot
	Memory         // eviction, or a higher maxmemory
	Pause          // CLIENT PAUSE, a switchover or a shutdown
	Lease          // a confirmation of the primary's lease
	causes
)

// String is the cause's name in INFO.
func (c Cause) String() string {
	return [causes]string{"none", "replicas", "disk", "memory", "pause", "lease"}[c]
}

// Long is the duration from which a wait counts as long. In quorum mode, and with appendfsync always, every write waits, but
// for a few milliseconds.
const Long = 50 * time.Millisecond

// Wait is the state of one client. The zero value does not wait.
type Wait struct {
	cause Cause
	since time.Duration
}

// Total sums up the waits for one cause.
type Total struct {
	Clients  int           // that wait now
	Count    int64         // of all waits
	Time     time.Duration // of all waits
	LongTime time.Duration // of the waits that have taken Long or more
}

// Meter has the totals of the waits that have ended, by cause.
type Meter [causes]Total

// Set notes what a client waits for from now on. A wait for the same cause continues.
func (m *Meter) Set(w *Wait, cause Cause, now time.Duration) {
	if w.cause != cause {
		m.change(w, cause, now)
	}
}

func (m *Meter) change(w *Wait, cause Cause, now time.Duration) {
	if w.cause != None {
		m[w.cause].add(now - w.since)
	}
	*w = Wait{cause, now}
}

// Include adds a wait that has not ended. Call it on a copy of the Meter, so that a wait that never ends shows too.
func (m *Meter) Include(w Wait, now time.Duration) {
	if w.cause != None {
		m[w.cause].add(now - w.since)
		m[w.cause].Clients++
	}
}

func (t *Total) add(waited time.Duration) {
	t.Count++
	t.Time += waited
	if waited >= Long {
		t.LongTime += waited
	}
}
