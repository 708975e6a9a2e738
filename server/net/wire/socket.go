package wire

import (
	"errors"
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/tlslink"
)

// Socket is a connection that never blocks. Its methods return EAGAIN instead.
type Socket struct {
	FD  int
	tls *records // nil: not encrypted
}

// records is the encryption of a Socket. The link reads and writes the descriptor through it.
type records struct {
	link    *tlslink.Link
	fd      int
	scratch []byte // for one read; shared
	filled  bool   // see Socket.Filled
}

func (t *records) Read(p []byte) (int, syscall.Errno) {
	n, errno := reactor.Receive(t.fd, p)
	t.filled = n == len(p)
	return n, errno
}

func (t *records) Write(p []byte) (int, syscall.Errno) { return reactor.Send(t.fd, p) }

// Encrypted reports whether the connection uses TLS. A read then needs room for tlslink.MinRead bytes.
func (k *Socket) Encrypted() bool { return k.tls != nil }

// Read returns 0 and no error at the end.
func (k *Socket) Read(p []byte) (int, syscall.Errno) {
	if k.tls == nil {
		return reactor.Receive(k.FD, p)
	}
	return k.ReadParts(nil, p)
}

// ReadParts is Read into first, and then into p.
func (k *Socket) ReadParts(first, p []byte) (int, syscall.Errno) {
	if k.tls == nil {
		return reactor.ReceiveParts(k.FD, first, p)
	}
	n, err := k.tls.link.Read(k.tls, first, p, k.tls.scratch)
	if err == nil {
		return n, 0
	}
	errno, _ := errors.AsType[syscall.Errno](err) // any other error is the end, and Ended has it
	return 0, errno
}

// Filled reports whether the last encrypted read has taken all that it had room for, so that more is probably waiting.
func (k *Socket) Filled() bool { return k.tls != nil && k.tls.filled }

// Ended is why an encrypted stream has ended. That may have been read with the last bytes, and then no event tells of it.
func (k *Socket) Ended() error {
	if k.tls == nil {
		return nil
	}
	return k.tls.link.Ended()
}

// Write takes as many bytes as fit.
func (k *Socket) Write(p []byte) (int, syscall.Errno) {
	if k.tls != nil {
		return k.tls.link.Write(k.tls, p)
	}
	return reactor.Send(k.FD, p)
}

// WriteParts is Write of one or more pieces, of which none is empty. It may take less than there is room for.
func (p *Pool) WriteParts(k *Socket, parts [][]byte) (int, syscall.Errno) {
	parts = parts[:min(len(parts), partsPerWrite)]
	switch {
	case k.tls != nil:
		return k.tls.link.WriteParts(k.tls, parts...)
	case len(parts) == 1:
		return k.Write(parts[0])
	}
	for _, part := range parts {
		p.gather(part)
	}
	return p.writeGathered(k)
}

func (p *Pool) gather(part []byte) {
	if len(part) > 0 {
		p.parts = append(p.parts, syscall.Iovec{Base: &part[0], Len: uint64(len(part))})
	}
}

func (p *Pool) writeGathered(k *Socket) (int, syscall.Errno) {
	n, errno := reactor.SendParts(k.FD, p.parts)
	clear(p.parts)
	p.parts = p.parts[:0]
	return n, errno
}

// Pending is how many bytes Write has taken that wait, encrypted, for room in the socket.
func (k *Socket) Pending() int {
	if k.tls == nil {
		return 0
	}
	return k.tls.link.Pending()
}

// Close says goodbye if the connection is encrypted, and closes it.
func (k *Socket) Close() {
	if k.tls != nil {
		k.tls.link.Close(k.tls)
	}
	reactor.CloseFD(k.FD)
}
