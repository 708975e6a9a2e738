package commit

// Job names one attempt to give the AOF a new base, so that its outcome is not taken for a later one's.
type Job uint64

// base is the work on the AOF's next base.
type base struct {
	running Job // 0: none
	lastJob Job
	wanted  bool
	err     error // why the last attempt failed; nil: it did not
}

func (b *base) begin() Job {
	b.lastJob++
	b.running, b.wanted = b.lastJob, false
	return b.running
}

// WantBase asks for an AOF rewrite as soon as one can begin.
func (c *Core) WantBase() { c.log.base.wanted = true }

// BaseWanted reports whether a rewrite was asked for, and has not begun.
func (c *Core) BaseWanted() bool { return c.log.base.wanted }

// BaseRunning reports whether a new base is under way.
func (c *Core) BaseRunning() bool { return c.log.base.running != 0 }

// BaseFailure is why the AOF got no new base; nil when it did.
func (c *Core) BaseFailure() error { return c.log.base.err }

// SetBaseFailure records why no rewrite can begin. nil has the next attempt decide.
func (c *Core) SetBaseFailure(err error) { c.log.base.err = err }

// Rewrite begins a new base, if MaySnapshot allows that.
func (c *Core) Rewrite() {
	if c.MaySnapshot(ForBase) {
		at := c.cut()
		c.log.queue.Rewrite(c.log.base.begin(), at)
	}
}

// BaseDone takes the outcome of Log.Rewrite or Log.Adopt. With retry, err says nothing about the disk, and
// another attempt follows at once. It returns false for a job that the stream has left behind.
func (c *Core) BaseDone(job Job, err error, retry bool) (current bool) {
	b := &c.log.base
	if job != b.running {
		return false
	}
	if b.running = 0; retry {
		b.wanted = true
	} else {
		b.err = err
	}
	c.LogMoved()
	return true
}

// settleLog is called before replies stop waiting for the AOF, although it may lack their writes.
func (c *Core) settleLog() {
	if c.log.queue != nil {
		c.Commit()
		c.poll()
	}
	c.giveUp(c.logHolds)
}

// restartLog forgets how far the disk has come with a stream that the server has left.
func (c *Core) restartLog() {
	l := &c.log
	if l.state == LogLive {
		l.state = LogRebasing
	}
	l.at, l.due, l.written, l.claim.owed = c.here(), 0, 0, 0
	c.raiseSafe(l.at.Offset) // settleLog has dealt with those who waited
	// From now on a failure refuses writes, so an earlier one must not count.
	l.base.running, l.base.err = 0, nil
}

// abandonLog gives the AOF a new base, because its files no longer lead to the present data.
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

// adoptCopy makes the snapshot of a full resync the next base. Until then the disk has the old data, which
// is valid data of an earlier time.
func (c *Core) adoptCopy() {
	l := &c.log
	if l.queue == nil {
		return
	}
	c.restartLog()
	if !l.queue.Adopt(l.base.begin(), l.at) {
		c.abandonLog()
	}
}
