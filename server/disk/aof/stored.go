package aof

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Stored is a log as a server has left it.
type Stored struct {
	Where
	files manifest
}

// Find looks for a log; nil when there is none. Files with data that no manifest lists are an
// error.
func (w Where) Find() (*Stored, error) {
	m, err := w.manifest()
	if err != nil {
		return nil, err
	}
	if m == nil {
		return nil, w.unlisted(nil)
	}
	return &Stored{Where: w, files: m}, nil
}

// Unlisted returns an error if the manifest lacks the newest files with data. A start refuses such a log.
func (s *Stored) Unlisted() error {
	err := s.unlisted(s.files)
	if err != nil {
		// A server that runs may have begun a file since the manifest was read.
		if now, _ := s.manifest(); now != nil {
			return s.unlisted(now)
		}
	}
	return err
}

// IsSnapshot reports whether to read a base as a snapshot, given its path and its first bytes, which are fewer
// than rdb.MagicLen only if it has no more. A file with a snapshot's name that begins otherwise, or is empty,
// is a damaged one, and must not pass for a file of commands.
func IsSnapshot(base string, begin []byte) bool {
	return rdb.HasMagic(begin) || strings.HasSuffix(base, ".base.rdb")
}

// Single is one file with commands, without a manifest. A snapshot may come before them.
func Single(files FS, path string) *Stored {
	name := filepath.Base(path)
	return &Stored{Where: Where{FS: files, Dir: filepath.Dir(path), Name: name}, files: manifest{{name: name, seq: 1, part: base}}}
}

// ErrOtherFiles says that a log is there already, which does not begin with the file to take over.
var ErrOtherFiles = errors.New("names other files already")

// TakeOver makes the one file in which Redis kept its log before version 7 the base of a log
// here, as Redis 7 does. It may be repeated after a crash.
func (w Where) TakeOver(old string) error {
	m, err := w.manifest()
	if err != nil {
		return err
	}
	if m == nil {
		if err := w.FS.MakeDir(w.Dir); err != nil {
			return err
		}
		if err := w.putManifest(manifest{{name: w.Name, seq: 1, part: base}}); err != nil {
			return err
		}
	} else if b := m.of(base); len(b) == 0 || b[0].name != w.Name {
		return fmt.Errorf("%s %w", w.Manifest(), ErrOtherFiles)
	} else if err := w.mayBegin(w.Name); err != nil { // it was taken over before, and this is another one
		return err
	}
	if err := w.FS.Rename(old, w.path(w.Name)); err != nil {
		return err
	}
	return w.FS.SyncDir(w.Dir)
}

// Base is the path of the file that the log begins with, and "" when it begins without
// data. It is a snapshot, or commands, or a snapshot followed by commands.
func (s *Stored) Base() string {
	if b := s.files.of(base); len(b) > 0 {
		return s.path(b[0].name)
	}
	return ""
}

// Empty reports whether nothing was ever kept there: the log was being begun when its server ended.
func (s *Stored) Empty() bool { return len(s.Files()) == 0 }

// Files are the paths of all files that make up the log, in order.
func (s *Stored) Files() []string {
	var paths []string
	for _, e := range append(s.files.of(base), s.files.of(tail)...) {
		paths = append(paths, s.path(e.name))
	}
	return paths
}

// Piece is some whole commands, as many as there were at once. Transactions are whole, too.
type Piece struct {
	Commands []byte // the receiver's from now on
	// Offset is how many bytes of the stream are before the commands; -1 when they are not
	// part of it.
	Offset int64
}

// End is where a log ends.
type End struct {
	// Position is what the log says of its end, but for the database. Its History is empty
	// when the last commands have no offset: another server has written them.
	Position
	Torn    *TornEnd  // nil: the log is whole
	Written time.Time // when the last frame was; zero when there was none
	// Missing is why the last writes of the process before may not be there although it had answered
	// them: it was killed, and the shared memory that held them is of no use, or see Where.Sole.
	// nil: nothing is missing.
	Missing error
	// Altered says that the log does not end as a Log has left it: it was repaired, or another server has written to it.
	Altered bool
	// Closed says that the log ends with the mark of an orderly close, so no crash has shortened it.
	Closed bool

	unused string // the last file, if it holds nothing
	bytes  int64  // of the files behind the base

	doubtful *doubtfulEnd // nil: the last file is not as a Log has left it
	recalled *recalled    // nil: the file has everything
	left     func()       // removes the buffer of the process before; nil: it is not this log's
}

// TornEnd is the rest of an interrupted write at the end of the log. No client has got a
// reply to it.
type TornEnd struct {
	File  string
	At    int64 // the file is good up to here
	Bytes int64 // behind it
	Why   string
	// Doubtful says that writes of another server may be among these bytes. Keep saves them.
	Doubtful bool

	name string
}

func (t *TornEnd) String() string {
	return fmt.Sprintf("%s is good up to byte %d; the %d bytes behind it are the rest of a write that was under way when the server ended (%s)", t.File, t.At, t.Bytes, t.Why)
}

// DamageError says that a log is damaged where it was whole once.
type DamageError struct {
	File string
	At   int64 // the file is good up to here
	Why  string

	cause    error // nil unless the file system has reported it
	short    bool  // because the file ends there
	commands span  // that the line at At announces; zero: there is no such line
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("%s is damaged at byte %d: %s", e.File, e.At, e.Why)
}

func (e *DamageError) Unwrap() error { return e.cause }

// Replay reads everything after the base's snapshot, which is baseFrom bytes long, and
// passes it to into. It changes nothing: Continue removes the torn end that End
// describes. A damaged log gives a DamageError.
func (s *Stored) Replay(baseFrom int64, into func(Piece) error) (End, error) {
	return s.replay(baseFrom, &replay{into: into})
}

// ReplayReusing is Replay for a receiver that is done with its pieces soon. spare returns the Commands of such a piece,
// which are then overwritten, or nil. Without it a replay leaves as much garbage as the log is long.
func (s *Stored) ReplayReusing(baseFrom int64, spare func() []byte, into func(Piece) error) (End, error) {
	return s.replay(baseFrom, &replay{into: into, spare: spare})
}

// Frame is what was written at once: some whole commands.
type Frame struct {
	Piece
	Written time.Time // zero when another server has written them
	File    string    // that they are in
	At      int64     // where they begin there, with the line that describes them
}

// Frames reads the same as Replay, one frame after the other, and stops when each returns an error.
func (s *Stored) Frames(baseFrom int64, each func(Frame) error) (End, error) {
	return s.replay(baseFrom, &replay{each: each, into: func(Piece) error { return nil }})
}

// Locate says, for people, where a command is that Replay passes on after so many bytes.
func (s *Stored) Locate(baseFrom, before int64) string {
	place := "in " + s.Dir
	r := &replay{lends: true}
	r.into = func(p Piece) error {
		if before -= int64(len(p.Commands)); before >= 0 {
			return nil
		}
		place = fmt.Sprintf("at byte %d of %s", r.at+before, r.path) // r.at is behind the piece
		if r.end.recalled != nil {
			place = "in the shared memory that continues " + r.path
		}
		return errReached
	}
	_, _ = s.replay(baseFrom, r) // then the directory has to do
	return place
}
