// Package streamclock defines the timestamps that a primary puts into its
// replication stream, and how to cut a stream by them at a time.
//
// A timestamp is PING with the Unix time in milliseconds, which every replica and
// every reader of an AOF ignores. One precedes the first write of each Tick, and
// each flush. So a write was made within the tick of the timestamp before it.
package streamclock

import (
	"bytes"
	"strconv"
)

// Tick is the clock's resolution in milliseconds. It costs at most 3.4 kB/s of stream.
const Tick = 10

const (
	prefix = "*2\r\n$4\r\nping\r\n$13\r\n"
	digits = 13 // from 2001 to 2286

	// Size is the length of a timestamp in bytes.
	Size = len(prefix) + digits + len("\r\n")
)

// Append encodes a timestamp.
func Append(dst []byte, millis int64) []byte {
	dst = strconv.AppendInt(append(dst, prefix...), min(max(millis, 1e12), 1e13-1), 10)
	return append(dst, "\r\n"...)
}

// Parse decodes a command, if it is a timestamp.
func Parse(command []byte) (millis int64, ok bool) {
	if len(command) != Size || !bytes.HasPrefix(command, []byte(prefix)) {
		return 0, false
	}
	for _, c := range command[len(prefix):][:digits] {
		if c < '0' || c > '9' {
			return 0, false
		}
		millis = millis*10 + int64(c-'0')
	}
	return millis, true
}

// TickStart is the first millisecond of a time's tick.
func TickStart(millis int64) int64 { return millis - millis%Tick }

// TickEnd is the first millisecond after a time's tick.
func TickEnd(millis int64) int64 { return TickStart(millis) + Tick }

// Next returns the timestamp for a write at now, or last if none is due. A flush
// gets a time of its own, so that this time selects exactly the writes before it.
func Next(last, now int64, flush bool) int64 {
	if flush || now >= TickEnd(last) {
		return max(now, last+1)
	}
	return last
}

// Cut finds the timestamp before which to cut a stream, so that no write made at or
// after Until is kept. For 1005, with timestamps 992, 1001 and 1013, that is 1001:
// the writes behind it may be as late as 1009.
type Cut struct {
	Until int64
	found bool
}

// See takes the stream's timestamps in order, until one is final. The cut is before
// the last one for which here was true.
func (c *Cut) See(millis int64) (here, final bool) {
	here = millis >= TickStart(c.Until) && (millis <= c.Until || !c.found)
	c.found = c.found || here
	return here, millis >= c.Until
}
