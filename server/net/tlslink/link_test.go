package tlslink_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/net/tlslink"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// socket is one end of a pair, which can be made to do less than it is asked for.
type socket struct {
	fd    int
	piece int // the most that one call moves; 0: as much as there is
}

func (s *socket) bounded(p []byte) []byte {
	if s.piece > 0 && len(p) > s.piece {
		return p[:s.piece]
	}
	return p
}

func (s *socket) Read(p []byte) (int, syscall.Errno) { return result(syscall.Read(s.fd, s.bounded(p))) }

func (s *socket) Write(p []byte) (int, syscall.Errno) {
	return result(syscall.Write(s.fd, s.bounded(p)))
}

func result(n int, err error) (int, syscall.Errno) {
	var errno syscall.Errno
	if errors.As(err, &errno) {
		return 0, errno
	}
	return n, 0
}

// end is a link with its socket.
type end struct {
	*tlslink.Link
	*socket
}

// pair connects two ends.
func pair(t testing.TB, ca *servertest.Authority) (client, server end) {
	t.Helper()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = syscall.Close(fds[0]), syscall.Close(fds[1]) }) // nothing was written that has to last
	ctx, cancel := context.WithTimeout(context.Background(), servertest.Deadline)
	defer cancel()
	client.socket, server.socket = &socket{fd: fds[0]}, &socket{fd: fds[1]}
	done := make(chan error, 1)
	go func() {
		var err error
		server.Link, err = tlslink.Server(ctx, fds[1], &tls.Config{Certificates: ca.Config(t, "server").Certificates, DynamicRecordSizingDisabled: true}, nil)
		done <- err
	}()
	client.Link, err = tlslink.Client(ctx, fds[0], ca.Config(t, ""))
	if err = errors.Join(err, <-done); err != nil {
		t.Fatal(err)
	}
	return client, server
}

func authority(t testing.TB) *servertest.Authority {
	ca := servertest.NewAuthority(t)
	ca.Issue(t, "server")
	return ca
}

// send writes all of p while receive takes it at the other end, both without waiting.
func (e end) send(t *testing.T, p []byte, to end) []byte {
	t.Helper()
	var got []byte
	buf, scratch := make([]byte, tlslink.MinRead), make([]byte, tlslink.MinRead)
	for sent := 0; len(got) < len(p); {
		n, errno := e.Link.Write(e.socket, p[sent:])
		if errno != 0 && errno != syscall.EAGAIN {
			t.Fatalf("write after %d bytes: %v", sent, errno)
		}
		sent += n
		n, err := to.Link.Read(to.socket, nil, buf, scratch)
		if err != nil && !errors.Is(err, syscall.EAGAIN) {
			t.Fatalf("read after %d bytes: %v", len(got), err)
		}
		got = append(got, buf[:n]...)
	}
	return got
}

func TestWhatIsSentArrivesHoweverTheSocketCutsIt(t *testing.T) {
	ca := authority(t)
	data := make([]byte, 500_000)
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range data {
		data[i] = byte(rng.Uint32())
	}
	for _, piece := range []int{0, 1, 5, 517, 16 << 10} {
		client, server := pair(t, ca)
		client.piece, server.piece = piece, piece
		p := data
		if piece > 0 {
			p = data[:min(len(data), 20_000*piece)] // every piece is a system call
		}
		if got := client.send(t, p, server); !bytes.Equal(got, p) {
			t.Errorf("in pieces of %d bytes: something else arrived", piece)
		}
		if got := server.send(t, p, client); !bytes.Equal(got, p) {
			t.Errorf("in pieces of %d bytes, backwards: something else arrived", piece)
		}
	}
}

// source is a socket that gives what was written to it, as much at once as the reader has room for.
type source struct {
	bytes.Buffer
	reads int
}

func (s *source) Write(p []byte) (int, syscall.Errno) {
	n, _ := s.Buffer.Write(p)
	return n, 0
}

func (s *source) Read(p []byte) (int, syscall.Errno) {
	s.reads++
	if n, _ := s.Buffer.Read(p); n > 0 {
		return n, 0
	}
	return 0, syscall.EAGAIN
}

func TestAValueIsDecryptedIntoItsPlaceInFewReads(t *testing.T) {
	ca := authority(t)
	data := make([]byte, 2<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	for _, size := range []int{1, 16 << 10, 16<<10 + 1, 100_000, 1 << 20} {
		client, server := pair(t, ca)
		s := &source{}
		if n, errno := server.Link.Write(s, data); n != len(data) || errno != 0 {
			t.Fatal(n, errno)
		}
		value, buf, scratch := make([]byte, size), make([]byte, tlslink.MinRead), make([]byte, 256<<10)
		var behind []byte
		for missing := value; len(missing) > 0 || s.Len() > 0; {
			n, err := client.Link.Read(s, missing, buf, scratch)
			if err != nil {
				t.Fatalf("a value of %d bytes: %v", size, err)
			}
			if len(missing) > 0 && s.reads > 1+size/len(scratch) {
				t.Fatalf("a value of %d bytes takes more than %d reads", size, s.reads-1)
			}
			behind, missing = append(behind, buf[:max(0, n-len(missing))]...), missing[min(n, len(missing)):]
		}
		if !bytes.Equal(append(value, behind...), data) {
			t.Errorf("a value of %d bytes: something else arrived", size)
		}
	}
}

func TestWriteTakesABoundedAmountMoreThanTheSocket(t *testing.T) {
	client, _ := pair(t, authority(t))
	total := 0
	for {
		n, errno := client.Link.Write(client.socket, make([]byte, 1<<20))
		total += n
		if errno == syscall.EAGAIN {
			break
		}
		if errno != 0 || total > 64<<20 {
			t.Fatalf("took %d bytes without anybody reading: %v", total, errno)
		}
	}
	if p := client.Pending(); p == 0 || p > 2*tlslink.MaxWrite {
		t.Errorf("%d bytes are pending", p)
	}
}

// sink is a socket that takes everything, or nothing.
type sink struct {
	tlslink.Socket
	full          bool
	writes, bytes int
}

func (s *sink) Write(p []byte) (int, syscall.Errno) {
	if s.full {
		return 0, syscall.EAGAIN
	}
	s.writes, s.bytes = s.writes+1, s.bytes+len(p)
	return len(p), 0
}

func TestPiecesThatAreGatheredLeaveTogetherAndWithoutNewMemory(t *testing.T) {
	_, server := pair(t, authority(t))
	const replies = 1000
	s, pieces := &sink{}, [][]byte{[]byte("$65536\r\n"), make([]byte, 64<<10), []byte("\r\n")}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range replies * len(pieces) {
		if n, errno := server.Gather(s, pieces[i%len(pieces)]); n != len(pieces[i%len(pieces)]) || errno != 0 {
			t.Fatalf("piece %d: %d bytes are taken, %v", i, n, errno)
		}
	}
	runtime.ReadMemStats(&after)
	// With the race detector a pool drops a quarter of what it gets, and that of crypto/tls, too.
	if took := int(after.TotalAlloc - before.TotalAlloc); s.writes > replies || took > s.bytes*3/2 {
		t.Errorf("%d replies of %d bytes in all took %d writes, and %d bytes of memory", replies, s.bytes, s.writes, took)
	}
	s.full = true
	for range 10 {
		_, _ = server.Gather(s, pieces[1])
	}
	if n, errno := server.Gather(s, pieces[0]); n != 0 || errno != syscall.EAGAIN || server.Pending() > 2*tlslink.MaxWrite {
		t.Errorf("with a full socket %d bytes are taken (%v), and %d are pending", n, errno, server.Pending())
	}
}

func TestALargeWriteNeedsNoNewBuffer(t *testing.T) {
	_, server := pair(t, authority(t))
	s, large := &sink{}, make([]byte, 40<<10)
	fewest := math.Inf(1) // a pool may drop a buffer at any time, and often does under the race detector
	for range 100 {
		fewest = min(fewest, testing.AllocsPerRun(1, func() { _, _ = server.Link.Write(s, large) }))
	}
	if fewest > 0 {
		t.Errorf("each write allocates %v times", fewest)
	}
}

func TestTheEndIsToldWithTheLastBytes(t *testing.T) {
	client, server := pair(t, authority(t))
	if n, errno := client.Link.Write(client.socket, []byte("last")); n != 4 || errno != 0 {
		t.Fatal(n, errno)
	}
	client.Link.Close(client.socket)
	buf := make([]byte, tlslink.MinRead)
	n, err := server.Link.Read(server.socket, nil, buf, make([]byte, tlslink.MinRead))
	if string(buf[:n]) != "last" || err != nil {
		t.Errorf("read %q, %v", buf[:n], err)
	}
	if !errors.Is(server.Ended(), io.EOF) {
		t.Errorf("Ended: %v", server.Ended())
	}
	if _, err := server.Link.Read(server.socket, nil, buf, make([]byte, tlslink.MinRead)); !errors.Is(err, io.EOF) {
		t.Errorf("after the end: %v", err)
	}
}

func TestAHandshakeEndsWithItsContext(t *testing.T) {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = syscall.Close(fds[0]), syscall.Close(fds[1]) }) // nothing was written that has to last
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	if _, err := tlslink.Server(ctx, fds[1], &tls.Config{Certificates: authority(t).Config(t, "server").Certificates}, nil); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a client that says nothing: %v", err)
	}
	if _, err := syscall.Write(fds[1], []byte("x")); err != nil {
		t.Errorf("the descriptor is no longer the caller's: %v", err)
	}
}

// FuzzRead sends arbitrary bytes instead of records: Read must end with an error or
// wait for more, whatever they are.
func FuzzRead(f *testing.F) {
	f.Add([]byte{23, 3, 3, 0, 1, 0})
	f.Add([]byte("*1\r\n$4\r\nPING\r\n"))
	f.Add([]byte{21, 3, 3, 0, 2, 1, 0})
	f.Add([]byte{22, 3, 3, 0x40, 0})
	ca := authority(f)
	f.Fuzz(func(t *testing.T, garbage []byte) {
		client, server := pair(t, ca)
		if len(garbage) > 64<<10 {
			garbage = garbage[:64<<10]
		}
		if _, err := syscall.Write(client.fd, garbage); err != nil {
			t.Skip(err)
		}
		buf := make([]byte, tlslink.MinRead)
		for range 10 {
			n, err := server.Link.Read(server.socket, nil, buf, make([]byte, tlslink.MinRead))
			if n > 0 {
				t.Fatalf("%d bytes were taken for data", n)
			}
			if err == nil {
				t.Fatal("neither data nor an error")
			}
		}
	})
}

func TestPartsArriveInOrderWhereverTheSocketFills(t *testing.T) {
	client, server := pair(t, authority(t))
	data := make([]byte, 4<<20) // more than the socket has room for
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	random := rand.New(rand.NewPCG(1, 2))
	var got []byte
	buf, scratch := make([]byte, tlslink.MinRead), make([]byte, tlslink.MinRead)
	for sent := 0; len(got) < len(data); {
		var parts [][]byte
		for rest := data[sent:]; len(rest) > 0 && len(parts) < 6; {
			size := min(len(rest), []int{1, 500, 3 * tlslink.MaxWrite}[random.IntN(3)])
			parts, rest = append(parts, rest[:size]), rest[size:]
		}
		n, errno := client.WriteParts(client.socket, parts...)
		if errno != 0 && errno != syscall.EAGAIN {
			t.Fatalf("write after %d bytes: %v", sent, errno)
		}
		sent += n
		n, err := server.Link.Read(server.socket, nil, buf, scratch)
		if err != nil {
			t.Fatalf("read after %d of %d sent bytes: %v", len(got), sent, err)
		}
		got = append(got, buf[:n]...)
	}
	if !bytes.Equal(got, data) {
		t.Error("something else arrived")
	}

	s := &sink{}
	if n, _ := server.WriteParts(s, data[:10], data[10:20], data[20:30]); n != 30 || s.writes != 1 {
		t.Errorf("three small parts: %d bytes are taken, in %d writes", n, s.writes)
	}
}
