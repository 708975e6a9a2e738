package persist

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/process/repeated"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// savePoint knows when the last snapshot was taken and whether the next one is due.
type savePoint struct {
	lastSave   int64         // unix seconds of the last good snapshot, for LASTSAVE
	savedAt    time.Duration // the same on the server's clock, because the wall clock may be set back
	triedAt    time.Duration // when the last one began, on the server's clock
	lastMillis int64         // how long the last one took; -1: there was none
	failed     bool          // the last one failed
	outrun     bool          // the last one ended because the primary's stream was faster than the disk
	why        error         // why it failed; nil when it did not
	running    bool          // in background
	scheduled  bool          // BGSAVE SCHEDULE and FLUSHALL: when the running one has ended
	dirtyAt    int64         // changes when the running one began
	saves      int64
	failedRow  int64         // how many have failed since the last good one
	final      atomic.Bool   // the snapshot before the end is being written; others may read this
	failures   repeated.Line // so that each reason is logged once, and not at each attempt
}

// retryDelay is how long to wait after a failed snapshot.
const retryDelay = 5 * time.Second

// Reset begins the time of the save rules, once the data set is loaded.
func (s *Saver) Reset() {
	p := &s.point
	p.lastSave, p.savedAt = s.clock.Unix, s.clock.Mono
	p.lastMillis = -1
}

// SaveIfDue starts a snapshot when a save rule or a client has asked for it.
func (s *Saver) SaveIfDue() {
	p := &s.point
	if p.running || !s.core.MaySnapshot(commit.ForSave) {
		return
	}
	if p.scheduled {
		p.scheduled = false
		_ = s.Start(func(error) {}) // Start has logged the reason of an error
		return
	}
	if rule, due := p.due(s.host.Config().Save, s.env.Stats.Dirty, s.clock.Mono); due && s.file.SavesByItself() {
		if !p.failed {
			s.log.Noticef("%d changes in %d seconds. Saving...", rule.Changes, rule.Seconds)
		}
		_ = s.Start(func(error) {}) // Start has logged the reason of an error
	}
}

// due finds the rule that asks for a snapshot now, on the server's clock.
func (p *savePoint) due(rules []config.SaveRule, changes int64, now time.Duration) (config.SaveRule, bool) {
	if (p.failed || p.outrun) && now-p.triedAt <= retryDelay {
		return config.SaveRule{}, false
	}
	for _, rule := range rules {
		if changes >= rule.Changes && int64((now-p.savedAt)/time.Second) > rule.Seconds {
			return rule, true
		}
	}
	return config.SaveRule{}, false
}

// Start begins a snapshot in the background, which waiting replicas get as well. It
// calls then once on the reactor when it has ended. It
// does not call then if the snapshot could not begin.
func (s *Saver) Start(then func(error)) error {
	p := &s.point
	s.begin()
	err := s.saveInBackground(func(err error) {
		s.ended(err)
		then(err)
	})
	if err != nil {
		s.ended(err)
		return err
	}
	if !p.failed {
		s.log.Noticef("Background saving started")
	}
	return nil
}

func (s *Saver) begin() {
	p := &s.point
	p.running, p.outrun, p.triedAt = true, false, s.clock.Elapsed()
	p.dirtyAt = s.env.Stats.Dirty
}

func (s *Saver) ended(err error) {
	p := &s.point
	p.running = false
	p.lastMillis = (s.clock.Elapsed() - p.triedAt).Milliseconds()
	switch { // a snapshot that ended for a reason other than the disk must not stop writes
	case errors.Is(err, snapshot.ErrCancelled):
		return
	case errors.Is(err, ErrSaveRunning): // another save has begun since a transaction asked for this one
		p.scheduled = true
		return
	}
	if p.outrun = errors.Is(err, live.ErrOutrun); !p.outrun {
		p.failed, p.why = err != nil, err // a server that is promoted must not refuse writes for the other reason
	}
	if err != nil {
		p.failedRow++
		s.aof.SnapshotFailed(err)
		if line, due := p.failures.Tell(err.Error(), s.clock.Mono); due {
			s.log.Warningf("Background saving error: %s; the previous snapshot is untouched", line)
		}
		return
	}
	s.succeeded()
	s.env.Stats.Dirty -= p.dirtyAt
	s.log.Noticef("Background saving terminated with success")
}

func (s *Saver) succeeded() {
	p := &s.point
	p.lastSave, p.savedAt = s.clock.Unix, s.clock.Mono
	p.failures, p.failedRow = repeated.Line{}, 0
	p.saves++
}

// SaveInForeground takes a snapshot while all clients wait. final says that the server exits afterwards.
func (s *Saver) SaveInForeground(final bool) error {
	p := &s.point
	p.triedAt = s.clock.Elapsed()
	p.final.Store(final)
	err := s.saveNow()
	p.final.Store(false)
	p.lastMillis = (s.clock.Elapsed() - p.triedAt).Milliseconds()
	p.failed, p.why = err != nil, err
	if err != nil {
		return fmt.Errorf("save snapshot: %w", err)
	}
	s.succeeded()
	s.env.Stats.Dirty = 0
	return nil
}

// Save saves the data, and then calls done with the outcome. It first tries to get a data file that another server held.
func (s *Saver) Save(done func(error)) {
	save := func() {
		if err := s.Start(done); err != nil {
			done(err)
		}
	}
	if s.file.MayWrite() == nil {
		save()
		return
	}
	lock, take := s.file.retry()
	s.host.OnLocks(lock, func(err error) {
		take(err)
		save()
	})
}

// Schedule has a save begin as soon as one can.
func (s *Saver) Schedule() { s.point.scheduled = true }

// Unschedule withdraws Schedule, and reports whether a save was scheduled.
func (s *Saver) Unschedule() (was bool) {
	was, s.point.scheduled = s.point.scheduled, false
	return was
}

// Saving reports whether a save of the data file is under way in the background.
func (s *Saver) Saving() bool { return s.point.running }

// Failed reports whether the last save has failed.
func (s *Saver) Failed() bool { return s.point.failed }

// Failure is why the last save has failed, or nil.
func (s *Saver) Failure() error { return s.point.why }

// Final reports whether the snapshot before the exit is being written. Any goroutine may call it.
func (s *Saver) Final() bool { return s.point.final.Load() }

// SaveStats is what INFO shows about saves of the data file.
type SaveStats struct {
	LastSave   int64         // in Unix seconds
	LastMillis int64         // how long the last attempt took; -1: there was none
	Began      time.Duration // the last attempt, on the server's clock
	Saves      int64
	Failures   int64 // since the last good save
}

// Stats returns the numbers about saves.
func (s *Saver) Stats() SaveStats {
	p := &s.point
	return SaveStats{LastSave: p.lastSave, LastMillis: p.lastMillis, Began: p.triedAt, Saves: p.saves, Failures: p.failedRow}
}

// ResetStats is for CONFIG RESETSTAT.
func (s *Saver) ResetStats() { s.point.saves = 0 }
