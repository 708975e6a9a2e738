package robustness

import (
	"fmt"
	"slices"
	"time"
)

// Rule is one of the six rules. A rule that an honest product cannot keep is changed in docs/guarantees.md first.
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
func Judge(r *Record) (violations []Violation) {
	for _, check := range []func() *Violation{
		r.twoPrimaries,
		r.tooMuchLoss, r.unreportedLoss, r.anomaly,
		r.longOutage, r.unfinishedMove,
		r.waitWithoutCommand, r.commandWithoutEffect,
		r.hangingRequest, r.lateRequest, r.lockLostForNothing, r.readerError,
		r.healthyInOutage, r.flapping, r.needlessFailover,
	} {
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
	crashed := r.anyFault(first.Sent-kind.Lease-outageLimit, r.End, func(f Fault) bool {
		return !f.Planned && (primary == "" || slices.Contains(f.Impairs, primary))
	})
	switch longest := r.longestLoss(lost); {
	case !crashed:
		return broken(NoMoreLoss, first.Ended, "%d acknowledged writes are lost, although no fault has struck the primary", len(lost))
	case kind.Quorum:
		return broken(NoMoreLoss, first.Ended, "%d acknowledged writes are lost in mode Quorum", len(lost))
	case kind.MaxLoss > 0 && longest > kind.MaxLoss:
		return broken(NoMoreLoss, first.Ended, "one failover has lost writes of %s, and maxLoss is %v", seconds(longest), kind.MaxLoss)
	}
	return nil
}

// longestLoss is the longest span of lost writes that no surviving write interrupts, and so what one failover has lost. The span
// is measured from the inside, so that a client's own delays do not count.
func (r *Record) longestLoss(lost []Request) (longest time.Duration) {
	first := lost[0]
	for _, q := range lost {
		interrupted := slices.ContainsFunc(r.Requests, func(kept Request) bool { return kept.Ran > first.Ended && kept.Ran < q.Sent })
		if interrupted {
			first = q
		}
		longest = max(longest, q.Sent-first.Ended)
	}
	return longest
}

func (r *Record) unreportedLoss() *Violation {
	lost := r.Lost()
	if len(lost) == 0 || slices.ContainsFunc(r.Statuses, func(s Status) bool { return s.ReportsLoss && s.At > lost[0].Sent }) {
		return nil
	}
	return broken(NoMoreLoss, lost[0].Ended, "%d acknowledged writes are lost, and no report says so", len(lost))
}

func (r *Record) anomaly() *Violation {
	if len(r.Anomalies) == 0 || len(r.Consents) > 0 {
		return nil
	}
	return broken(NoMoreLoss, r.End, "the history is not strictly serializable: %s", r.Anomalies[0])
}
