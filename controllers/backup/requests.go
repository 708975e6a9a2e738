package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

var errNoPrimary = errors.New("the cluster has no primary that answers")

// openRequests are a cluster's LockstepBackups that are not completed, by name.
func (r *Controller) openRequests(ctx context.Context, cluster types.NamespacedName) ([]*v1alpha1.LockstepBackup, error) {
	if !r.watchesRequests.Load() {
		return nil, nil
	}
	list := &v1alpha1.LockstepBackupList{}
	if err := r.Client.List(ctx, list, client.InNamespace(cluster.Namespace)); err != nil {
		return nil, fmt.Errorf("list backups: %w", err)
	}
	var open []*v1alpha1.LockstepBackup
	for i, b := range list.Items {
		if b.Spec.ClusterName == cluster.Name && b.Status.Phase != v1alpha1.BackupCompleted {
			open = append(open, &list.Items[i])
		}
	}
	slices.SortFunc(open, func(a, b *v1alpha1.LockstepBackup) int { return cmp.Compare(a.Name, b.Name) })
	return open, nil
}

// holdRequests tells a cluster's open requests why nothing happens.
func (r *Controller) holdRequests(ctx context.Context, cluster types.NamespacedName, why string) error {
	open, err := r.openRequests(ctx, cluster)
	for _, b := range open {
		err = errors.Join(err, r.answer(ctx, b, v1alpha1.LockstepBackupStatus{Phase: v1alpha1.BackupPending, Message: why}))
	}
	return err
}

// startRequests returns the requests that the archiver can work on. Each first stores the
// primary's position, so that a lagging replica cannot supply a backup from before the request.
func (r *Controller) startRequests(ctx context.Context, s *session, primary *corev1.Pod, open []*v1alpha1.LockstepBackup) []control.BackupRequest {
	position := sync.OnceValues(func() (control.Position, error) { return s.position(ctx, primary) })
	var started []control.BackupRequest
	for _, b := range open {
		at, err := position()
		// After a failover the stored position may be one that no instance ever reaches.
		if err == nil && b.Status.ReplicationID != at.ID {
			err = r.answer(ctx, b, v1alpha1.LockstepBackupStatus{Phase: v1alpha1.BackupRunning, ReplicationID: at.ID, Offset: at.Offset})
		}
		if err != nil {
			log.FromContext(ctx).V(1).Info("start backup", "backup", b.Name, "error", err.Error())
		}
		if st := b.Status; st.Phase == v1alpha1.BackupRunning {
			started = append(started, control.BackupRequest{Name: b.Name, UID: string(b.UID), After: control.Position{ID: st.ReplicationID, Offset: st.Offset}})
		}
	}
	return started
}

func (s *session) position(ctx context.Context, primary *corev1.Pod) (control.Position, error) {
	if primary == nil || primary.Status.PodIP == "" {
		return control.Position{}, errNoPrimary
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	server := instance.NewClient(address(primary, desired.InstancePort), s.tls)
	defer server.Close()
	st, err := server.Status(ctx)
	if err != nil {
		return control.Position{}, fmt.Errorf("ask the primary: %w", err)
	}
	if st.Role != instance.RolePrimary || st.Offset == nil {
		return control.Position{}, errNoPrimary
	}
	return control.Position{ID: st.History.ReplicationID, Offset: *st.Offset}, nil
}

// answerRequests reports what the archiver has made of the open requests, or why it is unavailable.
func (r *Controller) answerRequests(ctx context.Context, c *v1alpha1.LockstepCluster, open []*v1alpha1.LockstepBackup, archiver answer, refresh bool) (err error) {
	for _, b := range open {
		next := b.Status
		next.Phase = cmp.Or(next.Phase, v1alpha1.BackupPending)
		switch i := slices.IndexFunc(archiver.Backups, func(base control.Base) bool { return base.UID == string(b.UID) }); {
		case archiver.unavailable != nil:
			next.Message = archiver.unavailable.Error()
		case i >= 0:
			base := archiver.Backups[i]
			next = v1alpha1.LockstepBackupStatus{
				Phase: v1alpha1.BackupCompleted, Location: c.Status.Backup.Location, Archive: c.Status.Backup.Archive,
				ReplicationID: base.Position.ID, Offset: base.Position.Offset, Time: stamp(base.Time), Keys: &base.Keys, Bytes: base.Bytes,
			}
		case next.Phase == v1alpha1.BackupPending:
			next.Message = errNoPrimary.Error()
		default:
			next.Message = cmp.Or(archiver.StoreError, archiver.BaseError, archiver.SourceError)
		}
		if next.Phase == b.Status.Phase && next.Message != "" && b.Status.Message != "" && !refresh {
			continue
		}
		err = errors.Join(err, r.answer(ctx, b, next))
	}
	return err
}

func (r *Controller) answer(ctx context.Context, b *v1alpha1.LockstepBackup, status v1alpha1.LockstepBackupStatus) error {
	if equality.Semantic.DeepEqual(b.Status, status) {
		return nil
	}
	b.Status = status
	return r.updateStatus(ctx, b)
}
