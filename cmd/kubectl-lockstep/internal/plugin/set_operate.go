package plugin

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func (p *plugin) restartSet(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
	if set.Spec.Template.Hibernated {
		return fmt.Errorf("%s is hibernated: kubectl lockstep wake %s", set.Name, set.Name)
	}
	now := time.Now().UTC().Format(time.RFC3339Nano)
	change := func() { metav1.SetMetaDataAnnotation(&set.ObjectMeta, v1alpha1.AnnotationRestart, now) }
	return p.actOnSet(ctx, set, change, func(c *v1alpha1.LockstepCluster) (string, error) {
		if c.Annotations[v1alpha1.AnnotationRestart] != set.Annotations[v1alpha1.AnnotationRestart] {
			return "", nil
		}
		return p.restarted(ctx)(c)
	})
}

func (p *plugin) setHibernation(on bool) func(context.Context, *v1alpha1.LockstepShardSet, []string) error {
	return func(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
		return p.actOnSet(ctx, set, func() { set.Spec.Template.Hibernated = on }, func(c *v1alpha1.LockstepCluster) (string, error) {
			switch {
			case c.Spec.Hibernated != on:
				return "", nil
			case on:
				return hibernated(c)
			}
			return when(settled(c) && meta.IsStatusConditionTrue(set.Status.Conditions, v1alpha1.ConditionSlotsServed), "%s is the primary", c.Status.Primary)
		})
	}
}

// actOnSet edits a set, and waits until each of its shards has an outcome. It keeps set up to date meanwhile.
func (p *plugin) actOnSet(ctx context.Context, set *v1alpha1.LockstepShardSet, change func(), done outcome) error {
	if set.Spec.Template.Paused {
		return fmt.Errorf("the shards of %s are paused, so the operator leaves their pods alone: remove spec.template.paused first", set.Name)
	}
	patch := client.MergeFrom(set.DeepCopy())
	change()
	if err := p.client.Patch(ctx, set, patch); err != nil {
		return fmt.Errorf("change shard set %s: %w", set.Name, err)
	}
	if !p.wait {
		return p.requested(set)
	}
	if err := p.poll(ctx, func() ([]string, bool, error) { return p.setSteps(ctx, set, done) }); err != nil {
		return err
	}
	p.say("Done: all shards of %s.", set.Name)
	return p.printer().PrintObj(set, p.Out)
}

func (p *plugin) setSteps(ctx context.Context, set *v1alpha1.LockstepShardSet, done outcome) (lines []string, all bool, err error) {
	latest, err := p.getSet(ctx, set.Name)
	if err != nil {
		return nil, false, err
	}
	if *set = *latest; set.Status.ObservedGeneration < set.Generation {
		return []string{"waiting for the operator"}, false, nil
	}
	for _, is := range set.Status.Conditions {
		if (is.Type == v1alpha1.ConditionStalled || is.Type == v1alpha1.ConditionReconciling) && is.Status == metav1.ConditionTrue {
			lines = append(lines, is.Type+": "+is.Message)
		}
	}
	shards, err := p.shardsOf(ctx, set)
	all = len(shards) > 0
	for _, c := range shards {
		switch result, err := done(&c); {
		case err != nil:
			return nil, false, err
		case result == "" || c.Status.ObservedGeneration < c.Generation:
			lines, all = append(lines, steps(&c)...), false
		default:
			lines = append(lines, c.Name+": "+result)
		}
	}
	return lines, all, err
}
