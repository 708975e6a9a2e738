package aof

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
	"sync/atomic"
	"time"
)

// These functions decide when commands may wait in a buffer, and give it up in an order that a
// crash can interrupt: the file names the buffer before anything is in it, and until the file has
// everything.

// bufferName is the length of a buffer's name: an ownerTag and 96 random bits, so that neither another
// server nor another user can have the same.
const bufferName = 32

// SetBuffered says whether commands may wait in shared memory. If not, Written stands still until
// the file has them.
func (l *Log) SetBuffered(on bool) {
	l.unbuffered.Store(!on)
	l.do(func() {}) // the goroutine then looks at it
}

func (l *Log) mayBuffer() bool {
	return l.o.Memory != nil && !l.unbuffered.Load() && Policy(l.policy.Load()) != Always
}

// hold copies what follows the last Commit into the buffer, and reports whether the stream is safe
// from the end of the process up to there. The caller holds mu.
func (l *Log) hold(commands []byte) bool {
	b, written := l.buffer, l.progress.Written
	if b == nil || !l.progress.Complete || l.renaming > 0 || !l.mayBuffer() {
		return false
	}
	return b.add(l.end, commands, written) && b.begin <= written
}

// Answered notes that writes up to offset are acknowledged although they are not Written, so that the next start can tell if they
// are lost. Without a buffer there is no place for the note.
func (l *Log) Answered(offset int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.buffer != nil {
		atomic.StoreInt64(answeredIn(l.buffer.memory), offset)
	}
}

// Flush has everything written that waits in shared memory.
func (l *Log) Flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writeNow()
}

// writeNow wakes the goroutine for everything in the queue, unless it is gathering a group. The caller holds mu.
func (l *Log) writeNow() {
	l.due = len(l.queue)
	if l.gathering() {
		return
	}
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// setBuffer has Commit use a buffer, or none.
func (w *writer) setBuffer(b *buffer) {
	w.buffer = b
	w.log.mu.Lock()
	w.log.buffer = b
	w.log.mu.Unlock()
}

// keepBuffer begins or ends the use of a buffer, as it is wanted now.
func (w *writer) keepBuffer() {
	switch wanted := w.log.mayBuffer(); {
	case !w.complete || wanted == (w.buffer != nil):
	case !wanted:
		w.endBuffer()
	case w.due > 0 && w.bufferErr == nil: // who writes nothing loses nothing with the memory
		if w.bufferErr = w.beginBuffer(); w.bufferErr != nil && w.log.o.Unbuffered != nil {
			w.log.o.Unbuffered(w.bufferErr)
		}
	}
}

func (w *writer) beginBuffer() error {
	var random [bufferName / 2]byte
	rand.Read(random[:])
	name := fmt.Sprintf("%s%x", w.ownerTag(), random)[:bufferName]
	memory, remove, err := w.log.o.Memory.Make(name, bufferSize)
	if err != nil {
		return err
	}
	if !w.put(appendBuffer(nil, name)) {
		remove()
		return nil // the log was given up, which Progress tells
	}
	b := newBuffer(name, memory, remove)
	b.wrote(w.position.Offset)
	w.setBuffer(b)
	return nil
}

// endBuffer lets go of a buffer as soon as the file has everything.
func (w *writer) endBuffer() {
	b := w.buffer
	if !w.log.releaseBuffer(w.position.Offset) || !w.put(appendBuffer(nil, "")) {
		return
	}
	w.buffer = nil
	b.remove()
}

// releaseBuffer keeps the owner from adding anything to the buffer, if the file has all of it: up to
// written. The owner may want a buffer again in the next moment, and would lose what it adds to this one.
func (l *Log) releaseBuffer(written int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.buffer.end > written {
		return false
	}
	l.buffer = nil
	if l.progress.Complete {
		l.progress.Written = written // as far as the buffer has led, though not published yet
	}
	return true
}

// leaveBuffer is called when a log is given up. Its last commands may be nowhere else, so the buffer
// stays until there is a new log.
func (w *writer) leaveBuffer() {
	if b := w.buffer; b != nil {
		w.setBuffer(nil)
		w.left = b.remove
	}
}

// forgetBuffer removes the buffer of the log that was before this one.
func (w *writer) forgetBuffer() {
	if w.left != nil {
		w.left()
		w.left = nil
	}
}

// recalled is what the buffer of the last process had, and its file did not.
type recalled struct {
	path     string // of the file
	salt     uint32
	offset   int64
	commands []byte
}

// frame spells the commands as their file would have had them, but for the time.
func (r *recalled) frame() []byte {
	f := frame{offset: r.offset, length: int64(len(r.commands)), time: time.Now().UnixMilli(), sum: crc32.Update(r.salt, castagnoli, r.commands)}
	return append(appendFrame(nil, f, r.salt), r.commands...)
}

var errOthers = errors.New("another server has written to the log since")

// recall reads the buffer that the end of the log names, if there is one.
func (r *replay) recall() error {
	memory := r.memory
	if memory == nil || r.buffer == "" {
		return nil
	}
	if r.end.History.ID == "" {
		r.end.Missing = errOthers
		return nil
	}
	held, err := memory.Read(r.buffer)
	if err != nil {
		r.end.Missing = err
		return nil
	}
	commands, err := following(held, r.end.Offset)
	if err != nil {
		r.end.Missing = err
		return nil
	}
	r.end.Missing = cmp.Or(r.end.Missing, lacksAnswered(held, r.end.Offset+int64(len(commands))))
	if strings.HasPrefix(r.buffer, r.owner) {
		r.end.left = func() { memory.Remove(r.buffer) }
	}
	if len(commands) == 0 {
		return nil
	}
	offset := r.end.Offset
	r.end.recalled = &recalled{path: r.path, salt: r.salt, offset: offset, commands: commands}
	r.end.Offset += int64(len(commands))
	r.end.unused = ""
	if err := r.give(append([]byte(nil), commands...), offset); err != nil {
		return err
	}
	return r.flush()
}

// putBack appends what was recalled to the file that lacks it. A crash may interrupt that: then the
// next start does it again. It repeats a write that fails if again says so, but never a sync: see syncNow.
func (w *writer) putBack(r *recalled, again func(error) bool) (size int64, err error) {
	content := r.frame()
	before, err := w.FS.Size(r.path)
	if err != nil {
		return 0, err
	}
	file, err := w.FS.Append(r.path)
	if err != nil {
		return 0, err
	}
	_, err = file.Write(content)
	for again(err) {
		if err = file.Truncate(before); err == nil {
			_, err = file.Write(content)
		}
	}
	if err == nil {
		err = file.Sync()
	}
	return int64(len(content)), errors.Join(err, file.Close())
}
