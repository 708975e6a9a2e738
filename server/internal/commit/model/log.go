package model

import (
	"bytes"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Process is the server around a Log.
type Process interface {
	Now() time.Duration
	// WakeDisk has Step called until it returns false, at the pace of the disk.
	WakeDisk()
	// Post calls f on the server's thread, later.
	Post(f func())
	// CutBase makes a snapshot of this moment, and calls done later; with nil if it was aborted.
	CutBase(done func(snapshot []byte))
	// Misused is told of an operation that would leave the real AOF damaged.
	Misused(error)
}

// Log implements commit.Log on a Disk.
type Log struct {
	// WriteErr makes writes fail, and be tried again, while it is set. SyncErr makes the next sync fail, after
	// which the files are given up.
	WriteErr, SyncErr error
	// Space is how many more bytes fit on the volume; negative: any number.
	Space int64
	// Copy is the snapshot of the last full resync, for Adopt.
	Copy []byte

	process Process
	core    *commit.Core
	disk    *Disk

	turn      []byte
	queue     []operation
	due       int           // so many operations are to be done now; the others wait in shared memory
	busySince time.Duration // of the first of them
	policy    aof.Policy
	buffered  bool
	awaited   bool
	leaving   int // operations in the queue before which the files hold another stream

	complete   bool
	next       *files // behind the base under way; nil: there is none
	unsynced   bool   // more than heartbeats
	err        error
	syncFailed bool
}

// operation writes commands, or does anything else.
type operation struct {
	commands []byte
	kept     bool // shared memory has them
	writes   bool // it fails when the disk takes no writes
	do       func()
}

var errInterrupted = errors.New("the AOF was interrupted while its new base was written")

// Open gives a Core the AOF on a disk. An AOF that exists must have been loaded; otherwise data is its first base.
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
func (l *Log) Append(p []byte) { l.turn = append(l.turn, p...) }

// Commit implements commit.Log.
func (l *Log) Commit() (waiting int64, kept bool) {
	commands := l.turn
	l.turn = nil
	kept = l.mayBuffer() && l.complete && l.leaving == 0 && len(l.disk.memory) == len(l.queue)
	if last := len(l.queue) - 1; !kept && last > 0 && l.queue[last].commands != nil && !l.queue[last].kept {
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

func (l *Log) mayBuffer() bool { return l.buffered && l.policy != aof.Always }

// Flush implements commit.Log.
func (l *Log) Flush() {
	if !l.Busy() {
		l.busySince = l.process.Now()
	}
	l.due = len(l.queue)
	l.process.WakeDisk()
}

func (l *Log) enqueue(writes bool, do func()) {
	l.queue = append(l.queue, operation{writes: writes, do: do})
	l.Flush()
}

// Busy reports whether the disk has work to do now.
func (l *Log) Busy() bool { return l.due > 0 || l.owesSync() }

func (l *Log) owesSync() bool { return l.unsynced && l.policy == aof.Always }

// Step does one operation, and reports whether another one can follow at once.
func (l *Log) Step() bool {
	defer l.changed()
	l.busySince = l.process.Now()
	switch {
	case l.owesSync():
		l.Sync()
	case l.due > 0:
		op := l.queue[0]
		if op.writes && len(l.open()) > 0 && !l.takes(len(op.commands)) {
			return false
		}
		if l.queue, l.due = l.queue[1:], l.due-1; op.do != nil {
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

// takes reports whether the disk takes a write of n bytes.
func (l *Log) takes(n int) bool {
	switch {
	case l.WriteErr != nil:
		l.err = l.WriteErr
	case l.Space >= 0 && l.Space < int64(n):
		l.err = syscall.ENOSPC
	default:
		if l.Space -= int64(n); l.complete {
			l.err = nil
		}
		return true
	}
	return false
}

// open returns the files that get what is written now.
func (l *Log) open() []*files {
	all := make([]*files, 0, 2)
	if l.complete {
		all = append(all, &l.disk.files)
	}
	if l.next != nil {
		all = append(all, l.next)
	}
	return all
}

func (l *Log) write(op operation) {
	if op.kept && l.complete {
		l.disk.memory = l.disk.memory[1:]
	}
	for _, f := range l.open() {
		f.append(op.commands)
		l.unsynced = l.unsynced || !bytes.Equal(op.commands, replication.Ping)
	}
}

// Sync is the periodic sync of appendfsync everysec. An idle server leaves its disk alone.
func (l *Log) Sync() {
	if !l.unsynced {
		return
	}
	defer l.changed()
	if l.unsynced = false; l.SyncErr != nil {
		l.giveUp(l.SyncErr)
		l.SyncErr, l.syncFailed = nil, true
	}
	for _, f := range l.open() {
		f.synced = len(f.records)
	}
}

func (l *Log) giveUp(why error) { l.complete, l.next, l.err = false, nil, why }

func (l *Log) changed() {
	if l.awaited {
		l.awaited = false
		l.process.Post(l.core.LogMoved)
	}
}

// heading queues one, and then more.
func (l *Log) heading(at aof.Position, then func()) {
	l.enqueue(true, func() {
		for _, f := range l.open() {
			if end := f.end().Offset; end != at.Offset {
				l.process.Misused(fmt.Errorf("a heading with offset %d stands at offset %d", at.Offset, end))
			}
			f.records, l.unsynced = append(f.records, record{end: at}), true
		}
		then()
	})
}

// Rename implements commit.Log.
func (l *Log) Rename(at aof.Position) { l.heading(at, func() {}) }

// Rotate implements commit.Log.
func (l *Log) Rotate(at aof.Position) { l.heading(at, l.Sync) }

func (l *Log) leave(then func()) {
	l.turn = nil
	l.leaving++
	l.enqueue(false, func() {
		l.leaving--
		l.giveUp(nil)
		then()
	})
}

// Abandon implements commit.Log.
func (l *Log) Abandon() { l.leave(func() {}) }

// Rewrite implements commit.Log.
func (l *Log) Rewrite(job commit.Job, at aof.Position) {
	next := &files{from: at}
	l.heading(at, func() {
		l.Sync()
		l.next = next
	})
	l.process.CutBase(func(snapshot []byte) {
		l.enqueue(false, func() {
			err := errInterrupted
			if l.next == next {
				if l.next, next.base = nil, snapshot; snapshot != nil {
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
	if l.Copy = nil; next.base == nil {
		return false
	}
	l.leave(func() {
		err := l.rebase(next)
		l.process.Post(func() { l.core.BaseDone(job, err, err != nil) })
	})
	return true
}

func (l *Log) rebase(next *files) error {
	if !l.takes(len(next.base)) {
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

// SetBuffered implements commit.Log.
func (l *Log) SetBuffered(on bool) {
	l.buffered = on
	l.Flush()
}

// Progress implements commit.Log.
func (l *Log) Progress() aof.Progress {
	p := aof.Progress{Complete: l.complete && l.leaving == 0, Err: l.err, SyncFailed: l.syncFailed}
	if l.Busy() && l.err == nil {
		p.Writing = l.process.Now() - l.busySince
		p.Waiting = p.Writing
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

// ReadBack implements commit.Log. It is never called, because of First.
func (l *Log) ReadBack(int64, func()) link.PieceReader { return nil }
