// Package earlyclose makes the kernel close chosen sockets first when the process is killed.
//
// The peers of a killed process learn of its end when the kernel closes its sockets, one
// after the other. With thousands of clients that takes up to a second. The operator and the
// replicas, which have to replace the process, must not be the last to learn.
//
// Linux goes through the descriptors from the lowest number up, puts each file that has none
// left on a stack, and closes the files on the stack at the end, the last one first. So a
// socket is closed the earlier, the higher its highest descriptor is, and a second
// descriptor above those of all clients is enough. Without it, a socket that was opened
// before the clients came would be closed after theirs, because new descriptors get the
// lowest free number.
package earlyclose

import (
	"net"
	"sync"
	"syscall"
)

// Hold is a second descriptor of a socket; 0 when there is none. The socket stays open
// until it is released, too.
type Hold int

// Socket gives the socket fd a second descriptor with the lowest free number from above on.
// Without room there it gets none: it is then closed later, and works all the same.
func Socket(fd, above int) Hold {
	second, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), syscall.F_DUPFD_CLOEXEC, uintptr(above))
	if errno != 0 {
		return 0
	}
	return Hold(second)
}

// Release closes the second descriptor. A hold is to be released once.
func (h Hold) Release() {
	if h > 0 {
		_ = syscall.Close(int(h)) // nothing can be done about a failed close
	}
}

// Listener has l, and every connection that it accepts, closed first.
func Listener(l net.Listener, above int) net.Listener {
	return &listener{Listener: l, above: above, release: release(l, above)}
}

type listener struct {
	net.Listener
	above   int
	release func()
}

func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{Conn: c, release: release(c, l.above)}, nil
}

func (l *listener) Close() error {
	defer l.release()
	return l.Listener.Close()
}

type conn struct {
	net.Conn
	release func()
}

func (c *conn) Close() error {
	defer c.release()
	return c.Conn.Close()
}

// release holds a socket of package net, and returns what ends that. It may be called
// more than once.
func release(socket any, above int) func() {
	var hold Hold
	if s, ok := socket.(syscall.Conn); ok {
		if raw, err := s.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { hold = Socket(int(fd), above) }) // it is closed already
		}
	}
	return sync.OnceFunc(hold.Release)
}
