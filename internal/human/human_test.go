package human

import (
	"math"
	"testing"
	"time"
)

func TestBytes(t *testing.T) {
	for n, want := range map[int64]string{588: "588 bytes", 1<<20 - 1: "1Mi", 64 << 20: "64Mi", 3 << 29: "1.5Gi", math.MaxInt64: "8Ei"} {
		if got := Bytes(n); got != want {
			t.Errorf("%d is %s, want %s", n, got, want)
		}
	}
}

func TestShortBytes(t *testing.T) {
	for n, want := range map[int64]string{0: "0B", 512: "512B", 2048: "2.0Ki", 10<<10 - 1: "10Ki", -310 << 20: "-310Mi",
		math.MinInt64: "-8.0Ei"} {
		if got := ShortBytes(n); got != want {
			t.Errorf("%d is %s, want %s", n, got, want)
		}
	}
}

func TestDuration(t *testing.T) {
	for text, want := range map[string]string{"0s": "0s", "4m10.2s": "4m10s", "10m": "10m", "2h5m7s": "2h5m", "1460h55m17s": "1461h"} {
		if d, err := time.ParseDuration(text); err != nil || Duration(d) != want {
			t.Errorf("%s is %s (%v), want %s", text, Duration(d), err, want)
		}
	}
}
