package consistency

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/slots"
)

const (
	// longestWarmUp is half of the most that a check waits after the start of a server or of the operator. Servers then
	// have clients to take back and snapshots to write, and a new operator would find a whole fleet due at once.
	longestWarmUp = 5 * time.Minute
	// patience is how long a scheduled check waits for an update to end, or for an instance to come back.
	patience = time.Hour
	// firstRetry is the pause after a check that has left a question open. It doubles up to a quarter of the interval.
	firstRetry = 10 * time.Second
)

// beginCheck starts a check if one is asked for or due, and nothing is in its way.
func (s *situation) beginCheck() {
	if s.state.Running != nil {
		return
	}
	asked := s.requestIs(v1alpha1.RequestWaiting, v1alpha1.RequestChecking)
	if why := s.whyImpossible(); why != "" {
		if asked {
			s.answer(v1alpha1.RequestFailed, why)
		}
		return
	}
	if what := s.obstacle(); what != "" {
		if asked {
			s.answer(v1alpha1.RequestWaiting, what)
		}
		return
	}
	if asked {
		s.answer(v1alpha1.RequestChecking, "")
	} else if at, ever := s.dueAt(); !ever || !s.reached(at) {
		return
	}
	id := hash(string(s.UID), s.ResourceVersion, s.now.UTC().Format(time.RFC3339Nano))
	s.state.Running = &v1alpha1.RunningCheck{ID: fmt.Sprintf("%016x", id), Epoch: s.Status.Epoch, StartedAt: stamp(s.now)}
	s.sendStart()
}

// whyImpossible says why no check can start however long one waits; empty when one can.
func (c Cluster) whyImpossible() string {
	inTouch := c.names(func(m Member) bool { return m.Name != c.Status.Primary && m.Status != nil })
	tooOld := c.names(Member.tooOld)
	switch {
	case c.Origin != "":
		return fmt.Sprintf("%s replicates from %s, so it cannot start a check and only takes part in those of that source: start one there", c.Name, c.Origin)
	case len(c.Members) == 1:
		return singleInstance
	case len(inTouch) == 0:
		return "no replica is reachable; status.members has the cause for each"
	case c.primary().tooOld() || len(tooOld) == len(inTouch):
		return unsupported(tooOld)
	}
	return ""
}

// obstacle names the work that goes before a check; empty when there is none.
func (s *situation) obstacle() string {
	if names := s.names(resyncing); len(names) > 0 {
		return "waiting for the full resync of " + strings.Join(names, ", ")
	}
	if name := s.underRepair(); name != "" && s.member(name).Status != nil {
		return "waiting for the repair of " + name // it would ignore its order after another check
	}
	if movesSlots(s.primary().Status) {
		return "waiting for a move of slots to end"
	}
	if len(s.names(Member.comparable)) < 2 {
		return "waiting for a replica to connect to the primary"
	}
	return ""
}

func resyncing(m Member) bool {
	return m.Status != nil && m.Status.Upstream != nil && m.Status.Upstream.State == instance.LinkSyncing
}

func movesSlots(primary *instance.Status) bool {
	shard := primary.Shard
	if shard == nil {
		return false
	}
	if t := shard.Transfer; t != nil && t.State != instance.TransferDone && t.State != instance.TransferFailed {
		return true
	}
	ledger, err := slots.ParseLedger(shard.Ledger)
	return shard.StrayKeys > 0 || (err == nil && ledger.Last.Step == slots.Arriving)
}

// dueAt is when the next check that nobody has asked for is to start. ever is false when none is.
func (s *situation) dueAt() (at time.Time, ever bool) {
	switch {
	case s.nextRepair() != nil:
		return time.Time{}, false
	case s.needsAnotherCheck():
		at = s.now
	case s.Spec.ConsistencyChecks.Disabled:
		return time.Time{}, false
	case s.Image == "" || len(s.names(Member.comparable)) < len(s.Members):
		at = later(s.nextSlot(), s.newestStart().Add(patience))
	case s.state.Retry != nil:
		at = s.now
	case s.state.Last == nil || s.state.Last.Image != s.Image || len(s.withResult(v1alpha1.ResultNotCompared)) > 0:
		at = s.warmedUpAt()
	default:
		at = later(s.nextSlot(), s.warmedUpAt())
	}
	if retry := s.state.Retry; retry != nil {
		at = later(at, retry.At.Time)
	}
	return at, true
}

// needsAnotherCheck reports whether a check could settle an open question now.
func (s *situation) needsAnotherCheck() bool {
	return s.disputeNeedsCheck() || slices.ContainsFunc(s.Members, s.needsFollowUp)
}

// needsFollowUp reports whether an instance has differed, and another check could settle what becomes of it.
func (s *situation) needsFollowUp(m Member) bool {
	last := s.state.Last
	if !m.comparable() {
		return false
	}
	switch result := recorded(last, m.Name).Result; {
	case result == v1alpha1.ResultUnconfirmed:
		return true
	case result != v1alpha1.ResultDifferent && !s.state.Excludes(m.InstanceID):
		return false
	}
	return last == nil || last.Epoch != s.Status.Epoch || !m.stillDiffers(last.ID)
}

// nextSlot is the cluster's first time after the last check. The times are one interval apart, and each cluster has
// its own, so that the checks of a fleet are spread.
func (s *situation) nextSlot() time.Time {
	after := s.CreationTimestamp.Time
	if s.state.Last != nil {
		after = s.state.Last.EndedAt.Time
	}
	every := s.Spec.ConsistencyChecks.Every()
	offset := s.share(every).Truncate(time.Second)
	return after.Add(-offset).Truncate(every).Add(every + offset)
}

// warmedUpAt is 5 to 10 minutes after the newest start, and less with an interval below a day.
func (s *situation) warmedUpAt() time.Time {
	pause := min(longestWarmUp, s.Spec.ConsistencyChecks.Every()/(24*time.Hour/longestWarmUp))
	return s.newestStart().Add(pause + s.share(pause))
}

// newestStart leaves out those that do not serve: one that crashes again and again must not put the checks off for ever.
func (c Cluster) newestStart() (at time.Time) {
	for _, m := range c.Members {
		if m.Serving {
			at = later(at, m.HeardSince)
		}
	}
	return at
}

// share is the cluster's own part of a duration, from 0 to less than the whole.
func (c Cluster) share(whole time.Duration) time.Duration {
	const parts = 86399 // FNV spreads similar names badly over a power of two
	return whole / parts * time.Duration(hash(c.Namespace, c.Name)%parts)
}

// backOff puts the next check off. givenUp is empty if this one has compared something.
func (s *situation) backOff(id, givenUp string) {
	failures := int32(1)
	if s.state.Retry != nil {
		failures += s.state.Retry.Failures
	}
	pause := min(firstRetry<<min(failures-1, 20), s.Spec.ConsistencyChecks.Every()/4)
	s.state.Retry = &v1alpha1.CheckRetry{Check: id, Failures: failures, At: stamp(s.now.Add(pause)), GivenUp: givenUp}
}

func hash(words ...string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(strings.Join(words, "/"))) // never fails
	return h.Sum64()
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
