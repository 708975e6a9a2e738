package timestamp

import (
	"fmt"
	"time"
)

// ParseOrAgo is Parse, and also takes a period such as 10m or 2d, which it counts back from now.
func ParseOrAgo(text string, now time.Time) (time.Time, error) {
	if IsPeriod(text) {
		period, _ := ParsePeriod(text)
		return now.Add(-period).Truncate(time.Millisecond).UTC(), nil
	}
	t, err := Parse(text)
	if err != nil {
		return t, fmt.Errorf("%w. A period before now, such as 10m or 2d, works too", err)
	}
	return t, nil
}

// IsPeriod reports whether ParseOrAgo counts a text back from now.
func IsPeriod(text string) bool {
	period, isPeriod := ParsePeriod(text)
	return isPeriod && period > 0
}
