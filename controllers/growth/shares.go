package growth

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/headroom"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// A quota is divided evenly among the instances of a cluster, and among those of all shards of a set: a set is full when
// any shard is. An instance that lacks its pod or claim counts in full, so that the others leave its share alone.

// ReadQuotasInTurn reads the quotas of the namespace. If there are any, no other cluster there reads them or resizes pods
// until endTurn is called. Otherwise two clusters could both count on the same free quota, and each get only some of its
// pods resized, which raises no maxmemory.
func (p *Plan) ReadQuotasInTurn(ctx context.Context, api client.Reader) (quotas headroom.Quotas, endTurn func(), err error) {
	namespace := p.Cluster.Namespace
	if quotas, err = headroom.ReadQuotas(ctx, api, namespace); err != nil || len(quotas) == 0 {
		return nil, func() {}, err
	}
	if endTurn, err = p.seen.Refusals.turns.take(ctx, namespace); err != nil {
		return nil, func() {}, fmt.Errorf("wait for the steps of other clusters: %w", err)
	}
	if quotas, err = headroom.ReadQuotas(ctx, api, namespace); err != nil {
		endTurn()
		return nil, func() {}, err
	}
	return quotas, endTurn, nil
}

// memoryShare is the largest limit, up to high, that the quotas allow for all instances at once.
func (p *Plan) memoryShare(ctx context.Context, api client.Reader, quotas headroom.Quotas, high int64) (headroom.Bound, error) {
	if len(quotas) == 0 {
		return headroom.None, nil
	}
	// The quotas already count a resize that the cache does not show yet.
	present := &corev1.PodList{}
	instances, err := p.listSharers(ctx, api, present)
	if err != nil {
		return headroom.None, err
	}
	limits := headroom.Demand{Resources: []corev1.ResourceName{corev1.ResourceLimitsMemory}}
	requests := headroom.Demand{Resources: []corev1.ResourceName{corev1.ResourceRequestsMemory, corev1.ResourceMemory}}
	requests.Charge = func(limit int64) int64 { return sized.Request(p.Cluster, limit) }
	for _, pod := range present.Items {
		hasEnded := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
		if p.isWanted(&pod) && !hasEnded {
			charged := desired.Server(&pod).Resources
			limits.Present = append(limits.Present, charged.Limits.Memory().Value())
			requests.Present = append(requests.Present, charged.Requests.Memory().Value())
		}
	}
	share := headroom.Lower(quotas.Share(limits.Of(instances), high, mebibyte), quotas.Share(requests.Of(instances), high, mebibyte))
	if share != headroom.None && instances > int(p.Cluster.Spec.Instances) {
		share.Cause += ", and the shards share it evenly"
	}
	return share, nil
}

// StorageDemand is what the quotas charge for the claims that share them. The claims are read after the quotas, so a claim
// that another shard creates in between is not charged twice, which would make this cluster's volumes smaller for good.
func (p *Plan) StorageDemand(ctx context.Context, api client.Reader, quotas headroom.Quotas, class *string) (headroom.Demand, error) {
	demand, present := headroom.Demand{Resources: headroom.StorageResources(class)}, &corev1.PersistentVolumeClaimList{}
	if len(quotas) == 0 {
		return demand, nil
	}
	instances, err := p.listSharers(ctx, api, present)
	for _, claim := range present.Items {
		if p.isWanted(&claim) {
			demand.Present = append(demand.Present, claim.Spec.Resources.Requests.Storage().Value())
		}
	}
	return demand.Of(instances), err
}

// listSharers lists the pods or the claims of the cluster, or of its whole set, and returns how many instances there are to be.
func (p *Plan) listSharers(ctx context.Context, api client.Reader, into client.ObjectList) (instances int, err error) {
	c, set := p.Cluster, &v1alpha1.LockstepShardSet{}
	labels := client.MatchingLabels{v1alpha1.LabelCluster: c.Name}
	if name := c.ShardSet(); name != "" {
		if err := api.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, set); client.IgnoreNotFound(err) != nil {
			return 0, fmt.Errorf("get shard set %s: %w", name, err)
		}
		labels = client.MatchingLabels{v1alpha1.LabelShardSet: name}
	}
	if err := api.List(ctx, into, client.InNamespace(c.Namespace), labels); err != nil {
		return 0, fmt.Errorf("list what shares the quota: %w", err)
	}
	return int(c.Spec.Instances) * max(int(set.Spec.Shards), 1), nil
}

// isWanted reports whether a pod or a claim is that of an instance which the spec asks for. All shards have the same spec.
func (p *Plan) isWanted(object client.Object) bool {
	labels := object.GetLabels()
	ordinal, isInstance := desired.Ordinal(labels[v1alpha1.LabelCluster], labels[v1alpha1.LabelInstance])
	return isInstance && ordinal <= int(p.Cluster.Spec.Instances)
}
