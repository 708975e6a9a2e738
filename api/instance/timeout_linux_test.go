package instance

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// slowConn belongs to a process that gets to each read and write only after every timeout has expired.
type slowConn struct{ *net.TCPConn }

const testTimeout = 250 * time.Millisecond

func (c slowConn) Read(b []byte) (int, error) {
	time.Sleep(testTimeout + time.Millisecond)
	return c.TCPConn.Read(b)
}

func (c slowConn) Write(b []byte) (int, error) {
	time.Sleep(testTimeout + time.Millisecond)
	return c.TCPConn.Write(b)
}

func TestALateClientGetsItsAnswerAndKeepsItsConnection(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer server.Close()
	c := NewClient(server.Listener.Addr().String(), trusting(server))
	defer c.Close()
	var connections atomic.Int32
	c.WrapConnections(func(conn net.Conn) net.Conn {
		connections.Add(1)
		return slowConn{conn.(*net.TCPConn)}
	})
	for range 2 {
		ctx, release := c.WithTimeout(t.Context(), testTimeout)
		_, err := c.Status(ctx)
		release()
		if err != nil {
			t.Fatal(err)
		}
	}
	if n := connections.Load(); n != 1 {
		t.Errorf("%d connections for two requests, want 1", n)
	}
}

func trusting(server *httptest.Server) *tls.Config {
	config := server.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	config.ServerName = "127.0.0.1"
	return config
}

// With a backlog of 1 the kernel accepts two connections for the frozen process, and drops the packets of all later ones.
// With a large one, the third request waits for a turn behind two unanswered handshakes.
func TestAFrozenInstanceIsSilentAtEveryStepOfConnecting(t *testing.T) {
	t.Parallel()
	for _, backlog := range []int{1, 16} {
		c := NewClient(neverAccepting(t, backlog), &tls.Config{ServerName: "demo", MinVersion: tls.VersionTLS13})
		defer c.Close()
		for i := range handshakesAtOnce + 2 {
			ctx, release := c.WithTimeout(t.Context(), 20*time.Millisecond)
			_, err := c.Status(ctx)
			release()
			if FailureOf(err) != FailureSilence {
				t.Errorf("backlog %d, request %d: %v, want silence", backlog, i, err)
			}
		}
	}
}

func neverAccepting(t *testing.T, backlog int) (address string) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	raw, err := listener.SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	if closed := raw.Control(func(fd uintptr) { err = syscall.Listen(int(fd), backlog) }); closed != nil || err != nil {
		t.Fatal(closed, err)
	}
	return listener.Addr().String()
}

func TestAServerThatGivesUpOnALateClientIsNotBlamed(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	for delay, wantLate := range map[time.Duration]bool{0: false, handshakeTimeout: true} {
		c := NewClient(listener.Addr().String(), &tls.Config{ServerName: "demo", MinVersion: tls.VersionTLS13})
		c.WrapConnections(func(conn net.Conn) net.Conn {
			time.Sleep(delay)
			if accepted, err := listener.Accept(); err == nil {
				_ = accepted.Close()
			}
			return conn
		})
		ctx, release := c.WithTimeout(t.Context(), time.Second)
		_, err := c.Status(ctx)
		release()
		if err == nil || (FailureOf(err) == FailureLate) != wantLate {
			t.Errorf("after a delay of %v: %v", delay, err)
		}
	}
}
