package server

import (
	"math"
	"net"
	"runtime/debug"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/server/config"
)

// acceptedSocket is the server's end of a new connection on loopback. The caller closes it.
func acceptedSocket(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	file, err := l.(*net.TCPListener).File()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	fd, _, err := syscall.Accept4(int(file.Fd()), syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	return fd
}

func TestRequestsThatWaitDoNotHideInTheKernel(t *testing.T) {
	s := stillServer(t)
	// receiveBuffer is the size that a new client's buffer gets; 0 if the server leaves it to the kernel.
	receiveBuffer := func(limit string) int {
		var err error
		if s.config, _, err = s.config.Set([]config.Pair{{Name: "maxmemory-clients", Value: limit}}, true); err != nil {
			t.Fatal(err)
		}
		for range 100 {
			fd := acceptedSocket(t)
			defer syscall.Close(fd)
			if info, _ := unix.GetsockoptTCPInfo(fd, syscall.IPPROTO_TCP, syscall.TCP_INFO); int64(info.Rtt) >= farAway.Microseconds() {
				continue // the machine has paused within the handshake
			}
			before, _ := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_RCVBUF)
			s.tuneAccepted(fd)
			if after, _ := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_RCVBUF); after != before {
				return after
			}
			break
		}
		return 0
	}
	for limit, want := range map[string]int{"0": 0, "1mb": 256 << 10, "48mb": 384 << 10, "512mb": 0} {
		if got := receiveBuffer(limit); got != want {
			t.Errorf("with maxmemory-clients %s the buffer has %d bytes, want %d", limit, got, want)
		}
	}
}

func TestTheHeapLeavesRoomForTheSocketsOfClientsThatSendMuch(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	s := stillServer(t)
	s.collector.container, s.clientSizes.limit = 256<<20, 32<<20
	s.boundHeap()
	before := s.collector.limit
	var clients []*conn
	arrive := func(n, bytes int, want int64) {
		t.Helper()
		for range n {
			c := &conn{fd: -1}
			clients = append(clients, c)
			s.received(c, bytes)
			s.received(c, bytes)
		}
		if s.endTurn(); before-s.collector.limit != want {
			t.Errorf("after %d clients with reads of %d bytes the limit has fallen by %d, want %d", n, bytes, before-s.collector.limit, want)
		}
	}
	arrive(1000, readChunk-1, 0)
	arrive(100, readChunk, 100*leastUnread)
	arrive(100, readChunk, 32<<20)
	for _, c := range clients {
		s.closeConn(c)
	}
	if s.boundHeap(); s.collector.limit != before {
		t.Errorf("without the clients the limit is %d, want %d as before", s.collector.limit, before)
	}
}
