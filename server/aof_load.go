package server

import (
	"fmt"
	"os"

	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/datadir"
	"github.com/lockstep-db/lockstep/server/internal/datadir/live"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// With appendonly yes the server starts from the log on disk: its base and the commands behind it
// give the data set and its position in the stream. Without a log, the server loads the snapshot of
// the save rules, which becomes the base of a new one.

// loadWithLog loads the data set, and calls done on the reactor when the log goes on.
func (s *Server) loadWithLog(done func(error)) {
	layout := s.layout()
	managed, runFile, claim := s.config.Managed, s.dataPath(live.LastRunFile), s.core.ConfiguredClaim()
	var left live.LastRun
	s.aof.Open(func(aof.Where) (found *aof.Stored, err error) {
		if found, err = s.findAOF(layout); err != nil || !managed {
			return found, err
		}
		if found == nil || found.Empty() { // what the last process has noted was about a log that is gone
			return found, live.NoteClaim(runFile, commit.ClaimsNothing)
		}
		left, err = live.BeginRun(runFile, claim == commit.ClaimsSynced)
		return found, err
	}, func(found *aof.Stored, err error) {
		if s.repl.lastRun = left; left.Intact {
			s.core.FoundIntact()
		}
		s.foundAOF(found, err, func(err error) {
			if left.Orderly && s.core.Intact() && err == nil {
				s.repl.LostNothing()
			}
			done(err)
		})
	})
}

// layout is where this server keeps its data.
func (s *Server) layout() datadir.Layout {
	return datadir.Layout{Dir: s.dataDir(), Snapshot: s.snapshotPath(), Log: s.aof.Where(), Follows: s.config.Managed || s.config.ReplicaOf != nil}
}

// heed logs a warning of package datadir, and returns its error. Any goroutine may call it.
func (s *Server) heed(warning string, err error) error {
	if warning != "" {
		s.log.Warningf("%s", warning)
	}
	return err
}

// findAOF looks for the log. It runs outside the reactor.
func (s *Server) findAOF(layout datadir.Layout) (*aof.Stored, error) {
	found, err := layout.OpenLog()
	return found.Log, s.heed(found.Warning, err)
}

func (s *Server) foundAOF(found *aof.Stored, err error, done func(error)) {
	switch {
	case err != nil:
		done(fmt.Errorf("load the append-only file: %w", err))
	case found == nil || found.Empty():
		s.loadSnapshot(func(file loadedFile, err error) {
			if err != nil {
				done(err)
				return
			}
			s.beginLogWith(found, file, done)
		})
	default:
		s.loadBase(found, false, done)
	}
}

// beginLogWith makes a snapshot the base of a new log. The log takes a copy of a file that keeps its name, because
// a user may overwrite that in place, and of one with padding, which a start would take for damaged commands.
func (s *Server) beginLogWith(found *aof.Stored, file loadedFile, done func(error)) {
	supersedes := s.supersedesSnapshot()
	base := live.Base{Path: file.path, Length: file.length, Copy: !supersedes || file.padded}
	if supersedes && file.path != "" {
		base.Taken = func() { s.removeSuperseded(file.path) }
	}
	s.aof.Begin(found, base, done)
}

// removeSuperseded removes a snapshot that has become the base of the log.
func (s *Server) removeSuperseded(path string) {
	if err := os.Remove(path); err != nil {
		s.log.Warningf("The snapshot is part of the log on disk now, and its old name cannot be removed: %v", err)
		return
	}
	s.log.Noticef("The snapshot %s is part of the log on disk now", path)
}

// loadBase loads the files, whose commands the stream has again, or has already.
func (s *Server) loadBase(found *aof.Stored, already bool, done func(error)) {
	path := found.Base()
	if path == "" {
		s.replayLog(found, 0, already, done)
		return
	}
	s.repl.work.Go(func() {
		file, isSnapshot, err := datadir.OpenBase(path)
		posted := s.reactor.Post(func() {
			switch {
			case err != nil:
				done(fmt.Errorf("load the append-only file: %w", err))
			case !isSnapshot:
				s.closeRead(file)
				s.replayLog(found, 0, already, done)
			default:
				s.loadSnapshotOfLog(file, found, already, done)
			}
		})
		if !posted && err == nil {
			_ = file.Close() // it was only read
		}
	})
}

// loadSnapshotOfLog loads the snapshot that the log begins with, and then the commands behind it. It
// keeps expired keys, because these commands may still use them.
func (s *Server) loadSnapshotOfLog(file *os.File, found *aof.Stored, already bool, done func(error)) {
	s.startLoad(file, loading{}, func(l *snapshot.Load, err error) {
		if err != nil {
			done(err)
			return
		}
		s.aof.BaseLoaded(l.Size)
		s.replayLog(found, l.Consumed, already, done)
	})
}
