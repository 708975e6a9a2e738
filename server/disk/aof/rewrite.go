package aof

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"
)

// These functions change which files a log consists of. They run on the log's goroutine.

var errInterrupted = errors.New("the log was interrupted while its new base was written")

// begin makes a file that starts at position, and lists it as what part says, together with a base
// that is to come. after is the number of the file that leads to position; 0 when none does. The
// log goes on writing the present file. After an error the list is as it was, or the log is given up.
//
// Writes wait meanwhile, so begin takes the time of only two syncs. The new file, its name and the draft of the manifest are
// synced side by side, and awaitOld awaits a sync of the present file that runs beside them. Then the manifest's name is synced.
func (w *writer) begin(seq int64, position Position, p part, others manifest, after int64, awaitOld func() error) (*segment, error) {
	if err := w.FS.MakeDir(w.Dir); err != nil {
		return nil, err
	}
	added := manifest{{name: w.baseName(seq), seq: seq, part: waste}, {name: w.tailName(seq), seq: seq, part: p, headed: true}}
	m := slices.Concat(others, added)
	next, err := w.newSegment(seq, position, after, m)
	for w.madeRoom(err) {
		next, err = w.newSegment(seq, position, after, m)
	}
	if err != nil {
		return nil, err
	}
	if err = awaitOld(); err == nil {
		err = w.replaceManifest(m, true)
	}
	if err != nil {
		err = errors.Join(err, next.file.Close())
		if !w.unsure { // no manifest has its name, so nobody else would remove it
			_ = w.FS.Remove(w.path(next.name)) // best effort: it has a few bytes
		}
		return nil, err
	}
	return next, nil
}

// noOldFile is awaitOld of begin if the log writes no file.
func noOldFile() error { return nil }

// sideBySide runs steps at the same time, and returns the error of the first in the list that has failed.
func sideBySide(steps ...func() error) error {
	errs := make([]error, len(steps))
	var running sync.WaitGroup
	for i, step := range steps {
		running.Go(func() { errs[i] = step() })
	}
	running.Wait()
	return cmp.Or(errs...)
}

// list replaces the manifest. If that fails so late that the disk may have either one, nothing
// more may be added to the files that either names. An earlier failure changes nothing.
func (w *writer) list(m manifest) error { return w.replaceManifest(m, false) }

// replaceManifest is list. drafted says that the draft of m is durable already.
func (w *writer) replaceManifest(m manifest, drafted bool) error {
	renamed := false
	put := func() error {
		if !drafted {
			if err := w.draftManifest(m); err != nil {
				return err
			}
		}
		drafted, renamed = false, true
		return w.adoptManifest()
	}
	err := put()
	for w.madeRoom(err) {
		err = put()
	}
	if err != nil {
		err = fmt.Errorf("replace %s: %w", w.Manifest(), err)
		if renamed {
			w.giveUp(err)
			w.unsure = true
		}
		return err
	}
	w.files, w.unsure = m, false
	return nil
}

// newSegment makes a file that begins at position, and the draft of a manifest that lists it, durably.
func (w *writer) newSegment(seq int64, position Position, after int64, m manifest) (*segment, error) {
	var salt [4]byte
	rand.Read(salt[:])
	name := w.tailName(seq)
	if err := w.mayBegin(name); err != nil {
		return nil, err
	}
	next := &segment{name: name, seq: seq, position: position, synced: position.Offset, salt: binary.LittleEndian.Uint32(salt[:])}
	file, err := w.FS.Create(w.path(name))
	if err != nil {
		return nil, err
	}
	line := appendHeading(nil, heading{position, next.salt})
	if after > 0 {
		line = appendNumber(line, afterMark, after, 0)
	}
	if w.buffer != nil {
		line = appendBuffer(line, w.buffer.name)
	}
	_, err = file.Write(line)
	if err == nil {
		syncName := func() error { return w.FS.SyncDir(w.Dir) } // the name must be on disk before the manifest lists it
		err = sideBySide(file.Sync, syncName, func() error { return w.draftManifest(m) })
	}
	if err != nil {
		_ = file.Close()              // it is of no use
		_ = w.FS.Remove(w.path(name)) // best effort: it has a few bytes
		return nil, err
	}
	next.file, next.size = file, int64(len(line))
	return next, nil
}

// divide ends the present file at position and begins another one, so that a snapshot of this
// moment can take the place of everything before it.
func (w *writer) divide(seq int64, position Position) error {
	p, after, awaitOld := waste, int64(0), noOldFile // the files do not lead here yet
	if w.complete {
		if !w.reaches(position) {
			return w.err
		}
		p, after, awaitOld = tail, w.seq, w.beginLastSync() // whatever is not the last file must be whole
	} else {
		w.giveUp(w.err) // what an earlier attempt has begun
	}
	next, err := w.begin(seq, position, p, w.files, after, awaitOld)
	if failure := awaitOld(); failure != nil {
		return failure
	}
	if err != nil {
		return fmt.Errorf("begin a file of the log: %w", err)
	}
	if w.file != nil {
		_ = w.closeFile() // all of it is synced
		w.older += w.size
	}
	w.follow(next)
	w.divided = seq
	return nil
}

// rotate divides the log without a new base. If that fails, the present file goes on.
func (w *writer) rotate(seq int64, position Position) {
	if !w.complete {
		return
	}
	rewriting := w.divided
	if err := w.divide(seq, position); err != nil || !w.complete {
		return
	}
	w.divided = rewriting
	if rewriting == 0 && w.removal == nil { // a rewrite's file would seem to be one that nobody needs
		w.forget()
		_ = w.clean() // what stays is removed the next time
	}
}

// adopt makes a snapshot the base, if it is complete, and removes what is not needed any more.
func (w *writer) adopt(seq int64, ok bool, err error) error {
	if ok && err == nil && w.divided != seq {
		err = errInterrupted
	}
	if !ok || err != nil {
		return errors.Join(err, w.abandon(seq))
	}
	if !w.complete && !w.syncNow() {
		return w.err
	}
	if err = w.rebase(seq, w.baseName(seq)); err == nil || w.unsure {
		return err
	}
	if !w.complete {
		w.giveUp(err)
	}
	return errors.Join(err, w.abandon(seq)) // the old manifest is in place, and the snapshot only takes room
}

// abandon goes on without the new base.
func (w *writer) abandon(seq int64) error {
	if !w.complete && w.divided == seq {
		w.giveUp(w.err)
	}
	if w.divided == seq {
		w.divided = 0
	}
	// The snapshot is written beside the log's goroutine, and so also when the log could not be divided
	// for it. Then no list has its name, and nobody else would ever remove it.
	if name := w.baseName(seq); !w.files.lists(name) {
		if err := w.FS.Remove(w.path(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return w.clean()
}

// dropNextBase removes a snapshot that is complete and not yet the base, and reports whether there was
// one. It is for a write that finds no room: adopt waits behind that write, so nothing else would free any.
func (w *writer) dropNextBase() bool {
	defer w.beginChange()()
	if w.divided == 0 || w.FS.Remove(w.path(w.baseName(w.divided))) != nil {
		return false
	}
	w.divided = 0
	return true
}

// rebase makes the log begin with a base, "" for none, and continue with the files from
// number seq on.
func (w *writer) rebase(seq int64, baseName string) error {
	var m manifest
	if baseName != "" {
		m = manifest{{name: baseName, seq: seq, part: base}}
	}
	for _, e := range w.files {
		switch {
		case e.name == baseName:
			continue
		case e.seq < seq || e.name == w.baseName(seq):
			e.part = waste
		case e.name == w.tailName(e.seq):
			e.part = tail
		}
		m = append(m, e)
	}
	if err := w.list(m); err != nil {
		return err
	}
	w.complete, w.syncFailed, w.divided, w.err, w.older = true, false, 0, nil, 0
	w.forgetBuffer()
	for _, f := range w.past {
		if f.seq >= seq && f.seq != w.seq {
			w.older += f.size
		}
	}
	w.forget()
	return w.clean()
}

// orGiveUp passes on the outcome of a beginning, and gives the log up if that has failed.
func (w *writer) orGiveUp(err error) error {
	if err != nil {
		w.giveUp(err)
	}
	return err
}

// restart makes a log of a snapshot that is there, or of nothing. take puts the snapshot among the
// files of the log.
func (w *writer) restart(seq int64, snapshot string, take func(path, name string) error, position Position) error {
	w.giveUp(nil)
	if err := w.divide(seq, position); err != nil {
		return err
	}
	if snapshot == "" {
		return w.rebase(seq, "")
	}
	err := w.FS.Sync(snapshot) // a person may have copied it here a moment ago
	if err == nil {
		err = take(snapshot, w.baseName(seq))
	}
	if err == nil {
		err = w.FS.SyncDir(w.Dir)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("make %s the base of the log: %w", snapshot, err), w.abandon(seq))
	}
	return w.rebase(seq, w.baseName(seq))
}

// awaitRoom reports whether a step of resume that has failed with err is to be tried again, and waits until then.
// It calls waits first. What is appended meanwhile stays in the queue, as behind a write that fails.
func (w *writer) awaitRoom(err error, lacks Lack, waits func(error)) bool {
	if !NoRoom(err) || w.unsure || w.log.mustGiveUp() || w.log.isLeft() {
		return false
	}
	w.removeWaste(w.unused()) // a rewrite that was killed may have left what fills the volume
	past := w.past
	w.setPast(nil) // nothing can be read back before the log goes on
	w.err, w.lacks = err, lacks
	w.publish()
	waits(err)
	w.changing.Store(0)
	time.Sleep(w.log.o.Retry)
	w.changing.Store(stamp())
	w.past, w.err, w.lacks = past, nil, LacksNothing
	return true
}

// resume continues after the end of the log that was found. It waits for room, and calls waits each time.
func (w *writer) resume(seq int64, end End, position Position, waits func(error)) error {
	w.left = end.left
	if err := w.unlisted(w.files); err != nil {
		return err
	}
	// The process before may have been killed before its last manifest was durable. A loss of power would
	// bring an older one back, whose files this one calls waste.
	if err := w.FS.SyncDir(w.Dir); err != nil {
		return fmt.Errorf("sync %s: %w", w.Dir, err)
	}
	if torn := end.Torn; torn != nil {
		if err := w.FS.Truncate(torn.File, torn.At); err != nil {
			return fmt.Errorf("cut %s: %w", torn.File, err)
		}
	}
	err := w.secure(end.doubtful)
	for w.awaitRoom(err, LacksRoomForWrites, waits) {
		err = w.secure(end.doubtful)
	}
	if err != nil {
		return fmt.Errorf("write the end of %s again: %w", end.doubtful.path, err)
	}
	if r := end.recalled; r != nil {
		size, err := w.putBack(r, func(err error) bool { return w.awaitRoom(err, LacksRoomForWrites, waits) })
		if err != nil {
			return fmt.Errorf("add to %s what its last process had answered: %w", r.path, err)
		}
		end.bytes += size
	}
	w.trimFound() // only now, because what was recalled may need the room
	// The process before may have been killed with writes that only the kernel has. A loss of power would
	// leave a gap before the next file.
	if files := append(w.files.of(base), w.files.of(tail)...); len(files) > 0 {
		if err := w.FS.Sync(w.path(files[len(files)-1].name)); err != nil {
			return fmt.Errorf("sync the log: %w", err)
		}
	}
	found := append(manifest(nil), w.files...)
	for i := range found {
		if found[i].name == end.unused {
			found[i].part = waste
		}
	}
	before, after := []pastSegment(nil), int64(0)
	if end.History.ID != "" { // otherwise nobody knows where in the stream the files are
		before = w.findPast()
		if n := len(before); n > 0 && before[n-1].name == end.unused {
			before = before[:n-1]
		}
		if n := len(before); n > 0 {
			after = before[n-1].seq
		}
	}
	w.past = before // begin may need their room
	next, err := w.begin(seq, position, tail, found, after, noOldFile)
	for w.awaitRoom(err, LacksRoomToGoOn, waits) {
		next, err = w.begin(seq, position, tail, found, after, noOldFile)
	}
	if err != nil {
		return fmt.Errorf("go on with the log: %w", err)
	}
	w.follow(next)
	w.complete, w.older = true, end.bytes
	w.forgetBuffer()
	w.forget()
	if err := w.clean(); err != nil {
		return err
	}
	return w.finishRemoval() // Progress has no earlier sizes to show meanwhile
}

// rename records that the stream has another name from position on.
func (w *writer) rename(position Position) {
	if w.file == nil || !w.reaches(position) {
		return
	}
	if w.put(appendHeading(nil, heading{position, w.salt})) {
		// Whoever comes from the last primary waits for all of its stream, which may end in heartbeats.
		w.position, w.due = position, position.Offset
	}
}

// reaches reports whether the present file ends at position, and gives the log up if it does not. A start would
// take a heading with another offset for damage, and all writes behind it would be lost. A new base loses nothing.
func (w *writer) reaches(position Position) bool {
	if position.Offset != w.position.Offset {
		w.giveUp(fmt.Errorf("%s ends at offset %d, and cannot go on at %d; a new base is needed", w.path(w.name), w.position.Offset, position.Offset))
		return false
	}
	return true
}
