package tlslink

import (
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// transport is what a tls.Conn takes for its connection: the socket itself during the
// handshake, and buffers from then on.
type transport struct {
	file  *os.File
	pacer Pacer // of the handshake; nil: none
	live  bool  // the handshake is over

	taken records // what crypto/tls has read

	in    []byte // ciphertext of the Read under way that was not taken yet
	eof   bool   // nothing follows in
	out   []byte // ciphertext to be sent
	sent  int    // out[:sent] is
	small []byte // what out was, while that is a large buffer
}

// errNothing says that in is empty. For crypto/tls it is an error that passes.
var errNothing net.Error = nothing{}

type nothing struct{}

func (nothing) Error() string   { return "nothing to read" }
func (nothing) Timeout() bool   { return true }
func (nothing) Temporary() bool { return true }

func (t *transport) Read(p []byte) (int, error) {
	switch {
	case !t.live:
		n, err := t.paced(t.file.Read, p)
		t.taken.passAll(p[:n])
		return n, err
	case len(t.in) > 0:
		n := copy(p, t.in[:t.taken.pass(t.in[:min(len(p), len(t.in))])])
		t.in = t.in[n:]
		return n, nil
	case t.eof:
		return 0, io.EOF
	}
	return 0, errNothing
}

func (t *transport) Write(p []byte) (int, error) {
	if !t.live {
		return t.paced(t.file.Write, p)
	}
	switch need := len(t.out) + len(p); {
	case need <= cap(t.out):
	case need <= keepOut:
		t.out = append(make([]byte, 0, min(2*need, keepOut)), t.out...)
	case cap(t.out) < largeOut:
		t.small, t.out = t.out[:0], append(largeOuts.Get().(*[largeOut]byte)[:0], t.out...)
	}
	t.out = append(t.out, p...)
	return len(p), nil
}

// A link keeps only a small buffer. Links share the large ones, since a new one for each write
// cost more than to encrypt.
const (
	// keepOut is how much of a buffer a link keeps between writes. It is less than a full record, which would be
	// copied twice if more follow.
	keepOut = 16 << 10
	// largeOut has room for what may be pending, with the frames of its records.
	largeOut = maxGathered + MaxWrite + 4<<10
)

var largeOuts = sync.Pool{New: func() any { return new([largeOut]byte) }}

// allSent empties out.
func (t *transport) allSent() {
	if cap(t.out) == largeOut {
		largeOuts.Put((*[largeOut]byte)(t.out[:largeOut]))
	}
	if cap(t.out) > keepOut {
		t.out, t.small = t.small, nil
	}
	t.out, t.sent = t.out[:0], 0
}

// paced reads or writes during the handshake, which may have to wait for the peer.
func (t *transport) paced(transfer func([]byte) (int, error), p []byte) (int, error) {
	if t.pacer == nil {
		return transfer(p)
	}
	t.pacer.Pause()
	n, err := transfer(p)
	if err != nil {
		return n, err
	}
	if err := t.pacer.Resume(); err != nil {
		return 0, err
	}
	return n, nil
}

// Close ends the copy of the descriptor, which interrupts a handshake.
func (t *transport) Close() error { return t.file.Close() }

// The rest of net.Conn, which crypto/tls does not need in the ways it is used here.

func (t *transport) LocalAddr() net.Addr              { return noAddr{} }
func (t *transport) RemoteAddr() net.Addr             { return noAddr{} }
func (t *transport) SetDeadline(time.Time) error      { return nil }
func (t *transport) SetReadDeadline(time.Time) error  { return nil }
func (t *transport) SetWriteDeadline(time.Time) error { return nil }

type noAddr struct{}

func (noAddr) Network() string { return "fd" }
func (noAddr) String() string  { return "fd" }
