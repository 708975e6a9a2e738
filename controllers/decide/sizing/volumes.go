package sizing

import (
	"cmp"
	"math/bits"
)

const (
	// maxAdvanceVolume is the size up to which a claim requests more than is needed yet. Many kinds of storage cannot
	// expand volumes, or only a few times a day, and 32 GiB of disk cost little beside the matching memory.
	maxAdvanceVolume = 32 * gibibyte
	// negligibleData is an amount of data that loads within any limit that a server can run with. A claim with less data
	// needs no recorded limit.
	negligibleData = 16 << 20
)

// VolumeSizes are the sizes that a claim may request, in ascending order. All sizes are 0 if the memory limit calls for no
// particular size.
type VolumeSizes struct {
	// Min holds the present data. A claim requests no less, whatever is refused.
	Min int64
	// NextStep holds the data of the step after the target, so that memory never waits for an expansion.
	NextStep int64
	// Preferred is the size to request first. The extra space avoids later expansions.
	Preferred int64
}

// NewVolume returns the sizes for a new claim. If the spec states no size, the preferred size is the size for the ceiling,
// as far as maxAdvanceVolume allows.
func (d Decision) NewVolume() VolumeSizes {
	nextStep, largest := d.volumeRange()
	sizes := VolumeSizes{NextStep: nextStep, Preferred: nextStep}
	if d.in.spec.VolumeBytes == 0 {
		sizes.Preferred = max(nextStep, min(largest, maxAdvanceVolume))
	}
	// The new volume has to hold whatever the other volumes can. Requests that the storage has not granted do not count:
	// such a request may be the very mistake that the spec has since corrected.
	for _, i := range d.in.obs.Instances {
		sizes.NextStep = max(sizes.NextStep, i.Volume.GrantedBytes)
	}
	sizes.Preferred = max(sizes.Preferred, sizes.NextStep)

	// Min is the volume for the smallest limit that holds the data, but never for more than the limit of a new pod.
	// Size.RestoreBytes is a memory limit, not a size of data: a new pod starts with the higher of that limit and the
	// reached limit (see StartLimit). Without autoscaling both limits are 0, and no such cap applies.
	limit := max(d.in.smallestLimitFor(d.UsedBytes), d.Size.RestoreBytes, d.in.inheritedLimit())
	if reached := max(d.Size.ReachedBytes, d.Size.RestoreBytes); reached > 0 {
		limit = min(limit, reached)
	}
	sizes.Min = min(d.volumeFor(limit), sizes.NextStep)
	return sizes
}

// ExpandedVolume returns the sizes to which a volume of the given capacity should be expanded. The sizes are 0 if the
// volume is large enough for the next step. Clouds allow only a few expansions a day, so the preferred size is at least
// twice the capacity and at least maxAdvanceVolume, but no more than the memory can ever call for.
func (d Decision) ExpandedVolume(capacity int64) VolumeSizes {
	nextStep, largest := d.volumeRange()
	if capacity >= nextStep {
		return VolumeSizes{}
	}
	preferred := min(max(nextStep, roundUp(2*capacity, gibibyte), maxAdvanceVolume), largest)
	return VolumeSizes{Min: capacity, NextStep: nextStep, Preferred: preferred}
}

// volumeRange returns the volume size for the step after the target, and the largest size that the memory can ever call
// for. Without autoscaling, both results are the size for the running pods' limit, or 0 if the spec states a
// size, or if no pod runs with a limit.
func (d Decision) volumeRange() (nextStep, largest int64) {
	in := d.in
	if d.Size.ReachedBytes > 0 { // only autoscaling sets a reached limit
		return d.volumeFor(in.nextStep(d.Size.TargetBytes)), d.volumeFor(in.spec.Ceiling)
	}
	// Without autoscaling, volumes follow the limit that the pods have got. The limit in the spec may be a mistake, and a
	// volume never shrinks.
	if limit := in.smallestRunningLimit(); in.spec.VolumeBytes == 0 && limit != Unbounded {
		return d.volumeFor(limit), d.volumeFor(limit)
	}
	return 0, 0
}

// volumeFor is the volume size for a memory limit, in whole GiB as most storage provides it.
func (d Decision) volumeFor(limit int64) int64 {
	return roundUp(d.in.spec.Plan.Volume(limit), gibibyte)
}

// volumeBytesAboveSpec is the size of the smallest volume if that size exceeds spec.storage.size, and 0 otherwise. The
// result becomes status.size.volumeBytes. While no claim is bound, the stored value stands in for the volumes.
func (in input) volumeBytesAboveSpec() int64 {
	smallest := int64(Unbounded)
	for _, i := range in.obs.Instances {
		if i.Volume.GrantedBytes > 0 {
			smallest = min(smallest, i.Volume.GrantedBytes)
		}
	}
	if smallest == Unbounded {
		smallest = in.stored.VolumeBytes
	}
	if in.spec.VolumeBytes > 0 && smallest > in.spec.VolumeBytes {
		return smallest
	}
	return 0
}

// LimitToRecord is the memory limit to record on an instance's claim, or 0 for no record. A later pod gets the recorded
// limit in order to load the claim's data. A claim outlives its pod and its cluster, so the record falls only when the
// instance's own server shows that the claim's data fits a lower limit.
func (d Decision) LimitToRecord(i Instance) int64 {
	recorded := i.Volume.RecordedLimit
	if i.Pod != PodRunning {
		if recorded == 0 && i.Volume.Bytes > 0 {
			// Earlier releases recorded nothing for a fixed size. The cluster's present data is the best estimate.
			return d.limitForClaim(d.UsedBytes, d.in.smallestRunningLimit())
		}
		return recorded
	}
	dataBytes := max(i.UsedBytes, i.ReplayBytes)
	limit, clusterLimit := d.limitForClaim(dataBytes, i.Limit), d.clusterLimit()
	// The record may fall once the server has loaded all of its data, and the cluster's limit could load that data again.
	if recorded > clusterLimit && i.Loaded && dataBytes <= d.in.spec.Plan.Loadable(clusterLimit) {
		return limit
	}
	return max(limit, recorded)
}

// limitForClaim returns a limit under which a claim with dataBytes of data can be loaded, or 0 if any limit will do.
// podLimit is the limit of the pod that has written the data. The result does not exceed podLimit, and exceeds the
// cluster's limit only for data that needs more.
func (d Decision) limitForClaim(dataBytes, podLimit int64) int64 {
	limit := min(d.clusterLimit(), podLimit)
	switch {
	case d.Size.ReachedBytes > 0 && dataBytes > d.in.spec.Plan.Loadable(limit):
		return min(d.in.smallestLimitFor(dataBytes), podLimit) // restored data, for which another instance could not grow
	case d.Size.ReachedBytes > 0: // with autoscaling, the limit already follows the data
		return limit
	case dataBytes < negligibleData:
		return 0
	}
	// A fixed limit can be far above the data, or absent. Room for twice the data, rounded up to a power of two, covers
	// the writes until the next reconcile and changes seldom.
	roomy := int64(1) << bits.Len64(uint64(d.in.smallestLimitFor(2*dataBytes)-1))
	return min(limit, roomy)
}

// clusterLimit is the limit that maxmemory follows: the held limit during a hold, the reached limit with autoscaling, and
// otherwise the floor. The result is Unbounded if the pods have no limit.
func (d Decision) clusterLimit() int64 {
	if d.Size.Held {
		return cmp.Or(d.Size.TargetBytes, Unbounded)
	}
	return cmp.Or(d.Size.ReachedBytes, d.in.spec.Floor, Unbounded)
}
