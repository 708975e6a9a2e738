package server

import (
	"syscall"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// The server first reads requests from several clients, and then executes them one
// client after the other. So it knows all the keys that they need, and the
// processor can fetch them at the same time (see store.DB.Prefetch); and the
// kernel's code and ours do not push each other out of the caches at every request.

const (
	// arrivalBatch is from how many connections is read before one is served.
	arrivalBatch = store.PrefetchBatch
	// arrivalSlot is the room for each. Slots are not a power of two apart, since
	// their beginnings would all compete for the same lines of the caches.
	arrivalSlot = readChunk + 192
	// arrivalLarge is the size in bytes above which a request would no longer be in the nearest
	// cache when its turn comes: the server executes it right away.
	arrivalLarge = 4 << 10
)

// ahead is what a client will probably send next, because it has just sent the same.
type ahead uint8

const (
	anything ahead = iota
	// largeValue is a few short arguments or requests, and then a value that is better read into its
	// place than copied there.
	largeValue
	// longPipeline is more than readChunk, in requests of more than largeRequest bytes on average.
	// Together they take no longer than a chunk of short ones, and one write takes the replies to all.
	longPipeline

	largeRequest = 1 << 10
)

// read is how much to read at once.
func (a ahead) read() int {
	switch a {
	case longPipeline:
		return valuesPerEvent
	case largeValue:
		return largeRequest
	}
	return readChunk
}

// arrivals are requests that are read but not yet parsed.
type arrivals struct {
	list []arrival
	next int // the first one that still has to be executed
	buf  []byte
}

type arrival struct {
	c    *conn
	data []byte
}

func newArrivals() arrivals {
	return arrivals{list: make([]arrival, 0, arrivalBatch), buf: make([]byte, (arrivalBatch+2)*arrivalSlot)}
}

// room is free for what is executed right after it is read: two slots at least, and three unless the
// list is being served.
func (a *arrivals) room() []byte { return a.buf[len(a.list)*arrivalSlot:] }

// receive reads what c has sent; c must have no unprocessed input.
func (s *Server) receive(c *conn) {
	a := &s.arrivals
	room := a.room()
	size := min(c.ahead.read(), len(room))
	c.ahead = anything
	slot := room[:size:size]
	n, errno := c.Read(slot)
	if !s.arrived(c, n, errno) {
		return
	}
	// What a replica sends never waits in the list, because an interlude reads on while that is served.
	if n >= arrivalLarge || size < readChunk || c.has(flagReplica) {
		before := c.commands
		s.consume(c, slot[:n], false)
		if n >= readChunk && c.ahead == anything && int64(n) > (c.commands-before)*largeRequest {
			c.ahead = longPipeline
		}
		return
	}
	a.list = append(a.list, arrival{c, slot[:n]})
	if len(a.list) == arrivalBatch {
		s.serveArrivals()
	}
}

// arrived accounts for a read and reports whether it brought anything.
func (s *Server) arrived(c *conn, n int, errno syscall.Errno) bool {
	switch {
	case errno == syscall.EAGAIN:
	case errno != 0:
		s.connBroke(c)
	case n == 0:
		s.hungUp(c)
	default:
		s.received(c, n)
		return true
	}
	return false
}

// serveArrivals executes what was read. While a slow script runs, it may call serveArrivals
// again; the inner call then continues where the outer one is.
func (s *Server) serveArrivals() {
	a := &s.arrivals
	if len(a.list) == 0 {
		return
	}
	s.prefetchArrivals()
	s.beginNow()
	for a.next < len(a.list) {
		next := a.list[a.next]
		a.next++
		if !next.c.has(flagClosed | flagCloseAfterReply | flagCloseNow) {
			s.consumeNext(next.c, next.data, false)
			next.c.askForRest()
			s.endLongTurn()
		}
	}
	clear(a.list)
	a.list, a.next = a.list[:0], 0
}

func (s *Server) prefetchArrivals() {
	a := &s.arrivals
	waiting := a.list[a.next:]
	if len(waiting) < 2 {
		return
	}
	number := waiting[0].c.db
	db := s.keyspace.DB(number)
	if !db.PrefetchPays() {
		return
	}
	var hashes [store.PrefetchBatch]store.Hash
	n := 0
	for _, w := range waiting {
		if key, _ := resp.PeekKey(w.data); key != nil && w.c.db == number {
			hashes[n] = s.keyspace.Hash(key)
			n++
		}
	}
	db.Prefetch(hashes[:n])
}

// prefetchPipeline does the same for the requests at the front of data, all of one
// connection, and returns how many bytes of them it has looked at.
func (s *Server) prefetchPipeline(c *conn, data []byte) (looked int) {
	db := s.keyspace.DB(c.db)
	if !db.PrefetchPays() {
		return len(data)
	}
	var hashes [store.PrefetchBatch]store.Hash
	n := 0
	for n < len(hashes) && looked < len(data) {
		key, size := resp.PeekKey(data[looked:])
		if size == 0 {
			looked = len(data) // the last one is not complete, or something unusual
			break
		}
		looked += size
		if key != nil {
			hashes[n] = s.keyspace.Hash(key)
			n++
		}
	}
	db.Prefetch(hashes[:n])
	return looked
}
