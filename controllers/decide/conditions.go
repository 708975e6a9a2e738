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
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/human"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
	"github.com/lockstep-db/lockstep/internal/stall"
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
	s := newSituation(c, obs, now)
	verdict := s.verdict(d, problems)
	c.Status.Problems = verdict.Records
	for _, condition := range s.conditions(d, problems, verdict) {
		condition.ObservedGeneration = c.Generation
		meta.SetStatusCondition(&c.Status.Conditions, condition)
	}
	if c.Spec.TLS == nil {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionCertificateValid)
	}
	if !standsBy(&c.Status) {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionStandbyInSync)
	}
	if !MovesIn(&c.Status) {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionCutoverReady)
	}
	c.Status.Phase = phaseOf(c, s.life, backupFails(c, now))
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
func (s situation) conditions(d Decision, problems []Problem, verdict stall.Verdict) []metav1.Condition {
	conditions := []metav1.Condition{
		s.primaryAvailable(d), s.replicationHealthy(d), s.quorumSatisfied(), s.backlogSufficient(), s.failoverInProgress(d),
		s.rollingUpdate(), s.storageReady(problems), s.accessClosed(), s.usersReady(), stalledCondition(verdict),
		s.configApplied(), s.memoryBounded(), s.replicasConsistent(d),
	}
	if s.cluster.Spec.TLS != nil {
		conditions = append(conditions, s.certificateValid())
	}
	if s.standsBy() {
		conditions = append(conditions, s.standbyInSync())
	}
	if s.movesIn() {
		conditions = append(conditions, s.cutoverReady(instance.CutoverStop))
	}
	conditions = append(conditions, s.readyCondition(d, conditions), s.reconciling(conditions, verdict))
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
func (s situation) primaryAvailable(d Decision) metav1.Condition {
	c := s.primaryTakesWrites(d)
	if c.Status == metav1.ConditionTrue {
		return c
	}
	for _, m := range s.obs.Members {
		if held := s.heldBySilentNode(m); held != "" {
			c.Message += "; " + m.Name + ": " + held
		}
	}
	return c
}

func (s situation) primaryTakesWrites(d Decision) metav1.Condition {
	const kind = v1alpha1.ConditionPrimaryAvailable
	st := s.primary.View.Status
	switch {
	case s.life.Stage == lifecycle.Waking:
		return condition(kind, false, v1alpha1.ReasonWaking, "%s", s.awaitWake().Message)
	case d.Step.Why == WhyHibernated:
		return condition(kind, false, v1alpha1.ReasonHibernated, "%s", d.Step.Message)
	case s.status.Failover != nil:
		return condition(kind, false, v1alpha1.ReasonElectionInProgress, "epoch %d: %s", s.epoch, orElse(d.Step.Message, "a primary is being elected"))
	case s.status.Primary == "":
		return condition(kind, false, v1alpha1.ReasonWaitingForInstances, "%s", orElse(d.Step.Message, "no primary has been elected yet"))
	case !s.primary.View.Heard(s.now, s.silence) || d.Step.Kind == StepWait:
		return condition(kind, false, v1alpha1.ReasonPrimaryUnreachable, "%s", orElse(d.Step.Message, "the operator cannot reach the primary "+s.status.Primary))
	case Stalled(st, s.silence):
		return condition(kind, false, v1alpha1.ReasonPrimaryBusy, "%s", orElse(d.Step.Message, s.status.Primary+" is busy"))
	case s.standsBy() && s.acting() && st.Writes == instance.WritesOrigin:
		return condition(kind, false, v1alpha1.ReasonStandby, "the cluster is a standby of %s, and accepts no writes", s.status.Standby.Source)
	case s.movesIn() && s.acting() && st.Writes == instance.WritesOrigin:
		return condition(kind, false, v1alpha1.ReasonMovingIn, "%s replicates from %s, which accepts the writes until the cutover", s.status.Primary, s.status.Bootstrap.From)
	case !s.acting() || st.Writes != instance.WritesAllowed && st.Writes != instance.WritesPaused:
		return condition(kind, false, v1alpha1.ReasonPrimaryRefusesWrites, "%s refuses writes: %s", s.status.Primary, st.Writes)
	case len(s.strayShard()) > 0:
		return condition(kind, false, v1alpha1.ReasonHoldsData, "%s", s.strayShard()[0].Message)
	case st.Refusal != nil:
		return condition(kind, false, v1alpha1.ReasonPrimaryRefusesWrites, "%s refuses writes: %s", s.status.Primary, st.Refusal.Message)
	}
	return condition(kind, true, v1alpha1.ReasonPrimaryTakesWrites, "%s is the primary of epoch %d, and accepts writes", s.status.Primary, s.epoch)
}

func orElse(text, otherwise string) string {
	if text != "" {
		return text
	}
	return otherwise
}

func (s situation) replicationHealthy(d Decision) metav1.Condition {
	const kind = v1alpha1.ConditionReplicationHealthy
	if !s.acting() {
		return condition(kind, false, v1alpha1.ReasonReplicationNotStarted, "there is no primary to replicate from; the condition PrimaryAvailable says why")
	}
	var syncing, apart, outside, diverged []string
	replicas := 0
	for _, m := range s.obs.Members {
		if m.Name == s.status.Primary || !m.Wanted {
			continue
		}
		replicas++
		switch {
		case s.ready(m):
		case m.View.Heard(s.now, s.silence) && m.View.Status.Divergence != nil:
			diverged = append(diverged, m.Name+": "+m.View.Status.Divergence.String())
		case m.View.Heard(s.now, s.silence) && m.View.Status.Upstream != nil && m.View.Status.Upstream.State == instance.LinkSyncing:
			syncing = append(syncing, m.Name)
		case slices.Contains(d.Withheld, m.Name):
			outside = append(outside, m.Name)
		default:
			apart = append(apart, m.Name)
		}
	}
	switch slow := s.slowLinks(); {
	case replicas == 0:
		return condition(kind, true, v1alpha1.ReasonNoReplicas, "the cluster has one instance")
	case len(diverged) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicaDiverged, "%s; a replica whose data differs from the primary's is never promoted, and needs a full resync", strings.Join(diverged, "; "))
	case len(slow) > 0:
		return condition(kind, false, v1alpha1.ReasonLinkTooSlow, "%s: give the replica more bandwidth or CPU, set spec.replication.compression to Always, or write less", strings.Join(slow, "; "))
	case len(apart) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicaDisconnected, "disconnected from the primary %s: %s; status.members has the cause for each replica", s.status.Primary, strings.Join(apart, ", "))
	case len(syncing) > 0:
		message := "a full resync is in progress for " + strings.Join(syncing, ", ")
		if len(outside) > 0 {
			message += "; queued for a full resync: " + strings.Join(outside, ", ")
		}
		return condition(kind, false, v1alpha1.ReasonReplicaResyncing, "%s", message)
	case len(outside) > 0:
		return condition(kind, false, v1alpha1.ReasonReplicaOutsideWindow, "queued for a full resync, because the backlog of %s does not reach back far enough: %s", s.status.Primary, strings.Join(outside, ", "))
	}
	follow := fmt.Sprintf("%d of %d replicas are connected to %s", replicas, replicas, s.status.Primary)
	if shared := s.tooManyBesidePrimary(func(p Pod) string { return p.Node }); shared != nil {
		return condition(kind, true, v1alpha1.ReasonReplicasShareNode, "%s, but the primary shares the node %s with %s: if that node is lost, too few instances are left for an automatic failover; "+
			"give each instance a node of its own, or switch over to an instance on another node", follow, s.primary.Pod.Node, strings.Join(shared, ", "))
	}
	if zone, names := s.crowdedZone(); names != nil {
		return condition(kind, true, v1alpha1.ReasonReplicasShareZone, "%s, but %s are in the zone %s: if that zone is lost while it has the primary, too few instances are left for an automatic failover; "+
			"spread the instances over three zones with spec.scheduling.topologySpreadConstraints, and move a replica with the annotation %s", follow, strings.Join(names, ", "), zone, v1alpha1.AnnotationResync)
	}
	return condition(kind, true, v1alpha1.ReasonAllReplicasConnected, "%s", follow)
}

// crowdedZone returns a zone with too many voters, and their names. Any of them may be the primary one day.
func (s situation) crowdedZone() (zone string, names []string) {
	for _, m := range s.obs.Members {
		supposed := s
		supposed.primary = m
		if others := supposed.tooManyBesidePrimary(func(p Pod) string { return p.Zone }); m.Voter && others != nil {
			return m.Pod.Zone, append([]string{m.Name}, others...)
		}
	}
	return "", nil
}

// tooManyBesidePrimary returns the voters in the primary's place, if they alone can keep its lease alive (see
// revocation) or be the only holders of an acknowledged write; otherwise nil. The scheduler only prefers
// separate nodes, and does not move a pod back after a drain.
func (s situation) tooManyBesidePrimary(place func(Pod) string) (names []string) {
	for _, m := range s.obs.Members {
		if m.Voter && m.Name != s.primary.Name && place(m.Pod) != "" && place(m.Pod) == place(s.primary.Pod) {
			names = append(names, m.Name)
		}
	}
	if holders := int(s.status.SyncReplicas); len(names) >= len(s.status.Voters)/2 || holders > 0 && len(names) >= holders {
		return names
	}
	return nil
}

func (s situation) backlogSufficient() metav1.Condition {
	const kind = v1alpha1.ConditionBacklogSufficient
	if asked, room := s.cluster.Spec.Replication.Backlog.Memory, sized.InForce(s.cluster).Spec.BacklogRoom(); asked.Value() > room {
		return condition(kind, false, v1alpha1.ReasonBacklogTooLarge,
			"spec.replication.backlog.memory of %v does not fit the memory limit, so the backlog is capped at %dMi: lower the field to that size, or raise spec.resources.limits.memory to %dMi or more",
			&asked, room>>20, v1alpha1.MemoryLimitFor((asked.Value()-1)>>20+1))
	}
	w := instance.Window{}
	if st := s.primary.View.Status; st != nil {
		w = st.Window
	}
	bytes := w.CapacityBytes
	if w.Disk != nil { // the next snapshot removes what exceeds its capacity
		bytes = max(bytes, w.Disk.CapacityBytes)
	}
	length, unlimited, known := lasts(s.primary.View.Status, bytes)
	want := s.cluster.Spec.Replication.Backlog.MinWindow.Duration
	switch {
	case !known || !s.acting():
		c := condition(kind, false, v1alpha1.ReasonWindowUnknown, "the write rate has not been measured yet")
		c.Status = metav1.ConditionUnknown
		return c
	case unlimited:
		return condition(kind, true, v1alpha1.ReasonWindowSufficient, "there are no writes, so the backlog covers a disconnection of any length")
	}
	now := fmt.Sprintf("the backlog (%s) covers %s of writes at %s/s", human.Bytes(bytes), human.Duration(length), human.Bytes(int64(*w.WriteBytesPerSecond)))
	if name, lag := s.nearBacklogEnd(bytes); name != "" && length >= want {
		return condition(kind, false, v1alpha1.ReasonReplicaNearEnd, "%s, and %s is %s behind, so it will soon need a full resync: %s", now, name, human.Bytes(lag), s.backlogAdvice(2*bytes>>20))
	}
	if length >= want {
		return condition(kind, true, v1alpha1.ReasonWindowSufficient, "%s", now)
	}
	need := int64(*w.WriteBytesPerSecond * want.Seconds())
	return condition(kind, false, v1alpha1.ReasonWindowTooShort, "%s, which is less than spec.replication.backlog.minWindow (%v): %s", now, want, s.backlogAdvice(need>>20+1))
}

// backlogAdvice says how to get a backlog of so many MiB, and the room for it.
func (s situation) backlogAdvice(miB int64) string {
	switch spec := &s.cluster.Spec; {
	case !spec.Storage.Ephemeral:
		miB = max(miB, 64) // the API server accepts no less
		advice := fmt.Sprintf("set spec.replication.backlog.disk to %dMi or more", miB)
		if size := spec.VolumeSize(); miB<<20 >= size.Value() || s.primary.Pod.Live && miB<<20 > s.diskRoom() {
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

func (s situation) failoverInProgress(d Decision) metav1.Condition {
	const kind = v1alpha1.ConditionFailoverInProgress
	f := s.status.Failover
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
		if waits := s.switchoverWaits(); waits != "" {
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

func (s situation) rollingUpdate() metav1.Condition {
	const kind = v1alpha1.ConditionRollingUpdate
	var outdated, awaited []string
	for _, m := range s.obs.Members {
		if m.Wanted && !s.stopped(m) && (m.Pod.Outdated || m.Volume.Outdated) {
			outdated = append(outdated, m.Name)
		}
		if m.Wanted && (!s.ready(m) || (s.excluded(m) && !m.Pod.Outdated)) {
			awaited = append(awaited, m.Name)
		}
	}
	if s.obs.UpgradeFails {
		return condition(kind, true, v1alpha1.ReasonUpgradeFails,
			"the operator was upgraded, and a new pod does not start: other clusters are not updated until that pod starts; fix what the condition Stalled reports, or roll the operator back")
	}
	if len(outdated) == 0 && s.obs.UpdatesAfter != "" {
		return condition(kind, false, v1alpha1.ReasonUpdateLater, "the operator was upgraded and updates one cluster at a time: this cluster waits for %s", s.obs.UpdatesAfter)
	}
	if len(outdated) == 0 {
		return condition(kind, false, v1alpha1.ReasonNoUpdate, "every pod matches the spec")
	}
	if s.disputed() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting,
			"pods to replace: %s; no update moves the primary or deletes a copy until it is clear which data is right: "+
				"see the condition Stalled",
			strings.Join(outdated, ", "))
	}
	if len(awaited) > 0 {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for these instances to be ready: %s",
			strings.Join(outdated, ", "), strings.Join(awaited, ", "))
	}
	if mistakes := s.mistakesInTheWay(); len(mistakes) > 0 {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for you to correct spec.users, because a new pod could lock a user out: %s",
			strings.Join(outdated, ", "), strings.Join(mistakes, "; "))
	}
	if s.rulesUntried() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for the primary to load the current spec.users", strings.Join(outdated, ", "))
	}
	if next := slices.IndexFunc(s.obs.Members, func(m Member) bool { return m.Wanted && m.Pod.Outdated && m.Name != s.status.Primary }); next >= 0 {
		if behind := s.awaitedInsteadOf(s.obs.Members[next]); len(behind) > 0 {
			return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for replicas to catch up with the primary: %s",
				strings.Join(outdated, ", "), strings.Join(behind, ", "))
		}
	}
	if s.onlyPrimaryOutdated() && s.addressMayBeCached() {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting %v for DNS caches to forget the replicas' former addresses, which Sentinel clients would connect to", s.status.Primary, dnsTTL)
	}
	if first, _ := s.obs.Member(outdated[0]); s.alone() && first.Claim == ClaimDeleted {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for a second instance, because the only instance's volume claim was deleted, and replacing its pod would delete the data: set spec.instances to 2",
			first.Name)
	}
	if s.alone() && s.primary.Volume.Outdated {
		return condition(kind, true, v1alpha1.ReasonUpdateWaiting, "pods to replace: %s; waiting for a second instance, which takes the data to the new storage class: set spec.instances to 2 for the move", s.primary.Name)
	}
	return condition(kind, true, v1alpha1.ReasonReplacingPods, "pods to replace: %s", strings.Join(outdated, ", "))
}

func (s situation) storageReady(problems []Problem) metav1.Condition {
	const kind = v1alpha1.ConditionStorageReady
	if s.cluster.Spec.Storage.Ephemeral {
		return s.ephemeralStorageReady()
	}
	// These reasons come first, because they explain the others.
	for _, one := range problems {
		if one.Reason == v1alpha1.ReasonVolumesCannotGrow || one.Reason == v1alpha1.ReasonStorageClassMissing {
			return condition(kind, false, one.Reason, "%s", one.Message)
		}
	}
	if deleted := s.deletedClaims(); len(deleted) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesDeleted, "%s", strings.Join(deleted, "; "))
	}
	var pending []string
	for _, m := range s.obs.Members {
		if m.Wanted && !m.Claim.HasVolume() {
			pending = append(pending, m.Name)
		}
	}
	if len(pending) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesPending, "waiting for a volume: %s; if this lasts, kubectl describe pvc says why", strings.Join(pending, ", "))
	}
	small := s.smallVolumes()
	if failing := s.failingDisks(); len(failing) > 0 { // a full volume fails, and then the size is what helps
		return condition(kind, false, v1alpha1.ReasonVolumesFailing, "%s", strings.Join(append(failing, small...), "; "))
	}
	if len(small) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall, "%s", strings.Join(small, "; "))
	}
	if why := s.volumeBelowMemory(); why != "" {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall, "%s", why)
	}
	return condition(kind, true, v1alpha1.ReasonVolumesBound, "every instance has its volume%s", s.obs.Size.StorageRemark)
}

// deletedClaims describes each volume claim that was deleted, and that only its pod still holds.
func (s situation) deletedClaims() []string {
	var deleted []string
	for _, m := range s.obs.Members {
		if s.hasToRun(m) && m.Claim == ClaimDeleted && m.Pod.State == PodRunning && !m.Pod.Deleting {
			deleted = append(deleted, fmt.Sprintf("the volume claim %s was deleted, and Kubernetes removes the volume as soon as the pod %s is gone: delete that pod once another instance has the data, or if you do not need the data",
				desired.ClaimName(m.Name), m.Name))
		}
	}
	return deleted
}

// ephemeralStorageReady warns before the kubelet evicts pods for their snapshots. An instance
// cannot see that limit: it reports the free room of its node's disk.
func (s situation) ephemeralStorageReady() metav1.Condition {
	const kind = v1alpha1.ConditionStorageReady
	if failing := s.failingDisks(); len(failing) > 0 {
		return condition(kind, false, v1alpha1.ReasonVolumesFailing, "%s", strings.Join(failing, "; "))
	}
	var next int64
	for _, m := range s.obs.Members {
		if m.View.Heard(s.now, s.silence) && m.View.Status.Volume != nil {
			next = max(next, m.View.Status.Volume.NextSnapshotBytes)
		}
	}
	if next > desired.LargestEphemeralSnapshot(s.cluster) {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall,
			"the data has outgrown its ephemeral storage, and the kubelet may evict the pods for their snapshots: set spec.storage.size to %dGi", roundedGi(next))
	}
	if why := s.obs.Size.StorageTooSmall; why != "" {
		return condition(kind, false, v1alpha1.ReasonVolumesTooSmall, "%s", why)
	}
	return condition(kind, true, v1alpha1.ReasonEphemeralStorage, "storage is ephemeral: an instance loses its copy of the data when its pod is deleted")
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
func (s situation) smallVolumes() []string {
	var small []string
	for _, m := range s.obs.Members {
		if !m.View.Heard(s.now, s.silence) {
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

// failingDisks describes each instance in touch that cannot write to its volume.
func (s situation) failingDisks() []string {
	var failing []string
	for _, m := range s.obs.Members {
		if m.View.Heard(s.now, s.silence) && m.View.Status.DiskError != "" {
			failing = append(failing, m.Name+" cannot write to its volume: "+m.View.Status.DiskError)
		}
	}
	return failing
}

// withReason returns the first of the conditions that has one of the reasons; nil when none has.
func withReason(conditions []metav1.Condition, reasons ...string) *metav1.Condition {
	if i := slices.IndexFunc(conditions, func(c metav1.Condition) bool { return slices.Contains(reasons, c.Reason) }); i >= 0 {
		return &conditions[i]
	}
	return nil
}

func (s situation) readyCondition(d Decision, others []metav1.Condition) metav1.Condition {
	const kind = v1alpha1.ConditionReady
	available := s.primaryAvailable(d)
	serves := "accepts writes"
	if available.Reason == v1alpha1.ReasonStandby {
		if inSync := s.standbyInSync(); inSync.Status != metav1.ConditionTrue {
			return condition(kind, false, v1alpha1.ReasonStandby, "%s", inSync.Message)
		}
		serves = "replicates from " + s.status.Standby.Source
	} else if available.Status != metav1.ConditionTrue {
		if s.epoch == 0 {
			return condition(kind, false, v1alpha1.ReasonCreating, "%s", available.Message)
		}
		refuses := available.Reason == v1alpha1.ReasonPrimaryRefusesWrites && s.acting()
		if refuses && s.memoryFull() {
			return condition(kind, false, v1alpha1.ReasonMemoryFull, "%s", s.memoryFullMessage())
		}
		if refuses || available.Reason == v1alpha1.ReasonMovingIn || s.life.Stage != lifecycle.Running {
			return condition(kind, false, available.Reason, "%s", available.Message)
		}
		return condition(kind, false, v1alpha1.ReasonNoPrimary, "%s", available.Message)
	}
	if s.obs.Unrouted {
		return condition(kind, false, v1alpha1.ReasonNoRoute, "the Service %s could not be pointed at %s; the condition Stalled says why", desired.ReadWriteName(s.cluster.Name), s.status.Primary)
	}
	ready, wanted := 0, 0
	for _, m := range s.obs.Members {
		wanted += oneIf(m.Wanted)
		ready += oneIf(m.Wanted && s.ready(m) && !m.Pod.Deleting && !s.excluded(m))
	}
	if ready < wanted {
		return condition(kind, false, v1alpha1.ReasonInstancesNotReady, "%d of %d instances are ready", ready, wanted)
	}
	if why := s.awaitedPassword(); why != "" {
		return condition(kind, false, v1alpha1.ReasonPasswordMissing, "%s", why)
	}
	// Pipelines wait for this condition after a change.
	if c := withReason(others, v1alpha1.ReasonSpecInvalid, v1alpha1.ReasonDurabilityReduced,
		v1alpha1.ReasonDataDoesNotFit, v1alpha1.ReasonResizeInfeasible,
		v1alpha1.ReasonReplacingPods, v1alpha1.ReasonUpdateWaiting, v1alpha1.ReasonConfigPending); c != nil {
		return condition(kind, false, c.Reason, "%s", c.Message)
	}
	return condition(kind, true, v1alpha1.ReasonAllInstancesReady, "%d of %d instances are ready, and %s %s", ready, wanted, s.status.Primary, serves)
}

// reconciling is true while the cluster is on its way to what the spec asks for.
func (s situation) reconciling(others []metav1.Condition, verdict stall.Verdict) metav1.Condition {
	const kind = v1alpha1.ConditionReconciling
	surplus, missing := 0, 0
	for _, m := range s.obs.Members {
		surplus += oneIf((!m.Wanted || s.stopped(m)) && m.Pod.State != PodMissing)
		missing += oneIf(s.hasToRun(m) && !s.stopped(m) && m.Pod.State == PodMissing)
	}
	switch {
	case verdict.Waits():
		return condition(kind, true, verdict.Reason, "%s", verdict.Message)
	case s.life.Paused:
		return condition(kind, false, v1alpha1.ReasonPaused, "spec.paused is true: pods, volume claims and services are left as they are")
	case s.life.Stage == lifecycle.Hibernated:
		return condition(kind, false, v1alpha1.ReasonHibernated, "all instances are stopped, and their volumes are kept")
	case surplus > 0 || missing > 0:
		message := fmt.Sprintf("pods to create: %d, pods to remove: %d", missing, surplus)
		if waits := s.shrinkingWaits(); waits != "" {
			message += "; " + waits
		}
		return condition(kind, true, v1alpha1.ReasonScaling, "%s", message)
	case meta.IsStatusConditionTrue(others, v1alpha1.ConditionRollingUpdate):
		return condition(kind, true, v1alpha1.ReasonUpdating, "pods are being replaced")
	case !s.allReady() || s.status.Failover != nil:
		return condition(kind, true, v1alpha1.ReasonProgressing, "waiting for instances to become ready; status.members has the state of each")
	}
	if c := withReason(others, v1alpha1.ReasonConfigPending); c != nil {
		return condition(kind, true, c.Reason, "%s", c.Message)
	}
	if why := s.awaitedPassword(); why != "" {
		return condition(kind, true, v1alpha1.ReasonPasswordMissing, "%s", why)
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
