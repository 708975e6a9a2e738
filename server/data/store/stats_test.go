package store

import "testing"

// A server with maxmemory left a kilobyte of garbage in every turn of its loop.
func TestMemoryStatsLeaveNoGarbage(t *testing.T) {
	k := New(Options{Databases: 16, Seed: 1})
	defer k.Close()
	k.DB(0).SetString([]byte("key"), []byte("value"), 0)
	if n := testing.AllocsPerRun(10, func() { k.MemoryStats() }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
