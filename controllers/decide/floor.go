package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// The floor of a shard is the last ledger record on which the shard set has relied: another shard may have deleted keys because of
// that record. An instance below the floor lacks whole slots, and not only the last writes. Promoting such an instance is safe,
// because the instance serves nothing until the set has rewritten the ledger, but the promotion is the last resort.

// unfitForFloor returns the standing of an instance that a floor rules out; empty if the instance is fit, or there is no floor.
func unfitForFloor(st *instance.Status, floor int64) Standing {
	if floor == 0 || floor == instance.FloorUnassigned {
		return "" // no instance reaches FloorUnassigned, so no instance is worth waiting for
	}
	if ledgerPosition(st) < floor {
		return StandingBelowFloor
	}
	return ""
}

// ledgerPosition returns how far an instance's ledger has come; 0 if the instance reports none.
func ledgerPosition(st *instance.Status) int64 {
	if st.Shard == nil {
		return 0
	}
	ledger, err := slots.ParseLedger(st.Shard.Ledger)
	if err != nil {
		return 0
	}
	return int64(ledger.Position())
}

// hadNoSlots reports whether the cluster is a shard that has never served, by the last status of its old primary. The missing floor
// alone does not show that: a shard serves before its first floor is stored, and a restored etcd may lack the floor.
func (ds dataSource) hadNoSlots(last *instance.Status) bool {
	return ds.cluster.AwaitsFirstSlots() && last != nil && ledgerPosition(last) == 0
}

// withAnyLedger returns the ballot without the floor, so that an instance with any ledger can win.
func (b Ballot) withAnyLedger() Ballot {
	b.SlotFloor = 0
	return b
}

// floorIsLost reports whether to stop waiting for an instance that reaches the floor: every instance has been heard and is
// below the floor, or a person has given up on the unreachable instances. all[i] is the candidate for members[i].
func (el election) floorIsLost(b Ballot, all []Candidate, members []Member) bool {
	if el.facts.lossAccepted() {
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

// anyBelowFloor reports whether the floor rules out at least one candidate.
func anyBelowFloor(all []Candidate) bool {
	return slices.ContainsFunc(all, func(c Candidate) bool { return c.Standing == StandingBelowFloor })
}

// floorAfter returns the status.slotFloor to store with the commit of a primary. Ledger positions can only be compared within one
// history. Data of another history, such as a restored archive, may reach the floor and still claim slots that belong to another
// shard by now. The floor is then reset, so that the shard serves nothing until the set assigns slots again.
func floorAfter(c *v1alpha1.LockstepCluster, choice *Choice) int64 {
	// A cluster that a set is adopting as its first shard has no floor yet. After a restore of etcd, an adoption that looks
	// unfinished may be long over, so such a cluster counts as having had slots.
	hadSlots := c.Status.SlotFloor != 0 || (c.ShardSet() != "" && HadPrimary(&c.Status))
	if hadSlots && !choice.Standing.Eligible() {
		return v1alpha1.SlotFloorUnassigned
	}
	return c.Status.SlotFloor
}
