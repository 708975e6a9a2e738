package live

import (
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A replica that was disconnected for longer than the memory reaches back gets what it has missed
// from the log on disk.

// pastPause is how long to wait for more after reading all that is written.
const pastPause = 5 * time.Millisecond

// First is the number of the oldest byte that can be read back; 0 when none can.
func (l *Log) First() int64 {
	if !l.On() || l.unreadable {
		return 0
	}
	return l.files.First()
}

// ReadBack does not offer unreadable files to the next replica, nor to
// this one when it comes back.
func (q queue) ReadBack(next int64, more func()) link.PieceReader {
	l := q.Log
	past := l.files.Reader(next)
	past.Rest = func() { reactor.Nap(time.Microsecond) } // clients go first, also in the middle of a large frame
	return l.readPieces(more, func(r *pieceReader) error {
		defer past.Close()
		for {
			if err := past.More(r.give); err != nil {
				if errors.Is(err, aof.ErrUnreadable) {
					r.post(func() { l.unreadable = true })
				}
				return err
			}
			r.wake()
			select {
			case <-r.closed:
				return errNobodyReads
			case <-time.After(pastPause):
			}
		}
	})
}

// TryReadingAgain is called when a primary is demoted. Damage that a replica has met may be older than this
// server's divergent tail.
func (l *Log) TryReadingAgain() { l.unreadable = false }

// tailTries is how often a tail must have been unreadable before the server gives it up. A read can fail for a
// passing reason, and the files have the only copy.
const tailTries = 3

// noteTailRead gives up on the disk's part of a divergent tail in the end, or every later copy would fail for
// the same bytes.
func (l *Log) noteTailRead(err error) {
	if !errors.Is(err, aof.ErrUnreadable) {
		l.tailFailures = 0
	} else if l.tailFailures++; l.tailFailures == tailTries {
		l.unreadable, l.tailFailures = true, 0
	}
}
