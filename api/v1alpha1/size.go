package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AutoscalingSpec lets memory and volumes grow with the data.
type AutoscalingSpec struct {
	// maxMemoryLimit is the largest memory limit that the operator gives an instance. It also
	// bounds the volumes. At this ceiling a full cluster refuses writes, and a cache evicts.
	// +kubebuilder:validation:XValidation:rule="(type(self) == int || !self.matches('[eE][+-]?[0-9]{3}')) && isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('128Mi')) >= 0 && quantity(string(self)).compareTo(quantity('64Ti')) <= 0",message="autoscaling.maxMemoryLimit must be a quantity between 128Mi and 64Ti, such as 8Gi"
	MaxMemoryLimit resource.Quantity `json:"maxMemoryLimit"`
}

// SizeStatus is the size that the operator has decided on. Limits are memory limits of one instance.
type SizeStatus struct {
	// targetBytes is the limit to which running pods are resized. It falls only when the spec changes.
	// +optional
	TargetBytes int64 `json:"targetBytes,omitempty"`

	// reachedBytes is the limit that all running instances and their volumes can hold. maxmemory
	// follows it, and new pods start with it. Absent without spec.autoscaling.
	// +optional
	ReachedBytes int64 `json:"reachedBytes,omitempty"`

	// restoreBytes is the limit that new pods start with while a restore needs more than reachedBytes.
	// +optional
	RestoreBytes int64 `json:"restoreBytes,omitempty"`

	// fallbackUntil is set only by release 0.6.0, and has no effect since.
	// +optional
	FallbackUntil *metav1.Time `json:"fallbackUntil,omitempty"`

	// held is true while the spec asks for a lower limit than the data is known to fit. Pods
	// keep targetBytes, or stay without a limit if that is absent.
	// +optional
	Held bool `json:"held,omitempty"`

	// awaitedBase identifies the base backup that has to be taken before a lower limit applies.
	// +optional
	AwaitedBase string `json:"awaitedBase,omitempty"`

	// memoryBound is the largest memory limit that the API server was last found to allow.
	// +optional
	MemoryBound SizeBound `json:"memoryBound,omitzero"`

	// volumeBound is the same for the size of the volume claims.
	// +optional
	VolumeBound SizeBound `json:"volumeBound,omitzero"`

	// volumeBytes is the size of the volumes, if they are larger than spec.storage.size.
	// +optional
	VolumeBytes int64 `json:"volumeBytes,omitempty"`

	// lastOOMKill is the time of the latest OOM kill that targetBytes accounts for.
	// +optional
	LastOOMKill *metav1.Time `json:"lastOOMKill,omitempty"`

	// outage is the one instance that the operator stops so that its volume can be expanded.
	// +optional
	Outage *SizeOutage `json:"outage,omitempty"`

	// nextOutageAt is when the operator may try again after an outage that did not help.
	// +optional
	NextOutageAt *metav1.Time `json:"nextOutageAt,omitempty"`
}

// SizeBound is a size beyond which the API server refuses growth.
type SizeBound struct {
	// bytes is the size.
	Bytes int64 `json:"bytes"`
	// cause is the API server's reason.
	Cause string `json:"cause"`
}

// SizeOutage is an instance that cannot grow while it runs.
type SizeOutage struct {
	// instance is its name.
	Instance string `json:"instance"`
	// reason is ExpandVolume: its volume expands only while no pod uses it.
	Reason OutageReason `json:"reason"`
	// since is when the outage was decided.
	Since metav1.Time `json:"since"`
}

// OutageReason says why an instance is taken out of service.
type OutageReason string

// The reasons for an outage. Only release 0.5.0 stores OutageReschedule.
const (
	OutageReschedule   OutageReason = "Reschedule"
	OutageExpandVolume OutageReason = "ExpandVolume"
)

// MemoryStatus is how full the primary was when it was last heard.
type MemoryStatus struct {
	// usage is for display, such as "140Mi/262Mi".
	// +optional
	Usage string `json:"usage,omitempty"`
	// usedBytes is the memory that counts against maxmemory.
	// +optional
	UsedBytes int64 `json:"usedBytes,omitempty"`
	// maxBytes is maxmemory; absent when there is none.
	// +optional
	MaxBytes int64 `json:"maxBytes,omitempty"`
	// limitBytes is the memory limit of the pod; absent when there is none.
	// +optional
	LimitBytes int64 `json:"limitBytes,omitempty"`
}

const (
	// AnnotationMemoryLimit on a volume claim is a memory limit that loads the claim's data, such as "1152Mi".
	// The next pod on the claim gets at least that limit, also in a cluster that is created again.
	AnnotationMemoryLimit = "lockstep.dev/memory-limit"
	// AnnotationExpectedData on a LockstepCluster with spec.autoscaling has it grow for that much data, such as
	// "3Gi", before the data arrives. On a LockstepShardSet it is divided among the shards.
	AnnotationExpectedData = "lockstep.dev/expected-data"
)

// ConditionCanGrow: memory and volumes can grow further. Absent without spec.autoscaling.
const ConditionCanGrow = "CanGrow"

// Reasons of the conditions about a cluster's size.
const (
	// CanGrow; also VolumesCannotGrow, Paused and SpecInvalid
	ReasonBelowCeiling  = "BelowCeiling"
	ReasonGrowing       = "Growing"
	ReasonAtCeiling     = "AtCeiling"
	ReasonNodeFull      = "NodeFull"
	ReasonResizeRefused = "ResizeRefused"

	// ConfigApplied, Ready, Stalled
	ReasonAwaitsAOFRewrite = "AwaitsAOFRewrite"
	ReasonAwaitsBaseBackup = "AwaitsBaseBackup"
	ReasonDataDoesNotFit   = "DataDoesNotFit"
	ReasonResizeInfeasible = "ResizeInfeasible"

	// Stalled
	ReasonSourceTooLarge = "SourceTooLarge"
)
