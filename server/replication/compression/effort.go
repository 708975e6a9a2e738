package compression

import "time"

const (
	// leastContent is below a write of any substance, and above a heartbeat.
	leastContent = 96
	// After sampleBytes that have not shrunk to worthwhile percent, frames are stored: for firstSkip bytes,
	// and for twice as many each time up to longestSkip. The samples then cost a 500th of compressing all.
	sampleBytes = 32 << 10
	worthwhile  = 85
	firstSkip   = 128 << 10
	longestSkip = 16 << 20
	// mostCredit is for how long a thread that has just become busy goes on compressing. The client of a burst waits
	// that much longer, so it only covers the writes that arrive together by chance: about 300 kB.
	mostCredit = 500 * time.Microsecond
	// leastWait is more than a look for events takes, which also counts as idle time. A thread that finds one each time
	// would otherwise earn a few percent of its time.
	leastWait = 10 * time.Microsecond
	// mostDebt is a bound, or a long resync would be paid for long after.
	mostDebt = 20 * time.Millisecond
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
	backedUpAt       time.Duration // when bytes had last waited for narrowAfter, at whatever rate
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
	if c.waitingSince != 0 {
		c.backedUpAt = now
		if float64(written-c.writtenThen) < narrowRate*waited.Seconds() {
			c.narrowAt = now
		}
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
	Busy      bool // the thread has no time to spare, and clients wait for it
}

// Effort compresses most where the link is the limit. Elsewhere compression must neither cost throughput, nor be the reason
// why a replica falls so far behind that it is dropped, and begins anew.
func (c *Congestion) Effort(now time.Duration, d Demands) Effort {
	hasRoom := !c.FullWithin(now, congestedFor)
	// One large write fills the socket of the fastest link, but not for long.
	isLimit := !hasRoom && c.backedUpAt != 0 && now-c.backedUpAt < narrowFor
	switch {
	case c.narrowAt != 0 && now-c.narrowAt < narrowFor:
		return Best
	case hasRoom && d.NearLimit:
		return Off
	case d.Always:
		return Best
	case d.Busy && !isLimit:
		return Off
	}
	return Fast
}

// yield is whether a link's data shrinks.
type yield struct {
	plain, packed int // of the present sample
	skip, skipped int // bytes to store before the next sample, and how many it was at first
}

// tries reports whether to compress the next n bytes.
func (y *yield) tries(n int) bool {
	if y.skip > 0 {
		y.skip -= n
		return false
	}
	return n >= leastContent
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

// Budget lets a thread compress, for all its links together, only for as long as it has lately waited for work. So a
// thread that clients keep busy does not compress.
type Budget struct {
	// Elapsed reads a monotonic clock, and Idle how much of that time the thread has waited.
	Elapsed, Idle func() time.Duration

	credit, idleThen time.Duration
}

// Spent reports whether compression has had its share.
func (b *Budget) Spent() bool {
	idle := b.Idle()
	if waited := idle - b.idleThen; waited >= leastWait {
		b.credit = min(b.credit+waited, mostCredit)
	}
	b.idleThen = idle
	return b.credit < 0
}

// charge counts the time since began.
func (b *Budget) charge(began time.Duration) {
	b.credit = max(b.credit-(b.Elapsed()-began), -mostDebt)
}
