package commit

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/log/aof"
)

const (
	// DiskPatience is how long clients and replicas wait for a disk that accepts no writes, unless
	// appendfsync is always. A disk may take seconds to sync, and a primary that is silent for so
	// long loses its lease.
	DiskPatience = 30 * time.Millisecond
	// DiskHangs is how long a disk may leave a write unanswered before it counts as failed. Then the
	// server refuses writes, and a cluster moves the primary's role to another instance.
	DiskHangs = 5 * time.Second
	// DiskBusy is the same for what takes long on a disk that works: a sync for which nobody waits (appendfsync
	// everysec) while others write much, or the removal of large files to make room.
	DiskBusy = 30 * time.Second
)

// Why a disk counts as failed although it has reported no error.
var (
	ErrDiskHangs = fmt.Errorf("it has not answered for more than %v", DiskHangs)
	ErrDiskBusy  = fmt.Errorf("it has been busy with a sync, or with changes of files, for more than %v", DiskBusy)
)

// diskFailure returns why writes must be refused, given how far the AOF has come; nil: it gets them.
func diskFailure(p aof.Progress) error {
	switch {
	case p.Err != nil:
		return p.Err
	case p.Writing >= DiskHangs:
		return ErrDiskHangs
	case max(p.Waiting, p.Syncing) >= DiskBusy:
		return ErrDiskBusy
	}
	return nil
}

// logHolds reports whether a reply that reveals t need not wait for the AOF, as of the last poll.
func (c *Core) logHolds(t Ticket) bool {
	l := &c.log
	if c.quorum.overdue && t > c.filed() {
		return false
	}
	if min(t, l.due) <= l.safe { // nobody syncs for heartbeats
		return true
	}
	if l.state == LogRebasing {
		return c.SyncPolicy() != aof.Always && !c.Quorum()
	}
	return l.state != LogLive
}

// awaitLog is logHolds after a fresh look. If it is false, LogMoved will be called.
func (c *Core) awaitLog(t Ticket) bool {
	if c.logHolds(t) {
		return true
	}
	c.askDisk()
	return c.logHolds(t)
}

// askDisk polls, and arranges for LogMoved to run when the AOF has come further.
func (c *Core) askDisk() {
	l := &c.log
	if l.asked {
		return
	}
	l.asked = true
	l.queue.Await() // before looking, so that nothing is missed
	c.poll()
	if l.patience == nil {
		l.patience = c.host.After(DiskPatience, func() {
			l.patience = nil
			c.LogMoved()
		})
	}
}

// poll takes in how far the AOF has come. The result's Err is the Core's judgement.
func (c *Core) poll() aof.Progress {
	l := &c.log
	p := l.queue.Progress()
	p.Err = diskFailure(p)
	if p.Err == nil && !p.Complete && l.state != LogFirstBase {
		p.Err = l.base.err // the AOF that was promised is gone, and there is no new one
	}
	if !c.AppendOnly() {
		p.Err = nil // BGREWRITEAOF has files written once, and no write relies on them
	}
	l.failure = p.Err
	l.written = p.Written
	if !p.Complete || p.Err != nil || p.Waiting >= DiskPatience {
		l.written = l.at.Offset // only the replicas can keep the rest now
	}
	if !p.Complete {
		return p
	}
	l.state, l.filed = LogLive, c.tickets.of(p.InFile)
	switch {
	case c.SyncPolicy() == aof.Always:
		c.raiseSafe(p.Synced)
	case c.Quorum(), p.Err != nil:
		c.raiseSafe(p.Written) // however long that takes: an election may rely on it, or the disk may never get it
	default:
		c.raiseSafe(l.written)
	}
	return p
}

func (c *Core) raiseSafe(offset int64) {
	if t := c.tickets.of(offset); t > c.log.safe {
		c.log.safe, c.sessions.stirred = t, true
	}
}

// PollLog is called periodically while there is a Log, since a disk that hangs reports nothing. The
// result's Err is why writes are refused.
func (c *Core) PollLog() aof.Progress {
	c.ApplySyncPolicy()
	return c.poll()
}

// LogMoved is the answer to Log.Await.
func (c *Core) LogMoved() {
	l := &c.log
	if l.queue == nil {
		return
	}
	l.asked, c.sessions.stirred = false, true
	p := c.poll()
	if p.Err == nil && c.tickets.of(p.Synced) < l.due {
		c.tellPrimary()
	}
	c.node.DiskMoved()
	switch {
	case !l.crowded:
	case l.failure == nil && l.queue.Waiting() > c.MayAwaitDisk()/4:
		c.askDisk()
	default: // little waits, or the writes are to be refused
		l.crowded, c.sessions.resume = false, true
	}
}

// tellPrimary arranges for the primary to learn as soon as more is on disk: with appendfsync always, its
// clients may wait for that.
func (c *Core) tellPrimary() {
	if c.log.due > 0 && c.node.Follows() && c.SyncPolicy() == aof.Always {
		c.askDisk()
	}
}

// LogIsComplete reports whether the AOF leads to the present data. It also does while a start waits for space for
// its first file, as long as only heartbeats have followed.
func (c *Core) LogIsComplete() bool {
	if c.log.queue == nil {
		return false
	}
	p := c.log.queue.Progress()
	return p.Complete || p.Start == aof.LacksRoomToGoOn && c.log.due == 0
}

// Unfiled is how many bytes of writes that may have been acknowledged are in no file of a complete AOF yet.
func (c *Core) Unfiled() int64 {
	l := &c.log
	if l.queue == nil {
		return 0
	}
	if p := l.queue.Progress(); p.Complete {
		return max(0, c.tickets.offset(min(l.safe, l.due))-p.InFile)
	}
	return 0
}
