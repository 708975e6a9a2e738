package aof

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
)

// A removal deletes files beside the writer. ext4 takes half a second for a gigabyte, and a new base makes
// the old one and its whole tail unnecessary at once. Clients would wait for that.
//
// The manifest lists the files as waste until they are gone, so a crash may interrupt a removal.
type removal struct {
	began int64         // a stamp
	ended chan struct{} // closed when gone is set
	gone  []string
	// endIsQueued says that a job in the queue will finish it.
	endIsQueued bool

	// The files take their room until the end. So Progress goes on from the sizes that it had before: it
	// adds these bytes, which may be negative, to the new ones.
	tailBytes, backlogBytes int64
	then                    []func(error) // see afterRemoval
}

// clean begins to remove the files that are not needed any more. No other removal may be under way. What
// cannot be removed stays on the list, for the next time.
func (w *writer) clean() error {
	if w.unsure { // the manifest on the disk may list files that this one does not need
		if err := w.list(w.files); err != nil {
			return err
		}
	}
	files, shown := w.unused(), w.log.Progress()
	if len(files) == 0 {
		return nil
	}
	r := &removal{began: stamp(), ended: make(chan struct{}),
		tailBytes: shown.TailBytes - w.tailBytes(), backlogBytes: shown.BacklogBytes - w.backlogBytes()}
	w.removal = r
	go func() {
		r.gone = w.removeWaste(files)
		close(r.ended)
	}()
	return nil
}

// unused is the waste that is not read back for replicas either.
func (w *writer) unused() manifest {
	return slices.DeleteFunc(w.files.of(waste), func(e entry) bool { return w.inPast(e.name) })
}

// afterRemoval calls fn when no removal is under way, and Progress shows that. The error is that of finishRemoval.
func (w *writer) afterRemoval(fn func(error)) {
	if r := w.removal; r != nil {
		r.then = append(r.then, fn)
	} else {
		fn(nil)
	}
}

func (w *writer) removingSince() int64 {
	if w.removal == nil {
		return 0
	}
	return w.removal.began
}

// removalEnded is closed when finishRemoval need not wait; nil if there is nothing to queue.
func (w *writer) removalEnded() <-chan struct{} {
	if w.removal == nil || w.removal.endIsQueued {
		return nil
	}
	return w.removal.ended
}

// queueEndOfRemoval has the removal finished behind the commands that are queued. Those may have waited for the two syncs of the
// change that began the removal, and the next manifest takes two more.
func (w *writer) queueEndOfRemoval() {
	r := w.removal
	r.endIsQueued = true
	w.log.do(func() {
		if w.removal == r {
			_ = w.finishRemoval() // Progress tells of a failure
		}
	})
}

// finishRemoval waits for the removal, if there is one, and takes its files off the list. After an error
// the log has been given up.
func (w *writer) finishRemoval() (err error) {
	if w.removal == nil {
		return nil
	}
	defer w.beginChange()()
	r := w.awaitRemoval()
	if len(r.gone) > 0 && !w.unsure {
		if failure := w.list(w.files.without(r.gone...)); w.unsure { // otherwise the old list only names waste that is gone
			err = failure
		}
	}
	w.announce(r, err)
	return err
}

// awaitRoomOfRemoval is finishRemoval for a step that has found no room, and reports whether there was a removal.
// That step may be replacing the manifest, so the files stay on the list until the next cleaning.
func (w *writer) awaitRoomOfRemoval() bool {
	if w.removal == nil {
		return false
	}
	defer w.beginChange()()
	w.announce(w.awaitRemoval(), nil)
	return true
}

func (w *writer) awaitRemoval() *removal {
	r := w.removal
	<-r.ended
	w.removal = nil
	return r
}

func (w *writer) announce(r *removal, err error) {
	w.publish()
	for _, fn := range r.then {
		fn(err)
	}
}

// removeWaste removes files, with what a snapshot that was not completed has left beside them, and returns
// the names of those that are gone.
func (w Where) removeWaste(files manifest) (gone []string) {
	names, err := w.FS.List(w.Dir)
	if err != nil {
		return nil
	}
	for _, e := range files {
		all := true
		for _, name := range names {
			if name == e.name || strings.HasPrefix(name, e.name+".temp-") {
				err := w.FS.Remove(w.path(name))
				all = all && (err == nil || errors.Is(err, fs.ErrNotExist))
			}
		}
		if all {
			gone = append(gone, e.name)
		}
	}
	return gone
}
