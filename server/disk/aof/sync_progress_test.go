package aof

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/disk/diskpace"
	"github.com/lockstep-db/lockstep/server/replication"
)

// diskSpeed is how long a sync takes: a latency, and the time for its bytes.
type diskSpeed struct {
	latency        time.Duration
	bytesPerSecond int64
}

// crawling is a disk that only takes time, at a speed that may change.
type crawling struct {
	Disk
	speed *atomic.Pointer[diskSpeed]
}

type crawlingFile struct {
	File
	speed *atomic.Pointer[diskSpeed]
	dirty *atomic.Int64
}

func (d crawling) Create(path string) (File, error) {
	file, err := d.Disk.Create(path)
	return crawlingFile{file, d.speed, new(atomic.Int64)}, err
}

func (f crawlingFile) Write(p []byte) (int, error) {
	f.dirty.Add(int64(len(p)))
	return len(p), nil
}

func (crawlingFile) Allocate(int64, int64) error { return nil }

func (f crawlingFile) Sync() error {
	speed := f.speed.Load()
	time.Sleep(speed.latency + time.Duration(f.dirty.Swap(0)*int64(time.Second)/speed.bytesPerSecond))
	return nil
}

// crawlingLog begins on a fast disk, and returns a way to change that.
func crawlingLog(t *testing.T, dir string, policy Policy) (*Log, func(*diskSpeed)) {
	disk := crawling{speed: new(atomic.Pointer[diskSpeed])}
	disk.speed.Store(&diskSpeed{time.Millisecond, 500e6})
	where, began := Where{FS: disk, Dir: dir + "/appendonlydir", Name: "appendonly.aof"}, time.Now()
	meter := diskio.NewMeter(func() time.Duration { return time.Since(began) }, nil)
	l := New(Options{Where: where, Policy: policy, MaxWaiting: 64 << 20, Meter: meter}, nil)
	t.Cleanup(func() { l.Close() })
	l.Restart("", origin(), func(error) {})
	return l, disk.speed.Store
}

func commitNow(l *Log, command []byte) {
	l.Append(command)
	l.Commit()
	l.Flush()
}

// The first mechanism took latency for bandwidth, and stopped all writers for whole syncs.
func TestPacedWritersWaitBrieflyAndKeepTheUnsyncedWritesYoung(t *testing.T) {
	const second, unlimited, step, seconds = time.Second, 1e12, 50 * time.Millisecond, 80
	for name, row := range map[string]struct {
		disk              diskSpeed
		offered, accepted int // bytes a second; the second is the least
		oldest            time.Duration
	}{
		"a disk that keeps up":         {diskSpeed{0, 5e6}, 4e6, 4e6, 3 * second},
		"four times the bandwidth":     {diskSpeed{0, 2e6}, 8e6, 1.8e6, 12 * second},
		"ten times the bandwidth":      {diskSpeed{0, 1e6}, 10e6, 0.8e6, 25 * second},
		"syncs of 3 s":                 {diskSpeed{3 * second, unlimited}, 2e6, 1.9e6, 7 * second},
		"syncs of 10 s":                {diskSpeed{10 * second, unlimited}, 2e6, 1.5e6, 21 * second},
		"latency and little bandwidth": {diskSpeed{2 * second, 2e6}, 6e6, 0.9e6, 18 * second},
	} {
		dir := t.TempDir()
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, setSpeed := crawlingLog(t, dir, EverySecond)
				command := set("k", strings.Repeat("v", row.offered/int(second/step)))
				for range 3 * second / step {
					commitNow(l, command)
					time.Sleep(step)
				}
				setSpeed(&row.disk)
				var gate diskpace.Gate
				var accepted int
				var waited, longestWait, oldest time.Duration
				for range seconds * second / step {
					gate.Refill(l.Backlog().SyncLimit(), step)
					if gate.Closed() {
						waited += step
					} else {
						commitNow(l, command)
						gate.Spend(len(command))
						accepted, waited = accepted+len(command), 0
					}
					time.Sleep(step)
					longestWait, oldest = max(longestWait, waited), max(oldest, l.UnsyncedFor())
				}
				t.Logf("%d bytes a second, a wait of %v, a write unsynced for %v", accepted/seconds, longestWait, oldest)
				if accepted/seconds < row.accepted || longestWait > 2*second || oldest > row.oldest {
					t.Errorf("want %d bytes a second, and %v at most", row.accepted, row.oldest)
				}
			})
		})
	}
}

func TestSyncLagCountsOnlyWhatTheDiskIsLateWith(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		l, setSpeed := crawlingLog(t, dir, Never)
		commitNow(l, set("k", "v"))
		time.Sleep(time.Hour)
		setSpeed(&diskSpeed{time.Minute, 1e6})
		l.SetPolicy(EverySecond)
		time.Sleep(40 * time.Second)
		if lag := l.Progress().SyncLag; lag < 40*time.Second || lag > 42*time.Second {
			t.Errorf("40 s after a write became due, the lag is %v", lag)
		}
		l.o.Meter.Progressed() // a snapshot
		if stall := l.Progress().SinceOwnProgress; stall < 39*time.Second {
			t.Errorf("the sync has made progress %v ago", stall)
		}
		time.Sleep(time.Minute)
		commitNow(l, replication.Ping)
		time.Sleep(time.Minute)
		if lag, age := l.Progress().SyncLag, l.UnsyncedFor(); lag != 0 || age != 0 || l.AheadOfDisk() {
			t.Errorf("with only a heartbeat to sync, the lag is %v, and a write is %v old", lag, age)
		}
	})
}

func TestASyncIsLateAfterTenSecondsUnderEverySecond(t *testing.T) {
	for _, policy := range []Policy{EverySecond, Never} {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			l, setSpeed := crawlingLog(t, dir, policy)
			time.Sleep(time.Minute)
			setSpeed(&diskSpeed{20 * time.Second, 1e9})
			commitNow(l, set("k", strings.Repeat("v", syncBytes))) // that begins a sync under any policy
			for _, want := range []bool{false, policy == EverySecond, false} {
				time.Sleep(8 * time.Second)
				if got := l.SyncIsLate(); got != want {
					t.Errorf("policy %v, a write unsynced for %v: late is %t", policy, l.UnsyncedFor(), got)
				}
			}
		})
	}
}

func TestSyncsBesideASnapshotDoNotRaiseTheBandwidth(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		l, setSpeed := crawlingLog(t, dir, EverySecond)
		bandwidthAt := func(bytesPerSecond int64) float64 {
			setSpeed(&diskSpeed{0, bytesPerSecond})
			for range 3 {
				commitNow(l, set("k", strings.Repeat("v", 3e6)))
				time.Sleep(5 * time.Second)
			}
			return l.Backlog().Bandwidth
		}
		before := bandwidthAt(3e6)
		endSnapshot := l.o.Meter.BeginSnapshot()
		beside := bandwidthAt(30e6)
		endSnapshot()
		if after := bandwidthAt(30e6); beside > before || after < 5*before {
			t.Errorf("the bandwidth is %.0f before a snapshot, %.0f beside it, and %.0f after it", before, beside, after)
		}
	})
}
