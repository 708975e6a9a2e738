package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/lockstep-db/lockstep/server/durable"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/log/aof"
)

// A primary that was replaced may have written what its successor does not have. Before it takes
// over the successor's data, it saves that part in files named diverged-*.

// savedTail describes the data that was set aside before a full resynchronization
// replaced it.
type savedTail struct {
	file  string
	bytes int64
}

// tailName names the history and the range of bytes that a file holds, as a stream or as
// a snapshot.
func tailName(t *link.Tail, extension string) string {
	return fmt.Sprintf("diverged-%s-%d-%d.%s", t.History, t.From, t.Through, extension)
}

// saveTail writes the bytes of a tail durably into dir, if there are any. past reads those that
// are no longer in memory.
func saveTail(t *link.Tail, past *aof.Reader, dir string) error {
	var err error
	switch {
	case past != nil:
		defer past.Close()
		err = copyTail(t, past, filepath.Join(dir, tailName(t, "resp")))
	case t != nil && t.Bytes != nil:
		err = durable.Replace(filepath.Join(dir, tailName(t, "resp")), t.Bytes, 0o644)
	}
	if err != nil {
		return fmt.Errorf("save divergent tail: %w", err)
	}
	return nil
}

// copyTail copies a tail from the log on disk to a file of its own.
func copyTail(t *link.Tail, past *aof.Reader, path string) error {
	file, err := durable.Create(path, 0o644)
	if err != nil {
		return err
	}
	// The log has been handed all of the tail, and writes the missing part in a moment.
	left := t.Through - t.From + 1
	for began := time.Now(); left > 0 && err == nil; {
		before := left
		err = past.More(func(p []byte) error {
			p = p[:min(int64(len(p)), left)]
			left -= int64(len(p))
			_, err := file.Write(p)
			return err
		})
		switch {
		case left < before:
			began = time.Now()
		case err == nil && time.Since(began) > diskHangs:
			err = errDiskHangs
		default:
			time.Sleep(pastPause)
		}
	}
	if err == nil {
		err = file.Complete()
	}
	if err == nil {
		err = file.TakeName()
	}
	if err != nil {
		file.Discard()
		return err
	}
	return durable.SyncDir(file.Dir())
}

// divergedSnapshot matches only the names that keepDivergedSnapshot gives.
var divergedSnapshot = regexp.MustCompile(`^diverged-[0-9a-f]{40}-[0-9]+-[0-9]+\.rdb$`)

// keepDivergedSnapshot gives the snapshot at path, which is about to be replaced, a second name,
// because it is the only copy of the tail. Only the newest such snapshot is kept, since each is as
// large as the data set. Without a snapshot there it keeps nothing.
func keepDivergedSnapshot(tail *link.Tail, path string) (savedTail, error) {
	dir, name := filepath.Dir(path), tailName(tail, "rdb")
	older, _ := filepath.Glob(filepath.Join(dir, "diverged-*.rdb")) // fails only for a wrong pattern
	switch err := (aof.Disk{}).Link(path, filepath.Join(dir, name)); {
	case errors.Is(err, fs.ErrNotExist):
		return savedTail{}, nil // there never was one
	case err != nil:
		return savedTail{}, err
	}
	for _, old := range older {
		if divergedSnapshot.MatchString(filepath.Base(old)) {
			_ = os.Remove(old) // best effort: it costs space only
		}
	}
	return savedTail{name, tail.Through - tail.From + 1}, nil
}
