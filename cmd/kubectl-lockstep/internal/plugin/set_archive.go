package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/human"
)

var errOneShardsTarget = errors.New("--before-flush and --history apply to one shard only: give a set --until or --backup. " +
	"kubectl lockstep search NAME --command FLUSHALL finds the time of a flush")

// setNamed returns nil unless a name is that of a set. The caller then looks for the cluster, and reports any error.
func (p *plugin) setNamed(ctx context.Context, name string) (found *v1alpha1.LockstepShardSet) {
	_ = p.onEither(
		func(context.Context, *v1alpha1.LockstepCluster, []string) error { return nil },
		func(_ context.Context, set *v1alpha1.LockstepShardSet, _ []string) error { found = set; return nil },
	)(ctx, []string{name})
	return found
}

// holders are the shards that have slots, or a copy of some.
func holders(set *v1alpha1.LockstepShardSet) (names []string) {
	for _, s := range set.Status.Shards {
		if m := set.Status.Move; s.Slots != "" || m != nil && (m.From == s.Name || m.To == s.Name) {
			names = append(names, s.Name)
		}
	}
	return names
}

// setAt is archiveAt for a set.
func setAt(set *v1alpha1.LockstepShardSet, until string) string {
	if t, err := time.Parse(time.RFC3339Nano, until); err == nil && t.Before(set.CreationTimestamp.Time) {
		return ""
	}
	return string(set.UID)
}

func (p *plugin) backupSet(ctx context.Context, set *v1alpha1.LockstepShardSet, name string) error {
	switch {
	case set.Spec.Template.Backup == nil:
		return fmt.Errorf("%s has no archive: set spec.template.backup.destination", set.Name)
	case !meta.IsStatusConditionTrue(set.Status.Conditions, v1alpha1.ConditionBackupCurrent):
		return fmt.Errorf("the archives of %s are not current, so a backup would lack slots: see kubectl lockstep status %[1]s", set.Name)
	}
	list := &v1alpha1.LockstepBackupList{}
	for _, shard := range holders(set) {
		b, err := p.requestBackup(ctx, shard, control.ShardBackup(name, shard))
		if err != nil {
			return err
		}
		list.Items = append(list.Items, *b)
	}
	if p.wait {
		var bytes int64
		for i := range list.Items {
			if err := p.awaitBackup(ctx, &list.Items[i]); err != nil {
				return err
			}
			bytes += list.Items[i].Status.Bytes
		}
		p.say("Done: all shards, %s. To restore it: kubectl lockstep restore NEW --from %s --backup %s", human.Bytes(bytes), set.Name, name)
	}
	return p.printer().PrintObj(list, p.Out)
}

// awaitArchives is awaitArchive for each shard. A time has to be in the store itself, where that of an
// idle shard arrives up to a minute later.
func (p *plugin) awaitArchives(ctx context.Context, set *v1alpha1.LockstepShardSet, until string) error {
	goal, err := time.Parse(time.RFC3339Nano, until)
	timed := err == nil && goal.Before(time.Now())
	if !timed {
		goal = time.Now()
	}
	return p.awaitStatus(ctx, func(b *v1alpha1.BackupStatus) bool {
		if timed {
			return slices.ContainsFunc(b.Ranges, func(r v1alpha1.TimeRange) bool { return !r.To.Time.Before(goal) })
		}
		return b.CurrentAsOf != nil && b.CurrentAsOf.After(goal)
	}, holders(set)...)
}

// querySet answers a query from the archives of all shards that a set has had. Its pods are like those of a shard.
func (p *plugin) querySet(ctx context.Context, set *v1alpha1.LockstepShardSet, command string, q *query) (err error) {
	shards, writes := holders(set), command == control.CommandRestoreKeys
	switch err = q.fixTimes(); {
	case err != nil:
		return err
	case q.beforeFlush || q.history != "":
		return errOneShardsTarget
	case writes && (set.Status.Move != nil || len(shards) == 0):
		return fmt.Errorf("slots of %s are moving, or not assigned yet: wait until the set is ready, or set spec.paused", set.Name)
	case len(shards) == 0: // its restore may have failed
		q.set = cmp.Or(q.set, set.Name)
		return p.query(ctx, set.Name, command, q)
	}
	if command != control.CommandList && q.from == "" && q.archive == "" && q.set == "" {
		if q.archive = setAt(set, q.until); q.backup == "" {
			err = p.awaitArchives(ctx, set, q.until)
		}
	}
	if q.set = cmp.Or(q.set, set.Name); err != nil {
		return err
	}
	if !writes {
		return p.query(ctx, shards[0], command, q)
	}
	for _, shard := range shards {
		p.say("Into %s:", shard)
		if err := p.query(ctx, shard, command, q); err != nil {
			return err
		}
	}
	now, err := p.getSet(ctx, set.Name)
	if err == nil && now.Status.LastMove != set.Status.LastMove {
		return errors.New("slots have moved meanwhile, so their keys may have been left out: run the command again")
	}
	return err
}

// argsFor are args for a pod of c.
func (q *query) argsFor(c *v1alpha1.LockstepCluster) []string {
	if q.set == "" {
		return q.args()
	}
	return append(desired.SetArgs(c.Spec.Backup.Destination, q.set), q.args()...)
}
