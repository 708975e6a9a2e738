package e2e

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/test/internal/shardload"
	"github.com/lockstep-db/lockstep/test/rig"
)

// envShards is set by make test-nodes.
const envShards = "LOCKSTEP_E2E_SHARDS"

func skipWithoutShards(t *testing.T) {
	t.Helper()
	if os.Getenv(envShards) == "" {
		t.Skip("takes several minutes: run make test-nodes")
	}
}

// shardSet is a LockstepShardSet in a namespace of its own.
type shardSet struct {
	t *testing.T
	// seed reaches the set's Secret and Service, which are named as a cluster's.
	seed *cluster
}

// newShardSet creates two shards of three instances in Quorum mode.
func newShardSet(t *testing.T, name string) *shardSet {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "e2e-" + name}}
	s := &shardSet{t, &cluster{t: t, name: name, namespace: ns.Name}}
	s.must(kube.Create(t.Context(), ns))
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(strings.Join(s.seed.events(""), "\n"))
		}
		removeNamespace(t, ns)
	})
	set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: ns.Name, Name: name}}
	set.Spec.Shards, set.Spec.Template.Durability.Mode = 2, v1alpha1.DurabilityQuorum
	s.must(kube.Create(t.Context(), set))
	s.waitReady()
	return s
}

func (s *shardSet) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *shardSet) get() *v1alpha1.LockstepShardSet {
	s.t.Helper()
	set := &v1alpha1.LockstepShardSet{}
	s.must(kube.Get(s.t.Context(), client.ObjectKey{Namespace: s.seed.namespace, Name: s.seed.name}, set))
	return set
}

func (s *shardSet) kubectl(verb string, args ...string) {
	s.t.Helper()
	s.must(kubectl(append([]string{verb, "--namespace", s.seed.namespace, "lss", s.seed.name}, args...)...))
}

func (s *shardSet) scale(shards int) { s.kubectl("scale", "--replicas", strconv.Itoa(shards)) }

func (s *shardSet) waitReady() {
	s.t.Helper()
	eventually(s.t, 2*settle, "the set to be Ready", func() (bool, string) {
		set := s.get()
		ready := set.Status.ObservedGeneration == set.Generation && meta.IsStatusConditionTrue(set.Status.Conditions, v1alpha1.ConditionReady)
		return ready && set.Status.CurrentShards == set.Spec.Shards, fmt.Sprintf("%+v", set.Status.Conditions)
	})
}

func (s *shardSet) shard(name string) *cluster {
	return &cluster{t: s.t, name: name, namespace: s.seed.namespace}
}

func (s *shardSet) primaryOf(shard string) *corev1.Pod {
	c := s.shard(shard)
	return c.pod(c.get().Status.Primary)
}

// restingKeys make a copy last long enough to be hit.
const restingKeys = 100_000

func (s *shardSet) options() *redis.ClusterOptions {
	return &redis.ClusterOptions{Addrs: []string{s.seed.service("rw")}, Password: s.seed.password()}
}

// fill writes the resting keys.
func (s *shardSet) fill() {
	s.seed.waitServicesAtRest()
	app := redis.NewClusterClient(s.options())
	defer app.Close()
	batch := app.Pipeline()
	for i := range restingKeys {
		if batch.Set(s.t.Context(), fmt.Sprint("resting:", i), i, 0); batch.Len() == 1000 {
			_, err := batch.Exec(s.t.Context())
			s.must(err)
		}
	}
}

// mustHaveRestingKeys reads all that fill has written.
func (s *shardSet) mustHaveRestingKeys() {
	s.t.Helper()
	app := redis.NewClusterClient(s.options())
	defer app.Close()
	const batchSize = 1000
	for first := 0; first < restingKeys; first += batchSize {
		batch := app.Pipeline()
		for i := range batchSize {
			batch.Get(s.t.Context(), fmt.Sprint("resting:", first+i))
		}
		replies, _ := batch.Exec(s.t.Context()) // each reply has its own error
		for i, reply := range replies {
			if got, err := reply.(*redis.StringCmd).Int(); err != nil || got != first+i {
				s.t.Fatalf("resting:%d is %d: %v", first+i, got, err)
			}
		}
	}
}

func (s *shardSet) startLoad() *shardload.Load {
	s.fill()
	return shardload.Start(s.t, s.options())
}

// verify has the emptied shard go, and then asks the application and redis-cli.
func (s *shardSet) verify(load *shardload.Load) {
	s.t.Helper()
	s.kubectl("patch", "--type", "merge", "--patch", `{"spec": {"redirectPeriod": "5s"}}`)
	eventually(s.t, settle, "three shards to be left", func() (bool, string) {
		st := s.get().Status
		return len(st.Shards) == 3, fmt.Sprintf("%+v", st.Conditions)
	})
	s.waitReady()
	s.t.Logf("%d acknowledged writes, %d failed commands; %d moves done, %d undone",
		load.Verify(), len(load.Failures()), len(s.seed.events("MoveDone")), len(s.seed.events("MoveUndone")))
	check := exec.CommandContext(s.t.Context(), rig.RedisTool(s.t, "redis-cli"), "--cluster", "check", s.seed.service("rw"))
	check.Env = append(os.Environ(), "REDISCLI_AUTH="+s.seed.password())
	out, err := check.CombinedOutput()
	for _, want := range []string{"All nodes agree", "All 16384 slots covered", fmt.Sprintf(" %d keys in 3 masters", restingKeys+shardload.Keys)} {
		if err != nil || !strings.Contains(string(out), want) {
			s.t.Fatalf("redis-cli --cluster check does not say %q: %v\n%s", want, err, out)
		}
	}
}

func TestShardsScaleWithoutAFailedCommand(t *testing.T) {
	skipWithoutShards(t)
	s := newShardSet(t, "scaled")
	load := s.startLoad()
	for _, shards := range []int{4, 3} {
		began := time.Now()
		s.scale(shards)
		s.waitReady()
		t.Logf("%d shards after %v", shards, time.Since(began).Round(time.Second))
	}
	s.verify(load)
	load.MustHaveNoFailures()
}

// Until kube-proxy has caught up, a new shard's Service leads nowhere, or to the primary that the set has just replaced.
func TestShardsAreAddedBehindSlowServices(t *testing.T) {
	skipWithoutShards(t)
	s := newShardSet(t, "slow-services")
	load := s.startLoad()
	tool(t, "proxy-sync", gkeProxySync.String())
	t.Cleanup(func() { tool(t, "proxy-sync", "default") })
	for _, shards := range []int{3, 4} {
		s.scale(shards)
		s.waitReady()
	}
	load.Verify()
	load.MustHaveNoFailures()
}

func TestShardsLoseNoWriteWhoeverIsKilledInWhicheverPhase(t *testing.T) {
	skipWithoutShards(t)
	s := newShardSet(t, "struck")
	load := s.startLoad()
	shards := 4
	for _, phase := range []shardset.Phase{shardset.Copying, shardset.Handing, shardset.Done} {
		for _, victim := range []string{"source", "target", "operator"} {
			waitStandby(t)
			// Beforehand, since to find a process takes longer than a phase.
			pids := map[string]int{"operator": processOf(t, operatorLeader(t), operatorProgram)}
			for _, shard := range s.get().Status.Shards {
				pids[shard.Name] = processOf(t, s.primaryOf(shard.Name), serverProgram)
			}
			move := shardload.AwaitPhase(t, kube, s.get(), phase, func() { s.scale(shards) })
			pids["source"], pids["target"] = pids[move.From], pids[move.To]
			if pids[victim] == 0 {
				t.Fatalf("the %s of %+v is a new shard", victim, move)
			}
			signal(t, pids[victim], syscall.SIGKILL)
			then := cmp.Or(s.get().Status.Move, &v1alpha1.SlotMove{})
			t.Logf("killed the %s at %s of move %d; right after it, move %d was %s", victim, phase, move.ID, then.ID, then.Phase)
			s.waitReady()
			load.AwaitWrites()
			shards = 4 + 3 - shards
		}
	}
	s.scale(3)
	s.waitReady()
	s.verify(load)
}
