package controllers

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/internal/socket"
)

// Succession lets a standby lead as soon as the leader has ended, or is cut off. Otherwise it
// would wait until the lock has run out, for seconds in which no primary is replaced.
//
// The standby keeps a connection open to the leader, whose kernel closes it when the process
// ends, and makes a new one again and again, which only a broken network prevents: a busy
// leader still accepts it. A slow API server, through which the lock is renewed late, is no
// reason to replace anybody.
//
// Should this be a mistake, nothing breaks: the old leader cannot renew the lock any more, and
// OthersUntil reckons with the leases that it may still grant.
type Succession struct {
	leadership *Leadership // fixed
	dial       func(ctx context.Context, address string) (net.Conn, error)
}

// probeEvery is how often to connect to the leader, and how long to wait for an answer.
const probeEvery = 250 * time.Millisecond

// NewSuccession is for the lock that the Leadership has wrapped.
func NewSuccession(l *Leadership) *Succession {
	return &Succession{leadership: l, dial: dialLeader}
}

// dialLeader gives up only if the socket shows that the leader does not answer. A standby that is short of CPU must not
// blame the leader.
func dialLeader(ctx context.Context, address string) (net.Conn, error) {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	return socket.Dial(ctx, address, probeEvery, giveUp)
}

// NeedLeaderElection says that every replica of the operator watches the leader.
func (s *Succession) NeedLeaderElection() bool { return false }

// lookForLeader is how often to look who leads, and the least pause between two connections.
const lookForLeader = 50 * time.Millisecond

// Start watches whoever leads until the context ends.
func (s *Succession) Start(ctx context.Context) error {
	if s.leadership.current().Duration == 0 {
		<-ctx.Done() // there is no lock
		return nil
	}
	look := time.NewTicker(lookForLeader)
	defer look.Stop()
	watched, met := "", false
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-look.C:
		}
		self, holder := s.leadership.current().Identities()
		if self != "" && holder == self {
			// A Leadership has one term, so there is nobody left to watch. Each tick would cost a throttled leader CPU.
			<-ctx.Done()
			return nil
		}
		if holder != watched {
			watched, met = holder, false
		}
		address := failover.AddressIn(holder)
		if address == "" {
			continue
		}
		conn, err := s.dial(ctx, address)
		switch {
		case err == nil:
			met = true
			s.leadership.noteReached(holder)
			listen(ctx, conn)
		case met && errors.Is(err, syscall.ECONNREFUSED):
			s.leadership.note(func(lock *failover.Lock) { lock.Ended(holder) })
		case ctx.Err() == nil:
			s.leadership.note(func(lock *failover.Lock) { lock.Unreachable(holder) })
		}
	}
}

// noteReached records that a holder can be reached.
func (l *Leadership) noteReached(holder string) {
	l.note(func(lock *failover.Lock) { lock.Reached(holder, l.now()) })
}

// listen returns when the other side has closed the connection, and after a while.
func listen(ctx context.Context, conn net.Conn) {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	_ = conn.SetReadDeadline(time.Now().Add(probeEvery)) // fails only when it is closed
	_, _ = conn.Read(make([]byte, 1))                    // nothing is said on it
	_ = conn.Close()                                     // it was only listened to
}

// Identity names a process in the lock, as HOST_ADDRESS_ID. The address, host:port, is one on
// which the process listens as long as it lives; empty when it is not known.
func Identity(host, address, id string) string { return failover.Identity(host, address, id) }
