package owned

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// Cluster is the owner of a cluster's objects.
func Cluster(c *v1alpha1.LockstepCluster) Owner { return cluster{c} }

type cluster struct{ *v1alpha1.LockstepCluster }

func (c cluster) object() client.Object { return c.LockstepCluster }

func (c cluster) owns(object client.Object) bool { return desired.Owns(c.LockstepCluster, object) }

func (c cluster) mark(meta *metav1.ObjectMeta) {
	desired.Inherit(c.LockstepCluster, meta)
	if !metav1.IsControlledBy(meta, c) {
		meta.OwnerReferences = append(meta.OwnerReferences, desired.Owner(c.LockstepCluster))
	}
}

func (c cluster) confirm(ctx context.Context, live client.Reader) error {
	now := &v1alpha1.LockstepCluster{}
	err := live.Get(ctx, client.ObjectKeyFromObject(c.LockstepCluster), now)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("get cluster: %w", err)
	case err != nil, now.UID != c.UID, now.Deleted():
		return ErrOwnerDeleted
	case now.Spec.Storage.WhenDeleted != c.Spec.Storage.WhenDeleted:
		return errRetentionChanged
	}
	return nil
}

// Set is the owner of a shard set's objects.
func Set(s *v1alpha1.LockstepShardSet) Owner { return set{s} }

type set struct{ *v1alpha1.LockstepShardSet }

func (s set) object() client.Object { return s.LockstepShardSet }

func (s set) owns(object client.Object) bool {
	if controller := metav1.GetControllerOf(object); controller != nil {
		return controller.UID == s.UID
	}
	return object.GetLabels()[v1alpha1.LabelShardSet] == s.Name
}

func (s set) mark(meta *metav1.ObjectMeta) {
	desired.Inherit(desired.AsCluster(s.LockstepShardSet), meta)
	desired.GiveToSet(s.LockstepShardSet, meta)
}

func (s set) confirm(ctx context.Context, live client.Reader) error {
	now := &v1alpha1.LockstepShardSet{}
	err := live.Get(ctx, client.ObjectKeyFromObject(s.LockstepShardSet), now)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("get shard set: %w", err)
	case err != nil, now.UID != s.UID, now.DeletionTimestamp != nil:
		return ErrOwnerDeleted
	}
	return nil
}
