// Package restore reads archives: it lists what they hold, rebuilds a data
// directory, and verifies them. It never writes to the store, and it either
// reaches its target or fails.
package restore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Location is where to read from.
type Location struct {
	Bucket  bucket.Bucket
	Archive string // empty: all that there are
	Log     *slog.Logger
}

// reader is one archive with its listing.
type reader struct {
	archive.Archive
	catalog *archive.Catalog
	ranges  []archive.Range
	log     *slog.Logger
}

// refusal is a failure with an outcome of its own.
type refusal struct {
	outcome control.Outcome
	message string
}

func (r *refusal) Error() string { return r.message }

func refuse(outcome control.Outcome, format string, args ...any) error {
	return &refusal{outcome, fmt.Sprintf(format, args...)}
}

// OutcomeOf classifies an error of this package.
func OutcomeOf(err error) control.Outcome {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r.outcome
	}
	if _, ok := errors.AsType[*archive.DamageError](err); ok {
		return control.Damaged
	}
	return control.Failed
}

// readers returns the archives that have a base, of which there is at least one.
func (l Location) readers(ctx context.Context) (found []reader, err error) {
	names, err := l.Bucket.Folders(ctx)
	if err != nil {
		return nil, err
	}
	none := refuse(control.NoBackup, "the location has no backup (its folders: %q)", names)
	for _, name := range names {
		if l.Archive != "" && name != l.Archive {
			none = refuse(control.TargetUnreachable, "the location has no backup in archive %q (its folders: %q)", l.Archive, names)
			continue
		}
		r := reader{Archive: archive.Archive{Bucket: l.Bucket, Name: name}, log: l.Log}
		if r.catalog, err = r.Catalog(ctx); err != nil {
			return nil, err
		}
		if r.ranges = r.catalog.Ranges(); len(r.ranges) > 0 {
			found = append(found, r)
		} else if r.catalog.Head() != nil { // not to be taken for an empty location
			none = &archive.DamageError{Key: name + "/base/*/manifest.json", Why: "is missing: the archive has a log, but no complete base"}
		}
	}
	if len(found) == 0 {
		return nil, none
	}
	return found, nil
}

// only refuses to guess among archives: the newest may be that of an empty cluster made by accident.
func only(readers []reader) (reader, error) {
	if len(readers) == 1 {
		return readers[0], nil
	}
	var choices []string
	for _, r := range readers {
		choices = append(choices, fmt.Sprintf("%s (%s to %s)", r.Name, archive.FormatTime(r.ranges[0].From()), archive.FormatTime(r.last().To())))
	}
	return reader{}, refuse(control.AmbiguousArchive, "the location has several archives; name one of %s", strings.Join(choices, ", "))
}

func (r reader) last() archive.Range { return r.ranges[len(r.ranges)-1] }
