package link

import (
	"bytes"
	"cmp"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication"
)

// streamClock is the primary's clock as the stream carries it, in Unix milliseconds.
type streamClock struct {
	needed    bool  // an AOF or an archiver has read this server's stream
	last      int64 // the last timestamp; 0: the stream has none
	flushed   int64 // when the last retention period began; 0: the AOF has no flush
	lastFlush int64 // the last flush, also if it has begun no retention period
	idle      int64 // bytes at the end of the stream that change no data
	lastWrite int64 // the timestamp before the last write; 0: not known
	scratch   [streamclock.Size]byte
}

// maxClockLead is how far, in milliseconds, the stream may be ahead of a primary's clock
// before it steps back. Otherwise one wrong clock would stop the stream's time for good.
const maxClockLead = 60_000

// stamps reports whether this server puts timestamps into the stream.
func (n *Node) stamps() bool {
	if n.WallClock == nil || !n.Records() {
		return false
	}
	c := n.Host.Config()
	n.time.needed = n.time.needed || c.Managed || n.disk != nil
	return c.StreamClock == "yes" || c.StreamClock == "auto" && n.time.needed
}

// Stamp is called before a write or a transaction is appended. flush says that it
// has a FLUSHALL or FLUSHDB.
func (n *Node) Stamp(flush bool) {
	if n.stamps() && n.advanceTime(flush) {
		n.appendControl(streamclock.Append(n.time.scratch[:0], n.time.last))
	}
	if flush {
		n.noteFlush()
	}
}

// StampAfter moves the stream's clock past a time of another stream.
func (n *Node) StampAfter(millis int64) {
	if next := streamclock.TickEnd(millis); n.stamps() && next > max(n.time.last, n.WallClock()) {
		n.time.last = next
		n.appendControl(streamclock.Append(n.time.scratch[:0], next))
	}
}

// Stamped reports whether the last timestamp also holds for a write at now. It spares most writes the call of Stamp.
func (n *Node) Stamped(now int64) bool {
	return n.time.last <= now && now < streamclock.TickEnd(n.time.last)
}

func (n *Node) advanceTime(flush bool) (moved bool) {
	last, now := n.time.last, n.WallClock()
	if n.time.last = streamclock.Next(last, now, flush); last > now+maxClockLead {
		n.time.last = now
	}
	return n.time.last != last
}

// heartbeat is valid until the next call.
func (n *Node) heartbeat() []byte {
	if !n.stamps() {
		return replication.Ping
	}
	if n.time.last == 0 || !n.mayBeReplaced() {
		n.advanceTime(false)
	}
	return streamclock.Append(n.time.scratch[:0], n.time.last)
}

// Observe is called for each command of a primary or of the AOF, with its name and its bytes.
func (n *Node) Observe(name, command []byte) {
	switch millis, timed := streamclock.Parse(command); {
	case timed:
		n.time.last = millis
	case bytes.Equal(command, replication.Ping):
		n.time.last = 0
	case isControl(name):
	case aof.Empties(name):
		n.noteFlush()
		fallthrough
	default:
		n.noteWrite()
		return
	}
	n.time.idle += int64(len(command))
}

// noteFlush begins a retention period, but extends none, and leaves a second between two.
// Otherwise an application that flushes regularly would never get an AOF rewrite.
func (n *Node) noteFlush() {
	if n.WallClock == nil {
		return
	}
	now := n.WallClock()
	n.time.lastFlush = cmp.Or(min(n.time.last, now), now)
	if n.time.flushed == 0 || n.time.lastFlush > n.retainedUntil()+1000 {
		n.time.flushed = n.time.lastFlush
	}
}

func (n *Node) retainedUntil() int64 {
	return n.time.flushed + int64(n.Host.Config().FlushRetention)*1000
}

// RetainsFlushed reports whether the AOF should keep its files, so that a flush can be undone.
func (n *Node) RetainsFlushed() bool { return n.time.flushed != 0 && n.WallClock() < n.retainedUntil() }

// RetainsFlushedSince is RetainsFlushed for the flushes from a time on, in Unix milliseconds.
func (n *Node) RetainsFlushedSince(at int64) bool {
	return n.RetainsFlushed() && n.time.lastFlush >= at
}

// ForgetFlushes is called when the data from before them is given up.
func (n *Node) ForgetFlushes() { n.time.flushed = 0 }

// StreamTime is later than every write in the stream, in Unix milliseconds by the
// primary's clock; 0 if the stream has no timestamps.
func (n *Node) StreamTime() int64 {
	switch {
	case n.leads && n.stamps():
		return streamclock.TickEnd(max(n.time.last, n.WallClock()))
	case n.leads || n.time.last == 0:
		return 0
	}
	return streamclock.TickEnd(n.time.last)
}
