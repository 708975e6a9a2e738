package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/disk/aof"
)

// usualSpread is how far apart the ends of sound archives can be: by default, an idle one is extended once a minute.
const usualSpread = 2 * time.Minute

var errOneShardsTarget = errors.New("--before-flush and --history apply to one shard only: give a set --until or --backup. search --command FLUSHALL finds the time of a flush")

// Part is the data of one archive at a target.
type Part struct {
	Shard string    // empty unless a set is read
	Slots slots.Set // whose keys count

	plan   plan
	ledger slots.Ledger
}

// Fetch writes the data as an AOF into dir, which has to exist and is emptied first.
func (p Part) Fetch(ctx context.Context, dir string) (*aof.Stored, control.Result, error) {
	return p.plan.restore(ctx, dir)
}

// Parts returns what has the keys of a target: one archive, or the shards of l.Set that had slots then.
func (l Location) Parts(ctx context.Context, target Target) ([]Part, error) {
	if l.Set != "" {
		p, err := l.planSet(ctx, target)
		if err == nil {
			p.parts[0].plan.warnings = append(p.parts[0].plan.warnings, p.warnings...)
		}
		return p.parts, err
	}
	p, err := l.plan(ctx, target)
	if err != nil {
		return nil, err
	}
	ledger, err := p.ledger(ctx)
	if n := served(ledger).Len(); n < slots.Count {
		p.warn("archive %s had %d of %d slots at that time: name the set %s for the keys of all shards", p.Name, n, slots.Count, p.provenance.Set.Name)
	}
	return []Part{{Slots: served(ledger), plan: p}}, err
}

// Plan says how to restore l.Set. It fails unless every slot has its data.
func (l Location) Plan(ctx context.Context, target Target) (control.Result, error) {
	p, err := l.planSet(ctx, target)
	if err != nil {
		return control.Result{}, err
	}
	if p.beforeAdoption {
		return control.Result{}, refuse(control.TargetUnreachable, "at this target %s was a cluster, which the set %s had not adopted yet: "+
			"restore %[1]s as a LockstepCluster, or bring its keys into the running set with restore-keys", p.parts[0].Shard, p.Name)
	}
	result := control.Result{Outcome: control.Planned, Archive: p.ID, Warnings: p.warnings, Plan: &control.Plan{Set: p.Set, Backup: p.target.Backup}}
	if p.target.Until != nil {
		result.Plan.Until = p.target.Until.UTC()
	}
	oldest, newest := slices.MinFunc(p.parts, byTime), slices.MaxFunc(p.parts, byTime)
	result.Time = archive.Time(oldest.plan.end.Time)
	if spread := archive.Time(newest.plan.end.Time).Sub(result.Time); spread > usualSpread {
		result.Warnings = append(result.Warnings, fmt.Sprintf("the state of %s is %v older than that of %s; for one time, restore until %s",
			oldest.Shard, spread.Round(time.Second), newest.Shard, archive.FormatTime(oldest.plan.end.Time)))
	}
	var shares []string
	for _, part := range p.parts {
		result.Plan.Add(part.Shard)
		shares = append(shares, fmt.Sprintf("%s has %d", part.Shard, part.Slots.Len()))
		result.Warnings = append(result.Warnings, about(part.Shard, part.plan.warnings)...)
	}
	result.Message = fmt.Sprintf("set %s (%s) has all slots as of %s: %s", p.Name, p.ID, archive.FormatTime(oldest.plan.end.Time), strings.Join(shares, ", "))
	return result, nil
}

func byTime(a, b Part) int { return cmp.Compare(a.plan.end.Time, b.plan.end.Time) }

func about(shard string, texts []string) (named []string) {
	for _, text := range texts {
		named = append(named, shard+": "+text)
	}
	return named
}

// setPlan is what the shards of a set have at a target.
type setPlan struct {
	*shardSet
	target Target
	parts  []Part
	absent []string // why other shards have no part: they were not there yet, were retired, or have a gap
	// beforeAdoption: the only part is a cluster that had all keys, and no ledger yet.
	beforeAdoption bool
}

func (l Location) planSet(ctx context.Context, target Target) (setPlan, error) {
	if target.BeforeFlush || target.History != "" {
		return setPlan{}, errOneShardsTarget
	}
	sets, passedOver, err := l.candidateSets(ctx)
	if err != nil {
		return setPlan{}, err
	}
	set, err := l.chooseSet(sets, func(s *shardSet) bool {
		if target.Backup == "" {
			return s.covers(target.Until)
		}
		p, err := s.gather(ctx, target)
		return err != nil || len(p.parts) > 0 // a set that cannot be read must not be passed over
	})
	if err != nil {
		return setPlan{}, err
	}
	set.warnings = passedOver
	p, err := set.plan(ctx, target)
	if others := filter(sets, func(s *shardSet) bool { return s != set }); err != nil && len(others) > 0 {
		err = fmt.Errorf("%w. Other sets of this name: %s", err, enumerateSets(others))
	}
	return p, err
}

func (s *shardSet) plan(ctx context.Context, target Target) (setPlan, error) {
	p, err := s.gather(ctx, target)
	if err != nil {
		return p, err
	}
	missing := divide(p.parts)
	whole := slices.IndexFunc(p.parts, func(part Part) bool { return part.plan.reader == s.adopted() && part.ledger.Position() == 0 })
	switch {
	case whole >= 0 && missing.Len() == slots.Count:
		p.parts, p.beforeAdoption = p.parts[whole:whole+1], true
		p.parts[0].Slots = slots.All()
		return p, nil
	case len(missing) == 0:
		p.parts = filter(p.parts, func(part Part) bool { return len(part.Slots) > 0 })
		return p, nil
	case target.Backup != "" && len(p.parts) > 0:
		// Slots have moved from a shard whose base is later to one whose base is earlier. The logs lead to one time.
		return s.plan(ctx, Target{Until: new(archive.Time(slices.MaxFunc(p.parts, byTime).plan.end.Time))})
	}
	why := cmp.Or(strings.Join(p.absent, "; "), "they were not assigned yet, or the archive of their shard is not in this location")
	return p, refuse(control.TargetUnreachable, "%d slots of set %s have no data at this target (%.80s): %s", missing.Len(), s.Name, missing, why)
}

func (s *shardSet) gather(ctx context.Context, target Target) (setPlan, error) {
	p := setPlan{shardSet: s, target: target}
	read := func(ctx context.Context, i int) (Part, error) { return s.shards[i].part(ctx, target) }
	for part, err := range archive.Prefetch(ctx, len(s.shards), foldersAtOnce, func(int) int64 { return 1 }, read) {
		switch {
		case err == nil:
			p.parts = append(p.parts, part)
		case OutcomeOf(err) == control.TargetUnreachable || archive.IsDamage(err):
			p.absent = append(p.absent, fmt.Sprintf("%s: %v", part.Shard, err))
		default:
			return p, fmt.Errorf("%s: %w", part.Shard, err)
		}
	}
	return p, nil
}

func (h shard) part(ctx context.Context, target Target) (part Part, err error) {
	part.Shard, target.Backup = h.name, control.ShardBackup(target.Backup, h.name)
	if part.plan, err = h.planAmong(ctx, h.archives, target); err == nil {
		part.ledger, err = part.plan.ledger(ctx)
	}
	return part, err
}

// divide gives each part its slots, and returns those whose data no part is known to have. A source's copy counts
// only if the target has a part too: otherwise that may have served the slots for hours.
func divide(parts []Part) (missing slots.Set) {
	ledgers := make([]slots.Ledger, len(parts))
	for i, part := range parts {
		ledgers[i] = part.ledger
	}
	for i, ledger := range ledgers {
		ledgers[i] = shardset.Amended(ledger, ledgers)
	}
	owned, missing := slots.Resolve(ledgers)
	for i, ledger := range ledgers {
		parts[i].Slots = owned[i]
		last := ledger.Last
		if (last.Step == slots.Leaving || last.Step == slots.Gave) && !slices.ContainsFunc(parts, func(p Part) bool { return p.Shard == last.Peer }) {
			missing = missing.Union(owned[i].Intersect(last.Slots))
		}
	}
	return missing
}
