//go:build !unix

package socket

import (
	"net"
	"os"
	"syscall"
)

// Only the kubectl plugin runs on these systems, and there the timers decide.

func readArrived(net.Conn, []byte) (int, error) { return 0, os.ErrDeadlineExceeded }

func isConnecting(syscall.RawConn) bool { return true }
