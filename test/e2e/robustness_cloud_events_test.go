package e2e

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// What clouds do to nodes. Each drain goes through the eviction API and the real disruption controller.

const (
	// longestDrain is how long a node of a sound cluster may take to be empty. EKS fails an upgrade after 15 minutes, and AKS after 30.
	longestDrain = 2 * time.Minute
	// shutdownGrace is what GKE leaves the pods of a spot node: https://cloud.google.com/kubernetes-engine/docs/concepts/spot-vms
	shutdownGrace = 15 * time.Second
	// unmountTakes is the part of that time which the kubelet needs for a pod's volume.
	unmountTakes = 2 * time.Second
	// longestSpread is how long the operator may take to notice an empty node, and to move a replica there.
	longestSpread = 90 * time.Second
	spotTaint     = "karpenter.sh/disrupted:NoSchedule"
)

// podsOn returns the episode's pods on some nodes. In a set, those of both shards.
func (e *episode) podsOn(nodes ...string) []corev1.Pod {
	pods := &corev1.PodList{}
	succeed(e.t, kube.List(context.Background(), pods, client.InNamespace(e.namespace)))
	return slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return !slices.Contains(nodes, pod.Spec.NodeName) })
}

// instancesOn names the judged cluster's instances on some nodes.
func (e *episode) instancesOn(nodes ...string) (names []string) {
	for _, pod := range e.podsOn(nodes...) {
		if pod.Labels[v1alpha1.LabelCluster] == e.name {
			names = append(names, pod.Name)
		}
	}
	return names
}

// spotNotice does what Karpenter does for an interruption: it taints the nodes, and evicts their pods until the machines end.
// https://karpenter.sh/docs/concepts/disruption/#interruption
func (e *episode) spotNotice() {
	notice, doomed := 20*time.Second, []string{e.round.second, e.round.node}
	if hasRealTimers() {
		notice = 2 * time.Minute
	}
	victims := e.instancesOn(doomed...)
	e.plan("two nodes get a spot notice", victims, robustness.Drained, func() {
		e.round.meet("untainted", func() { succeed(e.t, kubectl("taint", "node", doomed[0], doomed[1], spotTaint+"-")) })
	})
	e.round.meet("tainted", func() { succeed(e.t, kubectl("taint", "node", doomed[0], doomed[1], spotTaint)) })
	deadline := time.Now().Add(notice)
	for ; time.Now().Before(deadline); time.Sleep(min(5*time.Second, time.Until(deadline))) {
		for _, node := range doomed {
			onNode := slices.DeleteFunc(operatorPods(e.t), func(pod corev1.Pod) bool { return pod.Spec.NodeName != node })
			for _, pod := range append(e.podsOn(node), onNode...) {
				_ = evict(&pod) // a refusal is tried again
			}
		}
	}
	if e.Kind.Ephemeral { // an instance with a volume is lost with its node, also after an eviction
		victims = e.instancesOn(doomed...)
	}
	e.cutPower(robustness.Fault{
		Name: "the two nodes lose power", Impairs: victims, Effect: robustness.PoweredOff, Silences: true, Notice: notice,
	}, doomed...)
}

// upgradePool drains each node, and brings it back with its volumes. GKE's surge upgrade and AKS cordon one node at a time:
// https://cloud.google.com/kubernetes-engine/docs/concepts/node-pool-upgrade-strategies and
// https://learn.microsoft.com/azure/aks/upgrade-aks-node-pools-rolling. EKS marks all old nodes as unschedulable first:
// https://docs.aws.amazon.com/eks/latest/userguide/managed-node-update-behavior.html
func (e *episode) upgradePool(cordonAll bool) {
	e.plan("the node pool is upgraded", nil, "", nil)
	nodes := e.round.nodes()
	if e.round.moment%2 == 0 { // the dice are the round's
		slices.Reverse(nodes)
	}
	if cordonAll {
		e.round.meet("all cordoned", func() { succeed(e.t, kubectl(append([]string{"cordon"}, nodes...)...)) })
	}
	goesOn := true
	for _, node := range nodes {
		goesOn = e.upgradeNode(node, goesOn, func() {})
	}
	e.losesEachNode = true
}

// upgradeNode reports whether the episode's pods have left the node. After a failed drain an upgrade evicts no more, but the other
// episodes of the round go on. whileAway runs before the node comes back.
func (e *episode) upgradeNode(node string, evicts bool, whileAway func()) (drained bool) {
	limit := longestDrain + e.delay + e.podDelay // the cluster is sound again only when the last evicted instance is back
	if e.impaired {
		limit = 2 * watchedOutage // the drain may rightly wait for the impaired instance
	}
	ctx, giveUp := context.WithTimeout(context.Background(), limit)
	defer giveUp()
	fault := robustness.Fault{
		Name: "the node " + node + " is drained", Planned: true, Impairs: e.instancesOn(node), Effect: robustness.Drained,
	}
	end := e.recorder.Begin(fault)
	defer end()
	var operators sync.WaitGroup
	e.round.meet("drain of "+node, func() {
		operators.Go(func() { _ = drainPods(ctx, node, operatorSelector) }) // an operator on a dead node never leaves
	})
	drained = evicts && drainPods(ctx, node, v1alpha1.LabelCluster+"="+e.name) == nil
	operators.Wait()
	if evicts && !drained {
		e.markUnfinished(fault)
	}
	whileAway()
	e.round.meet("return of "+node, func() { succeed(e.t, kubectl("uncordon", node)) })
	return drained
}

func (e *episode) markUnfinished(move robustness.Fault) {
	e.recorder.Change(func(r *robustness.Record) {
		r.Faults[slices.IndexFunc(r.Faults, func(f robustness.Fault) bool { return f.Name == move.Name })].Unfinished = true
	})
}

// freezeEachNode shows that a cluster can lose any node after a drain. It freezes all instances on a node, but tells the judge only of
// one, since the operator has to give each instance a node of its own.
func (e *episode) freezeEachNode() (recovered bool) {
	isSpread := func() bool {
		occupied := slices.DeleteFunc(slices.Clone(workers), func(node string) bool { return len(e.instancesOn(node)) == 0 })
		return len(occupied) == e.Kind.Instances
	}
	end := e.recorder.Begin(robustness.Fault{Name: "the cluster spreads again", Planned: true})
	within(longestSpread, isSpread) // if not, the freeze shows what that costs
	recovered = e.awaitRecovery()
	end()
	for _, node := range e.round.nodes() {
		if instances := e.instancesOn(node); recovered && len(instances) > 0 {
			e.freezeTogether(instances)
			recovered = e.awaitRecovery()
		}
	}
	return recovered
}

// freezeTogether returns when writes have gone on without some instances, or have stood still for too long.
func (e *episode) freezeTogether(instances []string) {
	victim := instances[0]
	if slices.Contains(instances, e.victim()) {
		victim = e.victim()
	}
	defer e.recorder.Begin(robustness.Fault{
		Name: "the node of " + victim + " freezes", Impairs: []string{victim}, Effect: robustness.Silent, Silences: true,
	})()
	frozenAt := time.Now()
	for _, instance := range instances {
		if pid := e.signalIfRunning(instance, syscall.SIGSTOP); pid != 0 {
			defer func() { _ = syscall.Kill(pid, syscall.SIGCONT) }() // the kubelet may have killed it by then
		}
	}
	within(watchedOutage, func() bool { return time.Since(frozenAt) > steadyFor && e.recorder.WritesFlow(steadyFor) })
}

// drainAndLoseNodes leaves two instances on one node, unless their volumes keep them apart.
func (e *episode) drainAndLoseNodes() {
	e.plan("a node is drained, and the cluster spreads again", nil, "", nil)
	e.upgradeNode(e.round.second, true, func() { within(settle, func() bool { return e.isWholeWithout(e.round.second) }) })
	e.losesEachNode = true
}

func (e *episode) isWholeWithout(node string) bool {
	return len(e.instancesOn(otherWorkers(node)...)) == e.Kind.Instances && int(e.get().Status.ReadyInstances) == e.Kind.Instances
}

// drainDuringScript asks for the primary's eviction again and again, while the kubelet finds that server unready. The replicas are
// cut off, so the primary has the only copy of its writes.
func (e *episode) drainDuringScript() {
	const script = 4500 * time.Millisecond
	e.waitStatus("a closed budget", func(st *v1alpha1.LockstepClusterStatus) bool { return st.EvictionsBlocked })
	pod := e.pod(e.primary)
	e.drain()
	defer e.recorder.Begin(robustness.Fault{Name: fmt.Sprint("a script runs for ", script), Delay: script})()
	stop := repeatEvery(10*poll, func() { _ = evict(pod) }) // the judge decides on the outcome
	defer stop()
	server := redis.NewClient(&redis.Options{Addr: e.address(e.primary), Password: e.secret, ReadTimeout: settle, MaxRetries: -1})
	defer server.Close()
	const spin = "local began = os.clock() while os.clock() - began < tonumber(ARGV[1]) do end return 1"
	succeed(e.t, server.Eval(e.t.Context(), spin, nil, script.Seconds()).Err())
	time.Sleep(steadyFor) // for the kubelet to report what it has found
}

// restartNetworkAgent sets the taint that Cilium's operator sets while a node's agent is not ready:
// see `operator.setNodeTaints` in the values of its chart.
func (e *episode) restartNetworkAgent() {
	const taint = "node.cilium.io/agent-not-ready:NoSchedule"
	e.begin(robustness.Fault{Name: "the node of " + e.primary + " has Cilium's taint"}, func() {
		e.round.meet("agent is ready", func() { succeed(e.t, kubectl("taint", "node", e.round.node, taint+"-")) })
	})
	e.round.meet("agent restarts", func() { succeed(e.t, kubectl("taint", "node", e.round.node, taint)) })
	e.lasts = watchedOutage / 2
}

// shutNodeDown imitates the kubelet's graceful node shutdown, which needs systemd: SIGTERM without a deletion, and no restart.
// https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#graceful-node-shutdown
func (e *episode) shutNodeDown() {
	node := e.round.node
	e.round.meet("kubelet stopped", func() {
		signal(e.t, processOnNode(e.t, node, "kubelet"), syscall.SIGSTOP)
		for _, pod := range operatorPods(e.t) {
			if pod.Spec.NodeName == node {
				signal(e.t, processOf(e.t, &pod, operatorProgram), syscall.SIGTERM)
			}
		}
	})
	e.plan(fmt.Sprint("the node of ", e.primary, " shuts down"), []string{e.primary}, robustness.Evicted, nil)
	var servers []int
	for _, pod := range e.podsOn(node) {
		servers = append(servers, e.signalIfRunning(pod.Name, syscall.SIGTERM))
	}
	exits := robustness.Fault{Name: "the node's servers exit in time for an unmount", Planned: true, ShutsDown: true}
	end := e.recorder.Begin(exits)
	time.Sleep(shutdownGrace - unmountTakes)
	if !e.Kind.Ephemeral && slices.ContainsFunc(servers, func(pid int) bool { return pid != 0 && syscall.Kill(pid, 0) == nil }) {
		e.markUnfinished(exits)
	}
	end()
	time.Sleep(unmountTakes)
	off := e.nodeFault(" is off", robustness.PoweredOff)
	off.Notice = shutdownGrace
	e.cutPower(off, node)
}

// shutNodeDownInLag shuts the primary's node down when the replicas need longer to catch up than that node has left. The node stays
// away, so the test accepts the loss, which must not include a write from after the signal.
func (e *episode) shutNodeDownInLag() {
	const farBehind = 2 * int64(shutdownGrace/time.Second) * linkKbit * 1000 / 8 // in bytes
	offsetOf := func(instance string) int64 {
		offset, err := strconv.ParseInt(e.replicationField(e.address(instance), "master_repl_offset"), 10, 64)
		succeed(e.t, err)
		return offset
	}
	for _, replica := range e.replicas {
		eventuallyEvery(e.t, time.Second, settle, replica+" to be far behind", func() (bool, string) {
			behind := offsetOf(e.primary) - offsetOf(replica)
			return behind >= farBehind, fmt.Sprint(behind, " bytes")
		})
	}
	e.shutNodeDown()
	within(watchedOutage, func() bool { return len(e.recorder.Status().Command()) > 0 || e.recorder.WritesFlow(steadyFor) })
	e.followAdvice()
}
