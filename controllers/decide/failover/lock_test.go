package failover

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func at(ms int) time.Time { return time.Unix(1000, 0).Add(time.Duration(ms) * time.Millisecond) }

// renew is one successful write of the lock.
func (l *Lock) renew(self string, sent, answered time.Time) LockRecord {
	record := l.Renewal(self, 0, sent)
	l.Requested(LockRequest{Sent: sent, Ended: answered})
	l.Wrote(self, record, sent)
	return record
}

// The two sides of one rule: however the lock changes hands, and however late the last renewal was answered, the
// old leader grants nothing after the moment that its successor counts from.
func TestALeaderGrantsNothingThatItsSuccessorDoesNotCount(t *testing.T) {
	const duration = 3 * time.Second
	for _, answeredAt := range []int{1, 900, 2500, 5000} {
		for name, takeOver := range map[string]func(next *Lock) time.Time{
			"the lock expires": func(*Lock) time.Time { return at(1).Add(duration) },
			"it seems to be cut off": func(next *Lock) time.Time {
				next.Reached("old", at(0))
				next.Unreachable("old")
				return at(1).Add(CutOffAfter)
			},
			"it seems to have ended": func(next *Lock) time.Time { next.Ended("old"); return at(2) },
		} {
			old, next := Lock{Duration: duration}, Lock{Duration: duration}
			old.Lead(at(-5000))
			record := old.renew("old", at(0), at(answeredAt))
			next.Read("next", record, at(1))
			now := takeOver(&next)
			next.Read("next", record, now)
			next.renew("next", now, now)
			next.Lead(now)
			if !old.LedAt(at(0)) || old.LedAt(next.OthersUntil(now)) {
				t.Errorf("%s, and the last renewal was answered after %d ms: the old leader grants at %v", name, answeredAt, next.OthersUntil(now).Sub(at(0)))
			}
		}
	}
}

func TestALeaderThatFindsItsLockInOtherHandsIsDeposed(t *testing.T) {
	for holder, want := range map[string]bool{"me": false, "successor": true, "": true} {
		l := Lock{Duration: time.Minute}
		l.renew("me", at(0), at(0))
		l.Lead(at(0))
		l.Read("me", LockRecord{Holder: holder}, at(1))
		if l.Deposed() != want || l.LedAt(at(1)) == want {
			t.Errorf("the holder is %q: deposed %t, grants %t", holder, l.Deposed(), l.LedAt(at(1)))
		}
	}
}

func TestWhenALeaseIsRenewed(t *testing.T) {
	lock := Lock{Duration: time.Minute}
	lock.renew("me", at(0), at(0))
	lock.Lead(at(0))
	var g Grants
	renews := func(story, boot string, seq uint64, ms int, want bool) {
		t.Helper()
		before := g.From()
		_, ok := g.Renew(decide.View{Status: &instance.Status{BootID: boot, Seq: seq}, HeardAt: at(ms)}, lock, at(ms))
		if ok != want || g.From().After(before) != want {
			t.Errorf("%s: renewed %t, granted from %v", story, ok, g.From().Sub(at(0)))
		}
	}
	renews("none is assigned", "a", 1, 1, false)
	g.Assign(decide.LeaseAssignment{BootID: "a", Epoch: 1, Duration: time.Second})
	renews("it is assigned", "a", 9, 2, true)
	renews("the primary has sent no new status", "a", 9, 3, false)
	renews("another process answers", "b", 10, 4, false)
	renews("the lock was not renewed", "a", 10, 1000, false)
	g.Assign(decide.LeaseAssignment{BootID: "b", Epoch: 1, Duration: time.Second})
	renews("a cluster that was created again repeats the epoch", "b", 1, 5, true)
	g.Revoke()
	renews("it is revoked", "b", 2, 6, false)
	if g.GrantFirst(2, at(1000), lock, at(1000)) {
		t.Error("a promotion brings a lease although another operator may lead")
	}
}
