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
	fresh := v.asked > 0 && s.clock.Mono-v.asked < volumePeriod && (w.failures == 0 || s.aof.log == nil)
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
	return st, p, p.BacklogBytes == before.BacklogBytes && p.Waiting <= p.Writing, err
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
	v, w := &s.volume, &s.aof.rewrite
	next := w.needs
	if next == 0 {
		next = s.nextSnapshot()
	}
	return v.free + v.log - w.baseBytes - s.tailBytes() - next, v.size > 0
}

// leastLookStep is how many bytes of the stream come between two looks at the room at least.
const leastLookStep = 64 << 10

// guardRoom keeps the log out of the room that its next base needs: the backlog goes, and while the base is under
// way, writes wait. If the base failed instead, the log would fill the volume, and no other base would ever fit.
func (s *Server) guardRoom() {
	a, w := &s.aof, &s.aof.rewrite
	left, known := s.roomLeft()
	if !known || a.log == nil {
		return
	}
	left -= min(s.volume.size/16, 8<<20) // for the writes of a turn, and for what the log allocates ahead
	// An eighth, because the lines of the frames can make small writes three times as large.
	w.untilLook = max((left-s.backlogBytes())/8, leastLookStep)
	a.log.TrimBacklog(left)
	if w.needs == 0 {
		return
	}
	left -= max(0, s.nextSnapshot()-max(w.replaces, w.needs)) // the data grows, and the base after this one must fit as well
	if w.tightAt == 0 && left <= 0 {
		w.tightAt = s.clock.Mono
	}
	// A primary's stream cannot wait, and no client waits for good for a snapshot whose disk hangs.
	s.holdForRoom(left <= 0 && !a.failed && !s.isReplica() && s.clock.Mono-w.tightAt < diskBusy)
}

// holdForRoom has writes wait for the base under way, or go on.
func (s *Server) holdForRoom(hold bool) {
	w := &s.aof.rewrite
	held := w.holds
	if w.holds = hold; held && !hold {
		s.resumeWrites()
	}
}

// spendRoom is told of bytes that the log gets. Clients can fill a small volume between two ticks, so it
// has the server look sooner.
func (s *Server) spendRoom(bytes int64) {
	w := &s.aof.rewrite
	if w.untilLook <= 0 {
		return
	}
	if w.untilLook -= bytes; w.untilLook <= 0 {
		s.guardRoom() // at once: the timer comes behind the writes of the next turn
		s.reactor.After(0, s.lookBetweenTicks)
	}
}

// lookBetweenTicks is aofCron, if a tick would run that now.
func (s *Server) lookBetweenTicks() {
	if !s.loading && !s.cronPaused && !s.stopped {
		s.aofCron()
	}
}

// nextSnapshot is about how many bytes the next snapshot takes. It is no larger than the data in
// memory, and no larger than the present base with everything that was written since.
func (s *Server) nextSnapshot() int64 {
	size := int64(s.keyspace.MemoryStats().Used())
	if s.aof.log != nil {
		if p := s.aof.log.Progress(); p.Complete {
			size = min(size, s.aof.rewrite.baseBytes+p.TailBytes+p.PendingBytes)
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
