package robustness

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/oracle"
)

// Rule is one of the six rules. A rule that an honest product cannot keep is changed in docs/internals/guarantees.md first.
type Rule string

// The rules.
const (
	OnePrimary   Rule = "one primary"
	NoMoreLoss   Rule = "no more loss than promised"
	WritesReturn Rule = "writes return"
	WayOut       Rule = "there is a way out"
	NoHanging    Rule = "no client is left hanging"
	TrueStatus   Rule = "the status is true"
)

// Violation is a rule that an episode has broken.
type Violation struct {
	Rule Rule
	At   time.Duration
	What string
}

func (v Violation) String() string {
	return fmt.Sprintf("%s: at %s, %s", v.Rule, seconds(v.At), v.What)
}

func broken(rule Rule, at time.Duration, format string, args ...any) *Violation {
	return &Violation{rule, at, fmt.Sprintf(format, args...)}
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.2f s", d.Seconds()) }

// Judge applies all rules. Each check reports only its first violation.
func Judge(r *Record) []Violation {
	return apply(
		r.twoPrimaries,
		r.tooMuchLoss, r.needlessLoss, r.unreportedLoss, r.anomaly, r.unheededNotice, r.lossAfterSignal,
		r.longOutage, r.unfinishedMove,
		r.waitWithoutCommand, r.commandWithoutEffect,
		r.hangingRequest, r.lateRequest, r.lockLostForNothing, r.readerError, r.readHeldTooLong, r.writerTurnedAway,
		r.healthyInOutage, r.flapping, r.needlessFailover,
	)
}

// JudgeSafety applies the checks of the first two rules that hold however slow the machine is.
func JudgeSafety(r *Record) []Violation {
	return apply(r.twoPrimaries, r.tooMuchLoss, r.unreportedLoss, r.anomaly)
}

func apply(checks ...func() *Violation) (violations []Violation) {
	for _, check := range checks {
		if v := check(); v != nil {
			violations = append(violations, *v)
		}
	}
	return violations
}

// DeservesReplay reports whether an episode may have failed only because the machine was overloaded. No load excuses a second
// primary or a loss.
func DeservesReplay(r *Record, violations []Violation) bool {
	unsafe := slices.ContainsFunc(violations, func(v Violation) bool { return v.Rule == OnePrimary || v.Rule == NoMoreLoss })
	return len(violations) > 0 && !unsafe && r.Load.Overloaded()
}

// twoPrimaries finds a write that was sent after a later primary had acknowledged one, and was acknowledged too.
func (r *Record) twoPrimaries() *Violation {
	var firsts []Request // the first acknowledgement of each primary
	for _, q := range r.Requests {
		if q.Client != AtInstance || !q.acknowledgesWrite() {
			continue
		}
		i := slices.IndexFunc(firsts, func(first Request) bool { return first.History == q.History })
		if i < 0 {
			firsts = append(firsts, q)
		} else if i+1 < len(firsts) && q.Sent > firsts[i+1].Ended {
			return broken(OnePrimary, q.Ended, "%s acknowledged a write that was sent %s after %s had acknowledged one",
				q.Instance, seconds(q.Sent-firsts[i+1].Ended), firsts[i+1].Instance)
		}
	}
	return nil
}

// tooMuchLoss holds the lost writes to the promise. A person's consent lifts the promise for the writes before the next primary.
func (r *Record) tooMuchLoss() *Violation {
	lost, kind := r.Lost(), r.Episode.Kind
	if n := len(r.Consents); n > 0 {
		lost = slices.DeleteFunc(lost, func(q Request) bool { return q.Sent < r.Consents[n-1] })
	}
	if len(lost) == 0 {
		return nil
	}
	first := lost[0]
	primary := r.statusAt(first.Sent).Primary
	crashed := r.anyFault(first.Sent-kind.Lease-askWithin, r.End, func(f Fault) bool {
		if kind.Ephemeral && f.Effect == Evicted && !r.hasRefuge(f, span{f.From, f.From + gracePeriod}) {
			return true // G9 keeps only the writes that reach a replica within the grace period
		}
		// G17 replaces a primary whose replicas are cut off, within the bound.
		return !f.Planned && (primary == "" || slices.Contains(f.Impairs, primary) || (f.Peer == primary && kind.MaxLoss > 0))
	})
	switch longest := r.longestLoss(lost); {
	case !crashed:
		return broken(NoMoreLoss, first.Ended, "%d acknowledged writes are lost, although no fault has struck the primary", len(lost))
	case kind.Quorum:
		return broken(NoMoreLoss, first.Ended, "%d acknowledged writes are lost in mode Quorum", len(lost))
	case kind.Auto && !r.mayHaveLostAllHolders():
		return broken(NoMoreLoss, first.Ended, "%d acknowledged writes are lost in mode Auto", len(lost))
	case kind.MaxLoss > 0 && longest > kind.MaxLoss:
		return broken(NoMoreLoss, first.Ended, "one failover has lost writes of %s, and maxLoss is %v", seconds(longest), kind.MaxLoss)
	}
	return nil
}

// mayHaveLostAllHolders reports whether two instances have lost their power, mount or volume. Mode Auto then reports a loss (G18).
func (r *Record) mayHaveLostAllHolders() bool {
	spared := slices.DeleteFunc(slices.Clone(r.Instances), func(name string) bool {
		return r.anyFault(0, r.End, func(f Fault) bool {
			return f.strikes(name) && slices.Contains([]Effect{PoweredOff, ShutDown, VolumeLost}, f.Effect)
		})
	})
	return len(r.Instances)-len(spared) >= 2
}

// losses divides lost writes into spans that no surviving write interrupts, and so into what each failover has lost. A span is
// measured from the inside, so that a client's own delays do not count.
func (r *Record) losses(lost []Request) (spans []span) {
	for _, q := range lost {
		last := len(spans) - 1
		interrupts := func(kept Request) bool { return kept.Ran > spans[last].from && kept.Ran < q.Sent }
		if last < 0 || slices.ContainsFunc(r.Requests, interrupts) {
			spans = append(spans, span{q.Ended, q.Ended})
		} else {
			spans[last].until = max(spans[last].until, q.Sent)
		}
	}
	return spans
}

func (r *Record) longestLoss(lost []Request) (longest time.Duration) {
	for _, loss := range r.losses(lost) {
		longest = max(longest, loss.until-loss.from)
	}
	return longest
}

// needlessLoss finds a successor that lacked writes which a usable instance had. No consent excuses that.
func (r *Record) needlessLoss() *Violation {
	for _, loss := range r.losses(r.Lost()) {
		// The failover has followed the last lost write, and the replicas have got what was written until the primary's fault.
		failover := span{loss.from, loss.until + r.allowing(r.Episode.Kind.Lease+serviceTimeout)}
		replicated := loss.until
		for _, f := range r.Faults {
			if f.overlaps(failover.from, failover.until) && f.strikes(r.primaryAt(loss.from)) && f.Silences {
				replicated = min(replicated, f.From)
			}
		}
		state := r.truth(failover, replicated)
		// A wait or a further failover can outlast that span. An instance that has lost its node meanwhile cannot be chosen any more.
		chosenAt := r.lastCommit(span{loss.until, r.firstWriteAfter(loss.until)})
		for n, i := range state.Instances {
			hasNoNode := func(f Fault) bool { return (f.Effect == PoweredOff || f.Effect == NoNode) && f.strikes(i.Name) }
			if r.anyFault(chosenAt, chosenAt, hasNoNode) {
				state.Instances[n].Process = oracle.Exited
			}
		}
		if better := state.BetterThan(oracle.Instance{Has: loss.from + r.Load.LongestStall}); better != "" {
			return broken(NoMoreLoss, loss.from, "writes of %s are lost, although %s was usable and had more",
				seconds(loss.until-loss.from), better)
		}
	}
	return nil
}

// lastCommit returns when the status has last named a new primary during a span, or else the span's end.
func (r *Record) lastCommit(w span) time.Duration {
	for n := len(r.Statuses) - 1; n > 0; n-- {
		s := r.Statuses[n]
		if s.At >= w.from && s.At <= w.until && s.Primary != "" && s.Primary != r.Statuses[n-1].Primary {
			return s.At
		}
	}
	return w.until
}

// firstWriteAfter returns when the next write ran that the final data has.
func (r *Record) firstWriteAfter(t time.Duration) time.Duration {
	first := r.End
	for _, q := range r.Requests {
		if q.Ran > t {
			first = min(first, q.Ran)
		}
	}
	return first
}

// unreportedLoss holds the reports of all failovers against the lost writes (G5). A report that calls its loss unknown covers the
// writes before it, and no later one.
func (r *Record) unreportedLoss() *Violation {
	lost := r.Lost()
	var reported, actual int64
	for _, report := range r.lossReports() {
		switch {
		case report.MostBytesLost < 0:
			lost, reported = slices.DeleteFunc(lost, func(q Request) bool { return q.Sent < report.At }), 0
		case len(lost) > 0 && report.At > lost[0].Sent:
			reported += report.MostBytesLost
		}
	}
	for _, q := range lost {
		actual += int64(len(q.Key) + len("*5\r\n$3\r\nSET\r\n$1\r\n\r\n$0\r\n\r\n$4\r\nPXAT\r\n$13\r\n1700000000000\r\n"))
	}
	if actual <= reported {
		return nil
	}
	return broken(NoMoreLoss, lost[0].Ended, "%d acknowledged writes of %d bytes are lost, and the reports say at most %d",
		len(lost), actual, reported)
}

// lossReports returns the failovers' reports that do not rule a loss out, each with the moment of its first appearance. The last
// figure counts, since an old primary that returns corrects its report.
func (r *Record) lossReports() (reports []Status) {
	for _, s := range r.Statuses {
		last := len(reports) - 1
		switch {
		case !s.ReportsLoss:
		case last >= 0 && reports[last].Epoch == s.Epoch:
			reports[last].MostBytesLost = s.MostBytesLost
		default:
			reports = append(reports, s)
		}
	}
	return reports
}

// anomaly finds a history that is not serializable. Only a loss explains that, which a person has accepted and a report admits.
func (r *Record) anomaly() *Violation {
	hasConsent := len(r.Consents) > 0 || (r.Episode.Kind.Auto && r.mayHaveLostAllHolders())
	hasAcceptedLoss := hasConsent && len(r.lossReports()) > 0
	if len(r.Anomalies) == 0 || hasAcceptedLoss {
		return nil
	}
	return broken(NoMoreLoss, r.End, "the history is not strictly serializable: %s", r.Anomalies[0])
}

// noticeNeeded is how long a replica must have been ready on a sound node before an announced loss.
const noticeNeeded = 10 * time.Second

// unheededNotice finds a primary that has stayed on a node whose end was announced, although it could have moved.
func (r *Record) unheededNotice() *Violation {
	for _, f := range r.Faults {
		primary := r.primaryAt(f.From)
		if f.Notice > 0 && f.strikes(primary) && r.hasRefuge(f, span{f.From - f.Notice, f.From - r.allowing(noticeNeeded)}) {
			return broken(NoMoreLoss, f.From, "the primary %s was still on its node %s after the notice", primary, seconds(f.Notice))
		}
	}
	return nil
}

// signalTakes is how long a server may need to act on a signal.
const signalTakes = time.Second

// lossAfterSignal finds a lost write that a primary has acknowledged while its node was shutting down. No consent excuses that.
func (r *Record) lossAfterSignal() *Violation {
	for _, f := range r.Faults {
		for _, q := range r.Lost() {
			isAfterSignal := f.ShutsDown && q.Sent > f.From+signalTakes+r.Load.LongestStall && q.Ended <= f.Until
			if isAfterSignal && r.primaryAt(q.Sent) == r.primaryAt(f.From) {
				return broken(NoMoreLoss, q.Ended, "a write is lost that was sent %s after the primary's SIGTERM", seconds(q.Sent-f.From))
			}
		}
	}
	return nil
}

// hasRefuge reports whether an instance that a fault spares was usable during a span, and could have caught up by its end.
func (r *Record) hasRefuge(f Fault, w span) bool {
	return w.from <= w.until && slices.ContainsFunc(r.Instances, func(name string) bool {
		return !f.strikes(name) && !r.anyFault(w.from, w.until, func(other Fault) bool {
			isTooSlow := slices.Contains(other.Lags, name) && slowCatchUp*(w.from-other.From) > w.until-w.from
			return isTooSlow || (other.isCrash() && slices.Contains(other.Impairs, name))
		})
	})
}
