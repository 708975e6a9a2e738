package server

import (
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// A replica that was disconnected for longer than the memory reaches back gets what it has missed
// from the log on disk.

// pastPause is how long to wait for more after reading all that is written.
const pastPause = 5 * time.Millisecond

// First implements link.Disk.
func (d aofDisk) First() int64 {
	if d.s.aof.unreadable {
		return 0
	}
	return d.s.aof.log.First()
}

// ReadBack implements link.Disk. The server does not offer unreadable files to the next replica, nor to
// this one when it comes back.
func (d aofDisk) ReadBack(next int64, more func()) link.PieceReader {
	s := d.s
	past := s.aof.log.Reader(next)
	past.Rest = func() { reactor.Nap(time.Microsecond) } // clients go first, also in the middle of a large frame
	return s.readPieces(more, func(r *pieceReader) error {
		defer past.Close()
		for {
			if err := past.More(r.give); err != nil {
				if errors.Is(err, aof.ErrUnreadable) {
					r.post(func() { s.aof.unreadable = true })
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

// tailTries is how often a tail must have been unreadable before the server gives it up. A read can fail for a
// passing reason, and the files have the only copy.
const tailTries = 3

// noteTailRead gives up on the disk's part of a divergent tail in the end, or every later copy would fail for
// the same bytes.
func (s *Server) noteTailRead(err error) {
	a := &s.aof
	if !errors.Is(err, aof.ErrUnreadable) {
		a.tailFailures = 0
	} else if a.tailFailures++; a.tailFailures == tailTries {
		a.unreadable, a.tailFailures = true, 0
	}
}
