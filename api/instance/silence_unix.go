//go:build unix

package instance

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// readArrived reads what a socket has, whatever its deadline, and does not wait: without anything
// to read, the error is os.ErrDeadlineExceeded.
//
// A peek before an ordinary read would not do. It takes the error of a reset away, and the read
// would report an orderly end, which counts as proof that the process has ended (see KernelClosed).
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
