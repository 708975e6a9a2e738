package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// The floor of a shard is the last record of its ledger on which its set has relied: another shard may have
// deleted keys because of it. An instance without that record lacks whole slots, not only the last writes. Promoting
// it is safe, since it serves nothing until the set has rewritten its ledger, but it is the last resort.

// unfitForFloor returns the standing of an instance that a floor rules out; empty if it does not.
func unfitForFloor(st *instance.Status, floor int64) Standing {
	switch {
	case floor == 0:
		return ""
	case st.Shard == nil:
		return StandingNoSlots
	case floor == instance.FloorUnassigned:
		return "" // nobody reaches it, so nobody is worth waiting for
	}
	if ledger, err := slots.ParseLedger(st.Shard.Ledger); err != nil || int64(ledger.Position()) < floor {
		return StandingBelowFloor
	}
	return ""
}

// withAnyLedger is the ballot in which nobody is below the floor.
func (b Ballot) withAnyLedger() Ballot {
	if b.SlotFloor != 0 {
		b.SlotFloor = instance.FloorUnassigned
	}
	return b
}

// floorIsLost reports whether to stop waiting for an instance that reaches the floor: all have been heard and none
// does, or a person has given up on the others. all are the standings of members.
func (el election) floorIsLost(b Ballot, all []Candidate, members []Member) bool {
	if el.facts.lossAccepted(el.facts.oldPrimary()) {
		return true
	}
	for i, m := range members {
		if absenceOf(m, b.Epoch, true, el.silence) != present {
			if !knownEmpty(m) {
				return false
			}
		} else if all[i].Standing != StandingUnrelated && unfitForFloor(m.View.Status, b.SlotFloor) != StandingBelowFloor {
			return false
		}
	}
	return true
}

func anyBelowFloor(all []Candidate) bool {
	return slices.ContainsFunc(all, func(c Candidate) bool { return c.Standing == StandingBelowFloor })
}

// floorAfter is status.slotFloor once a primary is chosen. A position orders the ledgers of one history only. Other
// data, such as a restored archive, may reach the floor and still claim slots that are another shard's by now.
func floorAfter(c *v1alpha1.LockstepCluster, choice *Choice) int64 {
	// An adoption that looks unfinished may be long over, if etcd was restored.
	hadSlots := c.Status.SlotFloor != 0 || c.ShardSet() != "" && HadPrimary(&c.Status)
	if hadSlots && !choice.Standing.Eligible() {
		return v1alpha1.SlotFloorUnassigned
	}
	return c.Status.SlotFloor
}
