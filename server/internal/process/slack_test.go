package process

import (
	"runtime"
	"runtime/debug"
	"testing"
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
