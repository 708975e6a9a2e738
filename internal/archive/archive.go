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

// Init creates the archive, or checks the format of an existing one.
func (a Archive) Init(ctx context.Context) error {
	if err := a.checkFormat(ctx); !errors.Is(err, bucket.ErrNotFound) {
		return err
	}
	err := a.Bucket.Put(ctx, a.key(markerKey), fmt.Appendf(nil, "{\"format\":%d}\n", Format))
	if errors.Is(err, bucket.ErrExists) {
		return a.checkFormat(ctx)
	}
	return err
}

func (a Archive) checkFormat(ctx context.Context) error {
	data, err := a.Bucket.Get(ctx, a.key(markerKey))
	if err != nil {
		return err
	}
	var m marker
	if err := json.Unmarshal(data, &m); err != nil || m.Format < 1 {
		return a.damaged(markerKey, errors.New("it names no format"))
	}
	if m.Format > Format {
		return fmt.Errorf("archive %s has format %d, and this program knows format %d: use a newer lockstep-archiver", a.Name, m.Format, Format)
	}
	return nil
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
func FormatTime(millis int64) string { return Time(millis).Format("2006-01-02T15:04:05.000Z") }
