package replcheck

import (
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
	"github.com/lockstep-db/lockstep/server/replication/contenthash"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

const (
	// stepKeys is how many short keys are hashed between two readings of the clock.
	stepKeys = 64
	// slicePart makes a slice a quarter of a snapshot's: 25 µs, or a twelfth of a long event-loop iteration.
	// Requests wait for the end of a slice, and nobody waits for a check.
	slicePart = 4
)

// walk hashes the keyspace between the reactor's events, at the pace of a snapshot.
type walk struct {
	host     Host
	keyspace *store.Keyspace
	hasher   *contenthash.Hasher
	budget   cpushare.Budget
	limit    int64 // bytes of old values that may be kept for the walk
	timer    link.Timer
	done     bool // the sums are complete

	finished func()
	failed   func(reason string)
}

// beginWalk takes the cut. Later it calls either finished or failed, unless it is stopped first. The error is
// store.ErrCutActive.
func beginWalk(host Host, keyspace *store.Keyspace, o contenthash.Options, finished func(), failed func(reason string)) (*walk, error) {
	hasher, err := contenthash.Begin(keyspace, host.Libraries(), o, func() { failed(becauseOfCut) })
	if err != nil {
		return nil, err
	}
	w := &walk{host: host, keyspace: keyspace, hasher: hasher, limit: host.MayBuffer(), finished: finished, failed: failed}
	w.budget.Begin(host.CPU(), host.Elapsed())
	w.timer = host.After(0, w.takeSlice)
	return w, nil
}

func (w *walk) takeSlice() {
	// Writes wait for a snapshot that keeps too much. They never do for a check.
	if w.hasher.Buffered()+int64(w.keyspace.Withheld()) > w.limit {
		w.failed(becauseOfMemory)
		return
	}
	begin := w.host.Elapsed()
	if pause := w.budget.Pause(begin); pause > 0 {
		w.timer = w.host.After(pause, w.takeSlice)
		return
	}
	w.budget.SliceBegins(begin)
	slice, _ := w.host.Share(w.budget.Slice())
	for !w.hasher.Step(stepKeys) {
		if now := w.host.Elapsed(); now >= begin+slice/slicePart {
			w.timer = w.host.After(w.budget.Rest(now), w.takeSlice)
			return
		}
	}
	w.done = true
	w.finished()
}

// stop releases the cut, if the walk still has it.
func (w *walk) stop() {
	w.timer.Stop()
	w.hasher.Abort()
}
