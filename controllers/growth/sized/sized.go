// Package sized applies status.size to a copy of a cluster. The operator never writes the spec, so whatever builds a
// pod, a claim or a configuration file asks here which memory limit holds.
//
// It is pure, and decides nothing: package sizing does. The copies are shallow, and must not be changed.
package sized

import (
	"cmp"
	"maps"
	"math/bits"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
)

// defaultFloor is the smallest limit at which the data gets more than half of the memory.
const defaultFloor = 512 << 20

// Autoscales reports whether a cluster sizes itself. While its ceiling is held back, it has a fixed size instead.
func Autoscales(c *v1alpha1.LockstepCluster) bool {
	return c.Spec.Autoscaling != nil && !c.Status.Size.Held
}

// Ceiling is the largest memory limit in bytes; 0 without autoscaling.
func Ceiling(c *v1alpha1.LockstepCluster) int64 {
	if c.Spec.Autoscaling == nil {
		return 0
	}
	return c.Spec.Autoscaling.MaxMemoryLimit.Value()
}

// Floor is the memory limit that the spec asks for, in bytes; 0 when it asks for none. With autoscaling it is the minimum.
func Floor(c *v1alpha1.LockstepCluster) int64 {
	stated := c.Spec.Resources.Limits.Memory().Value()
	if stated > 0 || c.Spec.Autoscaling == nil {
		return stated
	}
	return min(max(defaultFloor, c.Spec.Resources.Requests.Memory().Value()), Ceiling(c))
}

// Base is the cluster from which pods and their mounted configuration are built. No step of growth changes it, so growth
// outdates no pod. It has neither spec.autoscaling nor status.size.
func Base(c *v1alpha1.LockstepCluster) *v1alpha1.LockstepCluster {
	size := c.Status.Size
	if !Autoscales(c) && !size.Held && size.VolumeBytes == 0 {
		return c
	}
	base := *c
	base.Spec.Autoscaling, base.Status.Size = nil, v1alpha1.SizeStatus{}
	storage := &base.Spec.Storage
	switch {
	case Autoscales(c) && storage.Ephemeral:
		// The bound on an emptyDir cannot change in place, and unused space costs nothing.
		storage.Size = Quantity(max(storage.Size.Value(), Ceiling(c)))
	case Autoscales(c):
		storage.Size = resource.Quantity{} // the volumes follow the memory, so their minimum must not cap it
	case !storage.Size.IsZero() && size.VolumeBytes > storage.Size.Value():
		storage.Size = Quantity(size.VolumeBytes)
	}
	switch {
	case Autoscales(c):
		base.Spec.Resources = WithMemory(c, c.Spec.Resources, Floor(c))
	case size.Held:
		base.Spec.Resources = WithMemory(c, c.Spec.Resources, size.TargetBytes)
	}
	return &base
}

// InForce is Base with the memory limit that maxmemory follows.
func InForce(c *v1alpha1.LockstepCluster) *v1alpha1.LockstepCluster {
	if !Autoscales(c) {
		return Base(c)
	}
	reached := *Base(c)
	reached.Spec.Resources = WithMemory(c, c.Spec.Resources, Reached(c))
	return &reached
}

// Reached is the memory limit that maxmemory follows in a cluster that autoscales.
func Reached(c *v1alpha1.LockstepCluster) int64 { return cmp.Or(c.Status.Size.ReachedBytes, Floor(c)) }

// Usable is how much of a pod's memory limit may be divided: replicas hold whatever their primary does, so no instance
// may use more than all have.
func Usable(c *v1alpha1.LockstepCluster, podLimit int64) int64 {
	if !Autoscales(c) {
		return podLimit
	}
	return min(podLimit, Reached(c))
}

// StartLimit is the memory limit of a new pod in a cluster that autoscales.
func StartLimit(c *v1alpha1.LockstepCluster) int64 { return sizing.StartLimit(c.Status.Size, Floor(c)) }

// WithMemory returns resources with another memory limit in bytes, or without one for 0. The request keeps the ratio to
// the limit that the spec gives it, and with that the pod keeps its QoS class.
func WithMemory(c *v1alpha1.LockstepCluster, r corev1.ResourceRequirements, limit int64) corev1.ResourceRequirements {
	r.Limits, r.Requests = maps.Clone(r.Limits), maps.Clone(r.Requests)
	if limit == 0 {
		delete(r.Limits, corev1.ResourceMemory)
		return r
	}
	set := func(list corev1.ResourceList, bytes int64) {
		if list.Memory().Value() != bytes { // another spelling of the same amount would change the pod's hashes
			list[corev1.ResourceMemory] = Quantity(bytes)
		}
	}
	if r.Limits == nil {
		r.Limits = corev1.ResourceList{}
	}
	set(r.Limits, limit)
	if _, requested := r.Requests[corev1.ResourceMemory]; requested {
		set(r.Requests, Request(c, limit))
	}
	return r
}

// Request is the memory request that goes with a limit, in bytes.
func Request(c *v1alpha1.LockstepCluster, limit int64) int64 {
	stated, isStated := c.Spec.Resources.Requests[corev1.ResourceMemory]
	floor := Floor(c)
	switch {
	case !isStated || stated.Value() >= floor:
		return limit
	case limit == floor:
		return stated.Value()
	}
	// Rounded up, because the maxLimitRequestRatio of a LimitRange has no tolerance. The quotient is below the limit.
	high, low := bits.Mul64(uint64(stated.Value()), uint64(limit))
	request, remainder := bits.Div64(high, low, uint64(floor))
	const kibibyte = 1 << 10
	return min(int64(request+min(remainder, 1)+kibibyte-1)/kibibyte*kibibyte, limit)
}

// Quantity spells bytes in binary units.
func Quantity(bytes int64) resource.Quantity { return *resource.NewQuantity(bytes, resource.BinarySI) }
