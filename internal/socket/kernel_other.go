//go:build !unix

package socket

import (
	"net"
	"os"
	"syscall"
)

// Only the kubectl plugin runs on systems other than Unix. These stubs do not ask the kernel, so every expired timer counts
// as the peer's silence.

func readArrived(net.Conn, []byte) (int, error) { return 0, os.ErrDeadlineExceeded }

func isConnecting(syscall.RawConn) bool { return true }
