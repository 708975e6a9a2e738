package command

// A position in a table means something only to servers with the same hash secret. With another's, an iteration would miss
// elements. So a cursor says whose it is, and a foreign one begins again: that only returns some elements twice,
// which clients have to expect.
//
// From its lowest bit on, a cursor has the tag of the order, cursorMark, the number of restarts, and the position. It stays
// below 2^53, so JavaScript and Lua can hold it in a number.
const (
	tagBits, markBits, restartBits = 16, 4, 2

	markShift     = tagBits
	restartShift  = markShift + markBits
	positionShift = restartShift + restartBits

	cursorMark   = 0b1010 // tells most numbers of other origin from cursors, so that they do not count as restarts
	mostRestarts = 1<<restartBits - 1
)

// An iteration that alternates between two orders would never end.
const errForeignCursors ReplyError = "ERR This iteration keeps moving between servers that order their keys differently, " +
	"so it cannot end. Begin again at 0, on one connection"

// iteration is what a cursor says.
type iteration struct{ tag, restarts, position uint64 }

// resume reads a client's cursor. It fails the call if the iteration has begun again too often.
func (c *Call) resume(cursor uint64) (it iteration, ok bool) {
	field := func(shift, bits int) uint64 { return cursor >> shift & (1<<bits - 1) }
	it.tag = c.Keyspace.Order() & (1<<tagBits - 1)
	if field(markShift, markBits) != cursorMark {
		return it, true
	}
	it.restarts = field(restartShift, restartBits)
	switch {
	case field(0, tagBits) == it.tag:
		it.position = cursor >> positionShift
	case it.restarts == mostRestarts:
		c.Fail(errForeignCursors)
		return it, false
	default:
		it.restarts++
	}
	return it, true
}

// cursor is for the client, to go on at a position. Position 0 is the end.
func (it iteration) cursor(position uint64) uint64 {
	if position == 0 {
		return 0
	}
	return position<<positionShift | it.restarts<<restartShift | cursorMark<<markShift | it.tag
}
