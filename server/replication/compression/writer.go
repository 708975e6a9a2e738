package compression

import "syscall"

// Socket is where frames go. Its methods are those of link.Conn.
type Socket interface {
	Write(p []byte) (int, syscall.Errno)
	Pending() int
}

// Writer is a Socket that makes frames. It keeps nothing back: what it takes is in the socket when it
// returns, unless that is full.
type Writer struct {
	// Effort is how hard it compresses data that shrinks.
	Effort Effort
	// Written counts the bytes that the socket has taken.
	Written int64

	to      Socket
	own     encoder
	content [][]byte // of one frame; reused
	out     []byte   // out[sent:] waits for room
	sent    int
	bulk    bulk
	yield   yield

	stream *Stream
	next   int64 // the offset that it needs next, while it is a member of stream
	inStep bool  // the replica has decoded the shared frames from their last restart up to next
}

// NewWriter returns a writer whose output begins with the format. Close it when the link has ended.
func NewWriter(to Socket, stream *Stream) *Writer {
	stream.sums = &checksums{} // the same offsets may come again in another history, but only on a new link
	return &Writer{to: to, stream: stream, out: []byte{Format}}
}

// Close lets the shared frames go that only this link needed.
func (w *Writer) Close() { w.stream.leave(w) }

// Pending is how many bytes of frames wait for room. Another Write, which may be one of nothing, sends them.
func (w *Writer) Pending() int { return len(w.out) - w.sent + w.to.Pending() }

// Write takes the content of at most one frame. It returns EAGAIN while the last one waits for room.
func (w *Writer) Write(p []byte) (int, syscall.Errno) {
	return w.write([][]byte{p}, func(n int, effort Effort) (int, error) {
		w.stream.leave(w)
		return n, w.ownFrame(n, catchUpCodec(n, effort))
	})
}

// WriteStream is Write for the pieces of the replication stream from an offset on.
func (w *Writer) WriteStream(at int64, parts [][]byte) (int, syscall.Errno) {
	if socket, suits := w.suitsBulk(at, parts); suits {
		w.stream.leave(w)
		return w.writeBulk(socket, at, parts)
	}
	return w.write(parts, func(n int, effort Effort) (int, error) {
		shared, err := w.stream.frameFor(w, at, n, effort)
		if err != nil {
			return 0, err
		}
		if shared == nil {
			w.stream.wentAlone(w, at+int64(n), effort)
			return n, w.ownFrame(n, streamCodec(n, effort))
		}
		w.takeShared(shared)
		return shared.content, nil
	})
}

// write has frame put the beginning of w.content, which has n bytes, into w.out.
func (w *Writer) write(parts [][]byte, frame func(n int, effort Effort) (taken int, _ error)) (int, syscall.Errno) {
	if errno := w.flush(); errno != 0 {
		return 0, errno
	}
	n := 0
	w.content = w.content[:0]
	for i := 0; i < len(parts) && n < mostEncoded; i++ {
		p := parts[i][:min(len(parts[i]), mostEncoded-n)]
		w.content, n = append(w.content, p), n+len(p)
	}
	defer clear(w.content)
	if n == 0 {
		return 0, 0
	}
	n, err := frame(n, w.allowedEffort())
	if err != nil {
		return 0, syscall.EPROTO
	}
	if errno := w.flush(); errno != syscall.EAGAIN {
		return n, errno
	}
	return n, 0
}

// Stores reports whether the next content leaves as it is, which takes little time.
func (w *Writer) Stores() bool { return w.Effort == Off || w.yield.skip > 0 }

func (w *Writer) allowedEffort() Effort {
	if w.Stores() {
		return Off
	}
	return w.Effort
}

func (w *Writer) ownFrame(n int, with codec) error {
	out, err := w.own.appendFrame(w.out, w.content, n, with)
	w.yield.note(n, len(out)-len(w.out), with != stored)
	w.out = out
	return err
}

func (w *Writer) takeShared(f *sharedFrame) {
	w.out = append(w.out, w.stream.buf[f.start:f.end]...)
	w.yield.note(f.content, f.end-f.start, f.compressed)
	if !w.own.restarts { // the replica no longer has what this encoder refers to, and its megabytes can go
		w.own = encoder{restarts: true}
	}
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
