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
	for name, row := range map[string]struct {
		syncs       []Sync
		running     Sync
		latency     time.Duration
		least, most float64
	}{
		"time grows with size":              {[]Sync{{5e6, second}, {10e6, 2 * second}}, Sync{}, 0, 5, 5},
		"time does not":                     {[]Sync{{3e6, 3 * second}, {6e6, 3 * second}}, Sync{}, 3 * second, 6, 8},
		"both":                              {[]Sync{{2e6, 4 * second}, {6e6, 6 * second}}, Sync{}, 3 * second, 2, 2},
		"one slow sync proves little":       {[]Sync{{1e6, 4 * second}}, Sync{}, 0, 2, 2.1},
		"two do":                            {[]Sync{{1e6, 4 * second}, {2e6, 8 * second}}, Sync{}, 0, 0.25, 0.25},
		"a small sync shows the latency":    {[]Sync{{100, 3 * second}, {3e6, 3 * second}}, Sync{}, 3 * second, 3.9, 4},
		"the kernel has written beforehand": {[]Sync{{10e6, 2 * second}, {11e6, 0}}, Sync{}, 0, 5, 11},
		"the disk is fast again":            {[]Sync{{10e6, 2 * second}, {10e6, second / 50}, {10e6, second / 50}}, Sync{}, 0, 500, 500},
		"a sync is overdue":                 {[]Sync{{50e6, second / 10}}, Sync{6e6, 2 * second}, 0, 3, 3},
		"a sync never ends":                 {[]Sync{{50e6, second / 10}}, Sync{6e6, time.Hour}, 0, 2, 2.1},
	} {
		var speed Speed
		for _, sync := range row.syncs {
			speed.Learn(sync)
		}
		got := speed.Bandwidth(row.running) / megabyte
		if (speed.Latency()-row.latency).Abs() > time.Millisecond || got < row.least*0.99 || got > row.most*1.01 {
			t.Errorf("%s: a latency of %v, and %.1f MB/s", name, speed.Latency(), got)
		}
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
