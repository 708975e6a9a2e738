package archive

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

const (
	// sampleSize is how many segments an outline lists at a time.
	sampleSize = 200
	// ParallelUploads is how many segments an archiver uploads at once: 160 MiB/s at 150 ms a request.
	ParallelUploads = 6
	// tailSize is how many of a timeline's last segments may lie behind uploads that were cut off, also repeatedly.
	tailSize = 4 * ParallelUploads

	unbounded = math.MaxInt64
)

// Outline is a Catalog whose cost does not grow with the log. It lists the bases, and the
// beginning and end of each timeline, and assumes that nothing between those was lost.
// Expand checks that for the part that is needed.
func (a Archive) Outline(ctx context.Context) (*Catalog, error) {
	return bucket.Relisting(func() (*Catalog, error) { return a.load(ctx, a.sampleLog) })
}

// Summary is a Catalog from a listing of all keys, so it has every hole and every flush.
func (a Archive) Summary(ctx context.Context) (*Catalog, error) {
	return bucket.Relisting(func() (*Catalog, error) { return a.load(ctx, a.summarizeLog) })
}

// load calls list for each timeline, with the sorted offsets of its bases and forks.
func (a Archive) load(ctx context.Context, list func(context.Context, *Timeline, []int64) ([]Segment, error)) (*Catalog, error) {
	var bases []Base
	var timelines []*Timeline
	group, running := parallel(ctx)
	group.Go(func() (err error) { _, err = a.checkFormat(running); return err })
	group.Go(func() (err error) { bases, err = a.ListBases(running); return err })
	group.Go(func() (err error) { timelines, err = a.ListTimelines(running); return err })
	if err := group.Wait(); err != nil {
		return nil, err
	}
	c, landmarks := &Catalog{summary: true}, map[string][]int64{}
	for _, b := range bases {
		c.AddBase(b)
		landmarks[b.Timeline.ID] = append(landmarks[b.Timeline.ID], b.Offset)
	}
	for _, t := range timelines {
		landmarks[t.Parent] = append(landmarks[t.Parent], t.Start)
	}
	logs := make([][]Segment, len(timelines))
	group, running = parallel(ctx)
	for i, t := range timelines {
		group.Go(func() error {
			marks := slices.Sorted(slices.Values(landmarks[t.ID]))
			log, err := list(running, t, marks)
			if beginsLate := len(log) > 0 && len(marks) > 0 && log[0].From > marks[0]; beginsLate && err == nil {
				log, err = a.summarizeLog(running, t, nil) // only a listing of all keys shows that none was passed over
			}
			if err == nil {
				log, err = a.fillHoles(running, log)
			}
			if err == nil {
				log, err = a.dropUnfinished(running, log)
			}
			logs[i] = compact(log)
			return err
		})
	}
	err := group.Wait()
	for _, s := range slices.Concat(logs...) {
		c.AddSegment(s)
	}
	return c, err
}

// ListBases returns the bases that have a manifest.
func (a Archive) ListBases(ctx context.Context) ([]Base, error) {
	return bucket.Relisting(func() ([]Base, error) { return a.listBases(ctx) })
}

func (a Archive) listBases(ctx context.Context) (bases []Base, _ error) {
	q := bucket.Query{Folder: a.key("base/"), Limit: 1000}
	for n := q.Limit; n == q.Limit; {
		n = 0
		for key, err := range a.Bucket.List(ctx, q) {
			if err != nil {
				return nil, err
			}
			n, q.After = n+1, key
			if b, ok := parseBase(strings.TrimPrefix(key, a.key(""))); ok && key == a.key(b.Key()) {
				bases = append(bases, b)
			} else if ok {
				q.After = max(key, a.key(b.folder()+"a")) // behind the numbered parts, before the manifest
			}
		}
	}
	return bases, nil
}

// ListTimelines returns the timelines that have a log.
func (a Archive) ListTimelines(ctx context.Context) (timelines []*Timeline, _ error) {
	names, err := a.Bucket.Folders(ctx, a.key("log/"))
	for _, name := range names {
		if t, ok := parseFolder(name); ok {
			timelines = append(timelines, t)
		}
	}
	return timelines, err
}

// logQuery selects the segments that begin at or after offset from, and before to.
func (a Archive) logQuery(t *Timeline, from, to int64) bucket.Query {
	q := bucket.Query{Folder: a.key("log/" + t.String() + "/")}
	if from > 0 {
		q.After = fmt.Sprintf("%s%018d", q.Folder, from)
	}
	if to != unbounded {
		q.Before = fmt.Sprintf("%s%018d", q.Folder, to)
	}
	return q
}

// visitLog lists segments until visit returns false or q.Limit is reached.
func (a Archive) visitLog(ctx context.Context, t *Timeline, q bucket.Query, visit func(Segment) bool) error {
	keys, strays := 0, 0
	for key, err := range a.Bucket.List(ctx, q) {
		if err != nil {
			return err
		}
		keys, q.After = keys+1, key
		if s, ok := t.parseSegment(strings.TrimPrefix(key, q.Folder)); !ok {
			strays++
		} else if !visit(s) {
			return nil
		}
	}
	if strays == 0 || keys != q.Limit {
		return nil
	}
	q.Limit = strays // or a stray object would make the log seem to end here
	return a.visitLog(ctx, t, q, visit)
}

func (a Archive) listLog(ctx context.Context, t *Timeline, q bucket.Query, limit int) (log []Segment, err error) {
	q.Limit = limit
	err = a.visitLog(ctx, t, q, func(s Segment) bool {
		log = append(log, s)
		return true
	})
	return log, err
}

// sampleLog gallops to the end of a timeline, since stores list only forwards.
// What it jumps over becomes part of the segment that it lands on.
func (a Archive) sampleLog(ctx context.Context, t *Timeline, landmarks []int64) (log []Segment, _ error) {
	for q := a.logQuery(t, 0, unbounded); ; q.After = a.key(log[len(log)-1].Key()) {
		sample, err := a.listLog(ctx, t, q, sampleSize)
		if log = append(log, sample...); err != nil || len(sample) < sampleSize {
			return log, err
		}
		last := sample[len(sample)-1]
		stride := last.To - sample[0].From
		var targets []int64
		if n := len(landmarks); n > 0 && landmarks[n-1]-stride/2 > last.To {
			targets, landmarks = []int64{landmarks[n-1] - stride/2}, nil // most timelines end at a fork
		} else {
			for i := range 8 {
				targets = append(targets, last.To+stride<<i)
			}
		}
		landing, err := a.farthest(ctx, t, targets)
		if err != nil {
			return nil, err
		}
		if len(landing) > 0 {
			landing[0].From, landing[0].Flush = last.To, false
			log = append(log, landing...)
		}
	}
}

// farthest returns the segments at the last of the offsets that lies before the timeline's tail, which is never jumped over.
func (a Archive) farthest(ctx context.Context, t *Timeline, offsets []int64) (found []Segment, _ error) {
	probe := func(ctx context.Context, i int) ([]Segment, error) {
		return a.listLog(ctx, t, a.logQuery(t, offsets[i], unbounded), tailSize)
	}
	for log, err := range Prefetch(ctx, len(offsets), 1, func(int) int64 { return 0 }, probe) {
		if err != nil {
			return nil, err
		}
		if len(log) == tailSize && !log[0].Open {
			found = log
		}
	}
	return found, nil
}

// summarizeLog lists the stretches between landmarks in parallel.
func (a Archive) summarizeLog(ctx context.Context, t *Timeline, landmarks []int64) (all []Segment, _ error) {
	bounds := slices.Compact(slices.Concat([]int64{0}, landmarks, []int64{unbounded}))
	stretch := func(ctx context.Context, i int) (log []Segment, err error) {
		n := 0
		err = a.visitLog(ctx, t, a.logQuery(t, bounds[i], bounds[i+1]), func(s Segment) bool {
			if log, n = append(log, s), n+1; n%sampleSize == 0 {
				log = compact(log)
			}
			return true
		})
		return log, err
	}
	for log, err := range Prefetch(ctx, len(bounds)-1, 8, func(int) int64 { return 1 }, stretch) {
		if err != nil {
			return nil, err
		}
		all = append(all, log...)
	}
	return all, nil
}

// segmentsAt lists the segments that begin at an offset. The query is so narrow that the store's order does not matter.
func (a Archive) segmentsAt(ctx context.Context, t *Timeline, offset int64) ([]Segment, error) {
	q := a.logQuery(t, 0, unbounded)
	q.After = fmt.Sprintf("%s%018d", q.Folder, offset)
	q.Before = q.After + "~"
	return a.listLog(ctx, t, q, 0)
}

// fillHoles asks for each segment that seems to be missing before another. A listing passes over a segment that is
// uploaded meanwhile, and over one that the store lists out of order.
func (a Archive) fillHoles(ctx context.Context, log []Segment) (filled []Segment, _ error) {
	var end int64
	for _, s := range log {
		for end = max(end, s.Timeline.Start); end < s.From; {
			found, err := a.segmentsAt(ctx, s.Timeline, end)
			if err != nil {
				return nil, err
			}
			if found = slices.DeleteFunc(found, func(f Segment) bool { return f.To == end }); len(found) == 0 {
				break
			}
			for _, f := range found {
				filled, end = append(filled, f), max(end, f.To)
			}
		}
		filled, end = append(filled, s), max(end, s.To)
	}
	return filled, nil
}

// compact merges the segments of a timeline, except for its tail.
func compact(log []Segment) []Segment {
	c, tail := Catalog{summary: true}, max(0, len(log)-tailSize)
	for _, s := range log[:tail] {
		c.AddSegment(s)
	}
	return append(c.segments, log[tail:]...)
}

// dropUnfinished leaves out the segments that have overtaken an upload which is still
// running, or was cut off by a kill. The log ends before that hole, which is no damage.
func (a Archive) dropUnfinished(ctx context.Context, log []Segment) ([]Segment, error) {
	if len(log) == 0 {
		return nil, nil
	}
	behind, hole, end := -1, int64(0), log[0].Timeline.Start
	for i, s := range log {
		if s.From > end {
			behind, hole = i, end
		}
		end = max(end, s.To)
	}
	if behind < max(0, len(log)-tailSize) {
		return log, nil
	}
	last := log[len(log)-1]
	switch index, _, err := a.readObject(ctx, last.Key()); {
	case err != nil && !IsDamage(err):
		return nil, err
	case last.From-index.InFlight > hole:
		return log, nil
	}
	return a.dropUnfinished(ctx, log[:behind])
}
