package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Two faults end with a new pod: a file system that has shut down, and the kubelet's back-off. But the server's memory goes with
// the pod, and so does the shared memory that has the end of the AOF. A pod therefore stays while it has the only copy of a write.

const (
	// remountRest is the least age of a pod that is replaced for its volume, unless writes wait for a server that runs in that pod.
	// A device that fails again and again then costs one restart in that time, and the kubelet backs off further while the mount
	// itself fails.
	remountRest = 30 * time.Second
	// backOffPatience is how long a server may stay down before its pod is replaced. The kubelet's first restart comes within
	// that time, and its shortest back-off is 10 s.
	backOffPatience = 4 * time.Second
	// backOffMemory is for how long a container has to run until the kubelet restarts it at once again.
	backOffMemory = 10 * time.Minute
)

// writesNeedARepair reports whether writes have stopped, are about to, or have one copy only, unless another instance comes back.
func (uk upkeep) writesNeedARepair() bool {
	if !uk.facts.primaryActs() || uk.facts.lacksQuorum() {
		return true
	}
	sound := slices.DeleteFunc(uk.facts.soundReplicas(), uk.facts.isCutOff)
	mustMove := uk.facts.diskFails() || leaving(uk.primary)
	lacksReplicas := len(sound) < max(uk.facts.replicasForWrites(), oneIf(uk.facts.isAlone()))
	return lacksReplicas || (mustMove && !slices.ContainsFunc(sound, uk.facts.canTakeOver))
}

// nextBackedOff returns a pod to replace because writes would wait for the kubelet's back-off; nil when there is none.
func (uk upkeep) nextBackedOff() *PodDeletion {
	for _, m := range uk.obs.Members {
		if (!m.Pod.BacksOff && !m.Pod.BackedOff) || !uk.hasToRun(m) || m.Pod.Deleting || uk.successorFails(m) {
			continue
		}
		primaryHasAll := uk.facts.primaryActs() && !leaving(uk.primary)
		keepsData := m.Claim.HasVolume() || (m.Claim == ClaimEphemeral && primaryHasAll)
		// A server that crashes at every start would do so in each new pod. That pod is left to the kubelet, with its log, until
		// the back-off has reached minutes. Even the AOF's last 100 ms are not worth those.
		v := m.View
		hadStarted := v.PodUID == m.Pod.UID && v.Loads == 0 && v.Exit.Proof != EndedUnknown
		isSpare := hadStarted && uk.now.Sub(v.Exit.At) >= backOffPatience && uk.sharedMemoryIsSpare(m)
		// A deleted primary has only seconds to hand over, and a replica that is close in bytes can be far behind in time.
		isNeeded := uk.writesNeedARepair() || uk.primary.Pod.Deleting
		if keepsData && (m.Pod.BackedOff || isSpare) && isNeeded && !uk.electionNeedsMemoryOf(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteBackedOff}
		}
	}
	return nil
}

// mayBackOff reports whether the kubelet would wait before it restarts an instance's server. A primary in such a pod is told to count only
// the AOF's file, which costs CPU, so that the pod can be replaced after a crash.
func (uk upkeep) mayBackOff(m Member) bool {
	return !m.Pod.EndedAt.IsZero() && (m.Pod.RunningSince.IsZero() || uk.now.Sub(m.Pod.RunningSince) < backOffMemory)
}

// electionNeedsMemoryOf reports whether an instance is the lost primary, and may have counted its pod's shared memory. Only that memory
// can then prove where its acknowledged writes end, and it may hold one of their two copies.
func (uk upkeep) electionNeedsMemoryOf(exited Member) bool {
	if exited.Name != uk.facts.oldPrimary().Name || uk.facts.primaryActs() || uk.status.SyncTarget == nil {
		return false
	}
	last := lastStatusWithData(exited.View)
	return last == nil || (last.Sync != nil && last.Sync.Buffered)
}

// sharedMemoryIsSpare reports whether the acknowledged writes in the pod of a server that has exited are elsewhere too.
func (uk upkeep) sharedMemoryIsSpare(exited Member) bool {
	primary := uk.facts.oldPrimary()
	old := primary.Name
	// Unless they are Buffered, a quorum's replies wait for the AOF's file. What the primary has received as a replica has not
	// waited. A replica can rely on that file only once the primary is back with it.
	fileHasAll := !uk.lineage.takeoverMayBeInMemory(exited.View.Status)
	if exited.Name != old {
		m, _ := uk.obs.Member(old)
		fileHasAll = m.heard() && primary.isBackWithAllWrites(m.View, uk.lineage, true)
	}
	if uk.facts.primaryActs() || (uk.facts.keepsQuorum() && fileHasAll) {
		return true
	}
	return slices.ContainsFunc(uk.obs.Members, func(m Member) bool {
		if !uk.facts.isUp(m) {
			return false
		}
		hasItsWrites := holdsWritesOf(m.View.Status, exited.View.Status)
		if m.Name == old {
			return hasItsWrites || !restarted(m) // a restarted primary may have lost writes, or its volume
		}
		// The primary hands each write to its replicas before it replies, so a replica that keeps up has them all.
		return hasItsWrites && !restarted(m)
	})
}

// takeoverMayBeInMemory reports whether, by the last status of a new primary, the end of the data that it was elected with may
// still wait in shared memory. A sync ends that, and so does the primary's first write.
func (l Lineage) takeoverMayBeInMemory(st *instance.Status) bool {
	if st == nil || st.Log == nil || st.Offset == nil {
		return false
	}
	return st.Log.SyncedOffset < l.PreviousThrough && *st.LastWriteOffset() <= l.PreviousThrough
}

// needsRemount reports whether an instance's file system has shut down, by the word of its server or by its exit status.
// Only a new pod mounts the volume again.
func (fs facts) needsRemount(m Member) bool {
	if m.heard() {
		return m.View.Status.DiskIsShutDown()
	}
	return m.Pod.VolumeShutDown
}

// remountOrder says whose volume is mounted again first. A cordoned node would not take the new pod, and the volume may fit no other
// node. Young pods come after the others, so that a device which fails after each mount does not take all turns. Otherwise the disk
// with the most writes is first, because the election would wait for that one.
func (uk upkeep) remountOrder(a, b Member) int {
	synced := func(m Member) int64 {
		if st := m.View.Status; st != nil && st.Log != nil {
			return st.Log.SyncedOffset
		}
		return 0
	}
	return cmp.Or(
		oneIf(a.Pod.NodeCordoned)-oneIf(b.Pod.NodeCordoned),
		cmp.Compare(uk.restLeft(a), uk.restLeft(b)),
		cmp.Compare(synced(b), synced(a)),
		a.Pod.CreatedAt.Compare(b.Pod.CreatedAt),
	)
}

// restLeft is how much younger a pod is than remountRest.
func (uk upkeep) restLeft(m Member) time.Duration {
	return max(0, remountRest-uk.now.Sub(m.Pod.CreatedAt))
}

// nextToRemount returns the pod to replace so that its volume is mounted again; nil when none is due.
func (uk upkeep) nextToRemount() *PodDeletion {
	for _, m := range slices.SortedStableFunc(slices.Values(uk.obs.Members), uk.remountOrder) {
		if !uk.facts.needsRemount(m) {
			continue
		}
		replaceable := uk.hasToRun(m) && m.Claim.HasVolume() && !m.Pod.Deleting && !uk.successorFails(m)
		isDue := uk.restLeft(m) == 0 || (m.heard() && uk.writesNeedARepair())
		if replaceable && isDue && uk.mayRemount(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteShutDown}
		}
	}
	return nil
}

// mayRemount reports whether the pod of an instance whose file system has shut down may go now.
func (uk upkeep) mayRemount(m Member) bool {
	if !m.heard() {
		return m.Pod.CrashLoops
	}
	if uk.facts.disputed() {
		return false
	}
	primaryIsSound := uk.facts.primaryActs() && uk.status.Failover == nil && uk.primary.View.Status.DiskError == ""
	if primaryIsSound && !uk.facts.lacksQuorum() {
		return m.Name != uk.status.Primary && (!uk.facts.ready(m) || uk.othersStandIn(m) || uk.othersAcknowledge(m))
	}
	if m.Name == uk.status.Primary && !uk.isLastToRemount() {
		return false
	}
	// Without a primary, the instance first has to tell the election how much it has acknowledged.
	hasTold := uk.facts.primaryActs() || (uk.status.Failover.Electing() && Obeys(m.View.Status, uk.epoch))
	return hasTold && uk.writesNeedARepair() && uk.facts.memoryIsSpare(m) && !slices.ContainsFunc(uk.obs.Members, uk.podIsUnderWay)
}

// othersAcknowledge reports whether writes can do without a replica. The others acknowledge from memory, whatever their disks do.
func (uk upkeep) othersAcknowledge(goes Member) bool {
	needed := max(1, uk.facts.replicasForWrites()) // the primary is never left with the only copy
	for _, m := range uk.obs.Members {
		lag := uk.facts.lagOf(m)
		keepsUp := uk.facts.linked(m) && !uk.facts.isCutOff(m) && lag != nil && *lag <= catchUp
		needed -= oneIf(m.Voter && m.Name != goes.Name && !leaving(m) && keepsUp)
	}
	return needed <= 0
}

// isLastToRemount reports whether only a new pod can help the primary: no replica can take over, now or after its own new mount.
func (uk upkeep) isLastToRemount() bool {
	return uk.facts.isBlocked() && !slices.ContainsFunc(uk.obs.Members, func(m Member) bool {
		return m.Name != uk.status.Primary && uk.facts.needsRemount(m)
	})
}

// podIsUnderWay reports whether an instance is getting a new pod, so that pods are replaced one at a time.
func (uk upkeep) podIsUnderWay(m Member) bool { return uk.hasToRun(m) && uk.facts.awaitsNewPod(m) }

// awaitsNewPod reports whether an instance is between two pods, and nothing is known to hold the next one up.
func (fs facts) awaitsNewPod(m Member) bool {
	if fs.stuck(m) || fs.mustStop(m) || lingers(m) {
		return false
	}
	isNew := fs.now.Sub(m.Pod.CreatedAt) < remountRest && !fs.isUp(m)
	return m.Pod.Deleting || m.Pod.State == PodMissing || isNew
}

// memoryIsSpare reports whether no write would be lost with the memory of a running instance, beyond what a failover loses anyway.
func (fs facts) memoryIsSpare(m Member) bool {
	st := m.View.Status
	if st.Offset == nil || isEmpty(st) || (st.Log != nil && st.Log.SyncedOffset >= *st.LastWriteOffset()) {
		return true
	}
	if m.Name == fs.status.Primary {
		return false // its replicas can still get the writes from it
	}
	// In plain Async the election does not wait for writes that only an instance without a disk has.
	passesOver := fs.status.Failover.Electing() && !fs.keepsPromise() && fs.status.Failover.Reason != v1alpha1.FailoverPrimaryBlocked
	return slices.ContainsFunc(fs.obs.Members, func(other Member) bool {
		if other.Name == m.Name || !fs.isUp(other) || leaving(other) {
			return false
		}
		has := other.View.Status
		isCandidate := has.Offset != nil && !diskIsDown(has) && fs.lineage.standingOf(has.InstanceID, has.History, *has.Offset).Eligible()
		isSource := other.Name == fs.status.Primary && fs.follows(m) // the primary's status may be the older one
		return isSource || holdsWritesOf(has, st) || (passesOver && isCandidate)
	})
}

// holdsWritesOf reports whether an instance has every write of another one, by their last statuses.
func holdsWritesOf(holder, other *instance.Status) bool {
	if holder.Offset == nil || other.Offset == nil {
		return false
	}
	last := *other.LastWriteOffset()
	return holder.History.Stream().Relation(other.History.ReplicationID, last).Belongs() && last <= *holder.Offset
}
