package v1alpha1

// Condition types of a LockstepCluster. Ready, Reconciling and Stalled follow the
// conventions of kstatus; each of the others answers one question. Every condition
// carries the observedGeneration that it describes.
const (
	// ConditionReady: the primary accepts writes and every instance is ready and up to date.
	ConditionReady = "Ready"
	// ConditionReconciling: the cluster is on its way to what the spec asks for.
	ConditionReconciling = "Reconciling"
	// ConditionStalled: waiting will not help, and the message says what to do. A problem that may resolve on its own
	// is named immediately, but leaves the condition false, and Reconciling true, for five minutes.
	ConditionStalled = "Stalled"
	// ConditionPrimaryAvailable: a primary of the current epoch accepts writes.
	ConditionPrimaryAvailable = "PrimaryAvailable"
	// ConditionReplicationHealthy: every replica follows the primary.
	ConditionReplicationHealthy = "ReplicationHealthy"
	// ConditionQuorumSatisfied: acknowledged writes are on as many replicas as
	// spec.durability asks for.
	ConditionQuorumSatisfied = "QuorumSatisfied"
	// ConditionLossBounded: an automatic failover loses at most spec.durability.maxLoss of
	// acknowledged writes. Absent without that field, and unknown while the cluster follows a server outside.
	ConditionLossBounded = "LossBounded"
	// ConditionBacklogSufficient: the backlog covers at least spec.replication.backlog.minWindow at the current write
	// rate, and the backlog that the spec asks for fits the memory limit.
	ConditionBacklogSufficient = "BacklogSufficient"
	// ConditionFailoverInProgress: an election or a promotion is in progress.
	ConditionFailoverInProgress = "FailoverInProgress"
	// ConditionRollingUpdate: pods are being replaced, replicas first.
	ConditionRollingUpdate = "RollingUpdate"
	// ConditionDrainable: false while a pod on a cordoned node may not be evicted. Absent otherwise.
	ConditionDrainable = "Drainable"
	// ConditionAccessClosed: clients need a password.
	ConditionAccessClosed = "AccessClosed"
	// ConditionUsersReady: every instance knows the users that the spec asks for.
	ConditionUsersReady = "UsersReady"
	// ConditionStorageReady: every instance has its volume, of the size asked for.
	ConditionStorageReady = "StorageReady"
	// ConditionCertificateValid: every instance presents the right certificate to clients, and that is valid for at
	// least another week. Absent without spec.tls.
	ConditionCertificateValid = "CertificateValid"
	// ConditionCutoverReady: the cluster has the data of the server that it migrates from, and can take over its
	// writes. Absent when the cluster follows no server.
	ConditionCutoverReady = "CutoverReady"
	// ConditionConfigApplied: the spec is valid, and every instance runs with its directives and resources.
	ConditionConfigApplied = "ConfigApplied"
	// ConditionMemoryBounded: the servers keep below the memory limits of their pods. Unknown without a limit.
	ConditionMemoryBounded = "MemoryBounded"
)

// Reasons of the conditions. They are stable: scripts may match them.
const (
	// Ready
	ReasonAllInstancesReady = "AllInstancesReady"
	ReasonInstancesNotReady = "InstancesNotReady"
	ReasonNoPrimary         = "NoPrimary"
	ReasonCreating          = "Creating"
	ReasonNoRoute           = "NoRoute"

	// Reconciling, Stalled; also Growing
	ReasonUpToDate            = "UpToDate"
	ReasonScaling             = "Scaling"
	ReasonUpdating            = "Updating"
	ReasonProgressing         = "Progressing"
	ReasonNotStalled          = "NotStalled"
	ReasonPodsCanNotStart     = "PodsCanNotStart"
	ReasonPodsUnschedulable   = "PodsUnschedulable"
	ReasonFailoverRefused     = "FailoverRefused"
	ReasonObjectNotOwned      = "ObjectNotOwned"
	ReasonObjectRefused       = "ObjectRefused"
	ReasonCertificatesInvalid = "CertificatesInvalid"
	ReasonStatusRefused       = "StatusRefused"
	ReasonRequestsFail        = "RequestsFail"
	ReasonPortClosed          = "PortClosed"
	ReasonRestoreFailing      = "RestoreFailing"
	ReasonInstanceStopped     = "InstanceStopped"
	ReasonMemoryFull          = "MemoryFull"

	// Ready, Reconciling
	ReasonHibernated = "Hibernated"
	ReasonPaused     = "Paused"

	// ConfigApplied
	ReasonConfigInForce     = "ConfigInForce"
	ReasonConfigPending     = "ConfigPending"
	ReasonConfigDrift       = "ConfigDrift"
	ReasonDurabilityReduced = "DurabilityReduced"
	ReasonSpecInvalid       = "SpecInvalid"

	// MemoryBounded
	ReasonWithinLimit      = "WithinLimit"
	ReasonNoMemoryLimit    = "NoMemoryLimit"
	ReasonMaxmemoryUnknown = "MaxmemoryUnknown"
	ReasonMaxmemoryTooHigh = "MaxmemoryTooHigh"

	// PrimaryAvailable
	ReasonPrimaryTakesWrites   = "PrimaryTakesWrites"
	ReasonPrimaryBusy          = "PrimaryBusy"
	ReasonPrimaryUnreachable   = "PrimaryUnreachable"
	ReasonPrimaryRefusesWrites = "PrimaryRefusesWrites"
	ReasonElectionInProgress   = "ElectionInProgress"
	ReasonMovingIn             = "MovingIn"
	ReasonWaitingForInstances  = "WaitingForInstances"
	ReasonWaking               = "Waking"

	// Drainable
	ReasonInstanceNeeded = "InstanceNeeded"

	// ReplicationHealthy
	ReasonAllReplicasConnected  = "AllReplicasConnected"
	ReasonReplicasShareNode     = "ReplicasShareNode"
	ReasonReplicasShareZone     = "ReplicasShareZone"
	ReasonLinkTooSlow           = "LinkTooSlow"
	ReasonWritersHeldBack       = "WritersHeldBack"
	ReasonReplicasLag           = "ReplicasLag"
	ReasonReplicasStale         = "ReplicasStale"
	ReasonReplicaDisconnected   = "ReplicaDisconnected"
	ReasonReplicaResyncing      = "ReplicaResynchronising"
	ReasonReplicaOutsideWindow  = "ReplicaOutsideWindow"
	ReasonReplicaDiverged       = "ReplicaDiverged"
	ReasonReplicationNotStarted = "ReplicationNotStarted"
	ReasonNoReplicas            = "NoReplicas"

	// QuorumSatisfied; also NoPrimary
	ReasonWritesHeld        = "WritesHeld"
	ReasonQuorumNotAsked    = "QuorumNotAsked"
	ReasonPrimaryAlone      = "PrimaryAlone"
	ReasonQuorumBegins      = "QuorumBegins"
	ReasonTooFewReplicas    = "TooFewReplicas"
	ReasonQuorumUnsupported = "QuorumUnsupported"

	// LossBounded; also WritesHeld
	ReasonLossWithinBound   = "LossWithinBound"
	ReasonLossBoundBegins   = "LossBoundBegins"
	ReasonLossBoundInactive = "LossBoundInactive"

	// BacklogSufficient
	ReasonWindowSufficient = "WindowSufficient"
	ReasonWindowTooShort   = "WindowTooShort"
	ReasonWindowUnknown    = "WindowUnknown"
	ReasonReplicaNearEnd   = "ReplicaNearEnd"
	ReasonBacklogTooLarge  = "BacklogTooLarge"

	// FailoverInProgress
	ReasonNoFailover        = "NoFailover"
	ReasonElecting          = "Electing"
	ReasonPromoting         = "Promoting"
	ReasonSwitchingOver     = "SwitchingOver"
	ReasonSwitchoverWaiting = "SwitchoverWaiting"
	ReasonFailoverDisabled  = "AutomaticFailoverDisabled"
	ReasonNoMajority        = "NoMajority"
	ReasonNoCandidate       = "NoCandidate"
	ReasonWouldLoseWrites   = "WouldLoseWrites"

	// RollingUpdate
	ReasonNoUpdate      = "NoUpdate"
	ReasonReplacingPods = "ReplacingPods"
	ReasonUpdateWaiting = "WaitingForReplica"
	ReasonUpdateLater   = "WaitingForOtherCluster"
	ReasonUpgradeFails  = "UpgradeFails" // as long as it stands, the operator updates no other cluster to its version

	// CertificateValid
	ReasonCertificateShown   = "CertificateShown"
	ReasonCertificateSpreads = "CertificateSpreads"
	ReasonCertificateEnds    = "CertificateEnds"
	ReasonCertificateUnknown = "CertificateUnknown"

	// CutoverReady
	ReasonInStep            = "InStep"
	ReasonCopying           = "Copying"
	ReasonBehind            = "Behind"
	ReasonNotLinked         = "NotLinked"
	ReasonWritersGoOn       = "WritersCannotBeStopped"
	ReasonSettingsDiffer    = "SettingsDiffer"
	ReasonWouldRefuseWrites = "WouldRefuseWrites"
	ReasonHoldsData         = "VolumesHoldData"
	ReasonCredentialMissing = "CredentialMissing"

	// Stalled, and each condition that the operator does not check for that reason
	ReasonInstancesTooOld = "InstancesTooOld"

	// AccessClosed
	ReasonPasswordRequired = "PasswordRequired"
	ReasonOpen             = "Open"
	ReasonAccessUnknown    = "AccessUnknown"

	// UsersReady
	ReasonUsersKnown      = "UsersKnown"
	ReasonUserWrong       = "UserWrong"
	ReasonPasswordMissing = "PasswordMissing"

	// UsersReady, Ready, Reconciling
	ReasonUsersPending = "UsersPending"

	// StorageReady
	ReasonVolumesBound        = "VolumesBound"
	ReasonVolumesPending      = "VolumesPending"
	ReasonVolumesDeleted      = "VolumesDeleted"
	ReasonVolumesSlow         = "VolumesSlow"
	ReasonVolumesHung         = "VolumesHung"
	ReasonVolumesShutDown     = "VolumesShutDown"
	ReasonVolumesFailing      = "VolumesFailing"
	ReasonVolumesTooSmall     = "VolumesTooSmall"
	ReasonVolumesCannotGrow   = "VolumesCannotGrow"
	ReasonStorageClassMissing = "StorageClassMissing"
	ReasonEphemeralStorage    = "EphemeralStorage"
)
