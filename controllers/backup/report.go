package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	// refreshEvery is how often times and messages alone are worth a write. Times move all the
	// while, errors differ in a port or a request ID, and each write triggers the next reconcile.
	refreshEvery = 30 * time.Second
	// watchedEvery stands in for that and for pollEvery while somebody waits: see v1alpha1.AnnotationWatchBackup.
	watchedEvery = time.Second
	// tolerance is how far the archive may be behind its interval: a refresh, and a failover or a new archiver.
	tolerance = time.Minute

	mostItems      = 16 // of a list, as in the CRD
	longestMessage = 4096
)

var conditions = []string{v1alpha1.ConditionBackupCurrent, v1alpha1.ConditionBackupVerified, v1alpha1.ConditionRecovered}

// beginReport drops what the status says of another archive than the spec's.
func beginReport(c *v1alpha1.LockstepCluster) {
	var fresh *v1alpha1.BackupStatus
	if b := c.Spec.Backup; b != nil {
		fresh = &v1alpha1.BackupStatus{Location: desired.ArchiveLocation(b.Destination, c.Name), Archive: desired.ArchiveID(c)}
		if st := c.Status.Backup; st != nil && st.Location == fresh.Location && st.Archive == fresh.Archive {
			return
		}
	}
	c.Status.Backup = fresh
	meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionBackupCurrent)
	meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionBackupVerified)
}

// reportArchive keeps what an archiver does not know yet after its start.
func reportArchive(st *v1alpha1.BackupStatus, archiver control.Status) {
	st.CurrentAsOf = cmp.Or(stamp(archiver.CurrentAsOf), st.CurrentAsOf)
	st.LastWrite = cmp.Or(stamp(archiver.LastWrite), st.LastWrite)
	following := archiver.Source != "" // so it has looked at the store
	if following {
		st.Warnings = archiver.Warnings[:min(len(archiver.Warnings), mostItems)]
	}
	base := archiver.LastBase
	if base == nil {
		if following {
			st.LastBase, st.CurrentAsOf, st.Ranges, st.Set = nil, nil, nil, ""
		}
		return
	}
	st.RestoreBytes = max(st.RestoreBytes, base.Bytes+max(0, archiver.Archived.Offset-base.Position.Offset))
	st.LastBase, st.Ranges, st.Set = stamp(base.Time), nil, base.Set.ID
	for _, r := range archiver.Ranges[max(0, len(archiver.Ranges)-mostItems):] {
		// The API keeps whole seconds. Rounded inwards, both ends can be restored.
		from, to := r.From.Add(time.Second-1).Truncate(time.Second), r.To.Truncate(time.Second)
		if !from.After(to) {
			st.Ranges = append(st.Ranges, v1alpha1.TimeRange{From: metav1.NewTime(from), To: metav1.NewTime(to)})
		}
	}
}

// judgeArchive is the condition BackupCurrent. The archive's age decides; errors only explain it.
func judgeArchive(c *v1alpha1.LockstepCluster, archiver answer, now time.Time) metav1.Condition {
	st, limit := c.Status.Backup, interval(c)+tolerance
	switch current := st.LastBase != nil && st.CurrentAsOf != nil && now.Sub(st.CurrentAsOf.Time) <= limit; {
	case current && archiver.notApplied != nil:
		return verdict(true, v1alpha1.ReasonOldSettings, "backups continue with the previous settings, because the new archiver fails: "+archiver.notApplied.Error())
	case current:
		message := "writes are archived to " + st.Location
		if failure := cmp.Or(archiver.StoreError, archiver.BaseError, archiver.RetentionError); failure != "" {
			message += "; last failure: " + failure
		}
		return verdict(true, v1alpha1.ReasonArchiving, message)
	case errors.Is(archiver.unavailable, errSchedule):
		return verdict(false, v1alpha1.ReasonInvalidSchedule, archiver.unavailable.Error())
	case archiver.unavailable != nil:
		return verdict(false, v1alpha1.ReasonArchiverUnavailable, archiver.unavailable.Error())
	case archiver.StoreError != "":
		return verdict(false, v1alpha1.ReasonStoreFailing, archiver.StoreError)
	case st.LastBase == nil:
		return verdict(false, v1alpha1.ReasonNoBase, cmp.Or(archiver.BaseError, archiver.SourceError, "a base backup is in progress"))
	}
	return verdict(false, v1alpha1.ReasonArchiveBehind, fmt.Sprintf("the archive is more than %v behind: %s",
		limit, cmp.Or(archiver.SourceError, archiver.BaseError, "the archiver is catching up")))
}

func interval(c *v1alpha1.LockstepCluster) time.Duration {
	return cmp.Or(c.Spec.Backup.Interval, &metav1.Duration{Duration: control.DefaultInterval}).Duration
}

// reportRecovery sets the condition Recovered from the first instance's pod, which may be nil. A success is final.
func reportRecovery(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	const kind = v1alpha1.ConditionRecovered
	switch b, r := c.Spec.Bootstrap, c.Status.Recovery; {
	case meta.IsStatusConditionTrue(c.Status.Conditions, kind):
		return
	case b == nil || b.Recovery == nil || b.Recovery.Archive == nil:
		meta.RemoveStatusCondition(&c.Status.Conditions, kind)
		return
	case r != nil && r.Epoch == 0 && r.Phase == v1alpha1.RecoveryRestored: // by whichever instance
		message := withWarnings(control.Result{Message: r.Message, Warnings: r.Warnings})
		setCondition(c, kind, verdict(true, string(control.Restored), message))
		return
	case pod == nil || pod.Annotations[v1alpha1.AnnotationSeed] == "" || desired.CopiesOtherData(pod, c):
		return
	}
	seeder := containerOf(pod, desired.SeedContainerName)
	switch exit := lastExit(seeder); {
	case exit != nil && growsAfter(c, pod, exit): // kubectl lockstep restore would give up on a failure
		setCondition(c, kind, unknown(v1alpha1.ReasonRestoring, "the restore begins again with more memory: "+resultOf(exit).Message))
	case exit != nil && resultOf(exit).Outcome == control.Kept && desired.BeforeFirstPrimary(c):
		setCondition(c, kind, unknown(v1alpha1.ReasonRestoring, "the volumes hold data, which has not been compared with the archive yet"))
	case exit != nil:
		result := resultOf(exit)
		setCondition(c, kind, verdict(result.Outcome.Succeeded(), string(result.Outcome), withWarnings(result)))
	case seeder.State.Running != nil:
		setCondition(c, kind, unknown(v1alpha1.ReasonRestoring, fmt.Sprintf("the restore is in progress; to watch it: kubectl logs -f -n %s %s -c %s", pod.Namespace, pod.Name, seeder.Name)))
	default:
		setCondition(c, kind, unknown(v1alpha1.ReasonRestoring, whyNotRunning(pod, desired.SeedContainerName)))
	}
}

// growsAfter reports whether a restore has ended for lack of memory, and autoscaling gives it more.
func growsAfter(c *v1alpha1.LockstepCluster, pod *corev1.Pod, exit *corev1.ContainerStateTerminated) bool {
	lacksMemory := exit.Reason == "OOMKilled" || resultOf(exit).Outcome == control.NeedsMemory
	return lacksMemory && desired.MemoryLimit(pod) < sized.Ceiling(c)
}

func withWarnings(result control.Result) string {
	return strings.Join(append([]string{result.Message}, result.Warnings...), "\nWarning: ")
}

// store writes the status if that is worth it, and then announces the changes.
func (r *Controller) store(ctx context.Context, stored, c *v1alpha1.LockstepCluster, refresh bool) error {
	// A write now could make a step of the election lose its compare-and-swap.
	if f := c.Status.Failover; f != nil && r.Now().Sub(f.StartedAt.Time) < refreshEvery {
		return nil
	}
	if equality.Semantic.DeepEqual(stored.Status, c.Status) || equality.Semantic.DeepEqual(essence(stored), essence(c)) && !refresh {
		return nil
	}
	if err := r.updateStatus(ctx, c); err != nil || c.ResourceVersion == stored.ResourceVersion {
		r.refreshed.Delete(client.ObjectKeyFromObject(c)) // it is still due
		return err
	}
	r.announce(stored, c)
	return nil
}

func (r *Controller) announce(stored, c *v1alpha1.LockstepCluster) {
	before, now := cmp.Or(stored.Status.Backup, &v1alpha1.BackupStatus{}), cmp.Or(c.Status.Backup, &v1alpha1.BackupStatus{})
	warnings := slices.DeleteFunc(slices.Clone(now.Warnings), func(w string) bool { return slices.Contains(before.Warnings, w) })
	if len(warnings) > 0 { // in one event: the recorder would take a second one for a repetition
		r.Events.Eventf(c, nil, corev1.EventTypeWarning, "ArchiveWarning", "ReadArchive", "%s", decide.Shorten(strings.Join(warnings, "; "), 1024))
	}
	for _, kind := range conditions {
		was, is := meta.FindStatusCondition(stored.Status.Conditions, kind), meta.FindStatusCondition(c.Status.Conditions, kind)
		if is == nil || is.Status == metav1.ConditionUnknown || was != nil && was.Reason == is.Reason {
			continue
		}
		severity := corev1.EventTypeWarning
		beginning := before.LastBase == nil && (is.Reason == v1alpha1.ReasonNoBase || is.Reason == v1alpha1.ReasonArchiverUnavailable)
		if is.Status == metav1.ConditionTrue && is.Reason != v1alpha1.ReasonOldSettings || beginning {
			severity = corev1.EventTypeNormal
		}
		r.Events.Eventf(c, nil, severity, is.Reason, kind, "%s", decide.Shorten(is.Message, 1024))
	}
}

// updateStatus ignores a conflict: the version that has won triggers the next reconcile.
func (r *Controller) updateStatus(ctx context.Context, o client.Object) error {
	if err := r.Client.Status().Update(ctx, o); client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
		return fmt.Errorf("write the status of %s: %w", o.GetName(), err)
	}
	return nil
}

// watched reports whether somebody waits for the times in a cluster's status.
func (r *Controller) watched(c *v1alpha1.LockstepCluster) bool {
	until, err := time.Parse(time.RFC3339, c.Annotations[v1alpha1.AnnotationWatchBackup])
	return err == nil && r.Now().Before(until)
}

// refreshDue reports whether this reconcile is the one in a period that writes times and messages.
func (r *Controller) refreshDue(key client.ObjectKey, period time.Duration) bool {
	if last, ok := r.refreshed.Load(key); ok && r.Now().Sub(last.(time.Time)) < period {
		return false
	}
	r.refreshed.Store(key, r.Now())
	return true
}

// essence is the status without what waits for a refresh.
func essence(c *v1alpha1.LockstepCluster) *v1alpha1.LockstepClusterStatus {
	st := c.Status.DeepCopy()
	if b := st.Backup; b != nil {
		b.CurrentAsOf, b.LastWrite, b.RestoreBytes = nil, nil, 0
		for i := range b.Ranges {
			b.Ranges[i].To = metav1.Time{}
		}
	}
	if current := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionBackupCurrent); current != nil {
		current.Message = ""
	}
	return st
}

func verdict(ok bool, reason, message string) metav1.Condition {
	if ok {
		return metav1.Condition{Status: metav1.ConditionTrue, Reason: reason, Message: message}
	}
	return metav1.Condition{Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

func unknown(reason, message string) metav1.Condition {
	return metav1.Condition{Status: metav1.ConditionUnknown, Reason: reason, Message: message}
}

// setCondition gives no generation to a condition that tells of a past event: kubectl wait would
// ignore it after any change of the spec.
func setCondition(c *v1alpha1.LockstepCluster, kind string, to metav1.Condition) {
	to.Type, to.Message = kind, decide.Shorten(to.Message, longestMessage)
	if kind == v1alpha1.ConditionBackupCurrent || kind == v1alpha1.ConditionRecovered && to.Status != metav1.ConditionTrue {
		to.ObservedGeneration = c.Generation
	}
	meta.SetStatusCondition(&c.Status.Conditions, to)
}

// stamp is a time as the API server keeps it; nil for the zero time.
func stamp(t time.Time) *metav1.Time {
	if t.IsZero() {
		return nil
	}
	return &metav1.Time{Time: t.Truncate(time.Second)}
}
