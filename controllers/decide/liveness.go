package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// Only this file consults the failure detector. All decisions read the verdict in Member.Liveness, and
// compare no clock with the age of a status: liveness_test.go checks that.

// Verdict returns Liveness if the field is set, and otherwise asks the failure detector for the verdict as of a moment.
func (m Member) Verdict(at time.Time, detectionTimeout time.Duration) liveness.Verdict {
	if m.Liveness != "" {
		return m.Liveness
	}
	return liveness.Judge(m.evidence(), at, detectionTimeout)
}

// evidence translates what the operator has seen on the instance's status stream into the failure detector's input.
func (m Member) evidence() liveness.Evidence {
	v := m.View
	e := liveness.Evidence{
		DialingSince: v.TryingSince,
		BrokenAt:     v.LostAt,
		DialFailed:   v.Failure != "",
		HungUp:       v.Severed || v.SaidGoodBye || v.Failure == instance.FailureRefused,
		NoAddress:    m.Pod.IP == "",
		ConfirmedAt:  v.ConfirmedAt,
	}
	if v.Status != nil {
		e.HeardAt = v.HeardAt
	}
	return e
}

// withVerdicts returns members that all have a verdict. The caller's slice stays unchanged.
func withVerdicts(members []Member, at time.Time, detectionTimeout time.Duration) []Member {
	if !slices.ContainsFunc(members, func(m Member) bool { return m.Liveness == "" }) {
		return members
	}
	judged := slices.Clone(members)
	for i, m := range judged {
		judged[i].Liveness = m.Verdict(at, detectionTimeout)
	}
	return judged
}

// heard reports whether the instance is reachable, and its status recent.
func (m Member) heard() bool { return m.Liveness == liveness.Heard }

// verdictPending reports whether the operator has yet to read or to dial the instance's stream. The instance may be
// healthy, and the socket will soon tell.
func (m Member) verdictPending() bool {
	return m.Liveness == liveness.Unknown && m.Pod.IP != "" && m.View.Failure == ""
}

// mayAnswer reports whether a request to the instance is worth waiting for: the instance is heard, or its status stream is open and the
// operator has merely not read the stream yet.
func (m Member) mayAnswer() bool { return m.heard() || (m.verdictPending() && m.View.Open()) }

// judgedAt is the moment as of which the verdicts hold.
func (fs facts) judgedAt() time.Time {
	if fs.obs.At.IsZero() {
		return fs.now
	}
	return fs.obs.At
}

// lossConfirmed reports whether a recent request to the primary has failed, which confirms that the primary is lost. The age of that
// failure counts until the observation began, so that an operator that decides slowly does not have to ask again and again.
func (fs facts) lossConfirmed() bool {
	return liveness.Confirmed(fs.primary.evidence(), fs.judgedAt(), fs.silence)
}

// missedHeartbeat reports whether an instance that is heard has skipped one of its periodic reports. A skipped report is no failure,
// and only decides which cluster an operator reconciles first after winning the leader election.
func (fs facts) missedHeartbeat(m Member) bool {
	return liveness.Judge(m.evidence(), fs.now, QuietAfter(fs.silence)) != liveness.Heard
}
