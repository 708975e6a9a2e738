package archiver

import (
	"context"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const maxStoreBackoff = 5 * time.Second

// mostRunning lets segments be compressed while all uploads are under way. Compression takes a third as long as
// a slow store's request, and would otherwise keep the store waiting.
const mostRunning = archive.ParallelUploads + archive.Compressors

// transfer is a segment that is being compressed or uploaded.
type transfer struct {
	segment   archive.Segment
	lastWrite int64
	idleBytes int64      // see archive.Tip
	admitted  chan error // gets nil when the upload may begin, or why it never will
	done      chan error
}

// uploadSegments runs until the follower closes the queue. It uploads in parallel, but records
// segments in order. Once one is given up it discards the rest, which would lie behind a hole.
func (a *Archiver) uploadSegments(ctx context.Context) (failure error) {
	var running []transfer
	finish := func(err error) {
		if t := running[0]; failure == nil && err != nil {
			failure = fmt.Errorf("the stream behind offset %d is not archived: %w", t.segment.From, err)
		} else if failure == nil {
			a.stored(t)
		}
		running = running[1:]
		if len(running) >= archive.ParallelUploads {
			running[archive.ParallelUploads-1].admitted <- failure
		}
	}
	for open := true; open || len(running) > 0; {
		var oldest <-chan error
		var queue <-chan upload
		if len(running) > 0 {
			oldest = running[0].done
		}
		if open && len(running) < mostRunning {
			queue = a.uploads
		}
		var u upload
		select {
		case err := <-oldest:
			finish(err)
		case u, open = <-queue:
			// A reader can tell an unfinished upload from a lost segment only within one run of a timeline.
			for len(running) > 0 && !u.follows(running[len(running)-1].segment) {
				finish(<-running[0].done)
			}
			if open && failure == nil {
				running = append(running, a.startTransfer(ctx, u, running))
			}
		}
	}
	return failure
}

func (u upload) follows(s archive.Segment) bool {
	return u.segment.Timeline == s.Timeline && u.segment.From == s.To
}

// startTransfer compresses first, so that a slow store holds no uncompressed data in memory.
func (a *Archiver) startTransfer(ctx context.Context, u upload, running []transfer) transfer {
	// Its upload waits until all but the last five of running are stored: with seven, for the first two.
	if beside := running[max(0, len(running)-(archive.ParallelUploads-1)):]; len(beside) > 0 {
		u.index.InFlight = u.segment.From - beside[0].segment.From
	}
	t := transfer{segment: u.segment, lastWrite: u.lastWrite, idleBytes: u.index.IdleBytes}
	t.admitted, t.done = make(chan error, 1), make(chan error, 1)
	if len(running) < archive.ParallelUploads {
		t.admitted <- nil
	}
	a.compressing <- struct{}{}
	go func() {
		object, err := u.segment.Encode(u.index, u.stream)
		u.stream = nil
		<-a.compressing
		if err == nil {
			err = <-t.admitted
		}
		if err == nil && len(u.ledgers) > 0 {
			err = a.writeLedgers(ctx, u)
		}
		if err == nil {
			err = a.write(ctx, object)
		}
		t.done <- err
	}()
	return t
}

func (a *Archiver) writeLedgers(ctx context.Context, u upload) error {
	companion, err := u.segment.EncodeLedgers(u.ledgers)
	if err != nil {
		return err
	}
	return a.write(ctx, companion)
}

func (a *Archiver) stored(t transfer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	t.segment.Flush = false // lets the catalog merge it
	a.catalog.AddSegment(t.segment)
	a.unstored--
	a.storedWritesEnd = control.Position{ID: t.segment.Timeline.ID, Offset: t.segment.To - t.idleBytes}
	if t.lastWrite != 0 {
		a.status.LastWrite = archive.Time(t.lastWrite)
	}
}

func (a *Archiver) write(ctx context.Context, o archive.Object) error {
	return a.retryStore(ctx, func() error { return a.Archive.Write(ctx, o) })
}

// retryStore repeats a request until it succeeds or ctx ends.
func (a *Archiver) retryStore(ctx context.Context, request func() error) error {
	for backoff := pollInterval; ; backoff = min(2*backoff, maxStoreBackoff) {
		err := request()
		a.report(&a.status.StoreError, "access to the store", err)
		if err == nil || !sleep(ctx, backoff) {
			return err
		}
	}
}
