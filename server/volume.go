package server

import (
	"errors"
	"time"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/log/aof"
)

// errNoRoom is why the server does not begin the log's next base: it would fill the volume, and
// then the log could not continue either.
var errNoRoom = errors.New("the volume has too little room for the next snapshot of the data beside the present one")

// volume is how much room there is on the volume of the data directory. A goroutine finds that
// out, since a disk that hangs gives no answer.
type volume struct {
	size, free int64 // bytes; size is 0 while nothing is known
	next       int64 // what the next snapshot will take
	tail       int64 // size of the log behind its base at that time
	backlog    int64 // and before its base
	asked      time.Duration
	asking     bool
}

// volumePeriod is the time between two looks at the volume.
const volumePeriod = 10 * time.Second

// watchVolume looks at the volume when it is time, but not while the server writes a file there
// that will replace others.
func (s *Server) watchVolume() {
	v := &s.volume
	if v.asking || v.asked > 0 && s.clock.Mono-v.asked < volumePeriod || s.loading || s.snapshotRunning() || s.receivesSnapshot() {
		return
	}
	v.asking, v.asked = true, s.clock.Mono
	dir := s.dataDir()
	s.background.Go(func() {
		var st unix.Statfs_t
		err := unix.Statfs(dir, &st)
		s.reactor.Post(func() {
			v.asking = false
			if err == nil {
				v.size, v.free, v.next, v.tail = int64(st.Blocks)*st.Frsize, int64(st.Bavail)*st.Frsize, s.nextSnapshot(), s.tailBytes()
				v.backlog = s.backlogBytes()
				s.limitLog()
				s.fitBacklog()
			}
		})
	})
}

// tailBytes is what the log behind its base takes of the volume.
func (s *Server) tailBytes() int64 {
	if s.aof.log == nil {
		return 0
	}
	p := s.aof.log.Progress()
	return p.TailBytes + p.PreallocatedBytes
}

// backlogBytes is what the log before its base takes of the volume.
func (s *Server) backlogBytes() int64 {
	if s.aof.log == nil {
		return 0
	}
	return s.aof.log.Progress().BacklogBytes
}

// fitBacklog gives up as much of the backlog on disk as the next snapshot needs, and a quarter more for the
// writes meanwhile.
func (s *Server) fitBacklog() {
	if left, known := s.roomLeft(); known && s.aof.log != nil {
		s.aof.log.TrimBacklog(left - s.nextSnapshot()/4)
	}
}

// dropBacklogAfter gives up the backlog on disk if a snapshot has failed for want of room.
func (s *Server) dropBacklogAfter(err error) {
	if aof.NoRoom(err) && s.aof.log != nil {
		s.aof.log.TrimBacklog(0)
	}
}

// roomLeft is how much room there is beyond what the next snapshot takes, if the backlog goes; known is false
// before the first look at the volume.
func (s *Server) roomLeft() (bytes int64, known bool) {
	v := &s.volume
	grown := max(0, s.tailBytes()-v.tail)
	return v.free + v.backlog - grown - s.nextSnapshot(), v.size > 0
}

// nextSnapshot is about how many bytes the next snapshot takes. It is no larger than the data in
// memory, and no larger than the present base with everything that was written since.
func (s *Server) nextSnapshot() int64 {
	size := int64(s.keyspace.MemoryStats().Used())
	if s.aof.log != nil {
		if p := s.aof.log.Progress(); p.Complete {
			size = min(size, s.aof.rewrite.baseBytes+p.TailBytes)
		}
	}
	return size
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
