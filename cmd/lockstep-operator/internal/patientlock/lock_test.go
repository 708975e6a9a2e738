package patientlock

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
)

// apiServer holds the lock's record.
type apiServer struct {
	mu      sync.Mutex
	record  resourcelock.LeaderElectionRecord
	version int
}

func (s *apiServer) current() resourcelock.LeaderElectionRecord {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.record
}

// operator is a candidate in client-go's election, and its connection to the API server.
type operator struct {
	resourcelock.Interface // the election calls only the methods below
	name                   string
	api                    *apiServer
	seenVersion            int

	latency         atomic.Int64 // of each answer, as a time.Duration
	cutOff, starved atomic.Bool
	ended           chan error // why it has stopped leading
}

func (o *operator) Identity() string   { return o.name }
func (o *operator) Describe() string   { return o.name }
func (o *operator) RecordEvent(string) {}

// roundTrip has the API server act at once, and the answer take the latency.
func (o *operator) roundTrip(ctx context.Context, act func() error) error {
	ctx, cancel := context.WithTimeout(ctx, StretchedDeadline/2)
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

func (o *operator) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	var record resourcelock.LeaderElectionRecord
	err := o.roundTrip(ctx, func() error {
		record = o.api.record
		return nil
	})
	return &record, fmt.Append(nil, o.seenVersion), err
}

func (o *operator) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return o.roundTrip(ctx, func() error {
		if o.seenVersion != o.api.version {
			return errors.New("conflict")
		}
		o.api.record = record
		o.api.version++
		return nil
	})
}

// elect starts a leader, and then its standby.
func elect(t *testing.T) (api *apiServer, leader *operator) {
	api = &apiServer{}
	ctx := logr.NewContext(t.Context(), logr.Discard())
	start := func(name string) *operator {
		o := &operator{name: name, api: api, ended: make(chan error, 2)}
		lock := New(o)
		lock.Starved = o.starved.Load
		go leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: lock, LeaseDuration: StretchedDuration, RenewDeadline: StretchedDeadline, RetryPeriod: RetryPeriod,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: func(ctx context.Context) { o.ended <- lock.Start(ctx) },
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

func expectLock(t *testing.T, api *apiServer, holder string, duration time.Duration) {
	t.Helper()
	if got := api.current(); got.HolderIdentity != holder || got.LeaseDurationSeconds != int(duration.Seconds()) {
		t.Fatalf("%s holds the lock for %d s, want %s for %v", got.HolderIdentity, got.LeaseDurationSeconds, holder, duration)
	}
}

// With 300 clusters at 100 millicores, answers took over 4 s. The leader timed them out, and gave the lock up after 8 s.
func TestALeaderThatIsShortOfCPUKeepsItsLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api, leader := elect(t)
		expectLock(t, api, "leader", Duration)
		leader.starved.Store(true)
		for _, latency := range []time.Duration{6 * time.Second, 11 * time.Second} {
			leader.latency.Store(int64(latency))
			time.Sleep(2 * time.Minute)
			expectLock(t, api, "leader", StretchedDuration)
		}
		leader.latency.Store(int64(slowRequest / 2)) // still short of CPU, but the renewals are in time
		time.Sleep(2 * StretchedDuration)
		expectLock(t, api, "leader", Duration)
		if len(leader.ended) > 0 {
			t.Errorf("the leader has stopped: %v", <-leader.ended)
		}
	})
}

func TestASlowAPIServerDoesNotStretchTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api, leader := elect(t)
		leader.latency.Store(int64(3 * time.Second))
		time.Sleep(time.Minute)
		expectLock(t, api, "leader", Duration)
	})
}

func TestALeaderThatIsCutOffStopsBeforeItsStandbyLeads(t *testing.T) {
	for _, row := range []struct {
		starved            bool
		deadline, duration time.Duration
		want               error
	}{{false, renewDeadline, Duration, ErrLost}, {true, StretchedDeadline, StretchedDuration, nil}} {
		synctest.Test(t, func(t *testing.T) {
			api, leader := elect(t)
			leader.starved.Store(row.starved)
			leader.latency.Store(int64(slowRequest))
			time.Sleep(5 * time.Second)
			leader.cutOff.Store(true)
			cut := time.Now()
			err := <-leader.ended
			if took := time.Since(cut); !errors.Is(err, row.want) || took < row.deadline || took > row.deadline+slowRequest+RetryPeriod {
				t.Errorf("starved %v: the leader stops after %v with %v, want %v and %v", row.starved, took, err, row.deadline, row.want)
			}
			expectLock(t, api, "leader", row.duration)
			time.Sleep(time.Until(cut.Add(row.duration + 2*time.Second)))
			expectLock(t, api, "standby", Duration)
		})
	}
}
