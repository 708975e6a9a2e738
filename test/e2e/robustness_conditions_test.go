package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
	"github.com/lockstep-db/lockstep/test/rig"
)

// conditions return when they have taken hold.
var conditions = map[string]func(*episode){
	"none":               func(*episode) {},
	"slow-links":         (*episode).slowLinks,
	"replica-cut":        func(e *episode) { e.cutOff(e.replicas[:1]) },
	"replicas-cut":       func(e *episode) { e.cutOff(e.replicas) },
	"replica-disk-hangs": func(e *episode) { e.hangDisk(slices.Min(e.replicas)) }, // which wins a tie
	"primary-disk-hangs": func(e *episode) { e.hangDisk(e.primary) },
	"slow-disks":         (*episode).slowDisks,
	"slow-api":           (*episode).slowAPI,
	"growing":            (*episode).fillWhileGrowing,
	"resync":             (*episode).slowResync,
	"slots-move":         (*episode).slowMove,
	"starved-operator":   (*episode).starveOperator,
	"beside-leader":      func(*episode) {}, // the round has chosen the node
	"slow-services":      (*episode).slowServices,
	"replica-cordoned":   (*episode).cordonReplica,
	"replica-node-dead":  (*episode).killReplicaNode,
	"replica-pending":    (*episode).leaveReplicaPending,
	"slow-attach":        (*episode).slowAttach,
}

// letItLast waits for a time on either side of the product's timeouts: the lease, a loss bound of 5 s, and the 10 s after which
// a replica is stale.
func (e *episode) letItLast() {
	time.Sleep([]time.Duration{time.Second / 2, 3 * time.Second, 7 * time.Second, 13 * time.Second}[e.dice.IntN(4)])
}

// inNetworkOf returns a function that runs commands in the network namespace of a pod. The namespace stays open, so that a
// fault can be undone after the pod is gone.
func (e *episode) inNetworkOf(pod string) (run func(commands ...string)) {
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", processOf(e.t, e.pod(pod), serverProgram)))
	succeed(e.t, err)
	e.cures = append(e.cures, func() { succeed(e.t, namespace.Close()) })
	return func(commands ...string) {
		for _, command := range commands {
			path := fmt.Sprintf("--net=/proc/%d/fd/%d", os.Getpid(), namespace.Fd())
			out, err := exec.Command("nsenter", append([]string{path}, strings.Fields(command)...)...).CombinedOutput()
			if err != nil && !strings.Contains(string(out), "Cannot find device") { // the device goes with the pod
				e.t.Errorf("%s in %s: %v: %s", command, pod, err, out)
			}
		}
	}
}

// subnetOf is that of an instance's node, so that a fault also holds for the instance's next pod.
func (e *episode) subnetOf(instance string) string {
	return "10.244." + strings.TrimPrefix(e.pod(instance).Spec.NodeName, "w") + ".0/24"
}

// shape gives each kind of a pod's outgoing packets a link of its own, with so many kbit/s.
func (e *episode) shape(pod string, kbit int, matches ...string) (cure func()) {
	run := e.inNetworkOf(pod)
	run("tc qdisc replace dev eth0 root handle 1: htb")
	for i, match := range matches {
		run(fmt.Sprintf("tc class add dev eth0 parent 1: classid 1:%d htb rate %dkbit", i+1, kbit),
			fmt.Sprintf("tc filter add dev eth0 parent 1: protocol ip u32 %s flowid 1:%d", match, i+1))
	}
	return func() { run("tc qdisc del dev eth0 root") }
}

func (e *episode) streamsTo(replicas ...string) (matches []string) {
	for _, name := range replicas {
		matches = append(matches, "match ip sport 6379 0xffff match ip dst "+e.subnetOf(name))
	}
	return matches
}

func (e *episode) client() redis.UniversalClient {
	client := redis.NewUniversalClient(&redis.UniversalOptions{
		Addrs: []string{e.service("rw")}, Password: e.secret, IsClusterMode: e.Kind.Sharded, MaxRetries: -1,
	})
	e.t.Cleanup(func() { _ = client.Close() })
	return client
}

// keysOf returns names of keys that a cluster serves. The names differ in their hash tags, so only a set tells them apart.
func (e *episode) keysOf(c *cluster, count int) (keys []string) {
	server := redis.NewClient(&redis.Options{Addr: c.address(c.get().Status.Primary), Password: e.secret})
	defer server.Close()
	for tag := 0; len(keys) < count && tag < 100*count; tag++ {
		key := fmt.Sprintf("{%d}ballast", tag)
		if server.Exists(e.t.Context(), key).Err() == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

const ballastValue = 16 << 10

func noise() []byte {
	value := make([]byte, ballastValue)
	_, _ = rand.Read(value) // it cannot fail
	return value
}

// writeBallast overwrites a few keys at so many kbit/s, until the episode is healed.
func (e *episode) writeBallast(kbit int) {
	client, keys := e.client(), e.keysOf(e.cluster, 8)
	ctx, cancel := context.WithCancel(e.t.Context())
	var writing sync.WaitGroup
	writing.Go(func() {
		pace := time.Tick(time.Second * ballastValue * 8 / time.Duration(1000*kbit))
		for n := 0; ctx.Err() == nil; n++ {
			client.Set(ctx, keys[n%len(keys)], noise(), 0) // the other writers report errors
			<-pace
		}
	})
	e.cures = append(e.cures, func() {
		cancel()
		writing.Wait()
	})
}

// store writes so many MiB that do not compress into a cluster.
func (e *episode) store(c *cluster, mib int) {
	client := e.client()
	for _, key := range e.keysOf(c, mib*mebi/ballastValue) {
		succeed(e.t, client.Set(e.t.Context(), key, noise(), 0).Err())
	}
}

const linkKbit = 1600

func (e *episode) slowLinks() {
	cure := e.shape(e.primary, linkKbit, e.streamsTo(e.replicas...)...)
	e.begin(robustness.Fault{Name: "slow links to all replicas", Lags: e.replicas, Effect: robustness.SlowLink}, cure)
	e.writeBallast(5 * linkKbit / 2)
	time.Sleep([]time.Duration{2 * time.Second, 6 * time.Second, 15 * time.Second}[e.dice.IntN(3)])
}

// cutOff drops the replication stream to some replicas. The operator still reaches everybody.
func (e *episode) cutOff(replicas []string) {
	run := e.inNetworkOf(e.primary)
	var adds, deletes []string
	for _, name := range replicas {
		rule := "to " + e.subnetOf(name) + " ipproto tcp sport 6379 blackhole"
		adds, deletes = append(adds, "ip rule add "+rule), append(deletes, "ip rule del "+rule)
	}
	fault := robustness.Fault{
		Name: "cut off: " + strings.Join(replicas, ", "), Impairs: replicas, Effect: robustness.CutOff, Peer: e.primary,
	}
	e.begin(fault, func() { run(deletes...) })
	run(adds...)
	e.letItLast()
}

func (e *episode) hangDisk(instance string) {
	volume, victim := e.volumeOf(instance), []string{instance}
	e.begin(robustness.Fault{Name: "the disk of " + instance + " hangs", Impairs: victim, Effect: robustness.DiskHangs}, volume.Work)
	volume.Hang()
	e.letItLast()
}

func (e *episode) slowDisks() {
	for _, volume := range e.volumes.all {
		volume.Throttle(5e6, 60)
		e.cures = append(e.cures, volume.Work)
	}
	e.begin(robustness.Fault{Name: "all disks have 5 MB/s and 60 IOPS"}, nil)
	e.writeBallast(16_000)
	e.letItLast()
}

func (e *episode) slowAPI() {
	delay := []time.Duration{800 * time.Millisecond, 2500 * time.Millisecond}[e.dice.IntN(2)]
	// A change of primary takes three writes, and may have to wait for one report and to retry one write.
	fault := robustness.Fault{Name: fmt.Sprint("each write of the status takes ", delay), Delay: 5 * delay}
	e.begin(fault, e.webhook.set(clusterStatus, admission{delay: delay}))
	time.Sleep(time.Second) // for the API server to take the webhook in
}

// fillWhileGrowing writes until a write has to wait. The step that ends the wait takes seconds for each pod.
func (e *episode) fillWhileGrowing() {
	e.begin(robustness.Fault{Name: "the primary is full", FillsMemory: true}, e.webhook.set(podResize, admission{delay: 4 * time.Second}))
	client := e.client()
	for _, key := range e.keysOf(e.cluster, 64) {
		ctx, cancel := context.WithTimeout(e.t.Context(), time.Second)
		began, err := time.Now(), client.SetRange(ctx, key, mebi-1, "x").Err()
		cancel()
		if err != nil || time.Since(began) > time.Second {
			break
		}
	}
	time.Sleep(time.Duration(e.dice.Int64N(int64(4 * time.Second))))
}

func (e *episode) slowResync() {
	replica := e.replicas[0]
	e.store(e.cluster, 4)
	cure := e.shape(e.primary, linkKbit, e.streamsTo(replica)...)
	e.begin(robustness.Fault{Name: "a slow full resync of " + replica, Impairs: []string{replica}, Effect: robustness.SlowLink}, cure)
	e.loseVolume(replica)
	e.waitStatus("the full resync", func(st *v1alpha1.LockstepClusterStatus) bool {
		return slices.ContainsFunc(st.Members, func(m v1alpha1.Member) bool { return m.State == v1alpha1.MemberSyncing })
	})
}

// slowMove has the second shard's slots move to the judged shard.
func (e *episode) slowMove() {
	source := e.set.shard(e.set.get().Status.Shards[1].Name)
	e.store(source, 4)
	e.begin(robustness.Fault{Name: "slots move in"}, e.shape(source.get().Status.Primary, linkKbit, "match ip dport 6379 0xffff"))
	e.set.scale(1)
	eventually(e.t, settle, "a move", func() (bool, string) { return e.set.get().Status.Move != nil, "" })
}

func (e *episode) starveOperator() {
	var lifts []func()
	e.round.meet("starved", func() {
		for _, pod := range operatorPods(e.t) {
			lift, err := rig.LimitCPU(processOf(e.t, &pod, operatorProgram), 0.03)
			lifts = append(lifts, lift)
			succeed(e.t, err)
		}
	})
	e.begin(robustness.Fault{Name: "each operator has 30 millicores", Delay: 10 * time.Second}, func() {
		for _, lift := range lifts {
			lift()
		}
	})
	e.letItLast()
}
