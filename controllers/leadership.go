package controllers

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// ErrDeposed stops the manager of a leader that finds its lock in other hands.
var ErrDeposed = errors.New("another operator has taken the leader's lock over")

// errGaveUp stops the manager of a leader that cannot renew its lock, as in an outage of the API server.
var errGaveUp = errors.New("leader election lost: the lock was not renewed for " + failover.RenewDeadline.String())

// Leadership is what the operator knows about its own leadership, for one term at most: see failover.Lock, which does
// the arithmetic. It is safe for concurrent use.
type Leadership struct {
	now     func() time.Time // fixed
	starved func() bool      // reports whether the operator is short of CPU; fixed before the election begins
	ended   chan struct{}    // closed, under the mutex, when the lock is lost or given up

	mu   sync.Mutex // guards what follows
	lock failover.Lock
}

// NewLeadership is for a lock that no other operator can take until duration after
// its last renewal. A duration of 0 means that there is no lock, and this operator
// always leads.
func NewLeadership(duration time.Duration, now func() time.Time) *Leadership {
	never := func() bool { return false }
	return &Leadership{lock: failover.Lock{Duration: duration}, now: now, starved: never, ended: make(chan struct{})}
}

// Start records that this operator begins to lead, and returns when it ends: with ErrDeposed as soon as another operator is
// found to have taken the lock, and with another error when the lock cannot be renewed. An error stops the manager.
func (l *Leadership) Start(ctx context.Context) (err error) {
	l.note(func(lock *failover.Lock) { lock.Lead(l.now()) })
	select {
	case <-ctx.Done():
	case <-l.ended:
		err = whyEnded(l.current())
	}
	l.note((*failover.Lock).Resign)
	return err
}

// NeedLeaderElection makes the manager call Start when this operator begins to lead.
func (l *Leadership) NeedLeaderElection() bool { return true }

// current is a copy of what is known of the lock. A Reconciler without a Leadership has no lock.
func (l *Leadership) current() failover.Lock {
	if l == nil {
		return failover.Lock{}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lock
}

// note changes what is known of the lock.
func (l *Leadership) note(change func(*failover.Lock)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	hadEnded := whyEnded(l.lock) != nil
	change(&l.lock)
	if !hadEnded && whyEnded(l.lock) != nil {
		close(l.ended)
	}
}

// whyEnded returns nil unless this operator's term as the leader is over for good.
func whyEnded(lock failover.Lock) error {
	switch {
	case lock.Deposed():
		return ErrDeposed
	case lock.GaveUp():
		return errGaveUp
	}
	return nil
}

// OthersUntil is until when operators that led before this one may have granted leases: now, if
// this one does not lead. For those that may lead after it, see LedAt.
func (l *Leadership) OthersUntil() time.Time { return l.current().OthersUntil(l.now()) }

// EarlierUntil is until when operators that led before the last other one may have granted
// leases; zero when that is not known.
func (l *Leadership) EarlierUntil() time.Time { return l.current().EarlierUntil() }

// MayGrant reports whether this operator leads and has lately renewed its lock.
// After a pause of the process, the lock's own machinery notices a lost lock only
// some time later; this looks at the clock.
func (l *Leadership) MayGrant() bool { return l.current().LedAt(l.now()) }

// LedAt reports whether this operator leads, and no successor can have had the lock at the time t.
// For a time that has passed, the next renewal makes it true, however slow the API server is.
func (l *Leadership) LedAt(t time.Time) bool { return l.current().LedAt(t) }

// Lock wraps the lock of client-go's election, so that this Leadership learns of each request and decides its times. client-go's own
// times are fixed, so the election needs the stretched ones: see failover.Stretch.
func (l *Leadership) Lock(lock resourcelock.Interface) resourcelock.Interface {
	return leaderLock{lock, l}
}
