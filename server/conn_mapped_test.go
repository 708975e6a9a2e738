package server

import (
	"bytes"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// unreadClient is a connection whose peer reads nothing. It runs on the reactor.
func unreadClient(t *testing.T, s *Server) *conn {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		panic(err)
	}
	t.Cleanup(func() { reactor.CloseFD(fds[0]) })
	return s.newConn(fds[1])
}

// read sends c's replies, but for some bytes at their end, to a peer that discards them.
func read(t *testing.T, s *Server, c *conn, but int) {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Error(err)
		return
	}
	near, far := wire.Socket{FD: fds[0]}, wire.Socket{FD: fds[1]}
	defer near.Close()
	defer far.Close()
	all := c.out.Buf
	c.out.Buf = all[:len(all)-but]
	c.out.Release()
	c.out.Buf = all
	for errno := syscall.EAGAIN; errno == syscall.EAGAIN; _, _ = far.Read(s.arrivals.room()) {
		_, errno = s.buffers.Send(&near, &c.out)
	}
}

// resident is how many bytes of c's mapping have their pages.
func resident(c *conn) int { return bytes.IndexByte(c.out.Buf[:cap(c.out.Buf)], 0) }

// perform executes a request so many times, at once.
func perform(s *Server, c *conn, times int, words ...string) {
	var args [][]byte
	for _, w := range words {
		args = append(args, []byte(w))
	}
	request := resp.AppendCommand(nil, args...)
	for range times {
		s.consume(c, request, false)
	}
}

// serverWithAList has a string "k" of 4,000 bytes, and a list "l" of 10,000 such strings.
func serverWithAList(t *testing.T) (s *Server, value string) {
	if wire.NewPool(nil, nil).MappingRoom() == 0 {
		t.Skip("not applicable: this machine limits addresses, so replies stay on the heap")
	}
	s, value = embeddedServer(t), strings.Repeat("x", 4000)
	onReactor(s, func() {
		c := unreadClient(t, s)
		perform(s, c, 1, "CONFIG", "SET", "client-output-buffer-limit", "pubsub 0 0 0")
		perform(s, c, 1, "SET", "k", value)
		perform(s, c, 10_000, "RPUSH", "l", value)
		s.closeConn(c)
	})
	return s, value
}

// inContainer has s take itself for a process with so many bytes of memory, until leave is called. Both run on the reactor.
func inContainer(s *Server, bytes int64) (leave func()) {
	limit := debug.SetMemoryLimit(-1)
	s.process.Heap.Container = bytes
	return func() {
		s.process.Heap.Container = 0
		debug.SetMemoryLimit(limit)
	}
}

// Twenty clients that did not read 20 MB each ended a full server in 256 MiB, now and then.
func TestRepliesLeaveTheHeapEarlyInASmallContainer(t *testing.T) {
	s, _ := serverWithAList(t)
	onReactor(s, func() {
		const container, replies = 256 << 20, 3000 // of 4,000 bytes
		defer inContainer(s, container)()
		c := unreadClient(t, s)
		defer s.closeConn(c)
		perform(s, c, 1, "CONFIG", "SET", "maxmemory-clients", "32mb")
		s.boundHeap()
		before := s.process.Heap.Limit()
		perform(s, c, replies, "GET", "k")
		if left := before - s.process.Heap.Limit(); !c.out.InMapping() || left < container/10 {
			t.Errorf("%d bytes of replies, in a mapping: %v; the heap leaves them %d bytes", len(c.out.Buf), c.out.InMapping(), left)
		}
	})
}

// A buffer that grows on the heap allocates five times its size. These do so for less than half of the way.
func TestLargeRepliesAreNotCopiedAgainAndAgain(t *testing.T) {
	s, value := serverWithAList(t)
	for name, ask := range map[string]func(c *conn){
		"one command": func(c *conn) { perform(s, c, 1, "LRANGE", "l", "0", "-1") },
		"a pipeline":  func(c *conn) { perform(s, c, 10_000, "GET", "k") },
		"a transaction": func(c *conn) {
			perform(s, c, 1, "MULTI")
			perform(s, c, 10_000, "GET", "k")
			perform(s, c, 1, "EXEC")
		},
		"messages": func(c *conn) {
			perform(s, c, 1, "SUBSCRIBE", "news")
			perform(s, unreadClient(t, s), 10_000, "PUBLISH", "news", value)
		},
	} {
		onReactor(s, func() {
			c := unreadClient(t, s)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			ask(c)
			runtime.ReadMemStats(&after)
			size := len(c.out.Buf)
			if n := bytes.Count(c.out.Buf, []byte("$4000\r\n"+value+"\r\n")); n != 10_000 {
				t.Errorf("%s: the replies have %d values", name, n)
			}
			if took := after.TotalAlloc - before.TotalAlloc; took > 3*uint64(size) {
				t.Errorf("%s: %d bytes of replies have allocated %d", name, size, took)
			}
			if counted := c.replyMemory(); counted != size {
				t.Errorf("%s: %d bytes of replies count as %d", name, size, counted)
			}
			s.closeConn(c)
		})
	}
}

// With new pages for each, replies of some megabytes took three times the CPU that Valkey needs.
func TestLargeRepliesUseTheSamePagesAgain(t *testing.T) {
	s, _ := serverWithAList(t)
	onReactor(s, func() {
		const replies, size = 20, 2000 * 4000
		clients := []*conn{unreadClient(t, s), unreadClient(t, s)}
		serve := func(c *conn) {
			perform(s, c, 1, "LRANGE", "l", "0", "1999")
			read(t, s, c, 0)
		}
		for _, c := range clients {
			defer s.closeConn(c)
			serve(c)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for i := range replies {
			serve(clients[i%2])
		}
		runtime.ReadMemStats(&after)
		if took := after.TotalAlloc - before.TotalAlloc; took > size {
			t.Errorf("%d replies of %d bytes have allocated %d", replies, size, took)
		}
		// A page that was given back reads as zeroes.
		if _, kept := s.buffers.MappedBytes(); kept >= 2*size || !s.buffers.Lend(&clients[0].out, size) || resident(clients[0]) < size {
			t.Errorf("spare mappings keep %d bytes", kept)
		}
	})
}

// A full container must be able to spare the kept pages.
func TestFewPagesAreKeptAndNotForWhoStopsReading(t *testing.T) {
	s, _ := serverWithAList(t)
	onReactor(s, func() {
		const container = 256 << 20
		defer inContainer(s, container)()
		c := unreadClient(t, s)
		defer s.closeConn(c)
		perform(s, c, 1, "LRANGE", "l", "0", "-1")
		read(t, s, c, 1)
		if resident := resident(c); resident != container/32 || c.replyMemory() != resident {
			t.Errorf("one byte waits, %d are resident, and %d count", resident, c.replyMemory())
		}
		c.lastUsed -= time.Minute
		s.clientCron(c)
		if resident := resident(c); resident != os.Getpagesize() || c.replyMemory() != 1 {
			t.Errorf("a minute later %d bytes are resident, and %d count", resident, c.replyMemory())
		}
	})
}

func TestNoClientIsEvictedForKeptPages(t *testing.T) {
	s, _ := serverWithAList(t)
	onReactor(s, func() {
		reader := unreadClient(t, s)
		perform(s, reader, 1, "CONFIG", "SET", "maxmemory-clients", "32mb")
		for range 7 { // with 3.6 MB each
			perform(s, unreadClient(t, s), 1, "LRANGE", "l", "0", "899")
		}
		perform(s, reader, 1, "LRANGE", "l", "0", "1999")
		read(t, s, reader, 0)
		perform(s, unreadClient(t, s), 1, "LRANGE", "l", "0", "199")
		if perform(s, reader, 1, "PING"); !reader.out.InMapping() {
			t.Error("the reader has not got its pages again")
		}
		if s.evictClients(); s.stats.EvictedClients > 0 || string(reader.out.Buf) != "+PONG\r\n" {
			t.Errorf("%d clients were evicted, and the reader is told %q", s.stats.EvictedClients, reader.out.Buf)
		}
	})
}

// The collector does not see mappings, so each way in which replies end has to release them.
func TestTheMappingOfRepliesGoesWithThem(t *testing.T) {
	s, _ := serverWithAList(t)
	list := func(c *conn) { perform(s, c, 1, "LRANGE", "l", "0", "-1") }
	for name, end := range map[string]func(c *conn){
		"closed":      func(c *conn) { list(c); s.closeConn(c) },
		"sent":        func(c *conn) { list(c); read(t, s, c, 0) },
		"not wanted":  func(c *conn) { perform(s, c, 1, "CLIENT", "REPLY", "OFF"); list(c) },
		"read by Lua": func(c *conn) { perform(s, c, 1, "EVAL", "return #redis.call('LRANGE', 'l', 0, -1)", "0") },
		"taken back": func(c *conn) {
			if list(c); !c.out.InMapping() {
				t.Error("the list is too short for a mapping")
			}
			c.out.Buf = bytes.Clone(c.out.Buf[:10]) // as SRANDMEMBER does with a reply that gets too long
			s.clientCron(c)
		},
		"over the limit": func(c *conn) {
			perform(s, c, 1, "CONFIG", "SET", "client-output-buffer-limit", "normal 30mb 0 0")
			list(c)
			perform(s, unreadClient(t, s), 1, "CONFIG", "SET", "client-output-buffer-limit", "normal 0 0 0")
		},
	} {
		onReactor(s, func() {
			c := unreadClient(t, s)
			end(c)
			for range 10 {
				s.sweep()
			}
			inUse, kept := s.buffers.MappedBytes()
			if mapped := wire.NewPool(nil, nil).MappingRoom() - s.buffers.MappingRoom(); c.out.HasMapping() || inUse+kept+mapped > 0 {
				t.Errorf("%s: %d bytes are still mapped, and %d kept", name, mapped, kept)
			}
			s.closeConn(c)
		})
	}
}
