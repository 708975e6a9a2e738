package robustness

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/internal/oracle"
)

const (
	// askWithin is how long beyond the lease an outage may last until the status names a way out. A primary gives its replicas up
	// after maxLoss and four leases.
	askWithin = 10 * time.Second
	// longestGrowth is how long a write may wait for a step of growth.
	longestGrowth = 30 * time.Second
	// longestWait is the longest wait of a request in the manual, the 30 s for a step of growth, and a margin.
	longestWait = 35 * time.Second
	// lateAfter is how long after its client has left a write may still run. The close and the write race for less.
	lateAfter = 2 * time.Second
	// statusLag is how long the status may call a cluster Healthy that accepts no writes.
	statusLag = 6 * time.Second
	// mostPhases is how often the phase may change within flapSpan. Three kills in a row take fewer changes.
	mostPhases, flapSpan = 12, 10 * time.Second
	// blameLasts is for how long after a fault the replacement of its victim is no surprise.
	blameLasts = 30 * time.Second
	// judgeStep is the resolution with which the judge moves a window over an outage.
	judgeStep = 250 * time.Millisecond
)

// allowing adds to a time of the manual what the faults and the machine's load may add to it. Slow Services add nothing to a
// planned move, unless that has left the cluster without a primary.
func (r *Record) allowing(limit time.Duration) time.Duration {
	for _, f := range r.Faults {
		limit += f.Delay
		if r.mayLackPrimary(0, r.End) {
			limit += f.RoutingDelay
		}
	}
	return limit + r.Load.LongestStall
}

// mayLackPrimary reports whether an instance has crashed during a span, or a primary was deleted that could not hand over in time.
func (r *Record) mayLackPrimary(from, until time.Duration) bool {
	isDeleted := r.anyFault(from, until, func(f Fault) bool { return f.Effect == Evicted })
	return r.anyFault(from, until, func(f Fault) bool { return f.isCrash() || (isDeleted && len(f.Lags) > 0) })
}

// blameBegins returns how far back faults explain what happens at a moment. A wait that the oracle demands is part of its fault.
func (r *Record) blameBegins(at, lasts time.Duration) time.Duration {
	from := at - lasts
	for _, gap := range r.gaps() {
		if gap.from < from && from < gap.until && r.mustAsk(span{from, from}, gap.from) {
			return gap.from
		}
	}
	return from
}

func (r *Record) mustAsk(w span, lastWrite time.Duration) bool {
	return oracle.Owes(r.truth(w, lastWrite)).Verdict == oracle.Ask
}

// windows calls found for each window of a length in which no write was acknowledged, until found has a violation.
func (r *Record) windows(length time.Duration, found func(w span, lastWrite time.Duration) *Violation) *Violation {
	for _, gap := range r.gaps() {
		for from := gap.from; from+length <= gap.until; from += judgeStep {
			if v := found(span{from, from + length}, gap.from); v != nil {
				return v
			}
		}
	}
	return nil
}

func (r *Record) longOutage() *Violation {
	if !r.Recovered {
		return broken(WritesReturn, r.End, "the cluster has not recovered, although all faults have ended: %s", r.statusAt(r.End).Message)
	}
	for _, gap := range r.gaps() {
		for from := gap.from; from < gap.until; from += judgeStep {
			if due, isDue := r.writesAreDue(from, gap.from); isDue && due < gap.until {
				return broken(WritesReturn, due, "no write was acknowledged for %s, although the cluster had to serve: %s",
					seconds(due-from), r.statusAt(due).Message)
			}
		}
	}
	return nil
}

// writesAreDue returns by when the oracle demands a write, counted from a moment. Each fault that begins meanwhile may put that off.
// The writer gives a silent server serviceTimeout, so it notices the end of an outage that much later.
func (r *Record) writesAreDue(from, lastWrite time.Duration) (due time.Duration, isDue bool) {
	for w := (span{from, from}); ; w.until = due {
		duty := oracle.Owes(r.truth(w, lastWrite))
		due = from + r.allowing(duty.Within+serviceTimeout) + r.furtherRoutingDelays(w)
		if r.anyFault(w.from, w.until, func(f Fault) bool { return f.FillsMemory }) {
			due += longestGrowth
		}
		if duty.Verdict != oracle.Serve || due <= w.until {
			return w.until, duty.Verdict == oracle.Serve
		}
	}
}

// furtherRoutingDelays is what slow Services add for the primaries that crash during a span: each successor needs a change of its own.
func (r *Record) furtherRoutingDelays(w span) (total time.Duration) {
	var delay time.Duration
	for _, f := range r.Faults {
		delay += f.RoutingDelay
	}
	for _, f := range r.Faults {
		beginsWithin := f.From > w.from && f.From <= w.until
		if beginsWithin && f.isCrash() && f.strikes(r.primaryAt(f.From)) {
			total += delay
		}
	}
	return total
}

// unfinishedMove finds a planned move that did not end, although every instance could take part in it.
func (r *Record) unfinishedMove() *Violation {
	for _, move := range r.Faults {
		hindered := r.anyFault(move.From, move.Until, func(f Fault) bool { return !f.Planned && (len(f.Impairs) > 0 || f.FillsMemory) })
		if move.Unfinished && !hindered {
			return broken(WritesReturn, move.Until, "the planned move %q has not ended", move.Name)
		}
	}
	return nil
}

// patience is how long a wait may last without a way out in the status, or after the command for that.
func (r *Record) patience() time.Duration {
	kind := r.Episode.Kind
	return r.allowing(max(kind.Lease+askWithin, kind.MaxLoss+4*kind.Lease+statusLag))
}

// waitWithoutCommand finds a long outage in which the oracle wants the cluster to ask, and the status named no way out.
func (r *Record) waitWithoutCommand() *Violation {
	return r.windows(r.patience(), func(w span, lastWrite time.Duration) *Violation {
		waitsForMemory := r.anyFault(w.from, w.until, func(f Fault) bool { return f.FillsMemory })
		if !r.mustAsk(w, lastWrite) || waitsForMemory || !r.throughout(w, func(s Status) bool { return !s.namesWayOut() }) {
			return nil
		}
		return broken(WayOut, w.until, "no write is accepted, and the status names no way out: %s", r.statusAt(w.until).Message)
	})
}

// commandWithoutEffect finds a command after which no write was accepted, and the status offered no other way out.
func (r *Record) commandWithoutEffect() *Violation {
	for _, at := range r.Consents {
		command, after := r.statusAt(at).Command(), span{at, at + r.patience()}
		inOutage := slices.ContainsFunc(r.gaps(), func(gap span) bool { return gap.from <= after.from && gap.until >= after.until })
		offersNoOther := func(s Status) bool { return !s.namesWayOut() || slices.Equal(s.Command(), command) }
		if inOutage && r.throughout(after, offersNoOther) {
			return broken(WayOut, after.until, "the command %v has not ended the wait", command)
		}
	}
	return nil
}

// throughout reports whether all statuses of a span are of one kind.
func (r *Record) throughout(w span, is func(Status) bool) bool {
	isException := func(s Status) bool { return s.At > w.from && s.At <= w.until && !is(s) }
	return is(r.statusAt(w.from)) && !slices.ContainsFunc(r.Statuses, isException)
}

func (r *Record) silenced(from, until time.Duration) bool {
	return r.anyFault(from, until, func(f Fault) bool { return f.Silences })
}

// mayAwaitReplicas reports whether a write may have run just as a fault took the replicas away, and that fault has lasted almost
// until the request's end. The reply to such a write waits for the replicas without a limit.
func (r *Record) mayAwaitReplicas(q Request) bool {
	impairsReplica := func(f Fault) bool {
		return slices.ContainsFunc(f.Impairs, func(name string) bool { return name != q.Instance })
	}
	return r.Episode.Kind.NeedsReplicas() && r.anyFault(q.Ended-longestWait, q.Ended, impairsReplica)
}

// mayAwaitNewPod reports whether a write may have run just as an update restarted the only replica of a pair, and has waited no longer
// than a pod takes to start.
func (r *Record) mayAwaitNewPod(q Request) bool {
	hasNoSpare := r.Episode.Kind.NeedsReplicas() && r.Episode.Kind.Instances == 2
	isPlanned := r.anyFault(q.Sent, q.Sent, func(f Fault) bool { return f.Planned })
	return hasNoSpare && isPlanned && q.Ended-q.Sent <= r.podStart()+r.Load.LongestStall
}

func (r *Record) hangingRequest() *Violation {
	for _, q := range r.Requests {
		isLong := q.Client == AtInstance && q.Ended-q.Sent > longestWait+r.Load.LongestStall
		if isLong && !r.silenced(q.Sent, q.Ended) && !r.mayAwaitReplicas(q) && !r.mayAwaitNewPod(q) {
			return broken(NoHanging, q.Ended, "a client of %s got neither a reply nor a close for %s", q.Instance, seconds(q.Ended-q.Sent))
		}
	}
	return nil
}

func (r *Record) lateRequest() *Violation {
	for _, q := range r.Requests {
		if q.Outcome == Abandoned && q.Ran-q.Ended > lateAfter+r.Load.LongestStall && !r.silenced(q.Sent, q.Ran) {
			return broken(NoHanging, q.Ran, "a write ran %s after its client had left", seconds(q.Ran-q.Ended))
		}
	}
	return nil
}

// lockLostForNothing finds a lock that has expired under its holder, while nothing kept a renewal from running.
func (r *Record) lockLostForNothing() *Violation {
	renewed := time.Duration(0)
	for _, q := range r.Requests {
		if q.Client == LockHolder && q.Outcome == Answered {
			renewed = q.Sent
		}
		if q.Client != LockHolder || q.Outcome != Refused {
			continue
		}
		due, isDue := r.writesAreDue(q.Sent, renewed)
		mayPauseLong := !isDue || due-q.Sent > lockLife/2
		excused := r.anyFault(renewed-askWithin, q.Ended, func(f Fault) bool {
			return (f.Planned && mayPauseLong) || len(f.Impairs)+len(f.Lags) > 0
		})
		if !excused {
			return broken(NoHanging, q.Ended, "a lock has expired under its holder")
		}
	}
	return nil
}

// excusesReader reports whether a fault has impaired an instance without warning, so that a read may fail or wait.
func (f Fault) excusesReader() bool { return !f.Planned && (f.Silences || len(f.Impairs) > 0) }

// pausedUntilStale reports whether writes have paused for so long at a moment that no replica can show its data to be fresh. A
// replica's last proof may be a second older than the last write.
func pausedUntilStale(gaps []span, at time.Duration) bool {
	return slices.ContainsFunc(gaps, func(gap span) bool { return at >= gap.from+instance.StaleAfter-time.Second && at <= gap.until })
}

// readerError finds a reader that has failed while nothing but a planned move was going on.
func (r *Record) readerError() *Violation {
	gaps := r.gaps()
	for _, q := range r.Requests {
		if q.Client != Reader || q.Outcome == Answered {
			continue
		}
		isStale := strings.HasPrefix(q.Error, "MASTERDOWN") // a replica that lags refuses reads before the Service has dropped it
		if isStale && pausedUntilStale(gaps, q.Ended) {
			continue // longOutage judges the pause
		}
		isCause := func(f Fault) bool {
			// No instance serves data that is older than StaleAfter, so readers of such replicas depend on the primary.
			allMayBeStale := len(f.Lags) >= len(r.Instances)-1 && q.Ended-f.From > instance.StaleAfter
			lacksFreshData := allMayBeStale && r.mayLackPrimary(r.blameBegins(q.Sent, blameLasts), q.Ended)
			lagExplains := !f.Planned && len(f.Lags) > 0 && (isStale || lacksFreshData)
			return f.excusesReader() || lagExplains
		}
		if !r.anyFault(r.blameBegins(q.Sent, blameLasts), q.Ended, isCause) {
			return broken(NoHanging, q.Ended, "a reader got an error, although no instance was impaired: %s", q.Error)
		}
	}
	return nil
}

// readHeldTooLong finds a read that has waited for longer than the writes have paused, while no instance was impaired.
func (r *Record) readHeldTooLong() *Violation {
	if !r.Episode.Kind.PausesReads() {
		return nil // the readers of other clusters give up after serviceTimeout, which readerError finds
	}
	gaps, slack := r.gaps(), serviceTimeout+r.Load.LongestStall
	for _, q := range r.Requests {
		if q.Client != Reader || q.Ended-q.Sent <= slack {
			continue
		}
		writesPaused := slices.ContainsFunc(gaps, func(gap span) bool {
			return min(gap.until, q.Ended)-max(gap.from, q.Sent) >= q.Ended-q.Sent-slack
		})
		if !writesPaused && !r.anyFault(r.blameBegins(q.Sent, blameLasts), q.Ended, Fault.excusesReader) {
			return broken(NoHanging, q.Ended, "a read has waited for %s, and the writes have not", seconds(q.Ended-q.Sent))
		}
	}
	return nil
}

// writerTurnedAway finds a writer that a planned move has sent to a server which refused its write or its connection.
func (r *Record) writerTurnedAway() *Violation {
	for _, q := range r.Requests {
		turnedAway := strings.HasPrefix(q.Error, "READONLY") || strings.HasSuffix(q.Error, syscall.ECONNREFUSED.Error())
		if q.Client == AtService && turnedAway && !r.mayLackPrimary(r.blameBegins(q.Sent, r.allowing(blameLasts)), q.Ended) {
			return broken(NoHanging, q.Ended, "a writer was turned away, although no instance was impaired: %s", q.Error)
		}
	}
	return nil
}

func (r *Record) healthyInOutage() *Violation {
	limit := r.allowing(statusLag)
	return r.windows(limit, func(w span, _ time.Duration) *Violation {
		if !r.statusAt(w.until).healthy() || !r.statusAt(w.until-judgeStep*4).healthy() {
			return nil
		}
		return broken(TrueStatus, w.until, "the cluster is Healthy, and has acknowledged no write for %s", seconds(limit))
	})
}

func (r *Record) flapping() *Violation {
	changes := slices.CompactFunc(slices.Clone(r.Statuses), func(a, b Status) bool { return a.Phase == b.Phase })
	for i := mostPhases; i < len(changes); i++ {
		if changes[i].At-changes[i-mostPhases].At < flapSpan {
			return broken(TrueStatus, changes[i].At, "the phase has changed %d times within %v", mostPhases, flapSpan)
		}
	}
	return nil
}

func (r *Record) needlessFailover() *Violation {
	for i := 1; i < len(r.Statuses); i++ {
		s := r.Statuses[i]
		if s.Epoch == r.Statuses[i-1].Epoch {
			continue
		}
		isCause := func(f Fault) bool {
			blocks := f.Effect == CutOff && (r.Episode.Kind.NeedsReplicas() || r.Episode.Kind.Auto)
			return f.Planned || blocks || slices.Contains(f.Impairs, s.Replaced)
		}
		if !r.anyFault(r.blameBegins(s.At, r.allowing(blameLasts)), s.At, isCause) {
			return broken(TrueStatus, s.At, "the healthy primary %s was replaced", s.Replaced)
		}
	}
	return nil
}
