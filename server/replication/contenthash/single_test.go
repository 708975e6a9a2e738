package contenthash

import (
	"runtime"
	"testing"
)

// The trial hashes millions of keys one by one, and collects garbage early to stay small. With kilobytes of garbage for
// each key, it would spend nearly all its time in the collector.
func TestHashingOneValueLeavesLittleGarbage(t *testing.T) {
	const calls, mostBytes = 10_000, 256
	e, _ := newData(t, "SET key value").Env.Keyspace.DB(0).Find([]byte("key"))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range calls {
		if OfValue(e, now).Empty {
			t.Fatal("the value counts as empty")
		}
	}
	runtime.ReadMemStats(&after)
	if bytes := (after.TotalAlloc - before.TotalAlloc) / calls; bytes > mostBytes {
		t.Errorf("each call allocates %d bytes, want %d at most", bytes, mostBytes)
	}
}
