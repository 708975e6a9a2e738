package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Log is the AOF as the Core sees it: one queue for bytes and history changes, which somebody else
// carries out in order. No method waits. Those without a comment are as in aof.Log and link.Disk.
type Log interface {
	Append(p []byte)
	Commit() (waiting int64, kept bool)
	Flush()
	Rename(at aof.Position)
	Rotate(at aof.Position)
	Abandon()
	SetPolicy(aof.Policy)
	SetBuffered(on bool)

	// Rewrite cuts a snapshot now and makes it the base. Core.BaseDone gets the outcome.
	Rewrite(job Job, at aof.Position)
	// Adopt does the same with the snapshot of the full resync that was just loaded. It returns false if
	// that was not kept.
	Adopt(job Job, at aof.Position) bool
	// Note stores what the next process may expect of the AOF. Core.Noted gets the outcome.
	Note(Claim)

	Progress() aof.Progress
	Waiting() int64
	// Await has Core.LogMoved called once, when Progress has changed.
	Await()

	First() int64
	ReadBack(next int64, more func()) link.PieceReader
}

// LogState is where the AOF is in its life. Whether the disk works is a separate question: see Failure.
type LogState uint8

// The states of the AOF.
const (
	// LogOff: appendonly is no, or the data is being loaded.
	LogOff LogState = iota
	// LogOpening: its files are being looked for, after a CONFIG SET.
	LogOpening
	// LogFirstBase: it has never been complete. No reply waits for it, as in Redis.
	LogFirstBase
	// LogLive: replies and replicas wait for it.
	LogLive
	// LogRebasing: the stream has left its files. The replies that would wait for a slow disk wait for the new base.
	LogRebasing
)

// logState is the AOF. Invariant: at.Offset+appended is the node's offset, and at has the node's history.
type logState struct {
	state LogState
	queue Log // nil in LogOff and LogOpening

	at       aof.Position // all before it was committed. Its DB is not kept up
	appended int64        // bytes since then
	due      Ticket       // the disk must get the stream up to here; only heartbeats follow

	// safe is up to where replies may leave: synced with appendfsync always, otherwise safe from a kill -9.
	// It never goes back, or a client's reads would wait for a write that was acknowledged.
	safe Ticket
	// filed is up to where the file had the stream at the last poll.
	filed Ticket
	// written is the offset up to which replicas are fed, so that none is ahead of a primary that restarts.
	written int64
	failure error // why the disk does not take writes; nil: it does
	crowded bool  // so much waits for the disk that writes are held back
	pinned  bool  // see KeepSyncing

	asked    bool       // LogMoved will be called
	flush    link.Timer // until what waits in shared memory is written
	patience link.Timer // until clients and replicas stop waiting for a slow disk

	base  base
	claim claim
}

// flushDelay is how long writes wait in shared memory at most, and flushBytes how many bytes of them, so that one
// call takes many to the disk: each wakes several threads. Whoever loses that memory, too, loses no more than this.
const (
	flushDelay = 100 * time.Millisecond
	flushBytes = 256 << 10
)

// LogState returns the state of the AOF.
func (c *Core) LogState() LogState { return c.log.state }

// OpeningLog notes that the AOF's files are being looked for.
func (c *Core) OpeningLog() { c.log.state = LogOpening }

// OpenLog sends the stream to a Log from the position on that it returns.
func (c *Core) OpenLog(queue Log) aof.Position {
	c.node.Keep()
	l := &c.log
	l.state, l.queue, l.at = LogFirstBase, queue, c.here()
	c.applyBuffering()
	c.node.SetDisk(disk{c})
	return l.at
}

// CloseLog stops using the Log. Replies no longer wait for it.
func (c *Core) CloseLog() {
	l := &c.log
	stop(&l.flush)
	stop(&l.patience)
	c.node.SetDisk(nil)
	c.sessions.stirred, c.sessions.resume = true, true
	*l = logState{base: base{lastJob: l.base.lastJob, err: l.base.err}}
}

// SetStopping says whether a shutdown is under way.
func (c *Core) SetStopping(on bool) {
	c.stopping = on
	c.applyBuffering()
}

// applyBuffering says whether writes are safe in shared memory. It is gone with a pod, which may end soon
// after SIGTERM. In quorum mode the AOF must have every acknowledged write also then, or an election
// would have to ask a person.
func (c *Core) applyBuffering() {
	if c.log.queue != nil {
		c.log.queue.SetBuffered(!c.Quorum() && !c.stopping)
	}
}

// here is the present position in the stream.
func (c *Core) here() aof.Position {
	return aof.Position{History: c.node.History(), Offset: c.node.Offset(), DB: max(0, c.host.StreamDB()), OwnFrom: c.node.OwnFrom()}
}

// Commit queues what was appended for the disk. Ready does that by itself; a caller does it to end a frame.
func (c *Core) Commit() {
	l := &c.log
	if l.appended == 0 {
		return
	}
	l.at.Offset, l.appended = l.at.Offset+l.appended, 0
	waiting, kept := l.queue.Commit()
	if kept {
		c.keptInMemory(waiting)
	}
	c.tellPrimary()
	if !l.crowded && waiting > c.MayAwaitDisk()/2 && c.AppendOnly() {
		l.crowded = true
		c.askDisk()
	}
}

// keptInMemory is called when shared memory has all that was committed, of which the file lacks waiting bytes.
func (c *Core) keptInMemory(waiting int64) {
	l := &c.log
	if l.state == LogLive {
		l.written = l.at.Offset
		c.raiseSafe(l.at.Offset)
	}
	switch {
	case waiting >= flushBytes:
		c.flushLog()
	case l.flush == nil: // at a multiple of the delay, together with other periodic work
		l.flush = c.host.After(flushDelay-c.host.Elapsed()%flushDelay, c.flushLog)
	}
}

func (c *Core) flushLog() {
	stop(&c.log.flush)
	c.log.queue.Flush()
}

// cut returns the present position, for an operation that belongs behind all bytes so far.
func (c *Core) cut() aof.Position {
	c.Commit()
	c.log.at = c.here()
	return c.log.at
}

// renameLog queues the stream's new name. It stands behind all bytes of the old one: an election takes an AOF
// with the new name for one that has all of the old stream.
func (c *Core) renameLog() {
	if c.log.queue != nil {
		c.log.queue.Rename(c.cut())
	}
}

// RotateLog begins another file of the AOF.
func (c *Core) RotateLog() { c.log.queue.Rotate(c.cut()) }

// disk is the Core as link.Disk.
type disk struct{ c *Core }

func (d disk) Append(commands []byte) {
	l := &d.c.log
	l.queue.Append(commands)
	l.appended += int64(len(commands))
	if !replication.IsHeartbeat(commands) {
		l.due = d.c.tickets.of(l.at.Offset + l.appended)
	}
}

func (d disk) Written() int64 {
	l := &d.c.log
	if l.state != LogLive {
		return d.c.node.Offset()
	}
	if l.written < l.at.Offset {
		d.c.askDisk()
	}
	return l.written
}

func (d disk) Synced() (offset int64, has bool) {
	p := d.c.log.queue.Progress()
	return p.Synced, p.Complete
}

func (d disk) Replaced()    {} // historyChanged hears of it, with or without an AOF
func (d disk) First() int64 { return d.c.log.queue.First() }

func (d disk) ReadBack(next int64, more func()) link.PieceReader {
	return d.c.log.queue.ReadBack(next, more)
}
