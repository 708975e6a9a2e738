package controllers

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// fieldOwner is the name under which the operator owns fields of objects.
const fieldOwner = client.FieldOwner(desired.ManagedBy)

// errNotOwned says that an object with a name that the cluster needs exists and
// belongs to somebody else. The operator leaves it alone.
var errNotOwned = errors.New("an object of this name exists and does not belong to the cluster")

// errClusterDeleted says that the cluster has been deleted, and the cache does not show that yet.
var errClusterDeleted = errors.New("the cluster has been deleted")

// appliedObject remembers what the operator applied and what resulted, so that it
// applies an object again only when one of the two has changed.
type appliedObject struct {
	asked   string // a digest
	version string // the resulting resource version
	content string // a digest of that version, without its status; empty until the cache has shown it
}

// unchanged reports whether an object in the cache is as it was applied. Its status does
// not count, because other controllers write it whenever a pod comes or goes.
func (a *appliedObject) unchanged(asked string, present client.Object) bool {
	if a.asked != asked {
		return false
	}
	if a.version == present.GetResourceVersion() && a.content != "" {
		return true
	}
	content, err := withoutStatus(present)
	if err != nil || a.version != present.GetResourceVersion() && a.content != content {
		return false
	}
	a.version, a.content = present.GetResourceVersion(), content
	return true
}

// withoutStatus is a digest of everything in the object but its status.
func withoutStatus(object client.Object) (string, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return "", err
	}
	delete(fields, "status")
	unstructured.RemoveNestedField(fields, "metadata", "resourceVersion")
	unstructured.RemoveNestedField(fields, "metadata", "managedFields")
	content, err := json.Marshal(fields)
	return digest(content), err
}

func digest(encoded []byte) string {
	sum := sha256.Sum256(encoded)
	return string(sum[:])
}

// apply brings an object to the desired state by server-side apply, unless it is
// there already.
func (p *pass) apply(ctx context.Context, object client.Object) error {
	gvk, err := apiutil.GVKForObject(object, p.Client.Scheme())
	if err != nil {
		return fmt.Errorf("apply %s: %w", object.GetName(), err)
	}
	asked, err := json.Marshal(object)
	if err != nil {
		return fmt.Errorf("encode %s %s: %w", gvk.Kind, object.GetName(), err)
	}
	id := gvk.Kind + "/" + object.GetName()
	known, seen := p.memory.applied[id]
	present := object.DeepCopyObject().(client.Object)
	err = p.Client.Get(ctx, client.ObjectKeyFromObject(object), present)
	if apierrors.IsNotFound(err) && !seen {
		// The caches hold only objects with the operator's labels. An object of
		// this name that belongs to somebody else must not be taken over.
		err = p.Live.Get(ctx, client.ObjectKeyFromObject(object), present)
	}
	switch {
	case err == nil && !desired.Owns(p.c, present):
		p.notOwned(gvk.Kind, present)
		return nil
	case err == nil && known.unchanged(digest(asked), present):
		p.memory.applied[id] = known
		return nil
	case err == nil && !metav1.IsControlledBy(present, p.c):
		if err := p.mayAdopt(ctx); err != nil {
			return fmt.Errorf("adopt %s %s: %w", gvk.Kind, object.GetName(), err)
		}
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("get %s %s: %w", gvk.Kind, object.GetName(), err)
	}
	version, err := p.applyNow(ctx, object)
	if refusedForGood(err) {
		p.problem(v1alpha1.ReasonObjectRefused, "the API server refuses %s %s: %s", gvk.Kind, object.GetName(), refusalInWords(err))
		return nil
	}
	if err != nil {
		return fmt.Errorf("apply %s %s: %w", gvk.Kind, object.GetName(), err)
	}
	p.memory.applied[id] = appliedObject{asked: digest(asked), version: version}
	return nil
}

// applyNow writes without looking first, and returns the new resource version.
func (r *Reconciler) applyNow(ctx context.Context, object client.Object) (version string, err error) {
	gvk, err := apiutil.GVKForObject(object, r.Client.Scheme())
	if err != nil {
		return "", err
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return "", err
	}
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(gvk)
	// These are zero values of the Go types, which would claim fields without need.
	unstructured.RemoveNestedField(u.Object, "metadata", "creationTimestamp")
	unstructured.RemoveNestedField(u.Object, "status")
	if err := r.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), fieldOwner, client.ForceOwnership); err != nil {
		return "", err
	}
	return u.GetResourceVersion(), nil
}

// findPod looks for a pod that the cache does not show although its name is taken or its server runs. It belongs to
// somebody else, is new or being deleted, or somebody has taken away the labels by which the cache finds it, as people
// do to keep clients from a pod. It gets those back: the operator would wait for its end for ever.
func (p *pass) findPod(ctx context.Context, name string) (found bool, err error) {
	present := &corev1.Pod{}
	err = p.Live.Get(ctx, types.NamespacedName{Namespace: p.c.Namespace, Name: name}, present)
	if err != nil || present.DeletionTimestamp != nil {
		return err == nil, client.IgnoreNotFound(err)
	}
	if !desired.Owns(p.c, present) {
		p.notOwned("Pod", present)
		return true, nil
	}
	labelled := present.DeepCopy()
	if labelled.Labels == nil {
		labelled.Labels = map[string]string{}
	}
	maps.Copy(labelled.Labels, desired.Labels(p.c, desired.ComponentServer))
	labelled.Labels[v1alpha1.LabelInstance] = name
	if maps.Equal(labelled.Labels, present.Labels) {
		return true, nil
	}
	if err := p.Client.Patch(ctx, labelled, client.MergeFrom(present)); client.IgnoreNotFound(err) != nil {
		return true, fmt.Errorf("label pod %s: %w", name, err)
	}
	return true, nil
}

// mayAdopt asks the API server whether the cluster may become the owner of an object that exists. After a deletion with
// --cascade=orphan the caches may show the object without its owner before they show the deletion, and Kubernetes would
// delete an object that got this owner back. The answer holds only for objects that were read before it.
func (p *pass) mayAdopt(ctx context.Context) error {
	live := &v1alpha1.LockstepCluster{}
	err := p.Live.Get(ctx, client.ObjectKeyFromObject(p.c), live)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get cluster: %w", err)
	}
	if err != nil || live.UID != p.c.UID || live.Deleted() {
		return errClusterDeleted
	}
	if live.Spec.Storage.WhenDeleted != p.c.Spec.Storage.WhenDeleted {
		return errRetentionChanged
	}
	return nil
}

// errRetentionChanged keeps a pass with an old spec from giving a claim an owner that the user has just taken from it.
var errRetentionChanged = errors.New("spec.storage.whenDeleted has changed meanwhile")

// adoptPods makes the cluster the owner of pods that have lost theirs.
func (p *pass) adoptPods(ctx context.Context) error {
	for name, pod := range p.objects.pods {
		if metav1.IsControlledBy(pod, p.c) {
			continue
		}
		if err := p.mayAdopt(ctx); err != nil {
			return fmt.Errorf("adopt pod %s: %w", name, err)
		}
		adopted := pod.DeepCopy()
		adopted.OwnerReferences = append(adopted.OwnerReferences, desired.Owner(p.c))
		if err := p.Client.Patch(ctx, adopted, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("adopt pod %s: %w", name, err)
		}
		p.noteOf(name, "PodAdopted", "AdoptPod", "pod %s had no owner any more, and is the cluster's again", name)
	}
	return nil
}

// notOwned says what to do about an object that is in the way. One with the cluster's label most likely goes with an
// earlier cluster that was deleted a moment ago.
func (p *pass) notOwned(kind string, object client.Object) {
	if object.GetLabels()[v1alpha1.LabelCluster] != p.c.Name {
		p.problem(v1alpha1.ReasonObjectNotOwned, "%s %s: %v; rename the cluster or remove the object", kind, object.GetName(), errNotOwned)
		return
	}
	p.problem(v1alpha1.ReasonObjectNotOwned,
		"%s %s is of an earlier cluster of this name, with which Kubernetes deletes it; if it stays, remove what is left of that, and keep its volumes: kubectl delete --namespace %s --selector %s=%s pods,services,endpointslices,configmaps,secrets,serviceaccounts,poddisruptionbudgets",
		kind, object.GetName(), p.c.Namespace, v1alpha1.LabelCluster, p.c.Name)
}
