package server

import (
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// The AOF as the server has it: package commit says what goes into it and who waits for it, and package live
// writes it. This file is what live sees of the server. Loading is in aof_load.go.

// Post implements live.Host.
func (h linkHost) Post(f func()) bool { return h.s.reactor.Post(f) }

// LoadsData implements live.Host.
func (h linkHost) LoadsData() bool { return h.s.loading }

// DataMemory implements live.Host. A snapshot has the libraries' texts, too.
func (h linkHost) DataMemory() int64 {
	return int64(h.s.keyspace.MemoryStats().Used()) + h.s.functions.CodeBytes()
}

// DataIsEmpty implements live.Host.
func (h linkHost) DataIsEmpty() bool {
	return h.s.keyspace.Len() == 0 && h.s.functions.Libraries() == 0
}

// CutBase implements live.Host.
func (h linkHost) CutBase(to snapshot.FileOptions, done func(size int64, err error)) {
	h.cutToFile(commit.ForBase, to, done)
}

// cutToFile writes a snapshot that no replica is offered.
func (h linkHost) cutToFile(purpose commit.Purpose, to snapshot.FileOptions, done func(size int64, err error)) {
	var sn *runningSnapshot
	to.Failed = func(err error) {
		if sn != nil {
			sn.Abort(err)
		}
	}
	file := h.s.snapshotOwner().Create(to)
	sn, err := h.s.beginSnapshot(purpose, file, rdb.Common, func(err error) {
		if err != nil {
			done(0, err)
			return
		}
		done(file.Size(), nil)
	})
	if err != nil {
		file.Abandon()
		done(0, err)
		return
	}
	sn.file = file
}

// CancelSnapshot implements live.Host.
func (h linkHost) CancelSnapshot(why error) {
	h.s.managed.mover.ReleaseCut()
	if sn := h.s.repl.snapshot; sn != nil {
		sn.Abort(why)
	}
}

// TickLog implements live.Host.
func (h linkHost) TickLog() {
	if s := h.s; !s.loading && !s.cronPaused && !s.stopped {
		s.aof.Tick()
	}
}

// ResumeWrites implements live.Host.
func (h linkHost) ResumeWrites() { h.s.resumeWrites() }
