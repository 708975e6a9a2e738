package sizing

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Some instances cannot grow while they run. A node autoscaler adds a node only for a pod that is pending, and some
// storage expands only a volume that no pod uses. So one instance at a time is taken out of service.

const (
	// LongestOutage is enough for a cloud to add a node, or to expand a volume.
	LongestOutage = 5 * time.Minute
	// outageRest follows an outage that has not helped, so that a replica is away for a twelfth of the time at most.
	outageRest = time.Hour
	// interruptedRest follows an outage that was called off for the loss of another instance.
	interruptedRest = 5 * time.Minute
)

// StartLimit is the memory limit of a new pod in a cluster that autoscales. It is not the target, for which no node
// may have room: two lost pods would then cost the quorum. Only a pod that looks for a larger node asks for that.
func StartLimit(size v1alpha1.SizeStatus, instance string) int64 {
	if Reschedules(size, instance) {
		return size.TargetBytes
	}
	return max(size.ReachedBytes, size.RestoreBytes)
}

// Reschedules reports whether an instance is to get a new pod because its node is full.
func Reschedules(size v1alpha1.SizeStatus, instance string) bool {
	return size.Outage != nil && size.Outage.Reason == v1alpha1.OutageReschedule && size.Outage.Instance == instance
}

func (s situation) planOutage(d *Decision) {
	if next := s.was.NextOutageAt; next != nil && s.now.Before(next.Time) {
		d.Size.NextOutageAt = next
	}
	switch {
	case s.spec.Frozen || !s.canSpareOne():
		return
	case s.was.Outage != nil:
		s.continueOutage(&d.Size)
	case d.Size.NextOutageAt == nil && s.allServeBut(""):
		d.Size.Outage = s.nextOutage(d.Size)
	}
	d.ExpandsOffline = d.Size.NextOutageAt == nil && !s.obs.Restoring
}

// canSpareOne reports whether a majority, and enough replicas for every write, remain without one instance.
func (s situation) canSpareOne() bool {
	n := len(s.obs.Instances)
	return n >= 3 && n-2 >= s.spec.SyncReplicas
}

func (s situation) allServeBut(name string) bool {
	return !slices.ContainsFunc(s.obs.Instances, func(i Instance) bool { return i.Name != name && !i.Serves })
}

// nextOutage takes the primary last, which then needs only one switchover.
func (s situation) nextOutage(size v1alpha1.SizeStatus) *v1alpha1.SizeOutage {
	var next *v1alpha1.SizeOutage
	for _, i := range s.obs.Instances {
		outage := &v1alpha1.SizeOutage{Instance: i.Name, Since: metav1.NewTime(s.now).Rfc3339Copy()}
		switch {
		case i.Volume.Expansion == ExpansionOffline:
			outage.Reason = v1alpha1.OutageExpandVolume
		case needsAnotherNode(i, size):
			outage.Reason = v1alpha1.OutageReschedule
		default:
			continue
		}
		if !i.Primary {
			return outage
		}
		next = outage
	}
	return next
}

func needsAnotherNode(i Instance, size v1alpha1.SizeStatus) bool {
	return size.ReachedBytes > 0 && i.Resize == ResizeStuck && i.Limit < size.TargetBytes
}

// continueOutage keeps the stored outage, or ends it.
func (s situation) continueOutage(size *v1alpha1.SizeStatus) {
	outage := s.was.Outage
	at := slices.IndexFunc(s.obs.Instances, func(i Instance) bool { return i.Name == outage.Instance })
	if at < 0 {
		return
	}
	switch i := s.obs.Instances[at]; {
	case hasServedItsPurpose(outage.Reason, i, *size):
	case s.now.Sub(outage.Since.Time) >= LongestOutage:
		size.NextOutageAt = new(metav1.NewTime(s.now.Add(outageRest)).Rfc3339Copy())
	case s.allServeBut(i.Name):
		size.Outage = outage
	case i.Pod != PodRunning:
		size.NextOutageAt = new(metav1.NewTime(s.now.Add(interruptedRest)).Rfc3339Copy())
	default:
		// It still has its pod, as during the switchover that comes first. The outage begins anew when all serve.
	}
}

func hasServedItsPurpose(reason v1alpha1.OutageReason, i Instance, size v1alpha1.SizeStatus) bool {
	if reason == v1alpha1.OutageExpandVolume {
		return i.Volume.Expansion == ExpansionNone
	}
	return size.ReachedBytes == 0 || (i.Pod == PodRunning && !needsAnotherNode(i, size))
}
