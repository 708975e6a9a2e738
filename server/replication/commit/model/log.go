package model

import (
	"bytes"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Process is the server around a Log.
type Process interface {
	Now() time.Duration
	// WakeDisk asks the process to call Log.Step, at the pace of the simulated disk, until Step returns false.
	WakeDisk()
	// Post calls f on the server's thread, later.
	Post(f func())
	// CutBase begins a snapshot of the present data, and calls done later with the snapshot, or with nil if it was
	// aborted.
	CutBase(done func(snapshot []byte))
	// Misused is told of an operation that would leave the real AOF damaged.
	Misused(error)
}

// Log implements commit.Log on a Disk.
type Log struct {
	// WriteErr makes writes fail, and be tried again, while it is set. SyncErr makes the next sync fail, after
	// which the files are given up.
	WriteErr, SyncErr error
	// Space is how many more bytes fit on the volume. A negative value means that the volume never fills.
	Space int64
	// Crawls says that the disk makes progress, however long an operation takes.
	Crawls bool
	// Copy is the snapshot of the last full resync, for Adopt.
	Copy []byte

	process Process      // the server around the Log
	core    *commit.Core // gets the outcomes of operations
	disk    *Disk        // what survives the process

	uncommitted []byte        // appended, and not committed yet
	queue       []operation   // what the disk has yet to do, oldest first
	flushed     int           // how many queued operations are to be done now; the others wait in shared memory
	busySince   time.Duration // since when the disk has been working on its present operation
	policy      aof.Policy    // appendfsync
	buffered    bool          // see SetBuffered
	awaited     bool          // the next change of the progress calls Core.LogMoved
	abandoning  int           // how many queued operations abandon the present files

	complete   bool   // the files on the disk get the stream
	next       *files // the files of the running rewrite; nil if none is running
	unsynced   bool   // the files have unsynced records other than heartbeats
	err        error  // why the disk takes no writes; nil if it does
	syncFailed bool   // a sync has failed since the last new base
}

// operation is an entry of the disk's queue: a write of commands, or any other work.
type operation struct {
	commands []byte // the frame to write, if do is nil
	kept     bool   // shared memory has the commands
	writes   bool   // the operation cannot be done while the disk takes no writes
	do       func() // the work of an operation that is not a write of commands
}

var errInterrupted = errors.New("the AOF was interrupted while its new base was written")

// Open gives a Core the AOF on the disk d. If the disk has an AOF, the caller must have loaded it. Otherwise data
// becomes the first base.
func Open(p Process, core *commit.Core, d *Disk, data []byte) *Log {
	l := &Log{Space: -1, process: p, core: core, disk: d, policy: core.SyncPolicy(), complete: true}
	if at := core.OpenLog(l); d.Exists() {
		d.records = append(d.records, record{end: at})
		d.synced = len(d.records)
	} else {
		d.files = files{base: data, from: at}
	}
	core.LogMoved()
	return l
}

// Append implements commit.Log.
func (l *Log) Append(p []byte) { l.uncommitted = append(l.uncommitted, p...) }

// Commit implements commit.Log.
func (l *Log) Commit() (waiting int64, kept bool) {
	commands := l.uncommitted
	l.uncommitted = nil
	filesGetStream := l.complete && l.abandoning == 0
	queueIsInMemory := len(l.disk.memory) == len(l.queue)
	kept = l.mayBuffer() && filesGetStream && queueIsInMemory
	last := len(l.queue) - 1
	// The first operation of the queue may be in progress, so only a later write can take more commands.
	lastWriteWaits := last > 0 && l.queue[last].commands != nil && !l.queue[last].kept
	if !kept && lastWriteWaits {
		l.queue[last].commands = append(l.queue[last].commands, commands...) // a group commit
	} else {
		l.queue = append(l.queue, operation{commands: commands, kept: kept, writes: true})
	}
	if kept {
		l.disk.memory, l.disk.usesMemory = append(l.disk.memory, commands), true
	} else {
		l.Flush()
	}
	return l.Waiting(), kept
}

// mayBuffer reports whether committed commands may wait in shared memory.
func (l *Log) mayBuffer() bool { return l.buffered && l.policy != aof.Always }

// Flush implements commit.Log.
func (l *Log) Flush() {
	if !l.Busy() {
		l.busySince = l.process.Now()
	}
	l.flushed = len(l.queue)
	l.process.WakeDisk()
}

// enqueue queues an operation other than a write of commands, and wakes the disk. writes says that the operation needs
// a disk that takes writes.
func (l *Log) enqueue(writes bool, do func()) {
	l.queue = append(l.queue, operation{writes: writes, do: do})
	l.Flush()
}

// Busy reports whether the disk has work to do now.
func (l *Log) Busy() bool { return l.flushed > 0 || l.owesSync() }

// owesSync reports whether appendfsync always requires a sync before the next operation.
func (l *Log) owesSync() bool { return l.unsynced && l.policy == aof.Always }

// Step does one sync or one queued operation, and reports whether more work can follow at once.
func (l *Log) Step() bool {
	defer l.notifyCore()
	l.busySince = l.process.Now()
	switch {
	case l.owesSync():
		l.Sync()
	case l.flushed > 0:
		op := l.queue[0]
		if op.writes && len(l.openFiles()) > 0 && !l.tryWrite(len(op.commands)) {
			return false
		}
		l.queue, l.flushed = l.queue[1:], l.flushed-1
		if op.do != nil {
			op.do()
		} else {
			l.write(op)
		}
	}
	if l.complete && !l.mayBuffer() && len(l.disk.memory) == 0 {
		l.disk.usesMemory = false
	}
	return l.Busy()
}

// tryWrite reports whether the disk takes a write of n bytes. If so, the bytes are deducted from Space. If not, the
// error is recorded for Progress.
func (l *Log) tryWrite(n int) bool {
	switch {
	case l.WriteErr != nil:
		l.err = l.WriteErr
	case l.Space >= 0 && l.Space < int64(n):
		l.err = syscall.ENOSPC
	default:
		l.Space -= int64(n)
		if l.complete {
			l.err = nil
		}
		return true
	}
	return false
}

// openFiles returns the files that get what is written now: the present AOF if it is complete, and the files of a
// running rewrite.
func (l *Log) openFiles() []*files {
	all := make([]*files, 0, 2)
	if l.complete {
		all = append(all, &l.disk.files)
	}
	if l.next != nil {
		all = append(all, l.next)
	}
	return all
}

// write moves the commands of op from the queue, and from shared memory, to the open files.
func (l *Log) write(op operation) {
	if op.kept && l.complete {
		l.disk.memory = l.disk.memory[1:]
	}
	for _, f := range l.openFiles() {
		f.append(op.commands)
		l.unsynced = l.unsynced || !bytes.Equal(op.commands, replication.Ping)
	}
}

// Sync syncs the open files, as appendfsync everysec does periodically. It does nothing if only heartbeats were
// written, so that an idle server leaves its disk alone.
func (l *Log) Sync() {
	if !l.unsynced {
		return
	}
	defer l.notifyCore()
	l.unsynced = false
	if l.SyncErr != nil {
		l.abandonFiles(l.SyncErr)
		l.SyncErr, l.syncFailed = nil, true
	}
	for _, f := range l.openFiles() {
		f.synced = len(f.records)
	}
}

// abandonFiles stops writing to the present files and to those of a running rewrite. why is the error to report, or
// nil.
func (l *Log) abandonFiles(why error) { l.complete, l.next, l.err = false, nil, why }

// notifyCore has Core.LogMoved called if the Core awaits a change of the progress.
func (l *Log) notifyCore() {
	if l.awaited {
		l.awaited = false
		l.process.Post(l.core.LogMoved)
	}
}

// enqueueHeading queues a heading for the position at, and calls then once the heading is written. A heading whose
// offset is not the end of the files would damage the real AOF, so it is reported as a misuse.
func (l *Log) enqueueHeading(at aof.Position, then func()) {
	l.enqueue(true, func() {
		for _, f := range l.openFiles() {
			if end := f.end().Offset; end != at.Offset {
				l.process.Misused(fmt.Errorf("a heading with offset %d stands at offset %d", at.Offset, end))
			}
			f.records, l.unsynced = append(f.records, record{end: at}), true
		}
		then()
	})
}

// Rename implements commit.Log.
func (l *Log) Rename(at aof.Position) { l.enqueueHeading(at, func() {}) }

// Rotate implements commit.Log.
func (l *Log) Rotate(at aof.Position) { l.enqueueHeading(at, l.Sync) }

// enqueueAbandon discards the uncommitted bytes, and queues an operation that abandons the present files and calls
// then.
func (l *Log) enqueueAbandon(then func()) {
	l.uncommitted = nil
	l.abandoning++
	l.enqueue(false, func() {
		l.abandoning--
		l.abandonFiles(nil)
		then()
	})
}

// Abandon implements commit.Log.
func (l *Log) Abandon() { l.enqueueAbandon(func() {}) }

// Rewrite implements commit.Log.
func (l *Log) Rewrite(job commit.Job, at aof.Position) {
	next := &files{from: at}
	l.enqueueHeading(at, func() {
		l.Sync()
		l.next = next
	})
	l.process.CutBase(func(snapshot []byte) {
		l.enqueue(false, func() {
			err := errInterrupted
			if l.next == next {
				l.next, next.base = nil, snapshot
				if snapshot != nil {
					err = l.rebase(next)
				}
			}
			l.process.Post(func() { l.core.BaseDone(job, err, snapshot == nil) })
		})
	})
}

// Adopt implements commit.Log.
func (l *Log) Adopt(job commit.Job, at aof.Position) bool {
	next := &files{base: l.Copy, from: at}
	l.Copy = nil
	if next.base == nil {
		return false
	}
	l.enqueueAbandon(func() {
		err := l.rebase(next)
		l.process.Post(func() { l.core.BaseDone(job, err, err != nil) })
	})
	return true
}

// rebase makes next the disk's AOF. It returns an error, and keeps the old files, if the disk does not take the new
// base.
func (l *Log) rebase(next *files) error {
	if !l.tryWrite(len(next.base)) {
		err := l.err
		if l.complete {
			l.err = nil // the old base stays
		}
		return err
	}
	if !l.complete {
		next.synced, l.disk.memory, l.disk.usesMemory = len(next.records), nil, false
	}
	l.disk.files, l.complete, l.err, l.syncFailed = *next, true, nil, false
	return nil
}

// Note implements commit.Log.
func (l *Log) Note(claim commit.Claim) {
	l.process.Post(func() {
		if l.WriteErr == nil {
			l.disk.Claim = claim
		}
		l.core.Noted(claim, false, l.WriteErr)
	})
}

// SetPolicy implements commit.Log.
func (l *Log) SetPolicy(p aof.Policy) {
	if p != l.policy {
		l.Flush()
		l.policy = p
	}
}

// Answered implements commit.Log. The model's next process is told nothing.
func (l *Log) Answered(int64) {}

// Confirmed implements commit.Log.
func (l *Log) Confirmed(id string, offset int64) { l.disk.receiptID, l.disk.receiptOffset = id, offset }

// Safe implements commit.Log. The model has no keys, so nothing reads that note.
func (l *Log) Safe(string, int64) {}

// SetBuffered implements commit.Log.
func (l *Log) SetBuffered(on bool) {
	l.buffered = on
	l.Flush()
}

// Progress implements commit.Log.
func (l *Log) Progress() aof.Progress {
	p := aof.Progress{Complete: l.complete && l.abandoning == 0, Err: l.err, SyncFailed: l.syncFailed}
	if l.Busy() && l.err == nil {
		p.Writing = l.process.Now() - l.busySince
		p.Waiting = p.Writing
		if l.Crawls {
			p.SinceProgress, p.SinceOwnProgress = time.Millisecond, time.Millisecond
		}
	}
	if d := l.disk; p.Complete {
		p.InFile, p.Synced = d.end().Offset, d.endOf(d.synced).Offset
		p.Written = p.InFile
		for _, commands := range d.memory {
			p.Written += int64(len(commands))
		}
	}
	return p
}

// Waiting implements commit.Log.
func (l *Log) Waiting() (n int64) {
	for _, op := range l.queue {
		n += int64(len(op.commands))
	}
	return n
}

// Await implements commit.Log.
func (l *Log) Await() { l.awaited = true }

// First implements commit.Log. Replicas get nothing from this disk.
func (l *Log) First() int64 { return 0 }

// ReadBack implements commit.Log. It is never called, because First reports that nothing can be read back.
func (l *Log) ReadBack(int64, func()) link.PieceReader { return nil }
