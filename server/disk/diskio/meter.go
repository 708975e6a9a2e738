package diskio

import (
	"sync"
	"time"
)

// Meter records the operations that wait for one disk, and the disk's progress. A nil Meter records nothing.
type Meter struct {
	now    func() time.Duration // any goroutine may call it
	device func() (completed uint64, known bool)

	mu         sync.Mutex
	waiting    map[*operation]struct{}
	progressAt time.Duration // 0: never
	ownAt      time.Duration // the same, without what only the device's counter shows
	completed  uint64        // the device's counter at sampledAt
	sampledAt  time.Duration // 0: there is no recent sample
	snapshots  int           // how many are being written
}

// Waits says how long the disk keeps the server waiting.
type Waits struct {
	// Writing is how long the oldest write or sync has waited, and Changing the oldest other operation; 0: there is none.
	Writing, Changing time.Duration
	// SinceProgress is how long ago the disk has last completed something; 0: it never has.
	SinceProgress time.Duration
	// SinceOwnProgress is the same for this process. Others may keep a device busy that never ends this process's sync.
	SinceOwnProgress time.Duration
}

type operation struct {
	began  time.Duration
	writes bool
}

const (
	// sampleAfter is from which stall on the device's counters are read. A working disk never gets there.
	sampleAfter = time.Second
	// samplePeriod is the least time between two samples.
	samplePeriod = 250 * time.Millisecond
	// sampleLasts is from which age on a sample is of an earlier stall, and says nothing of the present one.
	sampleLasts = 5 * time.Second
)

// NewMeter returns a Meter that reads a monotonic clock. device, unless nil, is the result of DeviceCounter.
func NewMeter(now func() time.Duration, device func() (completed uint64, known bool)) *Meter {
	return &Meter{now: now, device: device, waiting: map[*operation]struct{}{}}
}

// Write runs f, which returns when the device has some bytes. Its success counts as progress, so f must not be a write
// that only reaches the page cache.
func (m *Meter) Write(f func() error) error { return m.wait(true, f) }

// Buffer runs f, which writes to the page cache. That waits when the file system is frozen, or the cache is full.
func (m *Meter) Buffer(f func() error) error { return m.wait(false, f) }

// wait times f as a write. completes says that the success of f is progress.
func (m *Meter) wait(completes bool, f func() error) error {
	defer m.begin(true)()
	err := f()
	if err == nil && completes {
		m.Progressed()
	}
	return err
}

// Change runs f, which does anything else with files.
func (m *Meter) Change(f func() error) error {
	defer m.begin(false)()
	return f()
}

func (m *Meter) begin(writes bool) (end func()) {
	if m == nil {
		return func() {}
	}
	op := &operation{m.now(), writes}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.waiting[op] = struct{}{}
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.waiting, op)
	}
}

// Progressed records that the device has completed something, for a caller that times its own waits.
func (m *Meter) Progressed() {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.progressAt = m.now()
	m.ownAt = m.progressAt
}

// BeginSnapshot records that a snapshot shares the disk with the AOF, until end is called.
func (m *Meter) BeginSnapshot() (end func()) {
	m.addSnapshots(1)
	return func() { m.addSnapshots(-1) }
}

// HasSnapshot reports whether a snapshot is being written to the disk.
func (m *Meter) HasSnapshot() bool { return m.addSnapshots(0) > 0 }

func (m *Meter) addSnapshots(n int) (total int) {
	if m == nil {
		return 0
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.snapshots += n
	return m.snapshots
}

// Observe adds the Meter's operations, and the disk's progress, to the waits that the caller has timed itself. It never
// waits for the disk.
func (m *Meter) Observe(writing, changing time.Duration) Waits {
	o := Waits{Writing: writing, Changing: changing}
	if m == nil {
		return o
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	for op := range m.waiting {
		if op.writes {
			o.Writing = max(o.Writing, now-op.began)
		} else {
			o.Changing = max(o.Changing, now-op.began)
		}
	}
	if min(max(o.Writing, o.Changing), now-m.progressAt) >= sampleAfter {
		m.sample(now)
	}
	if m.progressAt > 0 {
		o.SinceProgress = max(1, now-m.progressAt)
	}
	if m.ownAt > 0 {
		o.SinceOwnProgress = max(1, now-m.ownAt)
	}
	return o
}

// sample takes it for progress if the device's counter has moved since a recent sample.
func (m *Meter) sample(now time.Duration) {
	if m.device == nil || now-m.sampledAt < samplePeriod {
		return
	}
	completed, known := m.device()
	if !known {
		return
	}
	recent := m.sampledAt > 0 && now-m.sampledAt < sampleLasts
	if recent && completed != m.completed {
		m.progressAt = max(m.progressAt, m.sampledAt) // the work was completed no earlier than that
	}
	m.completed, m.sampledAt = completed, now
}
