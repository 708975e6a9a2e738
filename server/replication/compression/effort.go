package compression

import "time"

const (
	// After sampleBytes that have not shrunk to worthwhile percent, frames are stored: for firstSkip bytes,
	// and for twice as many each time up to longestSkip. The samples then cost a 500th of compressing all.
	sampleBytes = 32 << 10
	worthwhile  = 85
	firstSkip   = 128 << 10
	longestSkip = 16 << 20
	// congestedFor is how long after its socket was full a link counts as the limit, rather than the CPU.
	congestedFor = 250 * time.Millisecond
	// A link is narrow for narrowFor if bytes have waited for it for narrowAfter, and it took less than narrowRate bytes a
	// second meanwhile. zstd makes about 20 MB a second, so it would itself be the limit of a wider link.
	narrowAfter, narrowFor, narrowRate = 100 * time.Millisecond, 2 * time.Second, 16 << 20
)

// Effort is how hard to compress.
type Effort int

// The efforts.
const (
	Off  Effort = iota
	Fast        // package lz or S2
	Best        // zstd: a third fewer bytes, for three to four times the CPU
)

// Congestion is whether a link's socket takes what waits for it. Times are those of a monotonic clock.
type Congestion struct {
	fullAt, narrowAt time.Duration // the last time; 0: never
	waitingSince     time.Duration // 0: nothing waits
	writtenThen      int64
}

// Full notes that the socket has refused bytes. written is how many it has taken in all.
func (c *Congestion) Full(now time.Duration, written int64) {
	c.fullAt = now
	waited := now - c.waitingSince
	if c.waitingSince != 0 && waited < narrowAfter {
		return
	}
	if c.waitingSince != 0 && float64(written-c.writtenThen) < narrowRate*waited.Seconds() {
		c.narrowAt = now
	}
	c.waitingSince, c.writtenThen = now, written
}

// FullWithin reports whether the socket has refused bytes in the last period.
func (c *Congestion) FullWithin(now, period time.Duration) bool {
	return c.fullAt != 0 && now-c.fullAt < period
}

// Drained notes that nothing waits any more.
func (c *Congestion) Drained() { c.waitingSince = 0 }

// Demands is what else decides on a link's effort.
type Demands struct {
	Always    bool // one of its ends is set to compress whatever it costs
	NearLimit bool // so much waits for the replica that it may soon be dropped
}

// Effort compresses most where the link is the limit. Elsewhere compression must not be the reason why a replica falls
// so far behind that it is dropped, and begins anew.
func (c *Congestion) Effort(now time.Duration, d Demands) Effort {
	hasRoom := !c.FullWithin(now, congestedFor)
	switch {
	case c.narrowAt != 0 && now-c.narrowAt < narrowFor:
		return Best
	case hasRoom && d.NearLimit:
		return Off
	case d.Always:
		return Best
	}
	return Fast
}

// yield is whether a link's data shrinks.
type yield struct {
	plain, packed int // of the present sample
	skip, skipped int // bytes to store before the next sample, and how many it was at first
}

// note takes in a frame of the link: the bytes of its content, and its own.
func (y *yield) note(content, size int, compressed bool) {
	if y.skip > 0 {
		y.skip -= content
	} else if compressed {
		y.learn(content, size)
	}
}

func (y *yield) learn(plain, packed int) {
	y.plain, y.packed = y.plain+plain, y.packed+packed
	switch {
	case y.plain < sampleBytes:
	case y.packed*100 <= y.plain*worthwhile:
		*y = yield{}
	default:
		skip := min(max(firstSkip, 2*y.skipped), longestSkip)
		*y = yield{skip: skip, skipped: skip}
	}
}
