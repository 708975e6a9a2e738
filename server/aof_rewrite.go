package server

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/repeated"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// aofRewrite records when the log on disk gets a new base, and how the last rewrite went.
type aofRewrite struct {
	running    bool
	scheduled  bool
	began      time.Duration // on the server's clock; also of the last one
	lastMillis int64         // how long the last one took
	count      int64
	failures   int64 // in a row
	baseBytes  int64 // size of the present base; 0: there is none
	baseMemory int64 // what the data of that base took in memory; 0: it is not known
	err        error // why the last one failed; nil: it did not
	why        repeated.Line

	needs     int64         // bytes of the volume that are kept for the running one; 0: none are
	replaces  int64         // and those that it will free
	tightAt   time.Duration // when the log had taken all the rest; 0: it has not
	holds     bool          // writes wait for that reason
	untilLook int64         // bytes of the stream until the server looks at the room without waiting for a tick
}

// outcome is what remains of the record when the log is switched off.
func (w *aofRewrite) outcome() aofRewrite {
	return aofRewrite{lastMillis: w.lastMillis, count: w.count, failures: w.failures, err: w.err}
}

// rewriteRetry is how long to wait after a rewrite that has failed.
const rewriteRetry = 5 * time.Second

// urgentRetry is the same for the first failure on a volume that fills, whose room would be gone after a longer
// pause. It counts from the end, and lets the failed file be removed.
const urgentRetry = 100 * time.Millisecond

// pause is how long to wait after the last rewrite. When the disk was too slow for several in a row, the
// pauses double up to some minutes, because each attempt takes the disk from the log itself.
func (w *aofRewrite) pause(volumeFills bool) time.Duration {
	switch {
	case w.failures == 0, w.err == nil:
		return 0
	case w.failures == 1 && volumeFills:
		return time.Duration(w.lastMillis)*time.Millisecond + urgentRetry
	case errors.Is(w.err, errSnapshotOutrun):
		return rewriteRetry << min(w.failures-1, 5)
	}
	return rewriteRetry
}

// lateSync is what the log says when the disk is slow and nobody has to wait for it.
var lateSync = fmt.Sprintf("The disk has been syncing the log for more than %v. If the machine lost its power now, all that was written since would be missing", diskHangs)

// lateRemoval is the same for old files.
var lateRemoval = fmt.Sprintf("The disk has been removing old files of the log for more than %v. Until they are gone, the log grows and gets no new base", diskBusy)

// warnOfLateWork tells of what the disk has not finished in the background. No client notices that.
func (s *Server) warnOfLateWork(p aof.Progress) {
	if p.Syncing >= diskHangs {
		s.warnOfDisk(&s.aof.lateSyncs, lateSync)
	}
	if p.Removing >= diskBusy {
		s.warnOfDisk(&s.aof.lateRemovals, lateRemoval)
	}
}

func (s *Server) warnOfDisk(told *repeated.Line, warning string) {
	if line, due := told.Tell(warning, s.clock.Mono); due {
		s.log.Warningf("%s", line)
	}
}

// aofCron looks after the log on disk.
func (s *Server) aofCron() {
	a := &s.aof
	s.applyAOF()
	if a.log == nil {
		return
	}
	s.applySyncPolicy()
	s.limitLog()
	p := s.lookAtDisk()
	if p.Err != nil {
		if line, due := a.failures.Tell(p.Err.Error(), s.clock.Mono); due {
			meanwhile := "writes are refused"
			if s.isReplica() {
				meanwhile = "this replica follows its primary in memory only"
			}
			s.log.Warningf("The log on disk cannot be written, and %s until it can: %s%s", meanwhile, line, s.roomAdvice(p.Err))
		}
	} else if a.failures.Told() {
		a.failures = repeated.Line{}
		s.log.Noticef("The log on disk can be written again")
	}
	s.warnOfLateWork(p)
	if p.FileBytes > s.longestFile() {
		s.commitLog()
		a.log.Rotate(s.here())
	}
	s.guardRoom()
	w := &a.rewrite
	if w.running || s.snapshotRunning() && !s.copyGivesWay() || s.receivesSnapshot() || s.offStream() {
		return
	}
	if p.Start != aof.LacksNothing {
		return // a base would take the room that the log waits for
	}
	fills := s.volumeFills(p)
	if s.clock.Mono-w.began < w.pause(fills) {
		return
	}
	if s.snapshotRunning() {
		if !fills {
			return
		}
		s.repl.snapshot.Abort(errBaseGoesFirst)
	}
	if w.scheduled || !p.Complete || fills || s.logHasGrown(p) && s.baseFits() {
		s.rewriteLog()
	}
}

// offStream reports whether the data is not what the stream had at its present offset. A base would claim that it is,
// and after a restart the server would continue from there.
func (s *Server) offStream() bool { return s.repl.Incomplete() || s.repl.Divergence() != nil }

// baseFits reports whether the volume has room for a new base, as far as that is known.
func (s *Server) baseFits() bool {
	w := &s.aof.rewrite
	if left, known := s.roomLeft(); known && left <= 0 {
		w.err = errNoRoom
		if line, due := w.why.Tell(errNoRoom.Error(), s.clock.Mono); due {
			s.log.Warningf("The log on disk grows on without a new base: %s%s", line, s.roomAdvice(errNoRoom))
		}
		return false
	}
	if errors.Is(w.err, errNoRoom) {
		w.err, w.why = nil, repeated.Line{}
	}
	return true
}

// volumeFills reports whether a new base has to be written now, because otherwise the log would
// take the room that the base needs. So a volume of twice the data's size is enough, but then the
// server writes new bases more often.
func (s *Server) volumeFills(p aof.Progress) bool {
	left, known := s.roomLeft()
	next, tail := s.nextSnapshot(), p.TailBytes+p.PendingBytes
	if known && left <= 0 {
		return lastChance(left+next, s.likelySnapshot(), tail)
	}
	return known && roomRunsOut(s.volume.size, left, next, tail)
}

// roomRunsOut decides that for a volume of size bytes, of which left are free beyond the next base. A rewrite
// frees the tail at most. So it waits until the tail has taken half of the room, or a volume that is always tight
// would get one base after the other.
func roomRunsOut(size, left, next, tail int64) bool {
	return left > 0 && left < max(next/2, size/4) && tail > max(left, next/8)
}

// lastChance decides the same when the moment of roomRunsOut has passed, in a burst or during another snapshot.
// A base of the likely size may still fit in the free bytes, and without it the log would fill the volume.
func lastChance(free, likely, tail int64) bool { return free > likely && tail > likely/8 }

// keptLog is how many bytes of the log stay although a newer base has made them unnecessary for
// loading. They are at least as many as the backlog in memory has, as far as the volume allows:
// when the server is killed, that memory is lost, and its replicas must still be able to
// continue. They are bytes of files, with the lines of the frames, so they hold less of the stream.
func (s *Server) keptLog() int64 {
	keep := s.config.ReplBacklogSize
	if size := s.volume.size; size > 0 {
		keep = min(keep, size/8)
	}
	return max(keep, s.config.DiskBacklogSize)
}

// longestFile is how large a file of the log becomes before the next one begins. The server
// removes only whole files, and has to read a file from its beginning to find a position in it.
func (s *Server) longestFile() int64 {
	longest := min(max(s.keptLog()/8, 64<<20), 256<<20)
	if size := s.volume.size; size > 0 {
		longest = min(longest, max(size/16, 4<<20))
	}
	return longest
}

// logHasGrown reports whether the log is so much larger than its base that a new one is due.
func (s *Server) logHasGrown(p aof.Progress) bool {
	percent, base := s.config.AutoAOFRewritePercent, s.aof.rewrite.baseBytes
	return percent > 0 && base+p.TailBytes > s.config.AutoAOFRewriteMinSize && p.TailBytes*100 >= max(base, 1)*percent
}

// rewriteLog begins a new base.
func (s *Server) rewriteLog() {
	w := &s.aof.rewrite
	w.scheduled, w.running, w.began = false, true, s.clock.Elapsed()
	s.commitLog()
	s.fitBacklog()
	left, known := s.roomLeft()
	needs, memory := s.nextSnapshot(), s.dataMemory()
	room := left + needs
	if left <= 0 {
		needs = s.likelySnapshot()
	}
	if known && room > needs && s.appendOnly() { // otherwise writes would wait in vain
		w.needs, w.replaces = needs, w.baseBytes+s.tailBytes()
		s.guardRoom()
	}
	next := s.aof.log.BeginRewrite(s.here())
	var awaitRoom func()
	if known && s.backlogBytes() > max(0, left/2) {
		// The log removes the backlog before it lists the snapshot. Before reports a failure.
		awaitRoom = func() { _ = next.AwaitListed(s.repl.ctx) }
	}
	var sn *runningSnapshot
	file := s.snapshotOwner().Create(snapshot.FileOptions{Path: next.Path(), Lock: s.aof.lock.Share(), Adopt: true,
		AwaitRoom: awaitRoom, Before: func() error { return next.AwaitListed(s.repl.ctx) },
		Steady: s.config.RDBSaveIncrementalFsync, Failed: func(err error) {
			if sn != nil {
				sn.Abort(err)
			}
		}})
	ended := func(err error) {
		size := int64(0)
		if err == nil {
			size = file.Size()
		}
		next.End(err == nil, func(logErr error) {
			s.reactor.Post(func() { s.rewritten(size, memory, bothErrors(err, logErr)) })
		})
	}
	sn, err := s.beginSnapshot(file, rdb.Common, ended)
	if err != nil {
		file.Abandon()
		ended(err)
		return
	}
	sn.file = file
	if w.failures == 0 { // otherwise the log would have this line every few seconds
		s.log.Noticef("Background append only file rewriting started")
	}
}

// bothErrors joins the error of a snapshot and that of the log in one line. Often the second has caused the first.
func bothErrors(ofSnapshot, ofLog error) error {
	if ofSnapshot == nil || ofLog == nil || errors.Is(ofLog, ofSnapshot) {
		return cmp.Or(ofLog, ofSnapshot)
	}
	return fmt.Errorf("%w; %w", ofSnapshot, ofLog)
}

func (s *Server) rewritten(size, memory int64, err error) {
	w := &s.aof.rewrite
	tight := w.holds
	w.running, w.needs, w.tightAt = false, 0, 0
	s.holdForRoom(false)
	w.lastMillis = (s.clock.Elapsed() - w.began).Milliseconds()
	if errors.Is(err, snapshot.ErrCancelled) {
		w.scheduled = true
		return
	}
	s.aof.once = false
	defer s.applyAOF()
	if w.err = err; err != nil {
		w.failures++
		s.dropBacklogAfter(err)
		if aof.NoRoom(err) {
			w.baseMemory = 0 // likelySnapshot may have been wrong, and each attempt fills the volume
		}
		if line, due := w.why.Tell(err.Error(), s.clock.Mono); due {
			s.log.Warningf("Background AOF rewrite error: %s; the log goes on with its old base%s", line, s.roomAdvice(err))
		}
		return
	}
	w.failures, w.why, w.baseBytes, w.baseMemory = 0, repeated.Line{}, size, memory
	s.aof.unreadable = false
	w.count++
	s.volume.asked = 0 // the files have changed
	if s.aof.log != nil {
		s.lookAtDisk()
	}
	s.log.Noticef("Background AOF rewrite finished successfully")
	if tight { // the next base may be due before the writes that have waited take its room
		s.lookBetweenTicks()
	}
}
