package sizing

import (
	"slices"
	"sort"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// needsStep reports whether the data takes at least three quarters of maxmemory, so that the limit should grow by a step.
// The last quarter is for the writes that arrive during the resize.
func needsStep(usedBytes, maxMemory int64) bool { return usedBytes >= maxMemory-maxMemory/4 }

// nextStep returns the limit after one step of growth: 50% more, rounded up to a MiB, and at most the ceiling. Doubling
// would waste more memory, and smaller steps would leave less time for each resize.
func (in input) nextStep(limit int64) int64 {
	return min(roundUp(limit+limit/2, 1<<20), in.spec.Ceiling)
}

// stepUpFor raises a limit step by step until dataBytes takes less than three quarters of maxmemory, or until the ceiling
// is reached.
func (in input) stepUpFor(dataBytes, limit int64) int64 {
	for limit < in.spec.Ceiling && needsStep(dataBytes, in.spec.Plan.MaxMemory(limit)) {
		limit = in.nextStep(limit)
	}
	return limit
}

// grow decides the limits of a cluster that autoscales: the target, the reached limit, d.ResizeLimit, and
// Size.RestoreBytes. Size.RestoreBytes is the limit with which new pods start while a restore needs more than the reached
// limit. Observation.RestoreBytes, in contrast, is the size of the data to restore.
func (in input) grow(d *Decision) {
	size := &d.Size
	size.ReachedBytes = min(in.previousReached(), in.spec.Ceiling)
	size.TargetBytes = min(max(in.previousTarget(), size.ReachedBytes), in.spec.Ceiling)
	size.RestoreBytes = min(in.stored.RestoreBytes, in.spec.Ceiling)
	size.LastOOMKill = in.stored.LastOOMKill
	if in.spec.Paused {
		return
	}

	oomKilled := in.stepAfterOOMKill(size)
	size.TargetBytes = in.stepUpFor(max(d.UsedBytes, in.obs.ExpectedBytes, in.obs.RestoreBytes), size.TargetBytes)
	switch {
	case oomKilled:
		// A restore that was OOM-killed starts again in a pod with the raised target. Outside a restore, size.RestoreBytes is
		// cleared below.
		size.RestoreBytes = size.TargetBytes
	case in.obs.RestoreBytes > 0:
		// The restore starts in the smallest pod that holds the data. That pod is the likeliest to find a node.
		size.RestoreBytes = max(size.RestoreBytes, min(in.smallestLimitFor(in.obs.RestoreBytes), size.TargetBytes))
	}
	if !in.obs.Restoring {
		size.RestoreBytes = 0
	}

	size.ReachedBytes = in.nextReached(*d)
	if size.RestoreBytes <= size.ReachedBytes { // the restore needs no limit of its own any more
		size.RestoreBytes = 0
	}
	d.ResizeLimit = in.resizeLimit(*d)
}

// previousReached is the stored reached limit. If none is stored, because autoscaling has just been turned on or the
// cluster was created again, the limit is derived from the pods, the claims and the data.
func (in input) previousReached() int64 {
	if in.stored.ReachedBytes > 0 {
		return in.stored.ReachedBytes
	}
	limit := in.smallestRunningLimit()
	if limit == Unbounded {
		limit = in.stepUpFor(max(in.usedBytes(), in.obs.ExpectedBytes), in.spec.Floor)
		if last := in.obs.LastUsage; last != nil && last.Limit != Unbounded {
			limit = max(limit, last.Limit)
		}
	}
	return max(limit, in.inheritedLimit())
}

// previousTarget is the stored target, raised to the floor and to the memory that the running pods have already.
func (in input) previousTarget() int64 {
	target, allRun := max(in.spec.Floor, in.stored.TargetBytes), true
	for _, i := range in.obs.Instances {
		if i.Pod == PodRunning && i.RequestedLimit != Unbounded {
			target = max(target, i.RequestedLimit)
		}
		allRun = allRun && i.Pod == PodRunning
	}
	// Admission may have given every pod more than was requested. The servers may as well use that memory.
	if smallest := in.smallestRunningLimit(); allRun && smallest != Unbounded {
		target = max(target, smallest)
	}
	return target
}

// stepAfterOOMKill adds a step to the target if a pod was OOM-killed although the pod had the target, and reports whether
// a step was added. A server that is killed while loading its data never reports how much memory the data needs.
// size.LastOOMKill records the latest kill, so that each kill counts only once.
func (in input) stepAfterOOMKill(size *v1alpha1.SizeStatus) bool {
	var accounted time.Time
	if size.LastOOMKill != nil {
		accounted = size.LastOOMKill.Time
	}
	latest, killedAtTarget := accounted, false
	for _, i := range in.obs.Instances {
		if i.OOMKilledAt.After(accounted) && i.Limit >= size.TargetBytes {
			killedAtTarget = true
		}
		if i.OOMKilledAt.After(latest) {
			latest = i.OOMKilledAt
		}
	}
	if latest.After(accounted) {
		size.LastOOMKill = new(metav1.NewTime(latest))
	}
	// Without a stored reached limit, autoscaling has just been turned on, and the kill may be months old.
	if !killedAtTarget || in.stored.ReachedBytes == 0 {
		return false
	}
	size.TargetBytes = in.nextStep(size.TargetBytes)
	return true
}

// nextReached returns the new reached limit, which normally is the largest limit that every instance in service can hold.
// Each replica must hold all of the primary's data, so the reached limit also falls when an instance has come back with
// less memory or disk. The reached limit never falls below what the data needs.
func (in input) nextReached(d Decision) int64 {
	reached, needed := d.Size.ReachedBytes, in.neededLimit(d.Size)
	limit, known := in.commonLimit(d)
	if !known {
		return reached
	}
	if in.obs.Restoring || in.obs.LastUsage == nil {
		return max(limit, reached) // the size of the data is not known yet, so nothing may fall
	}
	// Follow the instances up or down, but do not fall below the data's need.
	return max(limit, min(reached, needed))
}

// commonLimit is the largest limit, up to the target, that the pod and the volume of every instance in service can hold.
// known is false if no instance is in service.
func (in input) commonLimit(d Decision) (limit int64, known bool) {
	limit = d.Size.TargetBytes
	for _, i := range in.obs.Instances {
		if i.isInService() {
			limit, known = in.usableLimit(d, i.Volume, min(limit, i.Limit)), true
		}
	}
	return limit, known
}

// resizeLimit is the limit to which running pods are resized now: the target, as far as the volumes can hold that much
// data. Volumes grow first, so that the pods reserve no memory that maxmemory could not use.
func (in input) resizeLimit(d Decision) int64 {
	limit := d.Size.TargetBytes
	oomKilled := slices.ContainsFunc(in.obs.Instances, func(i Instance) bool { return !i.OOMKilledAt.IsZero() })
	for _, i := range in.obs.Instances {
		// After an OOM kill the process itself needs the memory, whatever the volumes hold.
		if i.isInService() && !oomKilled {
			limit = in.usableLimit(d, i.Volume, limit)
		}
	}
	return max(limit, d.Size.ReachedBytes, d.Size.RestoreBytes)
}

// isInService reports whether an instance runs on its volume. Only such instances bound the growth, so that no step waits
// for a missing instance, whatever keeps it away.
func (i Instance) isInService() bool { return i.Pod == PodRunning && !i.Silent && i.Volume.Bytes > 0 }

// usableLimit is the largest limit, up to upTo, that the present capacity of a volume allows. During a restore, the result
// may be higher if the volume can never be expanded enough for the restored data.
func (in input) usableLimit(d Decision, v Volume, upTo int64) int64 {
	limit := in.limitForVolume(v.Bytes, upTo)
	if !in.obs.Restoring {
		return limit
	}
	// Restored data is on the volume already. If the volume cannot be expanded for that data, a tight volume does less
	// harm than the eviction of restored keys.
	needed := min(in.smallestLimitFor(d.UsedBytes), upTo)
	if maxVolumeBytes(d, v) < in.spec.Plan.Volume(needed) {
		return max(limit, needed)
	}
	return limit
}

// limitForVolume is the largest limit, up to upTo, whose data fits a volume of the given size.
func (in input) limitForVolume(volumeBytes, upTo int64) int64 {
	if in.spec.Plan.Volume(upTo) <= volumeBytes {
		return upTo
	}
	// Find by binary search the largest multiple of limitUnit that fits. The result is 0 if no multiple fits.
	units := sort.Search(int(upTo/limitUnit), func(n int) bool { return in.spec.Plan.Volume(int64(n+1)*limitUnit) > volumeBytes })
	return int64(units) * limitUnit
}
