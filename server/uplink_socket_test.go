package server

import (
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// Beside a hundred busy readers a replica could not follow 10 MB/s, and a copy of 66 MB took 17 s. A slice
// cannot end before its time, so a slow machine does not fail this.
func TestThePrimaryGetsAsMuchTimeAsOthersHaveHad(t *testing.T) {
	const pieces = 8
	for name, tt := range map[string]struct {
		third func(p *primarySocket) // what the third read leads to
		reads int
	}{
		"until nothing is left":   {func(*primarySocket) {}, pieces + 1},
		"until the reader pauses": {func(p *primarySocket) { _ = p.SetReadable(nil) }, 3},
		"until the link is lost":  {(*primarySocket).Close, 3},
	} {
		t.Run(name, func(t *testing.T) {
			s := stillServer(t)
			fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
			if err != nil {
				t.Fatal(err)
			}
			defer reactor.CloseFD(fds[1])
			p, piece, reads := &primarySocket{peerSocket: &peerSocket{s: s, Socket: wire.Socket{FD: fds[0]}}}, make([]byte, 100), 0
			if _, err := syscall.Write(fds[1], make([]byte, pieces*len(piece))); err != nil {
				t.Fatal(err)
			}
			if err := p.SetReadable(func() {
				_, _ = p.Read(piece)
				if reads++; reads == 3 {
					tt.third(p)
				}
			}); err != nil {
				t.Fatal(err)
			}
			if p.readable(); reads != 1 {
				t.Errorf("%d reads before others have had any time, want 1", reads)
			}
			time.Sleep(longestTurn) // the turn of the others
			began := s.clock.Elapsed()
			p.readable()
			if reads > tt.reads || reads < tt.reads && s.clock.Elapsed()-began < longestTurn {
				t.Errorf("%d reads, want %d", reads, tt.reads)
			}
			if s.reactor.Interest(p.FD) != 0 || p.read == nil {
				p.Close()
			}
		})
	}
}
