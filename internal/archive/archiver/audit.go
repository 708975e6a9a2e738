package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
)

const (
	// maxCheckPeriod is how often the newest manifest is read, which costs one small download.
	maxCheckPeriod = 5 * time.Second
	// checksPerAudit spaces the listings of what the latest state needs: five minutes by default.
	checksPerAudit = 60
)

// watchStore keeps the catalog from vouching for objects that somebody has deleted.
// The first audit is at once if the archive had objects, since its outline assumes a whole log.
func (a *Archiver) watchStore(ctx context.Context, continued bool) {
	var failure string
	introduced := continued || a.Namespace == "" // without an operator, the neighbours are other data sets
	for n, due := 1, continued; sleep(ctx, min(a.Interval, maxCheckPeriod)); n++ {
		err := a.checkManifest(ctx)
		if due = due || n%checksPerAudit == 0 || archive.IsDamage(err); due {
			err = a.audit(ctx)
			due = err != nil
		}
		if r, ok := a.current(); ok && !introduced {
			introduced = true
			err = errors.Join(err, a.lookForParent(ctx, r.From()))
		}
		a.report(&failure, "the check of the store", cmp.Or(ctx.Err(), err))
	}
}

func (a *Archiver) current() (r archive.Range, ok bool) {
	a.locked(func() { r, ok = a.catalog.Current() })
	return r, ok
}

func (a *Archiver) checkManifest(ctx context.Context) (err error) {
	if r, ok := a.current(); ok {
		_, err = a.Archive.ReadManifest(ctx, r.LastBase())
	}
	return err
}

// audit takes out of the catalog what the store has lost, and asks for a base if the latest state needed it.
func (a *Archiver) audit(ctx context.Context) error {
	before, wasCurrent := a.current()
	if err := a.forgetLostBases(ctx); err != nil {
		return err
	}
	err := a.checkLatest(ctx)
	for ; archive.IsDamage(err); err = a.checkLatest(ctx) {
		a.Log.Error("the archive is damaged; taking a new base", "error", err)
	}
	var lost bool
	a.locked(func() {
		lost = wasCurrent && !slices.Contains(a.catalog.Bases, before.LastBase())
		a.baseLost = a.baseLost || lost
	})
	if lost {
		err = errors.Join(err, a.Archive.Init(ctx, time.Now()))
	}
	return errors.Join(err, a.lookForOtherWriters(ctx))
}

func (a *Archiver) forgetLostBases(ctx context.Context) error {
	var known []archive.Base
	a.locked(func() { known = slices.Clone(a.catalog.Bases) })
	stored, err := a.Archive.ListBases(ctx)
	if err != nil {
		return err
	}
	keys := map[string]bool{}
	for _, b := range stored {
		keys[b.Key()] = true
	}
	lost := slices.DeleteFunc(known, func(b archive.Base) bool { return keys[b.Key()] })
	a.forget(lost...)
	// Retention may be deleting older ones right now.
	if len(lost) > 0 && (a.Retention == 0 || time.Since(archive.Time(lost[len(lost)-1].Time)) < a.Retention+deletionDelay) {
		a.Log.Warn("bases are gone from the store", "count", len(lost), "newest", archive.Time(lost[len(lost)-1].Time))
	}
	return nil
}

// checkLatest looks for the objects of the latest state. It forgets the first that are damaged, and returns that error.
func (a *Archiver) checkLatest(ctx context.Context) error {
	r, ok := a.current()
	if !ok {
		return nil
	}
	err := a.Archive.CheckParts(ctx, r.LastBase())
	if archive.IsDamage(err) {
		a.forget(r.LastBase())
	}
	if err != nil {
		return err
	}
	whole, err := a.Archive.Expand(ctx, r, r.LastBase(), archive.Mark{Offset: r.End()})
	if archive.IsDamage(err) {
		a.locked(func() { a.catalog.RemoveLog(archive.Mark{Offset: whole.End(), Time: whole.To()}, r.End()) })
	}
	return err
}

func (a *Archiver) forget(bases ...archive.Base) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.catalog.RemoveBases(bases...)
	for _, b := range bases {
		if !b.Named { // or a request that is still assigned would be served again, with later data
			delete(a.bases, b.Key())
		}
	}
}

// lookForOtherWriters warns of a newer history that this archiver has not begun.
func (a *Archiver) lookForOtherWriters(ctx context.Context) error {
	timelines, err := a.Archive.ListTimelines(ctx)
	if err != nil {
		return err
	}
	var warning string
	a.locked(func() {
		for _, t := range timelines {
			if own := a.timeline; own != nil && t.Generation >= own.Generation && t.ID != own.ID && t.Parent == "" {
				warning = fmt.Sprintf("another archiver writes the unrelated history %.12s into this archive: give each data set its own with --archive", t.ID)
			}
		}
	})
	a.warn(warnOtherWriter, warning)
	return nil
}
