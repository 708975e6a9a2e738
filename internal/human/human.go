// Package human spells sizes and durations for statuses and events.
package human

import (
	"fmt"
	"strings"
	"time"
)

// Bytes spells a size in the units of Kubernetes, with one decimal at most: "588 bytes", "64Mi", "1.5Gi".
func Bytes(n int64) string {
	if n < 1<<10 {
		return fmt.Sprintf("%d bytes", n)
	}
	size, unit := float64(n)/1024, 0
	for size >= 1023.95 { // which would be rounded to 1024
		size, unit = size/1024, unit+1
	}
	return fmt.Sprintf("%s%ci", strings.TrimSuffix(fmt.Sprintf("%.1f", size), ".0"), "KMGTPE"[unit])
}

// Duration spells a duration with two units at most: "4m10s", "2h5m", "1461h". It has no days, because programs read
// status.window with time.ParseDuration.
func Duration(d time.Duration) string {
	switch {
	case d >= 10*time.Hour:
		d = d.Round(time.Hour)
	case d >= time.Hour:
		d = d.Round(time.Minute)
	}
	text := strings.Replace(d.Round(time.Second).String(), "m0s", "m", 1)
	return strings.Replace(text, "h0m", "h", 1)
}

// Seconds prints milliseconds as seconds with one decimal: "4.2s".
func Seconds(millis int64) string { return fmt.Sprintf("%.1fs", float64(millis)/1000) }
