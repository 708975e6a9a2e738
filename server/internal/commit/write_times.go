package commit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// writeTimes remembers when a primary has made its writes, on the monotonic clock and rounded to earlier.
type writeTimes struct {
	// old are the writes that count as older than any bound: those taken over at the promotion, and those whose
	// batches were pruned.
	old     batch
	batches []batch // the later writes, oldest first
}

// batch is the writes behind the previous batch, up to a ticket.
type batch struct {
	through Ticket
	began   time.Duration
}

// A batch lasts for leastBatch, or for 1/batchesPerAge of the age of the oldest one. So ages are exact to 0.4%, and the
// number of batches grows with the logarithm of the lag: 256 for 10 s, fewer than 3,000 for a day.
const (
	leastBatch    = 20 * time.Millisecond
	batchesPerAge = 256
)

// newest is the ticket of the last write.
func (w *writeTimes) newest() Ticket {
	if len(w.batches) == 0 {
		return w.old.through
	}
	return w.batches[len(w.batches)-1].through
}

// add records that the writes since the last call were made no earlier than at.
func (w *writeTimes) add(through Ticket, at time.Duration) {
	if n := len(w.batches); n > 0 && at-w.batches[n-1].began < max(leastBatch, (at-w.batches[0].began)/batchesPerAge) {
		w.batches[n-1].through = through
		return
	}
	w.batches = append(w.batches, batch{through, at})
}

// ageBeyond is the age of the oldest write behind a ticket; 0 when there is none. For old writes it is a lower limit.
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

// reachesAge reports whether a write behind a ticket is at least so old.
func (w *writeTimes) reachesAge(t Ticket, age, now time.Duration) bool {
	return t < w.old.through || w.ageBeyond(t, now) >= age
}

// staleThrough is the ticket of the newest write that is instance.StaleAfter old.
func (w *writeTimes) staleThrough(now time.Duration) Ticket {
	i, _ := slices.BinarySearchFunc(w.batches, now-instance.StaleAfter+1, func(b batch, at time.Duration) int {
		return cmp.Compare(b.began, at)
	})
	if i == 0 {
		return w.old.through
	}
	return w.batches[i-1].through
}

// prune forgets the times of the writes up to a ticket, as far as staleThrough does not need them.
func (w *writeTimes) prune(through Ticket, now time.Duration) {
	through = min(through, w.staleThrough(now))
	n := 0
	for n < len(w.batches) && w.batches[n].through <= through {
		n++
	}
	if n > 0 {
		w.old = w.batches[n-1]
		w.batches = slices.Delete(w.batches, 0, n)
	}
}
