package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// LockstepClusterStatus is what the operator has decided and what it has seen.
// Only the operator writes it.
type LockstepClusterStatus struct {
	// observedGeneration is the generation of the spec that this status describes;
	// -1 until the operator has reported.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// operator is the installation of the operator that manages the cluster, as NAMESPACE/NAME of its lock. Other
	// installations leave the cluster alone until this one has been silent for three minutes. Operator state.
	// +optional
	Operator string `json:"operator,omitempty"`

	// operatorSeenAt is when that installation last reported that it is running,
	// about once a minute.
	// +optional
	OperatorSeenAt *metav1.Time `json:"operatorSeenAt,omitempty"`

	// phase sums the conditions up in one word, for display. Every reconcile derives it, and nothing reads it back.
	// +optional
	Phase Phase `json:"phase,omitempty"`

	// epoch is the highest epoch that was decided for this cluster. It only
	// grows; 0 means that there has been no election yet. Operator state.
	// +kubebuilder:validation:Minimum=0
	// +optional
	Epoch int64 `json:"epoch,omitempty"`

	// primary is the name of the instance that was committed as the primary of the epoch; empty while an election is
	// in progress. Operator state.
	// +optional
	Primary string `json:"primary,omitempty"`

	// primaryInstanceID is the identity of the primary's data directory. An
	// instance of the same name with another ID (because its volume was lost)
	// is not the primary. Operator state.
	// +optional
	PrimaryInstanceID string `json:"primaryInstanceID,omitempty"`

	// primaryBootID is the process that was committed. When another one answers
	// from the same data directory, the committed one has ended, and with it the
	// role. Operator state.
	// +optional
	PrimaryBootID string `json:"primaryBootID,omitempty"`

	// previousReplicationID is the history that the primary has taken over, through
	// byte number previousValidThrough. An instance that has not yet learned the
	// primary's own history may take over if its data belongs to this one and ends
	// no later. Operator state.
	// +optional
	PreviousReplicationID string `json:"previousReplicationID,omitempty"`
	// previousValidThrough is where the primary took over, in bytes of the stream.
	// +optional
	PreviousValidThrough *int64 `json:"previousValidThrough,omitempty"`

	// access is who may connect to the instances. Operator state.
	// +optional
	Access AccessMode `json:"access,omitempty"`

	// voters are the names of the instances whose majority keeps the primary's
	// lease alive and revokes it. It changes by one instance at a time. The primary
	// learns of an addition before it is stored here, and of a removal after: so
	// this list is never the longer one, and a majority computed from it is never
	// too large. Operator state.
	// +listType=set
	// +kubebuilder:validation:MaxItems=9
	// +optional
	Voters []string `json:"voters,omitempty"`

	// syncReplicas is how many voters besides the primary hold each acknowledged write. An
	// election that lacks more voters than that could lose one. It is never more than the
	// primary keeps to: the primary learns of a larger number before it is stored here, of a
	// smaller one after. 0: nothing is promised. Operator state.
	// +optional
	SyncReplicas int32 `json:"syncReplicas,omitempty"`

	// syncTarget is what mode Auto has chosen for syncReplicas, by the replicas that are in reach. Absent while that
	// mode is not in force. Operator state.
	// +optional
	SyncTarget *SyncTarget `json:"syncTarget,omitempty"`

	// copies is how many instances have each write by the time that it is acknowledged.
	// +optional
	Copies int32 `json:"copies,omitempty"`

	// lossBound takes the place of syncReplicas under durability.maxLoss. It is never stronger than what
	// the primary keeps to. Absent when no bound is in force. Operator state.
	// +optional
	LossBound *LossBound `json:"lossBound,omitempty"`

	// staleBelowOffset is set while replicas lack writes that are more than 10 s old, and during a failover.
	// An instance below this offset is not promoted while the primary may be coming back. Operator state.
	// +optional
	StaleBelowOffset int64 `json:"staleBelowOffset,omitempty"`

	// evictionsBlocked is true while the cluster cannot spare any one of its instances, as when a replica lags or is
	// down. The disruption budget then allows no eviction, except of one pod that can be spared. Operator state.
	// +optional
	EvictionsBlocked bool `json:"evictionsBlocked,omitempty"`

	// spreading is the last attempt to move a replica away from a node or zone that has too many instances. It keeps the operator
	// from repeating a move that did not help. Absent once the instances are better spread. Operator state.
	// +optional
	Spreading *Spreading `json:"spreading,omitempty"`

	// leaseMillis is the longest lease that the primary can have, in milliseconds. The
	// primary learns of a longer one after it is stored here, of a shorter one before. So an
	// operator that cannot reach the primary knows how long to wait, whatever has become of the
	// spec since. Absent when an older operator has chosen the primary. Operator state.
	// +optional
	LeaseMillis int64 `json:"leaseMillis,omitempty"`

	// slotFloor is the last record of a shard's slot ledger that its set has relied on. An instance
	// that lacks it is not elected, or serves no slot. With -1 all lack it. Operator state.
	// +optional
	SlotFloor int64 `json:"slotFloor,omitempty"`

	// failover is the change of primary in progress; absent when there is none. An operator that takes over continues
	// from it. Operator state.
	// +optional
	Failover *FailoverProgress `json:"failover,omitempty"`

	// lastFailover reports the last completed change of primary.
	// +optional
	LastFailover *FailoverReport `json:"lastFailover,omitempty"`

	// replicationID is the replication ID of the primary, 40 hex digits; empty from
	// the commitment of a primary until it has begun its own history. Replicas
	// learn of the primary only after this is stored. Operator state.
	// +optional
	ReplicationID string `json:"replicationID,omitempty"`

	// ancestors are the last histories before replicationID, oldest first. Standbys tell by them
	// whether this cluster has failed over or has gone back to older data. Operator state.
	// +listType=atomic
	// +optional
	Ancestors []Ancestor `json:"ancestors,omitempty"`

	// recovery is the last restore from an archive, or the last loss of all data. Operator state
	// while its phase is Restoring.
	// +optional
	Recovery *RecoveryStatus `json:"recovery,omitempty"`

	// bootstrap is the progress of a migration; absent if the cluster has had none.
	// +optional
	Bootstrap *BootstrapStatus `json:"bootstrap,omitempty"`

	// backup describes the archive; absent without spec.backup.
	// +optional
	Backup *BackupStatus `json:"backup,omitempty"`

	// standby is absent on a cluster that has never been one.
	// +optional
	Standby *StandbyStatus `json:"standby,omitempty"`

	// consistency is what consistency checks have found; absent before the first.
	// +optional
	Consistency *ConsistencyStatus `json:"consistency,omitempty"`

	// accepted is what the operator last found valid. While the spec has a mistake, a lost
	// pod is created from this. Operator state.
	// +optional
	Accepted *AcceptedSpec `json:"accepted,omitempty"`

	// backlog is what the operator has grown the backlog to. Operator state.
	// +optional
	Backlog GrownBacklog `json:"backlog,omitzero"`

	// size is the memory and the volumes that the operator has decided on; absent while they are
	// as the spec states them. Operator state.
	// +optional
	Size SizeStatus `json:"size,omitzero"`

	// memory is how full the primary is. Refreshed sparingly, and kept while there is no primary.
	// +optional
	Memory MemoryStatus `json:"memory,omitzero"`

	// hibernated is true from the beginning of a hibernation until the last primary is back.
	// No primary is elected meanwhile. Operator state.
	// +optional
	Hibernated bool `json:"hibernated,omitempty"`

	// imageWithoutAOF is no longer set, and has no effect.
	// +optional
	ImageWithoutAOF string `json:"imageWithoutAOF,omitempty"`

	// memoryPlan is the one in force. A cluster that Lockstep 0.2 or earlier has created has none, and is Buffered. Operator state.
	// +optional
	MemoryPlan MemoryPlan `json:"memoryPlan,omitempty"`

	// instances is the number of instances that exist.
	// +optional
	Instances int32 `json:"instances"`

	// readyInstances is the number of instances that serve clients: the primary, and replicas that are loaded,
	// connected to it and not too far behind.
	// +optional
	ReadyInstances int32 `json:"readyInstances"`

	// selector selects the cluster's pods, in the form that the scale
	// sub-resource asks for.
	// +optional
	Selector string `json:"selector,omitempty"`

	// lagBytes is how many bytes the slowest replica has not yet acknowledged. Absent while it is not known. It is not
	// updated on every change.
	// +optional
	LagBytes *int64 `json:"lagBytes,omitempty"`

	// window is how long a replica may be disconnected and still resync partially from the primary's memory, at the
	// current write rate ("4m10s"; "unlimited" when nothing is being written). Absent while it is not known. It is not
	// updated on every change.
	// +optional
	Window string `json:"window,omitempty"`

	// windowBytes is how much of the replication stream the primary's memory keeps.
	// Absent while it is not known.
	// +optional
	WindowBytes *int64 `json:"windowBytes,omitempty"`

	// diskWindow is like window, with the AOF on the primary's disk, which goes further back. Absent while it is not
	// known, or when there is none.
	// +optional
	DiskWindow string `json:"diskWindow,omitempty"`

	// diskWindowBytes is how much of the replication stream the primary's disk keeps. Absent while it is not known, or
	// when there is none. It is not updated on every change.
	// +optional
	DiskWindowBytes *int64 `json:"diskWindowBytes,omitempty"`

	// version of the server that the primary runs.
	// +optional
	Version string `json:"version,omitempty"`

	// members are the instances as they were last seen, ordered by name.
	// +listType=map
	// +listMapKey=name
	// +optional
	Members []Member `json:"members,omitempty"`

	// problems has the deadlines after which problems that may resolve on their own set the condition Stalled.
	// Operator state.
	// +listType=map
	// +listMapKey=reason
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Problems []ProblemStatus `json:"problems,omitempty"`

	// conditions say what is healthy, what is not, and what to do about it.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Phase is the display word for a cluster's state.
type Phase string

const (
	PhaseCreating    Phase = "Creating"    // no primary yet
	PhaseFollowing   Phase = "Following"   // it moves in: the server that it follows takes the writes
	PhaseHealthy     Phase = "Healthy"     // Ready is true, and nothing is stalled
	PhaseDegraded    Phase = "Degraded"    // the primary takes writes, but an instance is missing, data differs, a setting is unsafe or the backup fails
	PhaseFailingOver Phase = "FailingOver" // an election or a promotion is under way
	PhaseRestoring   Phase = "Restoring"   // all volumes were lost, and the archive is being restored
	PhaseUnavailable Phase = "Unavailable" // no primary takes writes, and no election can run
	PhaseUpdating    Phase = "Updating"    // pods are being replaced, or their number changed
	PhaseStalled     Phase = "Stalled"     // a person has to act
	PhaseHibernated  Phase = "Hibernated"  // no instance has a pod, as the spec asks
	PhasePaused      Phase = "Paused"      // the primary takes writes, and the operator leaves the pods alone
	PhaseDeleting    Phase = "Deleting"
)

// Member is one instance as the operator last saw it.
type Member struct {
	// name of the instance and of its pod.
	Name string `json:"name"`
	// role that the instance itself reports; Unknown when it cannot be reached.
	Role MemberRole `json:"role"`
	// state of the instance, in one word.
	State MemberState `json:"state"`
	// node that its pod runs on.
	// +optional
	Node string `json:"node,omitempty"`
	// instanceID is the identity of its data directory, 40 hex digits.
	// +optional
	InstanceID string `json:"instanceID,omitempty"`
	// epoch is the highest epoch that the instance has stored. Absent while it
	// is not known.
	// +optional
	Epoch *int64 `json:"epoch,omitempty"`
	// replicationID is the history that its data belongs to.
	// +optional
	ReplicationID string `json:"replicationID,omitempty"`
	// offset is its replication offset in bytes. Absent while it is not known. It is not updated on every change.
	// +optional
	Offset *int64 `json:"offset,omitempty"`
	// lagBytes is how far it is behind the primary, in bytes. Absent on the primary, and while it is not known. It is
	// not updated on every change.
	// +optional
	LagBytes *int64 `json:"lagBytes,omitempty"`
	// window is how much time this instance's backlog covers, at the current write rate. Absent while it is not known.
	// It is not updated on every change.
	// +optional
	Window string `json:"window,omitempty"`
	// savedTail is the file in its data directory with writes that it had accepted as a primary and that its successor
	// did not have. Absent when there are none.
	// +optional
	SavedTail string `json:"savedTail,omitempty"`
	// setAside is data that a full resync has replaced, and that the new data may lack. It is kept for a week.
	// +optional
	SetAside *SetAsideData `json:"setAside,omitempty"`
	// message says what is wrong with the instance; absent when nothing is.
	// +optional
	Message string `json:"message,omitempty"`
}

// MemberRole is the role that an instance reports.
type MemberRole string

const (
	MemberPrimary    MemberRole = "Primary"
	MemberReplica    MemberRole = "Replica"
	MemberUnassigned MemberRole = "Unassigned"
	MemberUnknown    MemberRole = "Unknown"
)

// MemberState is the state of an instance, in one word.
type MemberState string

const (
	MemberReady       MemberState = "Ready"       // serves its role
	MemberPending     MemberState = "Pending"     // its pod does not run yet
	MemberStarting    MemberState = "Starting"    // its process runs and does not answer yet
	MemberLoading     MemberState = "Loading"     // reads its data set from disk
	MemberWaiting     MemberState = "Waiting"     // waits for a role
	MemberConnecting  MemberState = "Connecting"  // a replica that is connecting to its primary
	MemberSyncing     MemberState = "Syncing"     // a full resynchronization is under way
	MemberFenced      MemberState = "Fenced"      // knows of an epoch newer than its role
	MemberBusy        MemberState = "Busy"        // alive, but occupied by one command
	MemberUnreachable MemberState = "Unreachable" // runs, and cannot be reached
	MemberFailed      MemberState = "Failed"      // its process ends again and again
	MemberExcluded    MemberState = "Excluded"    // a replica whose data is wrong: it gets no readers, and is not promoted
	MemberTerminating MemberState = "Terminating"
	MemberStopped     MemberState = "Stopped" // has no pod, because of spec.fencedInstances or spec.hibernated
	MemberMissing     MemberState = "Missing" // has no pod
)

// FailoverPhase is how far a change of primary has come.
type FailoverPhase string

const (
	// FailoverElecting: the epoch is taken; instances are being fenced and
	// compared. No candidate is committed.
	FailoverElecting FailoverPhase = "Electing"
	// FailoverPromoting: the candidate is committed as the epoch's only primary.
	// What remains is to tell it and the others, and to point the services at it.
	FailoverPromoting FailoverPhase = "Promoting"
)

// FailoverReason says why the primary was changed.
type FailoverReason string

const (
	FailoverBootstrap          FailoverReason = "Bootstrap"          // the cluster has never had a primary
	FailoverPrimaryUnreachable FailoverReason = "PrimaryUnreachable" // neither the operator nor a replica hears it
	FailoverPrimaryTerminated  FailoverReason = "PrimaryTerminated"  // its process has ended
	FailoverPrimaryRestarted   FailoverReason = "PrimaryRestarted"   // it came back without a role
	FailoverPrimaryBusy        FailoverReason = "PrimaryBusy"        // one command occupied it for longer than busyTimeout
	FailoverPrimaryBlocked     FailoverReason = "PrimaryBlocked"     // it refused writes, and no replica could reach it
	FailoverPrimaryStopping    FailoverReason = "PrimaryStopping"    // its server was told to end, and its pod does not show why
	FailoverPodDeleted         FailoverReason = "PodDeleted"
	FailoverNodeLost           FailoverReason = "NodeLost"
	FailoverSwitchover         FailoverReason = "Switchover" // a user asked for it
	FailoverRollingUpdate      FailoverReason = "RollingUpdate"
	FailoverScaleDown          FailoverReason = "ScaleDown"
	FailoverInstanceFenced     FailoverReason = "InstanceFenced"
	FailoverNodeDrain          FailoverReason = "NodeDrain"
	FailoverNodeShared         FailoverReason = "NodeShared"    // its node had so many instances that no failover could follow that node's loss
	FailoverStorageFailed      FailoverReason = "StorageFailed" // the primary could not write its data to disk, and refused writes
	FailoverCutover            FailoverReason = "Cutover"       // the cluster has left the server whose data it moved in
	FailoverEpochConflict      FailoverReason = "EpochConflict" // an instance obeys an epoch that the status does not know, as after a restore
)

// FailoverProgress is a change of primary under way. It holds all that another
// operator needs to continue it.
type FailoverProgress struct {
	// epoch that the change takes place in; equal to status.epoch.
	// +kubebuilder:validation:Minimum=1
	Epoch int64 `json:"epoch"`
	// phase is how far it has come.
	Phase FailoverPhase `json:"phase"`
	// reason of the change.
	Reason FailoverReason `json:"reason"`
	// from is the name of the old primary; empty at a bootstrap.
	// +optional
	From string `json:"from,omitempty"`
	// fromInstanceID is the identity of the old primary.
	// +optional
	FromInstanceID string `json:"fromInstanceID,omitempty"`
	// fromBootID is the process that was the old primary.
	// +optional
	FromBootID string `json:"fromBootID,omitempty"`
	// fromEnded says how the operator knows that this process has exited, so that it need not wait out the lease.
	// Absent while it does not know.
	// +optional
	FromEnded string `json:"fromEnded,omitempty"`
	// fromLeaseMillis is the longest lease that the old primary can have, in milliseconds. A
	// shorter one in the spec does not reach it any more.
	// +optional
	FromLeaseMillis int64 `json:"fromLeaseMillis,omitempty"`
	// fromReplicationID is the history that a candidate must share.
	// +optional
	FromReplicationID string `json:"fromReplicationID,omitempty"`
	// fromOffset is the offset of the old primary's last write that the operator
	// knew of, in bytes. Absent when it knew none.
	// +optional
	FromOffset *int64 `json:"fromOffset,omitempty"`
	// fromOffsetLimit is an upper bound of the offset that the old primary can have
	// reached, in bytes: fromOffset plus what it can have written since. Absent
	// when its write rate was not known.
	// +optional
	FromOffsetLimit *int64 `json:"fromOffsetLimit,omitempty"`
	// keepOffset is the last write of a planned move, in bytes. If the successor fails before it
	// leads, the next one must have that write too. Absent when the change was not planned.
	// +optional
	KeepOffset *int64 `json:"keepOffset,omitempty"`
	// lostBefore is the known loss, in bytes, of changes of primary that were
	// unfinished when this one began. Absent when there were none.
	// +optional
	LostBefore *int64 `json:"lostBefore,omitempty"`
	// lostBeforeLimit is an upper bound of the same. Absent when there is none.
	// +optional
	LostBeforeLimit *int64 `json:"lostBeforeLimit,omitempty"`
	// lostBeforeUnknown: there was such a change, and its loss is not known.
	// +optional
	LostBeforeUnknown bool `json:"lostBeforeUnknown,omitempty"`
	// lostSince is as in the report of a failover.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	// +optional
	LostSince *metav1.MicroTime `json:"lostSince,omitempty"`
	// millisLost is as in the report of a failover.
	// +optional
	MillisLost *int64 `json:"millisLost,omitempty"`
	// acknowledgedWritesKept: the candidate holds every acknowledged write, by the quorum.
	// +optional
	AcknowledgedWritesKept bool `json:"acknowledgedWritesKept,omitempty"`
	// electedByConsent: the last committed primary, which has not taken the role, was elected after a
	// person had accepted a loss. Its data then proves nothing about the acknowledged writes.
	// +optional
	ElectedByConsent bool `json:"electedByConsent,omitempty"`
	// fromEpoch is the epoch in which the old primary was committed.
	// +optional
	FromEpoch int64 `json:"fromEpoch,omitempty"`
	// target is the instance that a planned change wants as the new primary; at a
	// bootstrap, the one whose data contains that of the others.
	// +optional
	Target string `json:"target,omitempty"`
	// candidate is the name of the new primary, once it is committed.
	// +optional
	Candidate string `json:"candidate,omitempty"`
	// candidateInstanceID is the identity of the new primary.
	// +optional
	CandidateInstanceID string `json:"candidateInstanceID,omitempty"`
	// candidateOffset is the candidate's offset when it was chosen, in bytes.
	// +optional
	CandidateOffset *int64 `json:"candidateOffset,omitempty"`
	// startedAt is when the old primary became suspect, or when the planned
	// change began.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	StartedAt metav1.MicroTime `json:"startedAt"`
	// steps are the times at which steps were completed.
	// +optional
	Steps FailoverSteps `json:"steps,omitzero"`
}

// FailoverSteps holds, for each step of a change of primary, how many
// milliseconds after startedAt it was complete. A step that has not been
// completed is absent.
type FailoverSteps struct {
	// confirmedMillis: the loss was confirmed by the primary's silence and by its replicas.
	// +optional
	ConfirmedMillis *int64 `json:"confirmedMillis,omitempty"`
	// electedMillis: the new epoch was stored in the status.
	// +optional
	ElectedMillis *int64 `json:"electedMillis,omitempty"`
	// fencedMillis: enough instances were fenced.
	// +optional
	FencedMillis *int64 `json:"fencedMillis,omitempty"`
	// leaseEndedMillis: the old primary's lease had run out, or was void.
	// +optional
	LeaseEndedMillis *int64 `json:"leaseEndedMillis,omitempty"`
	// committedMillis: the new primary was stored in the status.
	// +optional
	CommittedMillis *int64 `json:"committedMillis,omitempty"`
	// promotedMillis: the new primary accepts writes.
	// +optional
	PromotedMillis *int64 `json:"promotedMillis,omitempty"`
	// routedMillis: the service of the primary points at it.
	// +optional
	RoutedMillis *int64 `json:"routedMillis,omitempty"`
}

// FailoverReport is a completed change of primary.
type FailoverReport struct {
	// epoch that the change took place in.
	Epoch int64 `json:"epoch"`
	// from is the name of the old primary; empty at a bootstrap.
	// +optional
	From string `json:"from,omitempty"`
	// fromBootID is the process that was the old primary. If it comes back, the
	// operator corrects bytesLost by what it really had.
	// +optional
	FromBootID string `json:"fromBootID,omitempty"`
	// to is the name of the new primary.
	To string `json:"to"`
	// reason of the change.
	Reason FailoverReason `json:"reason"`
	// startedAt is when the old primary became suspect, or when the planned
	// change began.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	StartedAt metav1.MicroTime `json:"startedAt"`
	// completedAt is when the service pointed at the new primary, which accepted writes.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	CompletedAt metav1.MicroTime `json:"completedAt"`
	// steps are the times at which steps were completed.
	// +optional
	Steps FailoverSteps `json:"steps,omitzero"`
	// bytesLost is how many bytes of the replication stream the old primary is known
	// to have had and the new one does not hold. The operator computes it from
	// positions that it has seen. Heartbeats behind the last write do not count. Absent when it has seen none, which does not mean
	// that nothing was lost.
	// +optional
	BytesLost *int64 `json:"bytesLost,omitempty"`
	// bytesLostLimit is an upper bound: bytesLost plus what the old primary can have
	// written after it was last heard, at the highest rate of the last seconds. Absent
	// when no bound is known.
	// +optional
	BytesLostLimit *int64 `json:"bytesLostLimit,omitempty"`
	// lostSince is from when on writes can be lost, by the old primary's clock. The new primary has all
	// earlier ones. Absent when that is not known.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9-]{10}T[0-9:]{8}\.[0-9]{6}(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	// +optional
	LostSince *metav1.MicroTime `json:"lostSince,omitempty"`
	// millisLost is the span of time in which the writes of bytesLost were made, in milliseconds from
	// lostSince. Absent when no write is known to be lost, or the span is not known.
	// +optional
	MillisLost *int64 `json:"millisLost,omitempty"`
	// acknowledgedWritesKept: the quorum proves that the new primary holds every acknowledged
	// write, so bytesLost counts only writes that no client was told had succeeded.
	// +optional
	AcknowledgedWritesKept bool `json:"acknowledgedWritesKept,omitempty"`
	// bytesLostExplanation says how both were obtained, or why they are not known.
	// +optional
	BytesLostExplanation string `json:"bytesLostExplanation,omitempty"`
}

// Electing reports whether a change of primary is under way that has not chosen the new one yet. f may be nil.
func (f *FailoverProgress) Electing() bool { return f != nil && f.Phase == FailoverElecting }
