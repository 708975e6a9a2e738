package plugin

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const adviseURL = "if it is gone, give --from the URL of its spec.backup.destination"

// flagAcceptPlaintext puts "plaintext: Accepted" into the spec that a verb writes.
const flagAcceptPlaintext = "accept-plaintext"

// restoreOptions are the flags of restore.
type restoreOptions struct {
	from, file, manifestPath string
	manifest                 manifest // read from there
	storeFlags
	archive         v1alpha1.ArchiveSource
	target          v1alpha1.RecoverySpec
	shards          int32
	dryRun          bool
	acceptPlaintext bool
}

func (p *plugin) restoreCommand() *cobra.Command {
	var o restoreOptions
	cmd := p.verb("restore NAME", "Create a cluster from an archive or an RDB file, or a shard set from its archives", func(ctx context.Context, args []string) error {
		return p.restoreEither(ctx, args[0], o)
	},
		"restore undone --from demo --before-flush",
		"restore earlier --from demo --until 2026-11-30T02:59:31Z",
		"restore demo --from 's3://backups/prod?region=eu-west-1' --credentials-secret s3 -f demo.yaml   # only the bucket is left",
		"restore big --from 's3://backups/prod?region=eu-west-1' --credentials-secret s3 --shards 4",
		"restore demo --from-file dump.rdb")
	f := cmd.Flags()
	f.StringVar(&o.from, "from", "", "a cluster or shard set with a backup, or the URL that was its destination")
	f.StringVar(&o.file, "from-file", "", "an RDB file on this machine")
	f.StringVar(&o.target.Until, "until", "", "leave out what was written at this time and later")
	f.StringVar(&o.target.Backup, "backup", "", "restore the backup of this name")
	f.BoolVar(&o.target.BeforeFlush, "before-flush", false, "go back to the write before the last FLUSHALL or FLUSHDB")
	f.StringVarP(&o.manifestPath, "filename", "f", "", "manifest of the new cluster; by default it is like the cluster of --from, or has the defaults")
	f.StringVar(&o.archive.ClusterName, "source-name", "", "with a URL: the cluster or set that wrote the archive; by default NAME")
	f.StringVar(&o.archive.ID, "archive", "", "the archive's ID, if several clusters have had that name, or it is of another namespace")
	f.StringVar(&o.archive.History, "history", "", "the history's ID, or newest, if the archive has several")
	f.Int32Var(&o.shards, "shards", 0, "restore a shard set, and scale it to this many shards")
	o.addFlags(cmd)
	f.BoolVar(&o.acceptPlaintext, flagAcceptPlaintext, false, "allow a store with an http:// endpoint outside Kubernetes")
	f.BoolVar(&o.dryRun, "dry-run", false, "only print the manifest")
	cmd.MarkFlagsOneRequired("from", "from-file")
	cmd.MarkFlagsMutuallyExclusive("from", "from-file")
	cmd.MarkFlagsMutuallyExclusive("until", "backup", "before-flush", "from-file")
	return p.action(cmd)
}

func (p *plugin) restore(ctx context.Context, name string, o restoreOptions) (err error) {
	var source *v1alpha1.LockstepCluster
	if o.file != "" {
		err = checkSnapshot(o.file)
	} else if !strings.Contains(o.from, "://") {
		if source, err = get(ctx, p.client, p.key(o.from)); apierrors.IsNotFound(err) {
			err = fmt.Errorf("%w; %s", err, adviseURL)
		}
	}
	if err != nil {
		return err
	}
	c, err := o.cluster(source)
	if err != nil {
		return err
	}
	c.Namespace, c.Name = p.namespace, name
	if o.dryRun {
		p.output = cmp.Or(p.output, "yaml")
		return p.printer().PrintObj(c, p.Out)
	}
	if err := p.create(ctx, c, source, o.manifest.cluster != nil); err != nil {
		return err
	}
	if o.file != "" {
		if err := p.upload(ctx, c, o.file); err != nil {
			return fmt.Errorf("%w\n%s", err, tryAgain(c))
		}
	}
	return p.await(ctx, c, p.restored(ctx))
}

// cluster is the one to create, without its name. source is nil unless --from names a cluster.
func (o restoreOptions) cluster(source *v1alpha1.LockstepCluster) (*v1alpha1.LockstepCluster, error) {
	c := cmp.Or(o.manifest.cluster, &v1alpha1.LockstepCluster{})
	if o.manifest.cluster == nil && source != nil {
		// Not its role, its state, or its services, whose node ports and DNS names are taken.
		c.Spec = *source.Spec.DeepCopy()
		c.Spec.Standby, c.Spec.FencedInstances, c.Spec.Hibernated, c.Spec.Paused = nil, nil, false, false
		c.Spec.Services = v1alpha1.ServicesSpec{}
		c.Spec.CarryOverPlaintext()
		if used := source.Status.Memory.UsedBytes; c.Spec.Autoscaling != nil && used > 0 {
			// The first pods and volumes then have the size to which the source has grown.
			c.Annotations = map[string]string{v1alpha1.AnnotationExpectedData: fmt.Sprintf("%dMi", used>>20+1)}
		}
	}
	if o.file != "" {
		c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Upload: &v1alpha1.UploadSpec{}}
		return c, nil
	}
	recovery, err := o.recovery(source, c.Spec)
	c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: recovery}
	return c, err
}

func (o restoreOptions) recovery(source *v1alpha1.LockstepCluster, spec v1alpha1.LockstepClusterSpec) (_ *v1alpha1.RecoverySpec, err error) {
	r, a := o.target, o.archive
	r.Archive, a.Source = &a, v1alpha1.StoreURL(o.from)
	a.StoreAccess = statedAccess(spec, a.Source)
	if r.Until, err = exactTime(r.Until); err != nil {
		return nil, err
	}
	if source != nil {
		b := source.Spec.Backup
		if b == nil {
			return nil, fmt.Errorf("%s has no spec.backup, and so no archive; spec.bootstrap.recovery.claimName recovers from a volume", source.Name)
		}
		if source.SlotFloor() != 0 && r.Until == "" && r.Backup == "" { // those may be from before an adoption
			return nil, fmt.Errorf("%s is one shard, which cannot be restored alone: give --from its set %s", source.Name, source.ShardSet())
		}
		a.Source, a.StoreAccess = b.Destination, b.CarriedAccess()
		a.ClusterName, a.ID = source.Name, cmp.Or(a.ID, archiveAt(source, r.Until))
	}
	a.StoreAccess = o.over(a.StoreAccess)
	if o.acceptPlaintext {
		a.Plaintext = v1alpha1.PlaintextAccepted
	}
	return &r, nil
}

// statedAccess is how a manifest reaches the store.
func statedAccess(spec v1alpha1.LockstepClusterSpec, source v1alpha1.StoreURL) v1alpha1.StoreAccess {
	if b := spec.Bootstrap; b != nil && b.Recovery != nil && b.Recovery.Archive != nil {
		return b.Recovery.Archive.StoreAccess
	}
	if b := spec.Backup; b != nil && b.Destination == source {
		return b.StoreAccess
	}
	return v1alpha1.StoreAccess{}
}

// create also corrects an earlier restore that has not succeeded: its bootstrap, or its whole spec.
// It never touches a cluster that has had data.
func (p *plugin) create(ctx context.Context, c, source *v1alpha1.LockstepCluster, wholeSpec bool) error {
	earlier, err := claimName[*v1alpha1.LockstepCluster](ctx, p, c.Name)
	if err != nil {
		return err
	}
	spec, bootstrap := c.Spec, c.Spec.Bootstrap
	if source != nil && bootstrap.Recovery.Backup == "" {
		if err := p.awaitArchive(ctx, source.Name, bootstrap.Recovery.Until); err != nil {
			return err
		}
	}
	if earlier != nil {
		p.say("Continuing the restore of %s.", c.Name)
		return p.edit(ctx, c, func() {
			if wholeSpec {
				c.Spec = spec
			}
			c.Spec.Bootstrap = bootstrap
		})
	}
	if err := p.client.Create(ctx, c); err != nil {
		return fmt.Errorf("create cluster: %w", err)
	}
	p.say("Created LockstepCluster %s.", c.Name)
	return nil
}
