package controllers

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Deprecated: these types have moved to package decide.
type (
	Ballot           = decide.Ballot
	Bootstrap        = decide.Bootstrap
	BootstrapOutcome = decide.BootstrapOutcome
	Candidate        = decide.Candidate
	Choice           = decide.Choice
	ClaimState       = decide.ClaimState
	Decision         = decide.Decision
	DeletionReason   = decide.DeletionReason
	Ended            = decide.Ended
	FailedHandover   = decide.FailedHandover
	FollowOrder      = decide.FollowOrder
	LeaseAssignment  = decide.LeaseAssignment
	Lineage          = decide.Lineage
	LinkDown         = decide.LinkDown
	Member           = decide.Member
	Observation      = decide.Observation
	OldPrimary       = decide.OldPrimary
	PlannedMove      = decide.PlannedMove
	Pod              = decide.Pod
	PodDeletion      = decide.PodDeletion
	PodState         = decide.PodState
	Revocation       = decide.Revocation
	Self             = decide.Self
	Standing         = decide.Standing
	Step             = decide.Step
	StepKind         = decide.StepKind
	Terms            = decide.Terms
	View             = decide.View
	Why              = decide.Why
)

// Deprecated: these constants have moved to package decide.
const (
	BootstrapData     = decide.BootstrapData
	BootstrapDiverged = decide.BootstrapDiverged
	BootstrapEmpty    = decide.BootstrapEmpty
	BootstrapWaiting  = decide.BootstrapWaiting
	ClaimBound        = decide.ClaimBound
	ClaimEphemeral    = decide.ClaimEphemeral
	ClaimLost         = decide.ClaimLost
	ClaimMissing      = decide.ClaimMissing
	ClaimUnbound      = decide.ClaimUnbound
	ClaimUnknown      = decide.ClaimUnknown
	DeleteEnded       = decide.DeleteEnded
	DeleteOutdated    = decide.DeleteOutdated
	DeleteSurplus     = decide.DeleteSurplus
	EndedContainer    = decide.EndedContainer
	EndedKernel       = decide.EndedKernel
	EndedNewBoot      = decide.EndedNewBoot
	EndedUnknown      = decide.EndedUnknown
	PodEnded          = decide.PodEnded
	PodMissing        = decide.PodMissing
	PodPending        = decide.PodPending
	PodRunning        = decide.PodRunning
	PodUnknown        = decide.PodUnknown
	StandingBefore    = decide.StandingBefore
	StandingBusy      = decide.StandingBusy
	StandingDiverged  = decide.StandingDiverged
	StandingNewest    = decide.StandingNewest
	StandingNoOffset  = decide.StandingNoOffset
	StandingNotChosen = decide.StandingNotChosen
	StandingSame      = decide.StandingSame
	StandingUnfenced  = decide.StandingUnfenced
	StandingUnheard   = decide.StandingUnheard
	StandingUnrelated = decide.StandingUnrelated
	StepCommit        = decide.StepCommit
	StepComplete      = decide.StepComplete
	StepConfirm       = decide.StepConfirm
	StepElect         = decide.StepElect
	StepFence         = decide.StepFence
	StepHandover      = decide.StepHandover
	StepNone          = decide.StepNone
	StepPromote       = decide.StepPromote
	StepWait          = decide.StepWait
	WhyActing         = decide.WhyActing
	WhyBootstrap      = decide.WhyBootstrap
	WhyBusy           = decide.WhyBusy
	WhyDisabled       = decide.WhyDisabled
	WhyDiverged       = decide.WhyDiverged
	WhyLeaseRunning   = decide.WhyLeaseRunning
	WhyListening      = decide.WhyListening
	WhyNoCandidate    = decide.WhyNoCandidate
	WhyNoMajority     = decide.WhyNoMajority
	WhyRestart        = decide.WhyRestart
	WhyVetoed         = decide.WhyVetoed
)

// Deprecated: use decide.Decide.
func Decide(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	return decide.Decide(c, obs, now)
}

// Deprecated: use decide.Elected.
func Elected(c *v1alpha1.LockstepCluster, step decide.Step, obs decide.Observation, now time.Time) *v1alpha1.LockstepCluster {
	return decide.Elected(c, step, obs, now)
}

// Deprecated: use decide.Committed.
func Committed(c *v1alpha1.LockstepCluster, step decide.Step, obs decide.Observation, fenced, now time.Time) *v1alpha1.LockstepCluster {
	return decide.Committed(c, step, obs, fenced, now)
}

// Deprecated: use decide.Completed.
func Completed(c *v1alpha1.LockstepCluster, obs decide.Observation, promoted, routed, now time.Time) *v1alpha1.LockstepCluster {
	return decide.Completed(c, obs, promoted, routed, now)
}
