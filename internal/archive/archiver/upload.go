package archiver

import (
	"context"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
)

const maxStoreBackoff = 5 * time.Second

// uploadSegments runs until the follower closes the queue. Once a segment is given
// up it discards the rest, which would lie behind a hole.
func (a *Archiver) uploadSegments(ctx context.Context) (failure error) {
	for u := range a.uploads {
		if failure != nil {
			continue
		}
		if err := a.retryStore(ctx, func() error { return a.Archive.WriteSegment(ctx, u.segment, u.index, u.stream) }); err != nil {
			failure = fmt.Errorf("the stream behind offset %d is not archived: %w", u.segment.From, err)
			continue
		}
		a.locked(func() {
			a.catalog.AddSegment(u.segment)
			a.unstored--
			if u.lastWrite != 0 {
				a.status.LastWrite = archive.Time(u.lastWrite)
			}
		})
	}
	return failure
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
