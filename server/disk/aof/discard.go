package aof

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
)

// discarded is the name that the manifest has while its files are removed. Renaming it takes no space, and ends
// the log at once: a start must not take what a crash has left of it for the data.
func (w Where) discarded() string { return w.path(w.Name + ".discarded") }

// Discard closes the log, and removes its files and its shared memory. It works on a full volume.
func (l *Log) Discard() error {
	l.Abandon()
	_ = l.Close() // nothing in it is needed any more
	w := l.o.Where
	if err := w.FS.Rename(w.Manifest(), w.discarded()); err != nil {
		return err
	}
	l.writer.forgetBuffer()
	return w.FinishDiscard()
}

// FinishDiscard completes a Discard that a crash has interrupted, if there is one.
func (w Where) FinishDiscard() error {
	if _, err := w.FS.Size(w.discarded()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if _, err := w.FS.Size(w.Manifest()); !errors.Is(err, fs.ErrNotExist) {
		return err // the files are those of another log, which a person may have put here
	}
	names, err := w.FS.List(w.Dir)
	if err == nil {
		err = w.FS.SyncDir(w.Dir)
	}
	ours := regexp.MustCompile(`^` + regexp.QuoteMeta(w.Name) + `(\.\d+\.(base\.(rdb|aof)|incr\.aof))?$`)
	for _, name := range names {
		if err == nil && ours.MatchString(name) {
			err = w.FS.Remove(w.path(name))
		}
	}
	if err == nil {
		err = w.FS.SyncDir(w.Dir)
	}
	if err == nil {
		err = w.FS.Remove(w.discarded())
	}
	if err != nil {
		return fmt.Errorf("remove the discarded log in %s: %w", w.Dir, err)
	}
	return nil
}

// Verify has the log given up if somebody has removed a file that a start needs: an open file takes writes also
// without a name. The channel is closed when that was checked, and all that was committed before is written.
func (l *Log) Verify() <-chan struct{} {
	done := make(chan struct{})
	l.do(func() {
		defer close(done)
		w := &l.writer
		needed := []string{w.Manifest()}
		for _, e := range slices.Concat(w.files.of(base), w.files.of(tail)) {
			needed = append(needed, w.path(e.name))
		}
		for _, path := range needed {
			if _, err := w.FS.Size(path); w.complete && errors.Is(err, fs.ErrNotExist) {
				w.giveUp(fmt.Errorf("%s was removed; a new base is needed", path))
				w.publish()
			}
		}
	})
	return done
}
