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
	// burst is for how long a thread may compress beyond its share, so that a peak of writes still shrinks.
	burst = time.Second
)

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

// Budget keeps compression to half of a thread's time, for all its links together. It counts on the
// wall clock, so a throttled container compresses less.
type Budget struct {
	// Elapsed reads a monotonic clock.
	Elapsed func() time.Duration
	evenAt  time.Duration // when the time spent so far will be half of all
}

// Spent reports whether compression has had its share.
func (b *Budget) Spent() bool { return b.evenAt-b.Elapsed() > burst }

// charge counts the time since began. The debt is bounded, or a long resync would be paid for long after.
func (b *Budget) charge(began time.Duration) {
	now := b.Elapsed()
	b.evenAt = min(max(b.evenAt, began)+2*(now-began), now+burst+burst/10)
}
