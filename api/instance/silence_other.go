//go:build !unix

package instance

import (
	"net"
	"os"
)

// readArrived leaves the verdict to the deadline. Only the kubectl plugin runs on these systems.
func readArrived(net.Conn, []byte) (int, error) { return 0, os.ErrDeadlineExceeded }
