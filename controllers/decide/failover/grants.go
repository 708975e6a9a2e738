package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Grants tracks the leases that this operator grants to one cluster's primaries. The zero value has granted no lease.
//
// A grant names the newest status that the operator has received from the primary. The primary counts the lease from the
// moment at which that status was made, not from the grant's arrival. So even a delayed grant expires by From plus the
// lease's duration, and an election knows how long to wait.
type Grants struct {
	// assignment names the primary whose lease was last assigned for renewal.
	assignment decide.LeaseAssignment
	// renewing is true while the lease in assignment is to be renewed.
	renewing bool
	// from is the time that the method From returns. A new epoch does not reset the value: if the new primary is never
	// promoted, the next election may still have to wait for the old primary's lease to expire.
	from time.Time
	// seq is the sequence number of the primary's status that the last renewal named.
	seq uint64
}

// From returns when the operator received the newest instance status that a grant has named, or zero if nothing was granted.
func (g Grants) From() time.Time { return g.from }

// Assigned returns the lease to renew. ok is false if no lease is being renewed.
func (g Grants) Assigned() (a decide.LeaseAssignment, ok bool) { return g.assignment, g.renewing }

// Assign sets the lease to renew from now on. A lease without a duration is not renewed.
func (g *Grants) Assign(a decide.LeaseAssignment) {
	if g.assignment.Epoch != a.Epoch || g.assignment.BootID != a.BootID {
		// Sequence numbers start again in each process. The epoch alone does not identify the process, because a
		// re-created cluster repeats the epochs.
		g.seq = 0
	}
	g.assignment, g.renewing = a, a.Duration > 0
}

// Revoke stops the renewals. A lease that was already granted runs until it expires, so From keeps its value.
func (g *Grants) Revoke() { g.renewing = false }

// GrantFirst records the first lease of a new primary, which the promote request carries. The caller must call GrantFirst
// before sending the request. heardAt is when the operator received the new primary's status that the request names. The
// result is false if another operator may be the leader, and the request must then grant no lease.
func (g *Grants) GrantFirst(epoch uint64, heardAt time.Time, lock Lock, now time.Time) bool {
	if !lock.LedAt(now) {
		return false
	}
	if g.assignment.Epoch != epoch {
		g.Revoke() // the assignment is still that of an earlier primary
	}
	g.advanceFrom(heardAt)
	return true
}

// Renew records a renewal of the assigned lease, and returns the request to send. view is the primary's view. ok is false
// if the lease was revoked, if another operator may be the leader, or if the assigned process has sent no status since the
// last renewal.
func (g *Grants) Renew(view decide.View, lock Lock, now time.Time) (request instance.LeaseRequest, ok bool) {
	st := view.Status
	mayGrant := g.renewing && lock.LedAt(now)
	hasNewStatus := st != nil && st.BootID == g.assignment.BootID && st.Seq > g.seq
	if !mayGrant || !hasNewStatus {
		return instance.LeaseRequest{}, false
	}
	g.seq = st.Seq
	g.advanceFrom(view.HeardAt)
	return instance.LeaseRequest{Epoch: g.assignment.Epoch, BootID: st.BootID, StatusSeq: st.Seq}, true
}

// advanceFrom records a grant that is based on a primary's status received at heardAt. From never moves backwards.
func (g *Grants) advanceFrom(heardAt time.Time) {
	if heardAt.After(g.from) {
		g.from = heardAt
	}
}
