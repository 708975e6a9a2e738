package streampoll

import (
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

// stream is both ends of a connection.
type stream struct {
	t      *testing.T
	near   *conn
	server *net.TCPConn
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// crowded is a Poller that has all but one of the streams from which it polls.
func crowded() *Poller {
	p := &Poller{}
	p.streams.Store(leastStreams - 1)
	return p
}

func connect(t *testing.T, p *Poller) stream {
	listener := must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))
	defer listener.Close()
	near := p.Wrap(must(new(net.Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())))
	s := stream{t, near.(*conn), must(listener.Accept()).(*net.TCPConn)}
	t.Cleanup(func() { _, _ = s.near.Close(), s.server.Close() })
	if err := s.near.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s stream) carries(message string) {
	s.t.Helper()
	must(io.WriteString(s.server, message))
	got := make([]byte, len(message))
	if _, err := io.ReadFull(s.near, got); err != nil || string(got) != message {
		s.t.Fatalf("read %.20q: %v", got, err)
	}
}

func (s stream) beats() stream {
	for range streamReads {
		s.carries("beat")
	}
	return s
}

func polledStream(t *testing.T) stream {
	s := connect(t, crowded()).beats()
	if s.near.fd < 0 {
		t.Fatal("the stream is not polled")
	}
	return s
}

func TestOnlyTheStreamsOfALargeFleetArePolled(t *testing.T) {
	if connect(t, &Poller{}).beats().near.fd >= 0 {
		t.Error("the only stream is polled")
	}
	requests := connect(t, crowded())
	for range 2 * streamReads {
		must(io.WriteString(requests.near, "request"))
		requests.carries("answer")
	}
	if requests.near.fd >= 0 {
		t.Error("answers to requests wait for a round")
	}
}

// A close by the kernel is proof that a process has ended, and a reset is none.
func TestAPolledStreamEndsAsItsSocketDoes(t *testing.T) {
	for want, linger := range map[error]int{io.EOF: -1, syscall.ECONNRESET: 0} {
		s, last := polledStream(t), strings.Repeat("last words ", 1000)
		s.carries("news")
		must(io.WriteString(s.server, last))
		if err := errors.Join(s.server.SetLinger(linger), s.server.Close()); err != nil {
			t.Fatal(err)
		}
		got := make([]byte, len(last))
		if _, err := io.ReadFull(s.near, got); err != nil || string(got) != last {
			t.Errorf("before %v: read %.20q: %v", want, got, err)
		}
		if _, err := s.near.Read(got); !errors.Is(err, want) {
			t.Errorf("it ends with %v, want %v", err, want)
		}
	}
}

func TestTheEndOfAStreamNeedsNoRound(t *testing.T) {
	s := polledStream(t)
	if err := syscall.EpollCtl(s.near.poller.epolls.readable, syscall.EPOLL_CTL_DEL, s.near.fd, nil); err != nil {
		t.Fatal(err)
	}
	go s.server.Close()
	if _, err := s.near.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("it ends with %v", err)
	}
}

func TestAfterItsDeadlineAPolledStreamCanStillBeLookedAt(t *testing.T) {
	s, got := polledStream(t), make([]byte, 16)
	if err := s.near.SetReadDeadline(time.Now().Add(Round)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := s.near.Read(got); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("a silent stream gives %v", err)
		}
	}
	var looked error
	closed := must(s.near.SyscallConn()).Control(func(fd uintptr) { _, looked = syscall.Read(int(fd), got) })
	if closed != nil || !errors.Is(looked, syscall.EAGAIN) {
		t.Errorf("the last look gives %v, %v", closed, looked)
	}
	if err := s.near.SetReadDeadline(time.Time{}); err != nil {
		t.Fatal(err)
	}
	s.carries("late")
}

func TestCloseEndsAReadAndThePoller(t *testing.T) {
	s, read := polledStream(t), make(chan error)
	go func() {
		_, err := s.near.Read(make([]byte, 1))
		read <- err
	}()
	must(io.WriteString(s.near, "good-bye"))
	if err := errors.Join(s.near.Close(), s.server.SetDeadline(time.Now().Add(time.Minute))); err != nil {
		t.Fatal(err)
	}
	if err := <-read; !errors.Is(err, net.ErrClosed) {
		t.Errorf("the read ends with %v", err)
	}
	if got := must(io.ReadAll(s.server)); string(got) != "good-bye" {
		t.Errorf("the server has got %q", got)
	}
	if p := s.near.poller; p.epolls != nil || p.streams.Load() != leastStreams-1 {
		t.Errorf("the poller still counts %d streams, or runs", p.streams.Load())
	}
}
