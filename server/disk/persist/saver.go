package persist

import (
	"errors"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Refusals of a save.
var (
	ErrSaveRunning = errors.New("Background save already in progress") //nolint:staticcheck // the wire's text
	ErrIncomplete  = errors.New("the data set is not complete: the last full resynchronization was not loaded whole")
)

// Saver makes the server's snapshots, one at a time: for the data file, for replicas, and for the AOF's base.
type Saver struct {
	shared
	loader *Loader

	snapshot *runningSnapshot // nil: none is being made
	point    savePoint
	early    earlySave
	backlog  snapshotQueue
}

// Init prepares a Saver in place. Commands read its state, so the server holds it by value.
func (s *Saver) Init(o Options, loader *Loader) { s.shared, s.loader = newShared(o), loader }

// runningSnapshot is the snapshot that is being made.
type runningSnapshot struct {
	*snapshot.Snapshot
	offer   link.Snapshot  // as replicas see it
	file    *snapshot.File // replicas get this file when it is complete; nil: they get the snapshot while it is being made
	forRepl bool           // begun for replicas, not by SAVE, BGSAVE or a save rule
	excess  int64          // bytes above maxmemory at the cut, which are not its doing
}

// createSnapshot begins the file of a snapshot, under the configured name.
func (s *Saver) createSnapshot(o snapshot.FileOptions) *snapshot.File {
	o.Path, o.Lock, o.Steady = s.file.Path(), s.file.lock.Share(), s.host.Config().RDBSaveIncrementalFsync
	return s.host.SnapshotOwner().Create(o)
}

// beginSnapshot makes a snapshot of the present data set, at the stream's present offset. done,
// unless nil, is called when it has ended.
func (s *Saver) beginSnapshot(purpose commit.Purpose, sink snapshot.Sink, dialect rdb.Dialect, done func(error)) (*runningSnapshot, error) {
	offer := link.Snapshot{Offset: s.node.Offset(), Dialect: dialect, HasFieldTimes: s.HasFieldTimes()}
	sn := &runningSnapshot{forRepl: purpose == commit.ForReplicas, offer: offer}
	options := s.SnapshotOptions()
	options.Header.Dialect = dialect
	if whole, ok := sink.(interface{ Compresses() bool }); ok && whole.Compresses() {
		options.Compress = false
	}
	s.slots.ReleaseCut()
	begun, err := s.host.SnapshotOwner().Begin(options, sink, func(err error) {
		s.snapshotEnded(sn, err)
		if done != nil {
			done(err)
		}
	})
	if err != nil {
		return nil, err
	}
	sn.Snapshot, sn.offer.Burst, s.snapshot = begun, begun.Burst, sn
	s.core.SetSlot(purpose)
	if s.host.Config().Maxmemory > 0 {
		sn.excess = max(0, s.host.MemoryExcess())
	}
	s.backlog.limit = s.MayAwaitDisk()
	s.selectAnew()
	s.host.SnapshotBegan()
	return sn, nil
}

// selectAnew makes the stream select its database again after a cut, because a replica that
// continues from there has not selected any yet. A replica must not add a SELECT to its primary's
// stream, so there the snapshot's header names the database. A server without a role may go on with
// such a stream, and has to remember the database, too.
func (s *Saver) selectAnew() {
	if s.node.Leads() {
		s.host.ForceSelect()
	}
}

// snapshotHeader returns the header of a snapshot, with the data set's position in the
// stream.
func (s *Saver) snapshotHeader() snapshot.Header {
	h := snapshot.Header{Version: s.version, Created: s.clock.Unix, Libraries: s.functions.Sources(), Ledger: s.slots.Ledger().String()}
	if secret, shared := s.keyspace.SharedSecret(); shared {
		h.HashSecret = secret[:]
	}
	if r := s.node; r.Log() != nil && (r.Resumable() || r.Leads()) { // a start compares it with the log on disk
		h.Position = snapshot.Position{ID: r.History().ID, Offset: r.Offset(), DB: max(0, s.host.SelectedDB())}
	}
	return h
}

// SnapshotOptions returns how a snapshot of the present data is spelled.
func (s *Saver) SnapshotOptions() snapshot.Options {
	idle := s.env.LRM || strings.HasSuffix(s.host.Config().MaxmemoryPolicy, "-lru")
	return snapshot.Options{Header: s.snapshotHeader(), Compress: s.host.Config().RDBCompression, Access: func(e store.Entry) rdb.Access {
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
func (s *Saver) saveInBackground(done func(error)) error {
	if s.host.InTransaction() {
		// Inside a transaction the data is ahead of the stream: the snapshot would name
		// an offset that is too low.
		s.host.After(0, func() {
			if err := s.saveInBackground(done); err != nil {
				done(err)
			}
		})
		return nil
	}
	if err := s.maySave(); err != nil {
		return err
	}
	sn, err := s.snapshotToDisk(commit.ForSave, true, s.node.FileDialect(), done)
	if err == nil {
		s.node.SnapshotBegan(&sn.offer)
	}
	return err
}

// maySave returns why a snapshot cannot replace the one on disk now; nil when it can.
func (s *Saver) maySave() error {
	if s.Running() {
		return ErrSaveRunning
	}
	if err := s.host.SaveRefusal(); err != nil {
		return err // a save would replace a good file
	}
	return s.file.MayWrite()
}

// snapshotToDisk makes the cut now and writes it in the background. With keep, the file
// becomes the data file; otherwise only the replicas get it.
func (s *Saver) snapshotToDisk(purpose commit.Purpose, keep bool, dialect rdb.Dialect, done func(error)) (*runningSnapshot, error) {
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
func (s *Saver) saveNow() error {
	if err := s.maySave(); err != nil {
		return err
	}
	file := s.createSnapshot(snapshot.FileOptions{Adopt: true})
	s.slots.ReleaseCut()
	made, err := s.host.SnapshotOwner().BeginNow(s.SnapshotOptions(), file)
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
func (s *Saver) receivesSnapshot() bool {
	return s.node.Receiving()
}

// yieldDisk abandons a save when a primary's data set begins to arrive, unless a replica waits
// for the save.
func (s *Saver) yieldDisk() {
	if sn := s.snapshot; s.receivesSnapshot() && sn != nil && sn.file != nil && !s.node.Awaited() {
		s.log.Noticef("The save under way ends: this data set is about to be replaced")
		s.Abort()
	}
}

// Running reports whether a snapshot is being written.
func (s *Saver) Running() bool { return s.snapshot != nil }

// Abort ends the one being written, if any.
func (s *Saver) Abort() { s.Cancel(snapshot.ErrCancelled) }

// FollowFlush makes the data file follow a FLUSHALL soon, if there are save rules, so that a
// crash does not bring back the deleted data. It abandons a save of the old data, unless a
// replica waits for it.
func (s *Saver) FollowFlush() {
	if len(s.host.Config().Save) == 0 || s.file.MayWrite() != nil {
		return
	}
	if sn := s.snapshot; sn != nil && s.point.running && !sn.forRepl && !s.node.Awaited() {
		if _, total := sn.Progress(); total > 0 {
			s.Abort()
		}
	}
	s.point.scheduled = true
}

// snapshotEnded logs the outcome of a snapshot, and hands it to the replicas that wait
// for it.
func (s *Saver) snapshotEnded(sn *runningSnapshot, err error) {
	s.snapshot = nil
	s.core.SetSlot(commit.NoSnapshot)
	s.host.Dropped(sn.Garbage())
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

// Progress returns how many keys the snapshot under way has, and how many it will
// have.
func (s *Saver) Progress() (keys, total int64) {
	if sn := s.snapshot; sn != nil {
		return sn.Progress()
	}
	return 0, 0
}

// CutToFile writes a snapshot that no replica is offered.
func (s *Saver) CutToFile(purpose commit.Purpose, to snapshot.FileOptions, done func(size int64, err error)) {
	var sn *runningSnapshot
	to.Failed = func(err error) {
		if sn != nil {
			sn.Abort(err)
		}
	}
	file := s.host.SnapshotOwner().Create(to)
	sn, err := s.beginSnapshot(purpose, file, s.node.FileDialect(), func(err error) {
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

// Cancel ends the snapshot that is being written, if any.
func (s *Saver) Cancel(why error) {
	s.slots.ReleaseCut()
	if sn := s.snapshot; sn != nil {
		sn.Abort(why)
	}
}

// Memory is the part of a snapshot that is not written yet, in bytes.
func (s *Saver) Memory() int64 {
	sn := s.snapshot
	if sn == nil {
		return 0
	}
	n := sn.Buffered() - sn.Borrowed()
	if sn.file != nil {
		n += sn.file.Queued()
	}
	return n
}
