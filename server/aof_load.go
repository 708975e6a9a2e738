package server

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/datadir/live"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// With appendonly yes the server starts from the log on disk: its base and the commands behind it
// give the data set and its position in the stream. Without a log, the server loads the snapshot of
// the save rules, which becomes the base of a new one.

// loadWithLog loads the data set, and calls done on the reactor when the log goes on.
func (s *Server) loadWithLog(done func(error)) {
	old := s.dataPath(s.config.AppendFilename)
	managed, runFile, claim := s.config.Managed, s.dataPath(live.LastRunFile), s.core.ConfiguredClaim()
	var left live.LastRun
	s.aof.Open(func(where aof.Where) (found *aof.Stored, err error) {
		if found, err = s.findAOF(where, old); err != nil || !managed {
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

// findAOF looks for the log, also in the one file that Redis kept before version 7. It runs outside
// the reactor.
func (s *Server) findAOF(where aof.Where, old string) (*aof.Stored, error) {
	switch info, err := os.Stat(old); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, err
	case info.Mode().IsRegular() && info.Size() > 0:
		err := where.TakeOver(old)
		if errors.Is(err, aof.ErrOtherFiles) {
			return s.findBeside(where, old, info.ModTime())
		}
		if err != nil {
			return nil, fmt.Errorf("take over the append-only file %s: %w", old, err)
		}
	}
	return where.Find()
}

// findBeside goes by the manifest, as Redis does, although the one file of an older Redis is there too. It
// refuses if that file may have the newer data.
func (s *Server) findBeside(where aof.Where, old string, written time.Time) (*aof.Stored, error) {
	found, err := where.Find()
	if err != nil {
		return nil, err
	}
	listed, err := os.Stat(where.Manifest())
	if err != nil {
		return nil, err
	}
	if found == nil || found.Empty() || written.After(listed.ModTime()) {
		return nil, fmt.Errorf("there are two, %s and %s, and the first may have the newer data: move away the one that is not to be loaded", old, where.Dir)
	}
	s.log.Warningf("The append-only file %s is not loaded, since the log in %s is newer. To begin with that file instead, stop this server and move the directory away; otherwise remove the file", old, where.Dir)
	return found, nil
}

// ignoredLog returns the file with data of a log that a start with appendonly no leaves alone;
// "" when there is none.
func (s *Server) ignoredLog() (string, error) {
	old := s.dataPath(s.config.AppendFilename)
	if info, err := os.Stat(old); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		return old, nil
	}
	found, err := s.aof.Where().Find()
	if found == nil || err != nil {
		return "", err
	}
	return found.Data()
}

// heedLog handles a log that exists although appendonly is no. Without a snapshot the data would
// seem to be gone, so that is an error.
func (s *Server) heedLog(haveSnapshot bool) error {
	switch path, err := s.ignoredLog(); {
	case err != nil:
		s.log.Warningf("An append-only file is there, and is not loaded since appendonly is no: %v", err)
	case path == "":
	case haveSnapshot:
		s.log.Warningf("The append-only file %s is not loaded, since appendonly is no; %s is. If the append-only file is the newer one, stop this server and start it with appendonly yes; otherwise remove it", path, s.snapshotPath())
	default:
		return fmt.Errorf("the data is in the append-only file %s, and appendonly is no: set it to yes, or move the file away to begin without data", path)
	}
	return nil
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
		if s.supersedesSnapshot() {
			s.tellOfSnapshot()
		}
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

// tellOfSnapshot logs that the server ignores a snapshot because there is a log. A user may have
// put the snapshot there to restore it.
func (s *Server) tellOfSnapshot() {
	snapshot, log := s.snapshotPath(), s.aof.Where().Dir
	s.background.Go(func() {
		if _, err := os.Stat(snapshot); err == nil {
			s.log.Warningf("The snapshot %s is not loaded, since there is a log on disk. To begin with the snapshot instead, remove %s", snapshot, log)
		}
	})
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
		file, isSnapshot, err := openBase(path)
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

// openBase opens a file and reports whether it begins with a snapshot.
func openBase(path string) (file *os.File, isSnapshot bool, err error) {
	if file, err = os.Open(path); err != nil {
		return nil, false, err
	}
	var magic [rdb.MagicLen]byte
	n, err := io.ReadFull(file, magic[:])
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		_ = file.Close() // it was only read
		return nil, false, err
	}
	return file, aof.IsSnapshot(path, magic[:n]), nil
}
