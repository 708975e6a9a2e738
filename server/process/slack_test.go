package process

import (
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"weak"
)

var garbage []byte

func TestGarbageBelowTheBallastIsNoticed(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	h := Heap{ballast: make([]byte, ballastSize)}
	debug.FreeOSMemory()
	if h.Slack(); h.Slack() {
		t.Error("a heap that was just collected is to be collected")
	}
	for range 16 {
		garbage = append(garbage[:0:0], make([]byte, 1<<20)...)
	}
	if !h.Slack() {
		t.Error("16 MiB of garbage are to stay")
	}
	if runtime.GC(); h.Slack() {
		t.Error("pages are to be returned while the collector is at work")
	}
}

func TestBuffersThatACollectionHasMetAreNotKept(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	h := Heap{ballast: make([]byte, ballastSize)}
	debug.FreeOSMemory()
	h.Slack()
	var pool sync.Pool
	buffer := new([16 << 20]byte)
	kept := weak.Make(buffer)
	debug.FreeOSMemory()
	pool.Put(buffer)
	for range 10 {
		if h.Slack() {
			debug.FreeOSMemory()
		}
	}
	if kept.Value() != nil {
		t.Error("the buffer is still there after ten looks")
	}
}

func TestAHeapThatHasGrownForGoodIsLeftAlone(t *testing.T) {
	s, collections := swell{usual: ballastSize}, 0
	for range 1000 {
		if s.recheck(1 << 30) {
			collections++
		}
	}
	if collections != len(rechecks) {
		t.Errorf("%d collections", collections)
	}
}
