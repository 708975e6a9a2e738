package archive

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// Objects are written once, so each change of the retention is an object of its own. Its key says everything, since
// a lifecycle rule may take the content offline.

const retentionFolder = "retention/"

var retentionPattern = regexp.MustCompile(`^` + retentionFolder + `(\d{6})-(\d{1,15})\.json$`)

// RetentionRecord is the retention that an archiver was last told.
type RetentionRecord struct {
	Number int64         // counts the changes from 1; 0: nothing is recorded
	Period time.Duration // 0 keeps everything
}

// ReadRetention returns the newest record.
func (a Archive) ReadRetention(ctx context.Context) (newest RetentionRecord, _ error) {
	for key, err := range a.Bucket.List(ctx, bucket.Query{Folder: a.key(retentionFolder)}) {
		if err != nil {
			return RetentionRecord{}, err
		}
		if m := retentionPattern.FindStringSubmatch(strings.TrimPrefix(key, a.key(""))); m != nil && number(m[1]) > newest.Number {
			newest = RetentionRecord{Number: number(m[1]), Period: time.Duration(number(m[2])) * time.Millisecond}
		}
	}
	return newest, nil
}

// WriteRetention adds a record.
func (a Archive) WriteRetention(ctx context.Context, r RetentionRecord) error {
	millis := (r.Period + time.Millisecond - 1).Milliseconds() // rounded up, because 0 has another meaning
	err := a.Bucket.Put(ctx, a.key(fmt.Sprintf("%s%06d-%d.json", retentionFolder, r.Number, millis)), []byte("{}\n"))
	if errors.Is(err, bucket.ErrExists) { // the answer to an earlier attempt was lost
		return nil
	}
	return err
}
