//go:build unix

package instance

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

// pausedConn belongs to a process that is paused beyond every deadline that it sets.
type pausedConn struct{ *net.TCPConn }

func (c pausedConn) SetReadDeadline(time.Time) error {
	return c.TCPConn.SetReadDeadline(time.Unix(1, 0))
}

func TestAPauseOfTheReaderIsNotTakenForSilence(t *testing.T) {
	for _, tt := range []struct {
		name string
		peer func(*net.TCPConn) error // nil: it is silent
		want error
	}{
		{"what has arrived is read", func(c *net.TCPConn) error { _, err := c.Write([]byte("x")); return err }, nil},
		{"an end is an end", (*net.TCPConn).Close, io.EOF},
		{"a reset stays a reset", func(c *net.TCPConn) error { return errors.Join(c.SetLinger(0), c.Close()) }, syscall.ECONNRESET},
		{"nothing is silence", nil, os.ErrDeadlineExceeded},
	} {
		t.Run(tt.name, func(t *testing.T) {
			near, far := connectedPair(t)
			if tt.peer != nil {
				if err := tt.peer(far); err != nil {
					t.Fatal(err)
				}
			}
			silent := false
			socket := &socketConn{Conn: pausedConn{near}}
			socket.setPatience(&patience{time.Hour, func() { silent = true }})
			_, err := socket.Read(make([]byte, 1))
			for began := time.Now(); silent && tt.peer != nil && time.Since(began) < 10*time.Second; {
				silent = false // the packet may still have been on its way
				_, err = socket.Read(make([]byte, 1))
			}
			if !errors.Is(err, tt.want) || silent != (tt.peer == nil) {
				t.Errorf("the read ends with %v, want %v; taken for silence: %v", err, tt.want, silent)
			}
		})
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
