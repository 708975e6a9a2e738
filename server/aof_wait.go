package server

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/log/aof"
)

// awaitsDisk reports whether c's replies have to wait for the disk. It sends those that need not wait.
func (s *Server) awaitsDisk(c *conn) bool {
	need, waits := s.needOfDisk(c)
	if waits {
		s.askDisk()
		waits = need > s.aof.safe
	}
	if !waits {
		return false
	}
	s.sendSafeReplies(c, need)
	s.waitForDisk(c)
	s.ignoreRoom(c)
	return true
}

// needOfDisk is up to where the log must be safe before c's replies leave. unmet goes by the last look at the disk.
func (s *Server) needOfDisk(c *conn) (need int64, unmet bool) {
	a, need := &s.aof, s.revealed(c)
	// An offset above the stream's end is of an earlier history. During a slow script, the log has not got
	// the writes of this turn yet.
	current := need <= a.position.Offset+a.appended
	need = min(need, a.due) // heartbeats may have led beyond such an offset, and nobody syncs for them
	return need, current && need > a.safe && !c.has(flagReplica) && s.reliesOnDisk()
}

// dropDiskWaiters is called before the log leaves its stream. It disconnects the clients whose replies still wait
// for the disk: nobody will learn whether that has their writes, and an OK would say so.
func (s *Server) dropDiskWaiters() {
	s.lookAtDisk()
	for _, c := range s.conns {
		if _, unmet := s.needOfDisk(c); unmet && c.waiting() > 0 {
			c.flags |= flagCloseNow
			s.wantWrite(c)
		}
	}
}

// waitForDisk has c's replies looked at again when the log has come further.
func (s *Server) waitForDisk(c *conn) {
	s.askDisk()
	if !c.has(flagAwaitsDisk) {
		c.flags |= flagAwaitsDisk
		s.aof.waiting = append(s.aof.waiting, c)
	}
}

// reliesOnDisk reports whether replies to writes wait for the log. They do not while a log that was just
// switched on gets its first base, as in Redis. For a later base, those wait that would wait for a slow disk, too.
func (s *Server) reliesOnDisk() bool {
	return s.aof.promised || s.aof.restarted && (s.syncPolicy() == aof.Always || s.quorum.on)
}

// diskPatience is how long clients and replicas wait for a disk that accepts no writes, unless
// appendfsync is always. A disk may take seconds to sync, and a primary that is silent for so
// long loses its lease.
const diskPatience = 30 * time.Millisecond

// diskHangs is how long a disk may leave a write unanswered before it counts as failed. Then the
// server refuses writes, and a cluster moves the primary's role to another instance.
const diskHangs = 5 * time.Second

// diskBusy is the same for what takes long on a disk that works: a sync for which nobody waits (appendfsync
// everysec) while others write much, or the removal of large files to make room.
const diskBusy = 30 * time.Second

var (
	errDiskHangs = fmt.Errorf("it has not answered for more than %v", diskHangs)
	errDiskBusy  = fmt.Errorf("it has been busy with a sync, or with changes of files, for more than %v", diskBusy)
)

// diskFailure returns why writes must be refused, given how far the log has come; nil: it gets them.
func diskFailure(p aof.Progress) error {
	switch {
	case p.Err != nil:
		return p.Err
	case p.Writing >= diskHangs:
		return errDiskHangs
	case max(p.Waiting, p.Syncing) >= diskBusy:
		return errDiskBusy
	}
	return nil
}

// askDisk looks how far the log has come, and arranges for diskMoved to run when it has come
// further.
func (s *Server) askDisk() {
	a := &s.aof
	if a.asked {
		return
	}
	a.asked = true
	a.log.Await() // before looking, so that nothing is missed
	s.lookAtDisk()
	if a.patience == nil {
		a.patience = s.reactor.After(diskPatience, func() {
			a.patience = nil
			s.diskMoved()
		})
	}
}

// lookAtDisk records how far the log has come.
func (s *Server) lookAtDisk() aof.Progress {
	a := &s.aof
	p := a.log.Progress()
	p.Err = diskFailure(p)
	if p.Err == nil && !p.Complete && a.restarted {
		p.Err = a.rewrite.err // the log that was promised is gone, and there is no new one
	}
	if !s.appendOnly() {
		p.Err = nil // BGREWRITEAOF has files written once. No write relies on them, and rewritten tells how it went
	}
	if a.failed || p.Err != nil {
		s.offerBase(p.Err)
	}
	a.failed, a.why = p.Err != nil, p.Err
	if !p.Complete {
		a.written = a.position.Offset // only the replicas can still keep the rest
		return p
	}
	a.promised, a.written = true, p.Written
	if p.Waiting >= diskPatience || p.Err != nil {
		a.written = a.position.Offset
	}
	safe := a.written
	switch {
	case s.syncPolicy() == aof.Always:
		safe = p.Synced
	case s.quorum.on, p.Err != nil:
		safe = p.Written // however long that takes: an election may rely on it, or the disk may never get it
	}
	a.safe = max(a.safe, safe) // otherwise a client's reads would wait for a write that was answered
	return p
}

// diskMoved is called when the log has come further, if anybody waits for that.
func (s *Server) diskMoved() {
	a := &s.aof
	if a.log == nil {
		return
	}
	a.asked = false
	p := s.lookAtDisk()
	s.releaseWaiting()
	s.settleWaiters()
	s.repl.DiskMoved()
	s.tellPrimary(p)
	if a.crowded {
		s.endCrowd()
	}
}

// endCrowd lets writes continue when little waits for the disk any more, or when the disk fails,
// so that they are refused.
func (s *Server) endCrowd() {
	a := &s.aof
	if a.log != nil && !a.failed && a.log.Waiting() > s.mayAwaitDisk()/4 {
		s.askDisk()
		return
	}
	a.crowded = false
	s.resumeWrites()
}

// resumeWrites lets the writes go on that have waited, unless something else holds them.
func (s *Server) resumeWrites() {
	if !s.writesHeld() {
		s.releaseHeld()
		s.waits.signalPutOff()
		s.reactor.Again()
	}
}

// releaseWaiting checks all clients again whose replies wait for the disk.
func (s *Server) releaseWaiting() {
	a := &s.aof
	for i, c := range a.waiting {
		c.flags &^= flagAwaitsDisk
		s.wantWrite(c)
		a.waiting[i] = nil
	}
	a.waiting = a.waiting[:0]
}
