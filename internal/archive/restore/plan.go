package restore

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
)

// Target is the state to restore. At most one field is set; none means the latest state.
type Target struct {
	Until       *time.Time // without the writes made at or after it
	BeforeFlush bool       // the newest flush
	Backup      string     // the newest base of this name
}

// plan is a base and the log that lead to a target.
type plan struct {
	reader
	base   archive.Base
	slices []archive.Slice
	end    archive.Mark
}

func (l Location) plan(ctx context.Context, target Target) (plan, error) {
	readers, err := l.readers(ctx)
	if err != nil {
		return plan{}, err
	}
	if target.Backup != "" {
		return planBackup(ctx, readers, target.Backup)
	}
	r, err := only(readers)
	switch {
	case err != nil:
		return plan{}, err
	case target.Until != nil:
		return r.planUntil(ctx, target.Until.UnixMilli())
	case target.BeforeFlush:
		return r.planBeforeFlush(ctx)
	}
	return r.planLatest()
}

// planTo starts from the newest base that is not behind end.
func (r reader) planTo(span archive.Range, end archive.Mark) plan {
	base := span.Bases[0]
	for _, b := range span.Bases {
		if b.Offset <= end.Offset {
			base = b
		}
	}
	return r.planFrom(base, span, end)
}

func (r reader) planFrom(base archive.Base, span archive.Range, end archive.Mark) plan {
	p := plan{reader: r, base: base, end: archive.Mark{Offset: max(end.Offset, base.Offset), Time: end.Time}}
	for _, s := range span.Log {
		if s.From, s.To = max(s.From, base.Offset), min(s.To, end.Offset); s.From < s.To {
			p.slices = append(p.slices, s)
		}
	}
	return p
}

func (r reader) planLatest() (plan, error) {
	span := r.last()
	if err := r.Missing(span); err != nil {
		return plan{}, err
	}
	if _, current := r.catalog.Current(); !current {
		return plan{}, refuse(control.TargetUnreachable, "the newest writes lie behind a gap and have no base; the latest time that can be restored is %s", archive.FormatTime(span.To()))
	}
	return r.planTo(span, archive.Mark{Offset: span.End(), Time: span.To()}), nil
}

func (r reader) planUntil(ctx context.Context, until int64) (plan, error) {
	for _, span := range slices.Backward(r.ranges) {
		if until >= span.From() && until <= span.To() {
			offset, err := r.offsetAt(ctx, span, until)
			return r.planTo(span, archive.Mark{Offset: offset, Time: until}), err
		}
	}
	var nearest []string
	cause := ""
	for _, span := range r.ranges {
		if span.From() > until {
			nearest = append(nearest, archive.FormatTime(span.From()))
			break
		}
		nearest, cause = []string{archive.FormatTime(span.To())}, ""
		if err := r.Missing(span); err != nil {
			cause = "; " + err.Error()
		}
	}
	return plan{}, refuse(control.TargetUnreachable, "archive %s does not cover %s; the nearest that can be restored: %s%s",
		r.Name, archive.FormatTime(until), strings.Join(nearest, " and "), cause)
}

// offsetAt finds the cut for a time within a range.
func (r reader) offsetAt(ctx context.Context, span archive.Range, until int64) (int64, error) {
	cut, offset := streamclock.Cut{Until: until}, span.End()
	var from int64 // a wrong clock before the last suitable base must not end the search
	for _, b := range span.Bases {
		if b.Time <= until {
			from = b.Offset
		}
	}
	for _, s := range span.Log {
		if s.To <= from || s.Segment.Time < streamclock.TickStart(until) {
			continue
		}
		index, _, err := r.ReadSlice(ctx, s)
		if err != nil {
			return 0, err
		}
		for _, m := range index.Marks {
			here, final := cut.See(m.Time)
			if here {
				offset = m.Offset
			}
			if final {
				return offset, nil
			}
		}
	}
	return offset, nil
}

// planBeforeFlush does not look across a gap, which may hide the flush that is meant.
func (r reader) planBeforeFlush(ctx context.Context) (plan, error) {
	if _, err := r.planLatest(); err != nil {
		return plan{}, err
	}
	for i, span := range slices.Backward(r.ranges) {
		switch flushes, err := r.flushes(ctx, span, 1); {
		case err != nil:
			return plan{}, err
		case len(flushes) == 0:
		case i == len(r.ranges)-1:
			return r.planTo(span, flushes[0].Mark), nil
		default:
			return plan{}, refuse(control.TargetUnreachable, "the archive has a gap after its last flush; if that flush is meant, restore until %s", archive.FormatTime(flushes[0].Time))
		}
	}
	return plan{}, refuse(control.TargetUnreachable, "archive %s has no FLUSHALL or FLUSHDB between %s and %s",
		r.Name, archive.FormatTime(r.ranges[0].From()), archive.FormatTime(r.last().To()))
}

func planBackup(ctx context.Context, readers []reader, name string) (p plan, err error) {
	var holders []reader
	var others []string
	for _, r := range readers {
		for _, b := range slices.Backward(r.catalog.Bases) {
			if !b.Named {
				continue
			}
			m, err := r.ReadManifest(ctx, b)
			if err != nil {
				return plan{}, err
			}
			if m.Name == name {
				holders, p = append(holders, r), r.planBase(b)
				break
			}
			others = append(others, m.Name)
		}
	}
	if len(holders) == 0 {
		return plan{}, refuse(control.TargetUnreachable, "there is no backup %q; the named backups are %q", name, others)
	}
	_, err = only(holders)
	return p, err
}

func (r reader) planBase(b archive.Base) plan {
	return plan{reader: r, base: b, end: archive.Mark{Offset: b.Offset, Time: b.Time}}
}

func (p plan) result(outcome control.Outcome, message string) control.Result {
	id := p.base.Timeline.ID
	if len(p.slices) > 0 {
		id = p.slices[len(p.slices)-1].Segment.Timeline.ID
	}
	return control.Result{
		Outcome: outcome, Message: message, Archive: p.Name,
		Time: archive.Time(p.end.Time), Position: control.Position{ID: id, Offset: p.end.Offset},
	}
}
