package archive_test

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/cloud"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// listingOrder gives the place of the n-th segment, or of another object, in a store's listings. Equal places go by key.
type listingOrder func(key string, n int) int

// moved lists the segments from first to last behind the one with the number to, as a clock that steps would.
func moved(first, last, to int) listingOrder {
	return func(_ string, n int) int {
		if n >= first && n <= last {
			return to
		}
		return n
	}
}

func byHash(key string, _ int) int { return int(crc32.ChecksumIEEE([]byte(key))) }

// startRule is what a store makes of StartAfter. It returns the keys that are left, in their order.
type startRule func(keys []string, after string) []string

var startRules = map[string]startRule{
	"filters by key": func(keys []string, after string) []string {
		return slices.DeleteFunc(keys, func(key string) bool { return key <= after })
	},
	"goes on behind that object": func(keys []string, after string) []string { return keys[slices.Index(keys, after)+1:] },
}

// listUnordered answers the listings of objects. Those of folders are left to fakeS3.
func listUnordered(s *fakeS3, order listingOrder, start startRule) {
	places := map[string]int{}
	for n, key := range s.below("default/log/") {
		places[key] = order(key, n)
	}
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		q := r.URL.Query()
		if !q.Has("list-type") || q.Has("delimiter") {
			return false
		}
		keys := s.below(q.Get("prefix"))
		slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(places[a], places[b]) })
		position, after, _ := strings.Cut(cmp.Or(q.Get("continuation-token"), "0,"+q.Get("start-after")), ",")
		from, _ := strconv.Atoi(position)
		most, _ := strconv.Atoi(q.Get("max-keys"))
		keys = start(keys, after)[from:]
		page := []byte("<ListBucketResult>")
		if len(keys) > most {
			const more = "<IsTruncated>true</IsTruncated><NextContinuationToken>%d,%s</NextContinuationToken>"
			page = fmt.Appendf(page, more, from+most, after)
		}
		for _, key := range keys[:min(most, len(keys))] {
			const object = "<Contents><Key>%s</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"
			page = fmt.Appendf(page, object, key)
		}
		_, _ = w.Write(append(page, "</ListBucketResult>"...))
		return true
	}
}

// countTo fills a store with an empty base and so many segments, each with an INCR n. It returns the offset behind them.
func countTo(t *testing.T, s *fakeS3, segments int) (end int64) {
	a, ctx := archive.Archive{Bucket: s, Name: "default"}, t.Context()
	write := func(o archive.Object, err error) { must(t, errors.Join(err, a.Write(ctx, o))) }
	at := archive.Mark{Time: time.Now().Add(-time.Hour).UnixMilli()}
	timeline := &archive.Timeline{Generation: 1, ID: fmt.Sprintf("%040d", 1)}
	base, file := archive.Base{Timeline: timeline, Time: at.Time}, rdb.Common.AppendHeader(nil)
	write(base.EncodePart(0, rdb.AppendEOF(file, rdb.Checksum(0, file))))
	must(t, a.WriteManifest(ctx, base, archive.Manifest{Parts: 1}))
	for range segments {
		at.Time += 1000
		stream := resp.AppendCommand(streamclock.Append(nil, at.Time), []byte("INCR"), []byte("n"))
		segment := archive.Segment{Timeline: timeline, From: at.Offset, To: at.Offset + int64(len(stream)), Time: at.Time}
		write(segment.Encode(archive.Index{Marks: []archive.Mark{at}}, stream))
		at.Offset = segment.To
	}
	return at.Offset
}

// On rclone 1.73, which lists by age, a restore exited with 0 and lacked the last writes. Other orders made an archive
// look damaged.
func TestARestoreIsCompleteInWhateverOrderTheStoreLists(t *testing.T) {
	t.Parallel()
	for name, order := range map[string]listingOrder{"by a hash": byHash, "by age": moved(450, 499, 349)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &fakeS3{}
			l := s.start(t)
			countTo(t, s, 500)
			listUnordered(s, order, startRules["goes on behind that object"])
			l.restore().Must("500", "GET", "n")
			s.remove(s.below("default/log/")[400])
			l.expect(control.Damaged, "missing", "verify")
		})
	}
}

func TestACatalogHasAllSegmentsInWhateverOrderTheStoreLists(t *testing.T) {
	const segments = 1300 // more than a page
	s := &fakeS3{}
	l := s.start(t)
	for name, value := range l.env {
		t.Setenv(name, value)
	}
	end := countTo(t, s, segments)
	for name, order := range map[string]listingOrder{
		"by a hash": byHash, "backwards": func(_ string, n int) int { return -n },
		"the end comes first": moved(1250, 1299, -1), "the end fills the first sample": moved(1250, 1299, 149),
		"the end fills the first page": moved(1250, 1299, 949), "the first comes last": moved(0, 0, segments),
		"an early one comes last": moved(7, 7, segments), "the last but one comes last": moved(1298, 1298, segments),
		"a stretch comes last": moved(150, 260, segments),
	} {
		for rule, start := range startRules {
			listUnordered(s, order, start)
			for _, load := range []func(archive.Archive) (*archive.Catalog, error){
				func(a archive.Archive) (*archive.Catalog, error) { return a.Outline(t.Context()) },
				func(a archive.Archive) (*archive.Catalog, error) { return a.Summary(t.Context()) },
			} {
				store, err := cloud.Open(t.Context(), l.url, cloud.Options{})
				must(t, err)
				a := archive.Archive{Bucket: store, Name: "default"}
				catalog, err := load(a)
				must(t, err)
				span, _ := catalog.Current()
				exact, err := a.Expand(t.Context(), span, span.LastBase(), archive.Mark{Offset: end})
				if err != nil || exact.End() != end || len(exact.Log) != segments {
					t.Errorf("%s, and the store %s: %d segments lead to %d of %d: %v", name, rule, len(exact.Log), exact.End(), end, err)
				}
				must(t, store.Close())
			}
		}
	}
}
