package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/robfig/cron/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	// defaultDrillSchedule leaves the base backup of midnight four hours.
	defaultDrillSchedule = "0 4 * * *"
	// drillRetry keeps a short outage of the store from standing as a failure for a day.
	drillRetry = time.Hour
	// drillStart is how long a drill's pod may be pending. Its deadline counts only once it runs.
	drillStart = 15 * time.Minute
)

var (
	errSchedule = errors.New("is not a schedule")
	errNeverDue = errors.New("there is no such day")
)

// parseSchedule reads a field of spec.backup. Its error is errSchedule.
func parseSchedule(field, text string, now time.Time) (cron.Schedule, error) {
	schedule, err := cron.ParseStandard("TZ=UTC " + text)
	if err == nil && schedule.Next(now).IsZero() {
		err = errNeverDue
	}
	if err != nil {
		return nil, fmt.Errorf("spec.backup.%s %q %w: %w", field, text, errSchedule, err)
	}
	return schedule, nil
}

// drill starts a restore drill when one is due, and reports on the last. Its pod stays until the
// next one, for its log.
func (r *Controller) drill(ctx context.Context, c *v1alpha1.LockstepCluster, pod *corev1.Pod) error {
	const kind = v1alpha1.ConditionBackupVerified
	text, st := cmp.Or(c.Spec.Backup.DrillSchedule, defaultDrillSchedule), c.Status.Backup
	if text == v1alpha1.ScheduleNever {
		meta.RemoveStatusCondition(&c.Status.Conditions, kind)
		return r.remove(ctx, c, pod)
	}
	schedule, err := parseSchedule("drillSchedule", text, r.Now())
	if err != nil {
		setCondition(c, kind, verdict(false, v1alpha1.ReasonInvalidSchedule, err.Error()))
		return nil
	}
	if last := meta.FindStatusCondition(c.Status.Conditions, kind); last == nil || last.Reason == v1alpha1.ReasonInvalidSchedule {
		st.LastDrill = nil
		setCondition(c, kind, unknown(v1alpha1.ReasonDrillPending, "the first drill follows the first base backup"))
	}
	wanted := desired.DrillPod(c, r.Pods)
	r.addDrillMemory(c, wanted)
	if pod != nil {
		if !sameRevision(pod, wanted) {
			return r.remove(ctx, c, pod) // it may be about another archive
		}
		result, ended := drillResult(pod, r.Now())
		if ended.IsZero() {
			return nil
		}
		if st.LastDrill == nil || st.LastDrill.Before(stamp(ended)) {
			if r.retryWithMoreMemory(c, pod) {
				return r.remove(ctx, c, pod)
			}
			reportDrill(c, result, ended)
			return nil // the pod may go once that is stored
		}
	}
	switch {
	case lifecycle.Paused(c) || !drillDue(st, schedule, r.Now()):
		return nil
	case pod != nil:
		return r.remove(ctx, c, pod)
	}
	if err := r.Client.Create(ctx, wanted); client.IgnoreAlreadyExists(err) != nil {
		setCondition(c, kind, verdict(false, string(control.Failed), fmt.Sprintf("create the drill's pod: %v", err)))
	}
	return nil
}

func drillDue(st *v1alpha1.BackupStatus, schedule cron.Schedule, now time.Time) bool {
	if st.LastBase == nil || st.LastDrill == nil {
		return st.LastBase != nil
	}
	failed := !st.LastDrill.Equal(st.LastVerified)
	return !now.Before(schedule.Next(st.LastDrill.Time)) || failed && now.Sub(st.LastDrill.Time) >= drillRetry
}

// drillResult says how and when a drill ended; ended is zero while it goes on.
func drillResult(pod *corev1.Pod, now time.Time) (result control.Result, ended time.Time) {
	created := pod.CreationTimestamp.Time
	if exit := containerOf(pod, desired.ComponentDrill).State.Terminated; exit != nil {
		if exit.FinishedAt.After(created) {
			return resultOf(exit), exit.FinishedAt.Time
		}
		return resultOf(exit), created
	}
	result = control.Result{Outcome: control.Failed, Message: whyNotRunning(pod, desired.ComponentDrill)}
	switch {
	case finished(pod):
		ended = created
	case pod.Status.Phase == corev1.PodPending && now.Sub(created) >= drillStart:
		ended = created.Add(drillStart)
	}
	return result, ended
}

func reportDrill(c *v1alpha1.LockstepCluster, result control.Result, ended time.Time) {
	st, verified := c.Status.Backup, result.Outcome == control.Verified
	st.LastDrill = stamp(ended)
	if verified {
		st.LastVerified, st.RestoreBytes = st.LastDrill, 0
	}
	setCondition(c, v1alpha1.ConditionBackupVerified, verdict(verified, string(result.Outcome), withWarnings(result)))
}

// repairs asks for one base after each drill that has found damage, so that later times do not depend on it.
func repairs(c *v1alpha1.LockstepCluster) []control.BackupRequest {
	last, ended := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionBackupVerified), c.Status.Backup.LastDrill
	if last == nil || ended == nil || last.Reason != string(control.Damaged) && last.Reason != string(control.DigestMismatch) {
		return nil
	}
	return []control.BackupRequest{{Name: "after-damage", UID: fmt.Sprint(ended.Unix())}}
}
