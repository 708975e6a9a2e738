package sets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// attribute lists the clusters and claims of the namespace, has package shardset say which are the set's, and returns
// all clusters. A set that has no shard yet asks the API server, since it must not miss what an earlier one has left.
func (p *pass) attribute(ctx context.Context) ([]v1alpha1.LockstepCluster, error) {
	var reader client.Reader = p.Client
	if len(p.state.Shards) == 0 {
		reader = p.Live
	}
	clusters, claims, in := &v1alpha1.LockstepClusterList{}, &corev1.PersistentVolumeClaimList{}, client.InNamespace(p.set.Namespace)
	if err := errors.Join(
		reader.List(ctx, clusters, in, client.UnsafeDisableDeepCopy),
		reader.List(ctx, claims, in, client.HasLabels{v1alpha1.LabelCluster}, client.UnsafeDisableDeepCopy),
	); err != nil {
		return nil, fmt.Errorf("list clusters and volume claims: %w", err)
	}
	var inventory shardset.Inventory
	for i := range clusters.Items {
		inventory.Clusters = append(inventory.Clusters, p.found(&clusters.Items[i]))
	}
	for i := range claims.Items {
		if claim := &claims.Items[i]; mayHoldData(claim) {
			inventory.Claims = append(inventory.Claims, shardset.FoundClaim{
				Name: claim.Name, Cluster: claim.Labels[v1alpha1.LabelCluster], Set: claim.Labels[v1alpha1.LabelShardSet],
			})
		}
	}
	p.own = shardset.Attribute(p.intent(), p.state, inventory)
	return clusters.Items, nil
}

func (p *pass) intent() shardset.Intent {
	intent := shardset.Intent{Namespace: p.set.Namespace, Name: p.set.Name, Adopt: p.set.Spec.Adopt, Restored: p.set.Status.Restored}
	if desired.ResumesLatest(&v1alpha1.LockstepCluster{Spec: p.set.Spec.Template}) {
		intent.Restore = shardset.RestoreLatest
	} else if p.set.Spec.Template.Bootstrap != nil {
		intent.Restore = shardset.RestoreTarget
	}
	return intent
}

func (p *pass) found(c *v1alpha1.LockstepCluster) shardset.FoundCluster {
	found := shardset.FoundCluster{
		Name: c.Name, Set: c.ShardSet(), AdoptBy: c.Annotations[v1alpha1.AnnotationAdoptBy],
		Sharded: c.SlotFloor() != 0, Pinned: c.Status.SlotFloor != 0,
	}
	if metav1.IsControlledBy(c, p.set) {
		found.Owner = shardset.OwnedByThisSet
	} else if metav1.GetControllerOfNoCopy(c) != nil {
		found.Owner = shardset.OwnedByOther
	}
	return found
}

func mayHoldData(claim *corev1.PersistentVolumeClaim) bool {
	hasVolume := claim.Status.Phase == corev1.ClaimBound || claim.Spec.VolumeName != ""
	return claim.Labels[v1alpha1.LabelCluster] != "" && claim.DeletionTimestamp == nil && (hasVolume || !desired.BeginsEmpty(claim))
}

// toAdopt reports whether a cluster is to be the first shard, and is not yet. Its name is free for others once it
// has left the set.
func (p *pass) toAdopt(name string) bool {
	return name == p.own.Adopt && !slices.ContainsFunc(p.state.Shards, func(s shardset.Shard) bool { return s.Position != 0 })
}

// candidate reports whether a cluster's adoption has yet to be decided. Until then the set does not change it.
func (p *pass) candidate(s *shard) bool { return p.toAdopt(s.Name) && p.entry(s.Name).Assigning == 0 }

// unadoptable says what keeps a candidate from being adopted; empty when nothing does.
func (p *pass) unadoptable(s *shard) string {
	switch {
	case !p.candidate(s):
		return ""
	case s.DeletionTimestamp != nil:
		return "is being deleted"
	case decide.MovesIn(&s.Status):
		return "still replicates from another server: finish its migration or promote it first"
	case len(s.Spec.FencedInstances) > 0: // it would never be healthy
		return "has fenced instances: remove its spec.fencedInstances first"
	}
	// Otherwise the adoption would replace pods, or lock users out.
	if fields := desired.DiffersFromTemplate(p.set, s.LockstepCluster); len(fields) > 0 {
		return "differs from spec.template in " + strings.Join(fields, ", ") + ": make the two equal"
	}
	return ""
}
