package wire

import (
	"net"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/server/process/config"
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

// nearSocket is an acceptedSocket in whose handshake the machine has not paused.
func nearSocket(t *testing.T) int {
	t.Helper()
	for range 100 {
		fd := acceptedSocket(t)
		t.Cleanup(func() { _ = syscall.Close(fd) })
		if info, _ := unix.GetsockoptTCPInfo(fd, syscall.IPPROTO_TCP, syscall.TCP_INFO); int64(info.Rtt) < farAway.Microseconds() {
			return fd
		}
	}
	t.Fatal("no handshake on loopback was quick")
	return -1
}

// receiveRoom is the size of a socket's receive buffer, and the largest window that it may offer.
func receiveRoom(fd int) (buffer, window int) {
	buffer, _ = syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_RCVBUF)
	window, _ = syscall.GetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_WINDOW_CLAMP)
	return buffer, window
}

func TestRequestsThatWaitDoNotHideInTheKernel(t *testing.T) {
	c := config.Default()
	// 0: the server leaves the buffer to the kernel.
	for limit, want := range map[string]int{"0": 0, "1mb": 256 << 10, "48mb": 384 << 10, "512mb": 0} {
		var err error
		if c, _, err = c.Set([]config.Pair{{Name: "maxmemory-clients", Value: limit}}, true); err != nil {
			t.Fatal(err)
		}
		fd := nearSocket(t)
		wantBuffer, wantWindow := want, want
		if want == 0 {
			wantBuffer, wantWindow = receiveRoom(fd)
		}
		TuneAccepted(fd, c)
		if buffer, window := receiveRoom(fd); buffer != wantBuffer || window != wantWindow {
			t.Errorf("with maxmemory-clients %s the buffer has %d bytes and the window up to %d, want %d and %d", limit, buffer, window, wantBuffer, wantWindow)
		}
	}
}
