package sets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// discover finds the shards that an earlier set of this name has left, as clusters or as volumes, before the first
// decision. Their ledgers then say who has which slots. It asks the API server, since it must not miss one.
func (p *pass) discover(ctx context.Context) error {
	if len(p.state.Shards) > 0 {
		return nil
	}
	clusters, claims := &v1alpha1.LockstepClusterList{}, &corev1.PersistentVolumeClaimList{}
	for _, list := range []client.ObjectList{clusters, claims} {
		if err := p.Live.List(ctx, list, client.InNamespace(p.set.Namespace), client.MatchingLabels{v1alpha1.LabelShardSet: p.set.Name}); err != nil {
			return fmt.Errorf("look for the shards of an earlier set: %w", err)
		}
	}
	var names []string
	for _, c := range clusters.Items {
		if c.SlotFloor() == 0 {
			continue // its adoption was not completed
		}
		if !p.belongs(&c) {
			return fmt.Errorf("shard %s of an earlier set of this name has yet to be deleted", c.Name)
		}
		names = append(names, c.Name)
	}
	for _, claim := range claims.Items {
		name := claim.Labels[v1alpha1.LabelCluster]
		if name != "" && claim.DeletionTimestamp == nil && (claim.Status.Phase == corev1.ClaimBound || claim.Spec.VolumeName != "" || !desired.BeginsEmpty(&claim)) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }) // big-9 before big-10
	p.restored = slices.Compact(names)
	return p.planRecovery(ctx)
}

// adopts is spec.adopt, unless an earlier set has carried that out.
func (p *pass) adopts() string {
	if len(p.restored) > 0 {
		return ""
	}
	return p.set.Spec.Adopt
}

// toAdopt reports whether a cluster is to be the first shard, and is not yet. Its name is free for others once it
// has left the set.
func (p *pass) toAdopt(name string) bool {
	return name == p.adopts() && !slices.ContainsFunc(p.state.Shards, func(s shardset.Shard) bool { return s.Position != 0 })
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
		return "follows another server: cut it over first"
	}
	// Otherwise the adoption would replace pods, or lock users out.
	if fields := desired.DiffersFromTemplate(p.set, s.LockstepCluster); len(fields) > 0 {
		return "differs from spec.template in " + strings.Join(fields, ", ") + ": make the two equal"
	}
	return ""
}
