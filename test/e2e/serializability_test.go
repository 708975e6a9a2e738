package e2e

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/test/internal/listappend"
	"github.com/lockstep-db/lockstep/test/internal/shardload"
)

const (
	// envFaultsFor is how long TestSerializabilityUnderFaults injects faults, such as 30m.
	envFaultsFor = "FAULTS_FOR"
	// envFaultSeed chooses the faults and their victims.
	envFaultSeed = "FAULT_SEED"

	// longestFault is well above a lease and a failover, so that some faults end before those and some after.
	longestFault = 8 * time.Second
	// podNetwork holds the addresses of all pods of the local Kubernetes.
	podNetwork = "10.244.0.0/16"
)

var consistencyFaults = []fault{
	{name: "process killed", strike: killProcess},
	{name: "process and leading operator killed", strike: withOperatorKilled(killProcess)},
	{name: "process frozen", strike: freezeProcess},
	{name: "pod partitioned from all but clients", strike: partitionPod},
	{name: "node cut off", strike: cutNodeOff},
	{name: "pod deleted", strike: deletePod},
	{name: "node drained", strike: drainNode},
}

// partitionPod drops all packets between a pod and other pods, which are its peers and the operator. The tests' clients
// still reach it, so a primary that went on serving would show in their history.
func partitionPod(c *cluster, pod *corev1.Pod) (time.Time, func()) {
	rules := func(verb string) {
		tool(c.t, "exec", pod.Spec.NodeName, "ip", "rule", verb, "from", pod.Status.PodIP, "to", podNetwork, "blackhole")
		tool(c.t, "exec", pod.Spec.NodeName, "ip", "rule", verb, "from", podNetwork, "to", pod.Status.PodIP, "blackhole")
	}
	at := time.Now()
	rules("add")
	return at, func() { rules("del") }
}

func faultsFor(t *testing.T) time.Duration {
	t.Helper()
	if os.Getenv(envFaultsFor) == "" {
		t.Skip("takes ten minutes: run make test-serializability")
	}
	length, err := time.ParseDuration(os.Getenv(envFaultsFor))
	if err != nil {
		t.Fatalf("%s: %v", envFaultsFor, err)
	}
	return length
}

// startAppends runs clients against the -rw service of a cluster or a set.
func (c *cluster) startAppends(groups int) *listappend.Workload {
	c.t.Helper()
	service := c.service("rw")
	w := listappend.Start(c.t, listappend.Options{
		File: filepath.Join("dist", "histories", c.name+".jsonl"), Address: func() string { return service }, Password: c.password(),
		Groups: groups, Timeout: 2 * time.Second, Pace: 20 * time.Millisecond,
	})
	awaitAppends(c.t, w)
	return w
}

func awaitAppends(t *testing.T, w *listappend.Workload) {
	t.Helper()
	progress := w.Progress(10)
	eventually(t, settle, "further appends to be acknowledged", func() (bool, string) {
		err := progress()
		return err == nil, fmt.Sprint(err)
	})
}

// waitQuorum waits for the state from which on Quorum promises to survive the loss of an instance.
func (c *cluster) waitQuorum() {
	c.t.Helper()
	eventually(c.t, settle, c.name+" to have its writes on two instances", func() (bool, string) {
		st := c.waitReady().Status
		return st.SyncReplicas == 1 && meta.IsStatusConditionTrue(st.Conditions, v1alpha1.ConditionQuorumSatisfied), fmt.Sprintf("%+v", st.Conditions)
	})
}

// TestSerializabilityOfAsyncFailsUnderAPartition shows that the check can see a loss here: a primary that is cut off
// from its replicas acknowledges writes until its lease ends.
func TestSerializabilityOfAsyncFailsUnderAPartition(t *testing.T) {
	faultsFor(t)
	c := newCluster(t, "async", async)
	w := c.startAppends(1)
	before := c.get().Status
	w.NoteFault("partitioned from all but clients: " + before.Primary)
	func() {
		_, heal := partitionPod(c, c.pod(before.Primary))
		defer heal()
		eventually(t, settle, "a failover", func() (bool, string) {
			st := c.get().Status
			return st.Epoch > before.Epoch && st.Primary != before.Primary && st.Failover == nil, fmt.Sprintf("%+v", st.Failover)
		})
		awaitAppends(t, w)
	}()
	c.waitReady()
	if report := w.Finish(); len(report.Anomalies[listappend.Lost]) == 0 {
		t.Error("the check has found no lost write")
	}
}

// TestSerializabilityUnderFaults: a cluster in mode Auto and a set of shards in mode Quorum go through one fault after the
// other, and the set is scaled between two and three shards. Both histories must be strictly serializable.
func TestSerializabilityUnderFaults(t *testing.T) {
	length, seed := faultsFor(t), number(t, envFaultSeed, 1)
	t.Logf("%s=%d", envFaultSeed, seed)
	r := &faultRun{t: t, rng: rand.New(rand.NewPCG(uint64(seed), 0)), counts: map[string]int{}}
	r.single = newCluster(t, "auto", nil)
	r.set = newShardSet(t, "quorum-shards")
	r.set.fill()
	r.workloads = []*listappend.Workload{r.single.startAppends(1), r.set.seed.startAppends(16)}
	finishPops := []func() error{r.workloads[0].StartPops(), r.workloads[1].StartPops()}
	r.awaitRecovery()

	var deck []fault // every kind comes up before any is repeated
	for round, began := 1, time.Now(); time.Since(began) < length; round++ {
		if len(deck) == 0 {
			deck = append(deck, consistencyFaults...)
			r.rng.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
		}
		victim := r.single
		switch round % 4 {
		case 0:
			victim = r.beginMove()
		case 2:
			victim = r.set.shard(r.set.get().Status.Shards[r.rng.IntN(2)].Name) // the first two always have slots
		}
		r.inject(deck[0], victim)
		deck = deck[1:]
		r.awaitRecovery()
	}

	t.Logf("faults: %v; %d slot moves were begun", r.counts, r.set.get().Status.LastMove)
	for i, w := range r.workloads {
		if err := finishPops[i](); err != nil {
			t.Error(err)
		}
		if !w.Finish().Valid() {
			t.Error("that history is not strictly serializable")
		}
	}
	r.set.mustHaveRestingKeys()
}

// faultRun is the state of TestSerializabilityUnderFaults.
type faultRun struct {
	t         *testing.T
	rng       *rand.Rand
	single    *cluster
	set       *shardSet
	workloads []*listappend.Workload
	counts    map[string]int // by the name of the fault
}

// beginMove scales the set, and returns the source or the target of a move that is under way.
func (r *faultRun) beginMove() *cluster {
	set := r.set.get()
	phase := []shardset.Phase{shardset.Copying, shardset.Handing}[r.rng.IntN(2)]
	move := shardload.AwaitPhase(r.t, kube, set, phase, func() { r.set.scale(2 + 3 - int(set.Spec.Shards)) })
	r.t.Logf("move %d from %s to %s is in phase %s", move.ID, move.From, move.To, phase)
	return r.set.shard([]string{move.From, move.To}[r.rng.IntN(2)])
}

// inject strikes the primary of a cluster, or at times a replica, and undoes that after a while.
func (r *faultRun) inject(f fault, c *cluster) {
	lc := c.get()
	victim, role := lc.Status.Primary, "primary"
	if replicas := c.replicas(lc); r.rng.IntN(5) == 0 || victim == "" {
		victim, role = replicas[r.rng.IntN(len(replicas))], "replica"
	}
	lasts := time.Duration(r.rng.Int64N(int64(longestFault))).Round(time.Millisecond)
	note := fmt.Sprintf("%s: %s %s of epoch %d; next step after %v", f.name, role, victim, lc.Status.Epoch, lasts)
	r.t.Log(time.Now().Format(time.TimeOnly), note)
	for _, w := range r.workloads {
		w.NoteFault(note)
	}
	r.counts[f.name]++
	if _, undo := f.strike(c, c.pod(victim)); undo != nil {
		defer undo()
	}
	time.Sleep(lasts) // the fault
}

// awaitRecovery returns when everything can take the next fault. Two at once may rightly stall a cluster.
func (r *faultRun) awaitRecovery() {
	for _, w := range r.workloads {
		awaitAppends(r.t, w)
	}
	waitStandby(r.t)
	r.set.waitReady()
	r.single.waitQuorum()
	set := r.set.get()
	for _, shard := range set.Status.Shards[:set.Spec.Shards] { // an emptied shard may be deleted at any time
		r.set.shard(shard.Name).waitQuorum()
	}
}
