package archiver

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

type lockedBucket struct{ bucket.Bucket }

func (lockedBucket) Delete(context.Context, string) error { return fs.ErrPermission }

const dayMillis = 24 * 3600 * 1000

// fourDays has a base and a segment for each of the days 1 to 4, and a retention of
// 7 days. On day 3 another history begins, with lower offsets.
func fourDays(t *testing.T) *Archiver {
	ctx := t.Context()
	store, err := directory.Open(t.TempDir(), false)
	if err != nil {
		t.Fatal(err)
	}
	a := New(Options{Archive: archive.Archive{Bucket: store, Name: "a"}, Retention: 7 * 24 * time.Hour, Log: slog.New(slog.DiscardHandler)})
	write := func(o archive.Object, err error) error { return errors.Join(err, a.Archive.Write(ctx, o)) }
	empty := rdb.Common.AppendHeader(nil)
	empty = rdb.AppendEOF(empty, rdb.Checksum(0, empty))
	timelines := []*archive.Timeline{{Generation: 1, ID: strings.Repeat("b", 40), Start: 900}, {Generation: 2, ID: strings.Repeat("a", 40)}}
	for i := range int64(4) {
		b := archive.Base{Timeline: timelines[i/2], Offset: timelines[i/2].Start + i%2, Time: (i + 1) * dayMillis}
		s := archive.Segment{Timeline: b.Timeline, From: b.Offset, To: b.Offset + 1, Time: b.Time + 1}
		err = errors.Join(err, write(b.EncodePart(0, empty)), a.Archive.WriteManifest(ctx, b, archive.Manifest{Parts: 1}),
			write(s.Encode(archive.Index{}, []byte("x"))))
	}
	if err := errors.Join(err, a.open(ctx)); err != nil {
		t.Fatal(err)
	}
	return a
}

func TestRetention(t *testing.T) {
	for name, c := range map[string]struct {
		today   int64
		fault   func(*Archiver) error
		bases   []int64
		objects int
	}{
		"deletes a day late":                 {today: 9, bases: []int64{1, 2, 3, 4}, objects: 13},
		"keeps newer bases at lower offsets": {today: 10, bases: []int64{2, 3, 4}, objects: 11},
		"deletes an older history":           {today: 11, bases: []int64{3, 4}, objects: 7},
		"keeps the last base for good":       {today: 999, bases: []int64{4}, objects: 5},
		"keeps all if the remaining base is damaged": {today: 999, bases: []int64{1, 2, 3, 4}, objects: 12, fault: func(a *Archiver) error {
			return a.Archive.DeleteParts(t.Context(), a.catalog.Bases[3], 1)
		}},
		"reports a locked bucket": {today: 999, bases: []int64{1, 2, 3, 4}, objects: 13, fault: func(a *Archiver) error {
			a.Archive.Bucket = lockedBucket{a.Archive.Bucket}
			return nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			a, ctx := fourDays(t), t.Context()
			if c.fault != nil {
				if err := c.fault(a); err != nil {
					t.Fatal(err)
				}
			}
			if err := a.prune(ctx, time.UnixMilli(c.today*dayMillis)); (err != nil) != (c.fault != nil) {
				t.Fatalf("prune: %v", err)
			}
			objects := 0
			for key := range a.Archive.Bucket.List(ctx, bucket.Query{}) {
				if !strings.HasPrefix(key, "a/probe/") {
					objects++
				}
			}
			if err := a.open(ctx); err != nil {
				t.Fatal(err)
			}
			var days []int64
			for _, b := range a.catalog.Bases {
				days = append(days, b.Time/dayMillis)
			}
			if !slices.Equal(days, c.bases) || objects != c.objects {
				t.Errorf("bases of the days %v in %d objects, want %v in %d", days, objects, c.bases, c.objects)
			}
		})
	}
}
