package archiver

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

const (
	// minLogPerBase keeps a small, busy data set from getting one base after another.
	minLogPerBase = 256 << 20
	// partTimeout bounds the retries of one part, during which the source holds its snapshot open.
	partTimeout    = parallelParts * time.Minute
	parallelParts  = 4
	maxBaseBackoff = 5 * time.Minute
)

// baseJob is a base that is due.
type baseJob struct {
	control.Assignment
	request  control.BackupRequest // zero unless it is named
	timeline *archive.Timeline     // nil: the base begins one
}

func (a *Archiver) takeBases(ctx context.Context) {
	for wait := time.Duration(0); sleep(ctx, wait); {
		job, due := a.dueBase(time.Now())
		if !due {
			wait = pollInterval
			continue
		}
		began, err := a.takeBase(ctx, job)
		a.report(&a.status.BaseError, "the base backup", cmp.Or(ctx.Err(), err))
		switch {
		case err == nil:
			wait = pollInterval
		case began: // each attempt costs the source a snapshot
			wait = min(2*wait+time.Second, maxBaseBackoff)
		default:
			wait = time.Second
		}
	}
}

func (a *Archiver) dueBase(now time.Time) (baseJob, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	job := baseJob{Assignment: a.assignment, timeline: a.timeline}
	if len(job.Sources) == 0 || a.timeline != nil && a.status.Source == "" || a.unstored > 0 && a.status.StoreError != "" {
		return job, false
	}
	for _, request := range job.Backups {
		if _, done := a.completed(request); !done {
			job.request = request
			return job, true
		}
	}
	base, current := newestBase(a.catalog)
	if a.timeline == nil || !current || a.timeline.Parent == "" && a.timeline.Generation > a.catalog.Head().Generation {
		return job, true
	}
	last, readable := a.bases[base.Key()]
	// The stream's clock decides: by the archiver's, a source that lags would be asked again and again.
	scheduled := !archive.Time(min(now.UnixMilli(), a.received.Time)).Before(a.NextBase(last.Time))
	// A base at the same offset might not count as the newer one.
	joined := job.Set.ID != "" && job.Set != last.Set && a.received.Offset > base.Offset
	return job, !readable || a.baseLost || joined || scheduled || a.received.Offset-base.Offset > max(last.Bytes, minLogPerBase)
}

// takeBase uses the first source that is fit. began says that one has made a snapshot.
func (a *Archiver) takeBase(ctx context.Context, job baseJob) (began bool, failures error) {
	for _, source := range job.Sources {
		l, err := a.dial(ctx, source)
		if err == nil {
			var base archive.Base
			if base, err = a.beginBase(ctx, l, source, job); err == nil {
				return true, a.storeBase(ctx, l, base, job)
			}
			l.Close()
		}
		failures = errors.Join(failures, fmt.Errorf("%s: %w", source.Address, err))
	}
	return false, failures
}

var errOtherHistory = errors.New("its replication ID is not the one being archived")

func (a *Archiver) beginBase(ctx context.Context, l *uplink.Link, source control.Source, job baseJob) (archive.Base, error) {
	base := archive.Base{Timeline: job.timeline, Nonce: rand.Uint32(), Named: job.request.Name != ""}
	switch info, after := l.Info, job.request.After; {
	case info == nil:
	case info.Primary && !job.SnapshotOnPrimary:
		return base, errors.New("it is the primary, and bases are taken from replicas")
	case job.timeline != nil && info.ID != job.timeline.ID:
		return base, errOtherHistory
	case info.ID == after.ID && info.Offset < after.Offset:
		return base, errors.New("it has not caught up with the request")
	}
	id, offset, err := l.AskForSnapshot()
	switch {
	case err != nil:
		return base, err
	case job.timeline != nil && id != job.timeline.ID:
		return base, errOtherHistory
	}
	base.Offset = offset
	if base.Time, err = a.streamTime(ctx, source); err == nil && job.timeline == nil {
		// The base's time is an upper bound, and must not delay the timestamps that follow.
		base.Timeline = a.beginTimeline(l, id, "", archive.Mark{Offset: base.Offset, Time: base.Time - streamclock.Tick})
	}
	return base, err
}

// streamTime returns a time that is later than all writes that a source has now.
func (a *Archiver) streamTime(ctx context.Context, source control.Source) (int64, error) {
	l, err := a.dial(ctx, source)
	if err != nil {
		return 0, err
	}
	defer l.Close()
	if l.Info != nil && l.Info.Time != 0 {
		return l.Info.Time, nil
	}
	return time.Now().UnixMilli() + 1, nil
}

// storeBase uploads the snapshot that l is sending, reads it back, and completes it. It closes l.
func (a *Archiver) storeBase(ctx context.Context, l *uplink.Link, base archive.Base, job baseJob) error {
	request := job.request
	a.Log.Info("taking a base", "offset", base.Offset, "name", request.Name)
	a.locked(func() { a.wanted = base.Offset })
	traced := make(chan archive.Provenance, 1) // beside the transfer, since a source that is down takes seconds
	go func() { traced <- a.trace(ctx, job.Assignment, base.Timeline.ID) }()
	parts := &partWriter{archiver: a, base: base, logged: time.Now()}
	parts.uploads, parts.ctx = errgroup.WithContext(ctx)
	parts.uploads.SetLimit(parallelParts)
	buffer := bufio.NewWriterSize(parts, archive.MaxPayload)
	err := l.CopySnapshot(buffer)
	l.Close()
	if err == nil {
		err = buffer.Flush()
	}
	err = cmp.Or(parts.uploads.Wait(), err)
	provenance := <-traced
	var contents snapshot.Contents
	if err == nil {
		contents, err = a.Archive.Examine(ctx, base, parts.count)
	}
	if err != nil {
		_ = a.Archive.DeleteParts(ctx, base, parts.count) // retention removes what stays
		return err
	}
	m := archive.Manifest{Name: request.Name, UID: request.UID, Parts: parts.count, Bytes: parts.bytes, Keys: contents.Keys, DB: contents.Position.DB,
		Ledger: contents.Ledger, Provenance: provenance}
	if l.Info != nil {
		m.MemoryBytes = l.Info.MemoryBytes
	}
	if err := a.retryStore(ctx, func() error { return a.Archive.WriteManifest(ctx, base, m) }); err != nil {
		return err
	}
	a.locked(func() {
		a.catalog.AddBase(base)
		a.bases[base.Key()] = base.Describe(m)
		a.baseLost = false
		if a.noBaseYet {
			// The next heartbeat ends a segment, so that the log soon records that a base has existed.
			a.noBaseYet, a.wanted = false, a.received.Offset+1
		}
		if u := a.lastUnsupported; u.Timeline != base.Timeline && u.Time < base.Time || u.To <= base.Offset {
			a.unsupported, a.warnings[warnUnsupported] = nil, ""
		}
	})
	a.Log.Info("base complete", "keys", m.Keys, "bytes", m.Bytes, "name", m.Name)
	return nil
}

// partWriter stores each write as the next part of a base.
type partWriter struct {
	ctx      context.Context
	uploads  *errgroup.Group
	archiver *Archiver
	base     archive.Base
	count    int
	bytes    int64
	logged   time.Time
}

func (w *partWriter) Write(p []byte) (int, error) {
	a := w.archiver
	object, err := w.base.EncodePart(w.count, p)
	if err := cmp.Or(err, w.ctx.Err()); err != nil {
		return 0, err
	}
	w.uploads.Go(func() error {
		ctx, cancel := context.WithTimeout(w.ctx, partTimeout)
		defer cancel()
		return a.write(ctx, object)
	})
	w.count++
	w.bytes += int64(len(p))
	if time.Since(w.logged) >= 5*time.Second {
		w.logged = time.Now()
		a.Log.Info("uploading the base", "bytes", w.bytes)
	}
	return len(p), nil
}
