package connections_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// With redis-benchmark, which leaves Nagle's algorithm on, each SET of more than 16 KiB over TLS took 43 ms.
func TestAClientThatWaitsForAcknowledgementsGetsThemAtOnce(t *testing.T) {
	e := rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server")
	observer := e.Client(t)
	for name, dial := range map[string]func(*testing.T) *servertest.Client{
		"plain": func(t *testing.T) *servertest.Client { return e.Client(t) },
		"TLS":   func(t *testing.T) *servertest.Client { return e.Dial(t, "client") },
	} {
		for _, size := range []int{100, 20_000} { // the larger value is received in its place
			t.Run(fmt.Sprint(name, " ", size), func(t *testing.T) {
				c := dial(t)
				id, request := c.Text("CLIENT", "ID"), servertest.Request("SET", "k", strings.Repeat("v", size))
				sent := len(servertest.Request("CLIENT", "ID"))
				mostly(t, func() error {
					c.Write(request[:size/2])
					awaitListed(t, observer, fmt.Sprintf(" tot-net-in=%d ", sent+size/2), "ID", id)
					late := allAcknowledged(c.Conn())
					servertest.Until(t, "Nagle's algorithm would go on", func() error { return allAcknowledged(c.Conn()) })
					c.Write(request[size/2:])
					if reply := c.RawReply(); reply != "+OK\r\n" {
						t.Fatalf("SET: %q", reply)
					}
					sent += len(request)
					return late
				})
			})
		}
	}
}

// The first request of such a client took 43 ms longer than with Valkey, which answers the end of a TLS 1.3
// handshake with session tickets. Go mostly sends those earlier.
func TestTheEndOfAHandshakeIsAcknowledgedAtOnce(t *testing.T) {
	e := rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server")
	observer := e.Client(t)
	mostly(t, func() error {
		conn := e.Dial(t, "client").Conn()
		awaitListed(t, observer, fmt.Sprintf(" addr=%s ", conn.LocalAddr()))
		return allAcknowledged(conn)
	})
}

// mostly fails the test unless attempt succeeds in half of its rounds. The server learns from the first
// ones, and a busy kernel may deliver any single packet late.
func mostly(t *testing.T, attempt func() error) {
	t.Helper()
	const rounds = 20
	var failures []error
	for range rounds {
		if err := attempt(); err != nil {
			failures = append(failures, err)
		}
	}
	if len(failures) > rounds/2 {
		t.Errorf("in %d of %d rounds: %v", len(failures), rounds, failures[len(failures)-1])
	}
}

// awaitListed waits until CLIENT LIST with these filters shows a field.
func awaitListed(t *testing.T, observer *servertest.Client, field string, filters ...string) {
	t.Helper()
	servertest.Until(t, "CLIENT LIST shows"+field, func() error {
		if list := observer.Text(append([]string{"CLIENT", "LIST"}, filters...)...); !strings.Contains(list, field) {
			return errors.New(list)
		}
		return nil
	})
}

// allAcknowledged returns nil if the peer has acknowledged everything that was sent on conn.
func allAcknowledged(conn net.Conn) error {
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn()
	}
	raw, err := conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	var waiting int
	if closed := raw.Control(func(fd uintptr) { waiting, err = unix.IoctlGetInt(int(fd), unix.SIOCOUTQ) }); closed != nil {
		return closed
	}
	if err == nil && waiting > 0 {
		err = fmt.Errorf("%d bytes are not acknowledged", waiting)
	}
	return err
}
