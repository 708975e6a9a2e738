package reactor

import "time"

const (
	// sharePart makes a slice a third of what the turn has taken before it, and so a quarter of the whole.
	// Redis gives the same quarter to the removal of expired keys.
	sharePart = 3
	// LongestSlice is much shorter than a lease, which nobody tends during a slice.
	LongestSlice = 10 * time.Millisecond
)

// Share is for a timer that does long work a slice at a time. It returns how long the timer may work now, and how
// long it should then leave to clients.
//
// Both are usual while clients ask for little. A timer runs only once in a turn, however, and many busy clients
// make a turn take tens of milliseconds. With its usual slice the work would hardly move then, while clients
// add to it. So the slice grows with the turn, up to LongestSlice, and what clients have had counts as the rest.
func (r *Reactor) Share(usual time.Duration) (slice, rest time.Duration) {
	return share(usual, r.clock.Elapsed()-r.turn+r.interrupted)
}

func share(usual, turn time.Duration) (slice, rest time.Duration) {
	return max(usual, min(turn/sharePart, LongestSlice)), max(0, usual-turn)
}
