// Package human spells sizes, durations and counts for statuses, events and terminals.
package human

import (
	"fmt"
	"math"
	"strings"
	"time"
)

// Bytes spells a size in the units of Kubernetes, with one decimal at most: "588 bytes", "64Mi", "1.5Gi".
func Bytes(n int64) string {
	if n < 1<<10 {
		return fmt.Sprintf("%d bytes", n)
	}
	size, unit := scale(n)
	return strings.TrimSuffix(fmt.Sprintf("%.1f", size), ".0") + unit
}

// ShortBytes spells a size for a column, in six characters at most and a sign: "512B", "2.0Ki", "310Mi".
func ShortBytes(n int64) string {
	if n < 0 {
		return "-" + ShortBytes(-max(n, -math.MaxInt64))
	}
	if n < 1<<10 {
		return fmt.Sprintf("%dB", n)
	}
	size, unit := scale(n)
	if size < 9.95 {
		return fmt.Sprintf("%.1f%s", size, unit)
	}
	return fmt.Sprintf("%.0f%s", size, unit)
}

// scale divides a size of at least 1Ki by its largest unit.
func scale(n int64) (float64, string) {
	size, unit := float64(n)/1024, 0
	for size >= 1023.95 { // which would be rounded to 1024
		size, unit = size/1024, unit+1
	}
	return size, "KMGTPE"[unit:unit+1] + "i"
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
