package pods

import (
	"context"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Keeper changes the pods of one cluster, for one reconcile.
type Keeper struct {
	*scope.Scope
	// Image is for specs that name none.
	Image string
	// Sizer may be nil.
	Sizer Sizer
}

// Sizer is the decision about the cluster's size, as far as it concerns new pods.
type Sizer interface {
	// LoadLimit is the memory limit in bytes that the data on an instance's claim needs, or 0.
	LoadLimit(instance string) int64
	// PodRefused receives the API server's reason for refusing an instance's pod.
	PodRefused(instance, why string)
	// AdmittedLimit returns a lower memory limit for an instance's pod that was refused, or 0 if the pod is to get no less.
	// dryRun asks the API server about a limit.
	AdmittedLimit(ctx context.Context, k Keeper, instance string, refused int64, dryRun func(limit int64) error) (int64, error)
}

// Create creates the pods that the decision names, and takes back those that have lost their owner or their labels.
func (k Keeper) Create(ctx context.Context) error {
	failures := []error{k.adoptPods(ctx)}
	for _, name := range k.Decision.CreatePods {
		failures = append(failures, k.createPod(ctx, name))
	}
	for _, m := range k.Obs.Members {
		if m.Pod.State == decide.PodMissing && m.View.Outlives != "" {
			_, err := k.findPod(ctx, m.Name)
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

func (k Keeper) createPod(ctx context.Context, name string) error {
	if k.NeverAccepted() {
		return nil
	}
	pod, err := k.submitPod(ctx, name)
	switch {
	case apierrors.IsAlreadyExists(err):
		_, err := k.findPod(ctx, name)
		return err
	case owned.LacksAccount(err, desired.AccountName(k.Accepted().Name)):
		return nil // the failure to create the account is the cause, and is reported or retried by itself
	case owned.Refused(err):
		// A quota that is used up refuses also a pod that exists.
		if found, err := k.findPod(ctx, name); found || err != nil {
			return err
		}
		why := owned.RefusalInWords(err)
		if created, err := k.createSmallerPod(ctx, pod, why); created || err != nil {
			return err
		}
		k.Problem(v1alpha1.ReasonObjectRefused, "the API server refuses the pod of %s: %s", name, why)
		return nil
	case err != nil:
		return fmt.Errorf("create pod %s: %w", name, err)
	}
	k.NoteOf(name, "PodCreated", "CreatePod", "created pod %s", name)
	k.warnOfAdditions(pod)
	return nil
}

// createSmallerPod creates a pod that was refused with the most memory that the API server allows, if that will do.
func (k Keeper) createSmallerPod(ctx context.Context, refused *corev1.Pod, why string) (created bool, err error) {
	if k.Sizer == nil {
		return false, nil
	}
	name, wanted := refused.Name, desired.MemoryLimit(refused)
	submitWith := func(limit int64, opts ...client.CreateOption) error {
		pod := desired.Pod(k.Accepted(), name, desired.PodInputs{DefaultImage: k.Image})
		usual := desired.MemoryLimit(pod)
		k.setMemoryLimit(pod, limit)
		sized.SetRequestedLimit(pod, usual) // so the pod is not replaced for being too small
		if limit > usual {
			sized.SetLoadLimit(pod, limit)
		}
		_, err := k.submit(ctx, pod, opts...)
		return err
	}
	k.Sizer.PodRefused(name, why)
	limit, err := k.Sizer.AdmittedLimit(ctx, k, name, wanted, func(limit int64) error { return submitWith(limit, client.DryRunAll) })
	if limit == 0 || err != nil {
		return false, err
	}
	switch err := submitWith(limit); {
	case owned.Refused(err), apierrors.IsAlreadyExists(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("create pod %s: %w", name, err)
	}
	k.WarnOf(name, "PodCreated", "CreatePod", "created pod %s with a memory limit of %v instead of %v, which the API server refuses: %s",
		name, new(sized.Quantity(limit)), new(sized.Quantity(wanted)), why)
	return true, nil
}

// submitPod creates an instance's pod, with more memory than the others have if the data on its claim needs that.
func (k Keeper) submitPod(ctx context.Context, name string, opts ...client.CreateOption) (*corev1.Pod, error) {
	pod := desired.Pod(k.Accepted(), name, desired.PodInputs{DefaultImage: k.Image})
	if usual := desired.MemoryLimit(pod); k.Sizer != nil && usual > 0 && k.Sizer.LoadLimit(name) > usual {
		k.setMemoryLimit(pod, k.Sizer.LoadLimit(name))
		sized.SetRequestedLimit(pod, usual)
		sized.SetLoadLimit(pod, desired.MemoryLimit(pod))
	}
	return k.submit(ctx, pod, opts...)
}

// DryRunWithLimit returns the API server's objection to a new pod with a memory limit in bytes, or nil. It ignores quotas,
// against which the instance's present pod still counts.
func (k Keeper) DryRunWithLimit(ctx context.Context, name string, limit int64) error {
	pod := desired.Pod(k.Accepted(), name, desired.PodInputs{DefaultImage: k.Image})
	k.setMemoryLimit(pod, limit)
	_, err := k.submit(ctx, pod, client.DryRunAll)
	if owned.ExceedsQuota(err) || apierrors.IsAlreadyExists(err) {
		return nil // see DryRun
	}
	return err
}

// setMemoryLimit changes the containers that hold the data: the server, and the init container that restores it.
func (k Keeper) setMemoryLimit(pod *corev1.Pod, limit int64) {
	server := desired.Server(pod)
	server.Resources = sized.WithMemory(k.Accepted(), server.Resources, limit)
	for i, container := range pod.Spec.InitContainers {
		if container.Name == desired.SeedContainerName {
			pod.Spec.InitContainers[i].Resources = server.Resources
		}
	}
}

// submit creates a pod. The default requests give way to a LimitRange or a quota that refuses them.
func (k Keeper) submit(ctx context.Context, pod *corev1.Pod, opts ...client.CreateOption) (*corev1.Pod, error) {
	c := k.Accepted()
	plain := pod.DeepCopy()
	desired.Server(plain).Resources = desired.StatedResources(c)
	if sized.RequestedLimit(pod) > 0 {
		desired.Server(plain).Resources = sized.WithMemory(c, desired.StatedResources(c), desired.MemoryLimit(pod))
	}
	err := k.Client.Create(ctx, pod, opts...)
	if owned.Refused(err) && !equality.Semantic.DeepEqual(pod.Spec, plain.Spec) {
		if err := k.Client.Create(ctx, plain, opts...); !owned.Refused(err) {
			return plain, err
		}
	}
	return pod, err
}

// findPod looks for a pod that the cache does not show although its name is taken or its server runs. It belongs to
// somebody else, is new or being deleted, or somebody has taken away the labels by which the cache finds it, as people
// do to keep clients from a pod. It gets those back: the operator would wait for its end for ever.
func (k Keeper) findPod(ctx context.Context, name string) (found bool, err error) {
	present := &corev1.Pod{}
	err = k.Live.Get(ctx, types.NamespacedName{Namespace: k.Cluster.Namespace, Name: name}, present)
	if err != nil || present.DeletionTimestamp != nil {
		return err == nil, client.IgnoreNotFound(err)
	}
	if !k.Owns("Pod", present) {
		return true, nil
	}
	labelled := present.DeepCopy()
	if labelled.Labels == nil {
		labelled.Labels = map[string]string{}
	}
	maps.Copy(labelled.Labels, desired.Labels(k.Cluster, desired.ComponentServer))
	labelled.Labels[v1alpha1.LabelInstance] = name
	if maps.Equal(labelled.Labels, present.Labels) {
		return true, nil
	}
	if err := k.Client.Patch(ctx, labelled, client.MergeFrom(present)); client.IgnoreNotFound(err) != nil {
		return true, fmt.Errorf("label pod %s: %w", name, err)
	}
	return true, nil
}

// adoptPods makes the cluster the owner of pods that have lost theirs.
func (k Keeper) adoptPods(ctx context.Context) error {
	for name, pod := range k.Pods {
		if metav1.IsControlledBy(pod, k.Cluster) {
			continue
		}
		if err := k.Writer().MayAdopt(ctx); err != nil {
			return fmt.Errorf("adopt pod %s: %w", name, err)
		}
		adopted := pod.DeepCopy()
		adopted.OwnerReferences = append(adopted.OwnerReferences, desired.Owner(k.Cluster))
		if err := k.Client.Patch(ctx, adopted, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("adopt pod %s: %w", name, err)
		}
		k.NoteOf(name, "PodAdopted", "AdoptPod", "pod %s had lost its owner reference, and belongs to the cluster again", name)
	}
	return nil
}
