package server

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Clients that block get no reply, so nothing ended their batch early, and all of them were in memory at once.
func TestClientsAreEvictedWithinABatch(t *testing.T) {
	s := embeddedServer(t)
	const limit = 1 << 20
	request := [][]byte{[]byte("BLPOP")}
	for i := range 200 {
		request = append(request, fmt.Append(nil, i)) // the last one is the timeout
	}
	onReactor(s, func() {
		s.config.MaxmemoryClients = limit
		s.applyClientLimit()
		rounds := int64(0)
		for range 150 {
			fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
			if err != nil {
				t.Error(err)
				return
			}
			t.Cleanup(func() { reactor.CloseFD(fds[0]) })
			before := s.stats.EvictedClients
			s.consume(s.newConn(fds[1]), resp.AppendCommand(nil, request...), false)
			if s.stats.EvictedClients > before {
				rounds++
			}
		}
		if evicted := s.stats.EvictedClients; 2*rounds > evicted {
			t.Errorf("%d clients were evicted in %d rounds, each of which sorts all clients", evicted, rounds)
		}
		if total := s.clientSizes.total; total < limit/2 || total > limit*3/2 {
			t.Errorf("clients occupy %d bytes, want about %d", total, limit)
		}
	})
}
