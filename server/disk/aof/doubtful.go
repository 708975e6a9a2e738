package aof

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// When a sync fails, Linux marks the pages clean that it could not write, and keeps them in its cache. The next process
// reads them as if they were on the disk, and its own sync succeeds without writing them. So a start writes the end of
// the last file once more, from the last place that the file itself shows to have been synced.

// place is a position between two lines of a file, with all that is needed to read on from there.
type place struct {
	at       int64
	position Position
	salt     uint32
	headed   bool
}

// syncedPlaces follows a replay. To keep only two places makes the doubtful end up to twice as long as need be.
type syncedPlaces struct {
	sure, next place // the file is on the disk up to sure
}

func (r *replay) place() place { return place{r.at, r.end.Position, r.salt, r.headed} }

// noteSynced is called before a frame, which says up to which offset the stream was synced when it was written.
func (r *replay) noteSynced(synced int64) {
	if p := &r.places; !p.next.headed || synced > p.next.position.Offset {
		p.sure, p.next = p.next, r.place()
	}
}

// doubtfulEnd is the part of the last file that was replayed, and may not be on the disk.
type doubtfulEnd struct {
	path string
	from place
	to   int64
}

// rewriter is an FS that can write a part of a file again, durably. Others are taken to forget nothing.
type rewriter interface {
	WriteAgain(path string, from, to int64) error
}

// errEndChanged says that the kernel has dropped pages since the replay which it had never written.
var errEndChanged = errors.New("its end has changed since it was loaded, after a failed sync; the next start cuts that end")

// secure brings a doubtful end to the disk.
func (w Where) secure(d *doubtfulEnd) error {
	files, can := w.FS.(rewriter)
	if d == nil || !can {
		return nil
	}
	if err := files.WriteAgain(d.path, d.from.at, d.to); err != nil {
		return err
	}
	f, err := openAt(w.FS, d.path, d.from.at)
	if err != nil {
		return err
	}
	defer f.Close()
	r := &replay{into: func(Piece) error { return nil }, lends: true, path: d.path, in: bufio.NewReaderSize(f, 1<<20),
		at: d.from.at, salt: d.from.salt, headed: d.from.headed, end: End{Position: d.from.position}}
	for r.at < d.to {
		if err := r.next(); err != nil {
			return fmt.Errorf("%w (%v)", errEndChanged, err) //nolint:errorlint // a start must not take this for lasting damage
		}
	}
	return nil
}

// WriteAgain writes the bytes of a file between two places over themselves, and syncs the file.
func (Disk) WriteAgain(path string, from, to int64) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrPermission) {
		return nil // no process of this user has written it
	}
	if err != nil {
		return err
	}
	_, err = io.Copy(io.NewOffsetWriter(f, from), io.NewSectionReader(f, from, to-from))
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
