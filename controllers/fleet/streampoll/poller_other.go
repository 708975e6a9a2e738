//go:build !linux

package streampoll

import "net"

// Poller does nothing on this system.
type Poller struct{}

// Wrap returns the connection itself.
func (*Poller) Wrap(conn net.Conn) net.Conn { return conn }
