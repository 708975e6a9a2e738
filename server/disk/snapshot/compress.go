package snapshot

import (
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// compression has another goroutine compress the strings of a snapshot, on their way from the walk
// to the sink. For texts that takes several times as long as the walk itself, and the reactor has
// clients to serve. The reactor owns the fields.
type compression struct {
	sn    *Snapshot
	work  chan uncompressed // to the goroutine
	queue []uncompressed    // for which work has no room yet
	spare []rdb.Piece       // whose memory can be used again
	bytes int64             // that have not come back
	ahead int64             // how many may be, before the walk pauses
	waits bool              // the walk does, until there are fewer
}

type uncompressed struct {
	piece rdb.Piece
	stays bool // as it is
}

const (
	// compressAhead is how many bytes may wait to be compressed before the walk pauses.
	compressAhead = 1 << 20
	// compressFarAhead takes its place for a slice of longSlice or more. The walk learns only a turn or two later
	// that they are done, and in long turns the goroutine would mostly be idle.
	compressFarAhead = 3 << 20
	longSlice        = 2 * time.Millisecond
	// compressAtMost bounds what clients can add meanwhile, by changing entries. What is above it
	// stays uncompressed, and then takes no longer than a copy.
	compressAtMost = 4 << 20
	// compressPieces is how many pieces the goroutine is given in advance. It gets more only in the reactor's
	// next turn, which may be far away, and pieces may be small.
	compressPieces = 64
)

func (sn *Snapshot) startCompression() {
	c := &compression{sn: sn, ahead: compressAhead, work: make(chan uncompressed, compressPieces)}
	sn.compression = c
	sn.owner.Work.Go(c.run)
}

// run is the goroutine. It ends with the snapshot.
func (c *compression) run() {
	reactor.GiveWay()
	var strings rdb.Compressor
	var buf []byte
	for u := range c.work {
		size, out, spare := len(u.piece.Bytes), u.piece.Bytes, rdb.Piece{}
		if !u.piece.Complete() || size < cap(out)/2 { // as the name before a long string, which must not take a whole buffer along
			buf = strings.Append(buf[:0], u.piece, !u.stays)
			out, spare = c.sn.buffers.clone(buf), u.piece
		}
		c.sn.owner.Reactor.Post(func() { c.done(size, out, spare) })
	}
}

func (c *compression) take(p rdb.Piece) {
	if c.bytes == 0 && p.Complete() {
		c.sn.sink.Take(p.Bytes)
		return
	}
	c.bytes += int64(len(p.Bytes))
	c.queue = append(c.queue, uncompressed{p, c.bytes > compressAtMost})
	c.feed()
}

func (c *compression) feed() {
	for len(c.queue) > 0 {
		select {
		case c.work <- c.queue[0]:
			c.queue[0] = uncompressed{} // the collector must not take the buffer for one in use
			c.queue = c.queue[1:]
		default:
			return
		}
	}
}

// done is called when a piece of that size has become out. Its memory can be used again, unless out is it.
func (c *compression) done(size int, out []byte, spare rdb.Piece) {
	sn := c.sn
	if sn.ended {
		return
	}
	c.bytes -= int64(size)
	if n := cap(spare.Bytes); n >= chunk && n <= bufferSize+bufferSize/4 && int64(len(c.spare)) <= c.ahead/chunk {
		c.spare = append(c.spare, spare)
	} else {
		sn.buffers.put(spare.Bytes)
	}
	c.feed()
	sn.sink.Take(out)
	switch {
	case sn.walked:
		sn.finish()
	case c.waits && c.bytes <= c.ahead/2:
		c.waits = false
		sn.resume()
	}
}

// expect is told how long the slice is that begins.
func (c *compression) expect(slice time.Duration) {
	c.ahead = compressAhead
	if slice >= longSlice {
		c.ahead = compressFarAhead
	}
}

// behind reports whether the walk has to pause.
func (c *compression) behind() bool {
	c.waits = c.bytes > c.ahead
	return c.waits
}

// room is memory for the next piece.
func (c *compression) room() rdb.Piece {
	if n := len(c.spare); n > 0 {
		p := c.spare[n-1]
		c.spare = c.spare[:n-1]
		return p
	}
	return rdb.Piece{Bytes: c.sn.buffers.get(bufferSize)}
}
