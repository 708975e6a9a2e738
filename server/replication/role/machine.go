package role

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Outcome is the outcome of a request.
type Outcome string

const (
	Applied       Outcome = "Applied"       // done; the caller has something to change
	Unchanged     Outcome = "Unchanged"     // was so already; nothing to do
	Stale         Outcome = "Stale"         // the epoch is lower than one that was obeyed
	Conflict      Outcome = "Conflict"      // contradicts what this epoch has already decided
	Outdated      Outcome = "Outdated"      // decided on a status that is older than the state that it would change
	NotPrimary    Outcome = "NotPrimary"    // only the primary of the epoch can do it
	StorageFailed Outcome = "StorageFailed" // the epoch could not be stored; the role is as before
)

// Result is an outcome and, for those that are refusals, the reason in a
// sentence.
type Result struct {
	Outcome Outcome
	Reason  string
}

// Accepted reports whether the requested state is now in force.
func (r Result) Accepted() bool { return r.Outcome == Applied || r.Outcome == Unchanged }

// Machine is the role of one instance. See the package comment for who may call
// it. Create it with New.
type Machine struct {
	ledger *Ledger
	bootID string // fixed; names this process, whose statuses orders must refer to

	role      instance.Role
	roleEpoch uint64 // the epoch in which role was assigned; 0 while unassigned
	// yielded: this primary has handed its data over. It takes no writes for
	// the rest of its epoch, although no higher epoch is known here yet.
	yielded bool
	paused  bool // a handover holds writes back
	// outside: this primary takes its data from a server outside the cluster, and no writes.
	outside bool
	lease   lease

	statusSeq uint64
	statuses  statusTimes
	// assignedAt is the number of the newest status when the role, or the terms of the lease,
	// were last assigned. Only later statuses show them.
	assignedAt uint64
}

// New makes the machine of an instance that has just started: unassigned.
func New(ledger *Ledger, bootID string) *Machine {
	return &Machine{ledger: ledger, bootID: bootID, role: instance.RoleUnassigned}
}

// Role is the role that was assigned last, whether or not a newer epoch has fenced it.
func (m *Machine) Role() instance.Role { return m.role }

// RoleEpoch is the epoch in which the role was assigned; 0 while unassigned.
func (m *Machine) RoleEpoch() uint64 { return m.roleEpoch }

// Epoch is the highest epoch that this instance has stored.
func (m *Machine) Epoch() uint64 { return m.ledger.Stored() }

// Fenced reports whether the role no longer counts, because a newer epoch is known or the
// primary has handed over. An unassigned instance is never fenced, because it has no role to
// lose.
func (m *Machine) Fenced() bool {
	return m.role != instance.RoleUnassigned && (m.yielded || m.ledger.Seen() > m.roleEpoch)
}

// Verdict reports whether a write may execute now, and names the first reason why not.
// MayReply decides about the reply.
func (m *Machine) Verdict(now time.Duration) instance.WriteVerdict {
	switch {
	case m.role == instance.RoleUnassigned:
		return instance.WritesUnassigned
	case m.Fenced():
		return instance.WritesFenced
	case m.role == instance.RoleReplica:
		return instance.WritesReplica
	case m.outside:
		return instance.WritesOrigin
	case m.paused:
		return instance.WritesPaused
	case m.lease.remaining(now) == 0:
		return instance.WritesLeaseExpired
	}
	return instance.WritesAllowed
}

// CanWrite is Verdict without the reason.
func (m *Machine) CanWrite(now time.Duration) bool {
	return m.Verdict(now) == instance.WritesAllowed
}

// MayReply reports whether the reply to a write that was executed under this role
// may still leave. A pause does not matter: it holds back new writes only.
func (m *Machine) MayReply(now time.Duration) bool {
	return m.ActingPrimary() && m.lease.remaining(now) > 0
}

// ActingPrimary reports whether this instance is the primary of the newest epoch that it
// knows, and has not handed over. Only then may it feed replicas, and may they acknowledge
// to it. That needs no lease, because the lease comes from these replicas.
func (m *Machine) ActingPrimary() bool { return m.role == instance.RolePrimary && !m.Fenced() }

// Acknowledges reports whether this instance may acknowledge the stream of a
// primary to which it has introduced itself with linkEpoch. An acknowledgement
// extends that primary's lease, so it must not leave after a newer epoch was
// heard of.
func (m *Machine) Acknowledges(linkEpoch uint64) bool {
	return m.role == instance.RoleReplica && m.roleEpoch == linkEpoch && !m.Fenced()
}

// ObserveEpoch records an epoch that another instance has named, such as a replica in its
// handshake. Applied means that it was new.
func (m *Machine) ObserveEpoch(epoch uint64) Result {
	if epoch <= m.ledger.Stored() {
		return Result{Outcome: Unchanged}
	}
	if err := m.ledger.Raise(epoch); err != nil {
		return Result{StorageFailed, err.Error()}
	}
	return Result{Outcome: Applied}
}

// Fence stops writes and acknowledgements for every epoch below this one. The role stays,
// without its powers, until another one is assigned. A role that was assigned in this
// very epoch keeps its powers, because it is the epoch's decision.
func (m *Machine) Fence(epoch uint64) Result {
	return m.obey(epoch)
}

// Promote makes this instance the primary of the epoch. On Applied the caller draws a new
// replication ID. The promotion itself grants no time to write, because a promotion that
// was under way for long must not start a lease that no other instance waits out. Time
// comes from acknowledgements, from RenewLease, and for a cluster of one from being
// alone.
func (m *Machine) Promote(epoch uint64, members int, duration, now time.Duration) Result {
	if r := m.obey(epoch); !r.Accepted() {
		return r
	}
	if m.roleEpoch == epoch {
		switch {
		case m.role == instance.RoleReplica:
			return Result{Conflict, fmt.Sprintf("this instance follows another one in epoch %d; a promotion needs a higher epoch", epoch)}
		case m.yielded:
			return Result{Conflict, fmt.Sprintf("this instance has handed over its primary role of epoch %d; a promotion needs a higher epoch", epoch)}
		}
		return Result{Outcome: Unchanged}
	}
	m.assign(instance.RolePrimary, epoch)
	m.lease = newLease(members, duration)
	return Result{Outcome: Applied}
}

// Follow makes this instance a replica. Within one epoch the operator may repeat it, with
// another address or source, if it has seen a status that was made after the last Follow.
func (m *Machine) Follow(epoch uint64, decidedOn Basis, now time.Duration) Result {
	if r := m.obey(epoch); !r.Accepted() {
		return r
	}
	if m.roleEpoch == epoch && m.role == instance.RolePrimary {
		return Result{Conflict, fmt.Sprintf("this instance is the primary of epoch %d; following another one needs a higher epoch", epoch)}
	}
	if r := m.timely(epoch, decidedOn, now); !r.Accepted() {
		return r
	}
	outcome := Applied
	if m.roleEpoch == epoch {
		outcome = Unchanged
	}
	m.assign(instance.RoleReplica, epoch)
	return Result{Outcome: outcome}
}

func (m *Machine) assign(role instance.Role, epoch uint64) {
	m.role, m.roleEpoch, m.assignedAt = role, epoch, m.statusSeq
	m.yielded, m.paused, m.outside = false, false, false
}

// FollowOrigin has this primary take no writes for the rest of its epoch, because a server
// outside the cluster does. Call it right after the promotion.
func (m *Machine) FollowOrigin() { m.outside = m.role == instance.RolePrimary }

// FollowsOrigin reports whether writes belong to a server outside the cluster.
func (m *Machine) FollowsOrigin() bool { return m.outside && m.ActingPrimary() }

// Basis names the status of an instance on which an order was decided.
type Basis struct {
	BootID string
	Seq    uint64
}

// timely refuses an order that arrives late. It was decided about another process, or too
// long ago, or on a status from before the present assignment in this epoch.
func (m *Machine) timely(epoch uint64, b Basis, now time.Duration) Result {
	madeAt, known := m.statuses.madeAt(b.Seq)
	switch {
	case b.BootID != m.bootID:
		return Result{Outdated, "this was decided about another process of this instance, which has ended"}
	case epoch == m.roleEpoch && b.Seq <= m.assignedAt:
		return Result{Outdated, fmt.Sprintf("this was decided on status %d, and something else was assigned after status %d", b.Seq, m.assignedAt)}
	case !known || now-madeAt > instance.OrderLife:
		return Result{Outdated, fmt.Sprintf("this was decided on status %d, which is older than %v", b.Seq, instance.OrderLife)}
	}
	return Result{Outcome: Unchanged}
}

// obey refuses epochs that are over and makes new ones durable.
func (m *Machine) obey(epoch uint64) Result {
	if seen := m.ledger.Seen(); epoch < seen {
		return Result{Stale, fmt.Sprintf("epoch %d is over: this instance obeys epoch %d", epoch, seen)}
	}
	return m.ObserveEpoch(epoch)
}

// primaryOf reports whether this instance is the acting primary of exactly this
// epoch.
func (m *Machine) primaryOf(epoch uint64) Result {
	if r := m.obey(epoch); !r.Accepted() {
		return r
	}
	switch {
	case m.role != instance.RolePrimary:
		return Result{NotPrimary, fmt.Sprintf("this instance is not a primary but %s", m.role)}
	case m.roleEpoch != epoch:
		return Result{NotPrimary, fmt.Sprintf("this instance was the primary of epoch %d, not of %d", m.roleEpoch, epoch)}
	case m.yielded:
		return Result{NotPrimary, fmt.Sprintf("this instance has handed over its primary role of epoch %d", epoch)}
	}
	return Result{Outcome: Unchanged}
}

// StatusMade numbers a status that is made now. A later RenewLease refers to that number.
func (m *Machine) StatusMade(now time.Duration) uint64 {
	m.statusSeq++
	m.statuses.add(m.statusSeq, now)
	return m.statusSeq
}

// MadeAt returns when this process made a status; known is false for that of another process, or one that is forgotten.
func (m *Machine) MadeAt(status Basis) (at time.Duration, known bool) {
	at, known = m.statuses.madeAt(status.Seq)
	return at, known && status.BootID == m.bootID
}

// RenewLease is how the operator says "I have seen your status seq, and until then I had
// not replaced you". The lease counts from when that status was made. An unknown or
// forgotten number grants nothing and is no error, because the next renewal will name a
// newer one.
//
// Renewals go on to the primary's address while its pod is replaced. A new volume there must not learn the epoch from them: data
// from outside the cluster would then look like that of an outdated member, and be overwritten.
func (m *Machine) RenewLease(epoch uint64, decidedOn Basis) Result {
	if m.ledger.Seen() == 0 {
		return Result{NotPrimary, "this instance has had no role in any epoch"}
	}
	if r := m.primaryOf(epoch); !r.Accepted() {
		return r
	}
	madeAt, known := m.MadeAt(decidedOn)
	if !known {
		return Result{Outcome: Unchanged}
	}
	m.lease.grant(madeAt)
	return Result{Outcome: Applied}
}

// SetTerms changes the terms of the lease: the number of members, this instance included, and
// the duration. Once it is accepted, even if it changes nothing, requests that were decided
// earlier can no longer change the terms.
func (m *Machine) SetTerms(epoch uint64, decidedOn Basis, members int, duration, now time.Duration) Result {
	if r := m.primaryOf(epoch); !r.Accepted() {
		return r
	}
	if r := m.timely(epoch, decidedOn, now); !r.Accepted() {
		return r
	}
	m.lease.setTerms(members, duration)
	m.assignedAt = m.statusSeq
	return Result{Outcome: Applied}
}

// AckedBy records that a replica has acknowledged bytes that were sent at sentAt.
// linkEpoch is the epoch with which the replica introduced itself on that link: a replica
// of an earlier epoch has promised nothing to this primary.
func (m *Machine) AckedBy(instanceID string, linkEpoch uint64, sentAt time.Duration) {
	if m.role != instance.RolePrimary || linkEpoch != m.roleEpoch || m.Fenced() {
		return
	}
	if instanceID == "" || instanceID == m.ledger.InstanceID() {
		return
	}
	m.lease.acked(instanceID, sentAt)
}

// HasBeenFollowed reports whether a majority, this primary included, has acknowledged at some time in its epoch.
func (m *Machine) HasBeenFollowed() bool { return m.lease.hasHeardMajority() }

// LeaseRestsOnGrant reports whether the operator, and not a majority, was the last to extend the lease.
func (m *Machine) LeaseRestsOnGrant() bool { return m.lease.restsOnGrant() }

// Lease returns the terms of the lease and the remaining time. ok is false unless the
// role is primary.
func (m *Machine) Lease(now time.Duration) (status instance.Lease, ok bool) {
	if m.role != instance.RolePrimary {
		return instance.Lease{}, false
	}
	// The lease of a cluster of one never ends; it is shown as a full one.
	return instance.Lease{
		DurationMillis:  m.lease.duration.Milliseconds(),
		RemainingMillis: min(m.lease.remaining(now), m.lease.duration).Milliseconds(),
		Members:         m.lease.members,
		Sustained:       m.Verdict(now) == instance.WritesAllowed && m.lease.sustained(now),
	}, true
}

// LeaseEnd is when writes stop unless the lease is extended before; ok is false when it
// never ends or has ended. The caller can set a timer for it.
func (m *Machine) LeaseEnd(now time.Duration) (end time.Duration, ok bool) {
	if m.role != instance.RolePrimary || m.Fenced() || m.lease.remaining(now) == 0 || m.lease.end == forever {
		return 0, false
	}
	return m.lease.end, true
}

// Pause holds writes back for a handover. Only the acting primary of the epoch
// can do it.
func (m *Machine) Pause(epoch uint64, decidedOn Basis, now time.Duration) Result {
	if r := m.primaryOf(epoch); !r.Accepted() {
		return r
	}
	if r := m.timely(epoch, decidedOn, now); !r.Accepted() {
		return r
	}
	if m.paused {
		return Result{Conflict, "another handover is under way"}
	}
	m.paused = true
	return Result{Outcome: Applied}
}

// Resume allows writes again after a handover that has failed.
func (m *Machine) Resume() { m.paused = false }

// Yield ends this primary's term: it is fenced for the rest of its epoch.
func (m *Machine) Yield() {
	m.paused = false
	m.yielded = m.role == instance.RolePrimary
}
