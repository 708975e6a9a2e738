package sizing

import (
	"cmp"
	"slices"
	"sort"
)

// limitUnit is the precision of a limit that is searched for. It also keeps a message from changing with every write.
const limitUnit = 64 << 20

// holdBack keeps the present limit while the spec asks for a lower one that the data does not fit. It is decided anew
// until the last pod has the lower limit, because the data may grow during the rolling update.
func (s situation) holdBack(d *Decision) {
	wanted, present := cmp.Or(s.spec.Ceiling, s.spec.Floor), s.presentLimit()
	if wanted == 0 || present <= wanted {
		return
	}
	need := d.UsedBytes
	if s.was.Held {
		need = withHeadroom(need) // or data at the boundary would start and stop the update again and again
	}
	switch {
	case s.obs.Last == nil && s.obs.NotedLimit > wanted:
		// The cluster was created again over volumes that had grown. What they hold is known once they are loaded, and
		// that takes the noted limit. If no node has that much, the lower limit is the only chance.
		d.Size.Held = !slices.ContainsFunc(s.obs.Instances, func(i Instance) bool { return i.Pod == PodUnschedulable })
	case need > s.spec.Plan.MaxMemory(wanted):
		d.FittingLimit = s.smallestLimitFor(withHeadroom(d.UsedBytes))
		d.Size.Held = !s.spec.Cache || d.UsedBytes > s.spec.Plan.Loadable(wanted)
	}
	if !d.Size.Held {
		d.AwaitsRewrite = s.unloadableWith(wanted)
		d.Size.Held = len(d.AwaitsRewrite) > 0
	}
	if d.Size.Held && present != Unbounded {
		d.Size.TargetBytes = present
	}
}

// unloadableWith names the instances that a limit would have OOM-killed at their start, for keys that were deleted.
func (s situation) unloadableWith(limit int64) (names []string) {
	for _, i := range s.obs.Instances {
		if i.Limit > limit && i.ReplayBytes > s.spec.Plan.Loadable(limit) {
			names = append(names, i.Name)
		}
	}
	return names
}

// presentLimit is the largest limit that the operator has given the cluster and not yet taken back.
func (s situation) presentLimit() int64 {
	present := max(s.was.ReachedBytes, s.obs.NotedLimit)
	if s.was.Held {
		present = max(present, cmp.Or(s.was.TargetBytes, Unbounded))
	}
	hasRun := false
	for _, i := range s.obs.Instances {
		if i.Limit == 0 || (i.Pod != PodRunning && i.Pod != PodDown) {
			continue
		}
		hasRun = true
		if !i.Foreign {
			present = max(present, i.Limit)
		}
	}
	if !hasRun && s.obs.Last != nil {
		present = max(present, s.obs.Last.Limit)
	}
	return present
}

// withHeadroom is the maxmemory of which the data takes 90 %, where the alert about full memory begins.
func withHeadroom(bytes int64) int64 { return bytes + bytes/9 }

// smallestLimitFor is the smallest limit whose maxmemory holds so many bytes.
func (s situation) smallestLimitFor(bytes int64) int64 {
	// Beyond the fixed buffers, the data gets at least a fifth of any limit.
	most := int(bytes/limitUnit)*8 + 16
	units := sort.Search(most, func(n int) bool { return s.spec.Plan.MaxMemory(int64(n+1)*limitUnit) >= bytes })
	return int64(units+1) * limitUnit
}
