package robustness

import (
	"context"
	"fmt"
	"math"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"
)

// Recorder collects a Record. It is safe for concurrent use.
type Recorder struct {
	began time.Time // fixed

	mu     sync.Mutex // guards what follows
	record Record
	// pending has, for each instance, when its writer sent the write that has no outcome yet.
	pending map[string]time.Duration
}

// NewRecorder begins the record of an episode, and measures the machine's load until the context ends.
func NewRecorder(ctx context.Context, e Episode, instances []string) *Recorder {
	r := &Recorder{began: time.Now(), record: Record{Episode: e, Instances: instances}, pending: map[string]time.Duration{}}
	go r.measureLoad(ctx)
	return r
}

// Now is the present moment of the record.
func (r *Recorder) Now() time.Duration { return time.Since(r.began) }

// Change calls change with the record, which change must not keep.
func (r *Recorder) Change(change func(*Record)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.record)
}

// Begin records a fault from now on, and returns the function that records its end.
func (r *Recorder) Begin(f Fault) (end func()) {
	var i int
	r.Change(func(record *Record) {
		f.From, f.Until = r.Now(), math.MaxInt64
		i, record.Faults = len(record.Faults), append(record.Faults, f)
	})
	return func() {
		r.Change(func(record *Record) { record.Faults[i].Until = min(record.Faults[i].Until, r.Now()) })
	}
}

// Saw records a status, unless that repeats the last one.
func (r *Recorder) Saw(s Status) {
	r.Change(func(record *Record) {
		last := record.statusAt(math.MaxInt64)
		s.At = last.At
		if s != last {
			s.At = r.Now()
			record.Statuses = append(record.Statuses, s)
		}
	})
}

// Status returns the last status.
func (r *Recorder) Status() (s Status) {
	r.Change(func(record *Record) { s = record.statusAt(math.MaxInt64) })
	return s
}

// WritesFlow reports whether the writer behind the Service has had nothing but acknowledgements for a time, up to now.
func (r *Recorder) WritesFlow(since time.Duration) (flow bool) {
	r.Change(func(record *Record) {
		record.End = r.Now()
		flow = record.End > since
		for _, gap := range record.gaps() {
			flow = flow && (gap.until < record.End-since || gap.until-gap.from < serviceTimeout)
		}
	})
	return flow
}

// HasAcknowledged reports whether an instance has acknowledged a write that was sent after a moment.
func (r *Recorder) HasAcknowledged(instance string, after time.Duration) (has bool) {
	r.Change(func(record *Record) {
		has = slices.ContainsFunc(record.Requests, func(q Request) bool {
			return q.Instance == instance && q.Sent > after && q.acknowledgesWrite()
		})
	})
	return has
}

// Outage is how long ago the last write was acknowledged through the Service.
func (r *Recorder) Outage() (outage time.Duration) {
	r.Change(func(record *Record) {
		gaps := record.gaps()
		outage = r.Now() - gaps[len(gaps)-1].from
	})
	return outage
}

// MayHang reports whether a writer at an instance has a write of which it is too early to say whether it hangs. An episode that
// ended now would hide that.
func (r *Recorder) MayHang() (may bool) {
	r.Change(func(record *Record) {
		for _, sent := range r.pending {
			waited := r.Now() - sent
			may = may || (waited > serviceTimeout && waited < longestWait+lateAfter && !record.silenced(sent, r.Now()))
		}
	})
	return may
}

func (r *Recorder) send(q Request) {
	if q.Client == AtInstance {
		r.Change(func(*Record) { r.pending[q.Instance] = q.Sent })
	}
}

func (r *Recorder) add(q Request) {
	r.Change(func(record *Record) {
		delete(r.pending, q.Instance)
		q.Ended = r.Now()
		record.Requests = append(record.Requests, q)
	})
}

func (r *Recorder) measureLoad(ctx context.Context) {
	const every = 100 * time.Millisecond
	var samples, runnable float64
	for ctx.Err() == nil {
		before := time.Now()
		time.Sleep(every)
		stall := time.Since(before) - every
		samples, runnable = samples+1, runnable+runnableThreads()
		r.Change(func(record *Record) {
			record.Load = Load{max(record.Load.LongestStall, stall), runnable / samples / float64(runtime.NumCPU())}
		})
	}
}

// runnableThreads is the kernel's count, without the caller. It is 0 if the kernel does not tell.
func runnableThreads() float64 {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	var average float64
	var runnable int
	if _, err := fmt.Sscanf(string(text), "%f %f %f %d/", &average, &average, &average, &runnable); err != nil {
		return 0
	}
	return float64(runnable - 1)
}
