package controllers

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/test/rig/contract"
)

// The simulation's lock and election pass the same tests: see test/rig/contract/README.md.

// lockClient is client-go's LeaseLock. It implements contract.LockClient.
type lockClient struct {
	t    *testing.T
	lock resourcelock.Interface
}

func (c lockClient) Read() failover.LockRecord {
	record, _, err := c.lock.Get(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return lockRecordOf(*record)
}

func (c lockClient) Write(r failover.LockRecord) bool {
	err := c.lock.Update(c.t.Context(), resourcelock.LeaderElectionRecord{
		HolderIdentity: r.Holder, LeaderTransitions: r.Transitions,
		LeaseDurationSeconds: int(r.Duration / time.Second), RenewTime: metav1.NewTime(time.UnixMicro(r.RenewMicros)),
	})
	if err != nil && !apierrors.IsConflict(err) {
		c.t.Fatal(err)
	}
	return err == nil
}

// createLock returns two clients of a new lock.
func createLock(t *testing.T, leases coordinationclient.LeasesGetter, namespace string) (a, b contract.LockClient) {
	first := leaseLock(leases, namespace, "a")
	if err := first.Create(t.Context(), resourcelock.LeaderElectionRecord{LeaseDurationSeconds: 1}); err != nil {
		t.Fatal(err)
	}
	return lockClient{t, first}, lockClient{t, leaseLock(leases, namespace, "b")}
}

func TestContractOfTheLockInMemory(t *testing.T) {
	contract.Lock(t, func(t *testing.T) (a, b contract.LockClient) { return createLock(t, &leasesAPI{}, "operators") })
}

func TestContractOfTheRealLock(t *testing.T) {
	startAPIServer(t)
	leases := coordinationclient.NewForConfigOrDie(apiServer.config)
	contract.Lock(t, func(t *testing.T) (a, b contract.LockClient) { return createLock(t, leases, newScene(t).namespace) })
}

// severableLock gets no answers once it is cut off.
type severableLock struct {
	resourcelock.Interface
	cutOff atomic.Bool
}

func (l *severableLock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	if l.cutOff.Load() {
		<-ctx.Done()
		return nil, nil, ctx.Err()
	}
	return l.Interface.Get(ctx)
}

func (l *severableLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	if l.cutOff.Load() {
		<-ctx.Done()
		return ctx.Err()
	}
	return l.Interface.Update(ctx, record)
}

// elector is client-go's election, as the operator's manager runs it. It implements contract.Candidate.
type elector struct {
	*Leadership
	t         *testing.T
	link      *severableLock
	terminate context.CancelFunc
}

func (e *elector) Identity() string { return e.link.Identity() }
func (e *elector) Ended() bool      { return whyEnded(e.current()) != nil }
func (e *elector) Terminate()       { e.terminate() }
func (e *elector) CutOff()          { e.link.cutOff.Store(true) }

func (e *elector) Pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (e *elector) Start() {
	var ctx context.Context
	ctx, e.terminate = context.WithCancel(logr.NewContext(e.t.Context(), logr.Discard()))
	ended := make(chan struct{})
	e.t.Cleanup(func() { <-ended })
	go func() {
		defer close(ended)
		leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: e.Lock(e.link), ReleaseOnCancel: true,
			LeaseDuration: stretchedDuration, RenewDeadline: stretchedDeadline, RetryPeriod: failover.RenewEvery,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: func(ctx context.Context) { _ = e.Leadership.Start(ctx) }, // Ended tells the outcome
				OnStoppedLeading: func() {},
			},
		})
	}()
}

func TestContractOfTheElection(t *testing.T) {
	contract.Election(t, func(t *testing.T, play func(*testing.T, contract.Candidate, contract.LockClient)) {
		synctest.Test(t, func(t *testing.T) {
			api := &leasesAPI{}
			rival, _ := createLock(t, api, "operators")
			link := &severableLock{Interface: leaseLock(api, "operators", "candidate")}
			play(t, &elector{Leadership: NewLeadership(failover.LockDuration, time.Now), t: t, link: link}, rival)
		})
	})
}
