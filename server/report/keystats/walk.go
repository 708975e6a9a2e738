package keystats

import (
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

var errReplaced = errors.New("a flush, SWAPDB or a full resync has replaced the data meanwhile")

// mostScans is how often a walk begins with one database before it gives up. A flush does not use these up, because the
// empty database is counted immediately.
const mostScans = 5

const (
	// stepCost is the work between two readings of the clock: about 64 short keys. A key costs 1, and 1 more for
	// each costBytes of its name.
	stepCost  = 64
	costBytes = 32

	// requestedPart makes the slice of a requested walk a quarter of a snapshot's, as that of a consistency check is.
	requestedPart = 4

	// A background walk works for backgroundSlice and rests backgroundRests times as long. That is 0.7 % of a core,
	// which leaves 0.3 % for waking the reactor up.
	backgroundSlice = 200 * time.Microsecond
	backgroundRests = 140
)

// walk visits all keys between the reactor's events.
type walk struct {
	host       Host
	keyspace   *store.Keyspace
	generation uint64 // of the keyspace, when the walk last looked for replaced databases
	background bool
	ended      func(error) // called once, unless stop is called first

	census   *census
	scans    []scan // by database
	pending  int    // how many of them are not complete
	database int
	cursor   uint64
	budget   cpushare.Budget
	timer    link.Timer
}

// scan is the state of one database in a walk.
type scan struct {
	complete bool
	restarts int
}

func (s *Stats) beginWalk(q question, background bool, ended func(error)) *walk {
	w := &walk{
		host: s.host, keyspace: s.keyspace, generation: s.keyspace.Generation(), background: background, ended: ended,
		census: newCensus(q), scans: make([]scan, s.keyspace.Databases()), pending: s.keyspace.Databases(),
	}
	if !background {
		w.budget.Begin(s.host.CPU(), s.host.Elapsed())
	}
	w.timer = s.host.After(0, w.takeSlice)
	return w
}

func (w *walk) stop() { w.timer.Stop() }

// forgetReplaced has the databases counted again whose contents were replaced, and reports whether the walk can go on.
func (w *walk) forgetReplaced() bool {
	for index := range w.scans {
		scan, isCurrent := &w.scans[index], index == w.database
		if w.keyspace.DB(index).Generation() <= w.generation || (!scan.complete && !isCurrent) {
			continue
		}
		w.census.forget(index)
		if scan.complete {
			w.pending++
		}
		if isCurrent {
			w.cursor = 0
		}
		scan.complete = false
		scan.restarts++
		if scan.restarts == mostScans {
			return false
		}
	}
	w.generation = w.keyspace.Generation()
	return !w.host.Loading() // the databases are not whole yet
}

func (w *walk) takeSlice() {
	if w.keyspace.Generation() != w.generation && !w.forgetReplaced() {
		w.ended(errReplaced)
		return
	}
	begin := w.host.Elapsed()
	slice := backgroundSlice
	if !w.background {
		if pause := w.budget.Pause(begin); pause > 0 {
			w.timer = w.host.After(pause, w.takeSlice)
			return
		}
		w.budget.SliceBegins(begin)
		share, _ := w.host.Share(w.budget.Slice())
		slice = share / requestedPart
	}
	for !w.step() {
		if now := w.host.Elapsed(); now >= begin+slice {
			w.timer = w.host.After(w.rest(begin, now), w.takeSlice)
			return
		}
	}
	w.ended(nil)
}

// rest is the pause after a slice.
func (w *walk) rest(begin, now time.Duration) time.Duration {
	if w.background {
		// A slice that took much longer than it should has waited for a processor, which costs no CPU time.
		return backgroundRests * min(now-begin, 5*backgroundSlice)
	}
	return w.budget.Rest(now)
}

// step does stepCost of work, and reports whether the walk is complete.
func (w *walk) step() (complete bool) {
	now, cost := w.host.UnixMilli(), 0
	for ; cost < stepCost && w.pending > 0; cost++ {
		if !w.scans[w.database].complete {
			db := w.keyspace.DB(w.database)
			w.cursor = db.Scan(w.cursor, func(e store.Entry) {
				cost += 1 + min(len(e.Key()), longestMatched)/costBytes
				w.census.add(db, e, now)
			})
			if w.cursor != 0 {
				continue
			}
			w.scans[w.database].complete = true
			w.pending--
		}
		w.database = (w.database + 1) % len(w.scans)
	}
	return w.pending == 0
}
