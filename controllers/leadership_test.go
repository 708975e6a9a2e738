package controllers

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// memoryLock is a lock that keeps its record.
type memoryLock struct {
	resourcelock.Interface
	id     string
	record *resourcelock.LeaderElectionRecord
}

func (m *memoryLock) Identity() string { return m.id }
func (m *memoryLock) Get(context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	return m.record, nil, nil
}
func (m *memoryLock) Update(_ context.Context, r resourcelock.LeaderElectionRecord) error {
	m.record = &r
	return nil
}

// leading runs a test in the moment after this operator has taken the lock from the
// holder before.
func leading(t *testing.T, before string, test func(t *testing.T, l *Leadership, lock resourcelock.Interface)) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLeadership(3*time.Second, time.Now)
		lock := l.Lock(&memoryLock{id: "me", record: &resourcelock.LeaderElectionRecord{HolderIdentity: before}})
		if _, _, err := lock.Get(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := lock.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "me"}); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		go func() { _ = l.Start(ctx) }()
		synctest.Wait()
		test(t, l, lock)
		cancel()
		synctest.Wait()
	})
}

func TestALockThatWasNotReleasedBoundsWhatItsHolderGranted(t *testing.T) {
	leading(t, "another", func(t *testing.T, l *Leadership, lock resourcelock.Interface) {
		// The holder's last renewal was sent before this operator read it, and the holder granted for 1 s after that.
		want := time.Now().Add(failover.GrantWithin)
		if !l.OthersUntil().Equal(want) {
			t.Errorf("others may have granted until %v, want %v", l.OthersUntil(), want)
		}
		// Renewing one's own lock changes nothing about that.
		time.Sleep(500 * time.Millisecond)
		if err := lock.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "me"}); err != nil {
			t.Fatal(err)
		}
		if !l.OthersUntil().Equal(want) {
			t.Errorf("others may have granted until %v, want %v", l.OthersUntil(), want)
		}
	})
}

func TestLeadersBeforeTheLastOneGrantedNothingOnceThatHadTheLockForASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLeadership(3*time.Second, time.Now)
		held := &memoryLock{id: "me", record: &resourcelock.LeaderElectionRecord{HolderIdentity: "first", LeaderTransitions: 1}}
		lock, began := l.Lock(held), time.Now()
		read := func(after time.Duration, want time.Time) {
			t.Helper()
			time.Sleep(after)
			if _, _, err := lock.Get(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := l.EarlierUntil(); !got.Equal(want) {
				t.Errorf("earlier leaders may have granted until %v, want %v", got.Sub(began), want.Sub(began))
			}
		}
		read(0, began.Add(time.Second))
		read(time.Minute, began.Add(time.Second))
		held.record = &resourcelock.LeaderElectionRecord{HolderIdentity: "second", LeaderTransitions: 2}
		read(0, began.Add(time.Minute+time.Second))
		held.record = &resourcelock.LeaderElectionRecord{LeaderTransitions: 2} // given back
		read(time.Minute, began.Add(time.Minute+time.Second))
	})
}

func TestALockThatWasGivenBackDoesNot(t *testing.T) {
	leading(t, "", func(t *testing.T, l *Leadership, _ resourcelock.Interface) {
		if !l.OthersUntil().Equal(time.Now()) {
			t.Errorf("others may have granted until %v, want now", l.OthersUntil())
		}
	})
}

func TestGrantsEndASecondAfterTheLastRenewalOfTheLock(t *testing.T) {
	leading(t, "another", func(t *testing.T, l *Leadership, lock resourcelock.Interface) {
		time.Sleep(999 * time.Millisecond)
		if !l.MayGrant() {
			t.Error("may not grant 999 ms after the renewal")
		}
		time.Sleep(time.Millisecond)
		if l.MayGrant() {
			t.Error("may grant a second after the renewal")
		}
		if err := lock.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "me"}); err != nil {
			t.Fatal(err)
		}
		if !l.MayGrant() {
			t.Error("may not grant after another renewal")
		}
		if err := lock.Update(t.Context(), resourcelock.LeaderElectionRecord{}); err != nil {
			t.Fatal(err)
		}
		if l.MayGrant() {
			t.Error("may grant after giving the lock back")
		}
	})
}

func TestBeforeLeadingAnybodyElseMayGrant(t *testing.T) {
	l := NewLeadership(3*time.Second, func() time.Time { return testNow })
	if l.MayGrant() || !l.OthersUntil().Equal(testNow) {
		t.Errorf("may grant: %v; others until %v", l.MayGrant(), l.OthersUntil())
	}
}

// A leader that came back after it was cut off went on beside its successor, and later took the lock
// again, with all that it remembered of its first term.
func TestAnOperatorThatHasLostTheLockEnds(t *testing.T) {
	for name, holder := range map[string]string{"a successor has it": "successor", "a successor has given it back": ""} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, held := NewLeadership(3*time.Second, time.Now), &memoryLock{id: "me"}
				lock, mine := l.Lock(held), resourcelock.LeaderElectionRecord{HolderIdentity: "me"}
				if err := lock.Update(t.Context(), mine); err != nil {
					t.Fatal(err)
				}
				ended := make(chan error, 1)
				go func() { ended <- l.Start(t.Context()) }()
				read := func() {
					if _, _, err := lock.Get(t.Context()); err != nil {
						t.Fatal(err)
					}
					synctest.Wait()
				}
				if read(); len(ended) > 0 || !l.MayGrant() {
					t.Fatal("it does not lead after reading its own lock")
				}

				held.record = &resourcelock.LeaderElectionRecord{HolderIdentity: holder}
				read()
				read() // the lock's machinery goes on reading while the manager stops
				if len(ended) == 0 || !errors.Is(<-ended, ErrDeposed) {
					t.Error("it goes on leading")
				}
				if err := lock.Update(t.Context(), mine); !errors.Is(err, ErrDeposed) || held.record.HolderIdentity != holder {
					t.Errorf("it has taken the lock again: %v", err)
				}
				if l.MayGrant() {
					t.Error("it may grant leases")
				}
			})
		})
	}
}

// slowLock answers a write late.
type slowLock struct{ memoryLock }

func (s *slowLock) Update(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	time.Sleep(failover.GrantWithin)
	return s.memoryLock.Update(ctx, r)
}

// A successor counts from when the API server has stored the renewal, which may be right after it was sent.
func TestARenewalOfTheLockCountsFromWhenItWasSent(t *testing.T) {
	leading(t, "", func(t *testing.T, l *Leadership, _ resourcelock.Interface) {
		slow := l.Lock(&slowLock{memoryLock{id: "me"}})
		if err := slow.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "me"}); err != nil {
			t.Fatal(err)
		}
		if l.MayGrant() {
			t.Error("it may grant leases after a renewal that was answered a second late")
		}
	})
}
