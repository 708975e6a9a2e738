package freshness

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// position is how far an instance's data has come.
type position struct {
	history string
	offset  int64
	// streamMillis is the stream's last timestamp, by the clock of the primary that wrote it; 0: there is none.
	streamMillis int64
}

// proof says that data which has reached an offset of a history is fresh until a time.
type proof struct {
	history string
	offset  int64
	until   time.Duration
}

// mostProofs wait for a replica that lags, which asks every 2 s. Beyond four minutes of lag, the lag is overstated.
const mostProofs = 128

// clockSlack is how much more than the time between two timestamps' arrivals their difference may count. That lets a replica
// catch up, and bounds the error if the primary's clock is set forward.
const clockSlack = time.Second

// tracker sums the evidence up. Its zero value has none.
type tracker struct {
	proven  bool
	until   time.Duration // valid when proven
	pending []proof       // not reached yet, oldest first

	// The timestamp from which the next one counts.
	stamp     position
	stampedAt time.Duration
	// stampCounts: the timestamp was made after the data was last known to be current. To count from an earlier one would
	// credit the time between them twice.
	stampCounts bool
}

// extend records that the present data is fresh until a time.
func (t *tracker) extend(until time.Duration) {
	if !t.proven || until > t.until {
		t.proven, t.until, t.stampCounts = true, until, false
	}
}

// await records a proof that counts once the data has reached it.
func (t *tracker) await(p proof) {
	t.pending = append(t.pending[:min(len(t.pending), mostProofs-1)], p)
}

// reach takes the position of complete data.
func (t *tracker) reach(at position, now time.Duration) {
	t.followClock(at, now)
	for i, p := range slices.Backward(t.pending) {
		if p.history == at.history && p.offset <= at.offset {
			t.extend(p.until)
			t.pending = slices.Delete(t.pending, 0, i+1)
			break
		}
	}
}

// followClock credits the time that the stream has covered. After 300 ms of timestamps the data is 300 ms younger, however
// long they took to arrive.
func (t *tracker) followClock(at position, now time.Duration) {
	sameClock := at.history == t.stamp.history
	if sameClock && at.streamMillis == t.stamp.streamMillis {
		return
	}
	covered := time.Duration(at.streamMillis-t.stamp.streamMillis) * time.Millisecond
	if t.proven && t.stampCounts && sameClock && covered > 0 {
		covered = min(covered, now-t.stampedAt+clockSlack)
		t.until = max(t.until, min(t.until+covered, now+instance.StaleAfter))
	}
	t.stamp, t.stampedAt, t.stampCounts = at, now, sameClock && at.streamMillis != 0
}

// forget is for data that has been replaced, perhaps by the snapshot of a replica that lags.
func (t *tracker) forget() { *t = tracker{pending: t.pending} }
