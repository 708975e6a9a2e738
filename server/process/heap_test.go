package process

import (
	"runtime"
	"testing"
)

func TestTheHeapGetsWhatDataAndLogLeave(t *testing.T) {
	for _, tc := range []struct {
		name                     string
		container, outside, want int64
	}{
		{"an empty server in 256 MiB", 256 << 20, 0, ballastSize + 224<<20},
		{"one with 200 MiB of data", 256 << 20, 200 << 20, ballastSize + 24<<20},
		{"one that is full keeps enough for its connections", 256 << 20, 250 << 20, ballastSize + leastHeap},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := heapLimit(tc.container, tc.outside); got != tc.want {
				t.Errorf("%d, want %d", got, tc.want)
			}
		})
	}
}

func TestALoadWaitsForTheCollectorAfterALargeBuffer(t *testing.T) {
	forced := func(container int64, bytes int) bool {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		(&Heap{Container: container}).Discarded(bytes)
		runtime.ReadMemStats(&after)
		return after.NumForcedGC > before.NumForcedGC
	}
	if !forced(256<<20, 18<<20) || forced(256<<20, 1<<20) || forced(0, 18<<20) {
		t.Error("want a collection after 18 MiB of 256, and none after 1 MiB or without a limit")
	}
}
