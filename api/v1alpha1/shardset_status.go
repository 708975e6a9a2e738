package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Conditions of a LockstepShardSet, besides Ready, Reconciling and Stalled.
const (
	// ConditionSlotsServed: every slot of a LockstepShardSet has a primary that serves it.
	ConditionSlotsServed = "SlotsServed"
	// ConditionSlotsIntact: no shard of a LockstepShardSet has lost the data of slots in the last 24 hours.
	ConditionSlotsIntact = "SlotsIntact"
)

// Reasons of the conditions of a LockstepShardSet.
const (
	// Ready and Reconciling of a set; also Updating, Paused and Hibernated
	ReasonBalanced    = "Balanced"
	ReasonWaiting     = "Waiting"
	ReasonAssigning   = "Assigning"
	ReasonMoving      = "Moving"
	ReasonRetrying    = "Retrying"
	ReasonRedirecting = "Redirecting"

	// Stalled of a set; also HoldsData, ObjectNotOwned, CertificatesInvalid and RestoreFailing
	ReasonMoveFailing  = "MoveFailing"
	ReasonDoesNotFit   = "DoesNotFit"
	ReasonCannotAdopt  = "CannotAdopt"
	ReasonSlotsMissing = "SlotsMissing"
	ReasonShardStalled = "ShardStalled"

	// SlotsServed; also Creating and Hibernated
	ReasonAllSlotsServed = "AllSlotsServed"
	ReasonSlotsUnserved  = "SlotsUnserved"

	// SlotsIntact
	ReasonNoLoss        = "NoLoss"
	ReasonSlotsLost     = "SlotsLost"
	ReasonAsyncFailover = "AsyncFailover"
)

// PhaseRebalancing is the phase of a set that moves slots. Its other phases are those of a cluster.
const PhaseRebalancing Phase = "Rebalancing"

// LockstepShardSetStatus is what the operator has decided and seen. Slots are written as in "0-99,200".
type LockstepShardSetStatus struct {
	// observedGeneration is the generation of the spec that this status describes;
	// -1 until the operator has reported.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// phase sums the conditions up in one word, for display.
	// +optional
	Phase Phase `json:"phase,omitempty"`
	// currentShards is the number of shards that have slots.
	// +optional
	CurrentShards int32 `json:"currentShards"`
	// readyShards is how many of those are ready.
	// +optional
	ReadyShards int32 `json:"readyShards"`
	// selector selects one pod of each shard, its primary, so that an autoscaler counts shards.
	// +optional
	Selector string `json:"selector,omitempty"`
	// shards are the clusters of the set: those with slots first, then by age. Operator state.
	// +listType=atomic
	// +optional
	Shards []ShardStatus `json:"shards,omitempty"`
	// restored are the shards that began with the volumes or archives of an earlier set. Operator state.
	// +listType=atomic
	// +optional
	Restored []string `json:"restored,omitempty"`
	// recovery says which archives those shards began with. Operator state.
	// +optional
	Recovery *SetRecovery `json:"recovery,omitempty"`
	// nextOrdinal ends the name of the next shard. Operator state.
	// +optional
	NextOrdinal int32 `json:"nextOrdinal,omitempty"`
	// lastMove is the highest ID of a move or an assignment so far. Operator state.
	// +optional
	LastMove int64 `json:"lastMove,omitempty"`
	// move is the move in progress. Operator state.
	// +optional
	Move *SlotMove `json:"move,omitempty"`
	// retry delays the next move, since the last one has failed. Operator state.
	// +optional
	Retry *MoveRetry `json:"retry,omitempty"`
	// lastLoss reports the last time that a shard lost the data of slots.
	// +optional
	LastLoss *SlotLoss `json:"lastLoss,omitempty"`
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

// ShardStatus is one cluster of a set.
type ShardStatus struct {
	// name of the LockstepCluster.
	Name string `json:"name"`
	// slots that it owns, such as "0-99,200".
	// +optional
	Slots string `json:"slots,omitempty"`
	// position is that of its slot ledger after its last move or assignment.
	// +optional
	Position int64 `json:"position,omitempty"`
	// uid is that of the LockstepCluster when its ledger was last compared with the map.
	// +optional
	UID string `json:"uid,omitempty"`
	// settledEpoch is the cluster's epoch at that time. Only a later primary can have lost the ledger.
	// +optional
	SettledEpoch int64 `json:"settledEpoch,omitempty"`
	// assigning is the ID of the assignment that is rewriting its ledger.
	// +optional
	Assigning int64 `json:"assigning,omitempty"`
	// unused says that it has never had a slot.
	// +optional
	Unused bool `json:"unused,omitempty"`
	// restoredAt is when it last went back to its backup or an old volume, after a loss of volumes.
	// +optional
	RestoredAt *metav1.Time `json:"restoredAt,omitempty"`
	// emptiedAt is since when it only redirects clients.
	// +optional
	EmptiedAt *metav1.Time `json:"emptiedAt,omitempty"`
	// removing says that its cluster is being deleted.
	// +optional
	Removing bool `json:"removing,omitempty"`
	// usage of its primary. Absent while it is not known. It is not updated on every change.
	// +optional
	Usage *ShardUsage `json:"usage,omitempty"`
}

// ShardUsage is how full a shard is.
type ShardUsage struct {
	// keys is the number of its keys.
	Keys int64 `json:"keys"`
	// usedBytes is the memory that they take.
	UsedBytes int64 `json:"usedBytes"`
	// maxBytes is its maxmemory. Absent without a limit.
	// +optional
	MaxBytes int64 `json:"maxBytes,omitempty"`
}

// SlotMove takes slots from one shard to another.
type SlotMove struct {
	// id of the move. None is used twice.
	ID int64 `json:"id"`
	// slots that move.
	Slots string `json:"slots"`
	// from is the source.
	From string `json:"from"`
	// fromEpoch is the epoch of the source's primary. A successor only ends the move.
	FromEpoch int64 `json:"fromEpoch"`
	// to is the target.
	To string `json:"to"`
	// toEpoch is the epoch of the target's primary.
	ToEpoch int64 `json:"toEpoch"`
	// phase is Copying, then Handing, and at last Done or Undone.
	Phase string `json:"phase"`
	// since is when the phase began.
	Since metav1.Time `json:"since"`
	// error is why the move is being undone.
	// +optional
	Error string `json:"error,omitempty"`
	// sentKeys is how many keys have been copied. It is not updated on every change.
	// +optional
	SentKeys int64 `json:"sentKeys,omitempty"`
	// totalKeys is how many there were when the copy began.
	// +optional
	TotalKeys int64 `json:"totalKeys,omitempty"`
}

// MoveRetry is the backoff after a failed move.
type MoveRetry struct {
	// failures in a row.
	Failures int32 `json:"failures"`
	// at is the earliest time for the next move.
	At metav1.Time `json:"at"`
	// error of the last one.
	Error string `json:"error"`
}

// SlotLoss reports slots whose data was lost.
type SlotLoss struct {
	// at is when the operator found it.
	At metav1.Time `json:"at"`
	// emptied are the slots of which no copy was left.
	// +optional
	Emptied string `json:"emptied,omitempty"`
	// rolledBack are the slots that were rolled back to an older copy.
	// +optional
	RolledBack string `json:"rolledBack,omitempty"`
	// message names the shard that was restored from its backup, and the time of the restored state.
	// +optional
	Message string `json:"message,omitempty"`
}
