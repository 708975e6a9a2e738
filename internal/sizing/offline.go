package sizing

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Some storage expands a volume only while no pod uses it. The operator then stops one instance at a time, and stores
// that decision as status.size.outage.

const (
	// MaxOutage is how long an instance stays stopped. The CSI resizer backs off for up to five minutes and does not
	// notice that the pod is gone. The other five minutes are for detaching and expanding the volume.
	MaxOutage = 10 * time.Minute
	// retryAfterTimeout is the pause after an outage that has not helped. It keeps the instance in service most of the time.
	retryAfterTimeout = time.Hour
	// retryAfterAbort is the pause after an outage that was aborted because another instance failed.
	retryAfterAbort = 5 * time.Minute
)

// planOfflineExpansion starts, continues or ends an outage.
func (in input) planOfflineExpansion(d *Decision) {
	if next := in.stored.NextOutageAt; next != nil && in.now.Before(next.Time) {
		d.Size.NextOutageAt = next
	}
	switch {
	case in.spec.Paused || !in.canSpareOneInstance():
		return
	case in.stored.Outage != nil:
		in.continueOutage(&d.Size)
	case d.Size.NextOutageAt == nil && in.allServeExcept(""):
		d.Size.Outage = in.nextOutage()
	}
	d.ExpandsOffline = d.Size.NextOutageAt == nil && !in.obs.Restoring && !in.anyResizeBlocked()
}

// canSpareOneInstance reports whether a majority, and enough replicas for every write, remain without one instance.
func (in input) canSpareOneInstance() bool {
	instances := len(in.obs.Instances)
	remainingReplicas := instances - 2
	return instances >= 3 && remainingReplicas >= in.spec.SyncReplicas
}

// allServeExcept reports whether every instance but the named one is serving.
func (in input) allServeExcept(name string) bool {
	return !slices.ContainsFunc(in.obs.Instances, func(i Instance) bool { return i.Name != name && !i.Serving })
}

// anyResizeBlocked reports whether a node is known to be full. Another pod could then take the room of a stopped instance.
func (in input) anyResizeBlocked() bool {
	return slices.ContainsFunc(in.obs.Instances, func(i Instance) bool { return i.Resize == ResizeBlocked })
}

// nextOutage chooses the instance to stop, or returns nil. The primary goes last, so that one switchover is enough.
func (in input) nextOutage() *v1alpha1.SizeOutage {
	if in.anyResizeBlocked() {
		return nil
	}
	var outage *v1alpha1.SizeOutage
	for _, i := range in.obs.Instances {
		if i.Volume.Expansion != ExpansionOffline {
			continue
		}
		outage = &v1alpha1.SizeOutage{Instance: i.Name, Reason: v1alpha1.OutageExpandVolume, Since: metav1.NewTime(in.now).Rfc3339Copy()}
		if !i.Primary {
			break
		}
	}
	return outage
}

// continueOutage copies the stored outage into size, unless the outage is over.
func (in input) continueOutage(size *v1alpha1.SizeStatus) {
	outage := in.stored.Outage
	index := slices.IndexFunc(in.obs.Instances, func(i Instance) bool { return i.Name == outage.Instance })
	if index < 0 || outage.Reason != v1alpha1.OutageExpandVolume { // 0.5.0 also stored outages to move a pod
		return
	}
	stopped := in.obs.Instances[index]
	switch expansion := stopped.Volume.Expansion; {
	case expansion == ExpansionNone || expansion == ExpansionAwaitsMount:
		// The storage driver has finished.
	case in.now.Sub(outage.Since.Time) >= MaxOutage:
		size.NextOutageAt = new(metav1.NewTime(in.now.Add(retryAfterTimeout)).Rfc3339Copy())
	case in.allServeExcept(stopped.Name):
		size.Outage = outage
	case stopped.Pod != PodRunning:
		size.NextOutageAt = new(metav1.NewTime(in.now.Add(retryAfterAbort)).Rfc3339Copy())
	default:
		// The instance still has its pod, as during the switchover that precedes the primary's outage. The outage starts
		// again when all instances are serving.
	}
}
