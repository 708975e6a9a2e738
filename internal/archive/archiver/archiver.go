// Package archiver follows a server by PSYNC and writes an archive. It has no
// keyspace and no disk, and its buffers are fixed. When the store stalls it
// disconnects, so that the source never holds anything on its behalf.
//
// Run starts four goroutines, which share the state under Archiver.mu:
//
//	follow.go     receives the stream; scanner.go and segmenter.go cut it into segments
//	upload.go     stores the segments in order, so that a kill leaves no hole
//	base.go       takes snapshots over a second connection
//	retention.go  deletes what has expired
package archiver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	pollInterval = 100 * time.Millisecond
	// drainTimeout bounds the last uploads, within a pod's default grace period of 30 s.
	drainTimeout = 20 * time.Second
)

// Options configure an Archiver.
type Options struct {
	Archive   archive.Archive
	Interval  time.Duration                  // how long a write waits for its upload
	NextBase  func(last time.Time) time.Time // the schedule
	Retention time.Duration                  // 0 keeps everything
	SourceTLS func() (*tls.Config, error)    // called for each connection, so certificates can be renewed
	Log       *slog.Logger
}

// Archiver writes one archive.
type Archiver struct {
	Options
	uploads chan upload

	mu         sync.Mutex // guards what follows
	assignment control.Assignment
	catalog    *archive.Catalog        // nil until the store was listed
	bases      map[string]control.Base // by key: the newest base, and the named ones
	status     control.Status          // the fields that the catalog does not give
	// timeline is nil when the stream cannot be continued. The follower then waits
	// for the next base to set timeline and received; otherwise it alone sets them.
	timeline   *archive.Timeline
	received   archive.Mark
	generation int64 // the highest in use
	unstored   int   // segments that were cut and are not in the store
	wanted     int64 // a base waits for the log to pass this offset; 0: none does
	storedTime int64 // every write before it is in a stored segment
}

// New returns an archiver that idles until it has an assignment.
func New(o Options) *Archiver {
	return &Archiver{Options: o, uploads: make(chan upload, 2), bases: map[string]control.Base{}}
}

// Assign replaces the sources and the requested backups.
func (a *Archiver) Assign(assignment control.Assignment) error {
	for _, source := range assignment.Sources {
		if _, _, err := net.SplitHostPort(source.Address); err != nil {
			return fmt.Errorf("source: %w", err)
		}
	}
	for _, backup := range assignment.Backups {
		if err := archive.CheckName(backup.Name); err != nil {
			return fmt.Errorf("backup: %w", err)
		}
	}
	a.locked(func() { a.assignment = assignment })
	return nil
}

// Run archives until ctx ends, and then uploads what it has received. It retries
// every failure; the error says that this last upload did not succeed.
func (a *Archiver) Run(ctx context.Context) error {
	if err := a.retryStore(ctx, func() error { return a.open(ctx) }); err != nil {
		return fmt.Errorf("open archive: %w", err)
	}
	drain, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	var workers sync.WaitGroup
	var err error
	workers.Go(func() { err = a.uploadSegments(drain) })
	workers.Go(func() { a.follow(ctx) })
	workers.Go(func() { a.takeBases(ctx) })
	workers.Go(func() { a.enforceRetention(ctx) })
	<-ctx.Done()
	defer time.AfterFunc(drainTimeout, abort).Stop()
	workers.Wait()
	return err
}

// open finds out where the last archiver has stopped.
func (a *Archiver) open(ctx context.Context) error {
	if err := a.Archive.Init(ctx); err != nil {
		return err
	}
	catalog, err := a.Archive.Summary(ctx)
	if err != nil {
		return err
	}
	bases := map[string]control.Base{}
	newest, _ := newestBase(catalog)
	for _, b := range catalog.Bases {
		if !b.Named && b != newest {
			continue
		}
		m, err := a.Archive.ReadManifest(ctx, b)
		if _, damaged := errors.AsType[*archive.DamageError](err); damaged {
			a.Log.Warn("ignoring a base", "error", err)
			continue
		}
		if err != nil {
			return err
		}
		bases[b.Key()] = b.Describe(m)
	}
	a.locked(func() {
		a.catalog, a.bases = catalog, bases
		if head := catalog.Head(); head != nil {
			a.timeline, a.generation, a.received = head, head.Generation, catalog.End()
		}
	})
	return nil
}

// newestBase returns the base from which the latest state would be restored.
func newestBase(c *archive.Catalog) (archive.Base, bool) {
	r, ok := c.Current()
	if !ok {
		return archive.Base{}, false
	}
	return r.Bases[len(r.Bases)-1], true
}

// Status reports the archiver's state, without a request to the store.
func (a *Archiver) Status() control.Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.status
	s.Archive = a.Archive.Name
	if a.catalog == nil || a.catalog.Head() == nil {
		return s
	}
	s.Archived = control.Position{ID: a.catalog.Head().ID, Offset: a.catalog.End().Offset}
	for _, r := range a.catalog.Ranges() {
		s.Ranges, s.CurrentAsOf = append(s.Ranges, r.Period()), archive.Time(r.To())
		if base, known := a.bases[r.Bases[len(r.Bases)-1].Key()]; known {
			s.LastBase = &base
		}
	}
	if r, current := a.catalog.Current(); current {
		s.CurrentAsOf = archive.Time(max(r.To(), a.storedTime))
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

func (a *Archiver) locked(f func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	f()
}

func (a *Archiver) reassigned(from []control.Source) (changed bool) {
	a.locked(func() { changed = !slices.Equal(from, a.assignment.Sources) })
	return changed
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

// sleep reports false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
