package archive_test

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// month fills a store with 30 days of a base a day, a failover a week, and perDay segments a day,
// each with an INCR n. Only the last two days can be downloaded. It returns a time on the last.
func month(t testing.TB, s *fakeS3, perDay int) (noon time.Time) {
	a, ctx := archive.Archive{Bucket: s, Name: "default"}, t.Context()
	write := func(o archive.Object, err error) { must(t, errors.Join(err, a.Write(ctx, o))) }
	at, timeline := archive.Mark{Time: time.Now().Add(-30 * 24 * time.Hour).UnixMilli()}, &archive.Timeline{}
	for day := range 30 {
		if day%7 == 0 {
			timeline = &archive.Timeline{Generation: timeline.Generation + 1, ID: fmt.Sprintf("%040d", day+1), Start: at.Offset, Parent: timeline.ID}
		}
		file := rdb.Encoder{Buf: rdb.AppendSelectDB(rdb.Common.AppendHeader(nil), 0, 2, 0)}
		for key, value := range map[string]int{"n": day * perDay, "other": 0} {
			file.Type(rdb.ShapeString)
			file.String([]byte(key))
			file.Int(int64(value))
		}
		base := archive.Base{Timeline: timeline, Offset: at.Offset, Time: at.Time}
		write(base.EncodePart(0, rdb.AppendEOF(file.Buf, rdb.Checksum(0, file.Buf))))
		must(t, a.WriteManifest(ctx, base, archive.Manifest{Parts: 1, Keys: 2}))
		noon = archive.Time(at.Time).Add(12*time.Hour + time.Second)
		for range perDay {
			at.Time += (24 * time.Hour).Milliseconds() / int64(perDay)
			stream := resp.AppendCommand(streamclock.Append(nil, at.Time), []byte("INCR"), []byte("n"))
			segment := archive.Segment{Timeline: timeline, From: at.Offset, To: at.Offset + int64(len(stream)), Time: at.Time}
			if day < 28 {
				must(t, s.Put(ctx, "default/"+segment.Key(), nil))
			} else {
				write(segment.Encode(archive.Index{Marks: []archive.Mark{at}}, stream))
			}
			at.Offset = segment.To
		}
	}
	return noon
}

func TestStartAndRestoreListOnlyWhatTheyNeed(t *testing.T) {
	t.Parallel()
	const perDay = 1000
	s, dir := &fakeS3{}, t.TempDir()
	l := s.start(t)
	noon := month(t, s, perDay)
	frugal := func(job string) {
		if n := s.listed.Swap(0); n > 5*perDay {
			t.Errorf("%s listed %d of %d keys", job, n, 30*perDay)
		}
	}
	l.restore("--until", stamp(noon)).Must("29500", "GET", "n")
	frugal("a restore to a time")
	l.expect(control.Restored, "", "restore", dir, "--in-place")
	frugal("a restore")
	source := startServer(t, "--dir", dir)
	source.Client(t).Must("30000", "GET", "n")
	l.run(source, "--retention", "6m").await("following").await("6 minutes: in 15 minutes it deletes 29 of 30 bases").stop()
	frugal("a start")
	if listing := l.listing(); len(listing.Ranges) != 1 || len(listing.Bases) < 30 {
		t.Errorf("listed %+v", listing)
	}
}

// BenchmarkMonth has the objects that the defaults leave, in a store that takes 150 ms for each request.
func BenchmarkMonth(b *testing.B) {
	var hangOnce atomic.Bool
	s := &fakeS3{latency: 150 * time.Millisecond, intercept: func(_ http.ResponseWriter, r *http.Request) bool {
		return uploadsLog(r) && hangOnce.Swap(false) && hang(r)
	}}
	l, dir := s.start(b), b.TempDir()
	month(b, s, int(24*time.Hour/control.DefaultInterval))
	for _, args := range [][]string{{"restore", "--in-place", dir}, {"list"}} {
		p := &process{t: b, cmd: l.command(append(args, "--from", l.url)...)}
		began, peak := time.Now(), 0.0
		must(b, p.cmd.Start())
		// The usage that Wait reports includes this process's memory, from before the exec.
		for now := p.peakMiB(); now > 0; now = p.peakMiB() {
			peak = now
			time.Sleep(20 * time.Millisecond)
		}
		must(b, p.cmd.Wait())
		b.ReportMetric(time.Since(began).Seconds(), "s-"+args[0])
		b.ReportMetric(peak, "MiB-"+args[0])
	}

	source := servertest.StartProcess(b, "--dir", dir, "--appendonly", "yes")
	c, began := source.Client(b), time.Now()
	s.requests.Store(0)
	operator := l.startManaged("--interval", control.DefaultInterval.String(), "--schedule", "@every 48h")
	operator.Sources = []control.Source{{Address: source.Addr}}
	operator.until("it follows", func(s control.Status) bool { return s.Source != "" })
	b.ReportMetric(time.Since(began).Seconds(), "s-start")
	b.ReportMetric(float64(s.requests.Load()), "requests-start")
	archived := func(offset int64) {
		operator.until("the writes are archived", func(s control.Status) bool { return s.Archived.Offset >= offset })
	}
	c.Must("OK", "CONFIG", "SET", "appendonly", "no")
	c.Do("INCR", "n")
	archived(offsetOf(b, c))

	hangOnce.Store(true)
	began = time.Now()
	c.Do("INCR", "n")
	archived(offsetOf(b, c))
	b.ReportMetric(time.Since(began).Seconds(), "s-at-stake")
	b.ReportMetric(operator.peakMiB(), "MiB-run")
}
