package sim

import (
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/test/rig/contract"
)

// The real parts pass the same tests: see test/rig/contract/README.md.

// contractSeeds is how often a contract is played whose stand-in draws its delays.
const contractSeeds = 20

// emptyWorld has only an API server, and nothing in it takes long by chance.
func emptyWorld(t *testing.T, seed uint64) *world {
	w := &world{timeline: &timeline{rng: rand.New(rand.NewPCG(seed, 7))}, cut: map[[2]string]time.Duration{}, smooth: true}
	w.settings, w.api = settings(true, "everysec"), newAPIServer(w, 1)
	t.Cleanup(func() {
		w.end()
		if w.broken != "" {
			t.Error(w.broken)
		}
	})
	return w
}

// lockClient implements contract.LockClient.
type lockClient struct {
	api  *apiServer
	seen storedLock
}

func (c *lockClient) Read() failover.LockRecord {
	c.seen = c.api.lock
	return c.seen.LockRecord
}

func (c *lockClient) Write(record failover.LockRecord) bool {
	stored := c.api.swapLock(c.seen, record)
	if stored {
		c.seen = c.api.lock
	}
	return stored
}

func TestContractOfTheLock(t *testing.T) {
	contract.Lock(t, func(t *testing.T) (a, b contract.LockClient) {
		api := emptyWorld(t, 1).api
		return &lockClient{api: api}, &lockClient{api: api}
	})
}

// candidate is the first process of an operator. It implements contract.Candidate.
type candidate struct {
	o        *operator
	identity string
}

func (c candidate) Identity() string     { return c.identity }
func (c candidate) Start()               { c.o.world.every(failover.RenewEvery, c.o.periodically(c.o.lock)) }
func (c candidate) Pass(d time.Duration) { c.o.world.run(c.o.world.now + d) }
func (c candidate) MayGrant() bool       { return !c.Ended() && c.o.known.LedAt(c.o.Now()) }
func (c candidate) Ended() bool          { return !c.o.alive || c.o.identity != c.identity }
func (c candidate) CutOff()              { c.o.world.cut[pair(c.o.name, apiName)] = time.Hour }

func (c candidate) Terminate() { c.o.terminate() }

func TestContractOfTheElection(t *testing.T) {
	contract.Election(t, func(t *testing.T, play func(*testing.T, contract.Candidate, contract.LockClient)) {
		for seed := range uint64(contractSeeds) {
			w := emptyWorld(t, seed)
			o := w.addOperator(1)
			play(t, candidate{o, o.identity}, &lockClient{api: w.api})
		}
	})
}

// loneInstance has no operator. It implements contract.Instance.
type loneInstance struct {
	t *testing.T
	s *server
}

func (i loneInstance) CreatePod()           { i.s.createPod(i.s.world.api.cluster) }
func (i loneInstance) CreateClaim()         { i.s.createClaim(&i.s.world.api.cluster.Spec) }
func (i loneInstance) Kill()                { i.s.world.loseServer(i.s, time.Second, true) }
func (i loneInstance) HasProcess() bool     { return i.s.alive }
func (i loneInstance) VolumeID() string     { return i.s.disk.state.InstanceID }
func (i loneInstance) Pass(d time.Duration) { i.s.world.run(i.s.world.now + d) }

func (i loneInstance) Pod() contract.Pod {
	facts := i.s.podFacts(i.s.world.api.cluster)
	pod := contract.Pod{UID: facts.UID, Ended: facts.EndedContainers}
	if i.s.alive && i.s.hasPod {
		pod.Running = i.s.boot
	}
	return pod
}

func (i loneInstance) Claim() contract.Claim {
	if i.s.claim.state == decide.ClaimMissing {
		return contract.Claim{}
	}
	return contract.Claim{UID: strconv.Itoa(i.s.claim.uid), Deleting: i.s.claim.state == decide.ClaimDeleted}
}

func (i loneInstance) DeletePod(uid string) bool {
	found := i.s.hasPodWith(uid)
	if found {
		i.s.deletePod()
	}
	return found
}

func (i loneInstance) DeleteClaim(uid string) {
	number, err := strconv.Atoi(uid)
	if err != nil {
		number = -1 // no claim has it
	}
	i.s.deleteClaim(number)
}

func (i loneInstance) Await(what string, look func() (bool, string)) {
	i.t.Helper()
	for deadline := i.s.world.now + time.Minute; ; i.Pass(10 * time.Millisecond) {
		ok, seen := look()
		if ok {
			return
		}
		if i.s.world.now > deadline {
			i.t.Fatalf("waited for %s; last seen: %s", what, seen)
		}
	}
}

func TestContractOfPodsAndClaims(t *testing.T) {
	for seed := range uint64(contractSeeds) {
		w := emptyWorld(t, seed)
		w.every(200*time.Millisecond, w.releaseClaims)
		contract.Pods(t, loneInstance{t, w.addServer(1)})
	}
}

func TestContractOfARestore(t *testing.T) {
	const end = 1000
	history, writes := hexID("history"), []int{1, 2}
	contract.Restore(t, func(t *testing.T, c contract.RestoreCase, want control.Outcome) {
		w := emptyWorld(t, 1)
		w.losses.outcomes = map[string]int{}
		a := &archiver{world: w, down: c.Store == contract.StoreRefuses}
		if c.Store == contract.StoreHasArchive {
			base := archive.Base{Timeline: &archive.Timeline{ID: history, Start: end}, Offset: end}
			a.bases, a.latest, a.writesEnd = map[archive.Base][]int{base: writes}, writes, end
			a.catalog.AddBase(base)
		}
		id, offset := history, int64(end/2)
		switch c.Position {
		case contract.AtArchivesEnd:
			offset = end
		case contract.InOtherHistory:
			id = hexID("other")
		case contract.BehindArchive:
		}
		recovery := &v1alpha1.RecoveryStatus{SetsAside: c.Volume == contract.VolumeIsStale, StaleOffset: &offset}
		if c.Recreated {
			recovery.StaleHistory = id
		}
		w.api.cluster.Status.Recovery = recovery
		s := &server{process: process{world: w}}
		if c.Volume != contract.VolumeIsEmpty {
			s.disk.snapshot = spell(id, offset, writes[:1])
		}
		if got := a.restore(s).Outcome; got != want {
			t.Errorf("the outcome is %s, want %s", got, want)
		}
	})
}
