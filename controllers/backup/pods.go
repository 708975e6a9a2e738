package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// pods are those of one cluster.
type pods struct {
	instances map[string]*corev1.Pod
	archivers []*corev1.Pod // oldest first
	drill     *corev1.Pod   // nil when there is none
}

func listPods(ctx context.Context, from client.Reader, c *v1alpha1.LockstepCluster, selector client.ListOption) (pods, error) {
	list := &corev1.PodList{}
	if err := from.List(ctx, list, client.InNamespace(c.Namespace), selector); err != nil {
		return pods{}, fmt.Errorf("list pods: %w", err)
	}
	found := pods{instances: map[string]*corev1.Pod{}}
	for i := range list.Items {
		pod := &list.Items[i]
		if !desired.Owns(c, pod) {
			continue
		}
		switch pod.Labels["app.kubernetes.io/component"] {
		case desired.ComponentServer:
			found.instances[pod.Name] = pod
		case desired.ComponentArchiver:
			found.archivers = append(found.archivers, pod)
		case desired.ComponentDrill:
			found.drill = pod
		}
	}
	slices.SortFunc(found.archivers, func(a, b *corev1.Pod) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return found, nil
}

// remove deletes pods unless the cluster is paused.
func (r *Controller) remove(ctx context.Context, c *v1alpha1.LockstepCluster, pods ...*corev1.Pod) error {
	if lifecycle.Paused(c) {
		return nil
	}
	return r.delete(ctx, pods...)
}

// delete passes over pods that are nil.
func (r *Controller) delete(ctx context.Context, pods ...*corev1.Pod) error {
	var failures []error
	for _, pod := range pods {
		if pod == nil || pod.DeletionTimestamp != nil {
			continue
		}
		if err := r.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}); client.IgnoreNotFound(err) != nil {
			failures = append(failures, fmt.Errorf("delete pod %s: %w", pod.Name, err))
		}
	}
	return errors.Join(failures...)
}

func sameRevision(a, b *corev1.Pod) bool {
	return a.Annotations[v1alpha1.AnnotationRevision] == b.Annotations[v1alpha1.AnnotationRevision]
}

func finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// onLostNode reports whether the node controller, and not the kubelet, has marked a pod as unready.
// Kubernetes would evict it only five minutes later.
func onLostNode(pod *corev1.Pod) bool {
	has := func(kind corev1.PodConditionType, status corev1.ConditionStatus) bool {
		return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind && c.Status == status })
	}
	return has(corev1.PodReady, corev1.ConditionFalse) && has(corev1.ContainersReady, corev1.ConditionTrue) && len(pod.Spec.ReadinessGates) == 0
}

// containerOf is the status of a container or init container; zero before the kubelet has reported.
func containerOf(pod *corev1.Pod, name string) corev1.ContainerStatus {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if s.Name == name {
			return s
		}
	}
	return corev1.ContainerStatus{}
}

// whyNotRunning says what keeps a container from running.
func whyNotRunning(pod *corev1.Pod, name string) string {
	s := containerOf(pod, name)
	if exit := lastExit(s); exit != nil {
		return fmt.Sprintf("pod %s: %s", pod.Name, resultOf(exit).Message)
	}
	if w := s.State.Waiting; w != nil && w.Message != "" {
		return fmt.Sprintf("pod %s cannot start: %s", pod.Name, w.Message)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return fmt.Sprintf("pod %s cannot be scheduled: %s", pod.Name, c.Message)
		}
	}
	return fmt.Sprintf("pod %s: %s", pod.Name, cmp.Or(pod.Status.Message, "it has not started yet"))
}

// lastExit is nil for a container that has never exited.
func lastExit(s corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	return cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
}

// resultOf reads what the archiver has left. Without a result it has failed, whatever its exit code.
func resultOf(exit *corev1.ContainerStateTerminated) control.Result {
	if result, err := control.ParseResult(exit.Message); err == nil {
		return result
	}
	message := fmt.Sprintf("exit code %d (%s)", exit.ExitCode, exit.Reason)
	if log := strings.TrimSpace(exit.Message); log != "" {
		message += ": " + log[strings.LastIndexByte(log, '\n')+1:]
	}
	return control.Result{Outcome: control.Failed, Message: message}
}
