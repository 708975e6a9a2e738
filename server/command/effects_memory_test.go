package command

import (
	"runtime"
	"testing"
	"unsafe"
)

// An XREADGROUP without COUNT, which has an effect for each entry, took 650 MB for 300,000 entries.
func TestManyEffectsKeepTheirArgumentsOnce(t *testing.T) {
	const effects = 20_000
	var c Call
	var before, after runtime.MemStats
	args := make([][]byte, 14) // as many as a claim has
	runtime.ReadMemStats(&before)
	for i := range effects {
		args[1] = c.spell(int64(i))
		c.Also(args...)
	}
	runtime.ReadMemStats(&after)
	needed := uint64(effects * len(args) * int(unsafe.Sizeof(args[0])))
	if got := after.TotalAlloc - before.TotalAlloc; got > 2*needed {
		t.Errorf("%d bytes for arguments that need %d", got, needed)
	}
	for i, e := range c.left.pending {
		if n, _ := parseInt(e.args[1]); n != int64(i) || len(e.args) != len(args) {
			t.Fatalf("effect %d is %q", i, e.args)
		}
	}
}
