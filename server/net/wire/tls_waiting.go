package wire

import (
	"bytes"
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// The server looks at the first bytes of a client of the TLS port before it spends a handshake on it.
// So silent clients take nobody's place, and replicas, which share the port with applications, can go
// first: quorum and lease depend on them.
//
// While clients change over to TLS, the port also serves clients without it. The first byte
// tells them apart, because no command begins with the first byte of a handshake. A client that
// encrypts speaks first, and at once.

// tlsRecord is the first byte of a TLS handshake.
const tlsRecord = 0x16

// helloPeek is how much of a hello the server looks at. An instance names its peer well before that.
const helloPeek = 512

// newcomer is a client whose handshake has not begun. It is not a connection yet.
type newcomer struct {
	fd    int
	sa    syscall.Sockaddr
	since time.Duration  // on the clock
	timer *reactor.Timer // ends its wait
}

// Accept waits for the first bytes of a client.
func (t *TLS) Accept(fd int, sa syscall.Sockaddr) {
	u := &newcomer{fd: fd, sa: sa, since: t.Clock.Elapsed()}
	u.timer = t.Reactor.After(handshakeTime, func() { t.decide(u) })
	t.undecided = append(t.undecided, u)
	spoke := func() {
		if _, silent := peek(fd, make([]byte, 1)); !silent { // the event may be for an earlier owner of fd
			t.decide(u)
			t.admitHeld() // the client may have made room, or may need some
		}
	}
	if err := t.Reactor.Watch(fd, spoke, nil); err != nil {
		t.Logger.Warningf("Accepting client connection: %v", err)
		t.decide(u)
	}
}

// Awaits reports whether a descriptor is that of a client that has sent nothing yet.
func (t *TLS) Awaits(fd int) bool {
	return slices.ContainsFunc(t.undecided, func(u *newcomer) bool { return u.fd == fd })
}

// peek returns the first bytes that have arrived, and leaves them in the socket. silent says that there
// are none, and that some may still come.
func peek(fd int, buffer []byte) (first []byte, silent bool) {
	n, _, err := syscall.Recvfrom(fd, buffer, syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
	return buffer[:max(n, 0)], errors.Is(err, syscall.EAGAIN)
}

// decide ends the wait for the first bytes. A client that has been silent until now does not encrypt.
func (t *TLS) decide(u *newcomer) {
	u.timer.Stop()
	t.Reactor.Forget(u.fd)
	t.undecided = withoutNewcomer(t.undecided, u)
	first, silent := peek(u.fd, make([]byte, helloPeek))
	switch {
	case t.Port.Config().TLSPlaintext && (len(first) == 0 || first[0] != tlsRecord):
		t.Port.Arrived(Socket{FD: u.fd}, u.sa)
	case silent:
		t.dropNewcomer(u, "it has sent nothing")
	case t.asksForInstance(first) && len(t.shaking) < MaxHandshakes+instancePlaces:
		t.admitTLS(u.fd, u.sa, t.instanceTurns)
	case t.freePlaces() > 0:
		t.admitTLS(u.fd, u.sa, t.turns)
	default:
		t.queued = append(t.queued, u)
		u.timer = t.Reactor.After(handshakeTime, func() {
			t.queued = withoutNewcomer(t.queued, u)
			t.dropNewcomer(u, "too many handshakes are under way")
		})
	}
}

// asksForInstance reports whether a hello has the name for which only instances of the cluster ask. Whoever
// pretends that gains a place in the queue, and fails the handshake.
func (t *TLS) asksForInstance(hello []byte) bool {
	if t.set == nil || t.set.Peers == nil {
		return false
	}
	name := t.set.Peers.ServerName
	return bytes.Contains(hello, append([]byte{0, byte(len(name))}, name...))
}

// shakeQueued gives the free places to clients that wait for one. The newest go first, because after a
// long wait a client has probably given up, and is back with another connection.
func (t *TLS) shakeQueued() {
	for range min(len(t.queued), t.freePlaces()) {
		last := len(t.queued) - 1
		u := t.queued[last]
		t.queued = slices.Delete(t.queued, last, last+1)
		u.timer.Stop()
		t.admitTLS(u.fd, u.sa, t.turns)
	}
}

func (t *TLS) dropNewcomer(u *newcomer, why string) {
	t.Logger.Verbosef("Error accepting a client connection: %s (addr=%s)", why, reactor.JoinSockaddr(u.sa))
	reactor.CloseFD(u.fd)
}

func withoutNewcomer(all []*newcomer, u *newcomer) []*newcomer {
	i := slices.Index(all, u)
	return slices.Delete(all, i, i+1)
}
