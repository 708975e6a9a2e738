package aof

import (
	"errors"
	"io/fs"
	"syscall"
)

// The backlog is the files before the base. They only spare replicas a full copy, so they are the first
// to go when the volume has no room.

// NoRoom reports whether something could not be written because the disk, or a quota, is full.
func NoRoom(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// TrimBacklog has the oldest files before the base removed, until the rest takes at most limit bytes. Writes
// wait for that, and for a removal that is under way: otherwise they could take the room that is meant for a new base.
func (l *Log) TrimBacklog(limit int64) {
	if l.Progress().BacklogBytes <= max(0, limit) {
		return
	}
	l.do(func() {
		_ = l.writer.finishRemoval() // Progress tells of a failure
		for l.writer.backlogBytes() > limit {
			if !l.writer.dropOldest() {
				return
			}
		}
	})
}

// backlog returns the files of the window that a start does not need, the oldest first.
func (w *writer) backlog() []pastSegment {
	for _, e := range w.files {
		if e.part != tail {
			continue
		}
		n := 0
		for n < len(w.past) && w.past[n].seq < e.seq {
			n++
		}
		return w.past[:n]
	}
	return nil
}

func (w *writer) backlogBytes() (total int64) {
	for _, f := range w.backlog() {
		total += f.size
	}
	return total
}

// dropOldest removes a file of the backlog, and reports whether it has. The manifest lists it as waste
// until the next cleaning, because a new manifest needs room.
func (w *writer) dropOldest() bool {
	files := w.backlog()
	if len(files) == 0 || !w.isWaste(files[0].name) {
		return false
	}
	defer w.beginChange()()
	before := w.past
	w.setPast(before[1:]) // first, or a reader would take the missing file for damage
	if err := w.FS.Remove(w.path(files[0].name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		w.setPast(before)
		return false
	}
	w.publish() // or the owner would count the room twice
	return true
}

// madeRoom reports whether what has failed with err is worth another attempt at once.
func (w *writer) madeRoom(err error) bool {
	return NoRoom(err) && (w.awaitRoomOfRemoval() || w.dropOldest())
}
