//go:build unix

package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// pausedConn belongs to a process that is paused beyond every deadline: its reads never reach the socket in time.
type pausedConn struct{ *net.TCPConn }

func (pausedConn) Read([]byte) (int, error) { return 0, os.ErrDeadlineExceeded }

func TestAPauseOfTheReaderIsNotTakenForSilence(t *testing.T) {
	for _, tt := range []struct {
		name string
		peer func(*net.TCPConn) error
		want error
	}{
		{"what has arrived is read", func(c *net.TCPConn) error { _, err := c.Write([]byte("x")); return err }, nil},
		{"an end is an end", (*net.TCPConn).CloseWrite, io.EOF},
		{"a reset stays a reset", func(c *net.TCPConn) error { return errors.Join(c.SetLinger(0), c.Close()) }, syscall.ECONNRESET},
	} {
		t.Run(tt.name, func(t *testing.T) {
			near, far := connectedPair(t)
			conn := &Conn{Conn: pausedConn{near}}
			conn.Watch(time.Nanosecond, func() { t.Error("the peer is reported as silent") })
			send(t, conn)
			if err := tt.peer(far); err != nil {
				t.Fatal(err)
			}
			awaitPacket(t, near)
			if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, tt.want) {
				t.Errorf("the read ends with %v, want %v", err, tt.want)
			}
		})
	}
}

func TestSilenceIsReportedAndTheReadGoesOn(t *testing.T) {
	near, far := connectedPair(t)
	conn, reports := &Conn{Conn: near}, 0
	conn.Watch(time.Millisecond, func() {
		reports++
		send(t, far)
	})
	send(t, conn)
	if _, err := conn.Read(make([]byte, 1)); err != nil || reports != 1 {
		t.Errorf("the read ends with %v after %d reports of silence, want the late answer after one", err, reports)
	}
}

func TestAPeerIsNotSilentBeforeTheRequestIsSentOrAfterItHasEnded(t *testing.T) {
	near, _ := connectedPair(t)
	conn := &Conn{Conn: near}
	isSilent := false
	look := func() bool {
		_, _ = conn.readAfterDeadline(make([]byte, 1)) // there is nothing to read
		return isSilent
	}
	stopFirst := conn.Watch(0, func() { isSilent = true })
	if look() {
		t.Error("silent before the request")
	}
	send(t, conn)
	stopFirst()
	if look() {
		t.Error("silent after the request")
	}
	conn.Watch(0, func() { isSilent = true })
	send(t, conn)
	stopFirst()
	if !look() {
		t.Error("the end of the first request has stopped the watch of the second")
	}
}

func send(t *testing.T, conn net.Conn) {
	t.Helper()
	if _, err := conn.Write([]byte("x")); err != nil {
		t.Fatal(err)
	}
}

// awaitPacket returns when the socket has something to report, and leaves that in the socket.
func awaitPacket(t *testing.T, conn *net.TCPConn) {
	t.Helper()
	raw, err := conn.SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	ready := 0
	err = raw.Control(func(fd uintptr) {
		for err := error(unix.EINTR); errors.Is(err, unix.EINTR); {
			ready, err = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 30_000)
		}
	})
	if ready != 1 {
		t.Fatalf("nothing has arrived: %v", err)
	}
}

func connectedPair(t *testing.T) (near, far *net.TCPConn) {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	if near, err = net.DialTCP("tcp", nil, listener.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = near.Close() })
	if far, err = listener.AcceptTCP(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = far.Close() })
	return near, far
}
