package sizing

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
)

// limitUnit is the granularity of a limit that is computed from a data size or a volume size. The coarse unit also keeps a
// status message that quotes the limit from changing with every write.
const limitUnit = 64 << 20

// holdLowerLimit keeps the present limit, by setting Size.Held, while the spec asks for a lower limit that the data does
// not fit. The spec's limit is the ceiling with autoscaling, and otherwise the floor. The hold is decided again until the
// last pod has the lower limit, because the data may grow during the rolling update.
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
		// The cluster was created again over the claims of a larger cluster. The size of the data is known only after
		// loading, and loading may need the recorded limit.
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
	if !d.Size.Held {
		in.awaitBase(d, wanted)
	}
	// During a hold, TargetBytes stores the limit that the pods keep. 0 stands for pods without a limit.
	if d.Size.Held && present != Unbounded {
		d.Size.TargetBytes = present
	}
}

// unloadableWith names the instances that have more than the given limit now, and that would be OOM-killed under that
// limit while replaying their AOF. During a hold, a server that is restarting or has yet to be heard is judged by the record
// on its claim. Otherwise each restart of a server or of the operator would end the hold for a moment.
func (in input) unloadableWith(limit int64) (names []string) {
	anyLoaded := slices.ContainsFunc(in.obs.Instances, func(i Instance) bool { return i.Loaded })
	for _, i := range in.obs.Instances {
		tooLarge := i.RequestedLimit > limit && i.ReplayBytes > in.spec.Plan.Loadable(limit)
		// An instance without a running pod may be away for good. The record on its claim protects it.
		isAwaited := !i.Loaded && i.Pod != PodDown && (i.Pod == PodRunning || !anyLoaded)
		if tooLarge || (in.stored.Held && isAwaited && i.Volume.RecordedLimit > limit) {
			names = append(names, i.Name)
		}
	}
	return names
}

// awaitBase holds a lower limit until the archive has a base backup from a time at which the data has fitted that limit.
// The size of the archive says little about the memory that a restore takes, so every lower limit gets its base.
func (in input) awaitBase(d *Decision, wanted int64) {
	prefix := fmt.Sprint(wanted, "-")
	isRequested := strings.HasPrefix(in.stored.AwaitedBase, prefix)
	// The primary's last report is no evidence of a lower limit: admission may have added to that primary's pod.
	hadMore := slices.ContainsFunc(in.obs.Instances, func(i Instance) bool {
		return i.Volume.RecordedLimit > wanted || (i.Pod == PodRunning && i.RequestedLimit > wanted)
	})
	isLowered := isRequested || hadMore || in.stored.Held || in.stored.ReachedBytes > wanted
	if in.obs.Archive == nil || !isLowered {
		return
	}
	d.Size.AwaitedBase = in.stored.AwaitedBase
	if !isRequested {
		d.Size.AwaitedBase = fmt.Sprint(prefix, in.now.Unix())
	}
	d.AwaitsBase = in.obs.Archive.SizeBase != d.Size.AwaitedBase
	d.Size.Held = d.AwaitsBase
}

// presentLimit is the largest limit that the operator has given the cluster and has not yet taken back, according to the
// stored size, the claims and the pods. The result is Unbounded for pods without a limit, and 0 for a new cluster.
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
	// A hibernated cluster of a fixed size has neither pods nor a stored limit, so use the limit in the primary's last
	// report.
	onlyLastReportTells := !anyPodHasRun && in.stored.ReachedBytes == 0
	if onlyLastReportTells && in.obs.LastUsage != nil {
		present = max(present, in.obs.LastUsage.Limit)
	}
	return present
}

// withHeadroom returns the maxmemory that dataBytes would fill to 90%. The alert about full memory begins at 90%.
func withHeadroom(dataBytes int64) int64 { return dataBytes + dataBytes/9 }

// smallestLimitFor is the smallest multiple of limitUnit whose maxmemory holds dataBytes, with headroom.
func (in input) smallestLimitFor(dataBytes int64) int64 {
	maxMemory := withHeadroom(dataBytes)
	// The binary search needs an upper bound. Apart from fixed buffers, maxmemory is at least a fifth of any limit, so
	// eight times the wanted maxmemory, plus 16 units (1 GiB) for the buffers, is always enough.
	maxUnits := int(maxMemory/limitUnit)*8 + 16
	units := sort.Search(maxUnits, func(n int) bool { return in.spec.Plan.MaxMemory(int64(n+1)*limitUnit) >= maxMemory })
	return int64(units+1) * limitUnit
}
