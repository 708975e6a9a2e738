// Package batching decides when a replica lets its primary's writes gather in the socket. At everyday rates most of a
// replica's cost is to wake up for each write, and the primary pays for waking it before it can reply.
//
// The writes are in the replica's kernel, as without batching. The server applies them before it does anything else,
// so only those could tell who wait for the replica to speak first. The caller says whether there are any.
//
// A Reader belongs to the event loop's thread. It has no socket and no clock.
package batching

import "time"

const (
	// Pause is the longest that a write waits.
	Pause = 5 * time.Millisecond
	// commands is the size of a batch. The kernel may delay its acknowledgement of small segments until they are read,
	// and a sender may have as few as ten in flight. With more, writes would wait at the primary.
	commands = 8
	// mostBytes is a quarter of the usual receive buffer. With a smaller one the kernel wakes the reader in time by itself.
	mostBytes = 32 << 10
	// waitersStay is for how long a replica reads at once after its primary has asked for an acknowledgement.
	waitersStay = time.Minute
)

// Reader is the state of one link. The zero value reads each write at once.
type Reader struct {
	lowWater    int
	readAt      time.Duration
	promptUntil time.Duration
}

// Turn is what one turn of the event loop has read from the link.
type Turn struct {
	Now      time.Duration // on a monotonic clock
	Bytes    int
	Commands int
	// Watched: somebody is told of writes as they are applied.
	Watched bool
}

// LowWater is how many bytes are to gather before the kernel wakes the server; 0 when each write does. Otherwise the
// server must read at the start of each turn, and begin one at most Pause after its last read.
func (r *Reader) LowWater() int { return r.lowWater }

// Asked notes that the primary has asked for an acknowledgement, as for WAIT or a handover. It will probably ask again.
func (r *Reader) Asked(now time.Duration) { r.promptUntil = now + waitersStay }

// EndTurn takes in a turn.
func (r *Reader) EndTurn(t Turn) {
	silence := t.Now - r.readAt
	if t.Bytes > 0 {
		r.readAt = t.Now
	}
	switch {
	case t.Watched, t.Now < r.promptUntil:
		r.lowWater = 0
	case t.Bytes == 0:
		if silence >= Pause {
			r.lowWater = 0
		}
	case r.lowWater == 0 && silence >= Pause/2: // a batch of one would cost a second wake-up, for the end of the pause
	case t.Commands == 0, t.Bytes/t.Commands >= mostBytes/2:
		r.lowWater = 0
	default:
		r.aimAt(min(commands*t.Bytes/t.Commands, mostBytes))
	}
}

// aimAt ignores small changes, each of which would cost a system call.
func (r *Reader) aimAt(bytes int) {
	if r.lowWater < bytes-bytes/4 || r.lowWater > bytes+bytes/8 {
		r.lowWater = bytes
	}
}
