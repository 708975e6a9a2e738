package display

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
	"k8s.io/apimachinery/pkg/util/duration"
)

// Count spells a number with commas.
func Count(n int64) string { return humanize.Comma(n) }

// Percent spells a share from 0 to 1. It says 0% and 100% only of none and all.
func Percent(share float64) string {
	switch {
	case share > 0 && share < 0.005:
		return "<1%"
	case share >= 0.995 && share < 1:
		return ">99%"
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

// Duration spells a time roughly, as kubectl spells an age: 45s, 4m10s, 3h.
func Duration(d time.Duration) string { return duration.HumanDuration(max(d, 0)) }
