package sizing

import (
	"math"
	"time"
)

// Unbounded is the memory limit of a pod that has none, or the size of storage that has no bound.
const Unbounded = math.MaxInt64

// Spec is what the user asks for. All sizes in this package are in bytes, and a "limit" is the memory limit of one pod.
type Spec struct {
	// Floor is spec.resources.limits.memory, or 0 if the spec has no limit. With a Ceiling, Floor is the minimum, and
	// never 0.
	Floor int64
	// Ceiling is spec.autoscaling.maxMemoryLimit, or 0 without autoscaling.
	Ceiling int64
	// VolumeBytes is spec.storage.size, or 0 if the volumes follow the memory limit.
	VolumeBytes int64
	// SyncReplicas is how many replicas must hold a write before it is acknowledged.
	SyncReplicas int
	// Cache is true if any key may be evicted, so that a lower maxmemory refuses no write.
	Cache bool
	// Paused is true if no pod may change, because of spec.paused or a mistake in the spec.
	Paused bool
	// Plan converts a limit into amounts of data and of disk space.
	Plan MemoryPlan
}

// MemoryPlan says how much data a memory limit holds. Each result grows with the limit.
type MemoryPlan interface {
	// MaxMemory is how much data a server takes before it refuses writes or evicts keys.
	MaxMemory(limit int64) int64
	// Loadable is how much data a server can load without being OOM-killed.
	Loadable(limit int64) int64
	// Volume is the volume size that MaxMemory of data needs.
	Volume(limit int64) int64
}

// Observation is what is known of a cluster.
type Observation struct {
	// Instances are the instances that the spec asks for.
	Instances []Instance
	// Surplus are instances beyond spec.instances that still have a pod, or whose data an election must examine.
	Surplus []Instance
	// LastUsage is the primary's latest report of its data's size, which may be from before a hibernation. LastUsage is nil
	// before the first report.
	LastUsage *Usage
	// AdmittedLimit is the largest limit that quotas and admission policies allow for all instances at once, or Unbounded
	// if no such bound is known.
	AdmittedLimit int64
	// ExpectedBytes is the size of data that has yet to arrive: from a standby's source, a slot move or a bulk load.
	ExpectedBytes int64
	// RestoreBytes is the size of the data in an archive whose restore has asked for more memory, or 0. The field of the
	// same name in status.size is the memory limit that follows from this size.
	RestoreBytes int64
	// Restoring is true while the next primary will start with data that this cluster has not served yet: before the
	// cluster's first primary is chosen, and while the cluster restores its own archive.
	Restoring bool
	// Archive is nil unless the cluster's archive has a base backup.
	Archive *Archive
}

// Archive is what is known of the cluster's continuous backup.
type Archive struct {
	// SizeBase is the last Size.AwaitedBase whose base backup is complete.
	SizeBase string
}

// Usage is how much data an instance holds, and under which limit.
type Usage struct {
	Bytes int64 // the size of the data
	Limit int64 // the limit of the instance's pod, which may be Unbounded
}

// Instance is what is known of one instance.
type Instance struct {
	// Name is the name of the instance and of its pod.
	Name string
	// Primary is true for the cluster's primary.
	Primary bool
	// Serving is true for the primary once it has taken its role, and for that primary's connected replicas.
	Serving bool

	// Pod is the state of the instance's pod.
	Pod PodState
	// Silent is true if the server has stopped answering. Kubernetes reports a lost node only most of a minute later.
	Silent bool
	// Limit is the limit that the pod really has. Limit may be Unbounded, and is 0 without a pod.
	Limit int64
	// RequestedLimit is the part of Limit that the operator has requested for the cluster's present data. The rest was
	// added by admission or by another autoscaler, or in order to load an old claim.
	RequestedLimit int64
	// Resize says whether anything blocks an in-place resize of the pod.
	Resize ResizeState
	// OOMKilledAt is when a container of the pod was last OOM-killed, or zero.
	OOMKilledAt time.Time

	// Loaded is true if the server answers and has finished loading its data.
	Loaded bool
	// UsedBytes and MaxMemory are the data's size and the maxmemory that the server reports. Both are 0 while the server
	// does not answer.
	UsedBytes, MaxMemory int64
	// ReplayBytes is the peak memory that the data takes while the AOF is replayed, or 0 if unknown. The peak can exceed
	// UsedBytes, because the AOF still contains keys that were deleted later.
	ReplayBytes int64
	// HasOldData is true if the pod got extra memory to load an old claim, and has yet to resync with the primary.
	HasOldData bool

	// Volume is the instance's disk.
	Volume Volume
}

// PodState is how far an instance's pod has come.
type PodState int

// The states of a pod.
const (
	PodAbsent  PodState = iota // the pod is being replaced
	PodPending                 // the pod has no node, or its server has not run yet
	PodRunning                 // the server runs
	PodDown                    // the server keeps crashing, the node is lost, the pod is refused, or a user has stopped the instance
)

// ResizeState is what stands in the way of a pod's in-place resize.
type ResizeState int

// The states of a resize.
const (
	ResizeUnblocked ResizeState = iota // no resize is requested, or it is in progress
	ResizeBlocked                      // the kubelet has deferred the resize, found it infeasible, or failed at it
	ResizeRefused                      // the API server has refused the resize
)

// Volume is an instance's disk.
type Volume struct {
	// Bytes is the volume's real capacity. Bytes may be Unbounded, and is 0 while the claim is not bound.
	Bytes int64
	// GrantedBytes is the part of the capacity that the claim has requested. Storage may round a request up.
	GrantedBytes int64
	// MaxBytes is the capacity to which the volume can be expanded, or Unbounded if no bound is known.
	MaxBytes int64
	// Expansion is the progress of the last request for a larger volume.
	Expansion ExpansionState
	// RecordedLimit is the memory limit that an annotation on the claim records for the claim's data, or 0.
	RecordedLimit int64
}

// ExpansionState is how far the storage has come with a request for a larger volume.
type ExpansionState int

// The states of an expansion.
const (
	ExpansionNone        ExpansionState = iota // the volume has the size that its claim requests
	ExpansionPending                           // the storage driver has yet to expand the volume
	ExpansionOffline                           // the storage driver waits until no pod uses the volume
	ExpansionAwaitsMount                       // the volume is expanded, and the node has yet to expand the file system
)
