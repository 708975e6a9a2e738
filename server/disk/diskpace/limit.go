package diskpace

import (
	"math"
	"time"
)

// Backlog is what the AOF has accepted and its disk has not confirmed, with what is known of that disk.
type Backlog struct {
	Queued    int64 // bytes in the server's memory
	Unsynced  int64 // bytes in the file
	Unwritten int64 // the part of Unsynced that the disk is not known to have received

	Bandwidth float64 // see Speed
	Latency   time.Duration
	// Blocked is for how long the AOF has taken nothing from its queue, as while it begins a new file.
	Blocked time.Duration
}

// Unlimited is the rate at which nobody waits.
var Unlimited = math.Inf(1)

const (
	// Negligible is the backlog, in bytes, below which no limit applies.
	Negligible = 1 << 20

	// steadyLag is how many seconds of the disk's work are unsynced when writers get exactly its bandwidth. Half of that
	// is in the sync under way. A tenth of the 30 s that a power loss may cost leaves time for a disk that gets slower.
	steadyLag = 3.0
	// freeShare is the share of steadyLag below which nobody waits.
	freeShare = 2.0 / 3
	// leastGain is the least share of the bandwidth that writers get, so that one large value is no long wait.
	leastGain = 0.25

	// queueHorizon is for how many seconds the rest of the queue's memory is made to last, beyond the known work.
	queueHorizon = 2.0
	// longBlock is longer than any write to the page cache of a disk that keeps up.
	longBlock = 100 * time.Millisecond
)

// seconds is how long the disk takes for so many bytes.
func (b Backlog) seconds(bytes int64) float64 { return float64(bytes) / b.Bandwidth }

// SyncLimit is the rate, in bytes a second, that keeps unsynced writes young. It falls smoothly as the backlog grows: from
// 2.25 times the bandwidth at a lag of 2 s, through the bandwidth at 3 s, to a quarter of it at 6 s.
func (b Backlog) SyncLimit() float64 {
	bytes := b.Queued + b.Unsynced
	// Two syncs' worth of writes are unsynced at best, and Speed counts a quarter of each latency as transfer.
	steady, lag := steadyLag+b.Latency.Seconds()/2, b.seconds(bytes)
	if bytes < Negligible || lag < freeShare*steady {
		return Unlimited
	}
	return b.Bandwidth * max(steady*steady/(lag*lag), leastGain)
}

// QueueLimit is the rate that makes the queue's memory last until the disk takes from the queue again. At full bytes, all
// writes would stop.
func (b Backlog) QueueLimit(full int64) float64 {
	isStalled := b.Blocked >= longBlock || b.seconds(b.Queued) >= queueHorizon/2
	if !isStalled || b.Queued < full/4 {
		return Unlimited
	}
	left := max(0, full-full/8-b.Queued) // the last eighth is for the small writes that pass the Gate
	if b.Blocked < longBlock {
		return float64(left) / queueHorizon
	}
	return float64(left) / (queueHorizon + b.seconds(b.Unwritten))
}

// NewFileTakes estimates for how long the AOF would be Blocked if it began a new file now. The old file, the new one and
// the manifest must be durable first, and then the manifest's name.
func (b Backlog) NewFileTakes() time.Duration {
	const syncs = 2
	return time.Duration(b.seconds(b.Queued+b.Unwritten)*float64(time.Second)) + syncs*b.Latency
}
