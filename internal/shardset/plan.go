package shardset

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// stalledAfter is how many moves in a row have to fail before a person is asked. One failover undoes one move.
const stalledAfter = 3

// batchShare lets one move take a quarter of its source, however large that is. Each move walks all keys of the source,
// so with batches of a fixed size the cost of a scaling would grow with the square of the data.
const batchShare = 4

// surpluses says how many slots each shard has above its even share; below it, the number is negative.
func (s *situation) surpluses() map[*shard]int {
	surplus := map[*shard]int{}
	for _, h := range s.shards {
		surplus[h] = h.Slots.Len()
	}
	wanted := s.all(func(h *shard) bool { return h.wanted })
	for i, h := range wanted {
		surplus[h] -= share(i, len(wanted))
	}
	return surplus
}

// share is the number of slots of the i-th of n shards. Of 3, they have 5462, 5461 and 5461.
func share(i, n int) int { return (slots.Count + n - 1 - i) / n }

// plan begins the next move. Slots go only from above a share to below one, so none moves twice, and no shard ever has
// more than at the beginning or at the end. The fullest gives to the emptiest, so relief comes evenly.
func (s *situation) plan() {
	surplus := s.surpluses()
	sources, targets := s.all(func(h *shard) bool { return surplus[h] > 0 }), s.all(func(h *shard) bool { return surplus[h] < 0 })
	switch retry := s.State.Retry; {
	case len(sources) == 0:
		s.State.Retry = nil
		s.say(WhyBalanced, "the shards have even shares of the slots")
		return
	case s.spec.Paused:
		s.say(WhyPaused, "slots need to move, but spec.paused is true: set it to false to continue")
		return
	case retry != nil && !s.reached(retry.At):
		if s.say(WhyRetrying, "the last move was undone, and is tried again: %s", retry.Error); retry.Failures >= stalledAfter {
			s.Why = WhyMoveFailing
		}
		return
	}
	from := readiest(sources, (*shard).unready, func(h *shard) int { return surplus[h] })
	to := readiest(targets, (*shard).unfitAsTarget, func(h *shard) int { return -surplus[h] })
	awaited, why := from, from.unready()
	if why == "" {
		awaited, why = to, to.unfitAsTarget()
	}
	if why != "" {
		s.say(WhyWaiting, "waiting to move slots from %s to %s, because %s %s", from.Name, to.Name, awaited.Name, why)
		return
	}
	held := from.Slots.Len()
	n := Batch(min(surplus[from], -surplus[to]), held, from.size(held).memory, cmp.Or(s.spec.BatchBytes, DefaultBatchBytes))
	// Half a scale-in would fill the targets and free no shard, so the target's whole share has to fit.
	whole, batch := averageSize(sources, surplus, -surplus[to]), from.size(n)
	if s.awaitGrowth(to, max(whole.memory, batch.memory)) {
		return
	}
	if lack := cmp.Or(to.lacks(whole), to.lacks(batch)); lack != "" {
		s.say(WhyDoesNotFit, "%s cannot take its share of the slots: %s, or raise spec.shards", to.Name, lack)
		return
	}
	s.State.Move = &Move{
		ID: s.nextID(), Slots: from.Slots.Highest(n), Phase: Copying, Since: s.now,
		From: from.Name, FromEpoch: from.Epoch, To: to.Name, ToEpoch: to.Epoch,
	}
	s.drive(s.State.Move)
}

// awaitGrowth asks a target that autoscales to make room for more data, and reports whether to wait for that.
func (s *situation) awaitGrowth(to *shard, more int64) bool {
	if !to.Autoscales || to.memoryNeeded(more) == 0 {
		return false
	}
	s.Expect = Expectation{Shard: to.Name, Bytes: to.Primary.Memory.UsedBytes + more}
	if to.CanGrow {
		s.say(WhyWaiting, "waiting to move slots to %s, which is getting more memory for them", to.Name)
	}
	return to.CanGrow
}

// Batch returns how many of the leaving slots the next move takes, from a source that holds so many slots in so many
// bytes of memory. The batches are of about equal size, and no larger than batchBytes unless the source is large.
func Batch(leaving, held int, memory, batchBytes int64) int {
	size, most := memory*int64(leaving)/int64(held), max(batchBytes, memory/batchShare)
	batches := max(1, int((size+most-1)/most))
	return (leaving + batches - 1) / batches
}

// readiest returns the shard with the greatest need, of those that are ready if any is.
func readiest(shards []*shard, unready func(*shard) string, need func(*shard) int) *shard {
	if ready := slices.DeleteFunc(slices.Clone(shards), func(h *shard) bool { return unready(h) != "" }); len(ready) > 0 {
		shards = ready
	}
	return slices.MaxFunc(shards, func(a, b *shard) int { return need(a) - need(b) })
}

// size is what some slots take, in bytes. It is an estimate that takes the slots of a shard to be alike: a target that
// runs short all the same refuses the move by itself.
type size struct{ memory, snapshot int64 }

func (z size) part(n, of int) size {
	return size{z.memory * int64(n) / int64(of), z.snapshot * int64(n) / int64(of)}
}

// size is that of n of the slots of a shard.
func (h *shard) size(n int) (z size) {
	if m := h.Primary.Memory; m != nil {
		z.memory = m.UsedBytes
	}
	if v := h.Primary.Volume; v != nil {
		z.snapshot = v.NextSnapshotBytes
	}
	return z.part(n, h.Slots.Len())
}

// averageSize is that of n of all the slots that are to move.
func averageSize(sources []*shard, surplus map[*shard]int, n int) size {
	sum, count := size{}, 0
	for _, h := range sources {
		z := h.size(surplus[h])
		sum, count = size{sum.memory + z.memory, sum.snapshot + z.snapshot}, count+surplus[h]
	}
	return sum.part(n, count)
}

// lacks says what to raise so that a shard can take more data; empty when it can.
func (h *shard) lacks(more size) string {
	if need := h.memoryNeeded(more.memory); need > 0 {
		remedy := "raise spec.template.resources.limits.memory (and maxmemory, if the template sets it)"
		if h.Autoscales {
			remedy = "raise spec.template.autoscaling.maxMemoryLimit, or fix what the shard's condition CanGrow reports"
		}
		return fmt.Sprintf("it would need about %s of memory, and maxmemory is %dMi; %s",
			roughly(need), h.Primary.Memory.MaxBytes>>20, remedy)
	}
	if v := h.Primary.Volume; v != nil {
		// What arrives is in the AOF, and once more in the snapshot that is written beside it.
		if short := v.NextSnapshotBytes + 2*more.snapshot - v.FreeBytes; short > 0 {
			return fmt.Sprintf("its volumes would need about %s; raise spec.template.storage.size", roughly(v.SizeBytes+short))
		}
	}
	return ""
}

// memoryNeeded is the maxmemory that a shard needs to take so many more bytes; 0 when it has that.
func (h *shard) memoryNeeded(more int64) int64 {
	m := h.Primary.Memory
	if m == nil || m.MaxBytes == 0 {
		return 0
	}
	// A tenth stays free: the target refuses a copy shortly before maxmemory, and that would be tried for ever.
	if need := (m.UsedBytes + more) * 10 / 9; need > m.MaxBytes {
		return need
	}
	return 0
}

// roughly rounds up to two digits of mebibytes, so that a condition does not change with each write.
func roughly(bytes int64) string {
	unit := int64(1 << 20)
	for bytes > 100*unit {
		unit *= 10
	}
	return fmt.Sprintf("%dMi", (bytes+unit-1)/unit*unit>>20)
}
