package sim

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/upstream"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// archiver keeps an archive in memory. Where it resumes, and what a restore reads, is decided by the product.
type archiver struct {
	world     *world
	down      bool // the store does not answer
	catalog   archive.Catalog
	bases     map[archive.Base][]int
	segments  map[string][]byte // by their keys
	ancestors []string          // of its source, as the manifest of a base has them
	writesEnd int64             // behind this offset, the stream that was uploaded last has only heartbeats
	latest    []int             // the source's data at the last upload: what a restore has to give
}

// upload archives what an instance has got since the last time.
func (a *archiver) upload() {
	w := a.world
	s := w.servers[w.rng.IntN(len(w.servers))]
	if !s.linked() {
		s = w.routedTo()
	}
	if a.down || !s.linked() && !s.canWrite() || s.loading || int64(s.machine.RoleEpoch()) != w.api.cluster.Status.Epoch {
		return
	}
	if w.api.cluster.AwaitsFirstSlots() {
		return // the backup controller starts no archiver yet
	}
	own := s.node.AsCopy(false)
	info := &upstream.Info{ID: own.ID, Offset: own.Offset, Ancestors: own.Ancestors, Epoch: s.machine.RoleEpoch()}
	t := &archive.Timeline{Generation: int64(len(a.catalog.Timelines)), Epoch: info.Epoch, ID: info.ID, Start: info.Offset}
	writesEnd := info.Offset
	if head := a.catalog.Head(); head != nil {
		from, err := archive.ResumePoint(info, head, a.catalog.End().Offset)
		if err != nil {
			return
		}
		if s.node.History().Decide(from.ID, from.Offset+1, s.node.Window()).Partial() {
			if t.Start, t.Parent = from.Offset, head.ID; t.ID == head.ID {
				t = head
			}
			segment := archive.Segment{Timeline: t, From: from.Offset, To: info.Offset, Time: w.now.Milliseconds()}
			a.segments[segment.Key()], _ = s.node.Log().Copy(from.Offset+1, info.Offset) // it fails only for no bytes
			a.catalog.AddSegment(segment)
			if len(writesIn(a.segments[segment.Key()])) == 0 {
				writesEnd = min(a.writesEnd, from.Offset)
			}
		}
	}
	a.writesEnd = writesEnd
	a.latest, a.ancestors = slices.Clone(s.writes), nil
	for _, ancestor := range own.Ancestors {
		a.ancestors = append(a.ancestors, ancestor.ID)
	}
	if _, whole := a.catalog.Current(); !whole || a.catalog.Head() != t || w.chance(5) {
		base := archive.Base{Timeline: t, Offset: info.Offset, Time: w.now.Milliseconds()}
		a.bases[base] = a.latest
		a.catalog.AddBase(base)
	}
}

// end is what an operator knows of the archive, which may be nil. While the store is down, its archiver holds writes.
func (a *archiver) end(now time.Time) control.End {
	if a == nil {
		return control.End{}
	}
	end := control.End{Pending: a.down, AskedAt: now}
	if head := a.catalog.Head(); head != nil {
		end.Position = control.Position{ID: head.ID, Offset: a.catalog.End().Offset}
		end.IdleBytes = max(0, end.Position.Offset-a.writesEnd)
	}
	return end
}

// isAheadOf is control.FlagAheadOf.
func (a *archiver) isAheadOf(history string, offset int64) bool {
	if a.catalog.Head().ID == history {
		return a.writesEnd > offset
	}
	return slices.ContainsFunc(a.catalog.Timelines, func(t *archive.Timeline) bool { return t.ID == history }) ||
		slices.Contains(a.ancestors, history)
}

// restore is the init container of a pod that heals its cluster.
func (a *archiver) restore(s *server) *control.Result {
	r, whole := a.catalog.Current()
	c := a.world.api.cluster
	displaces := s.seed.ID == desired.HealingSeed(c, s.name) && c.Status.Recovery.SetsAside
	stale := c.Status.Recovery
	compares := stale != nil && stale.StaleHistory != ""
	notAhead := compares && (!whole || !a.isAheadOf(stale.StaleHistory, *stale.StaleOffset))
	switch {
	case len(s.held()) > 0 && !displaces:
		return &control.Result{Outcome: control.Kept}
	case a.down:
		return &control.Result{Outcome: control.StoreUnreachable}
	case !whole && !compares && c.AwaitsFirstSlots():
		return &control.Result{Outcome: control.Empty}
	case !whole && !compares:
		return &control.Result{Outcome: control.NoBackup}
	case notAhead && len(s.held()) == 0:
		return &control.Result{Outcome: control.Empty}
	case notAhead, !compares && len(s.held()) > 0 && r.End() <= *c.Status.Recovery.StaleOffset:
		return &control.Result{Outcome: control.Kept}
	}
	base := r.LastBase()
	writes := slices.Clone(a.bases[base])
	for _, part := range r.Log {
		if from, start := max(part.From, base.Offset), part.Segment.From; from < part.To {
			writes = append(writes, writesIn(a.segments[part.Segment.Key()][from-start:part.To-start])...)
		}
	}
	if same := commonPrefix(writes, a.latest); same < len(a.latest) {
		a.world.fail("G10: the archive restores %d of the %d writes that it was given", same, len(a.latest))
	}
	if held := s.held(); len(held) > 0 {
		a.world.note("a stale volume's data is set aside")
		if line := a.world.clients.line; commonPrefix(held, line) > commonPrefix(writes, line) {
			a.world.fail("G10: %s sets aside %d writes for an archive of %d", s.name, len(held), len(writes))
		}
	}
	a.world.say("%s restores %d writes", s.name, len(writes))
	s.disk.aof, s.disk.snapshot, s.disk.restored = servertest.ModelDisk{}, spell(a.catalog.Head().ID, r.End(), writes), true
	return &control.Result{Outcome: control.Restored, Position: control.Position{ID: a.catalog.Head().ID, Offset: r.End()}}
}
