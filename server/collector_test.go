package server

import (
	"context"
	"errors"
	"math"
	"runtime/debug"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// A start with four pieces of 18 MiB under way did not fit the 256 MiB in which they had been written.
func TestAReplayDoesNotReadAheadOfALargePiece(t *testing.T) {
	s := &Server{clock: reactor.NewClock()}
	var err error
	if s.reactor, err = reactor.New(&s.clock); err != nil {
		t.Fatal(err)
	}
	defer s.reactor.Close()
	r := &aofReplay{streamClient: streamClient{s: s}, tokens: make(chan struct{}, 2)}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	given := make(chan error)
	go func() { given <- r.give(ctx, aof.Piece{Commands: make([]byte, largePiece)}) }()
	s.reactor.Wait() // until the piece is posted; nobody executes it
	cancel()
	if err := <-given; !errors.Is(err, context.Canceled) {
		t.Errorf("the reader has gone on (%v)", err)
	}
}

func TestTheHeapsLimitFallsInTheTurnInWhichDataGrows(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	s := stillServer(t)
	s.process.Heap.Container = 1 << 30
	s.boundHeap()
	before := s.process.Heap.Limit()
	const size = 32 << 20
	s.keyspace.DB(0).SetString([]byte("k"), make([]byte, size), 0)
	if s.endTurn(); s.process.Heap.Limit() > before-size {
		t.Errorf("the limit has gone from %d to %d for %d bytes of data", before, s.process.Heap.Limit(), size)
	}
}

func TestFreeMemoryIsNotKeptInAContainerThatIsNearlyFull(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	const size = 32 << 20
	for container, kept := range map[int64]bool{1 << 30: true, 48 << 20: false} {
		s := stillServer(t)
		s.process.Heap.Container = container
		s.keyspace.DB(0).SetString([]byte("k"), make([]byte, size), 0)
		s.keyspace.DB(0).Delete([]byte("k"))
		s.endTurn()
		for s.keyspace.Step(storeStepUnits) {
		}
		if idle := s.keyspace.MemoryStats().Idle; idle >= size != kept {
			t.Errorf("%d bytes are idle in a container of %d", idle, container)
		}
	}
}

func TestTheHeapLeavesRoomForTheSocketsOfClientsThatSendMuch(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	s := stillServer(t)
	s.process.Heap.Container, s.clientSizes = 256<<20, clientSizes{limit: 32 << 20, buffers: s.buffers}
	s.boundHeap()
	before := s.process.Heap.Limit()
	var clients []*conn
	arrive := func(n, bytes int, want int64) {
		t.Helper()
		for range n {
			c := &conn{server: s, Socket: wire.Socket{FD: -1}}
			clients = append(clients, c)
			s.received(c, bytes)
			s.received(c, bytes)
		}
		if s.endTurn(); before-s.process.Heap.Limit() != want {
			t.Errorf("after %d clients with reads of %d bytes the limit has fallen by %d, want %d", n, bytes, before-s.process.Heap.Limit(), want)
		}
	}
	arrive(1000, readChunk-1, 0)
	arrive(100, readChunk, 100*wire.MostUnread(1))
	arrive(100, readChunk, 32<<20)
	for _, c := range clients {
		s.closeConn(c)
	}
	if s.boundHeap(); s.process.Heap.Limit() != before {
		t.Errorf("without the clients the limit is %d, want %d as before", s.process.Heap.Limit(), before)
	}
}
