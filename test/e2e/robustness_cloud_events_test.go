package e2e

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"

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
		goesOn = e.upgradeNode(node, goesOn)
	}
	if goesOn && !e.impaired && e.Kind.Instances > 2 {
		e.freezePrimaryNode()
	}
}

// upgradeNode reports whether the episode's pods have left the node. After a failed drain an upgrade evicts no more, but the other
// episodes of the round go on.
func (e *episode) upgradeNode(node string, evicts bool) (drained bool) {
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
		e.recorder.Change(func(r *robustness.Record) {
			r.Faults[slices.IndexFunc(r.Faults, func(f robustness.Fault) bool { return f.Name == fault.Name })].Unfinished = true
		})
	}
	e.round.meet("return of "+node, func() { succeed(e.t, kubectl("uncordon", node)) })
	return drained
}

// freezePrimaryNode shows that an upgraded cluster can fail over. It freezes all instances on the primary's node, but tells the
// judge only of the primary, since the operator has to keep the primary's node free of others.
func (e *episode) freezePrimaryNode() {
	besidePrimary := func() []string { return e.instancesOn(e.pod(e.victim()).Spec.NodeName) }
	isSettled := within(settle+e.podDelay, func() bool {
		return e.recorder.Status().Phase == string(v1alpha1.PhaseHealthy) && e.recorder.WritesFlow(steadyFor) && len(besidePrimary()) == 1
	})
	if !isSettled && e.recorder.Status().Phase != string(v1alpha1.PhaseHealthy) {
		return // the condition keeps the cluster from settling
	}
	victim, frozen := e.victim(), []int{}
	fault := robustness.Fault{
		Name: "the node of " + victim + " freezes", Impairs: []string{victim}, Effect: robustness.Silent, Silences: true,
	}
	e.begin(fault, func() {
		for _, pid := range frozen {
			_ = syscall.Kill(pid, syscall.SIGCONT) // the kubelet may have killed it by now
		}
	})
	for _, instance := range besidePrimary() {
		if pid := e.signalIfRunning(instance, syscall.SIGSTOP); pid != 0 {
			frozen = append(frozen, pid)
		}
	}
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
	for _, pod := range e.podsOn(node) {
		e.signalIfRunning(pod.Name, syscall.SIGTERM)
	}
	time.Sleep(shutdownGrace)
	off := e.nodeFault(" is off", robustness.PoweredOff)
	off.Notice = shutdownGrace
	e.cutPower(off, node)
}
