package aof

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"
)

// TimeFormat spells the times of a log as exactly as it has them.
const TimeFormat = "2006-01-02T15:04:05.999Z07:00"

// Moment is where a log was at some time.
type Moment struct {
	file    string // the last one of it; "": the log is only a base
	size    int64  // of that file then
	trailer []byte // what a copy has behind that

	// Next is the first frame that is not part of it; its Written is zero when there is none.
	Next Frame
	// AfterBase says that a timestamp of the primary proves the base to be no newer.
	AfterBase bool
	// Untimed says that shared memory has writes behind the last frame, which are not part of it.
	Untimed bool
	// Missing is why writes that were answered before it may not be part of it, as in End.
	Missing error
	// Torn is what follows it in its file, and is not copied; nil: nothing or whole frames.
	Torn *TornEnd
}

// noBuffer ends every copy of a file of ours. Otherwise the copy's server would take the shared memory of
// the original: it would execute what was to be left out, and remove what the original still needs.
var noBuffer = appendBuffer(nil, "")

// moment is where the replay has come to in its files.
func (r *replay) moment() Moment {
	m := Moment{Missing: r.end.Missing, Torn: r.end.Torn}
	if r.name != r.baseName {
		m.file, m.size = r.path, r.at
	}
	if r.headed {
		m.trailer = noBuffer
	}
	return m
}

// Now finds the end of the log, with what only shared memory has. That stays where it is.
func (s *Stored) Now() (Moment, error) {
	tails := s.files.of(tail)
	if len(tails) == 0 {
		return Moment{}, nil
	}
	e := tails[len(tails)-1] // its heading tells all that is needed of those before
	r := &replay{into: func(Piece) error { return nil }, memory: s.Memory, sole: s.Sole, name: e.name, path: s.path(e.name), last: true, begun: e.headed}
	r.end.Offset = -1
	err := r.file(s.FS, 0)
	if err == nil {
		err = r.recall()
	}
	m := r.moment()
	if recalled := r.end.recalled; recalled != nil {
		m.trailer = append(recalled.frame(), m.trailer...)
	}
	return m, err
}

// ErrNoTimes says that commands of another server are in the log, which do not say when they were
// written.
var ErrNoTimes = errors.New("commands of another server are in the log, which do not say when they were written")

var errReached = errors.New("reached")

// CopyTo makes a log in another place, which is empty, with the state that this one had at a moment.
// If it is interrupted, there is no manifest, and so no log.
func (s *Stored) CopyTo(to Where, m Moment) error {
	if err := to.FS.MakeDir(to.Dir); err != nil {
		return err
	}
	var files manifest
	for _, e := range append(s.files.of(base), s.files.of(tail)...) {
		size := int64(-1)
		if s.path(e.name) == m.file {
			size = m.size
		}
		from := s.path(e.name)
		e.name = to.nameFor(e)
		if err := copyFile(s.FS, from, to, e.name, size, m.trailer); err != nil {
			return fmt.Errorf("copy %s: %w", from, err)
		}
		files = append(files, e)
		if size >= 0 {
			break
		}
	}
	return to.putManifest(files)
}

// nameFor is the name here of a file of another log. Under its own it would seem to belong to a log
// whose manifest is missing.
func (w Where) nameFor(e entry) string {
	switch {
	case e.part == tail:
		return w.tailName(e.seq)
	case IsSnapshot(e.name, nil):
		return w.baseName(e.seq)
	}
	return fmt.Sprintf("%s.%d.base.aof", w.Name, e.seq)
}

// linkOrCopy gives the log the file at path under a new name. Linux refuses a hard link to another
// user's file, such as a backup that root has restored, and to another volume; some volumes have
// no hard links at all.
func (w Where) linkOrCopy(path, name string) error {
	err := w.FS.Link(path, w.path(name))
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EXDEV) || errors.Is(err, errors.ErrUnsupported) {
		return copyFile(w.FS, path, w, name, -1, nil)
	}
	return err
}

// copyFile copies the first size bytes of a file and adds trailer, or the file as it is when size is negative.
func copyFile(from FS, path string, to Where, name string, size int64, trailer []byte) error {
	in, err := from.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := to.FS.Create(to.path(name))
	if err != nil {
		return err
	}
	if size < 0 {
		_, err = io.Copy(out, in)
	} else {
		if _, err = io.CopyN(out, in, size); err == nil {
			_, err = out.Write(trailer)
		}
	}
	if err == nil {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}
