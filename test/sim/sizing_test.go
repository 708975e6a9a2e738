package sim

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/sizing"
)

var sizingSeeds = flag.Uint64("sizing-seeds", 150, "how many histories of a cluster's size to play")

// The invariants of package sizing.
var (
	errUnstored  = errors.New("1: the target is stored first, and does not fall")
	errOverdrawn = errors.New("2: maxmemory fits every instance and its volume")
	errStuck     = errors.New("3: growth goes on unless it is paused")
	errEvicts    = errors.New("4: no primary is chosen before the restored data fits")
	errOutage    = errors.New("5: one instance is away, for minutes, beside a quorum")
	errShrunk    = errors.New("6: no limit is lowered below the data")
)

func TestSizing(t *testing.T) {
	t.Parallel()
	for seed := range *sizingSeeds {
		if w, err := playSizes(seed, ""); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, strings.Join(w.log, "\n"))
		}
	}
}

func TestEachMistakeInSizingIsCaught(t *testing.T) {
	t.Parallel()
	for mistake, want := range map[string]error{
		"the operator acts before it stores": errUnstored,
		"the target is forgotten":            errUnstored,
		"a resize counts when it is asked":   errOverdrawn,
		"a volume counts when it is asked":   errOverdrawn,
		"growth waits for a lost node":       errStuck,
		"a pause is ignored":                 errStuck,
		"the primary does not wait":          errEvicts,
		"an outage ignores the others":       errOutage,
		"an outage has no end":               errOutage,
		"new pods ask for the target":        errOutage,
		"the data is not looked at":          errShrunk,
		"the notes on claims are not read":   errShrunk,
	} {
		caught := false
		for seed := uint64(0); seed < 500 && !caught; seed++ {
			_, err := playSizes(seed, mistake)
			caught = errors.Is(err, want)
		}
		if !caught {
			t.Errorf("%s, and no history breaks invariant %v", mistake, want)
		}
	}
}

func TestSteadyGrowthRefusesNoWrite(t *testing.T) {
	w := newSizedWorld(0, 3, "")
	w.writeRate = 10 * mebi
	if err := w.run(210 * time.Second); err != nil || w.refusedWrites > 0 || w.data < 2000*mebi {
		t.Errorf("%v; %d MiB, and writes were refused in %d seconds:\n%s", err, w.data/mebi, w.refusedWrites, strings.Join(w.log, "\n"))
	}
}

// playSizes is an hour of faults, after which all but a lost node are mended, and the cluster has to reach its ceiling.
func playSizes(seed uint64, mistake string) (*sizedWorld, error) {
	w := newSizedWorld(seed, []int{3, 3, 3, 5, 1, 2}[seed%6], mistake)
	w.spec.Cache, w.storage = w.rng.IntN(3) == 0, []expansionMode{expandsOnline, expandsOnline, expandsOffline}[w.rng.IntN(3)]
	if w.rng.IntN(2) == 0 {
		w.spec.SyncReplicas = w.rng.IntN(len(w.instances))
	}
	w.writeRate, w.storeFailures = w.rng.Int64N(2*mebi), w.rng.IntN(20)
	for range 30 {
		if err := w.run(time.Duration(10+w.rng.IntN(240)) * time.Second); err != nil {
			return w, err
		}
		w.happen()
	}
	w.tell("all is mended")
	w.spec.Frozen, w.spec.Ceiling, w.quota, w.storage, w.writeRate = false, 8*gibi, sizing.Unbounded, expandsOnline, 50*mebi
	for n, i := range w.instances {
		i.room, i.lost = sizing.Unbounded, i.lost && n > 0 && i.pod != nil
	}
	if err := w.run(10 * time.Minute); err != nil {
		return w, err
	}
	if w.size.ReachedBytes != w.spec.Ceiling || w.data != w.spec.Plan.MaxMemory(w.spec.Ceiling) {
		return w, fmt.Errorf("%w: it ends with %+v and %d MiB of data", errStuck, w.size, w.data/mebi)
	}
	return w, nil
}

// happen is one thing that a person, a neighbour or a disaster does.
func (w *sizedWorld) happen() {
	i := w.instances[w.rng.IntN(len(w.instances))]
	switch w.rng.IntN(14) {
	case 0, 1:
		for _, other := range w.instances {
			if other.pod != nil && (other == i || w.rng.IntN(2) == 0) {
				other.room = other.pod.limit
				w.tell("the node of %s is full", other.name)
			}
		}
	case 2:
		i.room, w.otherNodes = sizing.Unbounded, w.rng.Int64N(2)*8*gibi
		w.tell("the node of %s has room, and others have %d MiB", i.name, w.otherNodes/mebi)
	case 3:
		i.lost = !i.lost && i.pod != nil
		w.tell("the node of %s is lost: %v", i.name, i.lost)
	case 4:
		for _, other := range w.instances {
			if !other.lost && !w.spec.Frozen && (other == i || w.rng.IntN(3) == 0) {
				w.deletePod(other)
			}
		}
	case 5:
		w.quota = []int64{gibi, sizing.Unbounded}[w.rng.IntN(2)]
		w.tell("the quota is %d MiB", w.quota/mebi)
	case 6:
		w.storage = expansionMode(w.rng.IntN(3))
		w.tell("the storage has the mode %d", w.storage)
	case 7:
		w.spec.Frozen = !w.spec.Frozen && w.rng.IntN(2) == 0
		w.tell("paused: %v", w.spec.Frozen)
	case 8:
		w.spec.Ceiling = []int64{0, 512 * mebi, gibi, 4 * gibi, 4 * gibi}[w.rng.IntN(5)]
		w.tell("the ceiling is %d MiB", w.spec.Ceiling/mebi)
	case 9:
		if w.primary != nil {
			w.data, w.writeRate = w.rng.Int64N(w.data+1), w.rng.Int64N(2*mebi)
			w.tell("%d MiB of data are left", w.data/mebi)
		}
	case 10:
		w.createAgain(w.seeded)
	case 11:
		w.spec.Ceiling, w.data = 4*gibi, w.rng.Int64N(2*gibi)
		w.createAgain(true)
	default:
		w.writeRate = w.rng.Int64N(10 * mebi)
	}
}

// createAgain deletes the cluster, and creates it over its volumes or from an archive.
func (w *sizedWorld) createAgain(fromArchive bool) {
	w.tell("the cluster is created again with %d MiB, from its archive: %v", w.data/mebi, fromArchive)
	w.size, w.last, w.primary, w.spec.Frozen = v1alpha1.SizeStatus{}, nil, nil, false
	w.restoring, w.seeded, w.hindered = true, fromArchive, false
	for _, i := range w.instances {
		i.pod, i.lost, i.room, i.missedGrowth = nil, false, sizing.Unbounded, false
		if fromArchive {
			i.volume, i.volumeAsked, i.note = 0, 0, 0
		}
	}
}

func (w *sizedWorld) run(length time.Duration) error {
	for end := w.now.Add(length); w.now.Before(end); w.now = w.now.Add(time.Second) {
		w.playKubernetes()
		w.playClients()
		if err := w.reconcile(); err != nil {
			return err
		}
		if err := w.checkOutages(); err != nil {
			return err
		}
	}
	return nil
}

func (w *sizedWorld) reconcile() error {
	was, d := w.size, w.decide()
	if w.rng.IntN(100) >= w.storeFailures {
		w.size = d.Size
	} else if w.mistake != "the operator acts before it stores" {
		return nil
	}
	if was.TargetBytes != w.size.TargetBytes || was.ReachedBytes != w.size.ReachedBytes || was.Outage != w.size.Outage {
		w.tell("target %d MiB, reached %d MiB, held: %v, outage: %v; data %d MiB",
			w.size.TargetBytes/mebi, w.size.ReachedBytes/mebi, w.size.Held, w.size.Outage, w.data/mebi)
	}
	if err := cmp.Or(w.checkStored(was), w.choosePrimary(d)); err != nil || w.spec.Frozen {
		return err
	}
	before := make([]sizedPod, len(w.instances))
	for n, i := range w.instances {
		before[n] = *cmp.Or(i.pod, &sizedPod{})
	}
	w.act(d)
	return w.checkPods(before)
}

// decide is sizing.Decide, with the planted mistake.
func (w *sizedWorld) decide() sizing.Decision {
	spec, was, obs := w.spec, w.size, w.observe()
	for n, i := range w.instances {
		switch seen := &obs.Instances[n]; {
		case w.mistake == "a resize counts when it is asked" && i.pod != nil:
			seen.Limit = i.pod.asked
		case w.mistake == "a volume counts when it is asked":
			seen.Volume.Bytes = i.volumeAsked
		case w.mistake == "growth waits for a lost node" && i.lost:
			seen.Pod = sizing.PodAbsent
		case w.mistake == "an outage ignores the others":
			seen.Serves = true
		case w.mistake == "the data is not looked at" && w.last != nil:
			seen.UsedBytes, obs.Last = 0, &sizing.Usage{Bytes: 1, Limit: w.last.Limit}
			spec.Floor = min(cmp.Or(spec.Ceiling, spec.Floor), 2*gibi)
		}
	}
	switch {
	case w.mistake == "the target is forgotten":
		was.TargetBytes = 0
	case w.mistake == "a pause is ignored":
		spec.Frozen = false
	case w.mistake == "the notes on claims are not read":
		obs.NotedLimit = 0
	case w.mistake == "an outage has no end" && was.Outage != nil:
		was.Outage = was.Outage.DeepCopy()
		was.Outage.Since.Time = w.now
	}
	return sizing.Decide(spec, was, obs, w.now)
}

func (w *sizedWorld) choosePrimary(d sizing.Decision) error {
	if w.primary != nil && w.isUp(w.primary) {
		return nil
	}
	w.hindered = w.hindered || w.spec.Frozen || w.spec.Ceiling < 4*gibi || w.quota != sizing.Unbounded ||
		slices.ContainsFunc(w.instances, func(i *sizedInstance) bool { return i.room != sizing.Unbounded || i.lost })
	w.primary = nil
	at := slices.IndexFunc(w.instances, w.isUp)
	if at < 0 || (w.seeded && at > 0) || (d.AwaitsRoom(w.reconfiguring(d.Size)) && w.mistake != "the primary does not wait") {
		return nil
	}
	w.primary = w.instances[at]
	if most := w.primary.pod.maxMemory; w.restoring && w.data > most && !w.hindered {
		return fmt.Errorf("%w: %d MiB of data, and maxmemory is %d MiB", errEvicts, w.data/mebi, most/mebi)
	}
	w.restoring, w.seeded = false, false
	return nil
}

// checkStored compares the stored size with the one before.
func (w *sizedWorld) checkStored(was v1alpha1.SizeStatus) error {
	if was.ReachedBytes == 0 || w.size.ReachedBytes == 0 {
		return nil
	}
	if w.size.TargetBytes < min(was.TargetBytes, w.spec.Ceiling) {
		return fmt.Errorf("%w: it was %d MiB", errUnstored, was.TargetBytes/mebi)
	}
	if w.spec.Frozen && w.size.TargetBytes > was.TargetBytes && !slices.ContainsFunc(w.instances, w.exceeds(was.TargetBytes)) {
		return fmt.Errorf("%w: it grows during a pause", errStuck)
	}
	if w.size.ReachedBytes <= was.ReachedBytes {
		return nil
	}
	for _, i := range w.instances {
		i.missedGrowth = i.missedGrowth || !w.isUp(i)
		tight := i.volume < w.spec.Plan.Volume(w.size.ReachedBytes) && !(w.restoring && w.storage != expandsOnline)
		if w.isUp(i) && (i.pod.limit < w.size.ReachedBytes || tight) {
			return fmt.Errorf("%w: %s has %d MiB, and a volume of %d MiB", errOverdrawn, i.name, i.pod.limit/mebi, i.volume/mebi)
		}
	}
	return nil
}

func (w *sizedWorld) exceeds(limit int64) func(*sizedInstance) bool {
	return func(i *sizedInstance) bool { return i.pod != nil && i.pod.limit > limit }
}

// checkPods looks at what the operator has just done to the pods.
func (w *sizedWorld) checkPods(before []sizedPod) error {
	for n, i := range w.instances {
		old, now := before[n], i.pod
		if now != nil && now.asked > old.asked && now.asked > w.wantedLimit(w.size) {
			return fmt.Errorf("%w: %s asks for %d MiB", errUnstored, i.name, now.asked/mebi)
		}
		limit := w.wantedLimit(w.size)
		shrinks := now == nil && !old.runsAt.IsZero() && old.limit > limit
		if shrinks && (w.data > w.spec.Plan.Loadable(limit) || (!w.spec.Cache && w.data > w.spec.Plan.MaxMemory(limit))) {
			return fmt.Errorf("%w: %s gets %d MiB for %d MiB of data", errShrunk, i.name, limit/mebi, w.data/mebi)
		}
		if old.asked == 0 && now != nil && w.restoring && !w.seeded && w.data > w.spec.Plan.Loadable(now.limit) {
			return fmt.Errorf("%w: %s begins with %d MiB for the %d MiB on its volume", errShrunk, i.name, now.limit/mebi, w.data/mebi)
		}
	}
	return nil
}

func (w *sizedWorld) checkOutages() error {
	const notice = 10 * time.Second // in which the operator stores a decision, although some writes fail
	away := 0
	for _, i := range w.instances {
		// A pause keeps a pod away by the user's wish, and a restore or a fixed size asks for what it needs.
		excused := i.lost || i.missedGrowth || w.spec.Frozen || w.restoring || w.size.ReachedBytes == 0
		if excused || (i.pod != nil && !i.pod.runsAt.IsZero()) {
			i.awaySince = w.now
		}
		if w.now.Sub(i.awaySince) > sizing.LongestOutage+notice {
			return fmt.Errorf("%w: %s has been away for %v", errOutage, i.name, w.now.Sub(i.awaySince))
		}
		if w.now.Sub(i.awaySince) > notice {
			away++
		}
	}
	if away > 1 {
		return fmt.Errorf("%w: %d are away", errOutage, away)
	}
	if outage := w.size.Outage; outage != nil && outage.Since.Time.Equal(w.now) {
		up := 0
		for _, i := range w.instances {
			if w.isUp(i) && i.name != outage.Instance {
				up++
			}
		}
		if up <= len(w.instances)/2 || up <= w.spec.SyncReplicas {
			return fmt.Errorf("%w: %s goes, and %d are left", errOutage, outage.Instance, up)
		}
	}
	return nil
}
