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
	// MaxOutage is the longest time for which an instance stays stopped. The CSI resizer backs off for up to five minutes
	// and does not notice that the pod is gone. The other five minutes are for detaching and expanding the volume.
	MaxOutage = 10 * time.Minute
	// retryAfterTimeout is the pause after an outage that has not helped. The long pause keeps the instance in service
	// most of the time.
	retryAfterTimeout = time.Hour
	// retryAfterAbort is the pause after an outage that was aborted because another instance failed.
	retryAfterAbort = 5 * time.Minute
)

// planOfflineExpansion starts, continues or ends an outage, and sets d.ExpandsOffline. An outage ends by not being copied
// from the stored size into d.Size. A new outage starts only when all instances are serving, and the pause after a failed
// outage (NextOutageAt) is over.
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
	// Growth may count on an offline expansion only if outages can take place: not during the pause after a failed outage,
	// not during a restore, when no instance serves, and not while a node is full.
	d.ExpandsOffline = d.Size.NextOutageAt == nil && !in.obs.Restoring && !in.anyResizeBlocked()
}

// canSpareOneInstance reports whether a majority, and enough replicas for every write, remain without one instance.
func (in input) canSpareOneInstance() bool {
	instances := len(in.obs.Instances)
	remainingReplicas := instances - 2 // without the primary and the stopped instance
	return instances >= 3 && remainingReplicas >= in.spec.SyncReplicas
}

// allServeExcept reports whether every instance but the named one is serving. With an empty name, all instances must be
// serving.
func (in input) allServeExcept(name string) bool {
	return !slices.ContainsFunc(in.obs.Instances, func(i Instance) bool { return i.Name != name && !i.Serving })
}

// anyResizeBlocked reports whether a kubelet has not carried out a resize, which suggests a full node. On a full node,
// another pod could take the place of a stopped instance, so no outage starts.
func (in input) anyResizeBlocked() bool {
	return slices.ContainsFunc(in.obs.Instances, func(i Instance) bool { return i.Resize == ResizeBlocked })
}

// nextOutage chooses an instance whose volume waits for an offline expansion, or returns nil. The primary goes last, so
// that one switchover is enough.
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

// continueOutage copies the stored outage into size, unless the outage is over. If the outage has timed out or was
// aborted, continueOutage sets the time of the next attempt instead.
func (in input) continueOutage(size *v1alpha1.SizeStatus) {
	outage := in.stored.Outage
	index := slices.IndexFunc(in.obs.Instances, func(i Instance) bool { return i.Name == outage.Instance })
	// Drop the outage if the instance was scaled away, or if the reason is another one: release 0.5.0 also stored outages
	// to move a pod to another node.
	if index < 0 || outage.Reason != v1alpha1.OutageExpandVolume {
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
		// Another instance has failed while this instance is stopped. Abort the outage, so that this instance returns.
		size.NextOutageAt = new(metav1.NewTime(in.now.Add(retryAfterAbort)).Rfc3339Copy())
	default:
		// Another instance is not serving, but this instance still runs, as during the switchover that precedes the
		// primary's outage. Drop the outage without a pause. The outage starts again when all instances are serving.
	}
}
