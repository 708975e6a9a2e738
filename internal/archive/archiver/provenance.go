package archiver

import (
	"cmp"
	"context"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// trace finds out where the history with this ID comes from. It asks all sources,
// because a replica knows only the failovers that it has seen.
func (a *Archiver) trace(ctx context.Context, assignment control.Assignment, id string) archive.Provenance {
	p := archive.Provenance{Namespace: a.Namespace, Accepted: assignment.AcceptHistory, Set: assignment.Set}
	for _, source := range assignment.Sources {
		l, err := a.dial(ctx, source)
		if err != nil {
			continue // less is recorded, so a restore asks more
		}
		if l.Info != nil {
			if _, related := l.Info.Shared(id, 0); related {
				p.Traced = p.Traced || l.Info.Primary
				for _, ancestor := range l.Info.Ancestors {
					p.Ancestors = append(p.Ancestors, ancestor.ID)
				}
			}
		}
		// Only a managed server has an epoch, and the operator archives all shards of its set.
		if l.Info == nil || (l.Info.Epoch == 0 && assignment.Set.Name == "") {
			p.Shard = p.Shard || l.IsShard()
		}
		l.Close()
	}
	slices.Sort(p.Ancestors)
	p.Ancestors = slices.Compact(p.Ancestors)
	a.locked(func() {
		if a.origin == nil {
			a.origin = append([]string{id}, p.Ancestors...)
		}
		p.Origin = a.origin
	})
	a.warnOfShard(p)
	return p
}

func (a *Archiver) warnOfShard(p archive.Provenance) {
	var warning string
	if p.Shard {
		warning = "the source is one shard of a Redis Cluster or of a fixed map, so the archive lacks the keys of the others: run an archiver with its own --archive for each shard"
	}
	a.warn(warnShard, warning)
}

// lookForParent warns if a new archive began beside earlier ones of its namespace, with the data of none.
func (a *Archiver) lookForParent(ctx context.Context, began int64) error {
	names, err := a.Archive.Bucket.Folders(ctx, "")
	if err != nil {
		return err
	}
	var own archive.Provenance
	a.locked(func() { own.Origin = a.origin })
	var warning string
	for _, name := range names {
		neighbour := archive.Archive{Bucket: a.Archive.Bucket, Name: name}
		c, err := neighbour.Outline(ctx)
		if err != nil {
			return err
		}
		if name == a.Archive.Name || len(c.Bases) == 0 || c.Bases[0].Time > began {
			continue
		}
		if own.DescendsFrom(name, c.Timelines) {
			return nil
		}
		if m, err := neighbour.ReadManifest(ctx, c.Bases[len(c.Bases)-1]); err == nil && cmp.Or(m.Namespace, a.Namespace) == a.Namespace {
			warning = "the source began without the data of the earlier archive " + name + ", which can still be restored"
		}
	}
	a.warn(warnOrphan, warning)
	return nil
}
