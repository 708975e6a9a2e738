package sizing

import (
	"cmp"
	"math/bits"
)

const (
	// maxAdvanceVolume is the most that a claim requests ahead of need. Much storage cannot expand volumes, or only a few
	// times a day, and this much disk costs little beside the memory that it serves.
	maxAdvanceVolume = 32 * gibibyte
	// negligibleData loads within any limit that a server can run with, so its claim needs no record.
	negligibleData = 16 << 20
)

// VolumeSizes are the sizes that a claim may request, in ascending order. All are 0 if the memory calls for no size.
type VolumeSizes struct {
	// Min holds the present data. A claim falls back to this size if it cannot get more.
	Min int64
	// NextStep holds the data of the step after the target, so that memory never waits for an expansion.
	NextStep int64
	// Preferred spares later expansions.
	Preferred int64
}

// NewVolume returns the sizes for a new claim. If the spec states no size, the claim is sized for the ceiling.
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

	limit := max(d.in.smallestLimitFor(d.UsedBytes), d.Size.RestoreBytes, d.in.inheritedLimit())
	if reached := max(d.Size.ReachedBytes, d.Size.RestoreBytes); reached > 0 {
		limit = min(limit, reached)
	}
	sizes.Min = min(d.volumeFor(limit), sizes.NextStep)
	return sizes
}

// ExpandedVolume returns the sizes to which a volume of the given capacity should be expanded. They are 0 if the volume
// is large enough. With autoscaling a volume at least doubles, because clouds allow only a few changes a day.
func (d Decision) ExpandedVolume(capacity int64) VolumeSizes {
	nextStep, largest := d.volumeRange()
	if capacity >= nextStep {
		return VolumeSizes{}
	}
	preferred := min(max(nextStep, roundUp(2*capacity, gibibyte), maxAdvanceVolume), largest)
	return VolumeSizes{Min: capacity, NextStep: nextStep, Preferred: preferred}
}

// volumeRange returns the volume size for the next step, and the largest size that the memory can ever call for.
func (d Decision) volumeRange() (nextStep, largest int64) {
	in := d.in
	if d.Size.ReachedBytes > 0 {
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

// volumeBytesAboveSpec is the size of the smallest volume if that exceeds spec.storage.size, and 0 otherwise.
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

// LimitToRecord is the memory limit to record on an instance's claim, or 0 for none. A claim outlives its pod and its
// cluster, so the record falls only when the instance's own server shows that the claim's data fits a lower limit.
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
	if recorded > clusterLimit && i.Loaded && dataBytes <= d.in.spec.Plan.Loadable(clusterLimit) {
		return limit
	}
	return max(limit, recorded)
}

// limitForClaim is a limit that will load a claim with so much data, which a pod with podLimit has written.
func (d Decision) limitForClaim(dataBytes, podLimit int64) int64 {
	limit := min(d.clusterLimit(), podLimit)
	switch {
	case d.Size.ReachedBytes > 0:
		return limit
	case dataBytes < negligibleData:
		return 0
	}
	// A fixed limit can be far above the data, or absent. Room for twice the data, rounded up to a power of two, covers
	// the writes until the next reconcile and changes seldom.
	roomy := int64(1) << bits.Len64(uint64(d.in.smallestLimitFor(2*dataBytes)-1))
	return min(limit, roomy)
}

// clusterLimit is the limit that maxmemory follows. It is Unbounded if the spec has none.
func (d Decision) clusterLimit() int64 {
	if d.Size.Held {
		return cmp.Or(d.Size.TargetBytes, Unbounded)
	}
	return cmp.Or(d.Size.ReachedBytes, d.in.spec.Floor, Unbounded)
}
