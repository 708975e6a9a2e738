package contract

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/test/rig/schedulersays"
)

// Cluster is a Kubernetes with several nodes of one size, whose default class binds local volumes for their first pod.
type Cluster struct {
	Client client.Client
	// Pod has one container, and uses Claim. The test creates both.
	Pod   *corev1.Pod
	Claim *corev1.PersistentVolumeClaim
	// AddNeighbour returns when another pod has some memory of a node.
	AddNeighbour func(node string)
	Cordon       func(node string, cordoned bool)
	// Await lets time pass until look returns true, or fails the test.
	Await func(what string, look func() (ok bool, seen string))
}

// EvictionThreshold is the kubelet's default of free memory. A node's allocatable memory leaves these bytes out, but the
// kubelet counts them when it judges whether a resize is feasible. So a resize that can never fit may be only deferred.
const EvictionThreshold = 100 << 20

const (
	smallLimit = 256 << 20
	largeLimit = 384 << 20
)

// placement is one story of a pod, whose chapters depend on each other.
type placement struct {
	Cluster
	t *testing.T
}

// Nodes tests the scheduler and the kubelet.
func Nodes(t *testing.T, c Cluster) {
	t.Helper()
	p := placement{c, t}
	p.createPod(smallLimit)
	p.awaitUnschedulable(schedulersays.MissingClaim)
	p.deletePod()

	must(t, c.Client.Create(t.Context(), c.Claim.DeepCopy()))
	p.createPod(1 << 50)
	p.awaitUnschedulable(schedulersays.InsufficientMemory)
	p.expectClaim(corev1.ClaimPending) // the operator may still replace such a claim
	p.deletePod()

	p.createPod(smallLimit)
	node := p.awaitLimit(smallLimit).Spec.NodeName
	p.expectClaim(corev1.ClaimBound)
	p.resizesAreAnswered(node)

	p.deletePod()
	c.Cordon(node, true)
	defer c.Cordon(node, false)
	p.createPod(smallLimit)
	p.awaitUnschedulable(schedulersays.Cordoned, schedulersays.VolumeIsElsewhere)
}

// WithMemory returns a copy of a pod whose first container requests and is limited to so many bytes.
func WithMemory(pod *corev1.Pod, bytes int64) *corev1.Pod {
	memory := corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(bytes, resource.BinarySI)}
	pod = pod.DeepCopy()
	pod.Spec.Containers[0].Resources = corev1.ResourceRequirements{Limits: memory, Requests: memory.DeepCopy()}
	return pod
}

func (p placement) createPod(limit int64) {
	must(p.t, p.Client.Create(p.t.Context(), WithMemory(p.Pod, limit)))
}

func (p placement) readPod() (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, p.Client.Get(p.t.Context(), client.ObjectKeyFromObject(p.Pod), pod)
}

func (p placement) deletePod() {
	must(p.t, p.Client.Delete(p.t.Context(), p.Pod.DeepCopy()))
	p.Await("the pod to be gone", func() (bool, string) {
		_, err := p.readPod()
		return apierrors.IsNotFound(err), fmt.Sprint(err)
	})
}

func (p placement) awaitPod(what string, holds func(*corev1.Pod) bool) (pod *corev1.Pod) {
	p.t.Helper()
	p.Await(what, func() (bool, string) {
		var err error
		pod, err = p.readPod()
		return err == nil && holds(pod), fmt.Sprintf("%v, %s, %+v", err, pod.Status.Phase, pod.Status.Conditions)
	})
	return pod
}

func conditionOf(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	if i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind }); i >= 0 {
		return pod.Status.Conditions[i]
	}
	return corev1.PodCondition{}
}

func (p placement) awaitUnschedulable(reasons ...string) {
	p.t.Helper()
	p.awaitPod(fmt.Sprintf("the scheduler to say %q", reasons), func(pod *corev1.Pod) bool {
		said := conditionOf(pod, corev1.PodScheduled)
		lacksOne := slices.ContainsFunc(reasons, func(reason string) bool { return !strings.Contains(said.Message, reason) })
		return pod.Status.Phase == corev1.PodPending && pod.Spec.NodeName == "" && said.Status == corev1.ConditionFalse && !lacksOne
	})
}

func (p placement) expectClaim(want corev1.PersistentVolumeClaimPhase) {
	p.t.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	must(p.t, p.Client.Get(p.t.Context(), client.ObjectKeyFromObject(p.Claim), claim))
	hasVolume := claim.Spec.VolumeName != "" && claim.Status.Capacity.Storage().Cmp(*claim.Spec.Resources.Requests.Storage()) >= 0
	if claim.Status.Phase != want || hasVolume != (want == corev1.ClaimBound) {
		p.t.Fatalf("the claim has the volume %q and the status %+v, want %s", claim.Spec.VolumeName, claim.Status, want)
	}
}

// appliedLimit is the limit that the kubelet reports for a running server, or 0.
func appliedLimit(pod *corev1.Pod) int64 {
	for _, s := range pod.Status.ContainerStatuses {
		if s.State.Running != nil && s.Resources != nil {
			return s.Resources.Limits.Memory().Value()
		}
	}
	return 0
}

func (p placement) awaitLimit(limit int64) *corev1.Pod {
	p.t.Helper()
	return p.awaitPod(fmt.Sprint("a server with a limit of ", limit), func(pod *corev1.Pod) bool {
		return appliedLimit(pod) == limit && conditionOf(pod, corev1.PodResizePending).Status != corev1.ConditionTrue
	})
}

func (p placement) resize(limit int64) error {
	pod, err := p.readPod()
	must(p.t, err)
	return p.Client.SubResource("resize").Patch(p.t.Context(), WithMemory(pod, limit), client.StrategicMergeFrom(pod))
}

// awaitObjection waits until the kubelet objects to the latest resize. The operator reads the node's room from the message.
func (p placement) awaitObjection(reason, message string) {
	p.t.Helper()
	pod := p.awaitPod("the kubelet to say "+reason, func(pod *corev1.Pod) bool {
		said := conditionOf(pod, corev1.PodResizePending)
		return said.Status == corev1.ConditionTrue && said.Reason == reason && said.ObservedGeneration == pod.Generation
	})
	said := conditionOf(pod, corev1.PodResizePending).Message
	if !regexp.MustCompile(message).MatchString(said) || appliedLimit(pod) != smallLimit {
		p.t.Errorf("the kubelet says %q, and has applied %d; want %q, and the old limit", said, appliedLimit(pod), message)
	}
}

func (p placement) resizesAreAnswered(nodeName string) {
	node := &corev1.Node{}
	must(p.t, p.Client.Get(p.t.Context(), client.ObjectKey{Name: nodeName}, node))
	allocatable := node.Status.Allocatable.Memory().Value()
	p.AddNeighbour(nodeName)

	feasible := allocatable + EvictionThreshold
	for _, limit := range []int64{allocatable, feasible} {
		must(p.t, p.resize(limit))
		p.awaitObjection(corev1.PodReasonDeferred, fmt.Sprintf(`memory, requested: %d, used: [1-9]\d*, capacity: %d`, limit, allocatable))
	}
	must(p.t, p.resize(2*allocatable))
	p.awaitObjection(corev1.PodReasonInfeasible, fmt.Sprintf(`memory, requested: %d, capacity: %d`, 2*allocatable, feasible))

	must(p.t, p.resize(largeLimit))
	if restarts := p.awaitLimit(largeLimit).Status.ContainerStatuses[0].RestartCount; restarts > 0 {
		p.t.Errorf("the resize has restarted the server %d times", restarts)
	}
}
