package plugin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/internal/human"
)

func (p *plugin) backupCommand() *cobra.Command {
	var name, path string
	var l login
	var fieldTTLs string
	cmd := p.action(p.verb("backup NAME", "Take a named backup in the archive, or download an RDB file", p.onEither(func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		if path != "" {
			return p.download(ctx, c, l, path, fieldTTLs)
		}
		return p.backup(ctx, c, cmp.Or(name, nameOfNow(c.Name)))
	}, func(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
		if path != "" {
			return needsAShard(ctx, set, nil)
		}
		return p.backupSet(ctx, set, cmp.Or(name, nameOfNow(set.Name)))
	}), "backup demo --name before-upgrade", "backup demo --to-file dump.rdb"))
	cmd.Flags().StringVar(&name, "name", "", "name of the LockstepBackup; by default NAME-TIME")
	cmd.Flags().StringVar(&path, "to-file", "", "download a snapshot from a replica instead; needs no spec.backup")
	cmd.Flags().StringVar(&fieldTTLs, "field-ttls", "redis",
		"with --to-file, who is to read the TTLs of hash fields: redis (from 7.4), valkey (from 9.0), or none")
	l.addFlags(cmd)
	for _, other := range []string{"name", "output", "wait"} {
		cmd.MarkFlagsMutuallyExclusive("to-file", other)
	}
	return cmd
}

func (p *plugin) backup(ctx context.Context, c *v1alpha1.LockstepCluster, name string) error {
	if c.Spec.Backup == nil {
		return fmt.Errorf("%s has no archive: set spec.backup.destination, or use --to-file", c.Name)
	}
	if c.SlotFloor() != 0 {
		return fmt.Errorf("%s is one shard, which cannot be restored alone: back up its set %s", c.Name, c.ShardSet())
	}
	b, err := p.requestBackup(ctx, c.Name, name)
	if err != nil {
		return err
	}
	if p.wait {
		if err := p.awaitBackup(ctx, b); err != nil {
			return err
		}
		p.say("Done: %s keys, %s. To restore it: kubectl lockstep restore NEW --from %s --backup %s", number(b.Status.Keys),
			human.Bytes(b.Status.Bytes), c.Name, name)
	}
	return p.printer().PrintObj(b, p.Out)
}

func (p *plugin) requestBackup(ctx context.Context, cluster, name string) (*v1alpha1.LockstepBackup, error) {
	b := &v1alpha1.LockstepBackup{ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace, Name: name}, Spec: v1alpha1.LockstepBackupSpec{ClusterName: cluster}}
	if err := p.client.Create(ctx, b); err != nil {
		return nil, fmt.Errorf("ask for the backup: %w", err)
	}
	p.say("Created LockstepBackup %s.", name)
	return b, nil
}

// awaitBackup leaves the completed backup in b.
func (p *plugin) awaitBackup(ctx context.Context, b *v1alpha1.LockstepBackup) error {
	key := p.key(b.Name)
	return p.poll(ctx, func() ([]string, bool, error) {
		*b = v1alpha1.LockstepBackup{}
		err := p.client.Get(ctx, key, b)
		line := strings.TrimSpace(fmt.Sprint(cmp.Or(b.Status.Phase, v1alpha1.BackupPending), "  ", b.Status.Message))
		return []string{line}, b.Status.Phase == v1alpha1.BackupCompleted, err
	})
}

func (p *plugin) download(ctx context.Context, c *v1alpha1.LockstepCluster, l login, path, fieldTTLs string) error {
	format, known := console.FieldTTLFormats[fieldTTLs]
	if !known {
		return fmt.Errorf("--field-ttls is %q: want redis, valkey or none", fieldTTLs)
	}
	if l.instance == "" && c.Spec.Instances > 1 {
		replica, err := bestReplica(c)
		if err != nil {
			return cmp.Or(awake(c), fmt.Errorf("%w; or name the primary with --instance", err))
		}
		if err := p.awaitWrites(ctx, c, l, replica.Name); err != nil {
			return fmt.Errorf("%w; with --instance, the download has whatever that instance has now", cmp.Or(context.Cause(ctx), err))
		}
		l.instance = replica.Name
	}
	meter := p.meter()
	err := createFile(path, func(file io.Writer) error {
		p.say("Downloading a snapshot from %s.", cmp.Or(l.instance, c.Status.Primary))
		return p.withConsole(ctx, c, l, func(server *console.Console) error {
			return server.Snapshot(io.MultiWriter(file, meter), format...)
		})
	})
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	p.say("Done: %s, %s.", path, human.Bytes(meter.bytes))
	return nil
}

// awaitWrites returns when a replica has all that the primary has now. The file may be the user's only way back.
func (p *plugin) awaitWrites(ctx context.Context, c *v1alpha1.LockstepCluster, l login, replica string) error {
	var goal int64
	err := p.withConsole(ctx, c, l, func(primary *console.Console) (err error) {
		goal, err = primary.Offset()
		return err
	})
	if err != nil {
		return fmt.Errorf("ask the primary for its offset: %w", err)
	}
	l.instance = replica
	return p.withConsole(ctx, c, l, func(server *console.Console) error {
		return p.poll(ctx, func() (lines []string, done bool, _ error) {
			offset, err := server.Offset()
			if offset < goal {
				lines = []string{replica + " is catching up with the primary"}
			}
			return lines, offset >= goal, err
		})
	})
}
