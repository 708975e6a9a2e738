package server

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// stillClient is a client of a stillServer.
func stillClient(t *testing.T, s *Server) *conn {
	t.Helper()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	c := s.newConn(fds[1])
	t.Cleanup(func() {
		s.closeConn(c)
		reactor.CloseFD(fds[0])
	})
	return c
}

// ask executes a command for a stillClient, and returns all that the client has got since the last one.
func ask(s *Server, c *conn, words ...string) string {
	args := make([][]byte, len(words))
	for i, word := range words {
		args[i] = []byte(word)
	}
	s.request(c, args, len(resp.AppendCommand(nil, args...)))
	got := string(c.out.Buf)
	s.buffers.Discard(&c.out)
	return got
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// The tables kept the room of their busiest moment for ever, and some commands visited all of it.
func TestTablesOfNamesShrink(t *testing.T) {
	const names = 50_000
	for table, use := range map[string]struct {
		enter string
		leave func(s *Server, c *conn, name string)
	}{
		"tracked keys": {"GET", func(s *Server, _ *conn, name string) { s.observers.Tracking.Dropped(0, []byte(name)) }},
		"channels":     {"SUBSCRIBE", func(s *Server, c *conn, name string) { ask(s, c, "UNSUBSCRIBE", name) }},
		"watched keys": {"WATCH", func(s *Server, c *conn, _ string) { ask(s, c, "UNWATCH") }},
	} {
		t.Run(table, func(t *testing.T) {
			s := stillServer(t)
			c := stillClient(t, s)
			ask(s, c, "CLIENT", "TRACKING", "ON")
			ask(s, c, use.enter, "stays")
			before := liveHeap()
			for i := range names {
				ask(s, c, use.enter, fmt.Sprint(i))
			}
			for i := range names {
				use.leave(s, c, fmt.Sprint(i))
			}
			if kept := liveHeap() - before; kept > 10*names {
				t.Errorf("%d bytes stay of %d names that are gone", kept, names)
			}
		})
	}
}
