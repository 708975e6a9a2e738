package sizing

import (
	"math"
	"time"
)

// Unbounded stands for a pod without a memory limit, or for storage without a size.
const Unbounded = math.MaxInt64

// Spec is what the user asks for. Sizes are in bytes, and limits are memory limits of one instance.
type Spec struct {
	// Floor is the stated limit; 0 when there is none. With a Ceiling it is the minimum, and never 0.
	Floor int64
	// Ceiling is the largest limit; 0 without autoscaling.
	Ceiling int64
	// VolumeBytes is the stated size of the volumes; 0 when they follow the memory limit.
	VolumeBytes int64
	// SyncReplicas is how many replicas have to hold a write before it is acknowledged.
	SyncReplicas int
	// Cache: any key may be evicted, so a lower maxmemory refuses no write.
	Cache bool
	// Frozen: the cluster is paused, or its spec has a mistake, so no pod may change.
	Frozen bool
	Plan   Plan
}

// Plan says how a memory limit is divided. Each result is in bytes, and grows with the limit.
type Plan interface {
	// MaxMemory is how much data an instance takes before it refuses writes or evicts.
	MaxMemory(limit int64) int64
	// Loadable is how much data an instance can load without being OOM-killed.
	Loadable(limit int64) int64
	// Volume is how large a volume has to be for MaxMemory of data.
	Volume(limit int64) int64
}

// Observation is what is known of a cluster.
type Observation struct {
	// Instances are those that the spec asks for.
	Instances []Instance
	// Last is what the primary last reported, perhaps before a hibernation; nil when there has been none.
	Last *Usage
	// NotedLimit is the largest limit that is noted on a volume claim; 0 when none is.
	NotedLimit int64
	// ExpectedBytes is data that has yet to arrive: from a standby's source, or by a move of slots.
	ExpectedBytes int64
	// RestoreBytes is what a restore has found that it needs before it began; 0 when none has asked.
	RestoreBytes int64
	// Restoring: the next primary begins with data that no instance of this cluster has served yet.
	Restoring bool
}

// Usage is how much data an instance holds, and under which limit.
type Usage struct {
	Bytes int64
	Limit int64 // may be Unbounded
}

// Instance is what is known of one instance.
type Instance struct {
	Name    string
	Primary bool
	Serves  bool // as the primary, or as a connected replica
	Pod     PodState
	// CreatedAt is when its pod was created.
	CreatedAt time.Time
	// Limit is the one that its pod really has, which may be Unbounded; 0 when there is no pod.
	Limit int64
	// Foreign: the spec has not changed the pod's resources, so a Limit that differs from the spec is somebody else's work.
	Foreign bool
	Resize  Resize
	// OOMKilledAt is when a container of its pod was last OOM-killed; zero when none is known to have been.
	OOMKilledAt time.Time
	// UsedBytes and MaxMemory are what its server reports; 0 while it is not in touch.
	UsedBytes, MaxMemory int64
	// ReplayBytes is what a new pod needs while it loads the instance's AOF; 0 when that is not known.
	ReplayBytes int64
	Volume      Volume
}

// PodState is how far an instance's pod has come.
type PodState int

// The states of a pod.
const (
	PodAbsent        PodState = iota // it is being replaced
	PodUnschedulable                 // no node has been found for it
	PodStarting                      // its server has not run yet
	PodRunning
	PodDown // its server keeps crashing, its node is lost, its pod is refused, or a person has stopped it
)

// Resize is what stands in the way of a pod's resize.
type Resize int

// The states of a resize.
const (
	ResizeUnhindered Resize = iota // there is none, or it is on its way
	ResizeDeferred                 // the node has no room now
	ResizeStuck                    // the node has had none for some time, or never will: another node may
	ResizeRefused                  // a quota or a policy forbids it, and would forbid a new pod as well
)

// Volume is an instance's disk.
type Volume struct {
	// Bytes is its real capacity, which may be Unbounded; 0 while that is not known.
	Bytes int64
	// GrantedBytes is as much of the capacity as its claim has asked for: storage may round up.
	GrantedBytes int64
	Expansion    Expansion
}

// Expansion is how far the storage has come with a request for a larger volume.
type Expansion int

// The states of an expansion.
const (
	ExpansionNone    Expansion = iota // the storage has nothing left to do
	ExpansionPending                  // it is at work
	ExpansionOffline                  // it waits until no pod uses the volume
	ExpansionFails
)
