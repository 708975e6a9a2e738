package live

import (
	"errors"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

const (
	// pieceSize is how much of a file goes to the reactor at once, and piecesAhead how many pieces there
	// are at first. They are used again and again: a gigabyte of garbage would keep the collector busy.
	pieceSize   = 64 << 10
	piecesAhead = 8
	// A piece goes round once in a turn of the loop, so long turns need more: one for each pieceTurn, besides those
	// that make up for the turn's writes. mostPieces are as much as a socket takes at once.
	pieceTurn  = 2 * time.Millisecond
	mostPieces = 64

	// The reader pauses after each piece. When the reactor takes a piece more than pieceLate after it
	// was read, it is as late for clients, and the pause grows by pieceRestStep, up to pieceRest. After
	// a piece that was in time the pause loses the share pieceRecovers, down to pieceRestStep. So a replica
	// gains some 50 MB/s on what clients write on the busiest machine, and 300 on an idle one.
	pieceLate     = 100 * time.Microsecond
	pieceRestStep = 100 * time.Microsecond
	pieceRest     = time.Millisecond
	pieceRecovers = 0.05
)

var errNobodyReads = errors.New("nobody wants it any more")

// pieceReader reads from the disk for one replica, on a goroutine of its own: a disk that is slow, or
// hangs, holds up that replica alone. See link.PieceReader.
type pieceReader struct {
	l      *Log
	free   chan []byte // pieces that can be filled; nil stands for one that is not made yet
	closed chan struct{}
	late   atomic.Int64 // how long the last piece waited for the reactor, in nanoseconds
	owed   atomic.Int64 // bytes by which the stream has grown, less the pieces that have made up for them

	// Owned by the goroutine.
	filling []byte        // the next piece; nil: none is begun
	rest    time.Duration // the pause after each piece

	// Owned by the reactor.
	more   func()
	ahead  int   // how many pieces there are
	offset int64 // of the stream, when owed was last raised
	pieces [][]byte
	taken  []byte // what Take has returned last
	err    error
	gone   bool
}

// readPieces runs read, which gives the pieces in order. Take returns the error of read after the last piece.
func (l *Log) readPieces(more func(), read func(r *pieceReader) error) *pieceReader {
	r := &pieceReader{l: l, more: more, offset: l.node.Offset(), free: make(chan []byte, mostPieces), closed: make(chan struct{})}
	r.allow(piecesAhead)
	l.o.Work.Go(func() {
		reactor.GiveWay()
		err := read(r)
		r.flush()
		r.post(func() { r.err = err })
	})
	return r
}

// allow raises the number of pieces to n, or to mostPieces.
func (r *pieceReader) allow(n int64) {
	for ; int64(r.ahead) < min(n, mostPieces); r.ahead++ {
		r.free <- nil
	}
}

// ReadFile reads a file, and closes it.
func (l *Log) ReadFile(file *os.File, more func()) link.PieceReader {
	return l.readPieces(more, func(r *pieceReader) error {
		defer file.Close()
		p := make([]byte, pieceSize)
		for {
			n, err := file.Read(p)
			if n > 0 {
				err = errors.Join(err, r.give(p[:n]))
			}
			if err != nil {
				return err
			}
		}
	})
}

// give copies bytes into pieces, and passes the full ones to the reactor. It waits while all pieces are there.
func (r *pieceReader) give(p []byte) error {
	for len(p) > 0 {
		if r.filling == nil {
			select {
			case piece := <-r.free:
				r.filling = slices.Grow(piece[:0], pieceSize)
			case <-r.closed:
				return errNobodyReads
			}
		}
		n := min(len(p), pieceSize-len(r.filling))
		r.filling, p = append(r.filling, p[:n]...), p[n:]
		if len(r.filling) == pieceSize {
			r.flush()
		}
	}
	return nil
}

// flush passes the piece that is begun to the reactor, if there is one.
func (r *pieceReader) flush() {
	p := r.filling
	if p == nil {
		return
	}
	r.filling = nil
	began := r.l.host.Elapsed()
	r.post(func() { r.arrived(p, r.l.host.Elapsed()-began, r.l.node.Offset()) })
	if rest := r.nextRest(); rest > 0 {
		reactor.Nap(rest)
	}
}

// arrived takes in a piece that has waited so long for the reactor. The stream ends at offset now.
func (r *pieceReader) arrived(p []byte, late time.Duration, offset int64) {
	grown := max(0, offset-r.offset)
	r.late.Store(int64(late))
	r.owed.Add(grown)
	if r.taken == nil && len(r.pieces) == 0 { // otherwise the replica is the slow one, and more would only wait
		r.allow(piecesAhead + int64(late/pieceTurn) + 2*grown/pieceSize) // twice, because turns differ
	}
	r.offset, r.pieces = offset, append(r.pieces, p)
}

// nextRest is the pause after a piece. Without it this reader and the replica would keep the processors busy until
// the replica is level, and clients would wait. A piece that only makes up for new writes has none, or the
// replica of a busy primary would never be level.
func (r *pieceReader) nextRest() time.Duration {
	if r.owed.Load() >= pieceSize {
		r.owed.Add(-pieceSize)
		return 0
	}
	if time.Duration(r.late.Load()) > pieceLate {
		r.rest = min(r.rest+pieceRestStep, pieceRest)
	} else {
		r.rest -= time.Duration(pieceRecovers * float64(r.rest))
	}
	return max(r.rest, pieceRestStep)
}

// wake passes on what was read, and has the feed look again, because the memory may have what comes next.
func (r *pieceReader) wake() {
	r.flush()
	r.post(func() {})
}

// post changes what there is to take, and wakes the feed.
func (r *pieceReader) post(change func()) {
	r.l.host.Post(func() {
		if !r.gone {
			change()
			r.more()
		}
	})
}

// Take implements link.PieceReader.
func (r *pieceReader) Take() ([]byte, error) {
	if r.taken != nil {
		r.free <- r.taken // there is room for all
		r.taken = nil
	}
	if len(r.pieces) == 0 {
		return nil, r.err
	}
	r.taken, r.pieces = r.pieces[0], r.pieces[1:]
	return r.taken, nil
}

// Close implements link.PieceReader.
func (r *pieceReader) Close() {
	if !r.gone {
		r.gone, r.pieces = true, nil
		close(r.closed)
	}
}
