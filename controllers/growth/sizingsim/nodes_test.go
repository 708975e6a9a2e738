package sizingsim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/test/rig/contract"
	"github.com/lockstep-db/lockstep/test/rig/schedulersays"
)

// startTime is how long a pod takes from getting a node until its server has loaded its data.
const startTime = 6 * time.Second

// nodeGracePeriod is how long Kubernetes takes a silent node for ready.
const nodeGracePeriod = 50 * time.Second

type node struct {
	name        string
	allocatable int64
	// neighbours is the memory that other pods request. waiting is that of a pod that will take the next freed room.
	neighbours, waiting int64
	lost, cordoned      bool
	lostAt              time.Time
}

func (n *node) object(now time.Time) corev1.Node {
	ready := corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue}
	if n.lost && now.Sub(n.lostAt) >= nodeGracePeriod {
		ready.Status = corev1.ConditionUnknown
	}
	return corev1.Node{Status: corev1.NodeStatus{
		Allocatable: corev1.ResourceList{corev1.ResourceMemory: quantity(n.allocatable)}, Conditions: []corev1.NodeCondition{ready},
	}}
}

func (w *world) node(name string) *node {
	return w.nodes[slices.IndexFunc(w.nodes, func(n *node) bool { return n.name == name })]
}

// nodeOf is nil for an instance without a scheduled pod.
func (w *world) nodeOf(i *replica) *node {
	if i.pod == nil || i.pod.Spec.NodeName == "" {
		return nil
	}
	return w.node(i.pod.Spec.NodeName)
}

// room is the memory that a node has left. All pods here request their limit.
func (w *world) room(n *node) int64 {
	room := n.allocatable - n.neighbours
	for _, i := range w.instances {
		if w.nodeOf(i) == n {
			room -= i.process.limit
		}
	}
	return room
}

// deletePod frees a pod's room, which Kubernetes keeps for nobody.
func (w *world) deletePod(i *replica) {
	n := w.nodeOf(i)
	w.tell("the pod of %s is deleted", i.name)
	i.pod, i.process = nil, process{}
	if n != nil && n.waiting > 0 && n.waiting <= w.room(n) {
		w.tell("a neighbour takes %s on %s", spell(n.waiting), n.name)
		n.neighbours, n.waiting = n.neighbours+n.waiting, 0
	}
}

// nodesFor are the nodes that could take an instance's pod if they had the memory. Instances do not share nodes.
func (w *world) nodesFor(i *replica) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool {
		taken := slices.ContainsFunc(w.instances, func(other *replica) bool {
			return other != i && (w.nodeOf(other) == n || (other.claim != nil && other.disk.node == n))
		})
		elsewhere := i.claim != nil && i.disk.node != nil && i.disk.node != n
		return n.lost || n.cordoned || taken || elsewhere
	})
}

// schedule gives a pod a node, and then its claim a volume, as with the binding mode WaitForFirstConsumer.
func (w *world) schedule(i *replica) {
	if i.pod == nil || i.pod.Spec.NodeName != "" {
		return
	}
	nodes := w.nodesFor(i)
	fitting := slices.IndexFunc(nodes, func(n *node) bool { return w.room(n) >= specLimit(i.pod) })
	if i.claim != nil && i.claim.Spec.StorageClassName == nil {
		i.claim.Spec.StorageClassName = w.defaultClass()
	}
	var why string
	switch {
	case i.claim == nil:
		why = fmt.Sprintf("persistentvolumeclaim %q %s", desired.ClaimName(i.name), schedulersays.MissingClaim)
	case i.claim.Spec.StorageClassName == nil:
		why = schedulersays.UnboundClaim
	case fitting < 0:
		why = w.summaryOfNodes(i)
	default:
		var bound bool
		if bound, why = w.bind(i, nodes[fitting]); bound {
			i.pod.Spec.NodeName, i.pod.Status.Conditions = nodes[fitting].name, nil
			i.process.limit, i.process.startsAt = specLimit(i.pod), w.now.Add(startTime)
			w.tell("%s is scheduled on %s", i.name, i.pod.Spec.NodeName)
			return
		}
	}
	if why != "" {
		w.setCondition(i, corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: why})
	}
}

// summaryOfNodes is the scheduler's message for a pod that fits no node.
func (w *world) summaryOfNodes(i *replica) string {
	var reasons []string
	for _, n := range w.nodes {
		switch {
		case n.cordoned || n.lost:
			reasons = append(reasons, schedulersays.Cordoned)
		case w.room(n) < specLimit(i.pod):
			reasons = append(reasons, schedulersays.InsufficientMemory)
		default:
			reasons = append(reasons, schedulersays.VolumeIsElsewhere)
		}
	}
	slices.Sort(reasons)
	return strings.Join(slices.Compact(reasons), ", ")
}

// setCondition replaces a pod's conditions. A pod here has one at most.
func (w *world) setCondition(i *replica, next corev1.PodCondition) {
	next.LastTransitionTime, next.ObservedGeneration = metav1.NewTime(w.now), i.pod.Generation
	before := i.pod.Status.Conditions
	if len(before) > 0 && before[0].Type == next.Type {
		next.LastTransitionTime = before[0].LastTransitionTime
	}
	if len(before) == 0 || before[0] != next {
		w.tell("%s: %s", i.name, next.Message)
	}
	i.pod.Status.Conditions = []corev1.PodCondition{next}
}

func (w *world) runKubelet(i *replica) {
	n := w.nodeOf(i)
	if n == nil || n.lost {
		return
	}
	if w.now.Before(i.process.startsAt) {
		w.busy = true
		return
	}
	if i.pod.Status.Phase == corev1.PodPending && !w.restore(i) {
		return
	}
	if i.pod.Status.Phase == corev1.PodPending {
		w.mount(i)
		i.pod.Status.Phase, i.pod.Status.PodIP = corev1.PodRunning, "10.0.0."+i.name[len(i.name)-1:]
		i.pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: desired.ContainerName, Resources: desired.Server(i.pod).Resources.DeepCopy(),
		}}
	}
	w.applyResize(i, n)
	if !i.process.loaded {
		w.startServer(i)
	}
}

// applyResize answers a resize with the messages of the kubelet's allocation manager.
func (w *world) applyResize(i *replica, n *node) {
	limit, used := specLimit(i.pod), n.allocatable-w.room(n)-i.process.limit
	feasible := n.allocatable + contract.EvictionThreshold
	pending := corev1.PodCondition{Type: corev1.PodResizePending, Status: corev1.ConditionTrue}
	switch {
	case limit == i.process.limit:
		i.pod.Status.Conditions = nil
	case limit > feasible:
		pending.Reason = corev1.PodReasonInfeasible
		pending.Message = fmt.Sprintf("Node didn't have enough capacity: memory, requested: %d, capacity: %d", limit, feasible)
		w.setCondition(i, pending)
	case limit+used > n.allocatable:
		pending.Reason = corev1.PodReasonDeferred
		pending.Message = fmt.Sprintf("Node didn't have enough resource: memory, requested: %d, used: %d, capacity: %d",
			limit, used, n.allocatable)
		w.setCondition(i, pending)
	default:
		w.tell("%s has %s", i.name, spell(limit))
		i.process.limit, i.pod.Status.Conditions = limit, nil
		i.pod.Status.ContainerStatuses[0].Resources = desired.Server(i.pod).Resources.DeepCopy()
	}
}

// restore runs the init container of a pod that restores an archive, and reports whether the server may start.
func (w *world) restore(i *replica) bool {
	if !desired.RestoresArchive(i.pod) {
		return true
	}
	for _, env := range i.pod.Spec.InitContainers[0].Env {
		maxMemory, _ := strconv.ParseInt(env.Value, 10, 64)
		if env.Name != control.EnvMaxMemory || w.clients.archive <= maxMemory {
			continue
		}
		result, _ := control.Result{Outcome: control.NeedsMemory, MemoryBytes: w.clients.archive}.Encode() // it is only a number
		i.pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{
			Name:                 desired.SeedContainerName,
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: string(result)}},
		}}
		return false
	}
	i.disk.data, i.disk.replay = w.clients.archive, w.clients.archive
	return true
}

// oomKill ends a server. The kubelet starts it again in the next step.
func (w *world) oomKill(i *replica) {
	status := &i.pod.Status.ContainerStatuses[0]
	if status.LastTerminationState.Terminated == nil {
		w.tell("%s is OOM-killed at %s", i.name, spell(i.process.limit))
	}
	i.process.loaded = false
	status.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
		Reason: "OOMKilled", ExitCode: 137, ContainerID: "killed", FinishedAt: metav1.NewTime(w.now),
	}
}
