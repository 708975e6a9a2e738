package server

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/datadir/live"
	"github.com/lockstep-db/lockstep/server/repeated"
	"github.com/lockstep-db/lockstep/server/snapshot"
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

func (p *savePoint) reset(s *Server) {
	p.lastSave, p.savedAt = s.clock.Unix, s.clock.Mono
	p.lastMillis = -1
}

// check starts a snapshot when a save rule or a client has asked for it.
func (p *savePoint) check(s *Server) {
	if p.running || !s.core.MaySnapshot(commit.ForSave) {
		return
	}
	if p.scheduled {
		p.scheduled = false
		_ = p.start(s) // start has logged the reason of an error
		return
	}
	if rule, due := p.due(s.config.Save, s.env.Stats.Dirty, s.clock.Mono); due && s.savesByItself() {
		if !p.failed {
			s.log.Noticef("%d changes in %d seconds. Saving...", rule.Changes, rule.Seconds)
		}
		_ = p.start(s) // start has logged the reason of an error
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

// start begins a snapshot in the background. Replicas that wait for one get the same.
func (p *savePoint) start(s *Server) error { return p.startThen(s, func(error) {}) }

// startThen begins a snapshot, and calls then once on the reactor when it has ended. It
// does not call then if the snapshot could not begin.
func (p *savePoint) startThen(s *Server, then func(error)) error {
	p.begin(s)
	err := s.saveInBackground(func(err error) {
		p.ended(s, err)
		then(err)
	})
	if err != nil {
		p.ended(s, err)
		return err
	}
	if !p.failed {
		s.log.Noticef("Background saving started")
	}
	return nil
}

func (p *savePoint) begin(s *Server) {
	p.running, p.outrun, p.triedAt = true, false, s.clock.Elapsed()
	p.dirtyAt = s.env.Stats.Dirty
}

func (p *savePoint) ended(s *Server, err error) {
	p.running = false
	p.lastMillis = (s.clock.Elapsed() - p.triedAt).Milliseconds()
	switch { // a snapshot that ended for a reason other than the disk must not stop writes
	case errors.Is(err, snapshot.ErrCancelled):
		return
	case errors.Is(err, errSaveRunning): // another save has begun since a transaction asked for this one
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
	p.succeeded(s)
	s.env.Stats.Dirty -= p.dirtyAt
	s.log.Noticef("Background saving terminated with success")
}

func (p *savePoint) succeeded(s *Server) {
	p.lastSave, p.savedAt = s.clock.Unix, s.clock.Mono
	p.failures, p.failedRow = repeated.Line{}, 0
	p.saves++
}

// foreground takes a snapshot while all clients wait.
func (p *savePoint) foreground(s *Server) error {
	p.triedAt = s.clock.Elapsed()
	p.final.Store(s.stopping != nil)
	err := s.saveNow()
	p.final.Store(false)
	p.lastMillis = (s.clock.Elapsed() - p.triedAt).Milliseconds()
	p.failed, p.why = err != nil, err
	if err != nil {
		return fmt.Errorf("save snapshot: %w", err)
	}
	p.succeeded(s)
	s.env.Stats.Dirty = 0
	return nil
}
