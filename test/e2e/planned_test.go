package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/test/chaos"
)

// pauseOfPlannedMove bounds the median. It only tells a handover from a save or a lease
// that is waited for: guarantee G9 says 500 ms, and a machine that runs three nodes and
// something else beside them takes longer for everything. docs/benchmarks.md#failover-times-on-kubernetes has the figures.
const pauseOfPlannedMove = 2 * time.Second

// plannedMoves are those in which the server is told to end before its role has moved.
var plannedMoves = []fault{
	{name: "pod deleted, with data", strike: deletePod},
	{name: "node drained", strike: drainNode, prepare: awayFromLeader},
	{name: "drained, with the leading operator", strike: drainNode, prepare: besideLeader},
}

// TestDrain: the primary holds data that takes it seconds to save, and is told to end. Its
// clients notice as little as in a switchover, and nothing is lost: also when the operator
// that would move the role has to leave the same node.
func TestDrain(t *testing.T) {
	c := newCluster(t, "drain", nil)
	c.fill(number(t, envData, 300))
	for _, move := range plannedMoves {
		t.Run(move.name, func(t *testing.T) {
			c := &cluster{t: t, name: c.name, namespace: c.namespace}
			var gaps chaos.Distribution
			for run := 0; runsAgain(t, gaps, pauseOfPlannedMove); run++ {
				gaps = append(gaps, c.loseAndRecover(move, run))
				if loss := c.get().Status.LastFailover.BytesLost; loss == nil || *loss > 0 {
					t.Errorf("run %d: %s", run+1, boundText(c.get().Status.LastFailover))
				}
			}
			t.Logf("%s: %s", move.name, gaps)
			if gaps.Median() > pauseOfPlannedMove {
				t.Errorf("median write gap %s, want %s at most", gaps.Median(), pauseOfPlannedMove)
			}
		})
	}
}

func deletePod(c *cluster, primary *corev1.Pod) (time.Time, func()) {
	at := time.Now()
	if err := kube.Delete(context.Background(), primary); err != nil {
		c.t.Fatalf("delete pod %s: %v", primary.Name, err)
	}
	return at, nil
}

// drainNode does what people do. It goes on beside the test, because it ends only when
// all pods have.
func drainNode(c *cluster, primary *corev1.Pod) (time.Time, func()) {
	node := primary.Spec.NodeName
	drained := make(chan error, 1)
	at := time.Now()
	go func() {
		drained <- kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--force", "--timeout", settle.String())
	}()
	return at, func() {
		if err := <-drained; err != nil {
			c.t.Error(err)
		}
		if err := kubectl("uncordon", node); err != nil {
			c.t.Error(err)
		}
	}
}

func kubectl(args ...string) error {
	if out, err := exec.Command("kubectl", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("kubectl %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

func besideLeader(c *cluster)   { c.leadOnPrimaryNode(true) }
func awayFromLeader(c *cluster) { c.leadOnPrimaryNode(false) }

// leadOnPrimaryNode moves the primary to the node of the leading operator, or away from it.
func (c *cluster) leadOnPrimaryNode(together bool) {
	c.t.Helper()
	lc := c.waitReady()
	waitStandby(c.t)
	node := operatorLeader(c.t).Spec.NodeName
	if (c.pod(lc.Status.Primary).Spec.NodeName == node) == together {
		return
	}
	for _, name := range c.replicas(lc) {
		if (c.pod(name).Spec.NodeName == node) == together {
			c.switchover(name)
			return
		}
	}
	c.t.Fatalf("no instance is on the node %s of the leading operator", node)
}

// fill writes so much data that stays.
func (c *cluster) fill(mib int) {
	c.t.Helper()
	rdb := redis.NewClient(&redis.Options{Addr: c.address(c.get().Status.Primary), Password: c.password(), DisableIdentity: true})
	defer func() { _ = rdb.Close() }()
	value := strings.Repeat("x", 1<<10)
	for n := range mib {
		pipe := rdb.Pipeline()
		for i := range 1 << 10 {
			pipe.Set(c.t.Context(), fmt.Sprintf("data:%d:%d", n, i), value, 0)
		}
		if _, err := pipe.Exec(c.t.Context()); err != nil {
			c.t.Fatalf("write MiB %d: %v", n+1, err)
		}
	}
}

// evict asks the eviction API once.
func evict(pod *corev1.Pod) error {
	return kube.SubResource("eviction").Create(context.Background(), pod, &policyv1.Eviction{})
}
