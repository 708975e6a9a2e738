package sizing

import (
	"sort"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// startPatience is how long growth waits for a pod that starts. If maxmemory rose without that pod, its successor would
// need more memory than its node is known to have.
const startPatience = time.Minute

// crowds reports whether data calls for the next step. The last quarter of maxmemory takes the writes that arrive
// during the resize.
func crowds(bytes, maxMemory int64) bool { return bytes >= maxMemory-maxMemory/4 }

// step adds half to a limit: doubling would waste more, and smaller steps would each leave less time.
func (s situation) step(limit int64) int64 { return min(roundUp(limit+limit/2, 1<<20), s.spec.Ceiling) }

// grow decides on the limits of a cluster that autoscales.
func (s situation) grow(size *v1alpha1.SizeStatus) {
	reached := min(max(s.reachedBefore(), s.obs.NotedLimit), s.spec.Ceiling)
	target := max(s.spec.Floor, s.was.TargetBytes, reached)
	for _, i := range s.obs.Instances {
		if i.Pod == PodRunning && i.Limit != Unbounded {
			target = max(target, i.Limit)
		}
	}
	size.TargetBytes, size.ReachedBytes = min(target, s.spec.Ceiling), reached
	size.RestoreBytes, size.LastOOMKill = min(s.was.RestoreBytes, s.spec.Ceiling), s.was.LastOOMKill
	if s.spec.Frozen {
		return
	}
	killed := s.stepAfterOOMKill(size)
	size.TargetBytes = s.limitFor(max(s.usedBytes(), s.obs.ExpectedBytes, s.obs.RestoreBytes), size.TargetBytes)
	size.ReachedBytes = max(reached, s.limitOfAll(size.TargetBytes, reached))
	if killed || s.obs.RestoreBytes > 0 {
		size.RestoreBytes = size.TargetBytes
	}
	if !s.obs.Restoring || size.RestoreBytes <= size.ReachedBytes {
		size.RestoreBytes = 0
	}
}

// reachedBefore is the stored limit, or else the one that the instances had when autoscaling began or the status was lost.
func (s situation) reachedBefore() int64 {
	if s.was.ReachedBytes > 0 {
		return s.was.ReachedBytes
	}
	if limit := s.smallestRunningLimit(); limit != Unbounded {
		return limit
	}
	limit := s.limitFor(max(s.usedBytes(), s.obs.ExpectedBytes), s.spec.Floor)
	if last := s.obs.Last; last != nil && last.Limit != Unbounded {
		return max(limit, last.Limit)
	}
	return limit
}

// limitFor takes as many steps from a limit as the data calls for.
func (s situation) limitFor(bytes, limit int64) int64 {
	for limit < s.spec.Ceiling && crowds(bytes, s.spec.Plan.MaxMemory(limit)) {
		limit = s.step(limit)
	}
	return limit
}

// stepAfterOOMKill adds a step if an instance was OOM-killed although it had the target, and reports whether it has.
// Such an instance may never have said how much it needs, as when it dies while it loads its data.
func (s situation) stepAfterOOMKill(size *v1alpha1.SizeStatus) bool {
	var seen time.Time
	if size.LastOOMKill != nil {
		seen = size.LastOOMKill.Time
	}
	latest, killed := seen, false
	for _, i := range s.obs.Instances {
		if i.OOMKilledAt.After(latest) {
			latest = i.OOMKilledAt
		}
		// A kill from before autoscaling began may be months old.
		killed = killed || (i.OOMKilledAt.After(seen) && i.Limit >= size.TargetBytes && s.was.ReachedBytes > 0)
	}
	if latest.After(seen) {
		size.LastOOMKill = new(metav1.NewTime(latest))
	}
	if killed {
		size.TargetBytes = s.step(size.TargetBytes)
	}
	return killed
}

// limitOfAll is the largest limit up to the target that every instance can hold; 0 while that is not known.
func (s situation) limitOfAll(target, reached int64) int64 {
	limit, known := target, false
	for _, i := range s.obs.Instances {
		switch {
		case s.isAway(i, reached):
			return 0
		case !s.isDown(i, reached):
			limit, known = s.limitOfVolume(i.Volume, min(limit, i.Limit)), true
		}
	}
	if !known {
		return 0
	}
	return limit
}

// isAway reports whether an instance will soon be back with the reached limit, and perhaps could not come back with more.
func (s situation) isAway(i Instance, reached int64) bool {
	return (i.Pod == PodAbsent || i.Pod == PodUnschedulable) && !s.isDown(i, reached)
}

// isDown reports whether growth goes on without an instance. A pod that finds no node because it asks for more than the
// reached limit is not down: it is created again with that limit.
func (s situation) isDown(i Instance, reached int64) bool {
	late := s.now.Sub(i.CreatedAt) >= startPatience
	return i.Pod == PodDown || (late && i.Limit <= reached && (i.Pod == PodStarting || i.Pod == PodUnschedulable))
}

// limitOfVolume is the largest limit up to most whose data a volume can hold.
func (s situation) limitOfVolume(v Volume, most int64) int64 {
	if s.spec.Plan.Volume(most) <= v.Bytes {
		return most
	}
	units := sort.Search(int(most/limitUnit), func(n int) bool { return s.spec.Plan.Volume(int64(n+1)*limitUnit) > v.Bytes })
	limit := int64(units) * limitUnit
	if s.obs.Restoring && (v.Expansion == ExpansionFails || v.Expansion == ExpansionOffline) {
		// The data is on the volume already. A volume that is tight does less harm than the eviction of restored keys.
		return min(most, max(limit, s.smallestLimitFor(withHeadroom(s.usedBytes()))))
	}
	return limit
}
