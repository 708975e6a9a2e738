package failover

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// originReadInterval is how often the operator reads the Secrets with an origin's credentials. The operator cannot watch
// those Secrets.
const originReadInterval = 10 * time.Second

// Command carries out the parts of the last decision that do not change the primary: whom the replicas follow,
// the origin's settings, the voters and the lease's terms. Command also runs the consistency checks.
func (d Driver) Command() error {
	d.announceDeletions()
	// A finding on the volume makes an instance save its old data before a full resync. An instance that does not know of
	// its finding might discard that data, so the full resync waits until the finding is recorded.
	unrecorded := d.recordFindings()
	d.sendFollowOrders(slices.DeleteFunc(slices.Clone(d.Decision.Follow), func(order decide.FollowOrder) bool {
		return order.Full && slices.Contains(unrecorded, order.Name)
	}))
	return errors.Join(d.syncOrigin(), d.updateQuorum(), d.runConsistencyChecks())
}

// announceDeletions tells the servers of deleted pods that they have their grace periods. A failure is only reported: the next
// reconcile retries, and a server that is never told merely exits sooner.
func (d Driver) announceDeletions() {
	for _, m := range d.Obs.Members {
		if !decide.HurriesNeedlessly(m) {
			continue
		}
		if _, err := d.send(m.Name, instance.DeletionRequest{BootID: m.View.Status.BootID}, RequestTimeout); err != nil {
			d.Host.Failed("tell "+m.Name+" that its pod is deleted", err)
		}
	}
}

// sendFollowOrders tells instances, in parallel, to replicate from the primary. An accepted order is recorded in the
// instance's view, so that the next decision does not repeat the order. A failure is only reported, because the next
// reconcile retries.
func (d Driver) sendFollowOrders(orders []decide.FollowOrder) {
	if !d.Memory.noPendingElection {
		return // an election counts on it that a server which has restarted gets no order of the old epoch
	}
	failures := make([]error, len(orders))
	d.Host.Concurrently(len(orders), func(i int) {
		order := orders[i]
		_ = d.Host.Prepare(order.Name) // replication works with outdated users and settings, and the host retries
		st, err := d.Order(order.Name, order.Request, RequestTimeout)
		if err != nil {
			failures[i] = err
			return
		}
		d.updateViewIfSameBoot(order.Name, st.BootID, func(v *decide.View) { v.Followed = &order.Request })
	})
	for i, order := range orders {
		switch {
		case failures[i] != nil:
			d.Host.Failed("tell "+order.Name+" to follow the primary", failures[i])
		case order.Full:
			d.Host.FullResync(order)
		}
	}
}

// vouchTimeout is short, because the next step of an election may be waiting.
const vouchTimeout = 250 * time.Millisecond

// Vouch lets the instances of Decision.Current answer reads for a while longer, if they are about to refuse. An ordinary
// failover is over before any of them is. A failure is only reported, because the next reconcile retries.
func (d Driver) Vouch() {
	due := slices.DeleteFunc(slices.Clone(d.Obs.Members), func(m decide.Member) bool {
		if !slices.Contains(d.Decision.Current, m.Name) {
			return true
		}
		st := m.View.Status
		return st.ReactorStallMillis > 0 || (st.Reads != instance.ReadsDoubtful && st.Reads != instance.ReadsStale)
	})
	failures := make([]error, len(due))
	d.Host.Concurrently(len(due), func(i int) {
		st := due[i].View.Status
		_, failures[i] = d.send(due[i].Name, instance.VouchRequest{BootID: st.BootID, StatusSeq: st.Seq}, vouchTimeout)
	})
	for i, err := range failures {
		if err != nil {
			d.Host.Failed("let "+due[i].Name+" go on answering reads", err)
		}
	}
}

// updateViewIfSameBoot applies change to the named instance's view, unless the server has restarted. boot is the boot ID
// of the process that has answered a request.
func (d Driver) updateViewIfSameBoot(name, boot string, change func(*decide.View)) {
	d.Host.Note(name, func(c *Contact) { c.updateIfSameBoot(boot, change) })
}

// syncOrigin sends the primary the origin's settings if they have changed, as after a new password. The function does
// nothing unless the primary replicates from an origin.
func (d Driver) syncOrigin() error {
	primary := d.primary()
	st := primary.View.Status
	followsOrigin := st != nil && st.Origin != nil && !st.Origin.Left
	if !followsOrigin || d.Host.Now().Sub(d.Memory.originReadAt) < originReadInterval {
		return nil
	}
	origin, err := d.Host.Origin()
	if err != nil || origin == nil {
		return err
	}
	d.Memory.originReadAt = d.Host.Now()
	if origin.Revision == st.Origin.Revision {
		return nil
	}
	// Repeating the promotion within the epoch changes nothing but the settings of the link to the origin.
	request := d.promoteRequest(d.epoch())
	request.Origin = origin
	if _, err := d.Order(primary.Name, request, RequestTimeout); err != nil {
		return fmt.Errorf("tell %s how to follow %s: %w", primary.Name, origin.Address(), err)
	}
	return nil
}

// updateQuorum sends the primary new terms, and stores the matching values in the cluster's status. The terms are the
// number of voters, the lease's duration, and how many replicas must hold a write. decide/membership.go and
// decide/quorum.go say when each change is due.
//
// Elections rely on the stored values, so the order matters. The stored lease must never be shorter than the primary's
// real lease: a longer duration is stored before the primary gets the terms, and a shorter duration afterwards. A new list
// of voters is stored only after the primary has accepted the terms.
func (d Driver) updateQuorum() error {
	want := d.Decision
	// What elections may assume about acknowledged writes is stored first and alone. A later decision sends the terms.
	if p := want.Promise; p != nil {
		next := d.Cluster.DeepCopy()
		next.Status.SyncReplicas, next.Status.LossBound, next.Status.SyncTarget = p.SyncReplicas, p.LossBound, p.SyncTarget
		return d.store(next)
	}
	storedLeaseMillis := d.Cluster.Status.LeaseMillis
	leaseGrows := want.LeaseLimit != nil && want.LeaseLimit.Milliseconds() > storedLeaseMillis
	if leaseGrows {
		next := d.Cluster.DeepCopy()
		next.Status.LeaseMillis = want.LeaseLimit.Milliseconds()
		if err := d.store(next); err != nil {
			return err
		}
	}
	if want.Terms != nil && !d.sendTerms(*want.Terms) {
		return nil
	}
	leaseShrinks := want.LeaseLimit != nil && want.LeaseLimit.Milliseconds() < storedLeaseMillis
	if !leaseShrinks && want.Voters == nil {
		return nil
	}
	next := d.Cluster.DeepCopy()
	if leaseShrinks {
		next.Status.LeaseMillis = want.LeaseLimit.Milliseconds()
	}
	if want.Voters != nil {
		next.Status.Voters = want.Voters
	}
	return d.store(next)
}

// sendTerms sends the primary new terms for its lease and for acknowledging writes, and reports whether the primary has
// accepted the terms. After that, no delayed earlier request can change the terms.
func (d Driver) sendTerms(terms decide.Terms) bool {
	// Only an operator that is sure to be the leader may send terms. An operator that was deposed while suspended has
	// outdated decisions, and the primary would accept them, because the request names a recent status of the primary.
	if !d.Host.Lock().LedAt(d.Host.Now()) {
		return false
	}
	primary := d.primary()
	seen := primary.View.Status
	// A request without an answer may still take effect. So record the lease's duration in View.LeaseTold before sending,
	// and clear the record only when the primary has accepted the terms. Until then, earlier terms are no longer the last word.
	d.Host.Note(primary.Name, func(c *Contact) {
		c.View.LeaseTold, c.View.SyncTold = max(c.View.LeaseTold, terms.Duration), decide.ToldSync{}
	})
	request := instance.TermsRequest{
		Epoch: d.epoch(), BootID: seen.BootID, StatusSeq: seen.Seq,
		Members: terms.Members, LeaseMillis: terms.Duration.Milliseconds(), Sync: terms.Sync,
	}
	st, err := d.Order(primary.Name, request, RequestTimeout)
	if err != nil {
		d.Host.Failed("change the lease's terms", err)
		return false
	}
	d.updateViewIfSameBoot(primary.Name, st.BootID, func(v *decide.View) {
		v.LeaseTold, v.SyncTold = 0, decide.ToldSync{Epoch: st.RoleEpoch, Terms: terms.Sync, Target: d.Cluster.Status.SyncTarget}
	})
	return true
}
