package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// What follows from the verdict on an instance's disk. An instance takes no role before it has stored the epoch, so a
// disk that hangs would hold up whatever chooses that instance. Its memory still counts as evidence of who has which write.

// epochPatience is how long a committed primary may take to store the epoch, once an equal instance has done so. A
// disk counts as hung only after five seconds, and clients would wait for that.
const epochPatience = time.Second

// cannotStore reports whether an instance has an epoch to write to a disk that fails or hangs.
func cannotStore(s *instance.Status) bool {
	return s.DiskError != "" && s.DiskVerdict() != instance.DiskSlow && s.ObeyedEpoch > s.Epoch
}

// diskIsDown reports whether an instance could not even store an epoch. A full disk still can.
func diskIsDown(s *instance.Status) bool {
	return s != nil && (s.DiskVerdict() == instance.DiskHung || s.DiskIsShutDown())
}

// diskHoldsUp reports whether an instance's disk is a reason to choose another instance with the same writes. The target
// of a planned move needs a stronger reason, or the same move would be due again at once.
func (b Ballot) diskHoldsUp(m Member) bool {
	s := m.View.Status
	missedAnElection := s.Epoch+1 < b.Epoch
	if m.Name == b.Target {
		return diskIsDown(s)
	}
	storing := s.ObeyedEpoch > s.Epoch
	switch s.DiskVerdict() {
	case instance.DiskHung, instance.DiskFailed:
		return true
	case instance.DiskSlow:
		return storing
	case instance.DiskWorking:
	}
	return storing && missedAnElection
}

// standsIn reports whether nothing is lost if one candidate leads in the place of another. Heartbeats do not count.
func (b Ballot) standsIn(c Candidate, m Member, other Candidate, otherMember Member) bool {
	if !c.Standing.Eligible() {
		return false
	}
	sameData := c.Standing.rank() == other.Standing.rank() && !changesServedData(b.checks, m)
	return sameData && c.Offset >= *otherMember.View.Status.LastWriteOffset()
}

// withBetterDisk returns the best candidate that stands in for best, if the disk of best would hold it up; otherwise best.
// all has the candidates of members, in the same order.
func (b Ballot) withBetterDisk(best Candidate, bestMember Member, all []Candidate, members []Member) Candidate {
	if !b.diskHoldsUp(bestMember) {
		return best
	}
	chosen, chosenMember := best, Member{}
	for i, c := range all {
		m := members[i]
		if !b.standsIn(c, m, best, bestMember) || b.diskHoldsUp(m) {
			continue
		}
		if chosenMember.Name == "" || b.compare(c, m, chosen, chosenMember) > 0 {
			chosen, chosenMember = c, m
		}
	}
	return chosen
}

// storesTooLate reports whether the committed primary has yet to store its epoch, while an instance that stands in for
// it has done so. That is a reason for one more election, and no further one: all disks may be slow.
func (el election) storesTooLate(st *instance.Status) bool {
	f := el.status.Failover
	if f == nil || f.Steps.CommittedMillis == nil || st.Epoch >= el.epoch || !Obeys(st, el.epoch) {
		return false
	}
	committedAt := f.StartedAt.Add(time.Duration(*f.Steps.CommittedMillis) * time.Millisecond)
	// A person's choice waits for the verdict. So does a planned move that would only lead back.
	insisted := !el.facts.automatic() || f.Reason == v1alpha1.FailoverSwitchover || f.Reason == v1alpha1.FailoverStorageFailed
	if insisted || el.now.Sub(committedAt) < epochPatience {
		return false
	}
	b := el.ballot(el.epoch, el.status.Primary, "")
	chosen := b.assess(el.primary, true)
	return chosen.Standing.Eligible() && slices.ContainsFunc(el.obs.Members, func(m Member) bool {
		leadsBack := f.Target != "" && m.Name == f.From
		return !leadsBack && b.standsIn(b.assess(m, true), m, chosen, el.primary) && fencedAt(m, el.epoch) && !b.diskHoldsUp(m)
	})
}
