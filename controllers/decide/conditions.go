package decide

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/decide/stall"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/human"
)

// longestMessage limits a condition's message, in bytes. The API server accepts 32
// KiB, which is too long to read, and errors of webhooks can be longer still.
const longestMessage = 4096

// Problem is something that keeps the cluster from matching its spec. The condition Stalled shows it, and turns true
// when waiting will not help.
type Problem struct {
	Reason  string // of the condition
	Message string // for people: what is wrong, and what to do
}

// SetConditions derives the conditions of a cluster from what was seen, and the phase
// that sums them up.
func SetConditions(c *v1alpha1.LockstepCluster, obs Observation, d Decision, problems []Problem, now time.Time) {
	rp := newReport(c, obs, now)
	verdict := rp.verdict(d, problems)
	c.Status.Problems = verdict.Records
	for _, condition := range rp.conditions(d, problems, verdict) {
		condition.ObservedGeneration = c.Generation
		meta.SetStatusCondition(&c.Status.Conditions, condition)
	}
	if c.Spec.TLS == nil {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionCertificateValid)
	}
	if c.Spec.Durability.MaxLoss == nil {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionLossBounded)
	}
	if !standsBy(&c.Status) {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionStandbyInSync)
	}
	if len(redundancyOf(rp.facts).heldOnCordonedNode()) == 0 {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionDrainable)
	}
	if !MovesIn(&c.Status) {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionCutoverReady)
	}
	c.Status.Phase = phaseOf(c, rp.life, backupFails(c, now) || len(rp.facts.staleReplicas()) > 0)
}

// SetRefused is for a status that the API server accepts only without its
// descriptions: the condition Stalled says so, whatever else is wrong.
func SetRefused(c *v1alpha1.LockstepCluster, message string) {
	stalled := condition(v1alpha1.ConditionStalled, true, v1alpha1.ReasonStatusRefused, "%s", message)
	stalled.ObservedGeneration = c.Generation
	meta.SetStatusCondition(&c.Status.Conditions, stalled)
	c.Status.Phase = phaseOf(c, lifecycle.Stored(c), false) // Stalled outranks a failing backup
}

// conditions derives all conditions from what was seen.
func (rp report) conditions(d Decision, problems []Problem, verdict stall.Verdict) []metav1.Condition {
	conditions := []metav1.Condition{
		rp.primaryAvailable(d), rp.replicationHealthy(d), rp.quorumSatisfied(), rp.backlogSufficient(), rp.failoverInProgress(d),
		rp.rollingUpdate(), rp.storageReady(problems), rp.accessClosed(), rp.usersReady(), stalledCondition(verdict),
		rp.configApplied(), rp.memoryBounded(), rp.replicasConsistent(d),
	}
	if rp.cluster.Spec.TLS != nil {
		conditions = append(conditions, rp.certificateValid())
	}
	if rp.cluster.Spec.Durability.MaxLoss != nil {
		conditions = append(conditions, rp.lossBounded())
	}
	if rp.facts.standsBy() {
		conditions = append(conditions, rp.standbyInSync())
	}
	if rp.facts.movesIn() {
		conditions = append(conditions, rp.cutoverReady(instance.CutoverStop))
	}
	if held := redundancyOf(rp.facts).heldOnCordonedNode(); len(held) > 0 {
		conditions = append(conditions, rp.drainable(held[0]))
	}
	conditions = append(conditions, rp.readyCondition(d, conditions), rp.reconciling(conditions, verdict))
	if rp.obs.TooOld != "" {
		return tooOldConditions(conditions, rp.obs.TooOld)
	}
	return conditions
}

func condition(kind string, status bool, reason, format string, args ...any) metav1.Condition {
	c := metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: Shorten(fmt.Sprintf(format, args...), longestMessage)}
	if status {
		c.Status = metav1.ConditionTrue
	}
	return c
}

// primaryAvailable also names the silent nodes that keep instances from running, and
// so may be why there is no primary.
func (rp report) primaryAvailable(d Decision) metav1.Condition {
	c := rp.primaryTakesWrites(d)
	if c.Status == metav1.ConditionTrue {
		return c
	}
	for _, m := range rp.obs.Members {
		if held := rp.heldBySilentNode(m); held != "" {
			c.Message += "; " + m.Name + ": " + held
		}
	}
	return c
}

func (rp report) primaryTakesWrites(d Decision) metav1.Condition {
	const kind = v1alpha1.ConditionPrimaryAvailable
	st := rp.primary.View.Status
	switch {
	case rp.life.Stage == lifecycle.Waking:
		return condition(kind, false, v1alpha1.ReasonWaking, "%s", rp.words.explained(rp.election.awaitWake()).Message)
	case d.Step.Why == WhyHibernated:
		return condition(kind, false, v1alpha1.ReasonHibernated, "%s", d.Step.Message)
	case rp.status.Failover != nil:
		return condition(kind, false, v1alpha1.ReasonElectionInProgress, "epoch %d: %s", rp.epoch,
			orElse(d.Step.Message, "a primary is being elected"))
	case rp.status.Primary == "":
		return condition(kind, false, v1alpha1.ReasonWaitingForInstances, "%s", orElse(d.Step.Message, "no primary has been elected yet"))
	case !rp.primary.heard() || d.Step.Kind == StepWait:
		return condition(kind, false, v1alpha1.ReasonPrimaryUnreachable, "%s",
			orElse(d.Step.Message, "the operator cannot reach the primary "+rp.status.Primary))
	case Stalled(st, rp.silence):
		return condition(kind, false, v1alpha1.ReasonPrimaryBusy, "%s", orElse(d.Step.Message, rp.status.Primary+" is busy"))
	case rp.facts.standsBy() && rp.facts.primaryActs() && st.Writes == instance.WritesOrigin:
		return condition(kind, false, v1alpha1.ReasonStandby, "the cluster is a standby of %s, and accepts no writes",
			rp.status.Standby.Source)
	case rp.facts.movesIn() && rp.facts.primaryActs() && st.Writes == instance.WritesOrigin:
		return condition(kind, false, v1alpha1.ReasonMovingIn, "%s replicates from %s, which accepts the writes until the cutover",
			rp.status.Primary, rp.status.Bootstrap.From)
	case !rp.facts.primaryActs() || st.Writes != instance.WritesAllowed && st.Writes != instance.WritesPaused:
		return condition(kind, false, v1alpha1.ReasonPrimaryRefusesWrites, "%s refuses writes: %s",
			rp.status.Primary, verdictInWords(st.Writes))
	case len(rp.strayShard()) > 0:
		return condition(kind, false, v1alpha1.ReasonHoldsData, "%s", rp.strayShard()[0].Message)
	case st.Refusal != nil:
		return condition(kind, false, v1alpha1.ReasonPrimaryRefusesWrites, "%s refuses writes: %s%s",
			rp.status.Primary, st.Refusal.Message, rp.words.wayOutOfRefusal())
	case rp.facts.disksPreventQuorum():
		return condition(kind, false, v1alpha1.ReasonPrimaryRefusesWrites,
			"%s cannot acknowledge writes: too few replicas can follow it%s", rp.status.Primary, rp.words.wayWithoutQuorum())
	}
	return condition(kind, true, v1alpha1.ReasonPrimaryTakesWrites, "%s is the primary of epoch %d, and accepts writes",
		rp.status.Primary, rp.epoch)
}

// verdictInWords says why the stored primary has no role or lease that allows writes.
func verdictInWords(v instance.WriteVerdict) string {
	switch v {
	case instance.WritesLeaseExpired:
		return "its lease has expired, because neither a majority of the instances nor the operator has renewed it in time"
	case instance.WritesFenced:
		return "it has given up its role, or knows of a later epoch"
	case instance.WritesLoading:
		return "it is loading its data"
	default:
		return "it has not taken the role of the primary yet"
	}
}

func orElse(text, otherwise string) string {
	if text != "" {
		return text
	}
	return otherwise
}

func (rp report) replicationHealthy(d Decision) metav1.Condition {
	const kind = v1alpha1.ConditionReplicationHealthy
	if !rp.facts.primaryActs() {
		return condition(kind, false, v1alpha1.ReasonReplicationNotStarted, "there is no primary to replicate from; the condition PrimaryAvailable says why")
	}
	var syncing, apart, outside, diverged []string
	replicas := 0
	for _, m := range rp.obs.Members {
		if m.Name == rp.status.Primary || !m.Wanted {
			continue
		}
		replicas++
		switch {
		case rp.facts.ready(m):
		case m.heard() && m.View.Status.Divergence != nil:
			diverged = append(diverged, m.Name+": "+m.View.Status.Divergence.String())
		case m.heard() && m.View.Status.Upstream != nil && m.View.Status.Upstream.State == instance.LinkSyncing:
			syncing = append(syncing, m.Name)
		case slices.Contains(d.Withheld, m.Name):
			outside = append(outside, m.Name)
		default:
			apart = append(apart, m.Name)
		}
	}
	primary := rp.primary.View.Status
	switch slow, lagging, stale := rp.slowLinks(), rp.laggingReplicas(), rp.facts.staleReplicas(); {
	case replicas == 0:
		return condition(kind, true, v1alpha1.ReasonNoReplicas, "the cluster has one instance")
	case len(diverged) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicaDiverged, "%s; a replica whose data differs from the primary's is never promoted, and needs a full resync", strings.Join(diverged, "; "))
	case primary.Pacing.HeldBack:
		return condition(kind, false, v1alpha1.ReasonWritersHeldBack, "%s", rp.heldBackInWords())
	case len(slow) > 0:
		return condition(kind, false, v1alpha1.ReasonLinkTooSlow, "%s: give the replica more bandwidth or CPU, set spec.replication.compression to Always, or write less", strings.Join(slow, "; "))
	case len(apart) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicaDisconnected,
			"disconnected from the primary %s: %s; status.members has the cause for each replica",
			rp.status.Primary, strings.Join(apart, ", "))
	case len(syncing) > 0:
		message := "a full resync is in progress for " + strings.Join(syncing, ", ")
		if len(outside) > 0 {
			message += "; queued for a full resync: " + strings.Join(outside, ", ")
		}
		return condition(kind, false, v1alpha1.ReasonReplicaResyncing, "%s", message)
	case len(outside) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicaOutsideWindow,
			"queued for a full resync, because the backlog of %s does not reach back far enough: %s",
			rp.status.Primary, strings.Join(outside, ", "))
	case primary.Sync != nil && primary.Sync.Stuck:
		return condition(kind, false, v1alpha1.ReasonWritersHeldBack, "%s", rp.heldBackInWords())
	case len(lagging) > 0 && replicationReason(rp.status) == v1alpha1.ReasonLinkTooSlow:
		// The primary measures a link only while its socket is full, so that verdict comes and goes during one lag.
		return *meta.FindStatusCondition(rp.status.Conditions, kind)
	case len(stale) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicasStale,
			"these replicas are too far behind %s for readers, and a failover could lose what they lack: %s; "+
				"give them more bandwidth or CPU, or write less", rp.status.Primary, strings.Join(stale, ", "))
	case len(lagging) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicasLag,
			"these replicas lag seconds behind %s, so a failover could lose those writes, and node drains may have to wait: %s; "+
				"give them more bandwidth or CPU, or write less", rp.status.Primary, strings.Join(lagging, ", "))
	}
	follow := fmt.Sprintf("%d of %d replicas are connected to %s", replicas, replicas, rp.status.Primary)
	if reason, words := crowdingInWords(redundancyOf(rp.facts)); reason != "" {
		return condition(kind, true, reason, "%s, but %s", follow, words)
	}
	return condition(kind, true, v1alpha1.ReasonAllReplicasConnected, "%s", follow)
}

func (rp report) backlogSufficient() metav1.Condition {
	const kind = v1alpha1.ConditionBacklogSufficient
	verdict, bytes := rp.upkeep.judgeBacklog(), rp.upkeep.backlogBytes()
	length, unlimited, _ := lasts(rp.primary.View.Status, bytes)
	switch {
	case verdict == backlogExceedsMemory:
		asked, room := rp.cluster.Spec.Replication.Backlog.Memory, sized.InForce(rp.cluster).Spec.BacklogRoom()
		return condition(kind, false, v1alpha1.ReasonBacklogTooLarge,
			"spec.replication.backlog.memory of %v does not fit the memory limit, so the backlog is capped at %dMi: lower the field to that size, or raise spec.resources.limits.memory to %dMi or more",
			&asked, room>>20, v1alpha1.MemoryLimitFor((asked.Value()-1)>>20+1))
	case verdict == backlogUnmeasured:
		c := condition(kind, false, v1alpha1.ReasonWindowUnknown, "the write rate has not been measured yet")
		c.Status = metav1.ConditionUnknown
		return c
	case unlimited:
		return condition(kind, true, v1alpha1.ReasonWindowSufficient, "there are no writes, so the backlog covers a disconnection of any length")
	}
	rate := *rp.primary.View.Status.Window.WriteBytesPerSecond
	now := fmt.Sprintf("the backlog (%s) covers %s of writes at %s/s", human.Bytes(bytes), human.Duration(length), human.Bytes(int64(rate)))
	switch verdict {
	case backlogGrowing:
		planned := human.Bytes(rp.upkeep.plannedBacklogBytes())
		c := condition(kind, false, v1alpha1.ReasonWindowUnknown, "%s, and is growing to %s", now, planned)
		c.Status = metav1.ConditionUnknown
		return c
	case backlogNearlyUsedUp:
		name, lag := rp.upkeep.nearBacklogEnd(bytes)
		return condition(kind, false, v1alpha1.ReasonReplicaNearEnd, "%s, and %s is %s behind, so it will soon need a full resync: %s",
			now, name, human.Bytes(lag), rp.backlogAdvice(2*bytes>>20))
	case backlogTooShort:
		want := rp.cluster.Spec.Replication.Backlog.MinWindow.Duration
		need := int64(rate * want.Seconds())
		return condition(kind, false, v1alpha1.ReasonWindowTooShort,
			"%s, which is less than spec.replication.backlog.minWindow (%v): %s", now, want, rp.backlogAdvice(need>>20+1))
	default:
		return condition(kind, true, v1alpha1.ReasonWindowSufficient, "%s", now)
	}
}

// backlogAdvice says how to get a backlog of so many MiB, and the room for it.
func (rp report) backlogAdvice(miB int64) string {
	switch spec := &rp.cluster.Spec; {
	case rp.upkeep.growsBacklogOnDisk(): // to set backlog.disk would turn the growth off
		if lacking := rp.upkeep.volumeBytesLacking(miB << 20); lacking > 0 {
			return fmt.Sprintf("the volumes have no space for a larger backlog, so add %dMi or more to spec.storage.size", lacking>>20+1)
		}
		return "raise spec.replication.backlog.minWindow, and the backlog grows"
	case !spec.Storage.Ephemeral:
		miB = max(miB, 64) // the API server accepts no less
		advice := fmt.Sprintf("set spec.replication.backlog.disk to %dMi or more", miB)
		if size := spec.VolumeSize(); miB<<20 >= size.Value() || (rp.primary.Pod.Live && miB<<20 > rp.upkeep.diskRoom()) {
			advice += ", and add as much to spec.storage.size"
		}
		return advice
	case miB<<20 > v1alpha1.LargestBacklog:
		return "no backlog in memory is large enough, so lower spec.replication.backlog.minWindow"
	case miB<<20 > spec.BacklogRoom():
		return fmt.Sprintf("set spec.replication.backlog.memory to %dMi and spec.resources.limits.memory to %dMi or more", miB, v1alpha1.MemoryLimitFor(miB))
	}
	return fmt.Sprintf("set spec.replication.backlog.memory to %dMi or more", miB)
}

func (rp report) failoverInProgress(d Decision) metav1.Condition {
	const kind = v1alpha1.ConditionFailoverInProgress
	f := rp.status.Failover
	if f == nil {
		switch d.Step.Why {
		case WhyDisabled:
			return condition(kind, false, v1alpha1.ReasonFailoverDisabled, "%s", d.Step.Message)
		case WhyNoMajority:
			return condition(kind, false, v1alpha1.ReasonNoMajority, "%s", d.Step.Message)
		case WhyNoCandidate:
			return condition(kind, false, v1alpha1.ReasonNoCandidate, "%s", d.Step.Message)
		case WhyWouldLose:
			return condition(kind, false, v1alpha1.ReasonWouldLoseWrites, "%s", d.Step.Message)
		}
		if waits := rp.switchoverWaits(); waits != "" {
			return condition(kind, false, v1alpha1.ReasonSwitchoverWaiting, "%s", waits)
		}
		return condition(kind, false, v1alpha1.ReasonNoFailover, "no failover or switchover is in progress")
	}
	reason := v1alpha1.ReasonElecting
	switch {
	case f.Phase == v1alpha1.FailoverPromoting:
		reason = v1alpha1.ReasonPromoting
	case d.Step.Why == WhyNoMajority:
		reason = v1alpha1.ReasonNoMajority
	case d.Step.Why == WhyNoCandidate:
		reason = v1alpha1.ReasonNoCandidate
	case d.Step.Why == WhyWouldLose:
		reason = v1alpha1.ReasonWouldLoseWrites
	case f.Target != "" && f.From != "":
		reason = v1alpha1.ReasonSwitchingOver
	}
	return condition(kind, true, reason, "the primary changes in epoch %d (cause: %s): %s", f.Epoch, f.Reason, orElse(d.Step.Message, "the operator is giving the instances their new roles"))
}

func (rp report) rollingUpdate() metav1.Condition {
	const kind = v1alpha1.ConditionRollingUpdate
	var outdated, awaited []string
	for _, m := range rp.obs.Members {
		if m.Wanted && !rp.facts.mustStop(m) && (m.Pod.Outdated || m.Volume.Outdated) {
			outdated = append(outdated, m.Name)
		}
		if m.Wanted && (!rp.facts.ready(m) || (rp.facts.excluded(m) && !m.Pod.Outdated)) {
			awaited = append(awaited, m.Name)
		}
	}
	if rp.obs.UpgradeFails {
		return condition(kind, true, v1alpha1.ReasonUpgradeFails,
			"the operator was upgraded, and a new pod does not start: other clusters are not updated until that pod starts; fix what the condition Stalled reports, or roll the operator back")
	}
	if len(outdated) == 0 && rp.obs.UpdatesAfter != "" {
		return condition(kind, false, v1alpha1.ReasonUpdateLater,
			"the operator was upgraded and updates one cluster at a time: this cluster waits for %s", rp.obs.UpdatesAfter)
	}
	if len(outdated) == 0 {
		return condition(kind, false, v1alpha1.ReasonNoUpdate, "every pod matches the spec")
	}
	if rp.facts.disputed() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting,
			"pods to replace: %s; the update does not move the primary or delete a volume until you have said which data is right: "+
				"see the condition Stalled",
			strings.Join(outdated, ", "))
	}
	if len(awaited) > 0 {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for these instances to be ready: %s",
			strings.Join(outdated, ", "), strings.Join(awaited, ", "))
	}
	if rp.facts.usersHoldUpdate() {
		mistakes, _ := rp.usersReported()
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for you to correct spec.users, because a new pod could lock a user out: %s",
			strings.Join(outdated, ", "), strings.Join(mistakes, "; "))
	}
	if rp.upkeep.rulesUntried() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for the primary to load the current spec.users", strings.Join(outdated, ", "))
	}
	if next := slices.IndexFunc(rp.obs.Members, func(m Member) bool {
		return m.Wanted && m.Pod.Outdated && m.Name != rp.status.Primary
	}); next >= 0 {
		if behind := redundancyOf(rp.facts).awaitedInsteadOf(rp.obs.Members[next]); len(behind) > 0 {
			return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for replicas to catch up with the primary: %s",
				strings.Join(outdated, ", "), strings.Join(namesOf(behind), ", "))
		}
	}
	if rp.election.onlyPrimaryOutdated() && rp.facts.primaryActs() && rp.election.bestTarget() == "" && rp.replicasLagUnpaced() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting,
			"pods to replace: %s; waiting for a replica to catch up, because the primary cannot throttle the writers of its source: "+
				"write less for a moment, or give the replicas more bandwidth", rp.status.Primary)
	}
	if rp.election.onlyPrimaryOutdated() && rp.election.addressMayBeCached() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting,
			"pods to replace: %s; waiting %v for DNS caches to forget the replicas' former addresses, "+
				"which Sentinel clients would connect to", rp.status.Primary, dnsTTL)
	}
	if first, _ := rp.obs.Member(outdated[0]); rp.facts.singleInstance() && first.Claim == ClaimDeleted {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for a second instance, because the only instance's volume claim was deleted, and replacing its pod would delete the data: set spec.instances to 2",
			first.Name)
	}
	if rp.facts.singleInstance() && rp.primary.Volume.Outdated {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting,
			"pods to replace: %s; waiting for a second instance, which is needed to copy the data to the new storage class: "+
				"set spec.instances to 2 for the move", rp.primary.Name)
	}
	return condition(kind, true, v1alpha1.ReasonReplacingPods, "pods to replace: %s", strings.Join(outdated, ", "))
}

func (rp report) storageReady(problems []Problem) metav1.Condition {
	const kind = v1alpha1.ConditionStorageReady
	if rp.cluster.Spec.Storage.Ephemeral {
		return rp.ephemeralStorageReady()
	}
	// These reasons come first, because they explain the others.
	for _, one := range problems {
		if one.Reason == v1alpha1.ReasonVolumesCannotGrow || one.Reason == v1alpha1.ReasonStorageClassMissing {
			return condition(kind, false, one.Reason, "%s", one.Message)
		}
	}
	if deleted := rp.deletedClaims(); len(deleted) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesDeleted, "%s", strings.Join(deleted, "; "))
	}
	var pending []string
	for _, m := range rp.obs.Members {
		if m.Wanted && !m.Claim.HasVolume() {
			pending = append(pending, m.Name)
		}
	}
	if len(pending) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesPending,
			"waiting for a volume: %s; if this lasts, kubectl describe pvc says why; "+
				"if the storage has a minimum size, set spec.storage.size", strings.Join(pending, ", "))
	}
	small := rp.smallVolumes()
	if c, failing := rp.disksCondition(small...); failing { // a full volume fails, and then the size is what helps
		return c
	}
	if len(small) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall, "%s", strings.Join(small, "; "))
	}
	if why := rp.volumeBelowMemory(); why != "" {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall, "%s", why)
	}
	return rp.unlessDisksAreSlow(
		condition(kind, true, v1alpha1.ReasonVolumesBound, "every instance has its volume%s", rp.obs.Size.StorageRemark))
}

// deletedClaims describes each volume claim that was deleted, and that only its pod still holds.
func (rp report) deletedClaims() []string {
	var deleted []string
	for _, m := range rp.obs.Members {
		if rp.upkeep.hasToRun(m) && m.Claim == ClaimDeleted && m.Pod.State == PodRunning && !m.Pod.Deleting {
			deleted = append(deleted, fmt.Sprintf(
				"the volume claim %s was deleted, and Kubernetes removes the volume as soon as the pod %s is gone: "+
					"delete that pod once another instance has the data, as a ready replica does, or if you do not need the data",
				desired.ClaimName(m.Name), m.Name))
		}
	}
	return deleted
}

// ephemeralStorageReady warns before the kubelet evicts pods for their snapshots. An instance
// cannot see that limit: it reports the free room of its node's disk.
func (rp report) ephemeralStorageReady() metav1.Condition {
	const kind = v1alpha1.ConditionStorageReady
	if c, failing := rp.disksCondition(); failing {
		return c
	}
	var next int64
	for _, m := range rp.obs.Members {
		if m.heard() && m.View.Status.Volume != nil {
			next = max(next, m.View.Status.Volume.NextSnapshotBytes)
		}
	}
	if next > desired.LargestEphemeralSnapshot(rp.cluster) {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall,
			"the data has outgrown its ephemeral storage, and the kubelet may evict the pods for their snapshots: set spec.storage.size to %dGi", roundedGi(next))
	}
	if why := rp.obs.Size.StorageTooSmall; why != "" {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall, "%s", why)
	}
	return rp.unlessDisksAreSlow(condition(kind, true, v1alpha1.ReasonEphemeralStorage,
		"storage is ephemeral: an instance loses its copy of the data when its pod is deleted"))
}

// roundedGi rounds bytes up to a power of two of GiB, because a condition must not change with
// every write.
func roundedGi(bytes int64) int64 {
	gi := int64(1)
	for gi <= (bytes-1)>>30 {
		gi *= 2
	}
	return gi
}

// smallVolumes describes each instance in touch whose next snapshot would not fit its volume. The
// size that it names has room for three snapshots, and for the next one beside what the volume holds now.
func (rp report) smallVolumes() []string {
	var small []string
	for _, m := range rp.obs.Members {
		if !m.heard() {
			continue
		}
		v := m.View.Status.Volume
		if v == nil || v.FreeBytes >= v.NextSnapshotBytes+v.NextSnapshotBytes/4 {
			continue
		}
		// A file system is smaller than its claim: without the eighth, 7.8 GiB of an 8Gi claim would get 8Gi again.
		enough := roundedGi(max(3*v.NextSnapshotBytes, v.SizeBytes+v.SizeBytes/8-v.FreeBytes+v.NextSnapshotBytes+v.NextSnapshotBytes/4))
		small = append(small, fmt.Sprintf("%s has too little free space on its volume for the next snapshot: set spec.storage.size to %dGi", m.Name, enough))
	}
	return small
}

// withReason returns the first of the conditions that has one of the reasons; nil when none has.
func withReason(conditions []metav1.Condition, reasons ...string) *metav1.Condition {
	if i := slices.IndexFunc(conditions, func(c metav1.Condition) bool { return slices.Contains(reasons, c.Reason) }); i >= 0 {
		return &conditions[i]
	}
	return nil
}

func (rp report) readyCondition(d Decision, others []metav1.Condition) metav1.Condition {
	const kind = v1alpha1.ConditionReady
	available := rp.primaryAvailable(d)
	serves := "accepts writes"
	if available.Reason == v1alpha1.ReasonStandby {
		if inSync := rp.standbyInSync(); inSync.Status != metav1.ConditionTrue {
			return condition(kind, false, v1alpha1.ReasonStandby, "%s", inSync.Message)
		}
		serves = "replicates from " + rp.status.Standby.Source
	} else if available.Status != metav1.ConditionTrue {
		if rp.epoch == 0 {
			return condition(kind, false, v1alpha1.ReasonCreating, "%s", available.Message)
		}
		refuses := available.Reason == v1alpha1.ReasonPrimaryRefusesWrites && rp.facts.primaryActs()
		if refuses && rp.memoryFull() {
			return condition(kind, false, v1alpha1.ReasonMemoryFull, "%s", rp.memoryFullMessage())
		}
		if refuses || available.Reason == v1alpha1.ReasonMovingIn || rp.life.Stage != lifecycle.Running {
			return condition(kind, false, available.Reason, "%s", available.Message)
		}
		return condition(kind, false, v1alpha1.ReasonNoPrimary, "%s", available.Message)
	}
	if rp.obs.Unrouted {
		return condition(kind, false, v1alpha1.ReasonNoRoute,
			"the Service %s could not be pointed at %s; the condition Stalled says why",
			desired.ReadWriteName(rp.cluster.Name), rp.status.Primary)
	}
	ready, wanted := 0, 0
	for _, m := range rp.obs.Members {
		wanted += oneIf(m.Wanted)
		ready += oneIf(m.Wanted && rp.facts.ready(m) && !m.Pod.Deleting && !rp.facts.excluded(m))
	}
	if ready < wanted {
		return condition(kind, false, v1alpha1.ReasonInstancesNotReady, "%d of %d instances are ready", ready, wanted)
	}
	if reason, why := rp.lockedOut(); reason != "" {
		return condition(kind, false, reason, "%s", why)
	}
	// Pipelines wait for this condition after a change.
	if c := withReason(others, v1alpha1.ReasonSpecInvalid, v1alpha1.ReasonDurabilityReduced,
		v1alpha1.ReasonDataDoesNotFit, v1alpha1.ReasonAwaitsAOFRewrite, v1alpha1.ReasonResizeInfeasible,
		v1alpha1.ReasonReplacingPods, v1alpha1.ReasonUpdateWaiting, v1alpha1.ReasonConfigPending, v1alpha1.ReasonPrimaryAlone); c != nil {
		return condition(kind, false, c.Reason, "%s", c.Message)
	}
	return condition(kind, true, v1alpha1.ReasonAllInstancesReady, "%d of %d instances are ready, and %s %s",
		ready, wanted, rp.status.Primary, serves)
}

func (rp report) writesAwaitGrowth() bool {
	if !rp.facts.primaryActs() {
		return false
	}
	memory := rp.primary.View.Status.Memory
	return memory != nil && memory.WritesDelayed
}

// reconciling is true while the cluster is on its way to what the spec asks for.
func (rp report) reconciling(others []metav1.Condition, verdict stall.Verdict) metav1.Condition {
	const kind = v1alpha1.ConditionReconciling
	surplus, missing := 0, 0
	for _, m := range rp.obs.Members {
		surplus += oneIf((!m.Wanted || rp.facts.mustStop(m)) && m.Pod.State != PodMissing)
		missing += oneIf(rp.upkeep.hasToRun(m) && !rp.facts.mustStop(m) && m.Pod.State == PodMissing)
	}
	switch {
	case verdict.Waits():
		return condition(kind, true, verdict.Reason, "%s", verdict.Message)
	case rp.life.Paused:
		return condition(kind, false, v1alpha1.ReasonPaused, "spec.paused is true: pods, volume claims and services are left as they are")
	case rp.life.Stage == lifecycle.Hibernated:
		return condition(kind, false, v1alpha1.ReasonHibernated, "all instances are stopped, and their volumes are kept")
	case surplus > 0 || missing > 0:
		message := fmt.Sprintf("pods to create: %d, pods to remove: %d", missing, surplus)
		if waits := rp.shrinkingWaits(); waits != "" {
			message += "; " + waits
		}
		return condition(kind, true, v1alpha1.ReasonScaling, "%s", message)
	case meta.IsStatusConditionTrue(others, v1alpha1.ConditionRollingUpdate):
		return condition(kind, true, v1alpha1.ReasonUpdating, "pods are being replaced")
	case !rp.facts.allReady() || rp.status.Failover != nil:
		return condition(kind, true, v1alpha1.ReasonProgressing, "waiting for instances to become ready; status.members has the state of each")
	case rp.writesAwaitGrowth():
		return condition(kind, true, v1alpha1.ReasonGrowing,
			"%s is full, and writes wait for more memory; the condition CanGrow shows the progress of the resize", rp.status.Primary)
	}
	if c := withReason(others, v1alpha1.ReasonConfigPending, v1alpha1.ReasonLossBoundBegins); c != nil {
		return condition(kind, true, c.Reason, "%s", c.Message)
	}
	if reason, why := rp.lockedOut(); reason != "" {
		return condition(kind, true, reason, "%s", why)
	}
	return condition(kind, false, v1alpha1.ReasonUpToDate, "the cluster matches the spec")
}

// Shorten ends a text that is longer than limit bytes, between two characters.
func Shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	end := limit - len(" ...")
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + " ..."
}
