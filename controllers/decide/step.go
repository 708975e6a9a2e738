package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// StepKind names what is to be done about the primary.
type StepKind string

const (
	StepNone     StepKind = "None"     // the primary acts
	StepWait     StepKind = "Wait"     // nothing can be done now; Why says what it waits for
	StepConfirm  StepKind = "Confirm"  // ask the suspect and the replicas once more
	StepElect    StepKind = "Elect"    // store the next epoch, without a primary
	StepFence    StepKind = "Fence"    // tell instances of the epoch
	StepAttest   StepKind = "Attest"   // store the proof that the old primary has ended
	StepRestore  StepKind = "Restore"  // store that the Target is to restore the cluster's archive
	StepCommit   StepKind = "Commit"   // store the new primary
	StepPromote  StepKind = "Promote"  // tell it, and point the services at it
	StepComplete StepKind = "Complete" // store the history that it has begun, and report
	StepHandover StepKind = "Handover" // ask the primary to hand over to the target
	StepCutover  StepKind = "Cutover"  // ask the primary to leave the origin
)

// Why names the reason to do nothing, or to wait.
type Why string

const (
	WhyActing       Why = "Acting"       // the primary is in touch and has its role
	WhyBusy         Why = "Busy"         // one command occupies it; not yet for too long
	WhyListening    Why = "Listening"    // it is silent, not yet for too long
	WhyVetoed       Why = "Vetoed"       // a replica still hears it
	WhyDisabled     Why = "Disabled"     // spec.failover.automatic is false
	WhyNoMajority   Why = "NoMajority"   // too few can be fenced to end the old primary's lease
	WhyNoCandidate  Why = "NoCandidate"  // no instance is eligible
	WhyRestart      Why = "Restart"      // instances that may hold more data are still starting
	WhyLeaseRunning Why = "LeaseRunning" // the old primary may take writes for a moment longer
	WhyHeldMore     Why = "HeldMore"     // an instance that has not answered had more data than the best candidate
	WhyTargetBusy   Why = "TargetBusy"   // the target of a planned move has not answered yet
	WhyBootstrap    Why = "Bootstrap"    // not every instance has been heard
	WhyDiverged     Why = "Diverged"     // instances hold contradicting data
	WhyWouldLose    Why = "WouldLose"    // acknowledged writes could be lost
	WhyHibernated   Why = "Hibernated"   // the cluster is hibernated, or its last primary is not back yet
	WhyRestoring    Why = "Restoring"    // data is lost, and an instance restores the archive
	WhyArchiver     Why = "Archiver"     // the archive may have more than the best candidate, and its archiver has yet to report
	WhyHoldsData    Why = "HoldsData"    // moving in would overwrite data
	WhyTooOld       Why = "TooOld"       // a server is older than 0.8.0
)

// Step is the next step of the protocol, with what is needed to take it.
type Step struct {
	Kind StepKind
	Why  Why
	// Message is for people; empty when Why says it all. Conditions show it, so it
	// must not hold a number that keeps growing: each change would be a status
	// write.
	Message string
	Until   time.Time // when to look again if nothing happens before; zero: no need

	Epoch  uint64                  // of Elect, Fence, Commit, Promote, Complete, Handover
	Reason v1alpha1.FailoverReason // of Elect and Handover
	Since  time.Time               // of Elect: when the primary became suspect
	Target string                  // of Elect and Handover: the preferred instance; of Wait for a lease: the next primary
	Names  []string                // of Fence and Confirm: the instances to ask; of Wait for WhyDiverged: two whose data contradicts
	Choice *Choice                 // of Commit; of Restore: what the archive has to be ahead of, if only the restore can tell
	Proof  Ended                   // of Attest
	Mode   instance.CutoverMode    // of Cutover

	// OnlyCatchUp is of Handover: the primary keeps its role, and only throttles its writers until the Target has caught up.
	OnlyCatchUp bool

	// Of Restore: see v1alpha1.RecoveryStatus.
	StaleOffset *int64
	SetsAside   bool

	reason waitReason // becomes Message before the step leaves the package; nil when Why says it all
}

// Choice is the candidate that won, with what must still be true of it when it is
// promoted.
type Choice struct {
	Name       string
	InstanceID string
	BootID     string
	History    string // the replication ID that it takes over
	Offset     int64  // where it takes over
	Standing   Standing
	Proof      Ended    // that the old primary has ended; empty when its lease was waited out
	Voters     []string // nil: they stay as they are
	// ByConsent says that the choice may lack acknowledged writes, by the consent of a person or of mode Auto.
	ByConsent bool
}

// Acts reports whether the step does anything.
func (s Step) Acts() bool { return s.Kind != StepNone && s.Kind != StepWait }

// Plans reports whether the step begins a planned change of primary. Until then the primary
// takes writes.
func (s Step) Plans() bool { return s.Kind == StepHandover || s.Kind == StepCutover }

// Replaces reports whether the step belongs to the replacement of a primary that clients
// may be waiting for.
func (s Step) Replaces(c *v1alpha1.LockstepCluster) bool {
	switch s.Kind {
	case StepNone, StepComplete, StepHandover, StepCutover:
		return false
	}
	if s.Why == WhyHibernated || s.Why == WhyRestoring {
		return false
	}
	f := c.Status.Failover
	return c.Status.Primary != "" || f != nil && f.From != ""
}
