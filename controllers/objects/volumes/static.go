package volumes

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/growth/headroom"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// noProvisioner is the provisioner of a class whose volumes an administrator makes.
const noProvisioner = "kubernetes.io/no-provisioner"

// staticSize is the size that a claim has to request at most in order to get one of the volumes that an administrator has
// made. Those below least do not count. The result is None unless there is such a volume for every claim: a claim that waits for
// a provisioner, for a default class or for an administrator keeps its size, and leaves a stray volume alone.
func (k Keeper) staticSize(ctx context.Context, class *string, least int64) (headroom.Bound, error) {
	volumes, err := k.staticVolumes(ctx, *cmp.Or(class, new("")))
	if apierrors.IsForbidden(err) { // the role is from before 0.7.0
		return headroom.None, nil
	}
	var unbound []string
	for _, m := range k.Obs.Members {
		if m.Wanted && k.Size.Instance(m.Name).Volume.Bytes == 0 {
			unbound = append(unbound, desired.ClaimName(m.Name))
		}
	}
	var sizes []int64
	for _, volume := range volumes {
		// A volume that is being bound to one of the claims still counts, because that claim does.
		ref := volume.Spec.ClaimRef
		isOurs := ref != nil && ref.Namespace == k.Cluster.Namespace && slices.Contains(unbound, ref.Name)
		isFree := ref == nil && volume.Status.Phase == corev1.VolumeAvailable
		size := volume.Spec.Capacity.Storage().Value()
		if size >= least && (isFree || (isOurs && volume.Status.Phase != corev1.VolumeReleased)) {
			sizes = append(sizes, size)
		}
	}
	if len(unbound) == 0 || len(sizes) < len(unbound) {
		return headroom.None, err
	}
	// The smallest volume bounds the cluster, so this is the largest size that every instance can still get.
	slices.Sort(sizes)
	return headroom.Bound{Bytes: sizes[len(sizes)-len(unbound)]}, nil
}

// staticVolumes lists the volumes of a class that suit an instance, unless the class has a provisioner.
func (k Keeper) staticVolumes(ctx context.Context, class string) ([]corev1.PersistentVolume, error) {
	if class != "" {
		found := &storagev1.StorageClass{Provisioner: noProvisioner} // volumes may name a class that does not exist
		if err := k.Live.Get(ctx, client.ObjectKey{Name: class}, found); client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("get storage class %s: %w", class, err)
		}
		if found.Provisioner != noProvisioner {
			return nil, nil
		}
	}
	list := &corev1.PersistentVolumeList{}
	if err := k.Live.List(ctx, list); err != nil {
		return nil, fmt.Errorf("list persistent volumes: %w", err)
	}
	return slices.DeleteFunc(list.Items, func(v corev1.PersistentVolume) bool {
		isFileSystem := v.Spec.VolumeMode == nil || *v.Spec.VolumeMode == corev1.PersistentVolumeFilesystem
		suits := isFileSystem && slices.Contains(v.Spec.AccessModes, corev1.ReadWriteOnce)
		return v.Spec.StorageClassName != class || !suits || v.DeletionTimestamp != nil
	}), nil
}
