package streamclock

import (
	"math/rand/v2"
	"testing"
)

func TestACutKeepsNoLaterWriteAndLosesLessThanATick(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		cut, now, last, kept := Cut{Until: 1000 + r.Int64N(100)}, int64(990), int64(0), 0
		var writes []int64
		for final := false; !final; now += r.Int64N(15) {
			if next := Next(last, now, false); next != last {
				var here bool
				if here, final = cut.See(next); here {
					kept = len(writes)
				}
				last = next
			}
			writes = append(writes, now)
		}
		if writes[kept-1] >= cut.Until || writes[kept] < TickStart(cut.Until) {
			t.Fatalf("until %d keeps %d of %v", cut.Until, kept, writes)
		}
	}
}

func TestAFlushHasATimeOfItsOwnAlsoOnASlowerClock(t *testing.T) {
	if write, flush := Next(1005, 900, false), Next(1005, 900, true); write != 1005 || flush != 1006 {
		t.Errorf("a write at %d and a flush at %d, want 1005 and 1006", write, flush)
	}
}

func FuzzTimestamp(f *testing.F) {
	f.Add(int64(1798407986123))
	f.Add(int64(-1))
	f.Fuzz(func(t *testing.T, millis int64) {
		if got, ok := Parse(Append(nil, millis)); !ok || got != min(max(millis, 1e12), 1e13-1) {
			t.Errorf("%d became %d, %v", millis, got, ok)
		}
	})
}
