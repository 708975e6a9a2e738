// Package timestamp reads a point in time as people paste it: from a log, a dashboard, date(1) or the
// commands TIME and SLOWLOG. It never guesses a zone, because a recovery to the wrong hour looks like a success.
package timestamp

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const forms = "want a time such as 2026-11-30T02:59:31.5Z or 2026-11-30 03:59:31+01:00, or Unix time such as 1796007571"

var (
	// Unix time has ten digits from 2001 to 2286, so the length tells the unit.
	unixTime = regexp.MustCompile(`^@?(\d{10})(?:[.,](\d{1,9})|((?:\d{3}){0,3}))$`)
	// zoned matches the time of day and the zone behind it, which Go and JavaScript follow with its name.
	zoned = regexp.MustCompile(`([T ]\d[\d:.,]{3,}(?: [AP]M)?) ?(?:(?:UTC|GMT)?([+-]\d\d(?::?\d\d)?)(?: [A-Z]{3,5}| [+-]\d+| \(.*\))?|Z|UTC|GMT)( \d{4})?$`)
)

// layouts lack the zone. Package time takes a fraction behind any seconds.
var layouts = []string{
	"2006-01-02T15:04:05", "2006-01-02T15:04", "2006-01-02 15:04:05", "2006-01-02 15:04",
	"2006/01/02 15:04:05", "20060102T150405",
	"2 Jan 2006 15:04:05",                                  // the server's log
	"Mon, 2 Jan 2006 15:04:05",                             // HTTP, kubectl describe
	"Mon Jan 2 2006 15:04:05",                              // JavaScript
	"Mon Jan 2 15:04:05 2006", "Mon Jan 2 3:04:05 PM 2006", // date(1)
}

// Parse returns the time that text names, in UTC. It takes RFC 3339 and its common relatives with an offset,
// Z, UTC or GMT, and Unix time in seconds, milliseconds, microseconds or nanoseconds. Other names of zones
// are refused, since several zones share a name such as CST.
func Parse(text string) (time.Time, error) {
	plain := strings.ToUpper(strings.Join(strings.Fields(text), " "))
	if m := unixTime.FindStringSubmatch(plain); m != nil {
		seconds, _ := strconv.ParseInt(m[1], 10, 64) // the pattern admits only digits
		nanos, _ := strconv.ParseInt((m[2] + m[3] + "000000000")[:9], 10, 64)
		return time.Unix(seconds, nanos).UTC(), nil
	}
	local, offset := plain, ""
	if m := zoned.FindStringSubmatch(plain); m != nil {
		local, offset = strings.TrimSuffix(plain, m[0])+m[1]+m[3], "+0000"
		if m[2] != "" {
			offset = (strings.ReplaceAll(m[2], ":", "") + "00")[:5]
		}
	}
	for _, layout := range layouts {
		if t, err := time.Parse(layout+" -0700", local+" "+offset); err == nil {
			return t.UTC(), nil
		}
		if _, err := time.Parse(layout, plain); err == nil {
			return time.Time{}, fmt.Errorf("%.80q has no time zone: add Z for UTC, or an offset such as +01:00", text)
		}
	}
	return time.Time{}, fmt.Errorf("%.80q is no time with UTC or an offset as its zone: %s", text, forms)
}
