package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Log is the AOF as the Core sees it: one queue for bytes and history changes, which the implementation carries out in
// order, in the background. No method blocks.
type Log interface {
	// Append adds bytes of the stream, which wait for Commit.
	Append(p []byte)
	// Commit queues the appended bytes for the disk. waiting is how many bytes are queued now. kept says that shared
	// memory has all of them, so that they survive the death of the process.
	Commit() (waiting int64, kept bool)
	// Flush has the bytes in shared memory written to the file.
	Flush()
	// Answered notes for the next process that writes up to offset are acknowledged, although a kill would lose them.
	Answered(offset int64)
	// Confirmed notes for the next process that this replica has acknowledged nothing beyond an offset of the history id, and that
	// no earlier process has. An offset of 0 withdraws the note.
	Confirmed(id string, offset int64)
	// Safe notes for the next process that replies may show the history id up to an offset.
	Safe(id string, offset int64)
	// Rename records that the stream has another replication ID from the position on.
	Rename(at aof.Position)
	// Rotate begins another file at the position.
	Rotate(at aof.Position)
	// Abandon says that later bytes do not continue the files. The files stay until there is a new base.
	Abandon()
	// SetPolicy sets appendfsync.
	SetPolicy(aof.Policy)
	// SetBuffered says whether committed bytes may wait in shared memory.
	SetBuffered(on bool)

	// Rewrite begins a snapshot now, and makes the snapshot the new base. Core.BaseDone gets the outcome.
	Rewrite(job Job, at aof.Position)
	// Adopt makes the snapshot of the full resync that was just loaded the new base. Core.BaseDone gets the outcome.
	// Adopt returns false if that snapshot was not kept.
	Adopt(job Job, at aof.Position) bool
	// Note stores what the next process may expect of the AOF. Core.Noted gets the outcome.
	Note(Claim)

	// Progress returns how far the disk has come.
	Progress() aof.Progress
	// Waiting returns how many bytes are queued for the disk.
	Waiting() int64
	// Await has Core.LogMoved called once, when Progress has changed.
	Await()

	// First returns the number of the oldest byte that ReadBack can read, or 0 if there is none.
	First() int64
	// ReadBack reads the stream from byte number next on, for a partial resync from the disk. more is called when the
	// reader has bytes to take.
	ReadBack(next int64, more func()) link.PieceReader
}

// LogState is where the AOF is in its life. Whether the disk works is a separate question: see Failure.
type LogState uint8

// The states of the AOF.
const (
	// LogOff: appendonly is no, or the data is being loaded.
	LogOff LogState = iota
	// LogOpening: a CONFIG SET has turned the AOF on, and its files are being looked for.
	LogOpening
	// LogFirstBase: the AOF has never been complete. No reply waits for the AOF, as in Redis.
	LogFirstBase
	// LogLive: the AOF has been complete, and replies and replicas wait for it.
	LogLive
	// LogRebasing: the files no longer lead to the present data, as after a full resync, and a new base is needed.
	// Replies wait for the base only with appendfsync always, in quorum mode, or on an overdue primary.
	LogRebasing
)

// logState is what the Core knows of the AOF. Invariant: at.Offset+appended is the node's offset, and at has the node's
// history.
type logState struct {
	state LogState
	queue Log // nil in LogOff and LogOpening

	// at is the position up to which the stream was committed to the queue. Commit does not update at.DB.
	at aof.Position
	// appended is how many bytes were appended after at, and are not committed yet.
	appended int64
	// lastChange is the ticket of the last appended bytes that were not a heartbeat, or 0 if there were none. The disk
	// must get the stream up to here. Nothing waits for the heartbeats that follow.
	lastChange Ticket

	// safe is the ticket up to which the AOF lets replies leave: the bytes are synced with appendfsync always, and otherwise
	// survive a kill -9 (see poll for a slow disk). safe never goes back, or a client's reads would wait for a write
	// that was already acknowledged.
	safe Ticket
	// inFile is the ticket up to which the AOF's file had the stream at the last poll.
	inFile Ticket
	// written is the offset up to which replicas are fed, so that no replica is ahead of a primary that restarts.
	written     int64
	failure     error // why the disk takes no writes; nil if the disk works
	queueFull   bool  // so many bytes are queued for the disk that writes have to wait
	inherited   int64 // how many of the queued bytes may be from before the last promotion: see inheritQueue
	keepSyncing bool  // appendfsync no counts as everysec: see KeepSyncing

	watching   bool       // Log.Await was called, and LogMoved has not run since
	flushTimer link.Timer // writes the bytes in shared memory to the file
	onlyCopy   bool       // fileIsOnlyCopy, as of the last applyBuffering

	slowDiskTimer link.Timer // runs LogMoved after DiskPatience, even if the disk reports nothing

	base  base  // the AOF rewrite
	claim claim // what the next process may expect of the AOF
}

// Writes wait in shared memory for at most flushDelay, or until flushBytes have accumulated. Batching matters because
// each flush wakes several threads. A server that loses its shared memory as well as its process loses about this much.
const (
	flushDelay = 100 * time.Millisecond
	flushBytes = 256 << 10
)

// LogState returns the state of the AOF.
func (c *Core) LogState() LogState { return c.log.state }

// OpeningLog records that the AOF's files are being looked for.
func (c *Core) OpeningLog() { c.log.state = LogOpening }

// OpenLog begins to send the stream to queue, and returns the position of the stream at which the queue starts.
func (c *Core) OpenLog(queue Log) aof.Position {
	c.node.Keep() // a server without replicas may not have recorded its stream so far
	l := &c.log
	l.state, l.queue, l.at = LogFirstBase, queue, c.position()
	c.applyBuffering()
	c.node.SetDisk(disk{c})
	return l.at
}

// CloseLog stops using the Log, and lets the replies and writers that waited for the AOF go on. The job counter
// survives, so that a late outcome is not taken for a new rewrite's, and so does the last rewrite's error.
func (c *Core) CloseLog() {
	l := &c.log
	stopTimer(&l.flushTimer)
	stopTimer(&l.slowDiskTimer)
	c.node.SetDisk(nil)
	c.sessions.needRecheck, c.sessions.resume = true, true
	*l = logState{base: base{lastJob: l.base.lastJob, err: l.base.err}}
}

// SetStopping records whether a shutdown is under way. During a shutdown, replies wait for the AOF's file: see
// applyBuffering.
func (c *Core) SetStopping(on bool) {
	c.stopping = on
	c.applyBuffering()
}

// applyBuffering tells the Log whether a write in shared memory counts as written. Shared memory is lost with the pod,
// so it does not count during a shutdown, when the pod may soon be gone. In quorum mode shared memory counts only if the operator says
// so: otherwise the AOF has every acknowledged write even after the loss of the pod, which can spare an election from waiting.
// Nor does it count where no other instance gets the write: see fileIsOnlyCopy.
func (c *Core) applyBuffering() {
	l := &c.log
	if l.queue == nil {
		return
	}
	inPod := c.quorumCountsMemory()
	l.onlyCopy, l.claim.wasInPod = c.fileIsOnlyCopy(), l.claim.wasInPod || inPod
	l.queue.SetBuffered((inPod || !c.Quorum()) && !c.stopping && !l.onlyCopy)
}

// position returns the present end of the stream, in the form in which the AOF records positions.
func (c *Core) position() aof.Position {
	return aof.Position{History: c.node.History(), Offset: c.node.Offset(), DB: max(0, c.host.StreamDB()), OwnFrom: c.node.OwnFrom()}
}

// Commit queues the appended bytes for the disk as one frame of the AOF, and makes writers wait if the queue has grown
// beyond crowdedAt. Ready calls Commit in every iteration. Other callers use it to end a frame early.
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
	c.watchDiskForAck()
	l.inherited = min(l.inherited, waiting)
	if !l.queueFull && waiting > c.crowdedAt() && c.AppendOnly() {
		l.queueFull = true
		c.watchDisk()
	}
}

// keptInMemory is called when shared memory has all committed bytes, of which the file still lacks waiting bytes.
// Replies and replicas need not wait for the file then. The bytes are flushed at once if there are many, and otherwise
// by a timer.
func (c *Core) keptInMemory(waiting int64) {
	l := &c.log
	if l.state == LogLive {
		l.written = l.at.Offset
		c.raiseSafe(l.at.Offset)
	}
	switch {
	case waiting >= flushBytes:
		c.flushLog()
	case l.flushTimer == nil: // fire at a multiple of the delay, to share a wake-up with other periodic work
		l.flushTimer = c.host.After(flushDelay-c.host.Elapsed()%flushDelay, c.flushLog)
	}
}

// flushLog has the bytes in shared memory written to the file now, and cancels the timer for doing so.
func (c *Core) flushLog() {
	stopTimer(&c.log.flushTimer)
	c.log.queue.Flush()
}

// commitToEnd commits all appended bytes, and returns the present position. An operation that is queued next stands
// behind all bytes so far.
func (c *Core) commitToEnd() aof.Position {
	c.Commit()
	c.log.at = c.position()
	return c.log.at
}

// renameLog queues the stream's new replication ID. The ID must stand behind all bytes of the old history, because an
// election assumes that an AOF with the new ID has all of the old stream.
func (c *Core) renameLog() {
	if c.log.queue != nil {
		c.log.queue.Confirmed("", 0) // a new primary acknowledges without a note
		c.log.queue.Rename(c.commitToEnd())
	}
}

// RotateLog begins another file of the AOF.
func (c *Core) RotateLog() { c.log.queue.Rotate(c.commitToEnd()) }

// disk implements link.Disk, through which the node writes its stream to the AOF.
type disk struct{ c *Core }

// Append passes bytes of the stream to the Log, where they wait for the next Commit.
func (d disk) Append(commands []byte) {
	l := &d.c.log
	l.queue.Append(commands)
	l.appended += int64(len(commands))
	if !replication.IsHeartbeat(commands) {
		l.lastChange = d.c.tickets.of(l.at.Offset + l.appended)
	}
}

// Written returns the offset up to which replicas may be fed. If committed bytes are still on their way to the disk,
// Written arranges for LogMoved to run, so that the replicas get those bytes later.
func (d disk) Written() int64 {
	l := &d.c.log
	if l.state != LogLive {
		return d.c.node.Offset()
	}
	if l.written < l.at.Offset {
		d.c.watchDisk()
	}
	return l.written
}

// Synced returns the offset up to which the AOF would survive a power loss. has is false while the AOF is incomplete.
func (d disk) Synced() (offset int64, has bool) {
	p := d.c.log.queue.Progress()
	return p.Synced, p.Complete
}

// Replaced does nothing, because historyChanged handles a full resync, with or without an AOF.
func (d disk) Replaced() {}

// First returns the number of the oldest byte that ReadBack can read, or 0 if there is none.
func (d disk) First() int64 { return d.c.log.queue.First() }

// ReadBack reads the stream from the AOF for a partial resync: see Log.ReadBack.
func (d disk) ReadBack(next int64, more func()) link.PieceReader {
	return d.c.log.queue.ReadBack(next, more)
}
