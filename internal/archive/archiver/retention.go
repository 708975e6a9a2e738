package archiver

import (
	"context"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
)

// deletionDelay lets a restore finish that began just within the retention period.
const deletionDelay = 24 * time.Hour

// startDelay leaves time to stop an archiver that was started with too short a retention.
const startDelay = 15 * time.Minute

// RetentionSource says who has chosen Options.Retention.
type RetentionSource uint8

// The sources.
const (
	RetentionDeclared RetentionSource = iota // a spec, which keeps the value itself
	RetentionGiven                           // a flag, which the next start may lack; so the archive records the value
	RetentionOmitted                         // nobody: the value holds only if the archive has recorded none
)

func (a *Archiver) recordedRetention(ctx context.Context) (archive.RetentionRecord, error) {
	if a.RetentionFrom == RetentionDeclared {
		return archive.RetentionRecord{}, nil
	}
	return a.Archive.ReadRetention(ctx)
}

// settleRetention runs before the workers, which read Retention without the lock.
func (a *Archiver) settleRetention(ctx context.Context, recorded archive.RetentionRecord) error {
	isRecorded := recorded.Number > 0
	switch {
	case a.RetentionFrom == RetentionOmitted && isRecorded:
		a.Retention = recorded.Period
	case a.RetentionFrom == RetentionGiven && (!isRecorded || recorded.Period != a.Retention):
		return a.Archive.WriteRetention(ctx, archive.RetentionRecord{Number: recorded.Number + 1, Period: a.Retention})
	}
	return nil
}

func (a *Archiver) enforceRetention(ctx context.Context) {
	if a.Retention == 0 {
		a.Log.Info("the retention keeps everything")
		return
	}
	a.announceRetention(time.Now().Add(startDelay))
	for wait := startDelay; sleep(ctx, wait); wait = time.Hour {
		a.report(&a.status.RetentionError, "retention", a.prune(ctx, time.Now()))
	}
}

func (a *Archiver) prune(ctx context.Context, now time.Time) error {
	var expiry archive.Expiry
	a.locked(func() { expiry = a.catalog.Expire(now.Add(-a.Retention).Add(-deletionDelay).UnixMilli()) })
	if err := a.Archive.Prune(ctx, expiry); err != nil {
		return err
	}
	a.forget(expiry.Bases...)
	return nil
}

func (a *Archiver) announceRetention(first time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	text := "the retention is " + inWords(a.Retention)
	expiring := a.catalog.Expire(first.Add(-a.Retention - deletionDelay).UnixMilli()).Bases
	if len(expiring) == 0 {
		a.Log.Info(text)
		return
	}
	a.Log.Warn(fmt.Sprintf("%s: in %s it deletes %d of %d bases, from %s to %s, and their log; to keep them, restart with a longer retention",
		text, inWords(startDelay), len(expiring), len(a.catalog.Bases), archive.FormatTime(expiring[0].Time), archive.FormatTime(expiring[len(expiring)-1].Time)))
}

// inWords spells the unit out, since 6m is easily taken for months.
func inWords(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%.5g days", d.Hours()/24)
	case d >= 2*time.Hour:
		return fmt.Sprintf("%.3g hours", d.Hours())
	}
	return fmt.Sprintf("%.3g minutes", d.Minutes())
}
