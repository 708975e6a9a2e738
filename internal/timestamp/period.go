package timestamp

import (
	"strconv"
	"strings"
	"time"
)

// ParsePeriod takes a Go duration that is not negative, or days as in 30d.
func ParsePeriod(text string) (time.Duration, bool) {
	if number, ok := strings.CutSuffix(text, "d"); ok {
		days, err := strconv.ParseUint(number, 10, 16)
		return time.Duration(days) * 24 * time.Hour, err == nil
	}
	d, err := time.ParseDuration(text)
	return d, err == nil && d >= 0
}
