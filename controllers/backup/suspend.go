package backup

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	// lastUpload is how long the archiver of a hibernated cluster may take before that is reported.
	lastUpload = 15 * time.Second
	// stopSlack is how much later than its last heartbeat a primary may be reported as stopped.
	stopSlack = 2 * time.Second
)

// suspended says why the cluster has no archiver; empty when it needs one.
func suspended(c *v1alpha1.LockstepCluster) string {
	switch {
	case c.Spec.Backup == nil:
		return c.Name + " has no archive: set its spec.backup.destination"
	case desired.BeforeFirstPrimary(c):
		// An archive that was begun now would be one more for a recovery from the same location to choose from.
		return c.Name + " has had no primary yet"
	case c.AwaitsFirstSlots():
		// Otherwise a set that never serves would become the latest one of its name, and its volumes may hold anything.
		return c.Name + " has not been assigned slots by its set yet"
	case lifecycle.Stored(c).Stage == lifecycle.Hibernated:
		return c.Name + " is hibernated"
	}
	return ""
}

// suspend removes the archiver once it has uploaded what it has.
func (r *Controller) suspend(ctx context.Context, c *v1alpha1.LockstepCluster, pods pods, why string) error {
	const kind = v1alpha1.ConditionBackupCurrent
	switch last := meta.FindStatusCondition(c.Status.Conditions, kind); {
	case c.Spec.Backup == nil:
	case desired.BeforeFirstPrimary(c), c.AwaitsFirstSlots(), last != nil && last.Reason == v1alpha1.ReasonBackupSuspended:
		setCondition(c, kind, unknown(v1alpha1.ReasonBackupSuspended, why))
	default:
		pending, err := r.drain(ctx, c, pods)
		stopped := r.Now()
		if primary := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionPrimaryAvailable); primary != nil {
			stopped = primary.LastTransitionTime.Time
		}
		end := judgeEnd(c, why, stopped, pending)
		if err != nil || end.Status == metav1.ConditionFalse && r.Now().Sub(stopped) < lastUpload {
			return err
		}
		stored := last != nil && last.Reason == end.Reason
		if setCondition(c, kind, end); pending || !stored {
			return nil // the archiver is needed until its last report is stored
		}
	}
	r.sessions.Delete(client.ObjectKeyFromObject(c))
	return r.remove(ctx, c, append(pods.archivers, pods.drill)...)
}

// drain has the archivers upload what they hold, and reports whether any of that is left.
func (r *Controller) drain(ctx context.Context, c *v1alpha1.LockstepCluster, pods pods) (pending bool, err error) {
	for _, pod := range pods.archivers {
		s, err := r.session(ctx, c)
		if err != nil {
			return false, err
		}
		if got := s.tell(ctx, pod, control.Assignment{}, callTimeout); !got.Unproven && sameLocation(pod, desired.ArchiverPod(c, r.Pods, "")) {
			reportArchive(c.Status.Backup, got.Status)
			pending = pending || got.Pending
		}
	}
	return pending, nil
}

// judgeEnd is the condition BackupCurrent of a cluster whose primary has stopped.
func judgeEnd(c *v1alpha1.LockstepCluster, why string, stopped time.Time, pending bool) metav1.Condition {
	const advice = "keep its volumes, or wake it until BackupCurrent is true"
	switch end := c.Status.Backup.CurrentAsOf; {
	case end == nil:
		return verdict(false, v1alpha1.ReasonNoBase, why+", and its archive has no backup: "+advice)
	case pending || stopped.Sub(end.Time) > stopSlack:
		return verdict(false, v1alpha1.ReasonArchiveBehind, fmt.Sprintf("%s, and its archive lacks what was written after %s: %s", why, end.UTC().Format(time.RFC3339), advice))
	}
	return unknown(v1alpha1.ReasonBackupSuspended, why)
}
