package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// A log takes precedence over the snapshot beside it, which the next save replaces. That loses data if the log was
// switched off for a while, or if the snapshot is a backup that was put there. Loading the snapshot instead is
// not safe either: people cut a FLUSHALL off a log to undo it.

// standing is how a snapshot relates to the log beside it.
type standing uint8

const (
	covered  standing = iota + 1 // the log has all of its writes
	older                        // of unknown origin, but the log was written while it lay there
	doubtful                     // it may have data that the log lacks, or be meant to replace it
	newer                        // it has data that the log lacks, and no crash explains that
)

// evidence is what is known of both. Copying changes the times of files, so they alone never stop a start.
type evidence struct {
	snapshot snapshot.Preview
	saved    time.Time // when its file was written
	arrived  time.Time // when its file was written or moved there

	end      aof.End
	logged   time.Time // when the log's last file was written
	logEmpty bool
}

func (e evidence) standing() standing {
	at, history := e.snapshot.Position, e.end.History
	same := at.Known() && at.ID == history.ID
	earlier := same && at.Offset <= e.end.Offset || at.Known() && at.ID == history.Second && at.Offset < history.SecondNext
	// Each start renames the history, and the offset goes on.
	level := at.Known() && at.Offset == e.end.Offset && at.Offset > 0
	// Created is rounded down to a second.
	later := !e.saved.Before(e.logged) && e.snapshot.Created.Add(time.Second).After(e.end.Written)
	arrivedLater := !e.arrived.Before(e.logged)
	switch {
	case e.snapshot.Empty:
		return covered
	case earlier && at.Offset < e.end.Offset && e.end.Closed && e.saved.After(e.logged):
		return doubtful // a backup of this very server
	case earlier, level && !arrivedLater:
		return covered
	case e.logEmpty && e.end.Offset == 0:
		return newer
	case e.end.Closed && !e.end.Altered && (same || at.Known() && later && !level):
		return newer
	case same, arrivedLater, later:
		return doubtful
	}
	return older
}

// logLostItsEnd reports whether the snapshot is ahead only as after a power loss, which takes the unsynced end of a log.
func (e evidence) logLostItsEnd() bool {
	return !e.end.Closed && e.snapshot.Position.Known() && e.snapshot.Position.ID == e.end.History.ID
}

// supersedesLog reports whether the snapshot has all that the log has, or was made after the log's last write.
func (e evidence) supersedesLog() bool {
	at, history := e.snapshot.Position, e.end.History
	switch {
	case at.Known() && at.ID == history.ID:
		return at.Offset >= e.end.Offset
	case at.Known() && at.ID == history.Second:
		return at.Offset == e.end.Offset // a start has only renamed the history
	case e.end.Written.IsZero():
		return !e.saved.Before(e.logged)
	}
	return e.snapshot.Created.Add(time.Second).After(e.end.Written) // Created is rounded down
}

// passOverLog judges the log beside the snapshot that a server with appendonly no is about to load. path is a file of that log.
func (l Layout) passOverLog(path string) error {
	superseded, err := l.logIsSuperseded(path)
	if superseded {
		return nil
	}
	const advice = "set appendonly yes to load it, or move it away to begin with the snapshot"
	if err != nil {
		return fmt.Errorf("the append-only file %s cannot be compared with the snapshot %s (%w): %s", path, l.Snapshot, err, advice)
	}
	return fmt.Errorf("the append-only file %s may have data that the snapshot %s lacks, and appendonly is no: %s",
		path, l.Snapshot, advice)
}

func (l Layout) logIsSuperseded(path string) (bool, error) {
	if path == l.singlePath() { // Redis before 7 notes neither offsets nor times
		saved, err := os.Stat(l.Snapshot)
		if err != nil {
			return false, err
		}
		logged, err := os.Stat(path)
		return err == nil && !saved.ModTime().Before(logged.ModTime()), err
	}
	log, err := l.Log.Find()
	if err != nil {
		return false, err
	}
	base, err := VerifyBase(log)
	if err != nil {
		return false, err
	}
	end, err := log.Replay(base.Bytes, func(aof.Piece) error { return nil })
	if err != nil {
		return false, err
	}
	e, err := l.gather(log, end)
	return err == nil && e.supersedesLog(), err
}

// PassedOver describes a snapshot that is not loaded, because there is a log.
type PassedOver struct {
	Warning string // "": there is none, or the log has all of it
	AtRisk  bool   // it may be the only copy of some data
}

// PassOverSnapshot judges the snapshot beside a log that was read to its end.
func (l Layout) PassOverSnapshot(log *aof.Stored, end aof.End) (PassedOver, error) {
	e, err := l.gather(log, end)
	if errors.Is(err, fs.ErrNotExist) {
		return PassedOver{}, nil
	}
	ignored := fmt.Sprintf("The snapshot %s is not loaded, since there is a log on disk", l.Snapshot)
	instead := fmt.Sprintf("To begin with the snapshot instead, move %s away while no server runs", log.Dir)
	if err != nil {
		return PassedOver{Warning: fmt.Sprintf("%s. The two cannot be compared: %v", ignored, err)}, nil
	}
	switch s := e.standing(); {
	case s == covered:
		return PassedOver{}, nil
	case s == older:
		return PassedOver{Warning: ignored + ". " + instead}, nil
	case s == newer && !l.Follows:
		return PassedOver{}, fmt.Errorf("the snapshot %s has data that the append-only file in %s lacks, as after running with appendonly no or restoring a backup: move away the one that is not to be loaded", l.Snapshot, log.Dir)
	case l.LogImplied && !l.Follows && !e.logLostItsEnd():
		return PassedOver{}, fmt.Errorf("the snapshot %s may have data that the append-only file in %s lacks, "+
			"as after restoring a backup: move away the one that is not to be loaded, "+
			"or set appendonly yes to load the append-only file", l.Snapshot, log.Dir)
	}
	return PassedOver{Warning: ignored + ", but it may have data that the log lacks. " + instead, AtRisk: !l.Follows}, nil
}

func (l Layout) gather(log *aof.Stored, end aof.End) (evidence, error) {
	e := evidence{end: end}
	file, err := os.Open(l.Snapshot)
	if err != nil {
		return e, err
	}
	defer file.Close()
	if e.snapshot, err = snapshot.Peek(file); err != nil {
		return e, err
	}
	var saved, logged unix.Stat_t
	files := log.Files()
	if err := errors.Join(unix.Stat(l.Snapshot, &saved), unix.Stat(files[len(files)-1], &logged)); err != nil {
		return e, err
	}
	e.saved, e.arrived, e.logged = time.Unix(saved.Mtim.Unix()), time.Unix(saved.Ctim.Unix()), time.Unix(logged.Mtim.Unix())
	data, err := log.Data()
	e.logEmpty = data == ""
	return e, err
}

// StartFromLog is PassOverSnapshot for a server that is going to save. It gives a snapshot that is at risk a second name.
func (l Layout) StartFromLog(log *aof.Stored, end aof.End) (warning string, err error) {
	passed, err := l.PassOverSnapshot(log, end)
	if !passed.AtRisk {
		return passed.Warning, err
	}
	info, err := os.Stat(l.Snapshot)
	if err != nil {
		return "", err
	}
	kept := fmt.Sprintf("%s.not-loaded-%d", l.Snapshot, info.ModTime().UnixMilli())
	if err := (aof.Disk{}).Link(l.Snapshot, kept); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Sprintf("%s. Copy it now, since the next save replaces it: %v", passed.Warning, err), nil
	}
	return fmt.Sprintf("%s. Since the next save replaces it, it is kept as %s; remove that if it is not needed", passed.Warning, kept), nil
}
