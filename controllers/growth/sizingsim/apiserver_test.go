package sizingsim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// admission is what the API server demands of pods and claims. As in Kubernetes, mutation comes first, then the
// LimitRange, then the quota, and only then the check of the name. A quota is charged the difference that an update
// makes, and a dry run is checked but not charged.
type admission struct {
	// raisesTo is the least memory of a new pod, as GKE Autopilot sets it for each core.
	raisesTo int64
	// maxLimit and maxClaim are those of a LimitRange.
	maxLimit, maxClaim int64
	// memoryQuota is on limits.memory, and storageQuota on requests.storage.
	memoryQuota, storageQuota int64
}

var admitsAll = admission{maxLimit: unlimited, maxClaim: unlimited, memoryQuota: unlimited, storageQuota: unlimited}

func (a admission) String() string {
	return fmt.Sprintf("pods get at least %s and at most %s, claims at most %s; the quota is %s of memory and %s of storage",
		spell(a.raisesTo), spell(a.maxLimit), spell(a.maxClaim), spell(a.memoryQuota), spell(a.storageQuota))
}

func specLimit(pod *corev1.Pod) int64 { return desired.Server(pod).Resources.Limits.Memory().Value() }

func requestedStorage(claim *corev1.PersistentVolumeClaim) int64 {
	return claim.Spec.Resources.Requests.Storage().Value()
}

// allInstances are those of all shards.
func (ns *namespace) allInstances() (all []*replica) {
	for _, shard := range ns.shards {
		all = append(all, shard.instances...)
	}
	return all
}

func (w *world) usedMemory() (sum int64) {
	for _, i := range w.allInstances() {
		if i.pod != nil {
			sum += specLimit(i.pod)
		}
	}
	return sum
}

func (w *world) usedStorage() (sum int64) {
	for _, i := range w.allInstances() {
		if i.claim != nil {
			sum += requestedStorage(i.claim)
		}
	}
	return sum
}

func forbidden(name, format string, args ...any) error {
	return apierrors.NewForbidden(schema.GroupResource{}, name, fmt.Errorf(format, args...))
}

// admitLimit judges a pod's limit that rises from one value to another. A new pod's rises from 0.
func (w *world) admitLimit(name string, from, to int64) error {
	switch a := w.admission; {
	case to > a.maxLimit:
		return forbidden(name, "maximum memory usage per Container is %s, but limit is %s", spell(a.maxLimit), spell(to))
	case to > from && w.usedMemory()+to-from > a.memoryQuota:
		return forbidden(name, "exceeded quota: all, requested: limits.memory=%s", spell(to-from))
	}
	return nil
}

// admitStorage is the same for a claim's request.
func (w *world) admitStorage(name string, from, to int64) error {
	switch a := w.admission; {
	case to > a.maxClaim:
		return forbidden(name, "maximum storage usage per PersistentVolumeClaim is %s, but request is %s", spell(a.maxClaim), spell(to))
	case to > from && w.usedStorage()+to-from > a.storageQuota:
		return forbidden(name, "exceeded quota: all, requested: requests.storage=%s", spell(to-from))
	}
	return nil
}

// apiServer has the requests that the packages under test send. Any other request panics.
type apiServer struct {
	client.Client
	*world
}

func (a apiServer) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	switch into := into.(type) {
	case *corev1.Node:
		*into = a.node(key.Name).object(a.now)
		return nil
	case *storagev1.StorageClass:
		into.Provisioner = a.storage.provisioner()
		return nil
	case *v1alpha1.LockstepShardSet:
		into.Spec.Shards = int32(len(a.shards))
		return nil
	case *corev1.Pod:
		if pod := a.instance(key.Name).pod; pod != nil {
			pod.DeepCopyInto(into)
			return nil
		}
	case *corev1.PersistentVolumeClaim:
		if claim := a.instance(key.Name).claim; claim != nil {
			claim.DeepCopyInto(into)
			return nil
		}
	}
	return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

func (a apiServer) List(_ context.Context, into client.ObjectList, opts ...client.ListOption) error {
	selector := (&client.ListOptions{LabelSelector: labels.Everything()}).ApplyOptions(opts).LabelSelector
	switch into := into.(type) {
	case *corev1.NodeList:
		for _, n := range a.nodes {
			into.Items = append(into.Items, n.object(a.now))
		}
	case *corev1.PersistentVolumeClaimList:
		for _, i := range a.allInstances() {
			if i.claim != nil && selector.Matches(labels.Set(i.claim.Labels)) {
				into.Items = append(into.Items, *i.claim.DeepCopy())
			}
		}
	case *corev1.PodList:
		for _, i := range a.allInstances() {
			if i.pod != nil && selector.Matches(labels.Set(i.pod.Labels)) {
				into.Items = append(into.Items, *i.pod) // it is only read
			}
		}
	case *corev1.PersistentVolumeList:
		into.Items = a.storage.availableVolumes()
	case *corev1.ResourceQuotaList:
		quota := corev1.ResourceQuota{Status: corev1.ResourceQuotaStatus{Hard: corev1.ResourceList{}, Used: corev1.ResourceList{}}}
		quota.Name = "all"
		bound := func(name corev1.ResourceName, hard, used int64) {
			if hard != unlimited {
				quota.Status.Hard[name], quota.Status.Used[name] = quantity(hard), quantity(used)
			}
		}
		bound(corev1.ResourceLimitsMemory, a.admission.memoryQuota, a.usedMemory())
		bound(corev1.ResourceRequestsStorage, a.admission.storageQuota, a.usedStorage())
		if len(quota.Status.Hard) > 0 {
			into.Items = append(into.Items, quota)
		}
	default:
		return fmt.Errorf("list %T: %w", into, errors.ErrUnsupported)
	}
	return nil
}

func (a apiServer) Create(_ context.Context, object client.Object, opts ...client.CreateOption) error {
	dryRun := slices.Contains(opts, client.CreateOption(client.DryRunAll))
	if pod, isPod := object.(*corev1.Pod); isPod {
		return a.createPod(pod, dryRun)
	}
	claim, i := object.(*corev1.PersistentVolumeClaim), a.instance(object.GetName())
	if err := a.admitStorage(claim.Name, 0, requestedStorage(claim)); err != nil {
		return err
	}
	if i.claim != nil {
		return apierrors.NewAlreadyExists(schema.GroupResource{}, claim.Name)
	}
	claim.Spec.StorageClassName, claim.Status.Phase = a.defaultClass(), corev1.ClaimPending
	if !dryRun {
		a.stamp(&claim.ObjectMeta)
		i.claim, i.disk = claim.DeepCopy(), disk{}
		a.tell("%s gets a claim of %s", i.name, spell(requestedStorage(claim)))
	}
	return nil
}

func (w *world) createPod(pod *corev1.Pod, dryRun bool) error {
	i, asked, stored := w.instance(pod.Name), specLimit(pod), pod.DeepCopy()
	resources := &desired.Server(stored).Resources
	if resources.Requests == nil {
		resources.Requests = resources.Limits.DeepCopy()
	}
	if asked < w.admission.raisesTo {
		resources.Limits[corev1.ResourceMemory] = quantity(w.admission.raisesTo)
		resources.Requests[corev1.ResourceMemory] = quantity(w.admission.raisesTo)
	}
	if err := w.admitLimit(pod.Name, 0, specLimit(stored)); err != nil {
		if !dryRun {
			w.memory.shortageAt = w.now
		}
		return err
	}
	if i.pod != nil {
		return apierrors.NewAlreadyExists(schema.GroupResource{}, pod.Name)
	}
	if !dryRun {
		w.stamp(&stored.ObjectMeta)
		stored.Generation, stored.Status.Phase = 1, corev1.PodPending
		i.pod, i.process = stored, process{asked: asked, mountedConfig: desired.Config(w.cluster)}
		w.tell("%s gets a pod of %s", i.name, spell(specLimit(stored)))
		w.checkNewPod(i)
	}
	stored.DeepCopyInto(pod)
	return nil
}

// find returns the stored version of a pod or a claim, if that version meets the preconditions.
func (w *world) find(object client.Object, wanted metav1.Preconditions) (*metav1.ObjectMeta, error) {
	var stored *metav1.ObjectMeta
	i := w.instance(object.GetName())
	switch _, isPod := object.(*corev1.Pod); {
	case isPod && i.pod != nil:
		stored = &i.pod.ObjectMeta
	case !isPod && i.claim != nil:
		stored = &i.claim.ObjectMeta
	default:
		return nil, apierrors.NewNotFound(schema.GroupResource{}, object.GetName())
	}
	otherObject := wanted.UID != nil && *wanted.UID != stored.UID
	otherVersion := wanted.ResourceVersion != nil && *wanted.ResourceVersion != stored.ResourceVersion
	if otherObject || otherVersion {
		return nil, apierrors.NewConflict(schema.GroupResource{}, object.GetName(), errors.New("the object has been modified"))
	}
	return stored, nil
}

// nextVersion outdates all copies of an object.
func nextVersion(stored *metav1.ObjectMeta) {
	version, _ := strconv.Atoi(stored.ResourceVersion) // stamp has written it
	stored.ResourceVersion = strconv.Itoa(version + 1)
}

func (a apiServer) Update(_ context.Context, object client.Object, _ ...client.UpdateOption) error {
	if _, err := a.find(object, metav1.Preconditions{ResourceVersion: new(object.GetResourceVersion())}); err != nil {
		return err
	}
	return a.updateClaim(object.(*corev1.PersistentVolumeClaim), false)
}

// mergePatch has the parts of pods and claims that the operator patches. A nil value removes its key.
type mergePatch struct {
	Metadata struct {
		ResourceVersion     *string
		Labels, Annotations map[string]*string
	}
	Spec struct {
		Resources corev1.VolumeResourceRequirements
	}
}

func merged(values map[string]string, changes map[string]*string) map[string]string {
	next := map[string]string{}
	maps.Copy(next, values)
	for key, value := range changes {
		if value == nil {
			delete(next, key)
		} else {
			next[key] = *value
		}
	}
	return next
}

// Patch applies only the difference, because one reconcile may patch an object twice from the same version.
func (a apiServer) Patch(_ context.Context, object client.Object, patch client.Patch, opts ...client.PatchOption) error {
	text, err := patch.Data(object)
	if err != nil {
		return err
	}
	var changes mergePatch
	if err := json.Unmarshal(text, &changes); err != nil {
		return err
	}
	stored, err := a.find(object, metav1.Preconditions{ResourceVersion: changes.Metadata.ResourceVersion})
	if err != nil {
		return err
	}
	i := a.instance(object.GetName())
	newLabels, annotations := merged(stored.Labels, changes.Metadata.Labels), merged(stored.Annotations, changes.Metadata.Annotations)
	if claim, isClaim := object.(*corev1.PersistentVolumeClaim); isClaim {
		next := i.claim.DeepCopy()
		next.Labels, next.Annotations = newLabels, annotations
		maps.Copy(next.Spec.Resources.Requests, changes.Spec.Resources.Requests)
		if err := a.updateClaim(next, slices.Contains(opts, client.PatchOption(client.DryRunAll))); err != nil {
			return err
		}
		*claim = *next
		return nil
	}
	stored.Labels, stored.Annotations, a.busy = newLabels, annotations, true
	nextVersion(stored)
	i.pod.DeepCopyInto(object.(*corev1.Pod))
	return nil
}

// updateClaim stores the request and the metadata of next, and gives next the new version.
func (w *world) updateClaim(next *corev1.PersistentVolumeClaim, dryRun bool) error {
	i := w.instance(next.Name)
	from, to := requestedStorage(i.claim), requestedStorage(next)
	switch {
	case to == from:
	case i.claim.Status.Phase != corev1.ClaimBound:
		return apierrors.NewBadRequest("spec is immutable after creation except resources.requests for bound claims")
	case to < from && to <= capacityOf(i):
		return apierrors.NewBadRequest("field can not be less than status.capacity")
	case to > from && w.storage.expansion == expandsNever:
		return forbidden(next.Name, "only dynamically provisioned pvc can be resized and the storageclass must support resize")
	default:
		if err := w.admitStorage(next.Name, from, to); err != nil {
			return err
		}
	}
	if dryRun {
		return nil
	}
	if to != from {
		w.tell("the claim of %s requests %s", i.name, spell(to))
		w.checkExpansion(i, to-from)
		i.disk.expansionAt = w.now
	}
	i.claim.Annotations, i.claim.Labels = maps.Clone(next.Annotations), maps.Clone(next.Labels)
	i.claim.Spec.Resources.Requests[corev1.ResourceStorage] = quantity(to)
	nextVersion(&i.claim.ObjectMeta)
	next.ResourceVersion = i.claim.ResourceVersion
	return nil
}

func (a apiServer) Delete(_ context.Context, object client.Object, opts ...client.DeleteOption) error {
	options := (&client.DeleteOptions{Preconditions: &metav1.Preconditions{}}).ApplyOptions(opts)
	if _, err := a.find(object, *options.Preconditions); err != nil {
		return err
	}
	i := a.instance(object.GetName())
	if _, isPod := object.(*corev1.Pod); isPod {
		a.checkDeletion(i)
		a.deletePod(i)
		return nil
	}
	if i.claim.Status.Phase == corev1.ClaimBound {
		a.fail(errMemoryOfData, "the operator deletes the bound claim of %s", i.name)
	}
	a.tell("the claim of %s is deleted", i.name)
	i.claim = nil
	return nil
}

func (a apiServer) SubResource(string) client.SubResourceClient { return resizer{world: a.world} }

// resizer is the subresource pods/resize.
type resizer struct {
	client.SubResourceClient
	*world
}

func (r resizer) Patch(_ context.Context, object client.Object, _ client.Patch, opts ...client.SubResourcePatchOption) error {
	if _, err := r.find(object, metav1.Preconditions{}); err != nil {
		return err
	}
	next, i := object.(*corev1.Pod), r.instance(object.GetName())
	from, to := specLimit(i.pod), specLimit(next)
	if err := r.admitLimit(i.name, from, to); err != nil {
		return err
	}
	if slices.Contains(opts, client.SubResourcePatchOption(client.DryRunAll)) {
		return nil
	}
	r.tell("%s is resized to %s", i.name, spell(to))
	r.checkResize(i, to)
	desired.Server(i.pod).Resources = *desired.Server(next).Resources.DeepCopy()
	i.pod.Generation++
	nextVersion(&i.pod.ObjectMeta)
	i.process.asked = to
	return nil
}
