package restore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Target is the state to restore. At most one of the first three fields is set; none means the latest state.
type Target struct {
	Until       *time.Time // without the writes made at or after it
	BeforeFlush bool       // the newest flush
	Backup      string     // the newest base of this name

	History string            // see control.FlagHistory; may be empty
	InPlace bool              // see control.FlagInPlace
	AheadOf *control.Position // see control.FlagAheadOf; may be nil
}

func (t Target) latest() bool { return t.Until == nil && !t.BeforeFlush && t.Backup == "" }

// plan is a base and the log that lead to a target.
type plan struct {
	*reader
	span    archive.Range // has the other bases that lead there
	base    archive.Base
	slices  []archive.Slice
	end     archive.Mark
	flush   *control.Flush
	keepsID bool
}

func (l Location) plan(ctx context.Context, target Target) (plan, error) {
	if target.AheadOf != nil {
		return l.planAheadOf(ctx, *target.AheadOf)
	}
	readers, err := l.readers(ctx)
	if target.InPlace && OutcomeOf(err) == control.TargetUnreachable {
		return l.planPredecessor(ctx)
	}
	if err != nil {
		return plan{}, err
	}
	return l.planAmong(ctx, readers, target)
}

func (l Location) planAmong(ctx context.Context, readers []*reader, target Target) (plan, error) {
	if target.Backup != "" {
		return l.planBackup(ctx, readers, target.Backup)
	}
	r, err := l.chooseAt(readers, target.Until)
	if err != nil {
		return plan{}, err
	}
	if target.InPlace {
		target.History = cmp.Or(target.History, control.NewestHistory)
	}
	p, err := r.plan(ctx, target)
	if target.BeforeFlush && archive.IsDamage(err) {
		err = r.withReadableFlush(ctx, err)
	}
	if target.Until != nil && OutcomeOf(err) == control.TargetUnreachable {
		err = l.elsewhere(ctx, err, r, target.Until.UnixMilli())
	}
	p.keepsID = target.InPlace
	return p, err
}

// planPredecessor serves a source that lost its data before its own archive had a base.
func (l Location) planPredecessor(ctx context.Context) (plan, error) {
	own := l.Archive
	l.Archive = ""
	readers, err := l.readers(ctx)
	if err != nil {
		return plan{}, err
	}
	r, err := l.choose(readers)
	if err != nil {
		return plan{}, err
	}
	r.warn("archive %s has no backup yet, so the earlier archive %s was restored", own, r.Name)
	return r.plan(ctx, Target{})
}

func (r *reader) plan(ctx context.Context, target Target) (_ plan, err error) {
	var h archive.History
	switch {
	case target.History != "":
		h, err = r.named(target.History)
	case target.Until != nil:
		return r.planUntil(ctx, target.Until.UnixMilli())
	default:
		if err = r.checkCurrent(); err == nil {
			h, err = r.latest(ctx)
		}
	}
	switch {
	case err != nil:
		return plan{}, err
	case target.Until != nil:
		return r.planUntilIn(ctx, h, target.Until.UnixMilli())
	case h.ID == r.newest().ID:
		if err := r.checkCurrent(); err != nil {
			r.warn("%v", err)
		}
		r.mentionOthers()
	}
	if target.BeforeFlush {
		return r.planBeforeFlush(ctx, h)
	}
	return r.planEnd(ctx, h)
}

// checkCurrent fails if the archive has newer writes than it can restore.
func (r *reader) checkCurrent() error {
	span := r.newest().Last()
	if _, current := r.catalog.Current(); current {
		return nil
	}
	return cmp.Or(r.Missing(span), refuse(control.TargetUnreachable,
		"the newest writes lie behind a gap and have no base; the latest time that can be restored is %s", archive.FormatTime(span.Until())))
}

func (r *reader) planEnd(ctx context.Context, h archive.History) (plan, error) {
	span := h.Last()
	if err := r.Missing(span); err != nil {
		return plan{}, err
	}
	return r.planFrom(ctx, span, span.LastBase(), archive.Mark{Offset: span.End()})
}

// planFrom lists the log from a base to end. Without a time, end gets that of the log.
func (r *reader) planFrom(ctx context.Context, span archive.Range, base archive.Base, end archive.Mark) (plan, error) {
	exact, err := r.Expand(ctx, span, base, archive.Mark{Offset: end.Offset})
	if err != nil {
		return plan{}, err
	}
	end.Time = cmp.Or(end.Time, exact.Until())
	return r.planWithin(span, exact, end), nil
}

// planWithin cuts exact, an expanded part of span, at end.
func (r *reader) planWithin(span, exact archive.Range, end archive.Mark) plan {
	base := exact.Bases[0]
	p := plan{reader: r, span: span, base: base, end: archive.Mark{Offset: max(end.Offset, base.Offset), Time: end.Time}}
	for _, s := range exact.Log {
		if s.To = min(s.To, end.Offset); s.From < s.To {
			p.slices = append(p.slices, s)
		}
	}
	return p
}

func (l Location) planBackup(ctx context.Context, readers []*reader, name string) (plan, error) {
	newest := map[*reader]archive.Base{}
	var others []string
	var damage error
	for _, r := range readers {
		named := filter(r.catalog.Bases, func(b archive.Base) bool { return b.Named })
		manifests, unread, err := r.ReadManifests(ctx, named)
		if err != nil {
			return plan{}, err
		}
		for _, damage = range unread {
			r.warn("the name of one backup is not known: %v", damage)
		}
		for _, b := range named {
			if others = append(others, manifests[b].Name); manifests[b].Name == name {
				newest[r] = b
			}
		}
	}
	if len(newest) == 0 {
		return plan{}, cmp.Or(damage, refuse(control.TargetUnreachable, "there is no backup %q; the named backups are %q", name, others))
	}
	r, err := l.choose(filter(readers, func(r *reader) bool { return newest[r].Named }))
	if err != nil {
		return plan{}, err
	}
	return r.planBase(newest[r]), nil
}

func (r *reader) planBase(b archive.Base) plan {
	p := plan{reader: r, base: b, end: archive.Mark{Offset: b.Offset, Time: b.Time}}
	for _, h := range r.histories {
		for _, span := range h.Ranges {
			if slices.Contains(span.Bases, b) {
				p.span = span
			}
		}
	}
	return p
}

// position is where the plan ends in the archived stream.
func (p plan) position() control.Position {
	t := p.base.Timeline
	if len(p.slices) > 0 {
		t = p.slices[len(p.slices)-1].Segment.Timeline
	}
	return control.Position{ID: t.ID, Offset: p.end.Offset}
}

func (p plan) result(outcome control.Outcome, message string) control.Result {
	return control.Result{
		Outcome: outcome, Message: message, Archive: p.Name, Namespace: p.provenance.Namespace,
		Time: archive.Time(p.end.Time), Position: p.position(), BaseKeys: p.manifests[p.base].Keys, Flush: p.flush, Warnings: p.warnings,
	}
}
