package replication

import "time"

// Ending names how a link to the primary ended.
type Ending uint8

// The endings that Retries distinguishes.
const (
	LinkLost         Ending = iota + 1 // the stream was flowing
	HandshakeFailed                    // not reached, or refused
	TransferAborted                    // in the middle of a snapshot
	SnapshotRejected                   // a snapshot came, in part or whole, and cannot be used
	EpochRefused                       // one of the two sides had an outdated epoch
	CommandFailed                      // a command of the stream cannot be applied here
)

const (
	// firstLongPause and longestPause bound the pauses between full copies that have failed:
	// seconds, so that a passing fault costs little time, and minutes, so that a lasting one
	// costs the primary little work.
	firstLongPause = 5 * time.Second
	longestPause   = 5 * time.Minute
)

// Retries decides how long a replica waits before its next attempt. The zero value is
// ready for use.
type Retries struct {
	last    Ending
	costly  int // attempts in a row that ended like last and cost the primary a snapshot
	endedAt time.Duration
}

// After returns how long to wait before the next attempt, after one that ended with e. After a
// lost link that has worked, the replica tries again at once. Other failures would only repeat
// themselves, so it waits for pause, to spare a primary that is down. That includes refused
// epochs: the refusal tells the side that was behind about the newer one, and the operator may
// give it a role at any moment.
//
// costly says that the primary made a snapshot for the attempt, or must make one for the next.
// When such attempts fail again and again for the same reason, the pauses double from 5 seconds
// up to 5 minutes. Failures that are further apart than twice the longest pause do not count
// together.
func (r *Retries) After(e Ending, costly bool, pause, now time.Duration) time.Duration {
	if e != r.last || !costly || now-r.endedAt > 2*longestPause {
		r.costly = 0
	}
	r.last, r.endedAt = e, now
	if costly {
		r.costly++
	}
	if r.costly > 1 {
		doublings := min(r.costly-2, 10)
		return min(firstLongPause<<doublings, longestPause)
	}
	if e == LinkLost || e == TransferAborted {
		return 0
	}
	return pause
}

// RedialPause is how long a replica waits when it cannot connect to a primary that it has lost so long ago.
// Most outages are short, and an attempt that does not connect costs the primary nothing. So the pause
// is a four-hundredth of the outage, from 5 ms up to the second that Redis always waits.
func RedialPause(outage time.Duration) time.Duration {
	return min(max(outage/400, 5*time.Millisecond), time.Second)
}
