package controllers

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

var errLockTimeout = errors.New("the API server has not answered within " + failover.LockTimeout.String())

// leaderLock is the lock of client-go's election, which calls it from one goroutine. It only does the I/O: failover.Lock
// decides, so that the simulation runs the same rules.
type leaderLock struct {
	resourcelock.Interface
	leadership *Leadership
}

// Get returns a record without a holder when the holder is gone, as if the holder had released the lock.
func (k leaderLock) Get(ctx context.Context) (record *resourcelock.LeaderElectionRecord, version []byte, err error) {
	l := k.leadership
	err = k.request(ctx, func(ctx context.Context) (err error) {
		record, _, err = k.Interface.Get(ctx)
		return err
	})
	if apierrors.IsNotFound(err) {
		l.note(func(lock *failover.Lock) { lock.Missing(k.Identity(), l.now()) })
	}
	if err != nil {
		return nil, nil, err
	}
	read, abandoned := lockRecordOf(*record), false
	l.note(func(lock *failover.Lock) { abandoned = lock.Read(k.Identity(), read, l.now()) })
	if abandoned {
		free := *record
		free.HolderIdentity = ""
		record = &free
	}
	// client-go counts the lock's duration from the last change of these bytes. Its own bytes have whole seconds.
	return record, fmt.Append(nil, read), nil
}

func (k leaderLock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return k.write(ctx, record, k.Interface.Create)
}

func (k leaderLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return k.write(ctx, record, k.Interface.Update)
}

type lockWriter func(context.Context, resourcelock.LeaderElectionRecord) error

// write acquires, renews or releases the lock. An operator whose term has ended writes nothing.
func (k leaderLock) write(ctx context.Context, record resourcelock.LeaderElectionRecord, send lockWriter) error {
	l, self := k.leadership, k.Identity()
	if err := whyEnded(l.current()); err != nil {
		return err
	}
	sent := l.now()
	if record.HolderIdentity == self {
		l.note(func(lock *failover.Lock) {
			renewal := lock.Renewal(self, record.LeaderTransitions, sent)
			record.LeaseDurationSeconds = int(renewal.Duration / time.Second)
			record.RenewTime = metav1.NewTime(time.UnixMicro(renewal.RenewMicros))
		})
	}
	if err := k.request(ctx, func(ctx context.Context) error { return send(ctx, record) }); err != nil {
		return err
	}
	l.note(func(lock *failover.Lock) { lock.Wrote(self, lockRecordOf(record), sent) })
	return nil
}

// request sends one request, and records its outcome. An operator that is short of CPU may have the answer in its socket, and so
// does not time the request out.
func (k leaderLock) request(ctx context.Context, send func(context.Context) error) error {
	l := k.leadership
	if l.current().GaveUp() {
		return errGaveUp // the operator starts again without waiting for the release
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := time.AfterFunc(failover.LockTimeout, func() {
		if !l.starved() {
			cancel(errLockTimeout)
		}
	})
	defer timeout.Stop()

	sent := l.now()
	err := send(ctx)
	outcome := failover.LockRequest{Sent: sent, Ended: l.now(), Failed: err != nil, Starved: l.starved()}
	l.note(func(lock *failover.Lock) { lock.Requested(outcome) })
	return err
}

func lockRecordOf(r resourcelock.LeaderElectionRecord) failover.LockRecord {
	return failover.LockRecord{
		Holder: r.HolderIdentity, Transitions: r.LeaderTransitions,
		Duration: time.Duration(r.LeaseDurationSeconds) * time.Second, RenewMicros: r.RenewTime.UnixMicro(),
	}
}
