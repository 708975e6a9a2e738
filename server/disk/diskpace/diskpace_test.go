package diskpace

import (
	"testing"
	"time"
)

const (
	megabyte = 1e6
	second   = time.Second
)

func TestSpeedTellsLatencyFromBandwidth(t *testing.T) {
	type timing struct {
		bytes int64
		took  time.Duration
	}
	for name, row := range map[string]struct {
		syncs       []timing
		running     timing
		latency     time.Duration
		least, most float64
	}{
		"time grows with size":              {[]timing{{5e6, second}, {10e6, 2 * second}}, timing{}, 0, 5, 5},
		"time does not":                     {[]timing{{3e6, 3 * second}, {6e6, 3 * second}}, timing{}, 3 * second, 6, 8},
		"both":                              {[]timing{{2e6, 4 * second}, {6e6, 6 * second}}, timing{}, 3 * second, 2, 2},
		"one slow sync proves little":       {[]timing{{1e6, 4 * second}}, timing{}, 0, 2, 2.1},
		"two do":                            {[]timing{{1e6, 4 * second}, {2e6, 8 * second}}, timing{}, 0, 0.25, 0.25},
		"a small sync shows the latency":    {[]timing{{100, 3 * second}, {3e6, 3 * second}}, timing{}, 3 * second, 3.9, 4},
		"the kernel has written beforehand": {[]timing{{10e6, 2 * second}, {11e6, 0}}, timing{}, 0, 5, 11},
		"the disk is fast again": {
			[]timing{{10e6, 2 * second}, {10e6, second / 50}, {10e6, second / 50}}, timing{}, 0, 500, 500,
		},
		"a sync is overdue": {[]timing{{50e6, second / 10}}, timing{6e6, 2 * second}, 0, 3, 3},
		"a sync never ends": {[]timing{{50e6, second / 10}}, timing{6e6, time.Hour}, 0, 2, 2.1},
	} {
		var speed Speed
		for _, sync := range row.syncs {
			speed.Learn(Sync{Bytes: sync.bytes, Took: sync.took})
		}
		got := speed.Bandwidth(Sync{Bytes: row.running.bytes, Took: row.running.took}) / megabyte
		if (speed.Latency()-row.latency).Abs() > time.Millisecond || got < row.least*0.99 || got > row.most*1.01 {
			t.Errorf("%s: a latency of %v, and %.1f MB/s", name, speed.Latency(), got)
		}
	}
}

// Two syncs that had waited behind a snapshot looked like 4 s of latency. Writers then got four times what the disk took.
func TestADiskIsNoFasterBesideASnapshot(t *testing.T) {
	var speed Speed
	speed.Learn(Sync{Bytes: 6e6, Took: 2 * second})
	speed.Learn(Sync{Bytes: 1e6, Took: 4 * second, Shared: true})
	speed.Learn(Sync{Bytes: 9e6, Took: 4 * second, Shared: true})
	if got := speed.Bandwidth(Sync{}) / megabyte; got > 3 {
		t.Errorf("a disk of 3 MB/s counts for %.1f beside a snapshot", got)
	}
	speed.Learn(Sync{Bytes: 9e6, Took: second / 10})
	if got := speed.Bandwidth(Sync{}) / megabyte; got <= 3 {
		t.Errorf("the disk has become faster after the snapshot, and still counts for %.1f MB/s", got)
	}
}

func TestTheQueueIsSpreadOverTheTimeThatItMustLast(t *testing.T) {
	const full = 32e6
	for name, row := range map[string]struct {
		backlog Backlog
		want    float64
	}{
		"a burst at a fast disk":       {Backlog{Queued: 20e6, Bandwidth: 500e6}, Unlimited},
		"a short queue":                {Backlog{Queued: 4e6, Bandwidth: 1e6, Blocked: second}, Unlimited},
		"the kernel slows writes down": {Backlog{Queued: 18e6, Unwritten: 1e9, Bandwidth: 5e6}, 5e6},
		"a new file waits for the old": {Backlog{Queued: 18e6, Unwritten: 40e6, Bandwidth: 5e6, Blocked: second}, 1e6},
		"the rest is for small writes": {Backlog{Queued: 29e6, Bandwidth: 5e6, Blocked: second}, 0},
	} {
		if got := row.backlog.QueueLimit(full); got != row.want {
			t.Errorf("%s: %v bytes a second, want %v", name, got, row.want)
		}
	}
}

func TestSmallRequestsPassAClosedGateWithinTheirShare(t *testing.T) {
	var gate Gate
	gate.Refill(megabyte, 0)
	gate.Spend(megabyte)
	if !gate.Closed() || gate.Admits(megabyte) || !gate.Admits(30) {
		t.Fatalf("after a large write: %+v", gate)
	}
	gate.Spend(megabyte / 8) // it was a script
	if gate.Admits(30) {
		t.Error("small requests pass beyond their share")
	}
	if !gate.Refill(megabyte, second) || !gate.Closed() || !gate.Admits(30) {
		t.Errorf("after a second: %+v", gate)
	}
	if !gate.Refill(megabyte, second/4) || gate.Closed() {
		t.Errorf("after the debt is repaid: %+v", gate)
	}
}
