package sim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/sizing"
)

// The size of a cluster has a world of its own, because it changes over hours and knows no single write. Time goes in
// seconds. What is real is sizing.Decide and the memory plan; kubelets, the scheduler and the storage are simulated.

const mebi, gibi = int64(1) << 20, int64(1) << 30

// defaultPlan is the memory plan of a default cluster. It remembers its results, which take most of a history's time.
type defaultPlan map[int64]int64

func (p defaultPlan) MaxMemory(limit int64) int64 {
	if p[limit] == 0 {
		p[limit], _, _ = desired.MemoryShares(&v1alpha1.LockstepCluster{}, limit)
	}
	return p[limit]
}

func (p defaultPlan) Loadable(limit int64) int64 { return max(p.MaxMemory(limit), limit-112*mebi) }
func (p defaultPlan) Volume(limit int64) int64   { return 3 * p.MaxMemory(limit) }

type sizedPod struct {
	createdAt, runsAt, resizedAt, oomKilledAt time.Time // runsAt is zero until it is scheduled
	asked, limit, maxMemory                   int64
	needs                                     int64 // what its restore has asked for
	crashes, refused                          bool
}

type sizedInstance struct {
	name string
	pod  *sizedPod
	// room is the largest limit that its node has room for.
	room int64
	lost bool // its node is
	// missedGrowth: the cluster has grown while it was down, so its node may never hold it again.
	missedGrowth        bool
	awaySince           time.Time
	volume, volumeAsked int64
	expandedAt          time.Time
	note                int64
}

type expansionMode int

const (
	expandsOnline expansionMode = iota
	expandsOffline
	expandsNever
)

type sizedWorld struct {
	rng     *rand.Rand
	now     time.Time
	mistake string
	log     []string

	spec      sizing.Spec
	instances []*sizedInstance
	primary   *sizedInstance
	// What the API server stores.
	size v1alpha1.SizeStatus
	last *sizing.Usage

	data, writeRate   int64
	restoring, seeded bool  // seeded: the data comes from an archive, and not from the volumes
	quota, otherNodes int64 // the largest limit that the quota allows, and that another node has room for
	storage           expansionMode
	storeFailures     int // in a hundred
	refusedWrites     int
	// hindered: something has been in the way of growth since the restore began.
	hindered bool
}

func newSizedWorld(seed uint64, instances int, mistake string) *sizedWorld {
	w := &sizedWorld{
		rng: rand.New(rand.NewPCG(seed, 65)), now: time.Unix(1e9, 0), mistake: mistake, quota: sizing.Unbounded, restoring: true,
		spec: sizing.Spec{Floor: 512 * mebi, Ceiling: 4 * gibi, Plan: defaultPlan{}},
	}
	for i := range instances {
		w.instances = append(w.instances, &sizedInstance{name: fmt.Sprint("demo-", i+1), room: sizing.Unbounded})
	}
	return w
}

func (w *sizedWorld) tell(format string, args ...any) {
	w.log = append(w.log, fmt.Sprintf("%5d s  ", w.now.Unix()-1e9)+fmt.Sprintf(format, args...))
}

func (w *sizedWorld) runs(i *sizedInstance) bool {
	return i.pod != nil && !i.pod.runsAt.IsZero() && !w.now.Before(i.pod.runsAt) && i.pod.needs == 0
}

func (w *sizedWorld) isUp(i *sizedInstance) bool { return w.runs(i) && !i.lost && !i.pod.crashes }

// playKubernetes is one second of the scheduler, the kubelets and the storage.
func (w *sizedWorld) playKubernetes() {
	for _, i := range w.instances {
		if i.volumeAsked > i.volume && w.storage == expandsOffline && i.pod != nil {
			i.expandedAt = w.now.Add(10 * time.Second)
		}
		if !w.now.Before(i.expandedAt) {
			i.volume = i.volumeAsked
		}
		p := i.pod
		if p == nil || i.lost {
			continue
		}
		if p.runsAt.IsZero() && p.asked <= max(i.room, w.otherNodes) {
			p.runsAt, i.room = w.now.Add(5*time.Second), max(i.room, p.asked)
		}
		if w.runs(i) && p.asked <= i.room && w.now.Sub(p.resizedAt) >= 2*time.Second {
			p.limit = p.asked
		}
		p.crashes = w.runs(i) && w.data > w.spec.Plan.Loadable(p.limit) && (w.primary != nil || w.restoring)
		if p.crashes {
			p.oomKilledAt = w.now
		}
	}
}

func (w *sizedWorld) playClients() {
	if w.primary == nil || !w.isUp(w.primary) {
		return
	}
	most := w.primary.pod.maxMemory
	if w.data+w.writeRate > most && w.writeRate > 0 {
		w.refusedWrites++
	}
	if w.spec.Cache {
		w.data = min(w.data+w.writeRate, most)
	} else {
		w.data = max(w.data, min(w.data+w.writeRate, most))
	}
	w.last = &sizing.Usage{Bytes: w.data + 1, Limit: w.primary.pod.limit}
}

func (w *sizedWorld) observe() sizing.Observation {
	obs := sizing.Observation{Last: w.last, Restoring: w.restoring}
	for _, i := range w.instances {
		obs.NotedLimit = max(obs.NotedLimit, i.note)
		seen := sizing.Instance{Name: i.name, Primary: i == w.primary, Serves: w.isUp(i) && w.primary != nil}
		seen.Volume = w.observeVolume(i)
		if p := i.pod; p != nil {
			seen.Pod, seen.Resize = w.observePod(i)
			seen.CreatedAt, seen.Limit, seen.OOMKilledAt = p.createdAt, p.limit, p.oomKilledAt
			obs.RestoreBytes = max(obs.RestoreBytes, p.needs)
		}
		if w.isUp(i) {
			seen.UsedBytes, seen.MaxMemory = w.data, i.pod.maxMemory
		}
		obs.Instances = append(obs.Instances, seen)
	}
	return obs
}

func (w *sizedWorld) observePod(i *sizedInstance) (state sizing.PodState, resize sizing.Resize) {
	switch p := i.pod; {
	case p.refused:
		resize = sizing.ResizeRefused
	case p.asked > i.room && w.runs(i) && w.now.Sub(p.resizedAt) >= 30*time.Second:
		resize = sizing.ResizeStuck
	case p.asked > i.room && w.runs(i):
		resize = sizing.ResizeDeferred
	}
	switch {
	case i.lost || i.pod.crashes:
		return sizing.PodDown, resize
	case i.pod.runsAt.IsZero():
		return sizing.PodUnschedulable, resize
	case !w.runs(i):
		return sizing.PodStarting, resize
	}
	return sizing.PodRunning, resize
}

func (w *sizedWorld) observeVolume(i *sizedInstance) sizing.Volume {
	v := sizing.Volume{Bytes: i.volume, GrantedBytes: i.volume}
	switch {
	case w.storage == expandsNever:
		v.Expansion = sizing.ExpansionFails
	case i.volumeAsked > i.volume && w.storage == expandsOffline:
		v.Expansion = sizing.ExpansionOffline
	case i.volumeAsked > i.volume:
		v.Expansion = sizing.ExpansionPending
	}
	return v
}

// act does what the operator does with a size that it has stored.
func (w *sizedWorld) act(d sizing.Decision) {
	for _, i := range w.instances {
		i.note = cmp.Or(d.Size.ReachedBytes, d.Size.TargetBytes)
		switch size := d.VolumeSize(i.volume); {
		case i.volume == 0:
			i.volume, i.volumeAsked = max(size, gibi), max(size, gibi)
		case size > i.volumeAsked && w.storage != expandsNever:
			i.volumeAsked, i.expandedAt = size, w.now.Add(10*time.Second)
		}
		stopped := d.Size.Outage != nil && d.Size.Outage.Instance == i.name && d.Size.Outage.Reason == v1alpha1.OutageExpandVolume
		switch {
		case i.lost:
		case stopped || (i.pod != nil && w.isOutdated(i, d.Size)):
			w.deletePod(i)
		case i.pod == nil:
			w.createPod(i, d.Size)
		case w.runs(i):
			w.resizePod(i, d.Size)
		}
	}
}

// wantedLimit is the limit to which running pods are resized.
func (w *sizedWorld) wantedLimit(size v1alpha1.SizeStatus) int64 {
	return cmp.Or(size.TargetBytes, w.spec.Floor)
}

func (w *sizedWorld) startLimit(i *sizedInstance, size v1alpha1.SizeStatus) int64 {
	if w.mistake == "new pods ask for the target" {
		return w.wantedLimit(size)
	}
	return cmp.Or(sizing.StartLimit(size, i.name), w.wantedLimit(size))
}

func (w *sizedWorld) isOutdated(i *sizedInstance, size v1alpha1.SizeStatus) bool {
	p, start := i.pod, w.startLimit(i, size)
	if !w.runs(i) {
		return p.limit < start || p.needs > 0 || (p.limit > start && p.runsAt.IsZero())
	}
	othersUp := !slices.ContainsFunc(w.instances, func(other *sizedInstance) bool { return other != i && !w.isUp(other) })
	return !size.Held && othersUp && (p.limit > w.wantedLimit(size) || (sizing.Reschedules(size, i.name) && p.limit < start))
}

func (w *sizedWorld) deletePod(i *sizedInstance) {
	if i.pod != nil {
		w.tell("the pod of %s is deleted", i.name)
	}
	i.pod = nil
}

func (w *sizedWorld) createPod(i *sizedInstance, size v1alpha1.SizeStatus) {
	limit := w.startLimit(i, size)
	i.pod = &sizedPod{createdAt: w.now, asked: limit, limit: limit, maxMemory: w.spec.Plan.MaxMemory(cmp.Or(size.ReachedBytes, limit))}
	if w.seeded && i == w.instances[0] && size.ReachedBytes > 0 && limit < w.spec.Ceiling && w.data > w.spec.Plan.MaxMemory(limit) {
		i.pod.needs = w.data
	}
	w.tell("%s gets a pod of %d MiB", i.name, limit/mebi)
}

func (w *sizedWorld) resizePod(i *sizedInstance, size v1alpha1.SizeStatus) {
	p, target := i.pod, w.wantedLimit(size)
	p.refused = target > p.asked && target > w.quota
	if p.asked != target && p.limit <= target && !p.refused {
		p.asked, p.resizedAt = target, w.now
	}
	p.maxMemory = w.spec.Plan.MaxMemory(w.usable(i, size))
}

func (w *sizedWorld) usable(i *sizedInstance, size v1alpha1.SizeStatus) int64 {
	if size.ReachedBytes > 0 {
		return min(i.pod.limit, size.ReachedBytes)
	}
	limit := i.pod.limit
	for _, other := range w.instances {
		if w.isUp(other) && other.pod.limit < w.wantedLimit(size) {
			limit = min(limit, other.pod.limit)
		}
	}
	return limit
}

func (w *sizedWorld) reconfiguring(size v1alpha1.SizeStatus) bool {
	return slices.ContainsFunc(w.instances, func(i *sizedInstance) bool {
		return w.isUp(i) && i.pod.maxMemory != w.spec.Plan.MaxMemory(w.usable(i, size))
	})
}
