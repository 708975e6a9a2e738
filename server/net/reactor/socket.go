package reactor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"syscall"
)

// ListenTCP opens a listening socket and returns its port, which the kernel chooses when
// port is 0. host is a name, an address, or "*" or "::*" for all IPv4 or IPv6 addresses.
func ListenTCP(host string, port, backlog int) (fd, bound int, err error) {
	address, family, err := socketAddress(host, port)
	if err != nil {
		return -1, 0, err
	}
	fd, err = syscall.Socket(family, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		return -1, 0, fmt.Errorf("create socket: %w", err)
	}
	if bound, err = listenAt(fd, address, family, backlog); err != nil {
		CloseFD(fd)
		return -1, 0, err
	}
	return fd, bound, nil
}

func listenAt(fd int, address syscall.Sockaddr, family, backlog int) (port int, err error) {
	if family == syscall.AF_INET6 {
		if err := syscall.SetsockoptInt(fd, syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY, 1); err != nil {
			return 0, fmt.Errorf("set IPV6_V6ONLY: %w", err)
		}
	}
	if err := syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return 0, fmt.Errorf("set SO_REUSEADDR: %w", err)
	}
	if err := syscall.Bind(fd, address); err != nil {
		return 0, fmt.Errorf("bind: %w", err)
	}
	if err := syscall.Listen(fd, backlog); err != nil {
		return 0, fmt.Errorf("listen: %w", err)
	}
	name, err := syscall.Getsockname(fd)
	if err != nil {
		return 0, fmt.Errorf("read socket name: %w", err)
	}
	_, port = splitSockaddr(name)
	return port, nil
}

func socketAddress(host string, port int) (syscall.Sockaddr, int, error) {
	switch host {
	case "*":
		return &syscall.SockaddrInet4{Port: port}, syscall.AF_INET, nil
	case "::*":
		return &syscall.SockaddrInet6{Port: port}, syscall.AF_INET6, nil
	}
	ip := net.ParseIP(host)
	if ip == nil {
		addr, err := net.ResolveIPAddr("ip", host)
		if err != nil {
			return nil, 0, fmt.Errorf("resolve %s: %w", host, err)
		}
		ip = addr.IP
	}
	if v4 := ip.To4(); v4 != nil {
		return &syscall.SockaddrInet4{Port: port, Addr: [4]byte(v4)}, syscall.AF_INET, nil
	}
	return &syscall.SockaddrInet6{Port: port, Addr: [16]byte(ip.To16())}, syscall.AF_INET6, nil
}

// Dial connects to a TCP address, from the address source unless that is "", and returns a
// descriptor that the Go runtime does not know, for the reactor to watch. It waits, so it is
// for other goroutines than the reactor's. Its errors do not name the address.
func Dial(ctx context.Context, address, source string) (int, error) {
	d := net.Dialer{}
	if source != "" {
		d.LocalAddr = &net.TCPAddr{IP: net.ParseIP(source)}
	}
	c, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return -1, dialError(err)
	}
	defer c.Close()
	raw, err := c.(*net.TCPConn).SyscallConn()
	if err != nil {
		return -1, fmt.Errorf("take socket: %w", err)
	}
	fd := -1
	var errno syscall.Errno
	err = raw.Control(func(p uintptr) {
		// The copy shares the file description, which is already non-blocking.
		n, _, e := syscall.RawSyscall(syscall.SYS_FCNTL, p, syscall.F_DUPFD_CLOEXEC, 0)
		fd, errno = int(n), e
	})
	if err == nil && errno != 0 {
		err = errno
	}
	if err != nil {
		return -1, fmt.Errorf("take socket: %w", err)
	}
	return fd, nil
}

// dialError removes the address from an error of the net package, because the log line
// names it already.
func dialError(err error) error {
	var op *net.OpError
	if errors.As(err, &op) {
		err = op.Err
	}
	var call *os.SyscallError
	if errors.As(err, &call) {
		err = call.Err
	}
	return err
}

// JoinSockaddr returns host:port, or "?:0" for an address that is not TCP's.
func JoinSockaddr(sa syscall.Sockaddr) string {
	host, port := splitSockaddr(sa)
	return net.JoinHostPort(host, strconv.Itoa(port))
}

// LocalAddress is this side's address of a connected socket, as JoinSockaddr writes it.
func LocalAddress(fd int) string {
	sa, err := syscall.Getsockname(fd)
	if err != nil {
		return "?:0"
	}
	return JoinSockaddr(sa)
}

func splitSockaddr(sa syscall.Sockaddr) (host string, port int) {
	switch a := sa.(type) {
	case *syscall.SockaddrInet4:
		return net.IP(a.Addr[:]).String(), a.Port
	case *syscall.SockaddrInet6:
		return net.IP(a.Addr[:]).String(), a.Port
	}
	return "?", 0
}

// IsLoopback reports whether only this machine can have the address.
func IsLoopback(sa syscall.Sockaddr) bool {
	switch a := sa.(type) {
	case *syscall.SockaddrInet4:
		return a.Addr[0] == 127
	case *syscall.SockaddrInet6:
		return net.IP(a.Addr[:]).IsLoopback()
	}
	return false
}
