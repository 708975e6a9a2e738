package sizing

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const gibibyte = 1 << 30

// Decision is the size to store, and what follows from that size.
type Decision struct {
	// Size must be stored as status.size before anything acts on the decision. Its TargetBytes, ReachedBytes and
	// RestoreBytes are memory limits of one pod, not sizes of data.
	Size v1alpha1.SizeStatus
	// UsedBytes is the size of the data on the fullest instance.
	UsedBytes int64

	// FittingLimit is a limit that holds the data, if the spec asks for a limit that is too low. Otherwise the value is 0.
	FittingLimit int64
	// AwaitsRewrite names the instances whose data fits the spec's limit, but whose AOF could not be replayed within that
	// limit. An AOF rewrite solves the problem.
	AwaitsRewrite []string
	// AwaitsBase is true while the spec's lower limit only waits for the base backup Size.AwaitedBase.
	AwaitsBase bool

	// ResizeLimit is the limit to which running pods are resized now, as far as admission allows. ResizeLimit stays below
	// the target while the instances could not use more memory.
	ResizeLimit int64
	// Growing is true while the reached limit is about to rise.
	Growing bool
	// Bound is how far the cluster can grow. Without autoscaling, Bound is zero.
	Bound Bound

	// ExpandsOffline is true if the operator may stop one instance at a time for storage that expands only offline.
	ExpandsOffline bool

	// in is the input of the decision, which the methods of Decision read.
	in input
}

// input is everything that one decision depends on.
type input struct {
	spec   Spec                // what the user asks for
	stored v1alpha1.SizeStatus // status.size, as the last decision has left it
	obs    Observation         // the instances, with their pods and volumes
	now    time.Time           // the time of the decision
}

// Decide returns the size that a cluster is to have, given the size that was last stored.
func Decide(spec Spec, stored v1alpha1.SizeStatus, obs Observation, now time.Time) Decision {
	in := input{spec: spec, stored: stored, obs: obs, now: now}
	d := Decision{UsedBytes: in.usedBytes(), in: in}
	d.Size.VolumeBytes = in.volumeBytesAboveSpec()
	in.holdLowerLimit(&d)
	in.planOfflineExpansion(&d)
	if spec.Ceiling > 0 && !d.Size.Held {
		in.grow(&d)
		in.findBound(&d)
	}
	return d
}

// DelaysElection reports whether the election after a restore must wait for growth. The election waits while the restored
// data nearly fills a server's maxmemory and maxmemory is about to rise, because a primary would evict restored keys or
// soon refuse writes. reconfiguring says that a server has yet to receive the maxmemory of the reached limit.
func (d Decision) DelaysElection(reconfiguring bool) bool {
	maxmemoryWillRise := d.Growing || reconfiguring
	return d.ElectionWouldEvict() && maxmemoryWillRise
}

// ElectionWouldEvict reports whether the cluster is being restored, and the restored data nearly fills a server's maxmemory.
func (d Decision) ElectionWouldEvict() bool {
	return d.in.obs.Restoring && slices.ContainsFunc(d.in.obs.Instances, func(i Instance) bool {
		return i.MaxMemory > 0 && needsStep(i.UsedBytes, i.MaxMemory)
	})
}

// usedBytes is the size of the cluster's data: the largest size that an instance reports, or that the primary last
// reported.
func (in input) usedBytes() int64 {
	var used int64
	if in.obs.LastUsage != nil {
		used = in.obs.LastUsage.Bytes
	}
	for _, i := range in.obs.Instances {
		// The data of an old claim does not count, because a full resync is about to replace that data. But while the
		// cluster is restoring, such an instance may still be elected, and its data then becomes the cluster's data.
		if !i.HasOldData || in.obs.Restoring {
			used = max(used, i.UsedBytes)
		}
	}
	return used
}

// smallestRunningLimit is the lowest limit among the running pods, or Unbounded if no pod runs with a limit.
func (in input) smallestRunningLimit() int64 {
	smallest := int64(Unbounded)
	for _, i := range in.obs.Instances {
		if i.Pod == PodRunning {
			smallest = min(smallest, i.Limit)
		}
	}
	return smallest
}

// roundUp rounds bytes up to a multiple of unit.
func roundUp(bytes, unit int64) int64 { return (bytes + unit - 1) / unit * unit }
