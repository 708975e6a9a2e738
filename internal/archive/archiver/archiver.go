// Package archiver follows a server by PSYNC and writes an archive. It has no
// keyspace and no disk, and its buffers are fixed. When the store stalls it
// disconnects, so that the source never holds anything on its behalf.
//
// Run starts five goroutines, which share the state under Archiver.mu:
//
//	follow.go     receives the stream; scanner.go and segmenter.go cut it into segments
//	upload.go     stores the segments
//	base.go       takes snapshots over a second connection; provenance.go records their lineage
//	audit.go      notices what the store has lost
//	retention.go  deletes what has expired
//
// recording.go writes an archive without any of them, from what a trial has received.
package archiver

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
)

const (
	pollInterval = 100 * time.Millisecond
	// drainTimeout bounds the last uploads, within a pod's default grace period of 30 s.
	drainTimeout = 20 * time.Second
)

// Options configure an Archiver.
type Options struct {
	Archive       archive.Archive
	Namespace     string                         // is recorded with each base
	Interval      time.Duration                  // how long a write waits for its upload
	NextBase      func(last time.Time) time.Time // the schedule
	Retention     time.Duration                  // 0 keeps everything
	RetentionFrom RetentionSource
	SourceTLS     func() (*tls.Config, error) // called for each connection, so certificates can be renewed
	Consent       uplink.Consent
	Log           *slog.Logger
}

// Archiver writes one archive.
type Archiver struct {
	Options
	uploads     chan upload
	compressing chan struct{} // a semaphore

	mu         sync.Mutex // guards what follows
	assignment control.Assignment
	catalog    *archive.Catalog        // nil until the store was listed and written to
	bases      map[string]control.Base // by key: the newest base, and the named ones
	status     control.Status          // the fields that the catalog does not give
	// timeline is nil when the stream cannot be continued. The follower then waits
	// for the next base to set timeline and received; otherwise it alone sets them.
	timeline   *archive.Timeline
	received   archive.Mark
	writesEnd  int64    // an offset behind which the received stream has changed no data
	generation int64    // the highest in use
	unstored   int      // segments that were cut and are not in the store
	wanted     int64    // a base waits for the log to pass this offset; 0: none does
	storedTime int64    // every write before it is in a stored segment
	buffered   bool     // the follower holds writes that are in no segment yet
	baseLost   bool     // the newest base was lost, and is not replaced yet
	origin     []string // see archive.Provenance; nil before the first base
	noBaseYet  bool     // see archive.Tip
	// storedWritesEnd is writesEnd for the segments in the store.
	storedWritesEnd control.Position
	// unsupported is the first command since the newest base that a restore could not replay.
	unsupported     *archive.Event
	lastUnsupported archive.Segment // the last one with such a command
	warnings        [warningKinds]string
}

// New returns an archiver that idles until it has an assignment.
func New(o Options) *Archiver {
	return &Archiver{Options: o, uploads: make(chan upload), compressing: make(chan struct{}, archive.Compressors), bases: map[string]control.Base{}}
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
// every failure; the error says that this last upload did not succeed, or that there is no backup.
func (a *Archiver) Run(ctx context.Context) error {
	if err := a.retryStore(ctx, func() error { return a.open(ctx) }); err != nil {
		return fmt.Errorf("open archive: %w", err)
	}
	drain, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	var workers sync.WaitGroup
	var err error
	continued := a.timeline != nil
	workers.Go(func() { a.watchStore(ctx, continued) })
	workers.Go(func() { err = a.uploadSegments(drain) })
	workers.Go(func() { a.follow(ctx) })
	workers.Go(func() { a.takeBases(ctx) })
	workers.Go(func() { a.enforceRetention(ctx) })
	<-ctx.Done()
	defer time.AfterFunc(drainTimeout, abort).Stop()
	workers.Wait()
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, current := a.catalog.Current(); err == nil && len(a.assignment.Sources) > 0 && (!current || a.timeline == nil) {
		return fmt.Errorf("the source's data is not backed up: %s", cmp.Or(a.status.BaseError, a.status.StoreError, "no base was completed"))
	}
	return err
}

// open finds out where the last archiver has stopped.
func (a *Archiver) open(ctx context.Context) error {
	var catalog *archive.Catalog
	var recorded archive.RetentionRecord
	group, running := errgroup.WithContext(ctx)
	group.Go(func() error { return a.Archive.Init(running, time.Now()) })
	group.Go(func() (err error) { recorded, err = a.recordedRetention(running); return err })
	group.Go(func() (err error) { catalog, err = a.Archive.Outline(running); return err })
	if err := group.Wait(); err != nil {
		return err
	}
	if err := a.settleRetention(ctx, recorded); err != nil {
		return err
	}
	newest, _ := newestBase(catalog)
	needed := slices.DeleteFunc(slices.Clone(catalog.Bases), func(b archive.Base) bool {
		return !b.Named && b != newest && b != catalog.Bases[0] // the oldest has the origin too
	})
	manifests, damage, err := a.Archive.ReadManifests(ctx, needed)
	if err != nil {
		return err
	}
	for _, err := range damage {
		a.Log.Warn("ignoring a base", "error", err)
	}
	tip, err := a.Archive.ReadTip(ctx, catalog)
	if err != nil {
		return err
	}
	a.warnOfShard(manifests[newest].Provenance)
	a.locked(func() {
		a.catalog = catalog
		for b, m := range manifests {
			if a.bases[b.Key()] = b.Describe(m); m.Origin != nil {
				a.origin = m.Origin
			}
		}
		if head := catalog.Head(); head != nil {
			a.timeline, a.generation, a.received = head, head.Generation, catalog.End()
			a.writesEnd = a.received.Offset - tip.IdleBytes
			a.storedWritesEnd = control.Position{ID: head.ID, Offset: a.writesEnd}
		}
		a.noBaseYet = len(catalog.Bases) == 0 && (catalog.Head() == nil || tip.NoBaseYet)
	})
	return nil
}

// newestBase returns the base from which the latest state would be restored.
func newestBase(c *archive.Catalog) (archive.Base, bool) {
	r, ok := c.Current()
	if !ok {
		return archive.Base{}, false
	}
	return r.LastBase(), true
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

// sleep reports false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
