package decide

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A cluster can run a server that is older than release 0.8.0, through spec.image or because that release was skipped. Every
// decision would misread the fields that such a server does not send, so none is made. The operator only renews the primary's
// lease, keeps the Services' endpoints, and reports. This file is the only place that asks for a server's age.

// TooOld returns the message for a cluster that the operator has to leave untouched; empty for any other cluster.
func TooOld(c *v1alpha1.LockstepCluster, members []Member) string {
	var old []string
	for _, m := range members {
		if hasPod(m) && m.View.PodUID == m.Pod.UID && predatesFloor(m.View.Status) {
			old = append(old, m.Name)
		}
	}
	if len(old) > 0 {
		return fmt.Sprintf("the server of %s is older than 0.8.0, so this operator leaves the cluster untouched, and cannot fail over. "+
			"Upgrade through 0.8.0: take any older version out of spec.image, install the operator of 0.8.0, "+
			"and wait until it has updated the pods", strings.Join(old, ", "))
	}
	if stored := storedTooOld(c); stored != nil && mayStillBeOld(c, members, stored) {
		return stored.Message
	}
	return ""
}

func storedTooOld(c *v1alpha1.LockstepCluster) *metav1.Condition {
	stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
	if stalled == nil || stalled.Reason != v1alpha1.ReasonInstancesTooOld {
		return nil
	}
	return stalled
}

// predatesFloor reports whether a status shows a server older than 0.8.0. Status.Version cannot tell, because it is whatever the
// builder of the image has chosen. Every server since 0.7.0 reports its Disk, also while it loads. A server of 0.7.0 shows
// its age only while it writes the stream.
func predatesFloor(st *instance.Status) bool {
	if st == nil || st.BootID == "" { // the server has not described itself yet
		return false
	}
	return st.Disk == nil || (st.Pacing.Supported && !st.Pacing.PerReplica)
}

// mayStillBeOld keeps a stored verdict when the evidence for it is gone: the old server is unreachable, or was a primary of 0.7.0
// and has restarted. The verdict ends when all pods of its time are gone, or when all of those have answered and the primary
// shows that it is not old.
func mayStillBeOld(c *v1alpha1.LockstepCluster, members []Member, stored *metav1.Condition) bool {
	primaryIsNew := slices.ContainsFunc(members, func(m Member) bool {
		st := m.View.Status
		return m.Name == c.Status.Primary && st != nil && (st.Pacing.PerReplica || st.Writes == instance.WritesOrigin)
	})
	return slices.ContainsFunc(members, func(m Member) bool {
		ofThatTime := hasPod(m) && !m.Pod.CreatedAt.After(stored.LastTransitionTime.Time)
		return ofThatTime && (!primaryIsNew || m.View.Status == nil)
	})
}

// tooOldConditions claims nothing that rests on the fields of an old server, except whether the primary takes writes.
func tooOldConditions(all []metav1.Condition, message string) []metav1.Condition {
	const reason = v1alpha1.ReasonInstancesTooOld
	for i, c := range all {
		switch c.Type {
		case v1alpha1.ConditionPrimaryAvailable:
		case v1alpha1.ConditionStalled:
			all[i] = condition(c.Type, true, reason, "%s", message)
		case v1alpha1.ConditionReady, v1alpha1.ConditionReconciling:
			all[i] = condition(c.Type, false, reason, "%s", message)
		default:
			all[i] = condition(c.Type, false, reason, "the operator does not check this; the condition Stalled says why")
			all[i].Status = metav1.ConditionUnknown
		}
	}
	return all
}
