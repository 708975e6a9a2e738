package server

import (
	"errors"
	"os"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/process"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/snapshot"
	"github.com/lockstep-db/lockstep/server/store"
)

// Refusals of a save.
var (
	errSaveRunning = errors.New("Background save already in progress") //nolint:staticcheck // the wire's text
	errIncomplete  = errors.New("the data set is not complete: the last full resynchronization was not loaded whole")
)

// runningSnapshot is the snapshot that is being made.
type runningSnapshot struct {
	*snapshot.Snapshot
	offer   link.Snapshot  // as replicas see it
	file    *snapshot.File // replicas get this file when it is complete; nil: they get the snapshot while it is being made
	forRepl bool           // begun for replicas, not by SAVE, BGSAVE or a save rule
	excess  int64          // bytes above maxmemory at the cut, which are not its doing
}

// snapshotOwner is the part of this server that package snapshot sees.
func (s *Server) snapshotOwner() *snapshot.Owner {
	o := &snapshot.Owner{Keyspace: s.keyspace, Reactor: s.reactor, Clock: &s.clock, Context: s.repl.ctx, Work: &s.repl.work}
	if !s.process.Embedded {
		o.Discarded = s.process.Heap.Discarded
		o.CPU = snapshot.CPU{Cores: process.ContainerCPU(os.DirFS("/")), Used: process.ProcessorTime, ByThread: process.ThreadTime}
	}
	return o
}

// createSnapshot begins the file of a snapshot, under the configured name.
func (s *Server) createSnapshot(o snapshot.FileOptions) *snapshot.File {
	o.Path, o.Lock, o.Steady = s.snapshotPath(), s.dataFile.lock.Share(), s.config.RDBSaveIncrementalFsync
	return s.snapshotOwner().Create(o)
}

// beginSnapshot makes a snapshot of the present data set, at the stream's present offset. done,
// unless nil, is called when it has ended.
func (s *Server) beginSnapshot(purpose commit.Purpose, sink snapshot.Sink, dialect rdb.Dialect, done func(error)) (*runningSnapshot, error) {
	sn := &runningSnapshot{forRepl: purpose == commit.ForReplicas, offer: link.Snapshot{Offset: s.repl.Offset(), Dialect: dialect, HasFieldTimes: linkHost{s}.HasFieldTimes()}}
	options := s.snapshotOptions()
	options.Header.Dialect = dialect
	if whole, ok := sink.(interface{ Compresses() bool }); ok && whole.Compresses() {
		options.Compress = false
	}
	s.managed.mover.ReleaseCut()
	begun, err := s.snapshotOwner().Begin(options, sink, func(err error) {
		s.snapshotEnded(sn, err)
		if done != nil {
			done(err)
		}
	})
	if err != nil {
		return nil, err
	}
	sn.Snapshot, sn.offer.Burst, s.repl.snapshot = begun, begun.Burst, sn
	s.core.SetSlot(purpose)
	if s.config.Maxmemory > 0 {
		sn.excess = max(0, s.eviction.Excess())
	}
	s.unsaved.limit = s.maySnapshotAwait()
	s.selectAnew()
	s.applyTimeSlice()
	return sn, nil
}

// selectAnew makes the stream select its database again after a cut, because a replica that
// continues from there has not selected any yet. A replica must not add a SELECT to its primary's
// stream, so there the snapshot's header names the database. A server without a role may go on with
// such a stream, and has to remember the database, too.
func (s *Server) selectAnew() {
	if s.repl.Leads() {
		s.effects.forceSelect()
	}
}

// snapshotHeader returns the header of a snapshot, with the data set's position in the
// stream.
func (s *Server) snapshotHeader() snapshot.Header {
	h := snapshot.Header{Version: compatVersion, Created: s.clock.Unix, Libraries: s.functions.Sources(), Ledger: s.managed.mover.Ledger().String()}
	if r := &s.repl; r.Log() != nil && (r.Resumable() || r.Leads()) { // a start compares it with the log on disk
		h.Position = snapshot.Position{ID: r.History().ID, Offset: r.Offset(), DB: max(0, s.streamDB())}
	}
	return h
}

func (s *Server) snapshotOptions() snapshot.Options {
	idle := s.env.LRM || strings.HasSuffix(s.config.MaxmemoryPolicy, "-lru")
	return snapshot.Options{Header: s.snapshotHeader(), Compress: s.config.RDBCompression, Access: func(e store.Entry) rdb.Access {
		used := rdb.NoAccess
		switch {
		case s.env.LFU:
			used.Frequency = int(s.env.Frequency(e.Access(), s.clock.UnixMilli))
		case idle:
			used.IdleSeconds = command.IdleSeconds(e, s.clock.UnixMilli)
		}
		return used
	}}
}

// saveInBackground starts a snapshot and calls done on the reactor when it is
// on disk or has failed.
func (s *Server) saveInBackground(done func(error)) error {
	if s.effects.depth > 0 {
		// Inside a transaction the data is ahead of the stream: the snapshot would name
		// an offset that is too low.
		s.reactor.After(0, func() {
			if err := s.saveInBackground(done); err != nil {
				done(err)
			}
		})
		return nil
	}
	if err := s.maySave(); err != nil {
		return err
	}
	sn, err := s.snapshotToDisk(commit.ForSave, true, rdb.Common, done)
	if err == nil {
		s.repl.SnapshotBegan(&sn.offer)
	}
	return err
}

// maySave returns why a snapshot cannot replace the one on disk now; nil when it can.
func (s *Server) maySave() error {
	if s.snapshotRunning() {
		return errSaveRunning
	}
	if err := s.saveRefusal(); err != nil {
		return err // a save would replace a good file
	}
	return s.mayWriteData()
}

// snapshotToDisk makes the cut now and writes it in the background. With keep, the file
// becomes the data file; otherwise only the replicas get it.
func (s *Server) snapshotToDisk(purpose commit.Purpose, keep bool, dialect rdb.Dialect, done func(error)) (*runningSnapshot, error) {
	var sn *runningSnapshot
	file := s.createSnapshot(snapshot.FileOptions{Adopt: keep, Failed: func(err error) {
		if sn != nil {
			sn.Abort(err)
		}
	}})
	sn, err := s.beginSnapshot(purpose, file, dialect, done)
	if err != nil {
		file.Abandon()
		return nil, err
	}
	sn.file, sn.offer.ToFile = file, true
	return sn, nil
}

// saveNow writes a snapshot to dir/dbfilename and returns when it is on disk. It stops the
// reactor meanwhile: SAVE and a shutdown ask for that.
func (s *Server) saveNow() error {
	if err := s.maySave(); err != nil {
		return err
	}
	file := s.createSnapshot(snapshot.FileOptions{Adopt: true})
	s.managed.mover.ReleaseCut()
	made, err := s.snapshotOwner().BeginNow(s.snapshotOptions(), file)
	if made == nil {
		file.Abandon()
		return err
	}
	s.selectAnew()
	s.snapshotEnded(&runningSnapshot{Snapshot: made, file: file}, err)
	return err
}

// receivesSnapshot reports whether a primary's data set is arriving. The disk may have no room
// for a save at the same time. After a failed transfer saves continue, since the server may need
// its present data for a long time.
func (s *Server) receivesSnapshot() bool {
	return s.repl.Receiving()
}

// yieldDisk abandons a save when a primary's data set begins to arrive, unless a replica waits
// for the save.
func (s *Server) yieldDisk() {
	if sn := s.repl.snapshot; s.receivesSnapshot() && sn != nil && sn.file != nil && !s.repl.Awaited() {
		s.log.Noticef("The save under way ends: this data set is about to be replaced")
		s.abortSnapshot()
	}
}

// snapshotRunning reports whether a snapshot is being written.
func (s *Server) snapshotRunning() bool { return s.repl.snapshot != nil }

// abortSnapshot ends the one being written, if any.
func (s *Server) abortSnapshot() { linkHost{s}.CancelSnapshot(snapshot.ErrCancelled) }

// flushingAll is called before FLUSHALL does its work.
func (s *Server) flushingAll() {
	s.expiring.ForgetOwn()
	s.forgetSnapshot()
}

// forgetSnapshot makes the data file follow a FLUSHALL soon, if there are save rules, so that a
// crash does not bring back the deleted data. It abandons a save of the old data, unless a
// replica waits for it.
func (s *Server) forgetSnapshot() {
	if len(s.config.Save) == 0 || s.mayWriteData() != nil {
		return
	}
	if sn := s.repl.snapshot; sn != nil && s.saving.running && !sn.forRepl && !s.repl.Awaited() {
		if _, total := sn.Progress(); total > 0 {
			s.abortSnapshot()
		}
	}
	s.saving.scheduled = true
}

// snapshotEnded logs the outcome of a snapshot, and hands it to the replicas that wait
// for it.
func (s *Server) snapshotEnded(sn *runningSnapshot, err error) {
	s.repl.snapshot = nil
	s.core.SetSlot(commit.NoSnapshot)
	s.dropped += sn.Garbage()
	keys, total := sn.Progress()
	switch {
	case errors.Is(err, snapshot.ErrCancelled):
		s.log.Noticef("Snapshot cancelled after %d of %d keys", keys, total)
	case err != nil && sn.forRepl:
		s.log.Warningf("Snapshot for replicas failed: %v", err)
	case err == nil && sn.file != nil: // otherwise the caller logs the outcome
		s.log.Noticef("DB saved on disk: %d keys, %d bytes in %v", keys, sn.file.Size(), sn.Took().Round(time.Millisecond))
	}
	s.handOut(sn, err)
}

// snapshotProgress returns how many keys the snapshot under way has, and how many it will
// have.
func (s *Server) snapshotProgress() (keys, total int64) {
	if sn := s.repl.snapshot; sn != nil {
		return sn.Progress()
	}
	return 0, 0
}
