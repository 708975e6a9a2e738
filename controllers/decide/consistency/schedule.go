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
	// maxWarmUp is how long a check waits after the start of a server or of the operator, before a jitter of up to the
	// same length. A new server is busy with reconnecting clients and snapshots, and a new operator would find a whole fleet due.
	maxWarmUp = 5 * time.Minute
	// maxPostponement is how long a scheduled check waits for an update to end, or for an instance to come back.
	maxPostponement = time.Hour
	// firstRetry is the pause after a check that was given up or inconclusive. The pause doubles, up to a quarter of the interval.
	firstRetry = 10 * time.Second
)

// beginCheck starts a check if a user has requested a check or the schedule calls for one, and nothing blocks the start.
func (s *situation) beginCheck() {
	if s.state.Running != nil {
		return
	}
	asked := s.requestIs(v1alpha1.RequestWaiting, v1alpha1.RequestChecking)
	if why := s.whyImpossible(); why != "" {
		if asked {
			s.setRequestPhase(v1alpha1.RequestFailed, why)
		}
		return
	}
	if what := s.obstacle(); what != "" {
		if asked {
			s.setRequestPhase(v1alpha1.RequestWaiting, what)
		}
		return
	}
	if asked {
		s.setRequestPhase(v1alpha1.RequestChecking, "")
	} else if at, scheduled := s.dueAt(); !scheduled || !s.isDue(at) {
		return
	}
	id := hash(string(s.UID), s.ResourceVersion, s.now.UTC().Format(time.RFC3339Nano))
	s.state.Running = &v1alpha1.RunningCheck{ID: fmt.Sprintf("%016x", id), Epoch: s.Status.Epoch, StartedAt: apiTime(s.now)}
	s.sendStart()
}

// whyImpossible says why a requested check is refused instead of queued; empty when a check can start, now or later.
func (c Cluster) whyImpossible() string {
	reachable := c.names(func(m Member) bool { return m.Name != c.Status.Primary && m.Status != nil })
	switch {
	case c.Origin != "":
		return fmt.Sprintf("%s replicates from %s, so it cannot start a check of consistency: "+
			"if that source is a Lockstep cluster, run kubectl lockstep verify on the source, which checks both", c.Name, c.Origin)
	case len(c.Members) == 1:
		return singleInstance
	case len(reachable) == 0:
		return "no replica is reachable; status.members has the cause for each"
	}
	return ""
}

// obstacle says what a check has to wait for; empty when a check can start now.
func (s *situation) obstacle() string {
	if names := s.names(resyncing); len(names) > 0 {
		return "waiting for the full resync of " + strings.Join(names, ", ")
	}
	if name := s.underRepair(); name != "" && s.member(name).Status != nil {
		return "waiting for the repair of " + name // after another check, the replica would ignore the repair order
	}
	if movesSlots(s.primary().Status) {
		return "waiting for a move of slots to end"
	}
	if len(s.names(Member.comparable)) < 2 {
		return "waiting for a replica to connect to the primary"
	}
	return ""
}

// resyncing reports whether an instance is in a full resync.
func resyncing(m Member) bool {
	return m.Status != nil && m.Status.Upstream != nil && m.Status.Upstream.State == instance.LinkSyncing
}

// movesSlots reports whether a shard's primary is sending or receiving hash slots, or is deleting the keys of slots that have left
// (StrayKeys). The ledger is the shard's own record of its slots, and of how far the last move is.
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

// dueAt returns when the next automatic check is to start. scheduled is false when no automatic check is planned.
func (s *situation) dueAt() (at time.Time, scheduled bool) {
	switch {
	case s.nextRepair() != nil:
		return time.Time{}, false // the repair comes first
	case s.needsAnotherCheck():
		at = s.now
	case s.Spec.ConsistencyChecks.Disabled:
		return time.Time{}, false
	case s.Image == "" || len(s.names(Member.comparable)) < len(s.Members):
		// A rolling update is under way, or an instance is away.
		at = later(s.nextRegularTime(), s.newestStart().Add(maxPostponement))
	case s.state.Retry != nil:
		at = s.now
	case s.state.Last == nil || s.state.Last.Image != s.Image || len(s.withResult(v1alpha1.ResultNotCompared)) > 0:
		// The cluster, the image or an instance is new, so the check does not wait for the regular time.
		at = s.warmedUpAt()
	default:
		at = later(s.nextRegularTime(), s.warmedUpAt())
	}
	if retry := s.state.Retry; retry != nil {
		at = later(at, retry.At.Time)
	}
	return at, true
}

// needsAnotherCheck reports whether a check could now advance a dispute, confirm a difference or justify a repair.
func (s *situation) needsAnotherCheck() bool {
	return s.disputeNeedsCheck() || slices.ContainsFunc(s.Members, s.needsFollowUp)
}

// needsFollowUp reports whether an instance has differed, and another check could confirm the difference or justify the repair. A
// repair needs a result from the current epoch that the instance still remembers.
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

// nextRegularTime returns the first scheduled time after the last check. The scheduled times are one interval apart, and each
// cluster has its own offset, so that the checks of a fleet are spread over the interval.
func (s *situation) nextRegularTime() time.Time {
	after := s.CreationTimestamp.Time
	if s.state.Last != nil {
		after = s.state.Last.EndedAt.Time
	}
	every := s.Spec.ConsistencyChecks.Every()
	offset := s.jitter(every).Truncate(time.Second)
	return after.Add(-offset).Truncate(every).Add(every + offset)
}

// warmedUpAt returns when the servers have run for long enough to be checked: 5 to 10 minutes after the newest start, and
// proportionally less if the interval between checks is below a day.
func (s *situation) warmedUpAt() time.Time {
	pause := min(maxWarmUp, s.Spec.ConsistencyChecks.Every()/(24*time.Hour/maxWarmUp))
	return s.newestStart().Add(pause + s.jitter(pause))
}

// newestStart returns when the operator first heard the most recently started instance. Only serving instances count, because an
// instance in a crash loop must not postpone the checks forever.
func (c Cluster) newestStart() (at time.Time) {
	for _, m := range c.Members {
		if m.Serving {
			at = later(at, m.HeardSince)
		}
	}
	return at
}

// jitter returns a fraction of a duration, from 0 to less than the whole. The fraction depends only on the cluster's name, so every
// operator computes the same schedule.
func (c Cluster) jitter(whole time.Duration) time.Duration {
	const parts = 86399 // FNV spreads similar names badly over a power of two
	return whole / parts * time.Duration(hash(c.Namespace, c.Name)%parts)
}

// backOff postpones the next check after the check with this ID. givenUp says why that check was given up, and is empty if the
// check has compared some instances.
func (s *situation) backOff(id, givenUp string) {
	failures := int32(1)
	if s.state.Retry != nil {
		failures += s.state.Retry.Failures
	}
	pause := min(firstRetry<<min(failures-1, 20), s.Spec.ConsistencyChecks.Every()/4)
	s.state.Retry = &v1alpha1.CheckRetry{Check: id, Failures: failures, At: apiTime(s.now.Add(pause)), GivenUp: givenUp}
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
