package sizing

import (
	"cmp"
	"sort"
)

// limitUnit is the precision of a limit that is searched for. It also keeps a message from changing with every write.
const limitUnit = 64 << 20

// holdLowerLimit keeps the present limit while the spec asks for a lower one that the data does not fit. The hold is
// decided again until the last pod has the lower limit, because the data may grow during the rolling update.
func (in input) holdLowerLimit(d *Decision) {
	wanted, present := cmp.Or(in.spec.Ceiling, in.spec.Floor), in.presentLimit()
	if wanted == 0 || present <= wanted {
		return
	}
	dataBytes := d.UsedBytes
	if in.stored.Held {
		// Without this hysteresis, data at the boundary would start and stop the rolling update again and again.
		dataBytes = withHeadroom(dataBytes)
	}
	switch {
	case in.inheritedLimit() > wanted:
		// The cluster was created again over claims of a larger one. The size of their data is known only after
		// loading, and loading may take the recorded limit.
		d.Size.Held = true
	case dataBytes > in.spec.Plan.MaxMemory(wanted):
		d.FittingLimit = in.smallestLimitFor(d.UsedBytes)
		// A cache evicts the excess, provided that it can load its data first.
		d.Size.Held = !in.spec.Cache || d.UsedBytes > in.spec.Plan.Loadable(wanted)
	}
	if !d.Size.Held {
		d.AwaitsRewrite = in.unloadableWith(wanted)
		d.Size.Held = len(d.AwaitsRewrite) > 0
	}
	if d.Size.Held && present != Unbounded {
		d.Size.TargetBytes = present
	}
}

// unloadableWith names the instances that would be OOM-killed under a lower limit while they replay their AOF.
func (in input) unloadableWith(limit int64) (names []string) {
	for _, i := range in.obs.Instances {
		if i.RequestedLimit > limit && i.ReplayBytes > in.spec.Plan.Loadable(limit) {
			names = append(names, i.Name)
		}
	}
	return names
}

// presentLimit is the largest limit that the operator has given the cluster and has not yet taken back.
func (in input) presentLimit() int64 {
	present := max(in.stored.ReachedBytes, in.inheritedLimit())
	if in.stored.Held {
		present = max(present, cmp.Or(in.stored.TargetBytes, Unbounded))
	}
	anyPodHasRun := false
	for _, i := range in.obs.Instances {
		if i.Limit > 0 && (i.Pod == PodRunning || i.Pod == PodDown) {
			anyPodHasRun = true
			present = max(present, i.RequestedLimit)
		}
	}
	// A hibernated cluster of a fixed size has neither pods nor a stored limit.
	onlyLastReportTells := !anyPodHasRun && in.stored.ReachedBytes == 0
	if onlyLastReportTells && in.obs.LastUsage != nil {
		present = max(present, in.obs.LastUsage.Limit)
	}
	return present
}

// withHeadroom is the maxmemory of which so much data takes 90 %, where the alert about full memory begins.
func withHeadroom(dataBytes int64) int64 { return dataBytes + dataBytes/9 }

// smallestLimitFor is the smallest limit whose maxmemory holds so much data, with headroom.
func (in input) smallestLimitFor(dataBytes int64) int64 {
	maxMemory := withHeadroom(dataBytes)
	// This bounds the search: beyond the fixed buffers, the data gets at least a fifth of any limit.
	maxUnits := int(maxMemory/limitUnit)*8 + 16
	units := sort.Search(maxUnits, func(n int) bool { return in.spec.Plan.MaxMemory(int64(n+1)*limitUnit) >= maxMemory })
	return int64(units+1) * limitUnit
}
