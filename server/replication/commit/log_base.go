package commit

// Job numbers one attempt to give the AOF a new base, so that its outcome is not taken for that of a later attempt.
type Job uint64

// base is the state of the AOF rewrite, which produces the next base.
type base struct {
	running Job   // the attempt under way; 0 if there is none
	lastJob Job   // the number of the latest attempt
	wanted  bool  // a rewrite was asked for, and has not begun
	err     error // why the last attempt failed; nil if it succeeded
}

// begin records the start of an attempt, and returns its number.
func (b *base) begin() Job {
	b.lastJob++
	b.running, b.wanted = b.lastJob, false
	return b.running
}

// WantBase asks for an AOF rewrite as soon as a rewrite can begin.
func (c *Core) WantBase() { c.log.base.wanted = true }

// BaseWanted reports whether a rewrite was asked for, and has not begun.
func (c *Core) BaseWanted() bool { return c.log.base.wanted }

// BaseRunning reports whether a new base is under way.
func (c *Core) BaseRunning() bool { return c.log.base.running != 0 }

// BaseFailure returns why the last AOF rewrite failed or could not begin, or nil if there is no such failure.
func (c *Core) BaseFailure() error { return c.log.base.err }

// SetBaseFailure records why no rewrite can begin. nil clears the failure until the next attempt has an outcome.
func (c *Core) SetBaseFailure(err error) { c.log.base.err = err }

// Rewrite begins an AOF rewrite if MaySnapshot allows a snapshot for a base, and otherwise does nothing.
func (c *Core) Rewrite() {
	if c.MaySnapshot(ForBase) {
		at := c.commitToEnd()
		c.log.queue.Rewrite(c.log.base.begin(), at)
	}
}

// BaseDone takes the outcome of Log.Rewrite or Log.Adopt. retry says that the attempt was interrupted: err is then no
// failure of the disk, and another rewrite is asked for. BaseDone ignores the outcome, and returns false, if the job is
// no longer the running job, as after a full resync.
func (c *Core) BaseDone(job Job, err error, retry bool) (current bool) {
	b := &c.log.base
	if job != b.running {
		return false
	}
	b.running = 0
	if retry {
		b.wanted = true
	} else {
		b.err = err
	}
	c.LogMoved()
	return true
}

// dropRepliesAwaitingLog takes a last look at the AOF's progress, and marks the clients whose replies still wait for
// the AOF to be disconnected. dropRepliesAwaitingLog is called before the Core stops tracking their writes, which the
// AOF may never get.
func (c *Core) dropRepliesAwaitingLog() {
	if c.log.queue != nil {
		c.Commit()
		c.poll()
	}
	c.dropRepliesUnless(c.logAllows)
}

// restartLog resets the AOF's progress to the present position, because the data no longer continues the files.
// restartLog also forgets a running rewrite, whose snapshot is of the old data.
func (c *Core) restartLog() {
	l := &c.log
	if l.state == LogLive {
		l.state = LogRebasing
	}
	l.at, l.lastChange, l.written, l.claim.mustReach = c.position(), 0, 0, 0
	c.raiseSafe(l.at.Offset) // the clients that waited for earlier bytes are already marked to be disconnected
	// Until there is a new base, a failed rewrite makes the server refuse writes (see poll). So the failure of an
	// earlier rewrite must not count.
	l.base.running, l.base.err = 0, nil
}

// abandonLog stops appending to the AOF's files and asks for a rewrite, because the files no longer lead to the present
// data. A running rewrite is aborted.
func (c *Core) abandonLog() {
	if c.log.queue == nil {
		return
	}
	if c.slot == ForBase {
		c.host.AbortSnapshot()
	}
	c.log.queue.Abandon()
	c.restartLog()
	c.WantBase()
}

// adoptResyncSnapshot makes the snapshot of a full resync the AOF's next base, or asks for a rewrite if the snapshot
// was not kept. Until the new base is complete the disk has the old data, which is valid data of an earlier time.
func (c *Core) adoptResyncSnapshot() {
	l := &c.log
	if l.queue == nil {
		return
	}
	c.restartLog()
	if !l.queue.Adopt(l.base.begin(), l.at) {
		c.abandonLog()
	}
}
