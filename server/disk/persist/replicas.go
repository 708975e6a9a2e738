package persist

import (
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// MayBeginForReplicas reports whether a snapshot for replicas can begin now.
// A save that is due goes first. Otherwise it might never begin
// while one replica after another asks for a snapshot.
func (s *Saver) MayBeginForReplicas() bool {
	if s.loader.Loading() || !s.core.MaySnapshot(commit.ForReplicas) {
		return false
	}
	s.SaveIfDue()
	return !s.Running()
}

// BeginForReplicas begins a snapshot that replicas get while it is being made.
func (s *Saver) BeginForReplicas(sink link.Sink, dialect rdb.Dialect) (*link.Snapshot, error) {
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

// BeginFileForReplicas begins a snapshot that replicas get as a file. If the file stays, it is a save as well.
func (s *Saver) BeginFileForReplicas(dialect rdb.Dialect) error {
	if s.node.Incomplete() {
		return ErrIncomplete
	}
	keep := s.file.keepsSyncFiles() && dialect == s.node.FileDialect()
	var done func(error)
	if keep {
		s.begin()
		done = func(err error) { s.ended(err) }
	}
	sn, err := s.snapshotToDisk(commit.ForReplicas, keep, dialect, done)
	if err != nil {
		if keep {
			done(err)
		}
		return err
	}
	s.node.SnapshotBegan(&sn.offer)
	return nil
}

// LimitBuffers runs after each command while a snapshot is being made. The end of the turn
// would be too late: one pipeline of small writes can hand over the old values of all large strings.
func (s *Saver) LimitBuffers() {
	if s.node.Offset() != s.snapshot.offer.Offset {
		s.node.LimitSnapshot(max(0, s.snapshot.Buffered()+s.snapshotOverhang()-snapshotBuffers))
	}
}

// HasFieldTimes reports whether any field of a hash has a TTL.
func (s *Saver) HasFieldTimes() bool {
	for i := range s.keyspace.Databases() {
		if s.keyspace.DB(i).TimedLen() > 0 {
			return true
		}
	}
	return false
}

// EmptySnapshot returns the snapshot of a data set without keys.
func (s *Saver) EmptySnapshot() []byte {
	head := s.snapshotHeader()
	p := head.Append(nil)
	return rdb.AppendEOF(p, rdb.Checksum(0, p))
}

// handOut sends a complete file to the replicas that wait for it. It opens the file once for each
// of them, on another goroutine. Unless the file is the data file, it then loses its name, and
// the kernel deletes it when all replicas have read it.
func (s *Saver) handOut(sn *runningSnapshot, err error) {
	takers, complete := s.node.SnapshotEnded(sn.Garbage(), err), sn.file
	if err != nil || complete == nil || len(takers) == 0 && !sn.forRepl {
		return
	}
	s.work.Go(func() {
		for _, f := range takers {
			file, err := complete.Open()
			posted := s.host.Post(func() {
				f.SendFile(func(more func()) link.PieceReader { return s.aof.ReadFile(file, more) }, complete.Size(), err)
			})
			if !posted && err == nil {
				_ = file.Close() // the server has ended, and the file was only read
			}
		}
		complete.Remove()
	})
}
