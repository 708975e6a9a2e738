package live

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/process/repeated"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// rewrite records when the log on disk gets a new base, and how the last rewrite went.
type rewrite struct {
	began      time.Duration // on the server's clock; also of the last one
	lastMillis int64         // how long the last one took
	count      int64
	failures   int64 // in a row
	baseBytes  int64 // size of the present base; 0: there is none
	baseMemory int64 // what the data of that base took in memory; 0: it is not known
	why        repeated.Line
	precedence precedence

	needs     int64         // bytes of the volume that are kept for the running one; 0: none are
	replaces  int64         // and those that it will free
	tightAt   time.Duration // when the log had taken all the rest; 0: it has not
	holds     bool          // writes wait for that reason
	untilLook int64         // bytes of the stream until the server looks at the room without waiting for a tick
}

// outcome is what remains of the record when the log is switched off.
func (w *rewrite) outcome() rewrite {
	return rewrite{lastMillis: w.lastMillis, count: w.count, failures: w.failures}
}

// ErrOutrun ends a replica's snapshot, since its primary's stream cannot wait for the disk.
var ErrOutrun = errors.New("the primary's stream changes the data faster than the disk takes the snapshot, and more than the memory has room for was waiting")

// rewriteRetry is how long to wait after a rewrite that has failed.
const rewriteRetry = 5 * time.Second

// urgentRetry is the same for the first failure on a volume that fills, whose room would be gone after a longer
// pause. It counts from the end, and lets the failed file be removed.
const urgentRetry = 100 * time.Millisecond

// pause is how long to wait after the last rewrite. When the disk was too slow for several in a row, the
// pauses double up to some minutes, because each attempt takes the disk from the log itself.
func (w *rewrite) pause(last error, volumeFills bool) time.Duration {
	switch {
	case w.failures == 0, last == nil:
		return 0
	case w.failures == 1 && volumeFills:
		return time.Duration(w.lastMillis)*time.Millisecond + urgentRetry
	case errors.Is(last, ErrOutrun):
		return rewriteRetry << min(w.failures-1, 5)
	}
	return rewriteRetry
}

// lateSync is what the log says when the disk is slow and nobody has to wait for it.
var lateSync = fmt.Sprintf("The disk has been syncing the log for more than %v. If the machine lost its power now, all that was written since would be missing", commit.DiskHangs)

// lateRemoval is the same for old files.
var lateRemoval = fmt.Sprintf("The disk has been removing old files of the log for more than %v. Until they are gone, the log grows and gets no new base", commit.DiskBusy)

// warnOfLateWork tells of what the disk has not finished in the background. No client notices that.
func (l *Log) warnOfLateWork(p aof.Progress) {
	if p.Syncing >= commit.DiskHangs {
		l.warnOfDisk(&l.lateSyncs, lateSync)
	}
	if p.Removing >= commit.DiskBusy {
		l.warnOfDisk(&l.lateRemovals, lateRemoval)
	}
}

func (l *Log) warnOfDisk(told *repeated.Line, warning string) {
	if line, due := told.Tell(warning, l.host.Now()); due {
		l.logger.Warningf("%s", line)
	}
}

// Tick is called periodically, and not while the data set is being loaded.
func (l *Log) Tick() {
	l.switchOnOrOff()
	if !l.On() || l.full.discarding {
		return
	}
	l.ApplyLimits()
	p := l.core.PollLog()
	l.offerBase(p.Err)
	l.warnOfFailure(p.Err)
	l.warnOfLateWork(p)
	if l.rotationIsDue(p.FileBytes) {
		l.core.RotateLog()
	}
	l.guardRoom()
	if l.leaveFullVolume(); !l.full.discarding && !l.full.forCopy {
		l.rewriteIfDue(p)
	}
}

func (l *Log) warnOfFailure(err error) {
	if err == nil {
		if l.failures.Told() {
			l.failures = repeated.Line{}
			l.logger.Noticef("The log on disk can be written again")
		}
		return
	}
	if line, due := l.failures.Tell(err.Error(), l.host.Now()); due {
		meanwhile := "writes are refused"
		if l.node.Follows() {
			meanwhile = "this replica follows its primary in memory only"
		}
		l.logger.Warningf("The log on disk cannot be written, and %s until it can: %s%s", meanwhile, line, l.Advice(err))
	}
}

func (l *Log) rewriteIfDue(p aof.Progress) {
	if p.Start != aof.LacksNothing {
		return // a base would take the room that the log waits for
	}
	w, fills, purpose := &l.rewrite, l.volumeFills(p), commit.ForBase
	if fills && l.lastMoment() {
		purpose = commit.ForUrgentBase
	}
	if !l.core.MaySnapshot(purpose) || l.host.Now()-w.began < w.pause(l.core.BaseFailure(), fills) {
		return
	}
	needed := l.core.BaseWanted() || !p.Complete || fills
	// The status reports a failure until a later attempt succeeds, also if the reason for the rewrite has passed.
	isRoutine := l.logHasGrown(p) || l.core.BaseFailure() != nil
	useful := (isRoutine && !l.node.RetainsFlushed()) || l.rewriteMeetsBound()
	if needed || (useful && l.baseFits() && !w.precedence.waitsForCheck(l.host.Now())) {
		l.host.CancelSnapshot(errBaseGoesFirst)
		l.core.Rewrite()
		w.precedence.optional = !needed
	}
}

// Rewriting reports whether a new base is under way, or the files for the first one are being opened.
func (l *Log) Rewriting() bool { return l.core.BaseRunning() || l.opening() }

// RequestRewrite is BGREWRITEAOF. With appendonly no, the files are written once. It returns false if a rewrite is
// under way.
func (l *Log) RequestRewrite() bool {
	if l.core.BaseRunning() || l.opening() && l.once {
		return false
	}
	l.core.WantBase()
	l.once = !l.host.Config().AppendOnly
	return true
}

// Rewrites is what INFO shows of them.
type Rewrites struct {
	Began           time.Duration // the last one, on the host's clock
	LastMillis      int64
	Count, Failures int64 // the failures in a row
	BaseBytes       int64
}

// Rewrites returns the record of the rewrites.
func (l *Log) Rewrites() Rewrites {
	w := &l.rewrite
	return Rewrites{Began: w.began, LastMillis: w.lastMillis, Count: w.count, Failures: w.failures, BaseBytes: w.baseBytes}
}

// baseFits reports whether the volume has room for a new base, as far as that is known.
func (l *Log) baseFits() bool {
	w := &l.rewrite
	if left, known := l.roomLeft(); known && left <= 0 {
		l.core.SetBaseFailure(errNoRoom)
		if line, due := w.why.Tell(errNoRoom.Error(), l.host.Now()); due {
			l.logger.Warningf("The log on disk grows on without a new base: %s%s", line, l.Advice(errNoRoom))
		}
		return false
	}
	if errors.Is(l.core.BaseFailure(), errNoRoom) {
		l.core.SetBaseFailure(nil)
		w.why = repeated.Line{}
	}
	return true
}

// volumeFills reports whether a new base has to be written now, because otherwise the log would
// take the room that the base needs. So a volume of twice the data's size is enough, but then the
// server writes new bases more often.
func (l *Log) volumeFills(p aof.Progress) bool {
	left, known := l.roomLeft()
	next, tail := l.nextSnapshot(), p.TailBytes+p.PendingBytes
	if known && left <= 0 {
		return lastChance(left+next, l.likelySnapshot(), tail)
	}
	return known && roomRunsOut(l.volume.size, left, next, tail)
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
func (l *Log) keptLog() int64 {
	keep := l.host.Config().ReplBacklogSize
	if size := l.volume.size; size > 0 {
		keep = min(keep, size/8)
	}
	return max(keep, l.host.Config().DiskBacklogSize)
}

// longestFile is how large a file of the log becomes before the next one begins. The server
// removes only whole files, and has to read a file from its beginning to find a position in it.
func (l *Log) longestFile() int64 {
	longest := min(max(l.keptLog()/8, 64<<20), 256<<20)
	if size := l.volume.size; size > 0 {
		longest = min(longest, max(size/16, 4<<20))
	}
	return longest
}

// logHasGrown reports whether the log is so much larger than its base that a new one is due.
func (l *Log) logHasGrown(p aof.Progress) bool {
	percent, base := l.host.Config().AutoAOFRewritePercent, l.rewrite.baseBytes
	return percent > 0 && base+p.TailBytes > l.host.Config().AutoAOFRewriteMinSize && p.TailBytes*100 >= max(base, 1)*percent
}

func (q queue) Rewrite(job commit.Job, at aof.Position) {
	l, w := q.Log, &q.rewrite
	w.began, w.precedence.optional = l.host.Elapsed(), false
	l.node.ForgetFlushes()
	l.fitBacklog()
	left, known := l.roomLeft()
	needs, memory := l.nextSnapshot(), l.host.DataMemory()
	l.peaks.sinceCut = memory
	room := left + needs
	if left <= 0 {
		needs = l.likelySnapshot()
	}
	if known && room > needs && l.core.AppendOnly() { // otherwise writes would wait in vain
		w.needs, w.replaces = needs, w.baseBytes+l.tailBytes()
		l.guardRoom()
	}
	p := l.files.Progress()
	next := l.files.BeginRewrite(at)
	var awaitRoom func()
	if lost := !p.Complete && p.Err != nil; lost || known && l.backlogBytes() > max(0, left/2) {
		// The log makes its directory and removes the backlog before it lists the snapshot. Before reports a failure.
		awaitRoom = func() { _ = next.AwaitListed(l.o.Context) }
	}
	to := snapshot.FileOptions{Path: next.Path(), Lock: l.lock.Share(), Adopt: true, Steady: l.host.Config().RDBSaveIncrementalFsync,
		AwaitRoom: awaitRoom, YieldUntil: next.Divided(), PauseWhile: l.files.SyncIsLate,
		Before: func() error { return next.AwaitListed(l.o.Context) }}
	l.host.CutBase(to, func(size int64, err error) {
		next.End(err == nil, func(logErr error) {
			l.host.Post(func() { l.rewritten(job, size, memory, bothErrors(err, logErr)) })
		})
	})
	if w.failures == 0 { // otherwise the log would have this line every few seconds
		l.logger.Noticef("Background append only file rewriting started")
	}
}

// bothErrors joins the error of a snapshot and that of the log in one line. Often the second has caused the first.
func bothErrors(ofSnapshot, ofLog error) error {
	if ofSnapshot == nil || ofLog == nil || errors.Is(ofLog, ofSnapshot) {
		return cmp.Or(ofLog, ofSnapshot)
	}
	return fmt.Errorf("%w; %w", ofSnapshot, ofLog)
}

func (l *Log) rewritten(job commit.Job, size, memory int64, err error) {
	w := &l.rewrite
	tight, cancelled := w.holds, errors.Is(err, snapshot.ErrCancelled)
	outcome, retry := err, cancelled
	if errors.Is(err, errCheckGoesFirst) { // its reason remains, so it begins again behind the check
		outcome, retry = l.core.BaseFailure(), false
	}
	if !l.core.BaseDone(job, outcome, retry) {
		return
	}
	l.releaseRoom()
	w.lastMillis = (l.host.Elapsed() - w.began).Milliseconds()
	if cancelled {
		return
	}
	l.once, w.precedence.putOff = false, false
	defer l.switchOnOrOff()
	if err != nil {
		w.failures++
		l.SnapshotFailed(err)
		if aof.NoRoom(err) {
			w.baseMemory = 0 // likelySnapshot may have been wrong, and each attempt fills the volume
		}
		if line, due := w.why.Tell(err.Error(), l.host.Now()); due {
			l.logger.Warningf("Background AOF rewrite error: %s; the AOF keeps its old base%s", line, l.Advice(err))
		}
		return
	}
	w.failures, w.why, w.baseBytes, w.baseMemory = 0, repeated.Line{}, size, memory
	l.unreadable, l.peaks.sinceBase = false, l.peaks.sinceCut
	w.count++
	l.volume.asked = 0 // the files have changed
	l.logger.Noticef("Background AOF rewrite finished successfully")
	if tight { // the next base may be due before the writes that have waited take its room
		l.host.TickLog()
	}
}
