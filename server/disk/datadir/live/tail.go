package live

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/tailname"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A primary that was replaced may have written what its successor does not have. Before it takes
// over the successor's data, it saves that part in files named diverged-*.

// TailName is the name of the file with a tail's commands.
func TailName(t *link.Tail) tailname.Name {
	return tailname.Name{History: t.History, From: t.From, Through: t.Through}
}

// PrepareTail returns a function that saves a tail durably in a directory, off the event loop. t may be nil, and is
// cut to what can be saved.
func (l *Log) PrepareTail(t *link.Tail) (save func(dir string) error) {
	db := 0
	if t != nil && t.Bytes != nil {
		db = l.tailDatabase(t)
	}
	var past *aof.Reader // works also when the AOF is switched off meanwhile
	if t != nil && t.OnDisk {
		past = l.files.Reader(t.From)
	}
	return func(dir string) error {
		err := saveTail(t, db, past, dir)
		l.host.Post(func() { l.noteTailRead(err) })
		return err
	}
}

// saveTail writes the bytes of a tail durably into dir, if there are any, behind a SELECT. Those in memory
// begin in database db; past reads those that are no longer there.
func saveTail(t *link.Tail, db int, past *aof.Reader, dir string) error {
	var err error
	switch {
	case past != nil:
		defer past.Close()
		err = writeTail(t, dir, func(file io.Writer) error { return copyTail(t, past, file) })
	case t != nil && t.Bytes != nil:
		err = writeTail(t, dir, func(file io.Writer) error { return beginTail(file, db, t.Bytes) })
	}
	if err != nil {
		return fmt.Errorf("save divergent tail: %w", err)
	}
	return nil
}

// writeTail makes the file of a tail, with what fill writes.
func writeTail(t *link.Tail, dir string, fill func(io.Writer) error) error {
	return durable.ReplaceWith(filepath.Join(dir, TailName(t).String()), durable.FileMode, fill)
}

// beginTail writes the first commands of a tail, and their database before them.
func beginTail(file io.Writer, db int, commands []byte) error {
	_, err := file.Write(resp.AppendCommand(nil, []byte("SELECT"), strconv.AppendInt(nil, int64(db), 10)))
	if err == nil {
		_, err = file.Write(commands)
	}
	return err
}

// copyTail copies a tail from the log on disk.
func copyTail(t *link.Tail, past *aof.Reader, file io.Writer) error {
	start, err := past.Rewind()
	// The log has been handed all of the tail, and writes the missing part in a moment.
	left, length, db := t.Through-start.Offset, t.Through-t.From+1, start.DB
	for began := time.Now(); left > 0 && err == nil; {
		before := left
		err = past.More(func(p []byte) (err error) {
			earlier := min(int64(len(p)), max(0, left-length)) // bytes before the tail
			db, left = selectedAfter(db, p[:earlier]), left-earlier
			p = p[earlier:min(int64(len(p)), earlier+left)]
			if len(p) > 0 && left == length {
				err = beginTail(file, db, p)
			} else if len(p) > 0 {
				_, err = file.Write(p)
			}
			left -= int64(len(p))
			return err
		})
		switch {
		case left < before:
			began = time.Now()
		case err == nil && time.Since(began) > commit.DiskHangs:
			err = commit.ErrDiskHangs
		default:
			time.Sleep(pastPause)
		}
	}
	return err
}

// KeepDivergedSnapshot gives the snapshot at path, which is about to be replaced, a second name,
// because it is the only copy of the tail. Only the newest such snapshot is kept, since each is as
// large as the data set. Without a snapshot there it keeps nothing.
func KeepDivergedSnapshot(tail *link.Tail, path string) (*instance.SavedTail, error) {
	dir, name := filepath.Dir(path), TailName(tail)
	name.Snapshot = true
	older, _ := os.ReadDir(dir) // best effort: older snapshots cost space only
	switch err := (aof.Disk{}).Link(path, filepath.Join(dir, name.String())); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil // there never was one
	case err != nil:
		return nil, err
	}
	for _, old := range older {
		if saved, isTail := tailname.Parse(old.Name()); isTail && saved.Snapshot {
			_ = os.Remove(filepath.Join(dir, old.Name()))
		}
	}
	return &instance.SavedTail{File: name.String(), Bytes: tail.Through - tail.From + 1}, nil
}
