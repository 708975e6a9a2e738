package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Status reports the archiver's state, without a request to the store.
func (a *Archiver) Status() control.Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.status
	s.Archive, s.Unproven = a.Archive.Name, a.catalog == nil
	s.NoBaseYet = a.noBaseYet
	s.Pending = a.buffered || a.unstored > 0
	s.Warnings = slices.DeleteFunc(slices.Clone(a.warnings[:]), func(w string) bool { return w == "" })
	if a.catalog == nil || a.catalog.Head() == nil {
		return s
	}
	s.Archived = control.Position{ID: a.catalog.Head().ID, Offset: a.catalog.End().Offset}
	if a.storedWritesEnd.ID == s.Archived.ID {
		s.IdleBytes = max(0, s.Archived.Offset-a.storedWritesEnd.Offset)
	}
	for _, r := range a.catalog.Ranges() {
		s.Ranges, s.CurrentAsOf = append(s.Ranges, r.Period()), archive.Time(r.To())
		if base, known := a.bases[r.LastBase().Key()]; known {
			s.LastBase = &base
		}
	}
	if r, current := a.catalog.Current(); current {
		s.CurrentAsOf = archive.Time(max(r.To(), a.storedTime))
	}
	if u := a.unsupported; u != nil && s.CurrentAsOf.After(archive.Time(u.Time)) {
		s.CurrentAsOf = archive.Time(u.Time)
	}
	for _, request := range a.assignment.Backups {
		if base, done := a.completed(request); done {
			s.Backups = append(s.Backups, base)
		}
	}
	return s
}

// completed requires mu.
func (a *Archiver) completed(request control.BackupRequest) (control.Base, bool) {
	for _, base := range a.bases {
		if base.Name == request.Name && base.UID == request.UID {
			return base, true
		}
	}
	return control.Base{}, false
}

// report puts the outcome of a job into its field of the status, and logs a change.
func (a *Archiver) report(field *string, job string, err error) {
	if errors.Is(err, context.Canceled) {
		return
	}
	var before, now string
	if err != nil {
		now = err.Error()
	}
	a.locked(func() { before, *field = *field, now })
	switch {
	case now == before:
	case err != nil:
		a.Log.Warn(job+" failed, and will be retried", "error", err)
	default:
		a.Log.Info(job + " works again")
	}
}

// The kinds of warnings in the status.
const (
	warnShard = iota
	warnUnsupported
	warnOtherWriter
	warnOrphan
	warningKinds
)

// warn sets a warning, or clears it with an empty text, and logs a new one.
func (a *Archiver) warn(kind int, text string) {
	var before string
	a.locked(func() { before, a.warnings[kind] = a.warnings[kind], text })
	if text != "" && text != before {
		a.Log.Warn(text)
	}
}

// noteUnsupported takes a segment with a command that a restore could not replay.
func (a *Archiver) noteUnsupported(u upload) {
	var first *archive.Event
	a.locked(func() {
		first = cmp.Or(a.unsupported, u.index.Unsupported)
		a.unsupported, a.lastUnsupported = first, u.segment
	})
	a.warn(warnUnsupported, fmt.Sprintf("the source ran %q at %s, which Lockstep cannot replay: later times do not load until there is a base without such data",
		first.Command, archive.FormatTime(first.Time)))
}
