package backup

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// reach is what a cluster's archiver has last said of its archive.
type reach struct {
	location, archive string
	until             time.Time
}

func (r *Controller) noteReach(c *v1alpha1.LockstepCluster, archiver answer) {
	r.reaches.Store(client.ObjectKeyFromObject(c), reach{c.Status.Backup.Location, archiver.Archive, archiver.CurrentAsOf})
}

// ArchivedUntil returns the time before which the archive of spec.backup has every write; zero if that is not known.
// The end of each move waits for it, and the status would tell only after refreshEvery. Any goroutine may call it.
func (r *Controller) ArchivedUntil(c *v1alpha1.LockstepCluster) time.Time {
	known, _ := r.reaches.Load(client.ObjectKeyFromObject(c))
	if last, ok := known.(reach); ok && last.location == desired.ArchiveLocation(c.Spec.Backup.Destination, c.Name) && last.archive == desired.ArchiveID(c) {
		return last.until
	}
	return time.Time{}
}

// ReaderResult returns the last result of a pod that reads archives, with the warnings in its message. The error says
// why it has none yet.
func ReaderResult(pod *corev1.Pod) (control.Result, error) {
	switch reader := containerOf(pod, desired.ComponentReader); {
	case lastExit(reader) != nil:
		result := resultOf(lastExit(reader))
		result.Message = withWarnings(result)
		return result, nil
	case reader.State.Running != nil:
		return control.Result{}, errors.New("pod " + pod.Name + " is reading the store")
	}
	return control.Result{}, errors.New(whyNotRunning(pod, desired.ComponentReader))
}
