package failover

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Each request to the API server may take seconds, in which the other copies of the data may be lost. So a request that destroys
// data follows directly on a new decision, with no other request in between.

// DeletePod deletes the pod that the last decision names, if that decision still holds. A replica that is rebuilt then loses
// its volume claim. In this order it cannot be promoted with a claim that is about to go, and an operator that stops in between
// only has to begin again.
func (d Driver) DeletePod() error {
	due := d.Decision.DeletePod
	if due == nil {
		return nil
	}
	if mayStillServe(due.Reason) {
		if may, err := d.Host.MayReplace(*due); !may || !d.stillDue(*due) {
			return err
		}
	}
	if current, err := d.primaryIsCurrent(); !current {
		return err
	}
	if d.dataGoesWithPod(due.Name) && !d.stillDue(*due) {
		return nil
	}
	deleted, err := d.Host.DeletePod(*due)
	if !deleted || due.Reason != decide.DeleteRebuilt {
		return err
	}
	return d.deleteClaim(*due)
}

// deleteClaim destroys the data of a replica whose pod was just deleted, if the other instances can still do without that data.
func (d Driver) deleteClaim(due decide.PodDeletion) error {
	if current, err := d.primaryIsCurrent(); !current {
		return err
	}
	others := d.Host.Views(d.epoch())
	delete(others, due.Name) // that the replica is stopping by now is no reason to keep its volume
	if !d.dueBy(others, due) {
		return nil
	}
	return d.Host.DeleteClaim(due.Name)
}

// primaryIsCurrent reports whether the API server still has the primary of the last decision. An operator that was frozen would
// otherwise delete a replica that its successor has promoted since.
func (d Driver) primaryIsCurrent() (bool, error) {
	live, err := d.Host.ReadLive()
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("get cluster: %w", err)
	}
	return live.Status.Epoch == d.Cluster.Status.Epoch && live.Status.Primary == d.Cluster.Status.Primary, nil
}

// mayStillServe reports whether a pod goes only to make room for a better one.
func mayStillServe(reason decide.DeletionReason) bool {
	return reason == decide.DeleteOutdated || reason == decide.DeleteBackedOff || reason == decide.DeleteRebuilt
}

func (d Driver) dataGoesWithPod(name string) bool {
	m, _ := d.Obs.Member(name)
	return m.Claim == decide.ClaimEphemeral || m.Claim == decide.ClaimDeleted
}

// stillDue decides on a deletion again, by what the instances have said since.
func (d Driver) stillDue(deletion decide.PodDeletion) bool {
	return d.dueBy(d.Host.Views(d.epoch()), deletion)
}

func (d Driver) dueBy(views map[string]decide.View, deletion decide.PodDeletion) bool {
	due := decide.PodToDelete(d.Cluster, d.Obs.Seeing(views), d.Host.Now())
	return due != nil && *due == deletion
}
