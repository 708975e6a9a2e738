package timestamp

import (
	"testing"
	"time"
)

func TestAPeriodCountsBackFromNow(t *testing.T) {
	now := time.Date(2026, 11, 30, 3, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"10m": now.Add(-10 * time.Minute), "2d": now.AddDate(0, 0, -2), "2026-11-30T03:00:00Z": now, "1796007600": now,
		"0": {}, "-10m": {}, "10": {}, "": {},
	} {
		if got, err := ParseOrAgo(text, now); !got.Equal(want) || (err != nil) != want.IsZero() {
			t.Errorf("%q is %v (%v), want %v", text, got, err, want)
		}
	}
}
