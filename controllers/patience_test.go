package controllers

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

const (
	stretchedDuration = failover.Stretch * failover.LockDuration
	stretchedDeadline = failover.Stretch * failover.RenewDeadline
)

// lockStore holds the lock's record.
type lockStore struct {
	mu      sync.Mutex
	record  resourcelock.LeaderElectionRecord
	version int
}

func (s *lockStore) current() resourcelock.LeaderElectionRecord {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.record
}

// candidate is an operator in client-go's election, and its connection to the API server.
type candidate struct {
	resourcelock.Interface // the election calls only the methods below
	name                   string
	api                    *lockStore
	seenVersion            int
	leadership             *Leadership

	latency         atomic.Int64 // of each answer, as a time.Duration
	cutOff, starved atomic.Bool
	ended           chan error // why it has stopped leading
}

func (o *candidate) Identity() string   { return o.name }
func (o *candidate) Describe() string   { return o.name }
func (o *candidate) RecordEvent(string) {}

// roundTrip has the API server act at once, and the answer take the latency.
func (o *candidate) roundTrip(ctx context.Context, act func() error) error {
	ctx, cancel := context.WithTimeout(ctx, stretchedDeadline/2)
	defer cancel()
	if o.cutOff.Load() {
		<-ctx.Done()
		return context.Cause(ctx)
	}
	o.api.mu.Lock()
	err := act()
	version := o.api.version
	o.api.mu.Unlock()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(time.Duration(o.latency.Load())):
	}
	if err == nil {
		o.seenVersion = version
	}
	return err
}

func (o *candidate) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	var record resourcelock.LeaderElectionRecord
	err := o.roundTrip(ctx, func() error {
		record = o.api.record
		return nil
	})
	return &record, fmt.Append(nil, o.seenVersion), err
}

func (o *candidate) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return o.roundTrip(ctx, func() error {
		if o.seenVersion != o.api.version {
			return errors.New("conflict")
		}
		o.api.record = record
		o.api.version++
		return nil
	})
}

// electLeader starts a leader, and then its standby.
func electLeader(t *testing.T) (api *lockStore, leader *candidate) {
	api = &lockStore{}
	ctx := logr.NewContext(t.Context(), logr.Discard())
	start := func(name string) *candidate {
		o := &candidate{name: name, api: api, ended: make(chan error, 2)}
		o.leadership = NewLeadership(failover.LockDuration, time.Now)
		o.leadership.starved = o.starved.Load
		go leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: o.leadership.Lock(o), LeaseDuration: stretchedDuration,
			RenewDeadline: stretchedDeadline, RetryPeriod: failover.RenewEvery,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: func(ctx context.Context) { o.ended <- o.leadership.Start(ctx) },
				OnStoppedLeading: func() {},
			},
		})
		time.Sleep(time.Second)
		return o
	}
	leader = start("leader")
	start("standby")
	return api, leader
}

func expectLock(t *testing.T, api *lockStore, holder string, duration time.Duration) {
	t.Helper()
	if got := api.current(); got.HolderIdentity != holder || got.LeaseDurationSeconds != int(duration.Seconds()) {
		t.Fatalf("%s holds the lock for %d s, want %s for %v", got.HolderIdentity, got.LeaseDurationSeconds, holder, duration)
	}
}

// With 300 clusters at 100 millicores, answers took over 4 s. The leader timed them out, and gave the lock up after 8 s.
func TestALeaderThatIsShortOfCPUKeepsItsLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api, leader := electLeader(t)
		expectLock(t, api, "leader", failover.LockDuration)
		leader.starved.Store(true)
		for _, latency := range []time.Duration{6 * time.Second, 11 * time.Second} {
			leader.latency.Store(int64(latency))
			time.Sleep(2 * time.Minute)
			expectLock(t, api, "leader", stretchedDuration)
		}
		leader.latency.Store(int64(time.Second / 2)) // still short of CPU, but the renewals are in time
		time.Sleep(2 * stretchedDuration)
		expectLock(t, api, "leader", failover.LockDuration)
		if len(leader.ended) > 0 {
			t.Errorf("the leader has stopped: %v", <-leader.ended)
		}
	})
}

func TestASlowAPIServerDoesNotStretchTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api, leader := electLeader(t)
		leader.latency.Store(int64(3 * time.Second))
		time.Sleep(time.Minute)
		expectLock(t, api, "leader", failover.LockDuration)
	})
}

func TestALeaderThatIsCutOffStopsBeforeItsStandbyLeads(t *testing.T) {
	for _, row := range []struct {
		starved            bool
		deadline, duration time.Duration
	}{{false, failover.RenewDeadline, failover.LockDuration}, {true, stretchedDeadline, stretchedDuration}} {
		synctest.Test(t, func(t *testing.T) {
			api, leader := electLeader(t)
			leader.starved.Store(row.starved)
			leader.latency.Store(int64(time.Second))
			time.Sleep(5 * time.Second)
			leader.cutOff.Store(true)
			cut := time.Now()
			select {
			case err := <-leader.ended:
				took, latest := time.Since(cut), row.deadline+time.Second+failover.RenewEvery
				if !errors.Is(err, errGaveUp) || took < row.deadline-2*time.Second || took > latest {
					t.Errorf("starved %v: the leader stops after %v with %v, want %v", row.starved, took, err, row.deadline)
				}
			case <-time.After(row.duration):
				t.Fatalf("starved %v: the leader outlasts its lock", row.starved)
			}
			expectLock(t, api, "leader", row.duration)
			time.Sleep(time.Until(cut.Add(row.duration + 2*time.Second)))
			expectLock(t, api, "standby", failover.LockDuration)
		})
	}
}

// A starved leader that loses the API server cannot store its stretch. It went on giving orders beside its successor.
func TestALeaderThatCannotStoreItsStretchOfTheLockGivesNoOrders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api, leader := electLeader(t)
		mayOrder := func() bool { return leader.leadership.current().MayOrder(time.Now()) }
		if !mayOrder() {
			t.Error("the leader gives no orders")
		}
		leader.starved.Store(true)
		leader.cutOff.Store(true)
		time.Sleep(failover.LockDuration + time.Second)
		expectLock(t, api, "standby", failover.LockDuration)
		if len(leader.ended) > 0 || mayOrder() {
			t.Errorf("the old leader has stopped: %t; it gives orders: %t", len(leader.ended) > 0, mayOrder())
		}
	})
}
