package server

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/log/aof"
)

// volume is how much room there is on the volume of the data directory. A goroutine finds that
// out, since a disk that hangs gives no answer.
type volume struct {
	size, free int64 // bytes; size is 0 while nothing is known
	next       int64 // what the next snapshot will take
	log        int64 // what all files of the log took at that time
	asked      time.Duration
	asking     bool
}

// volumePeriod is the time between two looks at the volume.
const volumePeriod = 10 * time.Second

// watchVolume looks at the volume when it is time, but not while the server writes a file there
// that will replace others.
func (s *Server) watchVolume() {
	v, w := &s.volume, &s.aof.rewrite
	// The file of a rewrite that has failed goes in the background, so one look is not enough then.
	fresh := v.asked > 0 && s.clock.Mono-v.asked < volumePeriod && (s.aof.log == nil || w.failures == 0 && !s.awaitsRoom())
	if v.asking || fresh || s.loading || w.running || s.snapshotRunning() || s.receivesSnapshot() {
		return
	}
	v.asking, v.asked = true, s.clock.Mono
	dir, log, lastRewrite := s.dataDir(), s.aof.log, w.began
	s.background.Go(func() {
		st, p, steady, err := measureVolume(dir, log)
		s.reactor.Post(func() {
			v.asking = false
			if !steady || s.aof.log != log || w.began != lastRewrite {
				v.asked = 0 // the answer may be about other files than the log has now
			} else if err == nil {
				v.size, v.free, v.next = int64(st.Blocks)*st.Frsize, int64(st.Bavail)*st.Frsize, s.nextSnapshot()
				v.log = p.BacklogBytes + w.baseBytes + p.TailBytes + p.PreallocatedBytes
				s.limitLog()
				s.fitBacklog()
				s.guardRoom()
			}
		})
	})
}

// awaitsRoom reports whether the log or its next base lacks room. The server must then notice at once when somebody
// makes some: writes would take it within a volumePeriod, and the volume would be full again, without a new base.
func (s *Server) awaitsRoom() bool {
	left, known := s.roomLeft()
	return known && left <= 0 || aof.NoRoom(s.aof.why)
}

// measureVolume returns the state of a volume and that of its log, which may be nil, at the same moment. steady
// is false if the log was removing files: they could count as free and as its own.
func measureVolume(dir string, log *aof.Log) (st unix.Statfs_t, p aof.Progress, steady bool, err error) {
	if log == nil {
		err = unix.Statfs(dir, &st)
		return st, p, true, err
	}
	before := log.Progress()
	err = unix.Statfs(dir, &st)
	p = log.Progress()
	return st, p, p.BacklogBytes == before.BacklogBytes && p.Waiting <= p.Writing && before.Removing+p.Removing == 0, err
}

// tailBytes is what the log behind its base takes of the volume, once it has written what waits.
func (s *Server) tailBytes() int64 {
	if s.aof.log == nil {
		return 0
	}
	p := s.aof.log.Progress()
	return p.TailBytes + p.PreallocatedBytes + p.PendingBytes + s.aof.appended
}

// backlogBytes is what the log before its base takes of the volume.
func (s *Server) backlogBytes() int64 {
	if s.aof.log == nil {
		return 0
	}
	return s.aof.log.Progress().BacklogBytes
}

// roomLeft is how much room there is beyond what the next snapshot takes, if the backlog goes; known is false
// before the first look at the volume.
func (s *Server) roomLeft() (bytes int64, known bool) {
	v, w := &s.volume, &s.aof.rewrite
	next := w.needs
	if next == 0 {
		next = s.nextSnapshot()
	}
	return v.free + v.log - w.baseBytes - s.tailBytes() - next, v.size > 0
}

// nextSnapshot is about how many bytes the next snapshot takes. It is no larger than the data in
// memory, and no larger than the present base with everything that was written since.
func (s *Server) nextSnapshot() int64 {
	size := s.dataMemory()
	if s.aof.log != nil {
		if p := s.aof.log.Progress(); p.Complete {
			size = min(size, s.aof.rewrite.baseBytes+p.TailBytes+p.PendingBytes)
		}
	}
	return size
}

// likelySnapshot is at most nextSnapshot. It takes overwrites to leave the size as it is, so that only what
// the data has gained in memory adds to the present base.
func (s *Server) likelySnapshot() int64 {
	size, w := s.nextSnapshot(), &s.aof.rewrite
	if s.aof.log != nil && s.aof.log.Progress().Complete {
		size = min(size, w.baseBytes+max(0, s.dataMemory()-w.baseMemory))
	}
	return size
}

// dataMemory is how many bytes the data takes in memory. A snapshot has the libraries' texts, too.
func (s *Server) dataMemory() int64 {
	return int64(s.keyspace.MemoryStats().Used()) + s.functions.codeBytes()
}

// diskStatus describes what is on disk, and how much room there is.
func (s *Server) diskStatus(st *instance.Status) {
	if s.aof.log != nil {
		if p := s.aof.log.Progress(); p.Complete {
			st.Log = &instance.Log{WrittenOffset: p.Written, SyncedOffset: p.Synced, AnswersUnsynced: s.syncPolicy() != aof.Always}
		}
		if first := (aofDisk{s}).First(); first > 0 {
			st.Window.Disk = &instance.DiskWindow{FirstOffset: first, Bytes: max(0, s.repl.Offset()-first+1), CapacityBytes: s.config.DiskBacklogSize}
		}
	}
	if v := &s.volume; v.size > 0 {
		st.Volume = &instance.Volume{SizeBytes: v.size, FreeBytes: v.free, NextSnapshotBytes: v.next}
	}
}
