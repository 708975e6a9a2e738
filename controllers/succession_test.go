package controllers

import (
	"context"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/test/rig"
)

// standby watches a leader that listens on this machine.
type standby struct {
	t          *testing.T
	leadership *Leadership
	lock       resourcelock.Interface
	leader     net.Listener
	accepted   chan net.Conn
	began      time.Time // when the lock was first read
}

func newStandby(t *testing.T) *standby {
	leader, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &standby{t: t, leadership: NewLeadership(time.Hour, time.Now), leader: leader, accepted: make(chan net.Conn), began: time.Now()}
	s.lock = s.leadership.Lock(&memoryLock{id: "me", record: &resourcelock.LeaderElectionRecord{
		HolderIdentity: Identity("other", leader.Addr().String(), "1"),
	}})
	s.holder()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{}, 2)
	go func() {
		_ = NewSuccession(s.leadership).Start(ctx)
		ended <- struct{}{}
	}()
	go func() {
		for {
			conn, err := leader.Accept()
			if err != nil {
				break
			}
			select {
			case s.accepted <- conn:
			case <-ctx.Done():
				_ = conn.Close()
			}
		}
		ended <- struct{}{}
	}()
	t.Cleanup(func() {
		cancel()
		_ = leader.Close()
		<-ended
		<-ended
	})
	return s
}

// holder is who has the lock, as this operator sees it.
func (s *standby) holder() string {
	record, _, err := s.lock.Get(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	return record.HolderIdentity
}

func (s *standby) nextConnection() net.Conn {
	s.t.Helper()
	select {
	case conn := <-s.accepted:
		return conn
	case <-time.After(rig.Deadline):
		s.t.Fatal("the standby does not connect to the leader")
		return nil
	}
}

func (s *standby) takesOver() {
	s.t.Helper()
	for deadline := time.Now().Add(patience); s.holder() != ""; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("the lock is still held by %s", s.holder())
		}
	}
	if err := s.lock.Update(s.t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "me"}); err != nil {
		s.t.Fatal(err)
	}
}

func TestALeaderWhoseProcessHasEndedIsSucceededAtOnce(t *testing.T) {
	s := newStandby(t)
	conn := s.nextConnection()
	_ = s.leader.Close()
	_ = conn.Close()
	s.takesOver()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- s.leadership.Start(ctx) }()
	for !s.leadership.MayGrant() {
		s.leadership.hold() // as the renewals of the lock would
		time.Sleep(time.Millisecond)
	}
	// The old leader could be alive after all, and grant for a second after its last renewal.
	if until, want := s.leadership.OthersUntil(), s.began.Add(failover.GrantWithin); until.Before(want) || until.After(time.Now().Add(failover.GrantWithin)) {
		t.Errorf("others may have granted until %v, want %v or a little later", until, want)
	}
	cancel()
	<-done
}

func TestALeaderThatCanBeReachedStillLeads(t *testing.T) {
	s := newStandby(t)
	for range 3 {
		conn := s.nextConnection() // the standby comes again and again
		_ = conn.Close()
	}
	time.Sleep(time.Until(s.began.Add(failover.CutOffAfter))) // the lock was not renewed for so long
	conn := s.nextConnection()
	_ = conn.Close()
	if s.holder() == "" {
		t.Error("the lock counts as free")
	}
}

// A network policy may reject all connections between operators.
func TestALeaderThatHasRefusedEveryConnectionStillLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLeadership(time.Hour, time.Now)
		holder := Identity("other", "127.0.0.1:1", "1")
		lock := l.Lock(&memoryLock{id: "me", record: &resourcelock.LeaderElectionRecord{HolderIdentity: holder}})
		succession := NewSuccession(l)
		succession.dial = func(context.Context, string) (net.Conn, error) { return nil, syscall.ECONNREFUSED }
		go func() { _ = succession.Start(t.Context()) }()
		for range 5 {
			if record, _, err := lock.Get(t.Context()); err != nil || record.HolderIdentity != holder {
				t.Fatalf("the lock counts as %+v (%v)", record, err)
			}
			time.Sleep(failover.CutOffAfter)
		}
	})
}

func TestALeaderThatIsCutOffIsSucceededBeforeItsLockRunsOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		holder := Identity("other", "10.0.0.1:8081", "1")
		l := NewLeadership(time.Hour, time.Now)
		lock := l.Lock(&memoryLock{id: "me", record: &resourcelock.LeaderElectionRecord{HolderIdentity: holder}})
		free := func() bool {
			record, _, err := lock.Get(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return record.HolderIdentity == ""
		}
		if time.Sleep(time.Minute); free() {
			t.Error("a leader that was never reached has lost the lock")
		}
		l.noteReached(holder)
		l.note(func(lock *failover.Lock) { lock.Unreachable(holder) })
		if time.Sleep(failover.CutOffAfter - time.Millisecond); free() {
			t.Error("the lock counts as free too early")
		}
		if time.Sleep(time.Millisecond); !free() {
			t.Error("the lock is not free")
		}
	})
}

func TestAnOperatorThatWasRestartedDoesNotWaitForItsFormerSelf(t *testing.T) {
	l := NewLeadership(time.Hour, time.Now)
	lock := l.Lock(&memoryLock{id: Identity("me", "10.0.0.1:8081", "2"), record: &resourcelock.LeaderElectionRecord{
		HolderIdentity: Identity("me", "10.0.0.1:8081", "1"),
	}})
	record, _, err := lock.Get(t.Context())
	if err != nil || record.HolderIdentity != "" {
		t.Errorf("the lock is held by %q, error %v", record.HolderIdentity, err)
	}
}

func TestAStandbyThatGetsNoProcessorTimeDoesNotTakeTheLeaderForCutOff(t *testing.T) {
	for _, tt := range []struct {
		name  string
		takes time.Duration // until a connection is given up
		gone  bool
	}{
		{"nobody answers in time", probeEvery, true},
		{"the standby has no CPU to complete a dial", 11 * failover.CutOffAfter, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := NewLeadership(time.Hour, time.Now)
				lock := l.Lock(&memoryLock{id: "me", record: &resourcelock.LeaderElectionRecord{HolderIdentity: Identity("other", "10.0.0.1:8081", "1")}})
				holder := func() string {
					record, _, err := lock.Get(t.Context())
					if err != nil {
						t.Fatal(err)
					}
					return record.HolderIdentity
				}
				holder()
				dials := 0
				s := &Succession{leadership: l, dial: func(context.Context, string) (net.Conn, error) {
					if dials++; dials == 1 {
						mine, others := net.Pipe()
						return mine, others.Close()
					}
					time.Sleep(tt.takes)
					return nil, context.DeadlineExceeded
				}}
				ctx, cancel := context.WithCancel(t.Context())
				ended := make(chan error)
				go func() { ended <- s.Start(ctx) }()
				time.Sleep(10 * failover.CutOffAfter)
				if gone := holder() == ""; gone != tt.gone {
					t.Errorf("the leader counts as gone: %v, want %v", gone, tt.gone)
				}
				cancel()
				<-ended
			})
		})
	}
}
