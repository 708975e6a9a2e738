package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/rdb"
)

// MayBeginSnapshot implements link.Host. A save that is due goes first. Otherwise it might never begin
// while one replica after another asks for a snapshot.
func (h linkHost) MayBeginSnapshot() bool {
	s := h.s
	if s.loading || !s.core.MaySnapshot(commit.ForReplicas) {
		return false
	}
	s.saving.check(s)
	return !s.snapshotRunning()
}

// BeginSnapshot implements link.Host.
func (h linkHost) BeginSnapshot(sink link.Sink, dialect rdb.Dialect) (*link.Snapshot, error) {
	s := h.s
	var sn *runningSnapshot
	sn, err := s.beginSnapshot(commit.ForReplicas, sink, dialect, func(err error) {
		if err == nil {
			keys, _ := sn.Progress()
			s.log.Noticef("Snapshot sent to replicas: %d keys in %v", keys, sn.Took().Round(time.Millisecond))
		}
	})
	if err != nil {
		return nil, err
	}
	return &sn.offer, nil
}

// BeginSnapshotFile implements link.Host. If the file stays, it is a save as well.
func (h linkHost) BeginSnapshotFile(dialect rdb.Dialect) error {
	s := h.s
	if s.repl.Incomplete() {
		return errIncomplete
	}
	keep := s.keepsSyncFiles() && dialect == rdb.Common // every server can load Common
	var done func(error)
	if keep {
		s.saving.begin(s)
		done = func(err error) { s.saving.ended(s, err) }
	}
	sn, err := s.snapshotToDisk(commit.ForReplicas, keep, dialect, done)
	if err != nil {
		if keep {
			done(err)
		}
		return err
	}
	s.repl.SnapshotBegan(&sn.offer)
	return nil
}

// limitSnapshot runs after each command once the data has changed under a snapshot. The end of the turn
// would be too late: one pipeline of small writes can hand over the old values of all large strings.
func (s *Server) limitSnapshot() {
	s.repl.LimitSnapshot(max(0, s.repl.snapshot.Buffered()+s.snapshotOverhang()-snapshotBuffers))
}

// HasFieldTimes implements link.Host.
func (h linkHost) HasFieldTimes() bool {
	for i := range h.s.keyspace.Databases() {
		if h.s.keyspace.DB(i).TimedLen() > 0 {
			return true
		}
	}
	return false
}

// AbortSnapshot implements link.Host.
func (h linkHost) AbortSnapshot() { h.s.abortSnapshot() }

// EmptySnapshot implements link.Host.
func (h linkHost) EmptySnapshot() []byte {
	head := h.s.snapshotHeader()
	p := head.Append(nil)
	return rdb.AppendEOF(p, rdb.Checksum(0, p))
}

// handOut sends a complete file to the replicas that wait for it. It opens the file once for each
// of them, on another goroutine. Unless the file is the data file, it then loses its name, and
// the kernel deletes it when all replicas have read it.
func (s *Server) handOut(sn *runningSnapshot, err error) {
	takers, complete := s.repl.SnapshotEnded(sn.Garbage(), err), sn.file
	if err != nil || complete == nil || len(takers) == 0 && !sn.forRepl {
		return
	}
	s.repl.work.Go(func() {
		for _, f := range takers {
			file, err := complete.Open()
			posted := s.reactor.Post(func() {
				f.SendFile(func(more func()) link.PieceReader { return s.aof.ReadFile(file, more) }, complete.Size(), err)
			})
			if !posted && err == nil {
				_ = file.Close() // the server has ended, and the file was only read
			}
		}
		complete.Remove()
	})
}
