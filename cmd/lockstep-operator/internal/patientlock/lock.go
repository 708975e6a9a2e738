// Package patientlock keeps a leader that is short of CPU from losing its lock to its own lateness.
//
// Such a leader takes seconds to notice the API server's answer to a renewal. Its standby usually has the same CPU limit,
// and would have to begin with every cluster, so a takeover only makes the shortage worse. client-go's timeouts are fixed.
// So client-go gets long ones, and the Lock applies the usual ones unless the operator is short of CPU.
//
// No guarantee depends on these times: a leader grants leases only right after a renewal (failover.Lock).
package patientlock

import (
	"context"
	"errors"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

const (
	// Duration is how long a standby waits for a renewal, at least. It takes the lock over sooner when the leader has ended or
	// is cut off (controllers.Succession), and a leader that ends in order gives the lock back. So Duration only matters for a
	// leader that hangs. It is long because an overloaded API server takes seconds for a renewal. A new leader first reads and
	// applies everything, so leaders that replaced each other for that reason would keep the API server overloaded.
	Duration = 10 * time.Second
	// renewDeadline is how long a leader goes on without a renewal.
	renewDeadline = 8 * time.Second
	// requestTimeout leaves time for a second attempt.
	requestTimeout = renewDeadline / 2
	// slowRequest is far more than a request takes in an operator that only has a burst of work.
	slowRequest = time.Second
)

// The settings for client-go. The first two take effect for a leader whose requests are slow while it is short of CPU.
const (
	StretchedDuration = 3 * Duration
	StretchedDeadline = 3 * renewDeadline
	RetryPeriod       = 250 * time.Millisecond
)

var (
	// ErrLost says that the leader has given up, as in an outage of the API server.
	ErrLost = errors.New("leader election lost: the lock was not renewed for " + renewDeadline.String())

	errTimeout = errors.New("the API server has not answered within " + requestTimeout.String())
)

// Lock wraps the lock of one leader election, which calls it from one goroutine.
type Lock struct {
	resourcelock.Interface
	// Starved reports whether the operator is short of CPU. Set it before the election begins.
	Starved func() bool

	lost           chan struct{} // closed when the leader gives up
	renewedAt      time.Time     // zero unless this operator holds the lock
	stretchedUntil time.Time
}

// New wraps a lock whose own requests may take half of StretchedDeadline.
func New(lock resourcelock.Interface) *Lock {
	return &Lock{Interface: lock, lost: make(chan struct{})}
}

// Start returns ErrLost, which stops the manager, when the leader gives up.
func (l *Lock) Start(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-l.lost:
		return ErrLost
	}
}

// Get implements resourcelock.Interface.
func (l *Lock) Get(ctx context.Context) (record *resourcelock.LeaderElectionRecord, raw []byte, err error) {
	err = l.request(ctx, func(ctx context.Context) (err error) {
		record, raw, err = l.Interface.Get(ctx)
		return err
	})
	return record, raw, err
}

// Create implements resourcelock.Interface.
func (l *Lock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.write(ctx, record, l.Interface.Create)
}

// Update implements resourcelock.Interface.
func (l *Lock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.write(ctx, record, l.Interface.Update)
}

type writeFunc func(context.Context, resourcelock.LeaderElectionRecord) error

// write acquires, renews or releases the lock. The record tells the standbys how long to wait.
func (l *Lock) write(ctx context.Context, record resourcelock.LeaderElectionRecord, send writeFunc) error {
	if !l.isStretched() {
		record.LeaseDurationSeconds = min(record.LeaseDurationSeconds, int(Duration.Seconds()))
	}
	if err := l.request(ctx, func(ctx context.Context) error { return send(ctx, record) }); err != nil {
		return err
	}
	l.renewedAt = time.Time{}
	if record.HolderIdentity == l.Identity() {
		l.renewedAt = time.Now()
	}
	return nil
}

// request sends one request, and gives the lock up if the request fails after the deadline.
func (l *Lock) request(ctx context.Context, send func(context.Context) error) error {
	select {
	case <-l.lost:
		return ErrLost // the operator starts anew without waiting for the release
	default:
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := time.AfterFunc(requestTimeout, func() {
		if !l.Starved() {
			cancel(errTimeout)
		}
	})
	defer timeout.Stop()

	began := time.Now()
	err := send(ctx)
	if time.Since(began) >= slowRequest && l.Starved() {
		l.stretchedUntil = time.Now().Add(StretchedDuration)
	}
	overdue := !l.renewedAt.IsZero() && time.Since(l.renewedAt) >= renewDeadline
	if err != nil && overdue && !l.isStretched() {
		close(l.lost)
	}
	return err
}

func (l *Lock) isStretched() bool { return time.Now().Before(l.stretchedUntil) }
