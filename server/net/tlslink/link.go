package tlslink

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"syscall"
)

const (
	// begunRecord is by how many bytes the plaintext of a Read may exceed its ciphertext, which may
	// complete a record (at most 16 KiB, and its frame) that began earlier.
	begunRecord = 20 << 10
	// MinRead is the room that Read needs, in bytes. With more, it takes more from the socket at once.
	MinRead = 32<<10 + begunRecord
	// MaxWrite is how many bytes Write encrypts before it waits for the socket to take them. So
	// while nothing is pending, it takes this many at once.
	MaxWrite = 64 << 10
	// maxGathered is how many bytes of ciphertext Gather lets wait for more.
	maxGathered = 32 << 10
)

// errUnread would mean that MinRead is too small.
var errUnread = errors.New("the buffer for what was decrypted is too small")

// Socket is a connected descriptor that does not block.
type Socket interface {
	Read(p []byte) (int, syscall.Errno)
	Write(p []byte) (int, syscall.Errno)
}

// Link is one TLS connection. One goroutine at a time may use it.
type Link struct {
	conn *tls.Conn
	tr   transport
	end  error // why there is nothing to read any more; nil while there may be
}

// Pacer decides when a handshake may compute. The handshake calls it in its own goroutine.
type Pacer interface {
	// Pause is called before the handshake waits for its peer.
	Pause()
	// Resume is called afterwards, and returns when the handshake may go on. An error ends it.
	Resume() error
}

// Server shakes hands with a client on fd, which stays the caller's. ctx bounds the
// time. pacer may be nil.
func Server(ctx context.Context, fd int, config *tls.Config, pacer Pacer) (*Link, error) {
	return shakeHands(ctx, fd, func(tr *transport) *tls.Conn {
		tr.pacer = pacer
		return tls.Server(tr, config)
	})
}

// Client shakes hands with a server on fd, which stays the caller's. ctx bounds the
// time.
func Client(ctx context.Context, fd int, config *tls.Config) (*Link, error) {
	return shakeHands(ctx, fd, func(tr *transport) *tls.Conn { return tls.Client(tr, config) })
}

func shakeHands(ctx context.Context, fd int, over func(*transport) *tls.Conn) (*Link, error) {
	// A copy of the descriptor, because closing what Go polls closes it as well. Both
	// are the same open, non-blocking socket.
	copied, _, errno := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(fd), syscall.F_DUPFD_CLOEXEC, 0)
	if errno != 0 {
		return nil, fmt.Errorf("copy descriptor: %w", errno)
	}
	l := &Link{}
	l.tr.file = os.NewFile(copied, "socket")
	// The handshake closes it as well when ctx ends, perhaps later than this. Closing it twice
	// does no harm.
	defer l.tr.Close()
	l.conn = over(&l.tr)
	if err := l.conn.HandshakeContext(ctx); err != nil {
		if ctx.Err() != nil {
			err = ctx.Err() // otherwise it only says that we have closed the socket
		}
		return nil, fmt.Errorf("TLS handshake: %w", err)
	}
	l.tr.live, l.tr.pacer = true, nil
	return l, nil
}

// Read decrypts what the socket has into first, which may be empty, and the rest into p, which must have
// room for MinRead bytes. It returns the bytes in both. scratch takes the ciphertext, and must not be empty.
// The error is EAGAIN when nothing has arrived, and io.EOF at the end; after any other one the connection is
// unusable. Read may leave bytes to be flushed.
func (l *Link) Read(s Socket, first, p, scratch []byte) (int, error) {
	got, errno := s.Read(scratch[:min(len(scratch), len(first)+len(p)-begunRecord)])
	switch {
	case errno == syscall.EAGAIN:
		got = 0 // the handshake may have brought more than it needed
	case errno != 0:
		return 0, errno
	case got == 0:
		l.tr.eof = true
	}
	l.tr.in = scratch[:got]
	n := 0
	for n < len(first)+len(p) {
		into := first[min(n, len(first)):]
		if len(into) == 0 {
			into = p[n-len(first):]
		}
		k, err := l.conn.Read(into)
		n += k
		switch {
		case err == nil:
			continue
		case errors.Is(err, errNothing) && n == 0:
			return 0, syscall.EAGAIN
		case errors.Is(err, errNothing):
			return n, nil
		}
		l.end = err
		if n > 0 {
			return n, nil // the next call returns the error; Ended does at once
		}
		return 0, err
	}
	return n, errUnread
}

// Write takes as much of p as the socket does, and a bounded amount more, which is
// Pending. It returns EAGAIN when it took nothing.
func (l *Link) Write(s Socket, p []byte) (n int, errno syscall.Errno) { return l.WriteParts(s, p) }

// WriteParts is Write of several pieces, each encrypted from where it lies. Small ones share a system call.
func (l *Link) WriteParts(s Socket, parts ...[]byte) (n int, errno syscall.Errno) {
	if errno = l.Flush(s); errno != 0 {
		return 0, errno
	}
	complete := true
	for _, p := range parts {
		var taken int
		taken, errno = l.Gather(s, p)
		n += taken
		if complete = taken == len(p); !complete {
			break
		}
	}
	if complete {
		errno = l.Flush(s)
	}
	if errno == syscall.EAGAIN && n > 0 {
		errno = 0
	}
	return n, errno
}

// Gather is Write for one of several pieces, which then leave with fewer system calls. The
// last bytes stay Pending until more follow, or until Flush.
func (l *Link) Gather(s Socket, p []byte) (n int, errno syscall.Errno) {
	for n < len(p) {
		if len(l.tr.out) > maxGathered {
			if errno = l.Flush(s); errno != 0 {
				break
			}
		}
		k := min(len(p)-n, MaxWrite)
		if _, err := l.conn.Write(p[n : n+k]); err != nil {
			return n, syscall.EPIPE // it was closed; the socket itself never fails here
		}
		n += k
	}
	if errno == syscall.EAGAIN && n > 0 {
		errno = 0
	}
	return n, errno
}

// Ended is why Read will return nothing more; nil while it may. Polling the socket may not show
// the end, because a peer can end the TLS stream and keep the connection open.
func (l *Link) Ended() error { return l.end }

// Flush writes what is pending. It returns EAGAIN when the socket does not take all.
func (l *Link) Flush(s Socket) syscall.Errno {
	t := &l.tr
	for t.sent < len(t.out) {
		n, errno := s.Write(t.out[t.sent:])
		if errno != 0 {
			return errno
		}
		t.sent += n
	}
	t.allSent()
	return 0
}

// Pending is how many bytes of ciphertext have not left yet.
func (l *Link) Pending() int { return len(l.tr.out) - l.tr.sent }

// Close tells the peer that nothing will follow, if that can be done without waiting.
// The descriptor stays open.
func (l *Link) Close(s Socket) {
	if l.Pending() == 0 && l.conn.CloseWrite() == nil {
		l.Flush(s) // best effort: the peer sees the end of the connection in any case
	}
}
