// Package oracle says what a cluster owes in a given state of its world: G17 of docs/internals/guarantees.md, as code.
// The simulation and the judge on real parts both ask it.
//
// The oracle is written from the manual, imports nothing of the product, and changes only together with the manual. A state in which
// the product and the oracle disagree is a fault of one of them.
package oracle

import "time"

// State is the truth about a cluster, which no operator knows in full.
type State struct {
	Lease time.Duration
	// MinSync is how many replicas a write needs; 0 in plain Async. With a MaxLoss of 0, that is mode Quorum.
	MinSync int
	MaxLoss time.Duration
	// Adapts says that the mode is Auto. MinSync is then how many replicas hold each write now, and 0 if the primary is alone.
	Adapts bool

	// Instances are the voters. The first one is the last primary.
	Instances []Instance
	// Leads says that the last primary's process still has its role.
	Leads bool
	// Moves says that somebody has asked for another primary, and Evicted that the last primary's pod was deleted for that.
	Moves, Evicted bool
	// HandOn is the pods' grace period if the data ends with them, and 0 with volumes. An evicted primary then blocks writes for
	// up to that long, and what it has not handed on is lost.
	HandOn time.Duration
	// PodStart is how long Kubernetes takes to replace a pod and to start its server, and the server to load its data.
	PodStart time.Duration
}

// Instance is the state of one instance. Data is measured in time: an instance has every write that was made until a moment.
type Instance struct {
	Name    string
	Process Process
	Disk    Disk
	CutFrom []string // the instances that it cannot reach, although the operator reaches both
	// Has is the moment of the newest write in the instance's memory, or on its volume if it does not run. Synced is the same for
	// what a new mount would leave. Both are NoData for an empty instance.
	Has, Synced time.Duration
	// Forgot is when the operator could first know that the instance may have lost writes that it had acknowledged; 0 if that
	// has never happened. A replica forgets when it is killed and loses its pod, or has no AOF. The primary forgets only with its node's power or its volume.
	Forgot time.Duration
	// CatchUp is how long the instance needs to get all writes of the last primary, by a slow link or a full resync.
	CatchUp time.Duration
}

// NoData is the value of Instance.Has for an empty instance.
const NoData time.Duration = -1

// Process is the state of an instance's server.
type Process int

// The states of a process.
const (
	Runs     Process = iota // and the operator reaches it
	Restarts                // it has exited, and Kubernetes can start it
	Exited                  // and cannot start: it crashes at every start, or its pod has no node
	Silent                  // it is frozen, or its node is off or cut off; nobody can tell which
)

// Disk is the state of an instance's disk.
type Disk int

// The states of a disk.
const (
	Works      Disk = iota
	Hangs           // or fails
	NeedsMount      // its file system has shut down, and works again after a new mount
)

// Verdict is what a cluster has to do.
type Verdict string

// The verdicts.
const (
	Serve Verdict = "serve" // accept writes within a bound, with nobody's help
	Ask   Verdict = "ask"   // say what it waits for, and name the way out that loses least
	Down  Verdict = "down"  // say so, and serve once the faults end
)

// Obstacle is the first condition of Serve that does not hold.
type Obstacle string

// The obstacles, in the order of the manual.
const (
	TooFew        Obstacle = "too-few"        // too few usable instances reach each other
	SecondPrimary Obstacle = "second-primary" // the old primary may still accept writes
	TooMuchLoss   Obstacle = "loss"           // a successor may lack more than the durability allows
	Owed          Obstacle = "owed"           // an instance that cannot lead has writes that G9, G10 or G17 keeps
)

// Duty is what a cluster owes.
type Duty struct {
	Verdict  Verdict
	Obstacle Obstacle      // of Ask
	Within   time.Duration // of Serve: the longest time without an acknowledged write
}
