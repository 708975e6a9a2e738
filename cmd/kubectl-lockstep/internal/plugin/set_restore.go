package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// restoreEither makes a set if --from names one, or if --shards or the manifest asks for one.
func (p *plugin) restoreEither(ctx context.Context, name string, o restoreOptions) error {
	var source *v1alpha1.LockstepShardSet
	fromURL := strings.Contains(o.from, "://")
	if !fromURL && strings.Contains(o.from, "/") {
		return errors.New("--from names a cluster of this namespace, or a URL. For a cluster of another namespace, give the URL of its " +
			"archive with --source-name, --archive and --credentials-secret: see docs/backup-recovery.md")
	}
	if o.from != "" && !fromURL {
		source = p.setNamed(ctx, o.from)
	}
	wantSet := source != nil || o.shards != 0
	var err error
	if o.manifest, err = readManifest(o.manifestPath, wantSet); err != nil {
		return err
	}
	switch {
	case !wantSet && o.manifest.set == nil:
		return p.restore(ctx, name, o)
	case source == nil && !fromURL:
		return errors.New("a set is restored from a set, or from the URL that was its destination. Restore other data as a cluster, which a set can adopt")
	case o.target.BeforeFlush || o.archive.History != "":
		return errOneShardsTarget
	}
	set, err := o.shardSet(source)
	if err != nil {
		return err
	}
	set.Namespace, set.Name = p.namespace, name
	if o.dryRun {
		p.output = cmp.Or(p.output, "yaml")
		return p.printer().PrintObj(set, p.Out)
	}
	if err := p.createSet(ctx, set, source, o.manifest.set != nil); err != nil {
		return err
	}
	if !p.wait {
		return p.requested(set)
	}
	if err := p.poll(ctx, func() ([]string, bool, error) { return p.setRestored(ctx, set) }); err != nil {
		return err
	}
	c := desired.AsCluster(set)
	p.say("Done: %s.\n%sConnect a cluster client to %s:%d with the password in Secret %s.", set.Status.Recovery.Message,
		unprotected(set.Spec.Template, "lss", set), desired.WriterHost(c), desired.ClientPort, appPassword(c).Name)
	return p.printer().PrintObj(set, p.Out)
}

// shardSet is cluster for a set.
func (o restoreOptions) shardSet(source *v1alpha1.LockstepShardSet) (*v1alpha1.LockstepShardSet, error) {
	set := cmp.Or(o.manifest.set, &v1alpha1.LockstepShardSet{})
	if o.manifest.set == nil && source != nil {
		set.Spec = *source.Spec.DeepCopy()
		set.Spec.Announce, set.Spec.Paused = "", false
		set.Spec.Template.Services, set.Spec.Template.Hibernated, set.Spec.Template.Paused = v1alpha1.ServicesSpec{}, false, false
		set.Spec.Template.CarryOverPlaintext()
	}
	r, err := o.recovery(nil, set.Spec.Template)
	if err != nil {
		return nil, err
	}
	if a := r.Archive; source != nil {
		b := source.Spec.Template.Backup
		if b == nil {
			return nil, fmt.Errorf("%s has no spec.template.backup, and so no archives", source.Name)
		}
		a.Source, a.StoreAccess = b.Destination, o.over(b.CarriedAccess())
		a.ClusterName, a.ID = source.Name, cmp.Or(a.ID, setAt(source, r.Until))
	}
	set.Spec.Adopt, set.Spec.Shards, set.Spec.Template.Bootstrap = "", cmp.Or(o.shards, set.Spec.Shards), &v1alpha1.BootstrapSpec{Recovery: r}
	return set, nil
}

// createSet also corrects an earlier restore that has found no plan.
func (p *plugin) createSet(ctx context.Context, set, source *v1alpha1.LockstepShardSet, wholeSpec bool) error {
	earlier, err := claimName[*v1alpha1.LockstepShardSet](ctx, p, set.Name)
	if err != nil {
		return err
	}
	if r := set.Spec.Template.Bootstrap.Recovery; source != nil && r.Backup == "" {
		if err := p.awaitArchives(ctx, source, r.Until); err != nil {
			return err
		}
	}
	if spec := set.Spec; earlier != nil {
		p.say("Continuing the restore of %s.", set.Name)
		if earlier.DeepCopyInto(set); wholeSpec {
			set.Spec = spec
		}
		set.Spec.Shards, set.Spec.Template.Bootstrap = spec.Shards, spec.Template.Bootstrap
		return p.client.Patch(ctx, set, client.MergeFromWithOptions(earlier, client.MergeFromWithOptimisticLock{})) // unless it has a plan by now
	}
	if err := p.client.Create(ctx, set); err != nil {
		return fmt.Errorf("create shard set: %w", err)
	}
	p.say("Created LockstepShardSet %s.", set.Name)
	return nil
}

// setRestored is done when every slot is served. Slots may then still move to another number of shards.
func (p *plugin) setRestored(ctx context.Context, set *v1alpha1.LockstepShardSet) (lines []string, done bool, err error) {
	lines, _, err = p.setSteps(ctx, set, func(c *v1alpha1.LockstepCluster) (string, error) {
		if r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRecovered); r != nil && r.Status == metav1.ConditionFalse {
			return "", fmt.Errorf("%s: %s: %s\nThe operator tries again. For another target, restore under another name", c.Name, r.Reason, r.Message)
		}
		if r := c.Status.Recovery; r != nil {
			return strings.Join(append([]string{r.Message}, r.Warnings...), "\nWarning: "), nil
		}
		return "", nil
	})
	if err != nil || set.Status.ObservedGeneration < set.Generation {
		return lines, false, err
	}
	if set.Status.Recovery != nil && meta.IsStatusConditionTrue(set.Status.Conditions, v1alpha1.ConditionSlotsServed) {
		return lines, true, nil
	}
	c := meta.FindStatusCondition(set.Status.Conditions, v1alpha1.ConditionStalled)
	if c == nil || c.Reason == v1alpha1.ReasonShardStalled {
		return lines, false, nil
	}
	if c.Status == metav1.ConditionTrue || c.Reason == v1alpha1.ReasonRestoreFailing { // a person need not wait for the retries
		err = fmt.Errorf("%s\nCorrect that and run the command again, or give up: kubectl delete lss -n %s %s", c.Message, set.Namespace, set.Name)
	}
	return lines, false, err
}
