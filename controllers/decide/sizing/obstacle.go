package sizing

import "slices"

// Bound is how far a cluster can grow, and what stops it there.
type Bound struct {
	// Limit is the largest limit that the cluster can reach, as far as is known. Limit is at least the reached limit.
	Limit int64
	// Obstacle is what stops the growth at Limit.
	Obstacle Obstacle
	// Instance names the instance that meets the obstacle. The name is empty if the obstacle concerns all instances.
	Instance string
}

// Obstacle is what keeps a cluster from growing beyond a limit.
type Obstacle int

// The obstacles.
const (
	NoObstacle Obstacle = iota // only in a cluster that does not autoscale
	Ceiling                    // spec.autoscaling.maxMemoryLimit
	Paused                     // spec.paused, or a mistake in the spec
	Admission                  // the API server refuses larger pods
	Node                       // a kubelet does not resize its pod
	VolumeSize                 // a volume cannot be expanded
)

// CanGrow reports whether the reached limit can rise.
func (d Decision) CanGrow() bool { return d.Bound.Limit > d.Size.ReachedBytes }

// findBound sets d.Bound to the obstacle that stops growth at the lowest limit, and sets d.Growing.
func (in input) findBound(d *Decision) {
	reached := d.Size.ReachedBytes
	d.Bound = Bound{Limit: in.spec.Ceiling, Obstacle: Ceiling}
	// lowerTo records an obstacle if the obstacle is lower than all earlier ones. No obstacle takes back the reached
	// limit.
	lowerTo := func(limit int64, obstacle Obstacle, instance string) {
		limit = max(limit, reached)
		if limit < d.Bound.Limit {
			d.Bound = Bound{Limit: limit, Obstacle: obstacle, Instance: instance}
		}
	}
	if in.spec.Paused {
		lowerTo(reached, Paused, "")
	}

	lowerTo(max(in.memoryOfAll(), in.obs.AdmittedLimit), Admission, "")
	for _, i := range in.obs.Instances {
		if !i.isInService() {
			continue
		}
		switch i.Resize {
		case ResizeRefused:
			lowerTo(i.Limit, Admission, i.Name)
		case ResizeBlocked:
			lowerTo(i.Limit, Node, i.Name)
		case ResizeUnblocked:
		}
		// A volume allows the limit that fits its largest possible size. During a restore, usableLimit may allow more.
		expanded := in.limitForVolume(maxVolumeBytes(*d, i.Volume), in.spec.Ceiling)
		lowerTo(max(expanded, in.usableLimit(*d, i.Volume, in.spec.Ceiling)), VolumeSize, i.Name)
	}

	d.Growing = slices.ContainsFunc(in.obs.Instances, Instance.isInService) && reached < min(d.Size.TargetBytes, d.Bound.Limit)
}

// memoryOfAll is the limit that all instances in service already have, which is the lowest of their limits. The result is
// 0 if no instance is in service. The cluster can use that much memory without asking Kubernetes for anything.
func (in input) memoryOfAll() int64 {
	var smallest int64
	for _, i := range in.obs.Instances {
		if i.isInService() && (smallest == 0 || i.Limit < smallest) {
			smallest = i.Limit
		}
	}
	return smallest
}

// maxVolumeBytes is the capacity that a volume can get without a user's help. A volume that expands only offline keeps its
// present capacity if the operator may not stop the instance.
func maxVolumeBytes(d Decision, v Volume) int64 {
	if v.Expansion == ExpansionOffline && !d.ExpandsOffline {
		return v.Bytes
	}
	return v.MaxBytes
}
