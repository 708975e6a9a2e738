package commit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// writeTimes remembers when a primary made its writes, on the monotonic clock. Writes are grouped in batches, and each
// write counts as made at the beginning of its batch, so no write in a batch seems younger than it is.
type writeTimes struct {
	// old covers the writes that count as older than any loss bound: the writes that the primary took over at its
	// promotion, and the writes whose batches were pruned.
	old     batch
	batches []batch // the later writes, oldest first
}

// batch is a run of consecutive writes, which begins after the previous batch.
type batch struct {
	through Ticket        // the ticket of the batch's last write
	began   time.Duration // no write of the batch was made earlier
}

// A batch lasts for leastBatch, or for 1/batchesPerAge of the age of the oldest batch if that is longer. So ages are
// exact to 0.4%, and the number of batches grows with the logarithm of the lag: 256 for 10 s, fewer than 3,000 for a
// day.
const (
	leastBatch    = 20 * time.Millisecond
	batchesPerAge = 256
)

// newest returns the ticket of the last recorded write.
func (w *writeTimes) newest() Ticket {
	if len(w.batches) == 0 {
		return w.old.through
	}
	return w.batches[len(w.batches)-1].through
}

// add records that the writes since the last call, up to the ticket through, were made no earlier than at. The writes
// join the newest batch if that batch is still young enough.
func (w *writeTimes) add(through Ticket, at time.Duration) {
	if n := len(w.batches); n > 0 && at-w.batches[n-1].began < max(leastBatch, (at-w.batches[0].began)/batchesPerAge) {
		w.batches[n-1].through = through
		return
	}
	w.batches = append(w.batches, batch{through, at})
}

// ageBeyond returns the age of the oldest write after the ticket t, or 0 if there is no such write. For a write in
// w.old, whose exact time is not known, the result is a lower limit.
func (w *writeTimes) ageBeyond(t Ticket, now time.Duration) time.Duration {
	switch {
	case t >= w.newest():
		return 0
	case t < w.old.through:
		return now - w.old.began
	}
	i, _ := slices.BinarySearchFunc(w.batches, t+1, func(b batch, t Ticket) int { return cmp.Compare(b.through, t) })
	return now - w.batches[i].began
}

// reachesAge reports whether any write after the ticket t has at least the given age. The writes in w.old count as
// older than any age.
func (w *writeTimes) reachesAge(t Ticket, age, now time.Duration) bool {
	return t < w.old.through || w.ageBeyond(t, now) >= age
}

// staleThrough returns the last ticket of the newest batch that began at least age ago, or the last
// ticket of w.old if no batch is that old.
func (w *writeTimes) staleThrough(age, now time.Duration) Ticket {
	i, _ := slices.BinarySearchFunc(w.batches, now-age+1, func(b batch, at time.Duration) int {
		return cmp.Compare(b.began, at)
	})
	if i == 0 {
		return w.old.through
	}
	return w.batches[i-1].through
}

// prune merges the batches up to the ticket through into w.old, to free their memory. Batches younger than
// instance.StaleAfter stay, because staleThrough needs their times.
func (w *writeTimes) prune(through Ticket, now time.Duration) {
	through = min(through, w.staleThrough(instance.StaleAfter, now))
	n := 0
	for n < len(w.batches) && w.batches[n].through <= through {
		n++
	}
	if n > 0 {
		w.old = w.batches[n-1]
		w.batches = slices.Delete(w.batches, 0, n)
	}
}
