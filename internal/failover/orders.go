package failover

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// originEvery is how often the operator reads the Secrets of an origin, because it cannot watch them.
const originEvery = 10 * time.Second

// Command sends the instances the orders of the last decision, apart from its step.
func (d Driver) Command() error {
	// An instance that does not know of a finding about its data would not set it aside for a full resync.
	untold := d.recordFindings()
	d.tellFollowers(slices.DeleteFunc(slices.Clone(d.Decision.Follow), func(order decide.FollowOrder) bool {
		return order.Full && slices.Contains(untold, order.Name)
	}))
	d.resizeBacklogs(d.Decision.Resize)
	return errors.Join(d.syncOrigin(), d.changeVoters(), d.check())
}

func (d Driver) tellFollowers(orders []decide.FollowOrder) {
	failures := make([]error, len(orders))
	d.Host.Concurrently(len(orders), func(i int) {
		order := orders[i]
		_ = d.Host.Prepare(order.Name) // a replica can do without, and the host tries again
		st, err := d.Order(order.Name, order.Request, RequestTimeout)
		if err != nil {
			failures[i] = err
			return
		}
		d.noteOfBoot(order.Name, st.BootID, func(v *decide.View) { v.Followed = &order.Request })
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

// noteOfBoot changes a view, unless another process has taken the place of the one that has answered.
func (d Driver) noteOfBoot(name, boot string, change func(*decide.View)) {
	d.Host.Note(name, func(c *Contact) { c.ofBoot(boot, change) })
}

func (d Driver) resizeBacklogs(names []string) {
	if len(names) == 0 {
		return
	}
	request := instance.WindowRequest{Epoch: d.epoch(), CapacityBytes: desired.BacklogInMemory(d.Cluster)}
	d.Host.Concurrently(len(names), func(i int) {
		if _, err := d.Order(names[i], request, RequestTimeout); err != nil {
			d.Host.Failed("resize the backlog of "+names[i], err)
		}
	})
}

// syncOrigin tells the primary that follows an origin when the settings of its link have changed, such as a password.
func (d Driver) syncOrigin() error {
	primary := d.primary()
	st := primary.View.Status
	if st == nil || st.Origin == nil || st.Origin.Left || d.Host.Now().Sub(d.Memory.originRead) < originEvery {
		return nil
	}
	origin, err := d.Host.Origin()
	if err != nil || origin == nil {
		return err
	}
	d.Memory.originRead = d.Host.Now()
	if origin.Revision == st.Origin.Revision {
		return nil
	}
	request := d.promotion(d.epoch())
	request.Origin = origin
	if _, err := d.Order(primary.Name, request, RequestTimeout); err != nil {
		return fmt.Errorf("tell %s how to follow %s: %w", primary.Name, origin.Address(), err)
	}
	return nil
}

// changeVoters sends the primary new terms and stores a new list of voters, in this order. decide/membership.go says
// when each is due, and decide/quorum.go when to store how many replicas hold a write. A longer lease is stored
// before the primary learns of it, a shorter one after.
func (d Driver) changeVoters() error {
	want := d.Decision
	if want.SyncReplicas != nil {
		next := d.Cluster.DeepCopy()
		next.Status.SyncReplicas, next.Status.LossBound = *want.SyncReplicas, want.LossBound
		return d.store(next)
	}
	stored := d.Cluster.Status.LeaseMillis
	if want.LeaseLimit != nil && want.LeaseLimit.Milliseconds() > stored {
		next := d.Cluster.DeepCopy()
		next.Status.LeaseMillis = want.LeaseLimit.Milliseconds()
		if err := d.store(next); err != nil {
			return err
		}
	}
	if want.Terms != nil && !d.tellTerms(*want.Terms) {
		return nil
	}
	shorter := want.LeaseLimit != nil && want.LeaseLimit.Milliseconds() < stored
	if !shorter && want.Voters == nil {
		return nil
	}
	next := d.Cluster.DeepCopy()
	if shorter {
		next.Status.LeaseMillis = want.LeaseLimit.Milliseconds()
	}
	if want.Voters != nil {
		next.Status.Voters = want.Voters
	}
	return d.store(next)
}

// tellTerms reports whether the primary has accepted the terms. If it has, no earlier request can change them.
func (d Driver) tellTerms(terms decide.Terms) bool {
	// An operator that was suspended while another took over may have fresh statuses of the primary, but old decisions.
	if !d.Host.Lock().LedAt(d.Host.Now()) {
		return false
	}
	primary := d.primary()
	seen := primary.View.Status
	d.Host.Note(primary.Name, func(c *Contact) { c.View.LeaseTold = max(c.View.LeaseTold, terms.Duration) })
	request := instance.TermsRequest{
		Epoch: d.epoch(), BootID: seen.BootID, StatusSeq: seen.Seq,
		Members: terms.Members, LeaseMillis: terms.Duration.Milliseconds(), Sync: terms.Sync,
	}
	st, err := d.Order(primary.Name, request, RequestTimeout)
	if err != nil {
		d.Host.Failed("change the lease's terms", err)
		return false
	}
	d.noteOfBoot(primary.Name, st.BootID, func(v *decide.View) {
		v.LeaseTold, v.SyncTold = 0, decide.ToldSync{Epoch: st.RoleEpoch, Terms: terms.Sync}
	})
	return true
}
