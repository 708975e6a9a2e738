package persist

import (
	"fmt"
	"os"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// With appendonly yes the server starts from the log on disk: its base and the commands behind it
// give the data set and its position in the stream. Without a log, the server loads the snapshot of
// the save rules, which becomes the base of a new one.

// loadWithLog loads the data set, and calls done on the reactor when the log goes on.
func (l *Loader) loadWithLog(done func(error)) {
	layout := l.Layout()
	managed, runFile, claim := l.host.Config().Managed, l.dataPath(live.LastRunFile), l.core.ConfiguredClaim()
	var left live.LastRun
	l.aof.Open(func(aof.Where) (found *aof.Stored, err error) {
		if found, err = l.findAOF(layout); err != nil || !managed {
			return found, err
		}
		if found == nil || found.Empty() { // what the last process has noted was about a log that is gone
			return found, live.NoteClaim(runFile, commit.ClaimsNothing)
		}
		left, err = live.BeginRun(runFile, claim == commit.ClaimsSynced)
		return found, err
	}, func(found *aof.Stored, err error) {
		l.lastRun = left
		if left.Intact {
			l.core.FoundIntact()
		}
		l.foundAOF(found, err, func(err error) {
			isIntact := l.core.Intact() && err == nil
			if isIntact && (left.Orderly || l.aof.HasAllAcknowledged()) {
				l.node.LostNothing()
			}
			done(err)
		})
	})
}

// findAOF looks for the log. It runs outside the reactor.
func (l *Loader) findAOF(layout datadir.Layout) (*aof.Stored, error) {
	found, err := layout.OpenLog()
	return found.Log, l.Heed(found.Warning, err)
}

func (l *Loader) foundAOF(found *aof.Stored, err error, done func(error)) {
	switch {
	case err != nil:
		done(fmt.Errorf("load the append-only file: %w", err))
	case found == nil || found.Empty():
		l.loadSnapshot(func(file loadedFile, err error) {
			if err != nil {
				done(err)
				return
			}
			l.beginLogWith(found, file, done)
		})
	default:
		l.LoadAOF(found, false, done)
	}
}

// beginLogWith makes a snapshot the base of a new log. The log takes a copy of a file that keeps its name, because
// a user may overwrite that in place, and of one with padding, which a start would take for damaged commands.
func (l *Loader) beginLogWith(found *aof.Stored, file loadedFile, done func(error)) {
	supersedes := l.file.supersededByAOF()
	base := live.Base{Path: file.path, Length: file.length, Copy: !supersedes || file.padded}
	if supersedes && file.path != "" {
		base.Taken = func() { l.removeSuperseded(file.path) }
	}
	l.aof.Begin(found, base, done)
}

// removeSuperseded removes a snapshot that has become the base of the log.
func (l *Loader) removeSuperseded(path string) {
	if err := os.Remove(path); err != nil {
		l.log.Warningf("The snapshot is part of the log on disk now, and its old name cannot be removed: %v", err)
		return
	}
	l.log.Noticef("The snapshot %s is part of the log on disk now", path)
}

// LoadAOF loads the files, whose commands the stream has again, or has already.
func (l *Loader) LoadAOF(found *aof.Stored, already bool, done func(error)) {
	path := found.Base()
	if path == "" {
		l.host.Replay(found, 0, already, done)
		return
	}
	l.work.Go(func() {
		file, isSnapshot, err := datadir.OpenBase(path)
		posted := l.host.Post(func() {
			switch {
			case err != nil:
				done(fmt.Errorf("load the append-only file: %w", err))
			case !isSnapshot:
				l.closeRead(file)
				l.host.Replay(found, 0, already, done)
			default:
				l.loadSnapshotOfLog(file, found, already, done)
			}
		})
		if !posted && err == nil {
			_ = file.Close() // it was only read
		}
	})
}

// loadSnapshotOfLog loads the snapshot that the log begins with, and then the commands behind it. It
// keeps expired keys, because these commands may still use them.
func (l *Loader) loadSnapshotOfLog(file *os.File, found *aof.Stored, already bool, done func(error)) {
	l.startLoad(file, loadOptions{}, func(load *snapshot.Load, err error) {
		if err != nil {
			done(err)
			return
		}
		l.aof.BaseLoaded(load.Size)
		l.host.Replay(found, load.Consumed, already, done)
	})
}

// Layout is where this server keeps its data.
func (l *Loader) Layout() datadir.Layout {
	c := l.host.Config()
	return datadir.Layout{Dir: c.Dir, Snapshot: l.file.Path(), Log: l.aof.Where(), Follows: c.Managed || c.ReplicaOf != nil,
		LogImplied: c.AppendOnlyImplied}
}

// Heed logs a warning of package datadir, and returns its error. Any goroutine may call it.
func (l *Loader) Heed(warning string, err error) error {
	if warning != "" {
		l.log.Warningf("%s", warning)
	}
	return err
}
