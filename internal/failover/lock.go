package failover

import (
	"strings"
	"time"
)

const (
	// GrantWithin is how long after the last renewal of its lock a leader grants leases. It renews every quarter of a
	// second, so it never stops granting while the API server answers. A leader that is cut off, perhaps together
	// with the primary, stops granting before another one can take over, and OthersUntil knows by when its leases
	// are over.
	GrantWithin = time.Second
	// CutOffAfter is for how long a leader must have renewed nothing, and must not have been reached, to count as cut off.
	CutOffAfter = 1250 * time.Millisecond
)

// Lock is what an operator knows about the leader's lock, from its reads and writes of it.
//
// It stands for one term at most. The lock's own machinery would let a leader that has lost the lock go on for
// seconds, and take it again without a word. But all that a leader remembers, from the leases that it renews to when
// its predecessor stopped granting, is wrong once another has led.
type Lock struct {
	// Duration is how long after its last renewal no other operator takes the lock of a living holder. 0 means that
	// there is no lock, and only one operator.
	Duration time.Duration

	since   time.Time // when leading began; zero while not leading
	renewed time.Time // when the last successful write of the lock was sent
	deposed bool
	self    string // this operator's identity in the lock
	// holder held the lock when it was last read; expired: this operator took the lock over from a holder that had
	// not released it.
	holder  string
	expired bool
	// version is that of the lock as it was last read, and versionAt when it was first read so. Its last renewal was
	// sent before that.
	version   string
	versionAt time.Time
	// term is how often the lock had changed hands when it was last read in the hands of another operator, and
	// termSeenAt when that was first read; zero before.
	term       int
	termSeenAt time.Time
	// ended is a holder whose process was seen to end, reached one that was reached at reachedAt.
	ended, reached string
	reachedAt      time.Time
	// dialFailed: the socket has shown since reachedAt that the holder cannot be reached.
	dialFailed bool
	// early: this operator took the lock over before it had run out.
	early bool
}

// LockRecord is the content of the lock.
type LockRecord struct {
	Holder      string // empty when the lock was released
	Transitions int    // how often it has changed hands
	Version     string // differs after each renewal
}

// Read takes in the lock as the operator self has just read it. It reports whether the lock counts as released,
// because its holder is gone.
func (l *Lock) Read(self string, record LockRecord, now time.Time) (abandoned bool) {
	l.self, l.holder = self, record.Holder
	if !l.renewed.IsZero() && l.holder != self {
		l.renewed, l.deposed = time.Time{}, true
	}
	if l.versionAt.IsZero() || record.Version != l.version {
		l.version, l.versionAt = record.Version, now
	}
	if l.holder != self && (l.termSeenAt.IsZero() || record.Transitions != l.term) {
		l.term, l.termSeenAt = record.Transitions, now
	}
	return l.holder != "" && l.holder != self && l.holderGone(now)
}

// Deposed reports whether this operator has had the lock, and has found it in other hands. It must not write the
// lock again, and has to start anew.
func (l Lock) Deposed() bool { return l.deposed }

// Wrote takes in that the operator self has written holder into the lock. It counts from when the write was sent:
// others count from when they see it, which is later.
func (l *Lock) Wrote(self, holder string, sent, now time.Time) {
	l.renewed = sent
	switch before := l.holder; {
	case holder != self:
		l.renewed = time.Time{} // it was released
	case before != self:
		l.expired = before != ""
		l.early = l.expired && l.holderGone(now)
	}
	l.holder = holder
}

// Lead records that this operator begins to lead.
func (l *Lock) Lead(now time.Time) { l.since = now }

// Resign records that this operator leads no more.
func (l *Lock) Resign() { l.since = time.Time{} }

// OthersUntil is until when operators that led before this one may have granted leases: now, if this one does not
// lead. For those that may lead after it, see LedAt.
func (l Lock) OthersUntil(now time.Time) time.Time {
	switch {
	case l.since.IsZero():
		return now
	case l.early:
		// It was not renewed after it was read: otherwise taking it over had failed.
		return l.versionAt.Add(GrantWithin)
	case l.expired && l.Duration > GrantWithin:
		// This operator could not take the lock until its duration after the holder's last renewal, and the holder
		// stopped granting GrantWithin after that renewal.
		return l.since.Add(GrantWithin - l.Duration)
	}
	// The previous holder may have granted until it released the lock.
	return l.since
}

// EarlierUntil is until when operators that led before the last other one may have granted leases; zero when that
// is not known.
func (l Lock) EarlierUntil() time.Time {
	if l.termSeenAt.IsZero() {
		return time.Time{}
	}
	// They could not renew the lock any more when it was seen in the last one's hands.
	return l.termSeenAt.Add(GrantWithin)
}

// LedAt reports whether this operator leads, and no successor can have had the lock at the time t. For a time that
// has passed, the next renewal makes it true, however slow the API server is.
func (l Lock) LedAt(t time.Time) bool {
	return !l.since.IsZero() && (l.Duration == 0 || t.Sub(l.renewed) < min(GrantWithin, l.Duration))
}

// Identities are this operator's own, and that of whoever held the lock when it was last read.
func (l Lock) Identities() (self, holder string) { return l.self, l.holder }

// Reached records that a holder can be reached.
func (l *Lock) Reached(holder string, now time.Time) {
	l.reached, l.reachedAt, l.dialFailed = holder, now, false
}

// Unreachable records that a connection to a holder has failed, and not because this operator was late.
func (l *Lock) Unreachable(holder string) {
	if holder == l.reached {
		l.dialFailed = true
	}
}

// Ended makes the lock count as released while this holder is in it.
func (l *Lock) Ended(holder string) { l.ended = holder }

// holderGone reports whether the holder's process has ended, or is cut off from the API server and from this operator.
func (l Lock) holderGone(now time.Time) bool {
	if l.holder == l.ended {
		return true
	}
	if address := AddressIn(l.holder); address != "" && address == AddressIn(l.self) {
		return true // this process listens there now, as after a restart
	}
	unreachable := l.holder == l.reached && l.dialFailed && now.Sub(l.reachedAt) >= CutOffAfter
	return unreachable && now.Sub(l.versionAt) >= CutOffAfter
}

// Identity names a process in the lock, as HOST_ADDRESS_ID. The address, host:port, is one on which the process
// listens as long as it lives; empty when it is not known.
func Identity(host, address, id string) string { return host + "_" + address + "_" + id }

// AddressIn returns the address in an identity; empty when it has none.
func AddressIn(identity string) string {
	parts := strings.Split(identity, "_")
	if len(parts) != 3 {
		return ""
	}
	return parts[1]
}
