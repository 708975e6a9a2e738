package sizing

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Decision is the size to store, and what follows from it.
type Decision struct {
	// Size has to be stored as status.size before anything acts on it.
	Size v1alpha1.SizeStatus
	// UsedBytes is the data of the fullest instance.
	UsedBytes int64
	// FittingLimit is a limit that the data fits, if the spec asks for one that it does not; otherwise 0. The spec's is
	// held back, unless the cluster is a cache that can evict the difference.
	FittingLimit int64
	// AwaitsRewrite names the instances whose AOF the spec's limit could not load, although their data fits.
	AwaitsRewrite []string
	// Growing: the instances are on their way to the target, and nothing is known to stop them.
	Growing bool
	// Obstacle is what stops this step of growth, or the next one. Hindered names the instance that meets it, if one does.
	Obstacle Obstacle
	Hindered string
	// ExpandsOffline: the operator can stop one instance at a time for storage that expands only offline.
	ExpandsOffline bool

	volumeNeed, volumeMost int64
	// restoredDataCrowds: a primary that was chosen now would evict restored keys, or soon refuse writes.
	restoredDataCrowds bool
}

// Obstacle is why a cluster cannot grow.
type Obstacle int

// The obstacles.
const (
	NoObstacle Obstacle = iota
	Frozen
	AtCeiling
	NodeFull
	Refused
	VolumeTooSmall
)

// situation is the input of one decision.
type situation struct {
	spec Spec
	was  v1alpha1.SizeStatus
	obs  Observation
	now  time.Time
}

// Decide says which size a cluster is to have, given the one that was last stored.
func Decide(spec Spec, was v1alpha1.SizeStatus, obs Observation, now time.Time) Decision {
	s := situation{spec, was, obs, now}
	d := Decision{UsedBytes: s.usedBytes()}
	s.holdBack(&d)
	grows := spec.Ceiling > 0 && !d.Size.Held
	if grows {
		s.grow(&d.Size)
	}
	s.sizeVolumes(&d)
	s.planOutage(&d)
	if grows {
		s.findObstacle(&d)
		d.restoredDataCrowds = obs.Restoring && slices.ContainsFunc(obs.Instances, func(i Instance) bool {
			return i.MaxMemory > 0 && crowds(i.UsedBytes, i.MaxMemory)
		})
	}
	return d
}

// AwaitsRoom reports whether the choice of a primary has to wait. reconfiguring says that an instance has yet to take
// the maxmemory of the reached limit.
func (d Decision) AwaitsRoom(reconfiguring bool) bool {
	return d.restoredDataCrowds && (d.Growing || reconfiguring)
}

// VolumeSize is the size to ask for a volume that has so many bytes, or for a new one with 0. The result is 0 when the
// memory asks for no more. With autoscaling a volume at least doubles, because clouds allow only a few changes a day.
func (d Decision) VolumeSize(has int64) int64 {
	if has >= d.volumeNeed {
		return 0
	}
	return roundUp(min(max(d.volumeNeed, 2*has), d.volumeMost), 1<<30)
}

func (s situation) usedBytes() int64 {
	var used int64
	if s.obs.Last != nil {
		used = s.obs.Last.Bytes
	}
	for _, i := range s.obs.Instances {
		used = max(used, i.UsedBytes)
	}
	return used
}

// sizeVolumes keeps the volumes a step ahead of the target. Without autoscaling they follow the limit that the pods
// have got, and not the one in the spec: that may be a mistake, and a volume never shrinks.
func (s situation) sizeVolumes(d *Decision) {
	switch limit := s.smallestRunningLimit(); {
	case d.Size.ReachedBytes > 0:
		d.volumeNeed = s.spec.Plan.Volume(s.step(d.Size.TargetBytes))
		d.volumeMost = s.spec.Plan.Volume(s.spec.Ceiling)
	case s.spec.VolumeBytes == 0 && limit != Unbounded:
		d.volumeNeed = s.spec.Plan.Volume(limit)
		d.volumeMost = d.volumeNeed
	}
	smallest := int64(Unbounded)
	for _, i := range s.obs.Instances {
		if i.Volume.GrantedBytes > 0 {
			smallest = min(smallest, i.Volume.GrantedBytes)
		}
	}
	if smallest == Unbounded {
		smallest = s.was.VolumeBytes
	}
	if s.spec.VolumeBytes > 0 && smallest > s.spec.VolumeBytes {
		d.Size.VolumeBytes = smallest
	}
}

// smallestRunningLimit is Unbounded when no pod runs with a limit.
func (s situation) smallestRunningLimit() int64 {
	smallest := int64(Unbounded)
	for _, i := range s.obs.Instances {
		if i.Pod == PodRunning {
			smallest = min(smallest, i.Limit)
		}
	}
	return smallest
}

func (s situation) findObstacle(d *Decision) {
	target, reached := d.Size.TargetBytes, d.Size.ReachedBytes
	switch {
	case reached >= s.spec.Ceiling:
		d.Obstacle = AtCeiling
	case s.spec.Frozen:
		d.Obstacle = Frozen
	case reached < target:
		d.Obstacle, d.Hindered = s.obstacleTo(target, d)
		d.Growing = d.Obstacle == NoObstacle && slices.ContainsFunc(s.obs.Instances, func(i Instance) bool { return i.Pod != PodDown })
	default:
		// Volumes are asked for a step ahead, so their failure is known before it matters.
		d.Obstacle, d.Hindered = s.obstacleTo(s.step(target), d)
	}
}

func (s situation) obstacleTo(limit int64, d *Decision) (obstacle Obstacle, instance string) {
	if outage := d.Size.Outage; outage != nil && outage.Reason == v1alpha1.OutageReschedule {
		return NodeFull, outage.Instance
	}
	for _, i := range s.obs.Instances {
		lacksMemory := i.Limit < d.Size.TargetBytes
		cannotExpand := i.Volume.Expansion == ExpansionFails || (i.Volume.Expansion == ExpansionOffline && !d.ExpandsOffline)
		switch {
		case s.isDown(i, d.Size.ReachedBytes):
		case lacksMemory && i.Resize == ResizeRefused:
			return Refused, i.Name
		case lacksMemory && (i.Resize == ResizeStuck || (i.Resize == ResizeDeferred && d.Size.NextOutageAt != nil)):
			return NodeFull, i.Name
		case cannotExpand && i.Volume.Bytes < s.spec.Plan.Volume(limit):
			return VolumeTooSmall, i.Name
		}
	}
	return NoObstacle, ""
}

func roundUp(bytes, unit int64) int64 { return (bytes + unit - 1) / unit * unit }
