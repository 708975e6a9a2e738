package failover

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// A request to the API server may take seconds, and the other copies of the data may be lost meanwhile. So the driver decides
// again right before each request that destroys data, and sends no other request in between.

// DeletePod deletes the pod that the last decision names, if that decision still holds.
//
// To rebuild a replica on an empty volume, DeletePod deletes the pod first and the volume claim second. In this order the
// replica cannot be promoted while its claim is being deleted. If the operator stops between the two requests, the rebuild
// simply starts again.
func (d Driver) DeletePod() error {
	due := d.Decision.DeletePod
	if due == nil {
		return nil
	}
	if isOptionalReplacement(due.Reason) {
		// Keep the pod if no replacement could start. Finding that out takes time, so decide again afterwards.
		replaceable, err := d.Host.MayReplace(*due)
		if !replaceable || !d.stillDue(*due) {
			return err
		}
	}
	moves := due.Reason == decide.DeleteCrowded
	if moves {
		// Stored first, so that no operator repeats a move that did not help. An older CRD drops the field.
		if err := d.store(decide.Spreads(d.Cluster, d.Obs, *due, d.Host.Now())); err != nil || d.Cluster.Status.Spreading == nil {
			return err
		}
	}
	if current, err := d.primaryIsCurrent(); !current {
		return err
	}
	if (moves || d.dataGoesWithPod(due.Name)) && !d.stillDue(*due) {
		return nil
	}
	deleted, err := d.Host.DeletePod(*due)
	if !deleted || due.Reason != decide.DeleteRebuilt {
		return err
	}
	return d.deleteClaim(*due)
}

// deleteClaim deletes the volume claim of a replica whose pod was just deleted for a rebuild. The claim stays if the
// primary has changed, or if the newest statuses of the other instances no longer allow the rebuild.
func (d Driver) deleteClaim(due decide.PodDeletion) error {
	if current, err := d.primaryIsCurrent(); !current {
		return err
	}
	others := d.Host.Views(d.epoch())
	// Judge the replica itself by its view from before the pod's deletion. A newer view would show the replica shutting
	// down, which is no reason to keep the volume.
	delete(others, due.Name)
	if !d.dueWithViews(others, due) {
		return nil
	}
	return d.Host.DeleteClaim(due.Name)
}

// primaryIsCurrent reports whether the API server still has the epoch and the primary on which the last decision was
// based, and whether this operator still leads. Without this check, an operator that was suspended could delete a replica that
// the next leader has since promoted.
func (d Driver) primaryIsCurrent() (bool, error) {
	live, err := d.Host.ReadLive()
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("get cluster: %w", err)
	}
	samePrimary := live.Status.Epoch == d.Cluster.Status.Epoch && live.Status.Primary == d.Cluster.Status.Primary
	return samePrimary && d.mayOrder(), nil
}

// isOptionalReplacement reports whether a pod is deleted only to be replaced by a new pod, although the old pod still
// works or may yet recover. Such a pod is better kept if the replacement could not start.
func isOptionalReplacement(reason decide.DeletionReason) bool {
	return reason == decide.DeleteOutdated || reason == decide.DeleteBackedOff || reason == decide.DeleteRebuilt ||
		reason == decide.DeleteShutDown || reason == decide.DeleteCrowded
}

// dataGoesWithPod reports whether deleting an instance's pod also destroys the instance's data: the volume is ephemeral,
// or the claim is already marked for deletion.
func (d Driver) dataGoesWithPod(name string) bool {
	m, _ := d.Obs.Member(name)
	return m.Claim == decide.ClaimEphemeral || m.Claim == decide.ClaimDeleted
}

// stillDue reports whether package decide, given the newest statuses of all instances, still chooses the same deletion.
func (d Driver) stillDue(deletion decide.PodDeletion) bool {
	return d.dueWithViews(d.Host.Views(d.epoch()), deletion)
}

// dueWithViews reports whether package decide chooses the same deletion when the given views replace the observed views.
// An instance that is missing from views keeps its observed view.
func (d Driver) dueWithViews(views map[string]decide.View, deletion decide.PodDeletion) bool {
	due := decide.PodToDelete(d.Cluster, d.Obs.Seeing(views), d.Host.Now())
	return due != nil && *due == deletion
}
