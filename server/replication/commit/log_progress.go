package commit

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
)

const (
	// DiskPatience is how long clients and replicas wait for a disk that accepts no writes, unless
	// appendfsync is always. A disk may take seconds to sync, and a primary that is silent for so
	// long loses its lease.
	DiskPatience = 30 * time.Millisecond
	// DiskHangs is how long a disk may complete nothing while a write waits. Then the
	// server refuses writes, and a cluster moves the primary's role to another instance.
	DiskHangs = 5 * time.Second
	// DiskBusy replaces DiskHangs where no reply waits: for a background sync (appendfsync everysec), and for
	// the removal of large files to free space. Only the server's own progress extends DiskBusy, so it also ends a wait
	// on a device that others keep busy. And it is the most that appendfsync everysec lets a power loss cost.
	DiskBusy = 30 * time.Second
)

// Why a disk counts as failed although it has reported no error.
var (
	ErrDiskHangs = fmt.Errorf("it has not answered for more than %v", DiskHangs)
	ErrDiskBusy  = fmt.Errorf("it has been busy with a sync, or with changes of files, for more than %v", DiskBusy)
	ErrSyncLags  = fmt.Errorf("it has left acknowledged writes unsynced for more than %v", DiskBusy)
)

// DiskStall is for how much of a wait the disk has completed nothing. sinceProgress is as in aof.Progress.
func DiskStall(wait, sinceProgress time.Duration) time.Duration {
	if sinceProgress == 0 {
		return wait
	}
	return min(wait, sinceProgress)
}

// diskFailure returns why writes must be refused, given the AOF's progress, or nil if the disk works.
func diskFailure(p aof.Progress) error {
	switch {
	case p.Err != nil:
		return p.Err
	case DiskStall(p.Writing, p.SinceProgress) >= DiskHangs:
		return ErrDiskHangs
	case DiskStall(max(p.Waiting, p.Syncing), p.SinceOwnProgress) >= DiskBusy:
		return ErrDiskBusy
	case p.SyncLag >= DiskBusy:
		return ErrSyncLags
	}
	return nil
}

// logAllows reports whether the AOF lets a reply leave that reveals the stream up to t, as of the last poll.
func (c *Core) logAllows(t Ticket) bool {
	l := &c.log
	if c.quorum.overdue && t > c.inFile() {
		return false // past the loss bound, shared memory is not enough
	}
	if min(t, l.lastChange) <= l.safe { // no disk is synced for heartbeats, so no reply waits for them
		return true
	}
	if l.state == LogRebasing {
		// Only the replies that would wait for a slow disk wait for the new base.
		return c.SyncPolicy() != aof.Always && !c.Quorum() && !l.onlyCopy
	}
	return l.state != LogLive
}

// awaitLog reports whether the AOF lets a reply leave that reveals the stream up to t. Unlike logAllows, awaitLog polls
// the disk if necessary, and after a false result LogMoved will be called.
func (c *Core) awaitLog(t Ticket) bool {
	if c.logAllows(t) {
		return true
	}
	c.watchDisk()
	return c.logAllows(t)
}

// watchDisk polls the AOF's progress, and arranges for LogMoved to run when the progress changes, or after DiskPatience
// at the latest. watchDisk does nothing while an earlier call still awaits LogMoved.
func (c *Core) watchDisk() {
	l := &c.log
	if l.watching {
		return
	}
	l.watching = true
	l.queue.Await() // before the poll, so that no progress is missed in between
	c.poll()
	if l.slowDiskTimer == nil {
		l.slowDiskTimer = c.host.After(DiskPatience, func() {
			l.slowDiskTimer = nil
			c.LogMoved()
		})
	}
}

// poll reads the AOF's progress, and updates how far replies may leave and replicas may be fed. The result's Err is the
// reason to refuse writes, which includes a disk that hangs and reports no error.
func (c *Core) poll() aof.Progress {
	l := &c.log
	p := l.queue.Progress()
	if p.SyncLag >= DiskBusy && c.node.Follows() {
		p.SyncLag = 0 // a replica has no writes to refuse, and its disk still works
	}
	p.Err = diskFailure(p)
	if p.Err == nil && !p.Complete && l.state != LogFirstBase {
		p.Err = l.base.err // the AOF has become incomplete, so a failed rewrite leaves the server without an AOF
	}
	if !c.AppendOnly() {
		p.Err = nil // without appendonly, only BGREWRITEAOF writes files, and no reply relies on them
	}
	l.failure = p.Err
	l.written = p.Written
	if !p.Complete || p.Err != nil || p.Waiting >= DiskPatience {
		// The disk is slow or failing, or the AOF is incomplete. Only the replicas can preserve the remaining bytes
		// now, so feed them everything that was committed.
		l.written = l.at.Offset
	}
	if !p.Complete {
		return p
	}
	l.state, l.inFile = LogLive, c.tickets.of(p.InFile)
	switch {
	case c.SyncPolicy() == aof.Always:
		c.raiseSafe(p.Synced)
	case c.Quorum(), l.onlyCopy, p.Err != nil:
		// Replies wait for the disk however slow it is. In quorum mode an election may rely on the AOF, no other instance
		// may have the write, and a failing disk may never get the write.
		c.raiseSafe(p.Written)
	default:
		if answered := min(l.written, c.tickets.offset(l.lastChange)); answered > p.Written {
			l.queue.Answered(answered)
		}
		c.raiseSafe(l.written) // replies wait for a slow disk no longer than replicas do
	}
	return p
}

// raiseSafe lets the replies up to offset leave, as far as the AOF is concerned. The limit never goes back.
func (c *Core) raiseSafe(offset int64) {
	if t := c.tickets.of(offset); t > c.log.safe {
		c.log.safe, c.sessions.needRecheck = t, true
	}
}

// PollLog applies the sync policy and reads the AOF's progress. The host calls PollLog periodically while there is a
// Log, because a disk that hangs reports nothing. The result's Err is why writes are refused.
func (c *Core) PollLog() aof.Progress {
	c.ApplySyncPolicy()
	c.followCopies()
	return c.poll()
}

// LogMoved is the callback of Log.Await. LogMoved reads the AOF's progress, has the waiting replies rechecked, and lets
// a replica acknowledge more to its primary. Writers that wait for the AOF's queue resume when the queue has shrunk to
// a quarter of MayAwaitDisk.
func (c *Core) LogMoved() {
	l := &c.log
	if l.queue == nil {
		return
	}
	l.watching, c.sessions.needRecheck = false, true
	p := c.poll()
	if p.Err == nil && c.tickets.of(p.Synced) < l.lastChange {
		c.watchDiskForAck()
	}
	c.node.DiskMoved()
	switch {
	case !l.queueFull:
	case l.failure == nil && l.queue.Waiting() > c.MayAwaitDisk()/4:
		c.watchDisk()
	default: // the queue is short, or the disk has failed and the writers are to get their errors
		l.queueFull, c.sessions.resume = false, true
	}
}

// watchDiskForAck makes a replica with appendfsync always acknowledge synced writes promptly, because the primary's
// clients may be waiting for the sync. The function only arranges for LogMoved to run. LogMoved then has the node send
// the acknowledgement.
func (c *Core) watchDiskForAck() {
	hasWrites := c.log.lastChange > 0
	if hasWrites && c.node.Follows() && c.SyncPolicy() == aof.Always {
		c.watchDisk()
	}
}

// LogIsComplete reports whether replaying the AOF would yield the present data, once the queue is written. That is also
// true after a restart on a full volume, while the AOF waits for space for its next file and only heartbeats were
// appended.
func (c *Core) LogIsComplete() bool {
	if c.log.queue == nil {
		return false
	}
	p := c.log.queue.Progress()
	unchangedSinceStart := p.Start == aof.LacksRoomToGoOn && c.log.lastChange == 0
	return p.Complete || unchangedSinceStart
}

// Unfiled returns how many bytes of possibly acknowledged writes have not reached the AOF's file yet. The result is 0
// if there is no complete AOF.
func (c *Core) Unfiled() int64 {
	l := &c.log
	if l.queue == nil {
		return 0
	}
	if p := l.queue.Progress(); p.Complete {
		return max(0, c.tickets.offset(min(l.safe, l.lastChange))-p.InFile)
	}
	return 0
}
