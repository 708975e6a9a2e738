//go:build unix

package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// readArrived reads the bytes that have already arrived on a socket, ignoring the read deadline and without blocking. If
// no bytes have arrived, the error is os.ErrDeadlineExceeded.
//
// A peek followed by an ordinary read would be wrong. The peek would consume the error of a connection reset, and the read
// would then report an orderly close, which counts as proof that the peer's process has exited (see
// instance.KernelClosed).
func readArrived(conn net.Conn, b []byte) (n int, err error) {
	raw, err := conn.(syscall.Conn).SyscallConn()
	if err != nil {
		return 0, err
	}
	if closed := raw.Control(func(fd uintptr) { n, err = syscall.Read(int(fd), b) }); closed != nil {
		return 0, closed
	}
	switch {
	case errors.Is(err, syscall.EAGAIN):
		return 0, os.ErrDeadlineExceeded
	case err != nil:
		return 0, os.NewSyscallError("read", err)
	case n == 0 && len(b) > 0:
		return 0, io.EOF
	}
	return n, nil
}

// isConnecting reports whether connect has been called on a socket, and the peer has not accepted. Such a socket has a
// local port, but no peer address yet.
func isConnecting(raw syscall.RawConn) (connecting bool) {
	_ = raw.Control(func(fd uintptr) { // fails only if the socket is closed
		local, _ := syscall.Getsockname(int(fd))
		_, err := syscall.Getpeername(int(fd))
		connecting = hasPort(local) && err != nil
	})
	return connecting
}

// hasPort reports whether a socket's local address has a port. connect assigns the port before sending the first packet.
func hasPort(local syscall.Sockaddr) bool {
	switch address := local.(type) {
	case *syscall.SockaddrInet4:
		return address.Port != 0
	case *syscall.SockaddrInet6:
		return address.Port != 0
	}
	return false
}
