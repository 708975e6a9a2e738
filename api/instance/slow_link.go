package instance

import (
	"fmt"
	"time"
)

// SlowLink is a replica that takes the replication stream more slowly than it grows. The network may be
// the limit, or the replica itself. Both rates count bytes before compression.
type SlowLink struct {
	InstanceID          string `json:"instanceID,omitempty"` // empty when the replica is not of this cluster
	Address             string `json:"address"`              // as announced, host:port
	LinkBytesPerSecond  int64  `json:"linkBytesPerSecond"`
	WriteBytesPerSecond int64  `json:"writeBytesPerSecond"`
}

// MeasureLink returns the rates of a link that has carried some bytes while others were written, and whether it is too
// slow. A twentieth less is no shortfall, but a burst at the end. A link that carries nothing is down, not slow.
func MeasureLink(carried, written int64, took time.Duration) (l SlowLink, slow bool) {
	l.LinkBytesPerSecond, l.WriteBytesPerSecond = int64(float64(carried)/took.Seconds()), int64(float64(written)/took.Seconds())
	return l, carried > 0 && carried < written-written/20
}

// String gives both rates, as a sentence about the replica without its subject.
func (l SlowLink) String() string {
	return fmt.Sprintf("receives %.2f MB/s while clients write %.2f MB/s", float64(l.LinkBytesPerSecond)/1e6, float64(l.WriteBytesPerSecond)/1e6)
}
