// Package batching decides when a replica lets its primary's writes gather in the socket. At everyday rates most of a
// replica's cost is to wake up for each write, and the primary pays for waking it before it can reply.
//
// The writes are in the replica's kernel, as without batching. The server applies them before it does anything else,
// so only those could tell who wait for the replica to speak first.
//
// A Reader belongs to the event loop's thread, and its times are those of a monotonic clock. policy.go sizes the batches.
//
// The socket's low-water mark does the waiting, and not a sleep before each poll: a sleeper would keep its clients waiting, and
// Linux delays its acknowledgements while bytes are unread. Batches stay small because a sender may have only ten small
// segments in flight. The price is that the first WAIT after a minute without one may take 5 ms longer.
package batching

import "time"

// Link is the connection to the primary, in the event loop that serves it.
type Link interface {
	// ReadNow applies what is in the socket, without an event. It may close the Reader.
	ReadNow()
	// SetLowWater has the kernel wake the loop only for so many bytes; 0: for any.
	SetLowWater(bytes int)
	// SetAlarm has the loop begin an iteration after so long, in place of the last alarm; 0: there is none.
	SetAlarm(after time.Duration)
	// Watched reports whether anybody is told of writes as they are applied.
	Watched() bool
}

// Reader batches the reads of one link.
type Reader struct {
	link   Link
	policy policy
	turn   turn // the present one, so far
}

// NewReader is for a link on which the replication stream begins.
func NewReader(link Link) Reader { return Reader{link: link} }

// LowWater is how many bytes gather before the kernel wakes the server; 0 when each write wakes it.
func (r *Reader) LowWater() int { return r.policy.lowWater }

// Received counts bytes as they leave the socket, before decompression.
func (r *Reader) Received(bytes int) { r.turn.bytes += bytes }

// Executed counts a command of the stream.
func (r *Reader) Executed() { r.turn.commands++ }

// Asked notes that the primary has asked for an acknowledgement, as for WAIT or a handover. It will probably ask again.
func (r *Reader) Asked(now time.Duration) { r.policy.promptUntil = now + waitersStay }

// BeginTurn applies what has gathered, so that whoever has woken the server finds the writes that have arrived before.
// requested is false if only a timer has woken it.
func (r *Reader) BeginTurn(requested bool) {
	if r.LowWater() == 0 {
		return
	}
	before := r.turn.bytes
	r.link.ReadNow()
	if requested && r.turn.bytes > before {
		r.link.ReadNow() // the first read has had the kernel acknowledge, which may have released more
	}
}

// EndTurn decides what wakes the server for the next writes.
func (r *Reader) EndTurn(now time.Duration) {
	ended, before := r.turn, r.LowWater()
	r.turn = turn{}
	if ended.bytes == 0 && before == 0 {
		return
	}
	ended.now, ended.watched = now, r.link.Watched()
	r.policy.endTurn(ended)
	if r.LowWater() != before {
		r.link.SetLowWater(r.LowWater())
	}
	switch {
	case r.LowWater() == 0:
		r.link.SetAlarm(0)
	case ended.bytes > 0:
		r.link.SetAlarm(Pause)
	}
}

// Close is called when the stream ends. The Reader then reads no more, also if it is within BeginTurn.
func (r *Reader) Close() {
	r.link.SetAlarm(0)
	*r = NewReader(r.link)
}
