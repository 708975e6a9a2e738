// Package archive is the format of a continuous backup, which
// docs/internals/archive-format.md specifies: snapshots (bases) and segments of the
// replication stream, as objects that are written once.
//
// Equal replication ID and offset mean equal bytes, so writers need no lock, and
// the keys alone say what can be restored. Times are Unix milliseconds.
// Package archiver writes an archive, and package restore reads one.
package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Format is the version that this package reads and writes.
const Format = 1

const markerKey = "archive.json"

// DamageError names an object that is missing or corrupt.
type DamageError struct {
	Key string // relative to the location
	Why string
}

func (e *DamageError) Error() string { return "object " + e.Key + " " + e.Why }

// IsDamage reports whether err is a DamageError.
func IsDamage(err error) bool {
	_, ok := errors.AsType[*DamageError](err)
	return ok
}

// Archive is one folder of a location. It is safe for concurrent use.
type Archive struct {
	Bucket bucket.Bucket
	Name   string
}

type marker struct {
	Format int `json:"format"`
}

var validName = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$`)

// CheckName validates the name of an archive or a backup.
func CheckName(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf("the name %.300q is not valid: use up to 253 letters and digits, with '.', '_' or '-' between them", name)
	}
	return nil
}

// Init creates the archive, or checks the format of an existing one. It proves that objects can be
// written and read by leaving a small one, which retention removes: a locked bucket would refuse a deletion now.
func (a Archive) Init(ctx context.Context, now time.Time) error {
	missing, err := a.checkFormat(ctx)
	if err == nil && missing {
		err = a.Bucket.Put(ctx, a.key(markerKey), fmt.Appendf(nil, "{\"format\":%d}\n", Format))
	}
	if err != nil && !errors.Is(err, bucket.ErrExists) {
		return err
	}
	probe, err := encode(probeKey(now.UnixMilli()), Index{}, nil)
	if err == nil {
		err = a.Write(ctx, probe)
	}
	if err == nil {
		_, _, err = a.readObject(ctx, probe.key)
	}
	return err
}

// checkFormat fails only for a newer format. The marker is the oldest object, and so
// the first that a lifecycle rule removes or takes offline; nothing else depends on it.
func (a Archive) checkFormat(ctx context.Context) (missing bool, _ error) {
	data, err := a.Bucket.Get(ctx, a.key(markerKey))
	var m marker
	if err == nil && json.Unmarshal(data, &m) == nil && m.Format > Format {
		return false, fmt.Errorf("archive %s has format %d, and this program knows format %d: use a newer lockstep-archiver", a.Name, m.Format, Format)
	}
	return errors.Is(err, bucket.ErrNotFound), nil
}

func (a Archive) key(relative string) string { return a.Name + "/" + relative }

func (a Archive) damaged(key string, why error) error {
	return &DamageError{Key: a.key(key), Why: "is damaged: " + why.Error()}
}

// get reads an object that has to exist.
func (a Archive) get(ctx context.Context, key string) ([]byte, error) {
	data, err := a.Bucket.Get(ctx, a.key(key))
	switch {
	case errors.Is(err, bucket.ErrNotFound):
		return nil, &DamageError{Key: a.key(key), Why: "is missing"}
	case errors.Is(err, bucket.ErrTooLarge):
		return nil, a.damaged(key, bucket.ErrTooLarge)
	case errors.Is(err, bucket.ErrOffline):
		return nil, &DamageError{Key: a.key(key), Why: "is in an offline storage class: bring it back with the store's tools"}
	}
	return data, err
}

// Time converts a time of the archive; 0 becomes the zero Time.
func Time(millis int64) time.Time {
	if millis == 0 {
		return time.Time{}
	}
	return time.UnixMilli(millis).UTC()
}

// FormatTime formats a time as --until takes it.
func FormatTime(millis int64) string { return Time(millis).Format(control.TimeFormat) }
