package failover

import (
	"strings"
	"time"
)

const (
	// GrantWithin is for how long after its last renewal of the lock a leader may grant leases. The leader renews the lock
	// every quarter of a second, so grants never pause while the API server answers. A leader that is cut off, perhaps
	// together with the primary, stops granting after GrantWithin, which lets OthersUntil bound that leader's grants.
	GrantWithin = time.Second
	// CutOffAfter is for how long a leader must have neither renewed the lock nor accepted a connection before another
	// operator takes the lock over early.
	CutOffAfter = 1250 * time.Millisecond
)

// Lock is what an operator knows about the lock, the Kubernetes Lease of the leader election, from the operator's own reads
// and writes. In this file, "lease" in lower case always means a primary's permission to accept writes.
//
// A Lock covers at most one term as the leader. client-go's leader election would let a leader that has lost the lock go
// on for seconds, and acquire the lock again unnoticed. But once another operator has led, everything that the former
// leader remembers is wrong, from the leases to renew to the time at which its predecessor stopped granting.
type Lock struct {
	// Duration is for how long after the last renewal no other operator takes the lock from a living holder. 0 means that
	// leader election is off, and that only one operator runs.
	Duration time.Duration

	// since is when this operator began to lead. The time is zero while this operator does not lead.
	since time.Time
	// renewed is when this operator sent its last successful write of the lock, or zero if it does not hold the lock.
	renewed time.Time
	// deposed is true once this operator has held the lock, and has then read another holder or none.
	deposed bool
	// self is this operator's identity in the lock.
	self string
	// holder is the identity in the lock at the last read or write. An empty holder means that the lock was released.
	holder string
	// others is the last record that did not name this operator as the holder. A successful takeover, which is a
	// compare-and-swap, proves that no renewal has followed that record.
	others LockRecord
	// othersAt is when this operator first read that record, or zero before any such read. The holder sent the renewal that
	// made the record before othersAt.
	othersAt time.Time
	// termSeenAt is when this operator first read a record of the last other leader's term.
	termSeenAt time.Time
	// exitedHolder is the identity of a holder whose process is known to have exited.
	exitedHolder string
	// reachedHolder is the identity of the holder that last accepted a connection from this operator, at reachedAt.
	reachedHolder string
	reachedAt     time.Time
	// dialFailed is true if a connection to reachedHolder has failed since reachedAt.
	dialFailed bool

	patience patience
}

// LockRecord is the content of the lock.
type LockRecord struct {
	Holder      string        // empty when the lock was released
	Transitions int           // how often the lock has changed hands
	Duration    time.Duration // for how long after this renewal a standby leaves the lock to a living holder
	// RenewMicros is the time of the renewal on the holder's wall clock, in microseconds. The value only tells one renewal from
	// the next, and does so for the operators of all releases. client-go's raw record cannot, because it has whole seconds.
	RenewMicros int64
}

// released reports whether the last holder has given the lock back, which client-go does with a duration of one second. A
// record from which somebody else has only removed the holder says nothing about that holder's grants.
func (r LockRecord) released() bool { return r.Holder == "" && r.Duration <= time.Second }

// Read records the content of the lock, which this operator has just read. self is this operator's identity. The result is
// true if the holder is another operator that has exited or is cut off. The host may then take the lock at once.
func (l *Lock) Read(self string, record LockRecord, now time.Time) (abandoned bool) {
	l.self, l.holder = self, record.Holder
	if record.Holder == self {
		return false
	}
	if !l.renewed.IsZero() {
		l.renewed, l.deposed = time.Time{}, true
	}
	anotherHolder := record.Holder != "" && record.Holder != l.others.Holder
	if l.othersAt.IsZero() || anotherHolder || record.Transitions != l.others.Transitions {
		l.termSeenAt = now
	}
	if l.othersAt.IsZero() || record != l.others {
		l.others, l.othersAt = record, now
	}
	return record.Holder != "" && l.holderGone(now)
}

// Missing records that the lock does not exist. Somebody may have deleted the lock just now, under a leader that goes on
// granting. So a missing lock counts like a fresh renewal by an unknown holder.
func (l *Lock) Missing(self string, now time.Time) {
	l.othersAt = time.Time{}
	l.Read(self, LockRecord{Duration: l.Duration}, now)
}

// Deposed reports whether this operator has held the lock and has lost it. A deposed operator must not write the lock
// again, and has to restart.
func (l Lock) Deposed() bool { return l.deposed }

// Wrote records that this operator, whose identity is self, has stored a record. The write acquires or renews the lock if
// the record's holder is self, and otherwise releases the lock. A renewal counts from when the write was sent. That is the
// safe side, because other operators count from when they read the write, which is later.
func (l *Lock) Wrote(self string, record LockRecord, sent time.Time) {
	l.holder, l.renewed, l.patience.stored = record.Holder, sent, record.Duration
	if record.Holder != self {
		l.renewed = time.Time{}
	}
}

// Lead records that this operator begins to lead.
func (l *Lock) Lead(now time.Time) { l.since = now }

// Resign records that this operator leads no more.
func (l *Lock) Resign() { l.since = time.Time{} }

// OthersUntil returns the latest time at which an earlier leader may have granted a lease. If this operator does not lead,
// another operator may be granting right now, and the result is now. LedAt covers later leaders.
func (l Lock) OthersUntil(now time.Time) time.Time {
	switch {
	case l.since.IsZero():
		return now
	case l.othersAt.IsZero(), l.others.released():
		return l.since // the previous holder may have granted until it released the lock
	}
	return l.othersAt.Add(GrantWithin)
}

// EarlierUntil is like OthersUntil, but leaves out this operator's direct predecessor: the result is the latest time at
// which a leader before that predecessor may have granted a lease. The result is zero if that time is not known.
func (l Lock) EarlierUntil() time.Time {
	if l.termSeenAt.IsZero() {
		return time.Time{}
	}
	// The earlier leaders could no longer renew the lock once the predecessor's term had begun.
	return l.termSeenAt.Add(GrantWithin)
}

// LedAt reports whether this operator is the leader, and no later leader can have held the lock at the time t. That is
// certain if t lies before, or shortly after, the last renewal. For a time in the past, the next successful renewal
// therefore makes the result true, however slow the API server is.
func (l Lock) LedAt(t time.Time) bool {
	if l.since.IsZero() {
		return false
	}
	onlyOperator := l.Duration == 0
	return onlyOperator || t.Sub(l.renewed) < min(GrantWithin, l.Duration)
}

// Identities returns this operator's identity, and the identity of the lock's last known holder.
func (l Lock) Identities() (self, holder string) { return l.self, l.holder }

// Reached records that the given holder has accepted a connection from this operator.
func (l *Lock) Reached(holder string, now time.Time) {
	l.reachedHolder, l.reachedAt, l.dialFailed = holder, now, false
}

// Unreachable records that a connection to the given holder has failed, and not because this operator was short of CPU. A
// holder that was never reached is ignored, because a network policy may block all connections between operators.
func (l *Lock) Unreachable(holder string) {
	if holder == l.reachedHolder {
		l.dialFailed = true
	}
}

// Ended records that the given holder's process has exited. The lock counts as abandoned while it names that holder.
func (l *Lock) Ended(holder string) { l.exitedHolder = holder }

// holderGone reports whether the holder's process has exited, or is cut off from both the API server and this operator.
func (l Lock) holderGone(now time.Time) bool {
	if l.holder == l.exitedHolder {
		return true
	}
	if address := AddressIn(l.holder); address != "" && address == AddressIn(l.self) {
		return true // this process has the holder's address, so the holder was this pod's previous process
	}
	unreachable := l.holder == l.reachedHolder && l.dialFailed && now.Sub(l.reachedAt) >= CutOffAfter
	stoppedRenewing := now.Sub(l.othersAt) >= CutOffAfter
	return unreachable && stoppedRenewing
}

// Identity returns the name of an operator process in the lock, as HOST_ADDRESS_ID. address is a host:port on which the
// process listens for its whole life, so that other operators can tell whether the process still runs. The address is
// empty if unknown. id tells apart the processes of one host.
func Identity(host, address, id string) string { return host + "_" + address + "_" + id }

// AddressIn returns the address in a result of Identity, or "" if the identity contains no address.
func AddressIn(identity string) string {
	parts := strings.Split(identity, "_")
	if len(parts) != 3 {
		return ""
	}
	return parts[1]
}
