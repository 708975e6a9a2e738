package failover

import (
	"testing"
	"time"
)

func leader() *Lock {
	l := &Lock{Duration: LockDuration}
	l.renew("me", at(0), at(1))
	l.Lead(at(1))
	return l
}

func TestRenewalsOfTheLockDifferWhateverTheClockDoes(t *testing.T) {
	l, seen := leader(), map[LockRecord]bool{}
	for _, ms := range []int{250, 250, 0, 250, 500} {
		record := l.Renewal("me", 0, at(ms))
		if seen[record] {
			t.Errorf("the renewal at %d ms repeats an earlier record", ms)
		}
		seen[record] = true
	}
}

func TestWhenALeaderOfTheLockGivesOrders(t *testing.T) {
	starve := func(l *Lock) { l.Requested(LockRequest{Sent: at(0), Ended: at(6000), Starved: true}) }
	for _, row := range []struct {
		story   string
		before  func(*Lock)
		lastsMs int
	}{
		{"the API server was quick, so orders end before a standby can take over", func(*Lock) {}, 1002},
		{"a failed request is no sign of slowness", func(l *Lock) {
			l.Requested(LockRequest{Sent: at(0), Ended: at(4000), Failed: true})
		}, 1002},
		{"the API server is slow", func(l *Lock) { l.renew("me", at(0), at(2000)) }, 5000},
		{"the slowness has passed", func(l *Lock) {
			l.Requested(LockRequest{Sent: at(-40_000), Ended: at(-38_000)})
			l.renew("me", at(0), at(1))
		}, 1002},
		{"a starved leader could not store the stretch", starve, 10_000},
		{"a starved leader has stored the stretch", func(l *Lock) { starve(l); l.renew("me", at(0), at(1)) }, 13_000},
		{"a shorter duration may have been stored without an answer", func(l *Lock) {
			starve(l)
			l.renew("me", at(0), at(1))
			l.Renewal("me", 0, at(36_000))
		}, 10_000},
	} {
		l := leader()
		row.before(l)
		if !l.MayOrder(at(row.lastsMs-1)) || l.MayOrder(at(row.lastsMs)) {
			t.Errorf("%s: orders do not end after %d ms", row.story, row.lastsMs)
		}
		resigned, deposed := *l, *l
		resigned.Resign()
		deposed.Read("me", LockRecord{Holder: "successor"}, at(1))
		if resigned.MayOrder(at(2)) || deposed.MayOrder(at(2)) {
			t.Errorf("%s: a former leader gives orders", row.story)
		}
	}
}

func TestALeaderGivesTheLockUpWhenARequestFailsAfterTheDeadline(t *testing.T) {
	for _, row := range []struct {
		after           time.Duration
		failed, starved bool
		want            bool
	}{
		{RenewDeadline - 1, true, false, false},
		{RenewDeadline, true, false, true},
		{RenewDeadline, false, false, false},
		{Stretch*RenewDeadline - 1, true, true, false},
		{Stretch * RenewDeadline, true, true, true},
	} {
		l := leader()
		l.Requested(LockRequest{Sent: at(0), Ended: at(0).Add(row.after), Failed: row.failed, Starved: row.starved})
		if l.GaveUp() != row.want {
			t.Errorf("%+v: gave up: %t", row, l.GaveUp())
		}
	}
}
