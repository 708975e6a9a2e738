package server

import (
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/internal/cgroup"
	"github.com/lockstep-db/lockstep/server/data/script"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// The server as package persist sees it, whose Host interface describes the methods, and the snapshots that package
// link asks for.

func (s *Server) persistOptions() persist.Options {
	return persist.Options{
		Host: partsHost{linkHost{s}}, Core: s.core, AOF: s.aof, DataFile: &s.dataFile, Logger: s.log, Clock: &s.clock,
		Env: &s.env, Functions: &s.functions, Observers: &s.observers, Slots: s.managed.mover, Checks: s.repl.checks,
		Copies: s.managed.copies, Heap: &s.process.Heap, Version: compatVersion, Context: s.repl.ctx, Work: &s.repl.work,
	}
}

func (s *Server) initPersist() {
	o := s.persistOptions()
	s.loader.Init(o)
	s.saver.Init(o, &s.loader)
	s.receiver = persist.NewReceiver(o, &s.saver, &s.loader)
}

// dataPath is where a file or directory of this server is.
func (s *Server) dataPath(name string) string { return filepath.Join(s.config.Dir, name) }

// snapshotOwner is the part of this server that package snapshot sees.
func (s *Server) snapshotOwner() *snapshot.Owner {
	o := &snapshot.Owner{Keyspace: s.keyspace, Reactor: s.reactor, Clock: &s.clock, Context: s.repl.ctx, Work: &s.repl.work,
		Meter: s.aof.Meter()}
	if !s.process.Embedded {
		o.Discarded = s.process.Heap.Discarded
		o.CPU = snapshot.CPU{Cores: cgroup.ContainerCPU(os.DirFS("/")), Used: process.ProcessorTime, ByThread: process.ThreadTime}
	}
	return o
}

// flushingAll is called before FLUSHALL does its work.
func (s *Server) flushingAll() {
	s.expiring.ForgetOwn()
	s.saver.FollowFlush()
}

func (h partsHost) OnLocks(work func() error, done func(error)) { h.s.onFiles(work, done) }

func (h partsHost) SnapshotOwner() *snapshot.Owner { return h.s.snapshotOwner() }

func (h partsHost) SnapshotBegan() { h.s.applyTimeSlice() }

func (h partsHost) SaveRefusal() error { return h.s.saveRefusal() }

func (h partsHost) MemoryExcess() int64 { return h.s.eviction.Excess() }

func (h partsHost) InTransaction() bool { return h.s.effects.depth > 0 }

func (h partsHost) SelectedDB() int { return h.s.streamDB() }

func (h partsHost) ForceSelect() { h.s.effects.forceSelect() }

func (h partsHost) Replay(found *aof.Stored, from int64, already bool, done func(error)) {
	h.s.replayLog(found, from, already, done)
}

func (h partsHost) ScriptVersions() script.Versions { return scriptVersions(h.s.config.RedisVersion) }

func (h partsHost) ForgetOwnExpiry() { h.s.expiring.ForgetOwn() }

// Receive implements link.Host.
func (h linkHost) Receive(failed func(error)) link.Intake { return h.s.receiver.Receive(failed) }

// MayBeginSnapshot implements link.Host.
func (h linkHost) MayBeginSnapshot() bool { return h.s.saver.MayBeginForReplicas() }

// BeginSnapshot implements link.Host.
func (h linkHost) BeginSnapshot(sink link.Sink, dialect rdb.Dialect) (*link.Snapshot, error) {
	return h.s.saver.BeginForReplicas(sink, dialect)
}

// BeginSnapshotFile implements link.Host.
func (h linkHost) BeginSnapshotFile(dialect rdb.Dialect) error {
	return h.s.saver.BeginFileForReplicas(dialect)
}

// HasFieldTimes implements link.Host.
func (h linkHost) HasFieldTimes() bool { return h.s.saver.HasFieldTimes() }

// AbortSnapshot implements link.Host.
func (h linkHost) AbortSnapshot() { h.s.saver.Abort() }

// EmptySnapshot implements link.Host.
func (h linkHost) EmptySnapshot() []byte { return h.s.saver.EmptySnapshot() }
