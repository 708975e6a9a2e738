package decide

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The report on a cluster that migrates, or is a standby.

// bootstrapAfter returns the status.bootstrap to store with a new election. A migration begins and ends with an election.
func (rp report) bootstrapAfter() *v1alpha1.BootstrapStatus {
	switch now := rp.status.Bootstrap; {
	case rp.source.toMoveIn():
		return &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing, From: originAddress(rp.source.originSpec())}
	case rp.facts.movesIn() && rp.source.originLeft():
		return &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapDone, From: now.From, Remark: rp.primary.View.Status.Origin.Remark}
	case rp.facts.movesIn() && rp.source.originSpec() == nil:
		return &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapDone, From: now.From}
	default:
		return now
	}
}

// originProblems are the reasons for which the primary cannot follow its origin without a person's help.
func (rp report) originProblems() (all []Problem) {
	origin, field := Followed(rp.cluster)
	st := rp.primary.View.Status
	keep, originField := "force its promotion", field
	if rp.facts.movesIn() {
		field, keep = "spec.bootstrap", "remove spec.bootstrap"
	}
	if why := rp.source.originRefusal(); why != "" {
		all = append(all, Problem{v1alpha1.ReasonHistoryDiverged, fmt.Sprintf(
			"replication from %s has stopped, because %s. To keep this cluster's data, %s. "+
				"To discard that data, save what you need, then set %s.discardHistory to %s",
			originAddress(origin), why, keep, field, st.History.ReplicationID)})
	}
	if rp.source.originIsFull() {
		all = append(all, Problem{v1alpha1.ReasonSourceFull, fmt.Sprintf(
			"replication from %s has not begun, because %s. Raise its maxmemory, lower its repl-backlog-size, or set %s.allowFull",
			originAddress(origin), st.Origin.SourceFull, originField)})
	}
	if rp.source.originRefusesPassword() {
		secret := origin.PasswordSecret
		all = append(all, Problem{v1alpha1.ReasonPasswordRefused, fmt.Sprintf(
			"%s refuses the password in the key %q of Secret %s, so no new connection can be made: put the current password there",
			originAddress(origin), secret.Key, secret.Name)})
	}
	return all
}

// answerCutover returns the answer to a user's cutover request that is done or refused; nil while the request has to wait, and
// without a request.
func (rp report) answerCutover() *Answer {
	if _, asked := rp.cluster.Annotations[v1alpha1.AnnotationCutover]; !asked || !rp.facts.primaryActs() || rp.status.Failover != nil {
		return nil
	}
	if rp.facts.standsBy() {
		return &Answer{Message: "the cluster is a standby: set spec.standby.promote instead"}
	}
	if !rp.facts.movesIn() {
		if b := rp.status.Bootstrap; b != nil {
			return &Answer{Done: true, Message: fmt.Sprintf("the cluster no longer replicates from %s, and accepts writes", b.From)}
		}
		return &Answer{Message: "the cluster replicates from no other server, so there is nothing to cut over"}
	}
	if f := rp.obs.Cutover; f != nil && (instance.CodeOf(f.Err) == instance.CodeOrigin || f.Failures >= handoverAttempts) {
		// Only the instance knows whether the origin takes writes again, so the message quotes the instance's error.
		return &Answer{Message: fmt.Sprintf("the cutover from %s has failed: %v", rp.status.Bootstrap.From, f.Err)}
	}
	mode := rp.source.cutoverMode()
	if found := rp.source.cutoverObstacle(mode); found == originKeepsWriting || (found == settingsDiffer && mode != instance.CutoverLeave) {
		return &Answer{Message: rp.cutoverReady(mode).Message}
	}
	return nil
}

// cutoverReady returns the condition CutoverReady: whether the migrating cluster could take over the origin's writes now.
func (rp report) cutoverReady(mode instance.CutoverMode) metav1.Condition {
	const kind = v1alpha1.ConditionCutoverReady
	from, name, st := rp.status.Bootstrap.From, rp.status.Primary, rp.primary.View.Status
	switch rp.source.cutoverObstacle(mode) {
	case noFollower:
		return condition(kind, false, v1alpha1.ReasonNotLinked, "no instance replicates from %s at the moment", from)
	case originNeedsAPerson:
		first := rp.originProblems()[0]
		return condition(kind, false, first.Reason, "%s", first.Message)
	case resyncingFromOrigin:
		return condition(kind, false, v1alpha1.ReasonCopying, "%s is in a full resync from %s", name, from)
	case originDisconnected:
		if st.Upstream.LastError != "" {
			return condition(kind, false, v1alpha1.ReasonNotLinked, "%s is disconnected from %s: %s", name, from, st.Upstream.LastError)
		}
		return condition(kind, false, v1alpha1.ReasonNotLinked, "%s is connecting to %s", name, from)
	case lagUnmeasured:
		return condition(kind, false, v1alpha1.ReasonBehind, "%s has not measured its lag behind %s yet", name, from)
	case wouldRefuseWrites:
		return condition(kind, false, v1alpha1.ReasonWouldRefuseWrites, "%s would refuse the writes of %s: %s",
			name, from, st.Refusal.Message)
	case originKeepsWriting:
		return condition(kind, false, v1alpha1.ReasonWritersGoOn, "the writers of %s could not be stopped: %s", from, st.Origin.Obstacle)
	case settingsDiffer:
		return condition(kind, false, v1alpha1.ReasonSettingsDiffer,
			"applications would get other results than from %s: %s. To go on anyway: kubectl lockstep cutover %s --accept-differences",
			from, st.Origin.Differences, rp.cluster.Name)
	case writingAOF:
		return condition(kind, false, v1alpha1.ReasonCopying, "%s is still writing the data from %s to its AOF", name, from)
	case primaryBehind:
		return condition(kind, false, v1alpha1.ReasonBehind, "%s is still catching up with %s", name, from)
	case replicaBehind:
		who, _ := rp.source.straggler()
		return condition(kind, false, v1alpha1.ReasonBehind, "%s is connected to %s, but is still catching up or has stopped answering",
			who, name)
	case noObstacle:
	}
	// This holds back only the offer. A cutover that is asked for goes ahead, or a lost node could tie the cluster to a failing origin.
	if ready, wanted := rp.readyInstances(), rp.cluster.Spec.Instances; ready < wanted {
		return condition(kind, false, v1alpha1.ReasonBehind,
			"%s has caught up with %s, but only %d of %d instances are ready, so the last writes could be on the primary alone",
			name, from, ready, wanted)
	}
	uncompared := ""
	if st.Origin.Uncompared != "" {
		uncompared = " (not compared: " + st.Origin.Uncompared + ")"
	}
	return condition(kind, true, v1alpha1.ReasonInStep,
		"%s has caught up with %s%s; to take over the writes, run: kubectl lockstep cutover %s", name, from, uncompared, rp.cluster.Name)
}

// readyInstances is status.readyInstances.
func (rp report) readyInstances() (ready int32) {
	for _, m := range rp.obs.Members {
		if rp.facts.ready(m) && !m.Pod.Deleting && !rp.facts.excluded(m) {
			ready++
		}
	}
	return ready
}

// standbyAfter returns the status.standby to store with a new election. An election that demotes or promotes the cluster changes the
// phase, and a promotion also records which writes may be lost.
func (rp report) standbyAfter() *v1alpha1.StandbyStatus {
	if rp.source.toStandBy() {
		return &v1alpha1.StandbyStatus{Phase: v1alpha1.StandbyWaiting, Source: originAddress(&rp.cluster.Spec.Standby.OriginSpec)}
	}
	next := rp.standbySeen()
	if rp.facts.standsBy() && rp.facts.missedPromotion() {
		next.Phase = v1alpha1.StandbyWaiting // an old status may have missed the cluster's promotion, too
	}
	if !rp.facts.standsBy() || (!rp.source.originLeft() && !rp.source.forsakesOrigin()) {
		return next
	}
	next.Phase, next.Promotion = v1alpha1.StandbyPromoted, v1alpha1.PromoteForced
	switch source, _ := rp.source.standbyState(); {
	case source.Drained:
		next.Promotion, next.LagBytes, next.LagSeconds = v1alpha1.PromotePlanned, new(int64(0)), new(int64(0))
		next.Message = "nothing was lost: every write of " + next.Source + " is here"
	case next.CurrentAsOf == nil:
		next.Message = "the cluster continues with the data that it has; it is not known which writes of " + next.Source + " are missing"
	default:
		next.Message = fmt.Sprintf("writes that %s accepted after %s, %ds before the promotion, may be lost",
			next.Source, next.CurrentAsOf.UTC().Format(time.RFC3339), *next.LagSeconds)
		if next.LagBytes != nil && *next.LagBytes > 0 {
			next.Message += fmt.Sprintf("; at least %d bytes of its replication stream are missing", *next.LagBytes)
		}
	}
	return next
}

// standbySeen returns status.standby, updated with the primary's latest report. After a failover, the new primary knows nothing of
// a source that is unreachable, so the stored lag stays.
func (rp report) standbySeen() *v1alpha1.StandbyStatus {
	next := rp.status.Standby.DeepCopy()
	if !rp.facts.standsBy() {
		return next
	}
	if origin, _ := Followed(rp.cluster); origin != nil && originAddress(origin) != next.Source {
		// Another address may be another cluster, whose data must not replace this cluster's data without a check.
		return &v1alpha1.StandbyStatus{Phase: v1alpha1.StandbyWaiting, Source: originAddress(origin)}
	}
	source, ok := rp.source.standbyState()
	if ok && rp.source.originLinked() && rp.primary.View.Status.Upstream.Address == next.Source {
		next.Phase = v1alpha1.StandbyFollowing
	}
	switch {
	case source.LagMillis != nil && next.Phase == v1alpha1.StandbyFollowing:
		at := rp.primary.View.HeardAt.Add(-time.Duration(*source.LagMillis) * time.Millisecond)
		next.CurrentAsOf, next.LagBytes = &metav1.Time{Time: at.Truncate(time.Second)}, source.LagBytes
		next.LagSeconds = new(int64(rp.now.Sub(at) / time.Second))
	case next.CurrentAsOf != nil:
		next.LagSeconds = new(int64(max(0, rp.now.Sub(next.CurrentAsOf.Time)) / time.Second))
	}
	next.Message = ""
	if rp.source.plannedPromotion() {
		next.Message = rp.promotionWaits()
		if f := rp.obs.Cutover; f != nil && next.Message == "" {
			next.Message = fmt.Sprintf("the promotion is tried again: %v", f.Err)
		}
	}
	return next
}

// promotionWaits says what a planned promotion waits for; empty when the promotion can be tried.
func (rp report) promotionWaits() string {
	switch source, _ := rp.source.standbyState(); {
	case rp.source.mayTryPromotion():
		return ""
	case !source.SourceDemoted:
		return "the promotion waits until " + rp.status.Standby.Source +
			" has stopped its writes: set spec.standby on that cluster, or force the promotion if it is lost"
	}
	return "the promotion waits for the last writes of " + rp.status.Standby.Source
}

// standbyInSync returns the condition StandbyInSync.
func (rp report) standbyInSync() metav1.Condition {
	const kind = v1alpha1.ConditionStandbyInSync
	from, st, problems := rp.status.Standby.Source, rp.primary.View.Status, rp.originProblems()
	switch source, ok := rp.source.standbyState(); {
	case !ok || !rp.facts.primaryActs() || st.Upstream == nil:
		return condition(kind, false, v1alpha1.ReasonNotLinked, "no instance replicates from %s at the moment", from)
	case len(problems) > 0:
		return condition(kind, false, problems[0].Reason, "%s", problems[0].Message)
	case source.Waits != "":
		return condition(kind, false, v1alpha1.ReasonWaitingForSource,
			"writes are stopped, and replication from %s has not begun, because %s", from, source.Waits)
	case st.Upstream.State == instance.LinkSyncing:
		return condition(kind, false, v1alpha1.ReasonCopying, "a full resync from %s is in progress", from)
	case source.TooSlow != "" && (!rp.source.originLinked() || Lags(source)):
		return condition(kind, false, v1alpha1.ReasonLinkTooSlow, "%s %s: give its link to %s more bandwidth, or write less there",
			rp.status.Primary, source.TooSlow, from)
	case !rp.source.originLinked():
		return condition(kind, false, v1alpha1.ReasonNotLinked, "%s is disconnected from %s: %s",
			rp.status.Primary, from, orElse(st.Upstream.LastError, "connecting"))
	case source.LagMillis == nil:
		return condition(kind, false, v1alpha1.ReasonBehind, "%s is catching up with %s", rp.status.Primary, from)
	case Lags(source):
		return condition(kind, false, v1alpha1.ReasonBehind, "%s is more than %v behind %s", rp.status.Primary, standbyLagLimit, from)
	}
	return condition(kind, true, v1alpha1.ReasonInStep, "%s has caught up with %s", rp.status.Primary, from)
}
