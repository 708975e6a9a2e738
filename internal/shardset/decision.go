package shardset

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// Decision is what to do now. If Changed, the caller first stores State by compare-and-swap, does nothing
// else if that fails, and decides again soon if not. The rest may be done in any order, late, twice or never.
type Decision struct {
	State   State
	Changed bool

	Create []string // clusters to create, with instance.FloorUnassigned
	Delete []string // clusters to release from their finalizer and delete
	// Discard are those of Delete that are known to be empty. Their volume claims go with them, whatever the spec says.
	Discard []string
	Update  string // the cluster that gets the template now
	// Expect asks the target of the next move to grow first; zero when none has to.
	Expect Expectation
	Pins   []Pin
	Orders []Order

	// Why and Message say what the set is doing or waiting for.
	Why     Why
	Message string
	// NeedsPlan: slots are missing, and the archives may have them. The caller finds out, and sets Spec.Archived.
	NeedsPlan bool
	// Wake is when to decide again if nothing is observed before; zero: no need.
	Wake time.Time
}

// Expectation is how much memory the data of a shard will take once it has its share of the slots.
type Expectation struct {
	Shard string
	Bytes int64
}

// Pin stores a cluster's floor, by compare-and-swap, and only if its status still has this Epoch and the floor Was.
// Floor may be instance.FloorUnassigned.
type Pin struct {
	Shard      string
	Epoch      uint64
	Was, Floor slots.Position
}

// Order is for the primary of a shard. A refusal needs no handling: the next status shows where things are.
type Order struct {
	Shard string
	instance.SlotOrder
}

// Why names the state of a set. It serves as the reason of a condition.
type Why string

// The states.
const (
	WhyBalanced    Why = "Balanced"    // the wanted shards have even shares, and there are no others
	WhyWaiting     Why = "Waiting"     // for a shard
	WhyAssigning   Why = "Assigning"   // ledgers are written for the first time, or repaired
	WhyMoving      Why = "Moving"      // a move is open
	WhyRetrying    Why = "Retrying"    // the last move was undone
	WhyRedirecting Why = "Redirecting" // the shares are even, and an emptied shard has yet to go
	WhyUpdating    Why = "Updating"    // a shard lacks the template
	WhyPaused      Why = "Paused"      // there is something to do, and Spec.Paused

	WhyMoveFailing  Why = "MoveFailing"     // several moves in a row were undone
	WhyDoesNotFit   Why = "DoesNotFit"      // a target lacks memory or disk space
	WhyCannotAdopt  Why = "CannotAdopt"     // the cluster cannot be a shard as it is
	WhySlotsMissing Why = "SlotsMissing"    // after a restore of the set or of etcd, no known shard has some slots
	WhyHoldsData    Why = "VolumesHoldData" // a shard has, or would find, keys that the set may neither serve nor delete
	WhyNameTaken    Why = "ObjectNotOwned"  // somebody else's cluster has the name of a shard
)

// Stalled reports whether a person has to act.
func (w Why) Stalled() bool {
	return slices.Contains([]Why{WhyMoveFailing, WhyDoesNotFit, WhyCannotAdopt, WhySlotsMissing, WhyHoldsData, WhyNameTaken}, w)
}
