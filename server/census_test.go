package server

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// Each INFO visited all connections twice, and client libraries send one on each new connection.
func TestINFODoesNotVisitManyClientsAgain(t *testing.T) {
	s := stillServer(t)
	c, listener, replica := stillClient(t, s), stillClient(t, s), stillClient(t, s)
	expect := func(lines ...string) {
		t.Helper()
		var b telemetry.Info
		s.infoClients(&b)
		for _, line := range lines {
			if !strings.Contains(string(b.Text), line+"\r\n") {
				t.Errorf("no %s in %s", line, b.Text)
			}
		}
	}
	expect("connected_clients:3", "pubsub_clients:0")
	c.in = make([]byte, 0, 111)
	expect("client_recent_max_input_buffer:111")

	for i := range int64(exactCensus) {
		s.conns[-1-i] = &conn{server: s, Socket: wire.Socket{FD: -1}}
	}
	ask(s, listener, "SUBSCRIBE", "a", "b")
	s.detachForReplication(replica)
	c.in, s.census.until = make([]byte, 0, 222), s.clock.Mono+censusLasts
	expect("client_recent_max_input_buffer:111", "connected_clients:1002", "pubsub_clients:1")

	s.clock.Mono += censusLasts
	s.closeConn(replica)
	s.closeConn(listener)
	expect("client_recent_max_input_buffer:222", "connected_clients:1001", "pubsub_clients:0")
}

func TestKeysWhoseVanishingEndsAWaitAreCountedOnce(t *testing.T) {
	s := stillServer(t)
	both, one, plain := stillClient(t, s), stillClient(t, s), stillClient(t, s)
	ask(s, plain, "XGROUP", "CREATE", "a", "g", "$", "MKSTREAM")
	ask(s, plain, "XGROUP", "CREATE", "b", "g", "$", "MKSTREAM")
	ask(s, both, "XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "a", "b", "a", ">", ">", ">")
	ask(s, one, "XREADGROUP", "GROUP", "g", "d", "BLOCK", "0", "STREAMS", "a", ">")
	ask(s, plain, "XREAD", "BLOCK", "0", "STREAMS", "a", "c", "$", "$")
	for i, c := range []*conn{both, one, plain} {
		if got, want := s.observers.Blocked.GoneKeys(), 2-i; got != want {
			t.Errorf("%d keys after %d clients have left, want %d", got, i, want)
		}
		s.closeConn(c)
	}
}
