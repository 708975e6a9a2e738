package wire

import (
	"crypto/tls"
	"net"
	"slices"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/tlsconf"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// TestInstancesDoNotWaitBehindTheHandshakesOfClients: after a failover all clients come at once, and
// the new primary needs its replicas for the quorum and the lease.
func TestInstancesDoNotWaitBehindTheHandshakesOfClients(t *testing.T) {
	s := &TLS{Port: openPort{}, Clock: new(reactor.NewClock())}
	var err error
	if s.Reactor, err = reactor.New(s.Clock); err != nil {
		t.Fatal(err)
	}
	defer s.Reactor.Close()
	defer s.Close()
	s.Use(&tlsconf.Set{Server: &tls.Config{}, Peers: &tls.Config{ServerName: "instance.test"}})
	for range maxComputing {
		s.shaking = append(s.shaking, &shaking{fd: -1, cancel: func() {}})
	}
	arrive := func(name string) (fd int) {
		fd = socketWithHello(t, name)
		s.Accept(fd, nil)
		s.decide(s.undecided[0])
		return fd
	}
	turnsOf := func(fd int) chan struct{} {
		if i := slices.IndexFunc(s.shaking, func(h *shaking) bool { return h.fd == fd }); i >= 0 {
			return s.shaking[i].pace.turns
		}
		return nil
	}
	older, newer, instance := arrive("service.test"), arrive("my.instance.test"), arrive("instance.test")
	if turnsOf(older) != nil || turnsOf(newer) != nil || turnsOf(instance) != s.instanceTurns {
		t.Error("the instance, and no other, is to begin at once, with turns of its own")
	}
	s.shaking[len(s.shaking)-1].cancel()
	s.work.Wait()
	s.shaking = s.shaking[1:maxComputing] // one place is free
	reactor.CloseFD(instance)
	s.admitHeld()
	if turnsOf(older) != nil || turnsOf(newer) != s.turns {
		t.Error("the newer client, and no other, is to get the place")
	}
}

// socketWithHello returns a socket at which the hello of a client has arrived that asks for name.
func socketWithHello(t *testing.T, name string) int {
	t.Helper()
	client, wire := net.Pipe()
	defer wire.Close()
	go func() { _ = tls.Client(client, &tls.Config{ServerName: name}).Handshake() }() // it gets no answer
	hello := make([]byte, 16<<10)
	n, err := wire.Read(hello)
	if err != nil {
		t.Fatal(err)
	}
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reactor.CloseFD(fds[0]) })
	if _, err := syscall.Write(fds[0], hello[:n]); err != nil {
		t.Fatal(err)
	}
	return fds[1]
}

type openPort struct{ Port }

func (openPort) Config() *config.Config { return config.Default() }
func (openPort) RoomForNewcomer() bool  { return true }
func (openPort) Rejects() bool          { return false }
