package reactor

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"syscall"
	"testing"
)

func TestAConnectionThatWasDialledCanBeWatched(t *testing.T) {
	listening, port, err := ListenTCP("127.0.0.1", 0, 1)
	check(t, err)
	defer CloseFD(listening)
	fd, err := Dial(context.Background(), net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), "127.0.0.1")
	check(t, err)
	defer CloseFD(fd)
	r := newReactor(t)
	accepted := -1
	check(t, r.Watch(listening, func() { accepted, _, err = syscall.Accept(listening) }, nil))
	turn(r)
	check(t, err)
	defer CloseFD(accepted)

	got := ""
	check(t, r.Watch(fd, func() {
		var buf [8]byte
		n, _ := Receive(fd, buf[:])
		got = string(buf[:n])
	}, nil))
	SendParts(accepted, []syscall.Iovec{part("he"), part("llo")})
	if turn(r); got != "hello" {
		t.Errorf("received %q", got)
	}
	if _, errno := Receive(fd, make([]byte, 1)); errno != syscall.EAGAIN {
		t.Errorf("reading without anything to read: %v, want EAGAIN", errno)
	}
}

func part(text string) syscall.Iovec {
	b := []byte(text)
	return syscall.Iovec{Base: &b[0], Len: uint64(len(b))}
}

func TestAFailedDialDoesNotNameTheAddress(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	address := l.Addr().String()
	l.Close()
	_, err = Dial(context.Background(), address, "")
	if err == nil || err.Error() != "connection refused" {
		t.Errorf("dialing a port where nobody listens: %v", err)
	}
}

func TestAPortThatIsTakenCostsNoDescriptor(t *testing.T) {
	taken, port, err := ListenTCP("127.0.0.1", 0, 1)
	check(t, err)
	defer CloseFD(taken)
	before := openDescriptors(t)
	for range 10 {
		if fd, _, err := ListenTCP("127.0.0.1", port, 1); !errors.Is(err, syscall.EADDRINUSE) {
			CloseFD(fd)
			t.Fatalf("listening twice: %v, want EADDRINUSE", err)
		}
	}
	if after := openDescriptors(t); after >= before+10 {
		t.Errorf("%d descriptors are open, before it were %d", after, before)
	}
}

func openDescriptors(t *testing.T) int {
	t.Helper()
	open, err := os.ReadDir("/proc/self/fd")
	check(t, err)
	return len(open)
}
