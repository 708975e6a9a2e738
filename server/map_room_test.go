package server

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/resp"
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
		enter func(s *Server, c *conn, name []byte)
		leave func(s *Server, c *conn, name []byte)
	}{
		"tracked keys": {
			func(s *Server, c *conn, name []byte) { s.tracking.remember(name, c.id, s.conns) },
			func(s *Server, _ *conn, name []byte) { s.invalidateReaders(name, nil) },
		},
		"channels": {
			func(s *Server, c *conn, name []byte) { s.pubsub.add(c, topicChannel, name) },
			func(s *Server, c *conn, name []byte) { s.pubsub.drop(c, topicChannel, name) },
		},
		"watched keys": {
			func(s *Server, c *conn, name []byte) { s.watch.add(s, c, 0, name) },
			func(s *Server, c *conn, _ []byte) { s.unwatchAll(c) },
		},
	} {
		t.Run(table, func(t *testing.T) {
			s := stillServer(t)
			c := stillClient(t, s)
			use.enter(s, c, []byte("stays"))
			before := liveHeap()
			for i := range names {
				use.enter(s, c, fmt.Append(nil, i))
			}
			for i := range names {
				use.leave(s, c, fmt.Append(nil, i))
			}
			if kept := liveHeap() - before; kept > 10*names {
				t.Errorf("%d bytes stay of %d names that are gone", kept, names)
			}
		})
	}
}

func TestASmallerMapHasTheSameEntries(t *testing.T) {
	m, room := map[int]int{}, mapRoom(0)
	for i := range 4 * keepRoom {
		m[i] = -i
	}
	for key := range m {
		if key >= 3 {
			m = without(m, key, &room)
		}
	}
	if got := fmt.Sprint(m); got != "map[0:0 1:-1 2:-2]" || room > keepRoom {
		t.Errorf("got %s with room for %d", got, room)
	}
}
