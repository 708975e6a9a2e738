package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ConditionStandbyInSync: the standby follows its source closely. Absent on other clusters.
const ConditionStandbyInSync = "StandbyInSync"

// Reasons of a standby's conditions. StandbyInSync also has InStep, Behind, Copying and NotLinked.
const (
	ReasonStandby          = "Standby" // of PrimaryAvailable and Ready
	ReasonWaitingForSource = "WaitingForSource"
	ReasonHistoryDiverged  = "HistoryDiverged"
	ReasonPasswordRefused  = "PasswordRefused"
	ReasonSourceFull       = "SourceFull"
)

// PhaseStandby is the phase of a standby whose instances are all ready.
const PhaseStandby Phase = "Standby"

// FailoverDemotion is the election with which a cluster stops taking writes and becomes a standby.
const FailoverDemotion FailoverReason = "Demotion"

// StandbySpec names the cluster to follow: its service NAME-rw, as it is reached from here.
type StandbySpec struct {
	OriginSpec `json:",inline"`

	// promote makes this cluster accept writes. Planned waits until the source has been made a standby itself and its
	// last write is here. Forced does not wait, and reports the loss.
	// +kubebuilder:validation:Enum=Planned;Forced
	// +optional
	Promote PromotionMode `json:"promote,omitempty"`

	// discardHistory lets the source's data replace this cluster's although that loses writes, as after a forced
	// promotion or when the source has lost data. It is the replication ID that the condition StandbyInSync names, so
	// it never applies to a later loss.
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{40}$`
	// +optional
	DiscardHistory string `json:"discardHistory,omitempty"`
}

// PromotionMode says whether a promotion may lose writes.
type PromotionMode string

// The values of StandbySpec.Promote.
const (
	PromotePlanned PromotionMode = "Planned"
	PromoteForced  PromotionMode = "Forced"
)

// StandbyPhase is a stage in the life of a standby.
type StandbyPhase string

const (
	// StandbyWaiting takes no writes, and keeps its data until the source is a primary that has all of it.
	StandbyWaiting StandbyPhase = "Waiting"
	// StandbyFollowing is a replica of the source.
	StandbyFollowing StandbyPhase = "Following"
	// StandbyPromoted takes writes.
	StandbyPromoted StandbyPhase = "Promoted"
)

// StandbyStatus is how far a standby is behind; after a promotion, how far it was.
type StandbyStatus struct {
	// phase is Waiting, Following or Promoted. Operator state.
	Phase StandbyPhase `json:"phase"`
	// source is the cluster that is followed, as host:port.
	Source string `json:"source"`
	// currentAsOf is the time before which every write of the source is here. Absent while it is not known. It is not
	// updated on every change.
	// +optional
	CurrentAsOf *metav1.Time `json:"currentAsOf,omitempty"`
	// lagSeconds is the age of currentAsOf. It grows while the source is unreachable.
	// +optional
	LagSeconds *int64 `json:"lagSeconds,omitempty"`
	// lagBytes is how much of the stream the source is known to have and this cluster lacks.
	// +optional
	LagBytes *int64 `json:"lagBytes,omitempty"`
	// promotion is how the cluster was promoted: Planned or Forced.
	// +optional
	Promotion PromotionMode `json:"promotion,omitempty"`
	// message says what a promotion waits for, or what it has lost.
	// +optional
	Message string `json:"message,omitempty"`
}
