package controllers

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// grantWithin is how long after the last renewal of its lock a leader grants leases.
// It renews every quarter of a second, so it never stops granting while the API server
// answers. A leader that is cut off, perhaps together with the primary, stops granting
// before another one can take over, and OthersUntil knows by when its leases are over.
const grantWithin = time.Second

// ErrDeposed stops the manager of a leader that finds its lock in other hands.
var ErrDeposed = errors.New("another operator has taken the leader's lock over")

// Leadership is what the operator knows about its own leadership. It is safe for
// concurrent use.
//
// It stands for one term at most. The lock's own machinery would let a leader that has lost the lock
// go on for seconds, and take it again without a word. But all that a leader remembers, from the
// leases that it renews to when its predecessor stopped granting, is wrong once another has led.
type Leadership struct {
	duration time.Duration    // fixed; of the lock; 0: there is no lock, and only one operator
	now      func() time.Time // fixed
	deposed  chan struct{}    // closed, under the mutex, when the lock is found lost

	mu      sync.Mutex // guards what follows
	since   time.Time  // when leading began; zero while not leading
	renewed time.Time  // when the last successful write of the lock was sent
	self    string     // this operator's identity in the lock
	// holder held the lock when it was last read; expired: this operator took the
	// lock over from a holder that had not released it.
	holder  string
	expired bool
	// record is the lock as it was last read, and recordAt when it was first read so. Its
	// last renewal was sent before that.
	record   []byte
	recordAt time.Time
	// term is how often the lock had changed hands when it was last read in the hands of another
	// operator, and termSeenAt when that was first read; zero before.
	term       int
	termSeenAt time.Time
	// ended is a holder whose process was seen to end, reached one that was reached at
	// reachedAt: see Succession.
	ended, reached string
	reachedAt      time.Time
	// early: this operator took the lock over before it had run out.
	early bool
}

// NewLeadership is for a lock that no other operator can take until duration after
// its last renewal. A duration of 0 means that there is no lock, and this operator
// always leads.
func NewLeadership(duration time.Duration, now func() time.Time) *Leadership {
	return &Leadership{duration: duration, now: now, deposed: make(chan struct{})}
}

// Start records that this operator begins to lead, and returns when it ends: with ErrDeposed, which
// stops the manager, as soon as another operator is found to have taken the lock.
func (l *Leadership) Start(ctx context.Context) (err error) {
	l.mu.Lock()
	l.since = l.now()
	l.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-l.deposed:
		err = ErrDeposed
	}
	l.mu.Lock()
	l.since = time.Time{}
	l.mu.Unlock()
	return err
}

// NeedLeaderElection makes the manager call Start when this operator begins to lead.
func (l *Leadership) NeedLeaderElection() bool { return true }

// OthersUntil is until when operators that led before this one may have granted leases: now, if
// this one does not lead. For those that may lead after it, see LedAt.
func (l *Leadership) OthersUntil() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.since.IsZero():
		return l.now()
	case l.early:
		// It was not renewed after it was read: otherwise taking it over had failed.
		return l.recordAt.Add(grantWithin)
	case l.expired && l.duration > grantWithin:
		// This operator could not take the lock until its duration after the
		// holder's last renewal, and the holder stopped granting grantWithin after
		// that renewal.
		return l.since.Add(grantWithin - l.duration)
	}
	// The previous holder may have granted until it released the lock.
	return l.since
}

// EarlierUntil is until when operators that led before the last other one may have granted
// leases; zero when that is not known.
func (l *Leadership) EarlierUntil() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.termSeenAt.IsZero() {
		return time.Time{}
	}
	// They could not renew the lock any more when it was seen in the last one's hands.
	return l.termSeenAt.Add(grantWithin)
}

// MayGrant reports whether this operator leads and has lately renewed its lock.
// After a pause of the process, the lock's own machinery notices a lost lock only
// some time later; this looks at the clock.
func (l *Leadership) MayGrant() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ledAt(l.now())
}

// LedAt reports whether this operator leads, and no successor can have had the lock at the time t.
// For a time that has passed, the next renewal makes it true, however slow the API server is.
func (l *Leadership) LedAt(t time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ledAt(t)
}

// ledAt is LedAt for a caller that holds the mutex.
func (l *Leadership) ledAt(t time.Time) bool {
	return !l.since.IsZero() && (l.duration == 0 || t.Sub(l.renewed) < min(grantWithin, l.duration))
}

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
	l.self, l.holder = n.Identity(), record.HolderIdentity
	if !l.renewed.IsZero() && l.holder != l.self {
		l.renewed = time.Time{} // for good, because the lock is not written any more
		close(l.deposed)
	}
	if l.recordAt.IsZero() || !bytes.Equal(raw, l.record) {
		l.record, l.recordAt = raw, l.now()
	}
	if l.holder != l.self && (l.termSeenAt.IsZero() || record.LeaderTransitions != l.term) {
		l.term, l.termSeenAt = record.LeaderTransitions, l.now()
	}
	if l.holder != "" && l.holder != l.self && l.holderGone() {
		free := *record
		free.HolderIdentity = ""
		return &free, raw, nil
	}
	return record, raw, nil
}

// cutOffAfter is for how long a leader must have renewed nothing, and must not have been
// reached, to count as cut off. It renews every quarter of a second.
const cutOffAfter = 1250 * time.Millisecond

// holderGone reports whether the holder's process has ended, or is cut off from the API
// server and from this operator. The caller holds the mutex.
func (l *Leadership) holderGone() bool {
	if l.holder == l.ended {
		return true
	}
	if address := addressIn(l.holder); address != "" && address == addressIn(l.self) {
		return true // this process listens there now, as after a restart
	}
	now := l.now()
	return l.holder == l.reached && now.Sub(l.reachedAt) >= cutOffAfter && now.Sub(l.recordAt) >= cutOffAfter
}

// otherHolder is who held the lock when it was last read; empty when this operator did, or
// nobody.
func (l *Leadership) otherHolder() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holder == l.self {
		return ""
	}
	return l.holder
}

// identities are this operator's own, and that of whoever held the lock when it was last read.
func (l *Leadership) identities() (self, holder string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.self, l.holder
}

// noteReached records that a holder can be reached.
func (l *Leadership) noteReached(holder string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reached, l.reachedAt = holder, l.now()
}

// noteEnded makes the lock count as free while this holder is in it.
func (l *Leadership) noteEnded(holder string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = holder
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
	select {
	case <-l.deposed:
		return ErrDeposed
	default:
	}
	sent := l.now()
	if err := send(ctx, record); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.renewed = sent
	switch before := l.holder; {
	case record.HolderIdentity != n.Identity():
		l.renewed = time.Time{} // it was given back
	case before != n.Identity():
		l.expired, l.early = before != "", before != "" && l.holderGone()
	}
	l.holder = record.HolderIdentity
	return nil
}
