package aof

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"
	"time"
)

// TimeFormat spells the times of a log as exactly as it has them.
const TimeFormat = "2006-01-02T15:04:05.999Z07:00"

// Moment is where a log was at some time.
type Moment struct {
	file string // the last one of it
	size int64  // of that file then
	// Next is the first frame that is not part of it; its Written is zero when there is none.
	Next Frame
}

// ErrNoTimes says that commands of another server are in the log, which do not say when they were
// written.
var ErrNoTimes = errors.New("commands of another server are in the log, which do not say when they were written")

var errReached = errors.New("reached")

// Before finds the end that the log had at a time. What was written in that millisecond is not part of
// it, so the time of a command leads to the state before it.
func (s *Stored) Before(baseFrom int64, at time.Time) (m Moment, err error) {
	_, err = s.Frames(baseFrom, func(f Frame) error {
		switch {
		case f.Written.IsZero():
			return fmt.Errorf("%s: %w", f.File, ErrNoTimes)
		case !f.Written.Before(at):
			m = Moment{file: f.File, size: f.At, Next: f}
			return errReached
		}
		return nil
	})
	if errors.Is(err, errReached) {
		err = nil
	}
	return m, err
}

// CopyTo makes a log in another place, which is empty, with the state that this one had at a moment;
// the zero Moment is its end. If it is interrupted, there is no manifest, and so no log.
func (s *Stored) CopyTo(to Where, m Moment) error {
	if err := to.FS.MakeDir(to.Dir); err != nil {
		return err
	}
	var files manifest
	noBuffer := appendBuffer(nil, "") // what the log's own buffer has would follow a cut, too
	for _, e := range append(s.files.of(base), s.files.of(tail)...) {
		size := int64(-1)
		if s.path(e.name) == m.file {
			size = m.size
		}
		if err := copyFile(s.FS, s.path(e.name), to, e.name, size, noBuffer); err != nil {
			return fmt.Errorf("copy %s: %w", s.path(e.name), err)
		}
		files = append(files, e)
		if size >= 0 {
			break
		}
	}
	return to.putManifest(files)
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
