package server

import (
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// The AOF as the server has it: package commit says what goes into it and who waits for it, and package live
// writes it. This file is what live sees of the server. Package persist loads it.

// Post implements live.Host.
func (h linkHost) Post(f func()) bool { return h.s.reactor.Post(f) }

// LoadsData implements live.Host.
func (h linkHost) LoadsData() bool { return h.s.loader.Loading() }

// DataMemory implements live.Host. A snapshot has the libraries' texts, too.
func (h linkHost) DataMemory() int64 {
	return int64(h.s.keyspace.MemoryStats().Used()) + h.s.functions.CodeBytes()
}

// DataIsEmpty implements live.Host.
func (h linkHost) DataIsEmpty() bool {
	return h.s.keyspace.Len() == 0 && h.s.functions.Libraries() == 0
}

// TickLog implements live.Host.
func (h linkHost) TickLog() {
	if s := h.s; !s.loader.Loading() && !s.cronPaused && !s.stopped {
		s.aof.Tick()
	}
}

// ResumeWrites implements live.Host.
func (h linkHost) ResumeWrites() { h.s.resumeWrites() }

// CutBase implements live.Host.
func (h linkHost) CutBase(to snapshot.FileOptions, done func(size int64, err error)) {
	h.s.saver.CutToFile(commit.ForBase, to, done)
}

// CancelSnapshot implements live.Host.
func (h linkHost) CancelSnapshot(why error) { h.s.saver.Cancel(why) }
