package archiver

import (
	"context"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
)

// deletionDelay lets a restore finish that began just within the retention period.
const deletionDelay = 24 * time.Hour

func (a *Archiver) enforceRetention(ctx context.Context) {
	for wait := time.Duration(0); a.Retention > 0 && sleep(ctx, wait); wait = time.Hour {
		a.report(&a.status.RetentionError, "retention", a.prune(ctx, time.Now()))
	}
}

func (a *Archiver) prune(ctx context.Context, now time.Time) error {
	var expiry archive.Expiry
	a.locked(func() { expiry = a.catalog.Expire(now.Add(-a.Retention).Add(-deletionDelay).UnixMilli()) })
	if err := a.Archive.Prune(ctx, expiry); err != nil {
		return err
	}
	a.locked(func() {
		a.catalog.Bases = slices.DeleteFunc(a.catalog.Bases, func(b archive.Base) bool { return slices.Contains(expiry.Bases, b) })
		for _, b := range expiry.Bases {
			if !b.Named { // or a request that is still assigned would be served again
				delete(a.bases, b.Key())
			}
		}
	})
	return nil
}
