package aof

import "time"

// Group commit: with the policy Always, one sync serves all writes that have come during the one before.
//
// Clients that wait for each reply would form two groups in this way, which take turns: each group's writes
// arrive just after the other's sync has begun. So after a sync the writer waits a little for the clients that it
// has just answered. Then all of them share one sync, and each waits for one instead of two.

// grouping is what the writer remembers about its groups. It counts calls of Append: a client that comes back
// causes about as many as the last time.
type grouping struct {
	unsynced int // how many the file has got since the last sync
	missed   int // for how many syncs not to wait, since waiting was in vain
	skipped  int // how many of those have passed
}

const (
	// minGroupSync is the shortest sync after which the writer waits. A faster disk is done before
	// clients are back, and Go's timers may be a millisecond late.
	minGroupSync = 500 * time.Microsecond
	// maxGroupWait bounds the wait, which is otherwise half of the time that the last sync took.
	maxGroupWait = 2 * time.Millisecond
	// maxSkipped is after how many syncs the writer tries again at the latest.
	maxSkipped = 255
)

// countForGroup is called when a job's commands are written. Nobody waits for a heartbeat.
func (w *writer) countForGroup(j job) {
	if Policy(w.log.policy.Load()) == Always && w.due == w.position.Offset {
		w.grouping.unsynced += j.appends
	}
}

// syncGroup syncs what has been written, lets the replies leave, and waits for the next group.
func (w *writer) syncGroup() {
	g, began := &w.grouping, time.Now()
	answered := g.unsynced
	if !w.syncNow() {
		return
	}
	took, waiting := time.Since(began), w.log.queuedAppends()
	if took < minGroupSync || answered == 0 || answered+waiting == 1 {
		return
	}
	if g.skipped < g.missed {
		g.skipped++
		return
	}
	w.publish()
	came := w.log.awaitAppends(waiting+answered, min(took/2, maxGroupWait)) - waiting
	g.skipped = 0
	if came >= answered {
		g.missed = 0
	} else { // writers that come at their own pace, or with less than before, are only delayed
		g.missed = min(2*g.missed+1, maxSkipped)
	}
}

// queuedAppends is how many calls of Append the commands in the queue come from.
func (l *Log) queuedAppends() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.appends
}

// awaitAppends returns queuedAppends when it has reached want, or the time is over. It also
// returns when something else is to be done, or a whole frame waits.
func (l *Log) awaitAppends(want int, limit time.Duration) int {
	l.mu.Lock()
	l.wanted = want
	select {
	case <-l.wake: // the writer looks at the queue before it sleeps again
	default:
	}
	gathering := l.gathering()
	l.mu.Unlock()
	if gathering {
		timer := time.NewTimer(limit)
		select {
		case <-l.wake:
		case <-timer.C:
		}
		timer.Stop()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wanted = 0
	return l.appends
}

// gathering reports whether the writer still waits for more commands. The caller holds mu.
func (l *Log) gathering() bool {
	onlyCommands := len(l.queue) == 0 || len(l.queue) == 1 && l.queue[0].do == nil
	return l.appends < l.wanted && onlyCommands && l.queued < maxFrame && !l.closing
}
