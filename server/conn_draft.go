package server

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// The server receives a large value straight into its place in the keyspace, as soon as it
// knows the length and what the value is for. The rest of the request is in c.in as usual.

// arrivingValues are those of the request that is being received.
type arrivingValues struct {
	drafts []store.Draft
	rest   []byte // what is missing of the last one
	have   int    // bytes of all that are there
}

func (a *arrivingValues) under() bool   { return len(a.drafts) > 0 }
func (a *arrivingValues) missing() bool { return len(a.rest) > 0 }
func (a *arrivingValues) last() []byte  { return a.drafts[len(a.drafts)-1] }

// valueFilled accounts for n more bytes of the value that is arriving.
func (s *Server) valueFilled(c *conn, n int) {
	a := &c.arriving
	s.unfilled -= n
	a.rest, a.have = a.rest[n:], a.have+n
	if !a.missing() {
		a.rest = nil
		c.parser.Supply(a.last())
	}
}

// valuePlaces says which arguments of a command are values that it keeps or sends on as they are.
type valuePlaces struct {
	command string
	first   int // index of the first one
	step    int // from there to the next; 0: there is only one
	name    int // so many arguments before a value stands its key or field; 0: it has none
}

var commandsWithValues = []valuePlaces{
	{"set", 2, 0, 1}, {"setex", 3, 0, 2}, {"psetex", 3, 0, 2}, {"setnx", 2, 0, 1}, {"getset", 2, 0, 1},
	{"mset", 2, 2, 1}, {"msetnx", 2, 2, 1}, {"msetex", 3, 2, 1},
	{"hset", 3, 2, 1}, {"hmset", 3, 2, 1}, {"hsetnx", 3, 0, 1},
	{"lpush", 2, 1, 0}, {"rpush", 2, 1, 0}, {"lpushx", 2, 1, 0}, {"rpushx", 2, 1, 0}, {"lset", 3, 0, 0}, {"linsert", 4, 0, 0},
	{"publish", 2, 0, 0}, {"spublish", 2, 0, 0}, {"echo", 1, 0, 0},
}

func (v valuePlaces) has(index int) bool {
	return index == v.first || v.step > 0 && index > v.first && (index-v.first)%v.step == 0
}

// draftFor returns room for an argument of a request, if it is such a value and large, and there is
// memory; otherwise nil. earlier returns the arguments before it.
func (s *Server) draftFor(index, length int, earlier func(index int) []byte) store.Draft {
	if length < store.LeastDraft || length > store.MaxLen {
		return nil
	}
	for _, v := range commandsWithValues {
		switch {
		case !v.has(index) || !foldIs(earlier(0), v.command):
		case v.name == 0:
			return s.keyspace.Draft(store.Unnamed, length)
		default:
			return s.keyspace.Draft(len(earlier(index-v.name)), length)
		}
	}
	return nil
}

// mostUnfilled is how many bytes of room all clients together get for values that they have only announced.
// Such room takes no pages, but it takes addresses, of which there may be few (ulimit -v, strict overcommit),
// and the keyspace cannot go on without them. Values of 100 MB have to fit: to move an eighth of one would stall
// the other clients for 5 ms and more.
const mostUnfilled = 256 << 20

// deservesRoom reports whether a value gets its place now. If not, it arrives in c.in, until so much of it
// is there that this buffer might grow to its whole length as well.
func (s *Server) deservesRoom(length, arrived int) bool {
	return s.unfilled+length-arrived <= mostUnfilled || length <= argumentGrowth*arrived
}

// receiveApart gets the beginning of an incomplete request. If that ends within a large value,
// receiveApart moves the part that has arrived to the value's place, and returns what comes
// before it.
func (s *Server) receiveApart(c *conn, begun []byte) []byte {
	next := c.parser.Arriving()
	if len(begun) >= next.From+next.Length || c.arriving.missing() || c.has(flagPrimary|flagReplica|flagPassed) {
		return begun
	}
	arrived := len(begun) - next.From
	if !s.deservesRoom(next.Length, arrived) {
		return begun
	}
	draft := s.draftFor(next.Index, next.Length, func(i int) []byte { return c.parser.Argument(begun, i) })
	if draft == nil {
		return begun
	}
	if next.Length > readChunk {
		c.ahead = largeValue
	}
	c.arriving.drafts, c.arriving.rest = append(c.arriving.drafts, draft), draft
	s.unfilled += len(draft)
	s.valueFilled(c, copy(draft, begun[next.From:]))
	if arrived > max(valueChunk, next.From) { // the buffer has grown for the value, and would count beside it
		s.dropped += cap(c.in)
		return bytes.Clone(begun[:next.From])
	}
	return begun[:next.From]
}

const (
	// valueChunk is how much of a value is read at a time. Other clients wait meanwhile:
	// 0.3 ms if the memory is new.
	valueChunk = 1 << 20
	// followers is how much is read together with the end of a short value, and header with
	// that of a long one. Behind it there is probably another of its kind: several short ones
	// are sooner copied than read one by one.
	followers = 64 << 10
	header    = 4 << 10
	// valuesPerEvent is how many bytes of values are read before other clients have their
	// turn: the replies to all of them leave together.
	valuesPerEvent = 256 << 10
)

// receiveValues reads more of the value that is arriving, and of those behind it, and goes
// on with their requests as they become complete.
func (s *Server) receiveValues(c *conn) {
	for n := 0; n < valuesPerEvent && c.arriving.missing() && !c.has(flagReadStopped); {
		read, more := s.receiveValue(c)
		if !more {
			return
		}
		n += read
	}
}

// receiveValue reads more of the value. It returns how many bytes came, and whether more have
// probably arrived.
func (s *Server) receiveValue(c *conn) (n int, more bool) {
	a := &c.arriving
	rest := a.rest
	data, begun, room := s.arrivals.room(), 0, 0 // for the request without the value, and what follows it
	if len(rest) <= valueChunk && len(c.in) <= header {
		begun, room = copy(data, c.in), header
		if len(a.last()) < followers/2 {
			room = followers
		}
	} else {
		rest = rest[:min(len(rest), valueChunk)]
	}
	n, errno := c.ReadParts(rest, data[begun:begun+room])
	if !s.arrived(c, n, errno) {
		return 0, false
	}
	more = n == len(rest)+room
	behind := max(0, n-len(rest))
	s.valueFilled(c, n-behind)
	if s.boundInput(c); behind == 0 || c.has(flagClosed) { // at least a line end is still to come
		return n, more
	}
	if s.clientSizes.limit == 0 || s.affords(c) {
		s.consume(c, data[:begun+behind], false)
	}
	return n, more
}

// valuesUsed is called when the request has been executed or queued, or when it never will be.
func (s *Server) valuesUsed(c *conn) {
	s.dropDrafts(c.arriving.drafts)
	c.parser.Supplied()
	s.unfilled -= len(c.arriving.rest)
	c.arriving = arrivingValues{}
}

func (s *Server) dropDrafts(drafts []store.Draft) {
	for _, d := range drafts {
		s.keyspace.DropDraft(d)
	}
}

// writeArgument appends an argument of a request to w as a string, without a copy if it lies in a draft.
func (s *Server) writeArgument(w *resp.Writer, arg []byte) {
	if w.Borrows && s.keyspace.IsDraft(arg) {
		w.BulkLoan(arg, uint64(s.keyspace.LendDraft(arg)))
	} else {
		w.Bulk(arg)
	}
}
