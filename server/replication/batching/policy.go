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

// policy chooses the size of a batch. The zero value reads each write at once.
type policy struct {
	lowWater    int // see Reader.LowWater
	readAt      time.Duration
	promptUntil time.Duration
}

// turn is what one iteration of the event loop has read from the link.
type turn struct {
	now      time.Duration
	bytes    int
	commands int
	watched  bool // see Link.Watched
}

func (p *policy) endTurn(t turn) {
	silence := t.now - p.readAt
	if t.bytes > 0 {
		p.readAt = t.now
	}
	switch {
	case t.watched, t.now < p.promptUntil:
		p.lowWater = 0
	case t.bytes == 0:
		if silence >= Pause {
			p.lowWater = 0
		}
	case p.lowWater == 0 && silence >= Pause/2: // a batch of one would cost a second wake-up, for the end of the pause
	case t.commands == 0, t.bytes/t.commands >= mostBytes/2:
		p.lowWater = 0
	default:
		p.aimAt(min(commands*t.bytes/t.commands, mostBytes))
	}
}

// aimAt ignores small changes, each of which would cost a system call.
func (p *policy) aimAt(bytes int) {
	if p.lowWater < bytes-bytes/4 || p.lowWater > bytes+bytes/8 {
		p.lowWater = bytes
	}
}
