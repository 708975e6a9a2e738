package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// onEither looks up the cluster or the shard set that the first argument names, and passes the other arguments on.
func (p *plugin) onEither(
	forCluster func(context.Context, *v1alpha1.LockstepCluster, []string) error,
	forSet func(context.Context, *v1alpha1.LockstepShardSet, []string) error,
) func(context.Context, []string) error {
	return func(ctx context.Context, args []string) error {
		var missing error
		if p.kind != shardSet {
			c, err := get(ctx, p.client, p.key(args[0]))
			if err == nil {
				return forCluster(ctx, c, args[1:])
			}
			if !apierrors.IsNotFound(err) {
				return err
			}
			missing = err
		}
		if p.kind != singleCluster {
			set, err := p.getSet(ctx, args[0])
			switch {
			case err == nil:
				return forSet(ctx, set, args[1:])
			case apierrors.IsForbidden(err):
				return errors.Join(missing, err)
			}
			missing = cmp.Or(missing, err)
		}
		return fmt.Errorf("%w%s", missing, p.existingNames(ctx))
	}
}

func (p *plugin) getSet(ctx context.Context, name string) (*v1alpha1.LockstepShardSet, error) {
	set := &v1alpha1.LockstepShardSet{}
	if err := p.client.Get(ctx, p.key(name), set); err != nil {
		return nil, fmt.Errorf("get shard set %s: %w", p.key(name), err)
	}
	return set, nil
}

// shardsOf returns the clusters of a set that exist.
func (p *plugin) shardsOf(ctx context.Context, set *v1alpha1.LockstepShardSet) ([]v1alpha1.LockstepCluster, error) {
	list := &v1alpha1.LockstepClusterList{}
	if err := p.client.List(ctx, list, client.InNamespace(set.Namespace), client.MatchingLabels{v1alpha1.LabelShardSet: set.Name}); err != nil {
		return nil, fmt.Errorf("list the shards of %s: %w", set.Name, err)
	}
	return list.Items, nil
}

// needsAShard is what a verb does with a set if it concerns one cluster.
func needsAShard(_ context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
	var names []string
	for _, shard := range set.Status.Shards {
		names = append(names, shard.Name)
	}
	return fmt.Errorf("%s is a shard set, and this command works on one cluster: name one of its shards (%s)", set.Name, orDash(strings.Join(names, ", ")))
}

// entrance is the first shard that has slots and a primary.
func (p *plugin) entrance(ctx context.Context, set *v1alpha1.LockstepShardSet) (*v1alpha1.LockstepCluster, error) {
	for _, shard := range set.Status.Shards {
		c, err := get(ctx, p.client, p.key(shard.Name))
		if client.IgnoreNotFound(err) != nil || err == nil && shard.Slots != "" && hasPrimary(c) {
			return c, err
		}
	}
	return nil, fmt.Errorf("no shard of %s has slots and a primary: see kubectl lockstep status %s", set.Name, set.Name)
}

// shardAt finds the shard to which an address in a redirect belongs.
func (p *plugin) shardAt(ctx context.Context, name, address string) (*v1alpha1.LockstepCluster, error) {
	set, err := p.getSet(ctx, name)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(set.Status.Shards, func(s v1alpha1.ShardStatus) bool {
		return strings.HasPrefix(address, s.Name+"-rw.") || address == strings.ReplaceAll(set.Spec.Announce, "{shard}", s.Name)
	})
	if i < 0 {
		return nil, fmt.Errorf("no shard of %s has that address", name)
	}
	return get(ctx, p.client, p.key(set.Status.Shards[i].Name))
}
