package sizingsim

import (
	"flag"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var (
	seeds     = flag.Uint64("seeds", 50, "how many histories to play")
	firstSeed = flag.Uint64("first-seed", 0, "the seed of the first")
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // a history keeps little, and collecting its garbage would take a quarter of the time
	m.Run()
}

func TestHistories(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		if w := play(seed); w.err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, w.err, strings.Join(w.log, "\n"))
		}
	}
}

func TestAnImportIsNeverRefusedBelowTheCeiling(t *testing.T) {
	for _, instances := range []int32{1, 3} {
		w := newWorld(0, instances)
		w.storage.expansion, w.clients.bytesPerSecond = expandsNever, 100*mi
		for w.err == nil && w.clients.refusedFor == 0 && w.now.Sub(beginning) < time.Hour {
			w.run(shortStep)
		}
		if data := w.instances[0].disk.data; w.err != nil || data != maxMemoryOf(4*gi) {
			t.Errorf("%v; writes are refused at %s:\n%s", w.err, spell(data), strings.Join(w.log, "\n"))
		}
	}
}

// play is an hour of events in a Kubernetes that the seed draws. Then the cluster has to fill whatever it can get, and
// once nothing is refused any more, its ceiling.
func play(seed uint64) *world {
	w := newWorld(seed, []int32{3, 3, 3, 4, 1, 2}[seed%6])
	w.drawPlatform()
	w.clients.bytesPerSecond = w.rng.Int64N(4 * mi)
	for range w.rng.IntN(16) {
		w.run(time.Duration(20+w.rng.IntN(400)) * time.Second)
		if w.err == nil {
			w.memory.newPods, w.memory.holds = 0, 0
			oneOf(w, events...)(w, oneOf(w, w.wanted()...))
		}
	}
	w.fill()
	w.checkFull()
	w.checkSettled()
	if w.err == nil {
		w.mendEverything()
		w.fill()
	}
	if primary := w.primary(); primary == nil || primary.disk.data < maxMemoryOf(w.ceiling()) {
		w.fail(errStuck, "with nothing refused, it ends with %s", describe(w.cluster.Status.Size))
	}
	return w
}

func (w *world) fill() {
	w.tell("clients write as fast as they can")
	w.clients.bytesPerSecond, w.memory.newPods = 100*mi, 0
	for range 20 {
		w.run(time.Minute)
		if !w.busy && w.clients.refused && w.cluster.Status.Size.ReachedBytes == w.ceiling() && w.allUp() {
			return
		}
	}
}

// drawPlatform chooses what this Kubernetes refuses from the start, and how the manifest differs from the README's.
func (w *world) drawPlatform() {
	s, spec := &w.storage, &w.cluster.Spec
	s.expansion = oneOf(w, expandsOnline, expandsOnline, expandsOnline, expandsNever, expandsNever,
		expandsFourTimes, expandsOffline, expandsAtMount, expandsUntilTheNode)
	s.local = w.oneIn(2)
	switch w.rng.IntN(8) {
	case 0:
		s.minSize = oneOf(w, 4*gi, 10*gi)
	case 1:
		s.staticSize, s.expansion, s.local = oneOf(w, 2*gi, 5*gi, 20*gi), expandsNever, true
	case 2, 3, 4:
		spec.Storage.Size = quantity(oneOf(w, gi, 2*gi))
	}
	if w.oneIn(6) {
		w.admission.raisesTo = gi
	}
	if w.oneIn(3) {
		w.drawBounds()
	}
	if w.oneIn(3) {
		spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: quantity(256 * mi)}
	}
	if w.oneIn(3) {
		spec.Config = map[string]v1alpha1.DirectiveValue{"maxmemory-policy": "allkeys-lru"}
	}
	if w.oneIn(3) {
		spec.Backup = &v1alpha1.BackupSpec{Destination: "s3://backups"}
	}
	late := w.now.Add(time.Duration(1+w.rng.IntN(8)) * time.Minute)
	switch w.rng.IntN(8) {
	case 0:
		s.classAt = late
	case 1:
		s.provisionerAt = late
	}
	w.operator.storeFailures = oneOf(w, 0, 0, 10)
	w.memory.hindered = w.memory.hindered || s.minSize+s.staticSize > 0 || !spec.Storage.Size.IsZero()
	w.tell("%d instances with volumes of %v; %v; %v", spec.Instances, &spec.Storage.Size, w.storage, w.admission)
}

// drawBounds sets a quota or a LimitRange that leaves little or no room above what is in use.
func (w *world) drawBounds() {
	a, instances := &w.admission, int64(len(w.wanted()))
	switch w.rng.IntN(5) {
	case 0:
		a.memoryQuota = max(w.usedMemory(), instances*max(512*mi, a.raisesTo)) + w.rng.Int64N(2048)*mi
	case 1:
		a.maxLimit = max(a.raisesTo, 512*mi) + w.rng.Int64N(2048)*mi
	case 2, 3:
		a.storageQuota = max(w.usedStorage(), instances*2*gi) + oneOf(w, 0, 0, gi, 6*gi)
	case 4:
		a.maxClaim = oneOf(w, 2*gi, 5*gi)
	}
	w.memory.hindered = true
}

// editSpec is a user's change of the spec.
func (w *world) editSpec(edit func(*v1alpha1.LockstepClusterSpec)) {
	w.change(func(c *v1alpha1.LockstepCluster) {
		c.Generation++
		edit(&c.Spec)
	})
}

// setLimits sets a ceiling, or a fixed limit for a ceiling of 0.
func (w *world) setLimits(ceiling, fixed int64) {
	w.tell("the ceiling is %s, or else the limit %s", spell(ceiling), spell(fixed))
	// A pod whose resize for a changed minimum is refused gets replaced, as for any change of spec.resources.
	dropsMinimum := w.cluster.Spec.Resources.Limits != nil
	if w.ceiling() == 0 || ceiling < w.ceiling() || dropsMinimum {
		w.memory.resizedByUserAt = w.now
	}
	w.memory.hindered = true
	w.editSpec(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.Autoscaling, spec.Resources.Limits = nil, corev1.ResourceList{corev1.ResourceMemory: quantity(fixed)}
		if ceiling > 0 {
			spec.Autoscaling, spec.Resources.Limits = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: quantity(ceiling)}, nil
		}
	})
}

// events are what users, neighbours and disasters do. Each gets one of the wanted instances.
var events = []func(*world, *replica){
	(*world).fillNode, (*world).fillNode, (*world).toggleNode, (*world).cordonBriefly, (*world).evictPod,
	(*world).loseVolume, (*world).loseVolume, (*world).deleteKeys, (*world).deleteKeys, (*world).scale, (*world).scale,
	(*world).createAgain, (*world).restoreArchive,
	func(w *world, _ *replica) {
		w.setLimits(oneOf(w, 0, 0, 512*mi, 768*mi, 4*gi, 16*gi), oneOf(w, 256*mi, 512*mi, 2*gi))
	},
	func(w *world, _ *replica) { w.setLimits(oneOf(w, 0, 768*mi), 256*mi) },
	func(w *world, _ *replica) {
		w.drawBounds()
		w.tell("%v", w.admission)
	},
	func(w *world, _ *replica) {
		paused := !w.cluster.Spec.Paused && w.oneIn(2)
		w.tell("paused: %t", paused)
		w.editSpec(func(spec *v1alpha1.LockstepClusterSpec) { spec.Paused = paused })
	},
	(*world).replaceOperator, (*world).loseZone, (*world).shrinkAfterDeleting,
	func(w *world, _ *replica) { w.clients.bytesPerSecond = w.rng.Int64N(20 * mi) },
}

func (w *world) replaceOperator(*replica) {
	w.tell("another operator takes over")
	w.operator = &operator{storeFailures: w.operator.storeFailures}
}

// loseZone cordons a replica's node and deletes its pod, while a node that has nothing to do with the cluster is full.
func (w *world) loseZone(i *replica) {
	n, spare := w.nodeOf(i), w.nodes[maxInstances]
	if n == nil || n.lost || i == w.primary() {
		return
	}
	w.tell("%s is cordoned, and %s is full", n.name, spare.name)
	spare.neighbours += max(w.room(spare), 0)
	n.cordoned, w.memory.hindered = true, true
	w.deletePod(i)
}

func (w *world) shrinkAfterDeleting(i *replica) {
	w.deleteKeys(i)
	w.setLimits(0, 256*mi)
}

// fillNode fills an instance's node, and has one more pod wait for that node. Often all other nodes are full too.
func (w *world) fillNode(i *replica) {
	all := w.oneIn(2)
	for _, n := range w.nodes {
		if all || n == w.nodeOf(i) {
			n.neighbours += max(w.room(n)-oneOf(w, 0, 16*mi, 200*mi), 0)
			n.waiting = oneOf(w, 0, 200*mi, gi)
			w.tell("%s has %s left, and a pod of %s waits for it", n.name, spell(w.room(n)), spell(n.waiting))
		}
	}
	w.memory.hindered = true
}

func (w *world) toggleNode(i *replica) {
	if n := w.nodeOf(i); n != nil {
		n.lost, n.lostAt = !n.lost, w.now
		w.tell("%s is lost: %t", n.name, n.lost)
	}
}

func (w *world) evictPod(i *replica) {
	if n := w.nodeOf(i); n != nil && !n.lost {
		freed := specLimit(i.pod)
		w.deletePod(i)
		w.competeFor(&w.admission.memoryQuota, w.usedMemory(), freed)
	}
}

// competeFor often leaves a quota with no more than an instance has just freed, or with half of that, and waits for the
// instance to return.
func (w *world) competeFor(quota *int64, used, freed int64) {
	if w.oneIn(2) {
		return
	}
	*quota, w.memory.hindered = used+freed/oneOf[int64](w, 1, 2), true
	w.tell("%v", w.admission)
	w.clients.bytesPerSecond = 0
	w.run(returnWithin + 2*longestStep)
}

// cordonBriefly creates the cluster again while no node takes pods.
func (w *world) cordonBriefly(i *replica) {
	w.createAgain(i)
	for _, cordoned := range []bool{true, false} {
		w.tell("all nodes are cordoned: %t", cordoned)
		for _, n := range w.nodes {
			n.cordoned = cordoned
		}
		w.run(20 * time.Second)
	}
}

// loseVolume deletes a replica's claim and pod, as kubectl lockstep resync does.
func (w *world) loseVolume(i *replica) {
	if primary := w.primary(); primary != nil && primary != i && w.isUp(i) {
		w.tell("the claim of %s is deleted by a user", i.name)
		freed := requestedStorage(i.claim)
		w.deletePod(i)
		i.claim, i.disk = nil, disk{}
		w.competeFor(&w.admission.storageQuota, w.usedStorage(), freed)
	}
}

func (w *world) deleteKeys(*replica) {
	primary := w.primary()
	if primary == nil {
		return
	}
	primary.disk.data, w.clients.bytesPerSecond = primary.disk.data/oneOf[int64](w, 2, 100), 0
	w.replicate()
	rewrite := !w.oneIn(4)
	if rewrite {
		w.rewriteAOFs()
	}
	w.tell("%s of data are left; the AOFs are rewritten: %t", spell(primary.disk.data), rewrite)
}

func (w *world) scale(*replica) {
	instances := oneOf[int32](w, 3, 3, 4, 5)
	if primary := w.primary(); primary != nil && slices.Index(w.instances, primary) < int(instances) {
		w.tell("the cluster is scaled to %d instances", instances)
		w.editSpec(func(spec *v1alpha1.LockstepClusterSpec) { spec.Instances = instances })
	}
}

// createAgain deletes the cluster, and creates it again over its claims, often with a fixed size that is too small.
func (w *world) createAgain(*replica) {
	if w.cluster.Status.Epoch == 0 || w.cluster.Spec.Paused {
		return
	}
	w.tell("the cluster is deleted and created again")
	w.deleteCluster()
	if w.oneIn(2) {
		w.setLimits(0, 256*mi)
	}
}

// restoreArchive replaces the cluster and its claims by one that restores an archive.
func (w *world) restoreArchive(*replica) {
	w.clients.archive = w.rng.Int64N(2 * gi)
	w.tell("a new cluster restores an archive of %s", spell(w.clients.archive))
	w.deleteCluster()
	for _, i := range w.instances {
		i.claim, i.disk = nil, disk{}
	}
	w.setLimits(4*gi, 0)
	archive := &v1alpha1.ArchiveSource{Source: "s3://backups"}
	w.cluster.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: archive}}
}

func (w *world) deleteCluster() {
	for _, i := range w.instances {
		if i.pod != nil {
			w.deletePod(i)
		}
	}
	spec := *w.cluster.Spec.DeepCopy()
	spec.Paused, spec.Bootstrap = false, nil
	w.createCluster(w.cluster.Name, spec)
}

// mendEverything lifts every refusal. Where the storage has a minimum size, the user states that size.
func (w *world) mendEverything() {
	w.tell("nothing is refused any more")
	w.admission, w.storage.expansion, w.storage.staticSize = admitsAll, expandsOnline, 0
	for _, n := range w.nodes {
		*n = node{name: n.name, allocatable: n.allocatable}
	}
	w.setLimits(max(w.ceiling(), 4*gi), 0)
	w.editSpec(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.Paused = false
		if w.storage.minSize > 0 {
			spec.Storage.Size = quantity(w.storage.minSize)
		}
	})
}
