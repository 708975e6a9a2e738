package link_test

import (
	"math"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// wire is what a Node has written to a connection, as far as the other end takes it.
type wire struct {
	written []byte
	room    int // bytes that the other end takes before it blocks
	closed  bool
}

func (w *wire) Write(p []byte) (int, syscall.Errno) {
	switch {
	case w.closed:
		return 0, syscall.EPIPE
	case w.room == 0 && len(p) > 0:
		return 0, syscall.EAGAIN
	}
	n := min(w.room, len(p))
	w.room -= n
	w.written = append(w.written, p[:n]...)
	return n, 0
}

func (w *wire) WriteParts(parts [][]byte) (int, syscall.Errno) {
	return w.Write(slices.Concat(parts...))
}

func (w *wire) Pending() int { return 0 }

// got returns what has been written since it was last asked.
func (w *wire) got() string {
	p := string(w.written)
	w.written = nil
	return p
}

// A replica is a connection from one, whose words the test says.
type replica struct {
	wire
	s       *server
	feed    *link.Feed
	waits   bool // for room
	heardAt time.Duration
}

// replica connects one that can do what all do today. words are further pairs of REPLCONF.
func (s *server) replica(words ...string) *replica {
	s.t.Helper()
	r := &replica{wire: wire{room: math.MaxInt}, s: s, heardAt: s.now}
	r.feed = s.NewFeed(r)
	var args [][]byte
	for _, w := range append([]string{"capa", "eof", "capa", "psync2"}, words...) {
		args = append(args, []byte(w))
	}
	if reply, refusal := r.feed.Introduce(args); reply != "OK" {
		s.t.Fatalf("the introduction was answered with %q", refusal)
	}
	return r
}

// asks sends PSYNC, and returns the error that it is refused with.
func (r *replica) asks(history string, next int64) (refusal string) {
	r.s.turn(func() { refusal = r.feed.PSync(replication.Ask{ID: history, Next: next}) })
	return refusal
}

// joins has the replica continue from the present end of the stream.
func (r *replica) joins() *replica {
	r.s.t.Helper()
	r.asks(r.s.History().ID, r.s.Offset()+1)
	if got := r.got(); !strings.HasPrefix(got, "+CONTINUE "+r.s.History().ID+"\r\n") {
		r.s.t.Fatalf("the replica was answered with %q", got)
	}
	r.acknowledges(r.s.Offset())
	return r
}

// member connects an instance of the same cluster, and has it continue from the present end.
func (s *server) member(instanceID string, epoch uint64) *replica {
	s.t.Helper()
	r := s.replica()
	words := [][]byte{[]byte("lockstep-hello"), []byte(decimal(int64(epoch))), []byte(instanceID)}
	if reply, refusal := r.feed.Introduce(words); refusal != "" {
		s.t.Fatalf("instance %s was answered with %q %q", instanceID, reply, refusal)
	}
	return r.joins()
}

func (r *replica) acknowledges(offset int64) {
	r.heardAt = r.s.now
	r.s.turn(func() { r.feed.Acknowledge([][]byte{[]byte(decimal(offset))}) })
}

// takes makes room for more bytes.
func (r *replica) takes(bytes int) {
	r.room += bytes
	if r.waits {
		r.s.turn(r.feed.Send)
	}
}

func (r *replica) Detach() {}

func (r *replica) IsClosed() bool         { return r.closed }
func (r *replica) Peer() string           { return "10.0.0.9:1234" }
func (r *replica) HeardAt() time.Duration { return r.heardAt }

// AwaitRoom waits for takes, unless the replica still has room: then the others only have
// their turn first.
func (r *replica) AwaitRoom(on bool) {
	if r.waits = on; on && r.room > 0 {
		r.s.After(0, r.feed.Send)
	}
}

func (r *replica) Close() {
	if !r.closed {
		r.closed = true
		r.feed.Closed()
	}
}
