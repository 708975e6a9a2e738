package controllers

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/internal/failover"
)

// ErrDeposed stops the manager of a leader that finds its lock in other hands.
var ErrDeposed = errors.New("another operator has taken the leader's lock over")

// Leadership is what the operator knows about its own leadership, for one term at most: see failover.Lock, which does
// the arithmetic. It is safe for concurrent use.
type Leadership struct {
	now     func() time.Time // fixed
	deposed chan struct{}    // closed, under the mutex, when the lock is found lost

	mu   sync.Mutex // guards what follows
	lock failover.Lock
}

// NewLeadership is for a lock that no other operator can take until duration after
// its last renewal. A duration of 0 means that there is no lock, and this operator
// always leads.
func NewLeadership(duration time.Duration, now func() time.Time) *Leadership {
	return &Leadership{lock: failover.Lock{Duration: duration}, now: now, deposed: make(chan struct{})}
}

// Start records that this operator begins to lead, and returns when it ends: with ErrDeposed, which
// stops the manager, as soon as another operator is found to have taken the lock.
func (l *Leadership) Start(ctx context.Context) (err error) {
	l.note(func(lock *failover.Lock) { lock.Lead(l.now()) })
	select {
	case <-ctx.Done():
	case <-l.deposed:
		err = ErrDeposed
	}
	l.note((*failover.Lock).Resign)
	return err
}

// NeedLeaderElection makes the manager call Start when this operator begins to lead.
func (l *Leadership) NeedLeaderElection() bool { return true }

// current is a copy of what is known of the lock.
func (l *Leadership) current() failover.Lock {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lock
}

// note changes what is known of the lock.
func (l *Leadership) note(change func(*failover.Lock)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.lock)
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

// Lock wraps the lock to record its renewals.
func (l *Leadership) Lock(lock resourcelock.Interface) resourcelock.Interface {
	return notedLock{lock, l}
}

type notedLock struct {
	resourcelock.Interface
	leadership *Leadership
}

// Get returns a record without a holder when that is gone, as if it had released the lock.
func (n notedLock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	record, raw, err := n.Interface.Get(ctx)
	if err != nil {
		return record, raw, err
	}
	l := n.leadership
	l.mu.Lock()
	defer l.mu.Unlock()
	wasDeposed := l.lock.Deposed()
	// client-go's raw record has whole seconds, so four renewals in a row look alike. RenewTime has microseconds.
	version := fmt.Sprint(record.HolderIdentity, record.RenewTime.UnixMicro())
	read := failover.LockRecord{Holder: record.HolderIdentity, Transitions: record.LeaderTransitions, Version: version}
	abandoned := l.lock.Read(n.Identity(), read, l.now())
	if l.lock.Deposed() && !wasDeposed {
		close(l.deposed)
	}
	if abandoned {
		free := *record
		free.HolderIdentity = ""
		return &free, raw, nil
	}
	return record, raw, nil
}

func (n notedLock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return n.write(ctx, record, n.Interface.Create)
}

func (n notedLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return n.write(ctx, record, n.Interface.Update)
}

// write records when a write was sent: others count from when they see it, which is
// later. An operator that has lost the lock writes nothing.
func (n notedLock) write(ctx context.Context, record resourcelock.LeaderElectionRecord, send func(context.Context, resourcelock.LeaderElectionRecord) error) error {
	l := n.leadership
	if l.current().Deposed() {
		return ErrDeposed
	}
	sent := l.now()
	if err := send(ctx, record); err != nil {
		return err
	}
	l.note(func(lock *failover.Lock) { lock.Wrote(n.Identity(), record.HolderIdentity, sent, l.now()) })
	return nil
}
