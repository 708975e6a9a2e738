package socket

import (
	"context"
	"net"
	"sync/atomic"
	"syscall"
	"time"
)

// Dial opens a TCP connection. If the kernel is still waiting for the peer after the timeout, Dial calls onSilence, and
// goes on dialing until ctx ends.
func Dial(ctx context.Context, address string, timeout time.Duration, onSilence func()) (net.Conn, error) {
	var returned atomic.Bool
	defer returned.Store(true)
	// The timer starts before the connect system call, and this process may be paused in between. So silence takes two
	// checks, half of the timeout apart, that both find the connect in progress.
	var check func(raw syscall.RawConn, wasConnecting bool)
	check = func(raw syscall.RawConn, wasConnecting bool) {
		time.AfterFunc(timeout/2, func() {
			switch connecting := isConnecting(raw); {
			case returned.Load(): // the dial has ended, so the checks stop
			case connecting && wasConnecting:
				onSilence()
			default:
				check(raw, connecting)
			}
		})
	}
	dialer := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		check(raw, false)
		return nil
	}}
	return dialer.DialContext(ctx, "tcp", address)
}
