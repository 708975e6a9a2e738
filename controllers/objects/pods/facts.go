package pods

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// List returns the cluster's pods, by name. Those without an owner are among them from the beginning: their servers may hold
// data that is nowhere else.
func List(ctx context.Context, caches client.Reader, c *v1alpha1.LockstepCluster) (map[string]*corev1.Pod, error) {
	list := &corev1.PodList{}
	if err := caches.List(ctx, list, scope.Of(c), client.MatchingLabels(desired.PodLabels(c))); err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}
	pods := map[string]*corev1.Pod{}
	for i := range list.Items {
		pod := &list.Items[i]
		if _, ok := desired.Ordinal(c.Name, pod.Name); ok && desired.Owns(c, pod) {
			pods[pod.Name] = pod
		}
	}
	return pods, nil
}

// Facts translates what is known of an instance's pod for package decide. The pod and the claim may be nil.
func Facts(ctx context.Context, caches client.Reader, c *v1alpha1.LockstepCluster, name string, pod *corev1.Pod, claim *corev1.PersistentVolumeClaim, now time.Time) (decide.Pod, error) {
	if pod == nil {
		return decide.Pod{State: decide.PodMissing}, nil
	}
	p := decide.Pod{
		State: podState(pod), UID: string(pod.UID), IP: pod.Status.PodIP, Node: pod.Spec.NodeName,
		Deleting: pod.DeletionTimestamp != nil, Finalizers: pod.Finalizers, Proxied: proxied(pod),
		MemoryLimit: desired.MemoryLimit(pod), Image: desired.Server(pod).Image,
	}
	if grace := cmp.Or(pod.DeletionGracePeriodSeconds, pod.Spec.TerminationGracePeriodSeconds); grace != nil {
		p.GracePeriod = time.Duration(*grace) * time.Second
	}
	p.CreatedAt, p.Inherited = pod.CreationTimestamp.Time, pod.CreationTimestamp.Before(&c.CreationTimestamp)
	p.Outdated = desired.RestartAsked(c, pod) || desired.GrowsWithNewPod(claim, pod, now)
	// Once its server has run, the copy is over. That of the primary has, even if the kubelet has not said so yet.
	copying := p.State == decide.PodPending && name != c.Status.Primary
	p.Outdated = p.Outdated || copying && desired.CopiesOtherData(pod, c)
	for _, s := range ServerStatuses(pod) {
		p.EndedContainers, p.Ready = endedContainers(s), s.Ready
		p.Trouble, p.CrashLoops, p.BackedOff = trouble(s), crashLoops(s), backedOff(s)
		p.BacksOff = backsOff(s)
		if end := lastEnd(s); end != nil {
			p.EndedAt = end.FinishedAt.Time
		}
		if running := s.State.Running; running != nil {
			p.RunningSince = running.StartedAt.Time
		}
		p.VolumeShutDown = !s.Ready && lastEnd(s) != nil && lastEnd(s).ExitCode == instance.ExitVolumeShutDown
	}
	p.Seed = decide.Seed{ID: pod.Annotations[v1alpha1.AnnotationSeed], FromArchive: desired.RestoresArchive(pod)}
	for _, s := range pod.Status.InitContainerStatuses {
		if end := lastEnd(s); end != nil && s.Name == desired.SeedContainerName && p.Seed.FromArchive {
			p.Seed.Result = restoreResult(end)
		}
		if why := trouble(s); why != "" && !s.Ready {
			p.Trouble = why // the server does not start before
		}
	}
	if p.State == decide.PodEnded {
		p.End, p.Rejected, p.Kept = podEnd(pod), rejected(pod, now), kept(pod, now)
	}
	if p.Trouble == "" && p.State == decide.PodPending {
		p.Trouble = unprepared(pod, now)
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			p.Unschedulable, p.UnschedulableSince = condition.Message, condition.LastTransitionTime.Time
		}
		if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionFalse {
			p.NotReadySince = condition.LastTransitionTime.Time
		}
	}
	if p.Node == "" {
		return p, nil
	}
	node := &corev1.Node{}
	err := caches.Get(ctx, types.NamespacedName{Name: p.Node}, node)
	if apierrors.IsNotFound(err) {
		p.NodeLost = true
		return p, nil
	}
	if err != nil {
		return decide.Pod{}, fmt.Errorf("get node %s: %w", p.Node, err)
	}
	p.Zone = node.Labels[corev1.LabelTopologyZone]
	p.NodeLost, p.NodeCordoned = nodeLost(node), NodeCordoned(c, node, pod)
	return p, nil
}

func podState(pod *corev1.Pod) decide.PodState {
	switch {
	case pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded:
		return decide.PodEnded
	case pod.Status.Phase == corev1.PodRunning:
		return decide.PodRunning
	}
	for _, s := range ServerStatuses(pod) {
		if s.State.Running != nil || len(endedContainers(s)) > 0 {
			return decide.PodRunning
		}
	}
	return decide.PodPending
}

// ServerStatuses is the status of the server's container: one, or none yet.
func ServerStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name == desired.ContainerName {
			return []corev1.ContainerStatus{s}
		}
	}
	return nil
}

func endedContainers(s corev1.ContainerStatus) []string {
	var ids []string
	for _, t := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
		if t != nil && t.ContainerID != "" {
			ids = append(ids, t.ContainerID)
		}
	}
	return ids
}

func nodeLost(node *corev1.Node) bool {
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			return condition.Status != corev1.ConditionTrue
		}
	}
	return true
}

// RunningContainer is the ID of the server's container while the kubelet reports it as running; empty otherwise.
func RunningContainer(pod *corev1.Pod) string {
	for _, s := range ServerStatuses(pod) {
		if s.State.Running != nil {
			return s.ContainerID
		}
	}
	return ""
}
