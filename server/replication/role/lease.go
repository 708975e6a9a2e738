package role

import (
	"math"
	"slices"
	"time"
)

const (
	// forever is the end of the lease of a primary that is a majority all by
	// itself.
	forever = time.Duration(math.MaxInt64)
	never   = time.Duration(math.MinInt64)
)

// lease is a primary's permission to take writes. It is kept either by a majority
// of the members, this instance included, or by the operator.
type lease struct {
	members  int
	duration time.Duration
	// confirmed has, by instance ID, the latest time at which each replica is known to have
	// followed: when this primary sent the bytes that the replica has acknowledged. The arrival
	// of the acknowledgement would be too late, because the replica may have been fenced while
	// it was on its way.
	confirmed map[string]time.Duration
	granted   time.Duration // the operator's grant; valid when hasGrant
	hasGrant  bool
	// end is when writes stop unless the lease is extended. It follows from all fields
	// above, and is stored because every write needs it.
	end time.Duration
}

func newLease(members int, duration time.Duration) lease {
	l := lease{confirmed: map[string]time.Duration{}}
	l.setTerms(members, duration)
	return l
}

func (l *lease) setTerms(members int, duration time.Duration) {
	l.members, l.duration = members, duration
	l.reckon()
}

func (l *lease) grant(from time.Duration) {
	if !l.hasGrant || from > l.granted {
		l.granted, l.hasGrant = from, true
		l.reckon()
	}
}

func (l *lease) acked(instanceID string, sentAt time.Duration) {
	if at, known := l.confirmed[instanceID]; !known || sentAt > at {
		l.confirmed[instanceID] = sentAt
		l.reckon()
	}
}

// replicasNeeded is how many replicas make a majority together with this instance.
func (l *lease) replicasNeeded() int { return l.members / 2 }

// hasHeardMajority reports whether enough replicas have acknowledged at some time, however long ago.
func (l *lease) hasHeardMajority() bool { return len(l.confirmed) >= l.replicasNeeded() }

// restsOnGrant reports whether the operator has extended the lease further than the replicas have.
func (l *lease) restsOnGrant() bool {
	at, known := l.majorityAt()
	return l.hasGrant && (!known || l.granted > at)
}

// majorityAt is the latest time at which a majority was still following. With 5 members a
// majority is 3, so besides this instance it takes 2 replicas: the time is the second
// newest of theirs. A single member is its own majority.
func (l *lease) majorityAt() (at time.Duration, known bool) {
	if !l.hasHeardMajority() {
		return 0, false
	}
	times := make([]time.Duration, 0, 8)
	for _, at := range l.confirmed {
		times = append(times, at)
	}
	slices.Sort(times)
	return times[len(times)-l.replicasNeeded()], true
}

// reckon recalculates the end of the lease. The clock may have any value when an instance
// starts, in tests even a negative one, so "nothing heard yet" is the lowest of all
// times.
func (l *lease) reckon() {
	l.end = never
	if l.members == 1 {
		l.end = forever
		return
	}
	if at, known := l.majorityAt(); known {
		l.end = at + l.duration
	}
	if l.hasGrant {
		l.end = max(l.end, l.granted+l.duration)
	}
}

// remaining is how long the primary may still take writes; 0 when it may not.
func (l *lease) remaining(now time.Duration) time.Duration {
	if l.end == forever {
		return forever
	}
	if l.end <= now {
		return 0
	}
	return l.end - now
}

// shortestSustained is the shortest lease that leaves time to ask the operator for help when replicas fall silent.
const shortestSustained = time.Second

// sustained reports whether all other members acknowledge in time. Heartbeats leave at every quarter of the lease, so
// after three eighths one has gone unanswered: with 1.2 s that is after 450 ms, when 750 ms are left.
func (l *lease) sustained(now time.Duration) bool {
	recent := 0
	for _, at := range l.confirmed {
		if now-at < l.duration*3/8 {
			recent++
		}
	}
	return l.members == 1 || l.duration >= shortestSustained && recent >= l.members-1
}

// statusTimes remembers when the newest statuses were made, in a ring indexed by their numbers.
type statusTimes struct {
	newest uint64
	at     [statusesKept]time.Duration
}

// statusesKept covers the longest lease, a minute, at up to 68 statuses a second. A primary
// makes one at every change, and at least every 100 ms.
const statusesKept = 4096

func (s *statusTimes) add(seq uint64, now time.Duration) {
	s.newest = seq
	s.at[seq%statusesKept] = now
}

func (s *statusTimes) madeAt(seq uint64) (time.Duration, bool) {
	if seq == 0 || seq > s.newest || s.newest-seq >= statusesKept {
		return 0, false
	}
	return s.at[seq%statusesKept], true
}
