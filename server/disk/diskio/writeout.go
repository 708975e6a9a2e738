package diskio

import (
	"errors"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// A piece is at least leastPiece, because a volume that limits IOPS counts a request of this size as one. Two pieces
	// of mostPiece keep a disk of 1 GB/s busy for 8 ms.
	leastPiece = 256 << 10
	mostPiece  = 4 << 20
	// A step that waits longer than longStep halves the piece, and one below shortStep doubles it. Another sync needs
	// about three requests in a row, and each finds two pieces before it: less than a second in all.
	longStep  = 120 * time.Millisecond
	shortStep = longStep / 3
)

// WriteOut has the kernel write a growing file to the disk piece by piece, with at most two pieces under way. The pieces
// adapt to the disk's speed, so a sync of another file never waits long behind them. Each one also shows progress, which
// one long sync would hide. WriteOut makes nothing durable: the file still needs its sync.
type WriteOut struct {
	meter     *Meter
	syncRange func(offset, length int64, flags int) error

	piece       int64 // bytes
	done, begun int64 // the disk has the file up to done, and was given it up to begun
}

// NewWriteOut begins at byte from of an open file.
func NewWriteOut(fd uintptr, from int64, meter *Meter) *WriteOut {
	syncRange := func(offset, length int64, flags int) error { return unix.SyncFileRange(int(fd), offset, length, flags) }
	return &WriteOut{meter: meter, syncRange: syncRange, piece: leastPiece, done: from, begun: from}
}

// Behind is how many bytes of a file of this size the disk has not been given yet.
func (w *WriteOut) Behind(size int64) int64 { return size - w.begun }

// Due reports whether a file of this size has a whole piece for Step.
func (w *WriteOut) Due(size int64) bool { return w.Behind(size) >= w.piece }

// Step gives the disk the next piece, and waits for the one before. The caller must take an error for a failed sync,
// because the kernel reports a failed write only once.
func (w *WriteOut) Step(size int64) error {
	length, began := min(w.piece, w.Behind(size)), time.Now()
	err := w.meter.wait(w.begun > w.done, func() error {
		err := w.syncRange(w.begun, length, unix.SYNC_FILE_RANGE_WRITE)
		if err != nil || w.begun == w.done {
			return err
		}
		return w.syncRange(w.done, w.begun-w.done, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
	})
	w.done, w.begun = w.begun, w.begun+length
	w.piece = nextPiece(w.piece, time.Since(began))
	if isUnsupported(err) {
		return nil // the sync does all the work
	}
	return err
}

// isUnsupported reports whether an error is the refusal of a sandbox or a file system, and says nothing of the disk.
func isUnsupported(err error) bool {
	return errors.Is(err, errors.ErrUnsupported) || errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ESPIPE) || errors.Is(err, unix.EPERM)
}

func nextPiece(piece int64, took time.Duration) int64 {
	switch {
	case took > longStep:
		return max(piece/2, leastPiece)
	case took < shortStep:
		return min(2*piece, mostPiece)
	}
	return piece
}
