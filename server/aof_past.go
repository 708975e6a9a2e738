package server

import (
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/log/aof"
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
