package backup

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// reach is what a cluster's archiver has last said of its archive.
type reach struct {
	location, archive string
	until             time.Time   // zero while no archiver answers
	end               control.End // outlasts the archiver, which may be lost together with the volumes
}

func (r *Controller) noteReach(c *v1alpha1.LockstepCluster, archiver answer, askedAt time.Time) {
	next := reach{location: c.Status.Backup.Location, archive: c.Status.Backup.Archive, end: r.reachOf(c).end}
	if archiver.Archive == next.archive {
		next.until = archiver.CurrentAsOf
		if !archiver.Unproven {
			next.end = archiver.End(askedAt)
		}
	}
	r.reaches.Store(client.ObjectKeyFromObject(c), next)
}

// reachOf is zero unless it is about the archive that spec.backup names.
func (r *Controller) reachOf(c *v1alpha1.LockstepCluster) reach {
	known, _ := r.reaches.Load(client.ObjectKeyFromObject(c))
	last, ok := known.(reach)
	if !ok || c.Spec.Backup == nil || last.location != desired.ArchiveLocation(c.Spec.Backup.Destination, c.Name) || last.archive != desired.ArchiveID(c) {
		return reach{}
	}
	return last
}

// ArchivedUntil returns the time before which the archive of spec.backup has every write; zero if that is not known.
// The end of each move waits for it, and the status would tell only after refreshEvery. Any goroutine may call it.
func (r *Controller) ArchivedUntil(c *v1alpha1.LockstepCluster) time.Time { return r.reachOf(c).until }

// ArchiveEnd returns the last report on the archive of spec.backup, for elections. Any goroutine may call it.
func (r *Controller) ArchiveEnd(c *v1alpha1.LockstepCluster) control.End { return r.reachOf(c).end }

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
