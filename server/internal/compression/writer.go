package compression

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"syscall"

	"github.com/klauspost/compress/zstd"
)

// Socket is where frames go. Its methods are those of link.Conn.
type Socket interface {
	Write(p []byte) (int, syscall.Errno)
	Pending() int
}

// Writer is a Socket that makes frames. It keeps nothing back: what it takes is in the socket when it
// returns, unless that is full.
type Writer struct {
	// Allowance is how many more bytes it may compress. It stores the rest.
	Allowance int
	// Written counts the bytes that the socket has taken.
	Written int64

	to      Socket
	budget  *Budget
	yield   yield
	zstd    *zstd.Encoder // nil until it is needed
	packed  bytes.Buffer  // its output
	content [][]byte      // of one frame; reused
	out     []byte        // out[sent:] waits for room
	sent    int
}

// NewWriter returns a writer whose output begins with Magic.
func NewWriter(to Socket, budget *Budget) *Writer {
	return &Writer{to: to, budget: budget, out: []byte{Magic}}
}

// Pending is how many bytes of frames wait for room. Another Write, which may be one of nothing, sends them.
func (w *Writer) Pending() int { return len(w.out) - w.sent + w.to.Pending() }

// Write takes the content of at most one frame. It returns EAGAIN while the last one waits for room.
func (w *Writer) Write(p []byte) (int, syscall.Errno) { return w.WriteParts([][]byte{p}) }

// WriteParts is Write of several pieces.
func (w *Writer) WriteParts(parts [][]byte) (n int, errno syscall.Errno) {
	if errno := w.flush(); errno != 0 {
		return 0, errno
	}
	w.content = w.content[:0]
	for i := 0; i < len(parts) && n < MaxContent; i++ {
		p := parts[i][:min(len(parts[i]), MaxContent-n)]
		w.content, n = append(w.content, p), n+len(p)
	}
	defer clear(w.content)
	if n == 0 {
		return 0, 0
	}
	if err := w.frame(n); err != nil {
		return 0, syscall.EPROTO
	}
	if errno := w.flush(); errno != syscall.EAGAIN {
		return n, errno
	}
	return n, 0
}

func (w *Writer) flush() syscall.Errno {
	for w.Pending() > 0 {
		n, errno := w.to.Write(w.out[w.sent:])
		if errno != 0 {
			return errno
		}
		w.sent, w.Written = w.sent+n, w.Written+int64(n)
	}
	w.out, w.sent = w.out[:0], 0
	return 0
}

// frame puts the content, which has n bytes, into out.
func (w *Writer) frame(n int) error {
	w.packed.Reset()
	if w.Allowance > 0 && w.yield.tries(n) {
		if err := w.pack(); err != nil {
			return err
		}
		w.Allowance -= n
		w.yield.learn(n, w.packed.Len())
	}
	w.out = binary.AppendUvarint(binary.AppendUvarint(w.out, uint64(n)), uint64(w.packed.Len()))
	w.out = append(w.out, w.packed.Bytes()...)
	var sum uint32
	for _, p := range w.content {
		if sum = crc32.Update(sum, castagnoli, p); w.packed.Len() == 0 {
			w.out = append(w.out, p...)
		}
	}
	w.out = binary.LittleEndian.AppendUint32(w.out, sum)
	return nil
}

func (w *Writer) pack() (err error) {
	defer w.budget.charge(w.budget.Elapsed())
	if w.zstd == nil {
		w.zstd, err = zstd.NewWriter(&w.packed, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(window),
			zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(false))
		if err != nil {
			return err
		}
	}
	for _, p := range w.content {
		if _, err := w.zstd.Write(p); err != nil {
			return err
		}
	}
	return w.zstd.Flush()
}
