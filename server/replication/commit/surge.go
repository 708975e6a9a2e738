package commit

import (
	"math"
	"time"
)

// surgeLimit keeps writers from running far ahead before the pacer begins. The pacer goes by the age of writes, which comes too late
// for a surge: in half a second, writers can queue what takes a slow link a minute, and would then stand still for that long.
//
// So the unreplicated bytes have to fit into half of the loss bound, at the speed that the replicas have shown lately. As in TCP's slow
// start, each round trip at least doubles the limit. A steady load never reaches the limit while writers wait for it.
type surgeLimit struct {
	bytes  int64         // how many may be unreplicated
	until  time.Duration // when replicas that acknowledge nothing more count as standing still; 0 before the first acknowledgement
	recent float64       // the acknowledged bytes, which fade by a factor of e in each longestGapUnder
	at     time.Duration // when the replicas last acknowledged more
}

// slowestLink is the speed that replicas need not show, in bytes a second: 200 kbit/s.
const slowestLink = 25_000

// isReached reports whether writers have to wait for an acknowledgement.
func (s *surgeLimit) isReached(unreplicated int64, now time.Duration) bool {
	return unreplicated > s.bytes && now < s.until
}

// advance adjusts the limit after the replicas have acknowledged acked more bytes, and unreplicated bytes remain.
func (s *surgeLimit) advance(acked, unreplicated int64, bound, now time.Duration) {
	span := longestGapUnder(bound)
	if s.until > 0 { // the first acknowledgement covers the whole past of the stream
		s.recent = s.recent*math.Exp(-float64(now-s.at)/float64(span)) + float64(acked)
	}
	s.at, s.until = now, now+span
	speed := slowestLink + s.recent/span.Seconds()
	inUse := min(s.bytes, unreplicated+acked) // a limit that fell below this would stop the writers instead of slowing them
	s.bytes = max(inUse, int64(speed*bound.Seconds()/2))
}
