package sizingsim

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	mi, gi    = int64(1) << 20, int64(1) << 30
	unlimited = int64(math.MaxInt64 / 4) // sums of a few do not overflow
	// maxInstances is how many instances a history can have. Each has a node of its own, and one node is spare.
	maxInstances = 5

	// Time passes in short steps while something happens, and in ever longer ones otherwise.
	shortStep, longestStep = 3 * time.Second, time.Minute
)

var beginning = time.Unix(1e9, 0)

// namespace is what the clusters of a history share.
type namespace struct {
	rng  *rand.Rand
	now  time.Time
	step time.Duration
	log  []string
	busy bool  // something has changed in this step
	err  error // the first invariant that was broken
	uids int

	admission admission
	storage   storage
	operator  *operator
	// shards are the clusters: one, or those of a set.
	shards []*world
}

// world is one cluster, on nodes of its own.
type world struct {
	*namespace
	cluster   *v1alpha1.LockstepCluster
	instances []*replica
	nodes     []*node
	clients   clients
	archiver  archiver
	memory    invariantMemory
}

// replica is everything that belongs to one instance's name, whether it is the primary or not.
type replica struct {
	name  string
	pod   *corev1.Pod
	claim *corev1.PersistentVolumeClaim
	// The following are replaced with the pod and with the claim.
	process process
	disk    disk
}

// newWorld is a Kubernetes that refuses nothing, with the README's cluster.
func newWorld(seed uint64, instances int32) *world {
	ns := &namespace{rng: rand.New(rand.NewPCG(seed, 74)), now: beginning, busy: true, admission: admitsAll, operator: &operator{}}
	return ns.addShard("demo", instances)
}

func (ns *namespace) addShard(name string, instances int32) *world {
	w := &world{namespace: ns}
	ns.shards = append(ns.shards, w)
	for n := 1; n <= maxInstances; n++ {
		w.instances = append(w.instances, &replica{name: desired.InstanceName(name, n)})
	}
	for n := range maxInstances + 1 {
		w.nodes = append(w.nodes, &node{name: fmt.Sprint("node-", n+1), allocatable: 64 * gi})
	}
	spec := v1alpha1.LockstepClusterSpec{Instances: instances, MemoryPlan: v1alpha1.MemoryDense}
	spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: quantity(4 * gi)}
	w.createCluster(name, spec)
	return w
}

func (w *world) createCluster(name string, spec v1alpha1.LockstepClusterSpec) {
	w.cluster = &v1alpha1.LockstepCluster{Spec: spec}
	w.cluster.Namespace, w.cluster.Name, w.cluster.Generation = "default", name, 1
	w.stamp(&w.cluster.ObjectMeta)
	w.cluster.Spec.Durability.Mode = v1alpha1.DurabilityAsync
	v1alpha1.SetDefaults(w.cluster)
}

// stamp gives a new object its identity.
func (w *world) stamp(meta *metav1.ObjectMeta) {
	w.uids++
	meta.UID, meta.ResourceVersion, meta.CreationTimestamp = types.UID(fmt.Sprint("uid-", w.uids)), "1", metav1.NewTime(w.now)
}

// tell adds a line to the history, and keeps the next step short.
func (w *world) tell(format string, args ...any) {
	w.busy = true
	w.log = append(w.log, fmt.Sprintf("%6.0f s  ", w.now.Sub(beginning).Seconds())+fmt.Sprintf(format, args...))
}

func (w *world) fail(invariant error, format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf("%w: %s", invariant, fmt.Sprintf(format, args...))
		w.tell("BROKEN: %v", w.err)
	}
}

// run lets time pass, until an invariant is broken.
func (w *world) run(length time.Duration) {
	for end := w.now.Add(length); w.now.Before(end) && w.err == nil; {
		w.step = min(3*w.step, longestStep)
		if w.busy {
			w.step = shortStep
		}
		w.now, w.busy = w.now.Add(w.step), false
		first := w.rng.IntN(len(w.shards))
		for n := range w.shards {
			w.shards[(first+n)%len(w.shards)].takeStep()
		}
	}
}

func (w *world) takeStep() {
	for _, i := range w.instances {
		w.expandVolume(i)
		w.schedule(i)
		w.runKubelet(i)
	}
	w.write(w.step)
	w.replicate()
	w.archive()
	w.operator.reconcile(w)
	w.checkAfterStep()
}

func (w *world) instance(name string) *replica {
	for _, i := range w.instances {
		if i.name == name || desired.ClaimName(i.name) == name {
			return i
		}
	}
	return nil
}

func (w *world) wanted() []*replica { return w.instances[:w.cluster.Spec.Instances] }

// ceiling is 0 without autoscaling.
func (w *world) ceiling() int64 {
	if w.cluster.Spec.Autoscaling == nil {
		return 0
	}
	return w.cluster.Spec.Autoscaling.MaxMemoryLimit.Value()
}

// maxMemoryOf is the maxmemory that the operator's memory plan gives a limit.
func maxMemoryOf(limit int64) int64 {
	data, _, _ := desired.MemoryShares(&v1alpha1.LockstepCluster{}, limit)
	return data
}

// loadableWith is the most data that a server holds without being OOM-killed.
func loadableWith(limit int64) int64 {
	data, backlog, _ := desired.MemoryShares(&v1alpha1.LockstepCluster{}, limit)
	return max(data, limit-backlog-v1alpha1.ServerMemory)
}

// volumeFor is the volume that the manual demands for a limit.
func volumeFor(limit int64) int64 { return 3 * maxMemoryOf(limit) }

func quantity(bytes int64) resource.Quantity { return *resource.NewQuantity(bytes, resource.BinarySI) }

func spell(bytes int64) string {
	if bytes >= unlimited {
		return "unlimited"
	}
	return fmt.Sprint(bytes/mi, "Mi")
}

func oneOf[T any](w *world, choices ...T) T { return choices[w.rng.IntN(len(choices))] }

func (w *world) oneIn(n int) bool { return w.rng.IntN(n) == 0 }
