package server

import (
	"bytes"
	"fmt"
	"math"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/durable"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/repeated"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// aofState is the replication log on disk (appendonly yes). What enters the log in memory is
// handed over at the end of each turn, before replicas and clients hear of it, and a
// goroutine of package aof writes it. Shared memory has it at once, unless appendfsync is always.
type aofState struct {
	log    *aof.Log // nil: appendonly is off, or the data set is being loaded
	lock   *durable.Lock
	replay *aofReplay // nil: none is under way

	opening bool          // the files are being looked for, because of a CONFIG SET
	closing chan struct{} // closed when the files of the last log are free again; nil: there was none
	once    bool          // appendonly is no, and BGREWRITEAOF has asked for files with the present data

	position aof.Position // of the stream: the server has handed over everything up to here
	appended int64        // bytes since the last handover
	due      int64        // the disk must get the stream up to this offset; behind it are only heartbeats

	// Replies to writes wait until the stream is safe up to them: on the disk with appendfsync
	// always, and otherwise in shared memory or written, so that it is there after a kill -9.
	// Replicas get what is written, or one could be ahead of a primary that comes back.
	safe, written int64
	promised      bool           // the log was complete once; until then no client waits for it
	restarted     bool           // it was, before the stream went on at another position
	borrows       bool           // more than mayAwaitDisk may wait, see limitLog
	crowded       bool           // so much waits for the disk that clients have to wait with their writes
	waiting       []*conn        // whose replies wait
	asked         bool           // the log will report its next step
	flush         *reactor.Timer // until what waits in shared memory is written; nil: nothing does
	patience      *reactor.Timer // until clients and replicas stop waiting for the disk; nil: it does not run

	intact       bool // it had everything that earlier processes had written
	orderly      bool // the last of them ended in order
	vouched      bool // the next process will learn that the log is intact
	unreadable   bool // a part of the stream could not be read back
	tailFailures int  // in a row, to read a divergent tail back
	bypassed     bool // as a replica, the server has made changes of its own, which are not in the stream

	note runNote
	owed int64 // writes up to this offset may have been answered on weaker terms than the present ones

	failed   bool  // the last look at the log has found an error
	why      error // the error that it found
	failures repeated.Line
	// lateSyncs warns of syncs that take so long that appendfsync everysec does not mean every second.
	lateSyncs repeated.Line
	// lateRemovals warns of old files that do not go, so that the log gets no new base.
	lateRemovals repeated.Line
	rewrite      aofRewrite
	copied       *snapshot.File // a primary's data set, which becomes the next base; nil: there is none
}

const (
	// diskRetry is how long the log waits after a write that has failed.
	diskRetry = time.Second
	// diskDelay is how long writes wait in shared memory at most, and diskBatch how many bytes of
	// them, so that one call takes many of them to the disk: each wakes several threads. Whoever
	// loses that memory, too, loses no more than this.
	diskDelay = 100 * time.Millisecond
	diskBatch = 256 << 10
)

func (s *Server) aofWhere() aof.Where {
	where := aof.Where{FS: s.logDisk, Dir: s.dataPath(s.config.AppendDirName), Name: s.config.AppendFilename, Sole: s.config.Managed}
	if dir := s.config.SharedMemory; dir != "" {
		where.Memory = aof.SharedMemory{Dir: dir}
	}
	return where
}

func (s *Server) newAOF(found *aof.Stored) *aof.Log {
	return aof.New(aof.Options{Where: s.aofWhere(), Policy: s.syncPolicy(), Retry: diskRetry,
		MaxWaiting: s.mayAwaitDisk(), Keep: s.keptLog(), Changed: func() { s.reactor.Post(s.diskMoved) },
		Unbuffered: func(err error) {
			s.log.Noticef("Clients wait until the log's file has their writes, since there is no shared memory for them: %v", err)
		}}, found)
}

// leastDiskWait is how many bytes of the stream may wait for the disk at least. With less, a burst
// of large values would look like a disk that fails.
const leastDiskWait = 4 << 20

// mayAwaitDisk is how many bytes of the stream may wait for the disk: a quarter of what may wait
// for a slow replica. The operator reckons with that when it divides a pod's memory.
func (s *Server) mayAwaitDisk() int64 {
	if limit := s.config.OutputLimits[config.ClassReplica].Hard; limit > 0 {
		return max(limit/4, leastDiskWait)
	}
	return 64 << 20
}

// limitLog has the log on disk follow what its limits depend on.
//
// A replica cannot make writers wait for its disk. But while it feeds nobody, its log may borrow the memory that is meant
// for slow replicas. The log keeps that until the disk has caught up, or a promotion would cost the new primary its log.
func (s *Server) limitLog() {
	a := &s.aof
	if a.log == nil {
		return
	}
	most := s.mayAwaitDisk()
	if a.borrows = s.repl.Follows() && len(s.repl.Feeds()) == 0 || a.borrows && a.log.Waiting() > most; a.borrows {
		most += min(s.config.OutputLimits[config.ClassReplica].Hard, math.MaxInt64-most)
	}
	a.log.SetLimits(most, s.keptLog())
}

func aofPolicy(word string) aof.Policy {
	switch word {
	case "always":
		return aof.Always
	case "no":
		return aof.Never
	}
	return aof.EverySecond
}

// aofDisk is what the stream knows of the log on disk.
type aofDisk struct{ s *Server }

// Append implements link.Disk.
func (d aofDisk) Append(commands []byte) {
	a := &d.s.aof
	a.log.Append(commands)
	a.appended += int64(len(commands))
	if !bytes.Equal(commands, replication.Ping) {
		a.due = a.position.Offset + a.appended
	}
}

// Written implements link.Disk.
func (d aofDisk) Written() int64 {
	a := &d.s.aof
	if !a.promised {
		return d.s.repl.Offset()
	}
	if a.written < a.position.Offset {
		d.s.askDisk()
	}
	return a.written
}

// Synced implements link.Disk.
func (d aofDisk) Synced() (offset int64, has bool) {
	p := d.s.aof.log.Progress()
	return p.Synced, p.Complete
}

// tellPrimary arranges for the primary to learn as soon as more is on disk: with appendfsync
// always, the primary's clients may wait for that.
func (s *Server) tellPrimary(p aof.Progress) {
	if s.isReplica() && s.syncPolicy() == aof.Always && p.Err == nil && p.Synced < s.aof.due {
		s.askDisk()
	}
}

// Replaced implements link.Disk. The copy that was just loaded becomes the log's next base as it
// is. Until then the disk has the old data, which is valid data of an earlier time.
func (d aofDisk) Replaced() {
	s, a := d.s, &d.s.aof
	a.unreadable, a.bypassed = false, false
	file := a.copied
	a.copied = nil
	if file == nil {
		s.abandonLog()
		return
	}
	s.restartLogHere()
	w, size, memory := &a.rewrite, file.Size(), s.dataMemory()
	w.running, w.began = true, s.clock.Elapsed()
	a.log.Restart(file.TempPath(), a.position, func(err error) {
		file.Remove()
		s.reactor.Post(func() {
			w.running, w.scheduled = false, err != nil
			if err != nil {
				s.log.Warningf("The copy of the primary's data is not the log's base, and another one is made: %v", err)
				return
			}
			w.baseBytes, w.baseMemory = size, memory
			s.diskMoved()
		})
	})
}

// noteBypass is called for an effect that goes into no stream. It notes those of a writable replica's clients.
func (s *Server) noteBypass() {
	if c := s.executing.client; !s.config.ReplicaReadOnly && !s.config.Managed && s.isReplica() && c != nil && !c.has(flagPrimary) {
		s.aof.bypassed = true
	}
}

// abandonLog gives the log a new base, because its files no longer lead to the present data.
func (s *Server) abandonLog() {
	s.dropDiskWaiters()
	s.aof.log.Abandon()
	s.aof.rewrite.scheduled = true
	s.restartLogHere()
}

// restartLogHere forgets how far the disk has come with a stream that the server has left.
func (s *Server) restartLogHere() {
	a := &s.aof
	a.position, a.appended, a.due, a.owed = s.here(), 0, 0, 0
	a.safe, a.written = a.position.Offset, 0
	a.promised, a.restarted = false, a.restarted || a.promised
	a.rewrite.err = nil // from now on a failure refuses writes, so an earlier one must not count
	s.releaseWaiting()
}

// here is the present position in the stream.
func (s *Server) here() aof.Position {
	return aof.Position{History: s.repl.History(), Offset: s.repl.Offset(), DB: max(0, s.streamDB()), OwnFrom: s.repl.OwnFrom()}
}

// commitLog hands over what the turn has added to the stream.
func (s *Server) commitLog() {
	a := &s.aof
	if a.log == nil {
		return
	}
	switch now, history, own := s.repl.Offset(), s.repl.History(), s.repl.OwnFrom(); {
	case now != a.position.Offset+a.appended:
		s.abandonLog() // the stream continues at another position
	case a.position.History != history || a.position.OwnFrom != own:
		a.position.History, a.position.OwnFrom = history, own
		a.log.Rename(a.position) // before what was added under the new name
	}
	if a.appended > 0 {
		waiting, kept := a.log.Commit()
		committed := a.appended
		a.position, a.appended = s.here(), 0
		s.spendRoom(committed)
		if kept {
			s.writeSoon(waiting)
		}
		s.tellPrimary(aof.Progress{})
		if !a.crowded && s.appendOnly() && waiting > s.mayAwaitDisk()/2 {
			a.crowded = true
			s.askDisk()
		}
	}
}

// writeSoon is called when shared memory has the stream up to its present end, of which the file
// lacks waiting bytes.
func (s *Server) writeSoon(waiting int64) {
	a := &s.aof
	if a.promised {
		a.safe, a.written = a.position.Offset, a.position.Offset
	}
	switch {
	case waiting >= diskBatch:
		a.flush.Stop()
		a.flush = nil
		a.log.Flush()
	case a.flush == nil:
		a.flush = s.reactor.Next(diskDelay, func() {
			a.flush = nil
			a.log.Flush()
		})
	}
}

// startAOF continues the log on disk once the data set is loaded.
func (s *Server) startAOF(found *aof.Stored) {
	s.repl.Keep()
	s.aof.log = s.newAOF(found)
	s.bufferLog()
	s.aof.position, s.aof.appended = s.here(), 0
	s.repl.SetDisk(aofDisk{s})
}

// bufferLog says whether writes are safe in shared memory. It is gone with a pod, which may end soon
// after SIGTERM. In quorum mode the log must have every acknowledged write also then, or an election
// would have to ask a person.
func (s *Server) bufferLog() {
	if s.aof.log != nil {
		s.aof.log.SetBuffered(!s.quorum.on && s.stopping == nil)
	}
}

// holdsAll reports whether the files lead to the present data. They also do while a start waits for room for
// its first file, as long as only heartbeats have followed.
func (a *aofState) holdsAll(p aof.Progress) bool {
	return p.Complete || p.Start == aof.LacksRoomToGoOn && a.due == 0
}

// closeAOF makes everything durable at the end of the server.
func (s *Server) closeAOF() {
	a := &s.aof
	a.patience.Stop()
	a.flush.Stop()
	s.repl.SetDisk(nil)
	if a.log != nil {
		p := a.log.Progress()
		if err := a.log.Close(); err != nil {
			if p.Complete || !a.holdsAll(p) {
				s.log.Warningf("The end of the log is not on the disk: %v", err)
			}
		} else if s.config.Managed && p.Complete && s.repl.CaughtUp() {
			if err := noteRun(s.dataPath(lastRunFile), runOrderly); err != nil {
				s.log.Warningf("%v", err)
			}
		}
	}
	a.lock.Release()
	*a = aofState{}
}

// applyAOF makes a CONFIG SET of appendonly effective. While the data set is being loaded it does
// nothing: aofCron calls it again.
func (s *Server) applyAOF() {
	a := &s.aof
	if s.loading || a.opening || s.wantsLog() == (a.log != nil) {
		return
	}
	if !s.wantsLog() {
		a.patience.Stop()
		a.flush.Stop()
		s.repl.SetDisk(nil)
		closing := s.freeAOF(a.log, a.lock)
		waiting, crowded := a.waiting, a.crowded || a.rewrite.holds
		*a = aofState{waiting: waiting, closing: closing, rewrite: a.rewrite.outcome()}
		s.releaseWaiting()
		s.refuseDiskWaiters()
		if crowded {
			s.endCrowd()
		}
		s.log.Noticef("The log on disk is off. Its files stay, and a start with appendonly yes would load them: remove %s unless that is meant", s.aofWhere().Dir)
		return
	}
	a.opening = true
	s.openAOF(aof.Where.Find, s.switchedOn)
}

// wantsLog reports whether the stream is to be kept on disk now.
func (s *Server) wantsLog() bool { return s.appendOnly() || s.aof.once }

// usesLogFiles reports whether the server reads or writes the files of a log, or is about to.
func (s *Server) usesLogFiles() bool { return s.wantsLog() || s.aof.opening || s.aof.lock != nil }

// openAOF locks the log's files, and runs find outside the reactor to look for a log there. Then
// it runs then on the reactor, which owns the lock from there on.
func (s *Server) openAOF(find func(aof.Where) (*aof.Stored, error), then func(*durable.Lock, *aof.Stored, error)) {
	where, closing := s.aofWhere(), s.aof.closing
	s.repl.work.Go(func() {
		if closing != nil {
			<-closing
		}
		lock, err := lockAOF(where)
		var found *aof.Stored
		if err == nil {
			found, err = find(where)
		}
		taken := make(chan struct{})
		s.reactor.Post(func() {
			close(taken)
			then(lock, found, err)
		})
		select {
		case <-taken:
		case <-s.repl.ctx.Done():
		}
		select {
		case <-taken:
		default: // the reactor's last turn was over
			lock.Release()
		}
	})
}

func (s *Server) switchedOn(lock *durable.Lock, found *aof.Stored, err error) {
	s.aof.opening = false
	if err != nil || !s.wantsLog() || s.aof.log != nil {
		s.aof.closing = s.freeAOF(nil, lock)
		if err != nil {
			s.config.AppendOnly, s.aof.once = false, false
			s.aof.rewrite.failures++ // the command was answered with OK, so only INFO can tell its client
			s.log.Warningf("The log on disk stays off: %v", err)
		}
		return
	}
	s.aof.lock = lock
	s.startAOF(found)
	s.aof.rewrite.scheduled = true
	s.aofCron()
}

// freeAOF closes a log, if there is one, and unlocks its files. Both may wait for the disk. Then it
// closes the channel that it returns.
func (s *Server) freeAOF(log *aof.Log, lock *durable.Lock) (closing chan struct{}) {
	closing = make(chan struct{})
	s.background.Go(func() {
		if log != nil {
			_ = log.Close() // nothing in it is needed any more
		}
		lock.Release()
		lock.AwaitFree(s.repl.ctx) // a rewrite that was under way has a share
		close(closing)
	})
	return closing
}

// lockAOF keeps other servers from the files of the log.
func lockAOF(where aof.Where) (*durable.Lock, error) {
	if err := where.FS.MakeDir(where.Dir); err != nil {
		return nil, fmt.Errorf("make the directory of the append-only file: %w", err)
	}
	return durable.Acquire(where.Manifest())
}
