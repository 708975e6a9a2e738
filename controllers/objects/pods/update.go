package pods

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/inplace"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// UpdateInPlace brings the metadata, the resources and the declared configuration of running pods up to date.
func (k Keeper) UpdateInPlace(ctx context.Context, changes map[string]inplace.Change) error {
	var failures []error
	resize := inplace.NextResize(k.Obs.Members, changes, k.Cluster.Status.Primary)
	for _, m := range k.Obs.Members {
		pod := k.Pods[m.Name]
		if pod == nil || m.Pod.Deleting {
			continue
		}
		if m.Name == resize {
			failures = append(failures, k.resizePod(ctx, pod))
			continue
		}
		next := pod.DeepCopy()
		desired.InheritPod(k.Accepted(), next)
		// With autoscaling, status.size already keeps each instance to the memory that all have.
		awaits := !sized.Autoscales(k.Cluster) && inplace.AwaitsMemory(k.Obs.Members, m)
		if file := changes[m.Name].Config; file != "" && !awaits {
			desired.DeclareConfig(next, file)
		}
		if owned.SameMetadata(pod, next) {
			continue
		}
		// The cache may show an earlier pod, whose configuration must not reach its successor.
		unchanged := client.MergeFromWithOptions(pod, client.MergeFromWithOptimisticLock{})
		if err := k.Client.Patch(ctx, next, unchanged); owned.Refused(err) {
			k.Problem(v1alpha1.ReasonObjectRefused, "pod %s is not updated, because the API server refuses it: %s", m.Name, owned.RefusalInWords(err))
		} else if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			failures = append(failures, fmt.Errorf("update metadata of pod %s: %w", m.Name, err))
		}
	}
	return errors.Join(failures...)
}

// resizePod asks for the spec's resources, and notes the answer on the pod.
func (k Keeper) resizePod(ctx context.Context, pod *corev1.Pod) error {
	err := k.Client.SubResource("resize").Patch(ctx, desired.Resized(k.Cluster, pod), client.StrategicMergeFrom(pod))
	switch {
	case err == nil:
		k.NoteOf(pod.Name, "PodResized", "ResizePod", "asked the node to resize pod %s in place", pod.Name)
	case owned.ExceedsQuota(err):
		k.Problem(v1alpha1.ReasonObjectRefused, "pod %s cannot be resized or replaced within the quota; raise the quota, or lower spec.resources: %v", pod.Name, err)
		return nil
	case owned.Refused(err), apierrors.IsNotFound(err): // before 1.33 there is no such subresource
		k.NoteOf(pod.Name, "ResizeRefused", "ResizePod", "pod %s cannot be resized in place, so it is replaced: %s", pod.Name, owned.RefusalInWords(err))
	default:
		return fmt.Errorf("resize pod %s: %w", pod.Name, err)
	}
	noted := pod.DeepCopy()
	desired.NoteResize(k.Cluster, noted, err == nil)
	if err := k.Client.Patch(ctx, noted, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("note the resize on pod %s: %w", pod.Name, err)
	}
	return nil
}

// LabelRoles shows the roles on the pods, for people.
func (k Keeper) LabelRoles(ctx context.Context) error {
	for name, role := range decide.Roles(k.Cluster, k.Obs, k.Now()) {
		pod := k.Pods[name]
		if pod == nil || pod.DeletionTimestamp != nil || pod.Labels[v1alpha1.LabelRole] == role {
			continue
		}
		labelled := pod.DeepCopy()
		if labelled.Labels == nil {
			labelled.Labels = map[string]string{}
		}
		labelled.Labels[v1alpha1.LabelRole] = role
		if err := k.Client.Patch(ctx, labelled, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("label pod %s: %w", name, err)
		}
	}
	return nil
}

// NotePresentSpec notes on the pods that they are what the present spec asks for. Without that, every edit that
// concerns no pod, such as another number of instances, would make the operator's next upgrade look like a change
// of the spec, which waits for no other cluster.
func (k Keeper) NotePresentSpec(ctx context.Context) error {
	if k.Cluster.Status.Size.Held {
		return nil
	}
	for _, m := range k.Obs.Members {
		pod := k.Pods[m.Name]
		if pod == nil || m.Pod.Outdated || m.Pod.Upgrade || m.Pod.Resizing || m.Pod.Reconfiguring || k.Obs.SpecError != "" || pod.DeletionTimestamp != nil || desired.MadeFromPresentSpec(pod, k.Cluster) {
			continue
		}
		noted := pod.DeepCopy()
		noted.Annotations[v1alpha1.AnnotationGeneration] = strconv.FormatInt(k.Cluster.Generation, 10)
		if err := k.Client.Patch(ctx, noted, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("note the present spec on pod %s: %w", m.Name, err)
		}
	}
	return nil
}
