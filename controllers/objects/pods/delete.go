package pods

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// DryRun reports whether the API server would accept the pod that the spec asks for in the
// place of an instance's present one. Without asking first, the operator would learn of a mistake in the
// spec only when it had deleted a healthy pod.
func (k Keeper) DryRun(ctx context.Context, name string) (accepted bool, err error) {
	_, err = k.submitPod(ctx, name, client.DryRunAll)
	switch {
	case err == nil, owned.ExceedsQuota(err), apierrors.IsAlreadyExists(err):
		// The present pod gives up its share of the quota and its name. The API server looks at
		// these two last, so it has found nothing else.
		return true, nil
	case owned.Refused(err):
		k.Problem(v1alpha1.ReasonObjectRefused, "pod %s is not replaced, because the API server would refuse the new pod; "+
			"correct the spec, or the policy that refuses the pod: %s",
			name, owned.RefusalInWords(err))
		return false, nil
	}
	return false, fmt.Errorf("dry-run the next pod of %s: %w", name, err)
}

// Delete deletes the pod with the deletion's UID, and reports whether there was one.
func (k Keeper) Delete(ctx context.Context, d decide.PodDeletion) (bool, error) {
	uid := types.UID(d.UID)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: k.Cluster.Namespace, Name: d.Name}}
	err := k.Client.Delete(ctx, pod, client.Preconditions{UID: &uid})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return false, nil // it is gone, or another one already
	}
	if err != nil {
		return false, fmt.Errorf("delete pod %s: %w", d.Name, err)
	}
	why := deletionInWords[d.Reason]
	if m, _ := k.Obs.Member(d.Name); d.Reason == decide.DeleteEnded {
		why += ": " + m.Pod.End // nobody can look it up any more
	}
	k.NoteOf(d.Name, "PodDeleted", "DeletePod", "deleted pod %s: %s", d.Name, why)
	return true, nil
}

var deletionInWords = map[decide.DeletionReason]string{
	decide.DeleteOutdated:  "it differs from the spec, or from the size that the cluster has grown to",
	decide.DeleteSurplus:   "the cluster was scaled down; its volume claim is kept",
	decide.DeleteStopped:   "the instance is fenced, its volume expands offline, or the cluster is hibernated; its volume claim is kept",
	decide.DeleteRebuilt:   "the replica gets an empty volume and a full resync",
	decide.DeleteCrowded:   "too many instances share its node or zone, and a better node is available; a volume claim is kept",
	decide.DeleteRestore:   "it needs a new pod to start, change or cancel the restore from the archive; its volume is kept",
	decide.DeleteShutDown:  "its file system has shut down, and a new pod mounts it again; its volume claim is kept",
	decide.DeleteEnded:     "it has terminated, and the kubelet does not restart it",
	decide.DeleteBackedOff: "writes need this instance, and the kubelet's back-off would delay its restart",
}
