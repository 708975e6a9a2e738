package sizingsim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The first nine are those of package sizing. All are judged by what Kubernetes and the servers see, and not by the
// operator's reasons.
var (
	errUnstored     = errors.New("1: the target is stored first, and does not fall")
	errOverdrawn    = errors.New("2: the reached limit fits every instance and its volume")
	errStuck        = errors.New("3: growth goes as far as Kubernetes allows")
	errHeldUp       = errors.New("3: no step waits for a missing instance")
	errMissing      = errors.New("4: a missing instance gets what is to be had")
	errGuess        = errors.New("4: nothing shrinks on a guess")
	errGivenUp      = errors.New("5: growth gives up no working pod")
	errEvicts       = errors.New("6: no primary is elected before the restored data fits")
	errMemoryOfData = errors.New("7: data gets the memory that it needs")
	errArchive      = errors.New("7: the archive can be restored under a lower limit")
	errUneven       = errors.New("8: shards share a quota evenly")
	errUnsettled    = errors.New("9: the status settles")

	errChurn     = errors.New("pods are not replaced over and over")
	errExpansion = errors.New("growth does not depend on expansion")
	errReserved  = errors.New("no memory is reserved that cannot be used")
	errWriters   = errors.New("writers wait exactly while growth can go on")
)

const (
	// returnWithin is how long an instance may be away although Kubernetes would take it. It covers an offline expansion.
	returnWithin = 12 * time.Minute
	// sizeUnit is the precision to which the operator has to use what Kubernetes allows.
	sizeUnit = 64 * mi
)

// invariantMemory is what the invariants remember.
type invariantMemory struct {
	// shortageAt is when the API server last refused a new pod its memory.
	shortageAt time.Time
	// resizedByUserAt is when a user last changed a limit in a way that may need new pods.
	resizedByUserAt time.Time
	// newPods counts the pods that were created since the last event.
	newPods int
	// holds counts how often a lower limit has been held back since the last event.
	holds int
	// heldUp counts the steps in a row in which all instances that are up could have used the target.
	heldUp int
	// awaySince is since when an instance has been away although Kubernetes would take it.
	awaySince map[string]time.Time
	// misinformed counts the steps in a row in which the primary has treated writers against the condition CanGrow.
	misinformed int
	// hindered is true if Kubernetes has refused the present cluster anything but the expansion of volumes, or a user has
	// changed its size.
	hindered bool
}

func (w *world) checkStored(before v1alpha1.SizeStatus) {
	size := w.cluster.Status.Size
	if size.Held && !before.Held {
		// A cache may outgrow the lower limit once more during the rolling update.
		w.memory.holds++
		if w.memory.holds > 2 {
			w.fail(errUnsettled, "the hold begins for the third time")
		}
	}
	if before.ReachedBytes == 0 || size.ReachedBytes == 0 {
		return
	}
	if size.TargetBytes < min(before.TargetBytes, w.ceiling()) {
		w.fail(errUnstored, "the target was %s", spell(before.TargetBytes))
	}
	primary := w.primary()
	if size.ReachedBytes < min(before.ReachedBytes, w.ceiling()) && primary != nil && primary.disk.data > maxMemoryOf(size.ReachedBytes) {
		w.fail(errMemoryOfData, "the reached limit falls below the %s of data", spell(primary.disk.data))
	}
	hasLess := func(i *replica) bool {
		isThere := w.nodeOf(i) != nil && i.pod.Status.Phase == corev1.PodRunning
		return isThere && (i.process.limit < before.ReachedBytes || capacityOf(i) < volumeFor(before.ReachedBytes))
	}
	if size.ReachedBytes < min(before.ReachedBytes, w.ceiling()) && !slices.ContainsFunc(w.wanted(), hasLess) {
		w.fail(errGuess, "maxmemory falls, although every instance that runs could hold it")
	}
	if size.ReachedBytes <= before.ReachedBytes {
		return
	}
	if w.cluster.Spec.Paused {
		w.fail(errStuck, "the cluster grows during a pause")
	}
	for _, i := range w.wanted() {
		tight := capacityOf(i) < volumeFor(size.ReachedBytes) && w.cluster.Status.Epoch > 0
		if w.isUp(i) && (i.process.limit < size.ReachedBytes || tight) {
			w.fail(errOverdrawn, "%s has %s, and a volume of %s", i.name, spell(i.process.limit), spell(capacityOf(i)))
		}
	}
}

// storedLimit is the most that the spec or the stored size calls for.
func (w *world) storedLimit() int64 {
	return max(w.cluster.Status.Size.TargetBytes, w.cluster.Spec.Resources.Limits.Memory().Value())
}

func (w *world) checkResize(i *replica, limit int64) {
	if limit > max(w.storedLimit(), specLimit(i.pod)) {
		w.fail(errUnstored, "%s is resized beyond the stored target", i.name)
	}
	size := w.cluster.Status.Size
	forGrowth := size.ReachedBytes > 0 && limit > max(size.ReachedBytes, specLimit(i.pod)) && w.cluster.Status.Epoch > 0
	oomKilled := size.LastOOMKill != nil
	if forGrowth && !oomKilled && w.isUp(i) && capacityOf(i) < volumeFor(limit) {
		w.fail(errReserved, "%s gets %s with a volume of %s", i.name, spell(limit), spell(capacityOf(i)))
	}
}

// checkExpansion is called before a claim requests so many bytes more.
func (w *world) checkExpansion(expanded *replica, more int64) {
	free := w.admission.storageQuota - w.usedStorage()
	for _, i := range w.wanted() {
		if need := w.neededVolume(); i.claim == nil && need <= free && need > free-more {
			w.fail(errMissing, "the volume of %s takes the quota that the claim of %s needs", expanded.name, i.name)
		}
	}
}

func (w *world) checkNewPod(i *replica) {
	if usual := w.cluster.Status.Size.ReachedBytes; i.process.asked < usual && !w.memory.shortageAt.Equal(w.now) {
		w.fail(errGuess, "%s gets less than %s, which the API server has not refused", i.name, spell(usual))
	}
	w.memory.newPods++
	if w.memory.newPods > 6*maxInstances {
		w.fail(errChurn, "%s gets pod number %d since the last event", i.name, w.memory.newPods)
	}
}

// checkDeletion is called before the operator deletes a pod.
func (w *world) checkDeletion(i *replica) {
	if !w.isUp(i) || !slices.Contains(w.wanted(), i) {
		return
	}
	byUser := !i.pod.CreationTimestamp.After(w.memory.resizedByUserAt)
	shrinks := i.process.asked > w.storedLimit()
	forItsVolume := isExpanding(i) && !slices.ContainsFunc(w.wanted(), func(other *replica) bool { return !w.isUp(other) })
	if limit := w.storedLimit(); shrinks && w.cluster.Status.Backup != nil && w.archiver.replay > loadableWith(limit) {
		if hasGrownSince := i.disk.replay > loadableWith(limit); !hasGrownSince {
			w.fail(errArchive, "%s shrinks to %s, and a restore would load %s", i.name, spell(limit), spell(w.archiver.replay))
		}
	}
	if !byUser && !shrinks && !forItsVolume {
		w.fail(errGivenUp, "the operator deletes the pod of %s", i.name)
	}
}

// checkLoad is called when a server is OOM-killed by the data on its own volume.
func (w *world) checkLoad(i *replica) {
	wasRefused := !w.memory.shortageAt.Before(i.pod.CreationTimestamp.Time)
	restored := w.cluster.Status.Epoch == 0 && w.cluster.Spec.Bootstrap != nil
	if !wasRefused && !restored {
		w.fail(errMemoryOfData, "%s cannot load %s with %s", i.name, spell(i.disk.replay), spell(i.process.limit))
	}
}

func (w *world) checkFirstPrimary(i *replica) {
	fitsCeiling := w.ceiling() > 0 && i.disk.data <= maxMemoryOf(w.ceiling())
	if i.disk.data > i.process.maxMemory && fitsCeiling && w.nothingHinders() {
		w.fail(errEvicts, "maxmemory is %s", spell(i.process.maxMemory))
	}
}

// nothingHinders reports whether every pod could have any size.
func (w *world) nothingHinders() bool {
	busyNode := slices.ContainsFunc(w.nodes, func(n *node) bool { return n.neighbours > 0 || n.lost || n.cordoned })
	return w.admission.maxLimit == unlimited && w.admission.memoryQuota == unlimited && !busyNode && !w.cluster.Spec.Paused
}

// neededLimit is a limit that holds the cluster's data with some headroom, and no less than the spec's.
func (w *world) neededLimit() int64 {
	limit := w.cluster.Spec.Resources.Limits.Memory().Value()
	if limit == 0 {
		limit = min(512*mi, w.ceiling())
	}
	data := w.cluster.Status.Memory.UsedBytes
	for maxMemoryOf(limit) < data+data/9 {
		limit += sizeUnit
	}
	return max(limit, w.admission.raisesTo)
}

func (w *world) neededVolume() int64 {
	need := max(volumeFor(w.neededLimit()), 2*w.cluster.Spec.Resources.Limits.Memory().Value())
	return max((need+gi-1)/gi*gi, w.cluster.Spec.Storage.Size.Value())
}

// couldRun reports whether Kubernetes would give an instance a pod and a volume that hold the data.
func (w *world) couldRun(i *replica) bool {
	limit, volume := w.neededLimit(), w.neededVolume()
	var podCharge, claimCharge int64
	if i.pod != nil {
		podCharge = specLimit(i.pod)
	}
	if i.claim != nil {
		claimCharge = requestedStorage(i.claim)
	}
	hasVolume := capacityOf(i) > 0 || (w.admitStorage(i.name, claimCharge, volume) == nil && w.storage.provides(volume))
	hasNode := slices.ContainsFunc(w.nodesFor(i), func(n *node) bool { return w.room(n) >= max(limit, podCharge) }) // a pod keeps its request
	withinQuota := w.usedMemory()-podCharge+limit <= w.admission.memoryQuota
	return hasVolume && hasNode && withinQuota && limit <= w.admission.maxLimit
}

func (w *world) checkAfterStep() {
	m := &w.memory
	if m.awaySince == nil {
		m.awaySince = map[string]time.Time{}
	}
	for _, i := range w.wanted() {
		// A size that is fixed or held back is the user's, and only a primary knows how large the data is.
		mayGetLess := w.cluster.Status.Size.ReachedBytes > 0 && w.primary() != nil && !w.cluster.Spec.Paused
		if w.nodeOf(i) != nil || !mayGetLess || !w.couldRun(i) {
			delete(m.awaySince, i.name)
			continue
		}
		since, away := m.awaySince[i.name]
		if !away {
			m.awaySince[i.name] = w.now
		} else if w.now.Sub(since) > returnWithin {
			w.fail(errMissing, "%s stays away, although a pod of %s and a claim of %s are to be had",
				i.name, spell(w.neededLimit()), spell(w.neededVolume()))
		}
	}
	w.checkWriters()
	w.checkProgress()
}

// checkProgress allows a few steps for the reached limit to follow the instances that are there.
func (w *world) checkProgress() {
	size := w.cluster.Status.Size
	isBehind := func(i *replica) bool {
		return w.isUp(i) && (i.process.limit < size.TargetBytes || capacityOf(i) < volumeFor(size.TargetBytes))
	}
	isDue := size.ReachedBytes > 0 && size.ReachedBytes < size.TargetBytes && w.primary() != nil && !w.cluster.Spec.Paused
	if !isDue || slices.ContainsFunc(w.wanted(), isBehind) {
		w.memory.heldUp = 0
		return
	}
	w.memory.heldUp++
	if w.memory.heldUp > 7 {
		w.fail(errHeldUp, "%s", w.canGrow().Message)
	}
}

// checkSettled is for clusters that have been written to for long. Not even another operator changes their status.
func (w *world) checkSettled() {
	describeAll := func() (text string) {
		for _, shard := range w.shards {
			size, canGrow := shard.cluster.Status.Size, cmp.Or(shard.canGrow(), &metav1.Condition{})
			text += fmt.Sprintln(spell(size.TargetBytes), spell(size.ReachedBytes), size.Held, canGrow.Status, canGrow.Reason)
		}
		return text
	}
	// Offline expansions take ten minutes each, and are tried again every hour.
	if w.storage.expansion == expandsOffline && slices.ContainsFunc(w.wanted(), isExpanding) {
		return
	}
	before := describeAll()
	w.replaceOperator(nil)
	for range 6 {
		w.run(shortStep)
		if now := describeAll(); now != before {
			w.fail(errUnsettled, "from %sto %s", before, now)
		}
	}
}

func (w *world) canGrow() *metav1.Condition {
	return meta.FindStatusCondition(w.cluster.Status.Conditions, v1alpha1.ConditionCanGrow)
}

// checkWriters allows a few steps for the operator's word to reach the primary.
func (w *world) checkWriters() {
	primary, condition := w.primary(), w.canGrow()
	if primary == nil || condition == nil {
		w.memory.misinformed = 0
		return
	}
	canGrow, expectsGrowth := condition.Status == metav1.ConditionTrue, primary.process.reachable > primary.process.maxMemory
	if canGrow == expectsGrowth {
		w.memory.misinformed = 0
		return
	}
	w.memory.misinformed++
	if w.memory.misinformed > 8 {
		w.fail(errWriters, "the primary has %s and expects %s, and CanGrow says: %s",
			spell(primary.process.maxMemory), spell(primary.process.reachable), condition.Message)
	}
}

// checkFull is for a cluster that has been written to for long. It must have used all that Kubernetes allows.
func (w *world) checkFull() {
	reached := w.cluster.Status.Size.ReachedBytes
	belowCeiling := reached > 0 && reached < w.ceiling()
	if !belowCeiling || w.primary() == nil || w.cluster.Spec.Paused {
		return
	}
	if !w.memory.hindered {
		w.fail(errExpansion, "the cluster stops at %s: %s", spell(reached), w.canGrow().Message)
	}
	if w.clients.refused && w.canGrow().Status == metav1.ConditionTrue && w.cluster.Status.Size.Outage == nil {
		w.fail(errStuck, "writes are refused, and CanGrow says: %s", w.canGrow().Message)
	}
	next := min(reached+sizeUnit, w.ceiling())
	var moreMemory, moreStorage int64
	for _, i := range w.wanted() {
		volume := (volumeFor(next) + gi - 1) / gi * gi
		if !w.isUp(i) { // it only keeps its share of the quotas
			if i.claim == nil || i.pod == nil {
				return
			}
			moreMemory += max(next-specLimit(i.pod), 0)
			moreStorage += max(volume-requestedStorage(i.claim), 0)
			continue
		}
		expandable := w.storage.expansion == expandsOnline && volume <= w.admission.maxClaim
		if capacityOf(i) < volumeFor(next) && !expandable {
			return
		}
		if next > i.process.limit+w.room(w.nodeOf(i)) {
			return
		}
		moreMemory += max(next-specLimit(i.pod), 0)
		moreStorage += max(volume-max(requestedStorage(i.claim), capacityOf(i)), 0)
	}
	a := w.admission
	withinQuota := w.usedMemory()+moreMemory <= a.memoryQuota && w.usedStorage()+moreStorage <= a.storageQuota
	if withinQuota && next <= a.maxLimit {
		w.fail(errStuck, "the cluster stops at %s, although %s is allowed: %s", spell(reached), spell(next), w.canGrow().Message)
	}
}
