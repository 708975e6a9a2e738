package diskpace

import (
	"math"
	"time"
)

// Sync is a sync of so many bytes that has ended, or that has taken so long so far.
type Sync struct {
	Bytes int64
	Took  time.Duration
	// Shared says that the server wrote a snapshot to the same disk meanwhile.
	Shared bool
}

// Speed models a sync as a latency, which fewer bytes would not shorten, and a transfer. The zero value knows nothing.
type Speed struct {
	latency        time.Duration
	bytesPerSecond float64 // 0: no sync was large enough to show it
	unshared       float64 // bytesPerSecond after the last sync that was not Shared
	last           Sync    // of those that were large enough
	reference      Sync    // the last one that differed clearly from its own reference
}

const (
	// smallSync is the most bytes whose sync shows only the latency. Volumes that limit IOPS count that as one request.
	smallSync = 256 << 10
	// clearly is the factor by which sizes or times have to differ before a conclusion is drawn from them.
	clearly = 1.5
	// leastTransferPart bounds the error when other load on the disk is mistaken for latency: a quarter of each sync
	// counts as transfer.
	leastTransferPart = 4
	// leastGuess is the lowest bandwidth, in bytes a second, that is concluded from one slow sync, or from one that has not
	// ended. The cause may as well be latency, or a sync that is stuck, and then no wait helps.
	leastGuess = 2 << 20
)

// Learn takes a sync that has ended.
func (s *Speed) Learn(sync Sync) {
	if sync.Bytes <= smallSync {
		s.latency, s.reference = sync.Took, sync
		return
	}
	switch before := s.reference; {
	case differ(float64(before.Bytes), float64(sync.Bytes)):
		s.latency, s.reference = latencyBetween(before, sync), sync
	case differ(float64(before.Took), float64(sync.Took)): // the disk itself has changed
		s.reference = sync
	}
	s.latency = min(s.latency, sync.Took)
	// The kernel may have written a sync's bytes beforehand. So one quick sync does not prove a fast disk, but two do.
	alone := float64(sync.Bytes) / s.transfer(sync).Seconds()
	withLast := float64(sync.Bytes+s.last.Bytes) / (s.transfer(sync) + s.transfer(s.last)).Seconds()
	shown := min(alone, withLast)
	if isMostlyLatency := sync.Took-s.latency < sync.Took/leastTransferPart; isMostlyLatency {
		shown = max(shown, s.bytesPerSecond) // more bytes might have taken no longer
	}
	// Waits behind a snapshot look like latency, which would make the disk seem faster just when the AOF gets less of it.
	if sync.Shared && s.unshared > 0 {
		shown = min(shown, s.unshared)
	}
	if wasFaster := s.bytesPerSecond == 0 || s.bytesPerSecond > leastGuess; wasFaster {
		shown = max(shown, leastGuess)
	}
	s.bytesPerSecond, s.last = shown, sync
	if !sync.Shared {
		s.unshared = shown
	}
}

func differ(a, b float64) bool { return max(a, b) >= clearly*min(a, b) }

// latencyBetween extends the line through two syncs of different sizes to a sync of no bytes. 2 MB in 4 s and 6 MB in
// 6 s give 3 s.
func latencyBetween(a, b Sync) time.Duration {
	perByte := float64(b.Took-a.Took) / float64(b.Bytes-a.Bytes)
	latency := a.Took - time.Duration(perByte*float64(a.Bytes))
	return max(0, min(latency, a.Took, b.Took))
}

func (s *Speed) transfer(sync Sync) time.Duration {
	return max(sync.Took-s.latency, sync.Took/leastTransferPart, time.Microsecond)
}

// Latency is how long a sync takes however small it is.
func (s *Speed) Latency() time.Duration { return s.latency }

// Bandwidth is in bytes a second, and +Inf if nothing is known. running is the sync under way, or zero. It lowers the
// result as soon as it is overdue, because a disk that has just become slow takes long to end its next sync.
func (s *Speed) Bandwidth(running Sync) float64 {
	bandwidth := math.Inf(1)
	if s.bytesPerSecond > 0 {
		bandwidth = s.bytesPerSecond
	}
	if running.Bytes <= smallSync {
		return bandwidth
	}
	return min(bandwidth, max(float64(running.Bytes)/s.transfer(running).Seconds(), leastGuess))
}
