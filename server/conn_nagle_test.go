package server_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// With redis-benchmark, which leaves Nagle's algorithm on, each SET of more than 16 KiB over TLS took 43 ms.
func TestAClientThatWaitsForAcknowledgementsGetsThemAtOnce(t *testing.T) {
	e := startTLS(t, newAuthority(t, "server", "client"), "server")
	observer := e.Client(t)
	for name, dial := range map[string]func(*testing.T) *servertest.Client{
		"plain": func(t *testing.T) *servertest.Client { return e.Client(t) },
		"TLS":   func(t *testing.T) *servertest.Client { return e.dial(t, "client") },
	} {
		for _, size := range []int{100, 20_000} { // the larger value is received in its place
			t.Run(fmt.Sprint(name, " ", size), func(t *testing.T) {
				c := dial(t)
				id, request := c.Text("CLIENT", "ID"), servertest.Request("SET", "k", strings.Repeat("v", size))
				sent := len(servertest.Request("CLIENT", "ID"))
				// The server learns from the first rounds. A busy kernel may deliver any single packet late.
				const rounds = 20
				atOnce := 0
				for range rounds {
					c.Write(request[:size/2])
					servertest.Until(t, "the server has read the beginning", func() error {
						line := observer.Text("CLIENT", "LIST", "ID", id)
						if !strings.Contains(line, fmt.Sprintf(" tot-net-in=%d ", sent+size/2)) {
							return errors.New(line)
						}
						return nil
					})
					if allAcknowledged(c.Conn()) == nil {
						atOnce++
					}
					servertest.Until(t, "Nagle's algorithm would go on", func() error { return allAcknowledged(c.Conn()) })
					c.Write(request[size/2:])
					if reply := c.RawReply(); reply != "+OK\r\n" {
						t.Fatalf("SET: %q", reply)
					}
					sent += len(request)
				}
				if atOnce < rounds/2 {
					t.Errorf("the beginning of %d of %d requests was acknowledged when the server had read it", atOnce, rounds)
				}
			})
		}
	}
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
