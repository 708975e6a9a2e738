package commit

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/role"
)

// orders is what the operator has last asked for.
type orders struct {
	followed    *instance.FollowRequest // nil: the server is no Replica
	relay       RoleChange              // by which it became a Relay
	cuttingOver bool
	yieldedAt   time.Duration // when it gave up its role; 0: it has not, or has another one

	user, password string             // with which it logs in at other instances
	hello          *replication.Hello // of the present link
}

var errLoading = &instance.Error{Code: instance.CodeNotReady, Message: "the data set is being loaded"}

var refusalCodes = map[role.Outcome]instance.Code{
	role.Stale:         instance.CodeStaleEpoch,
	role.Conflict:      instance.CodeConflict,
	role.Outdated:      instance.CodeOutdated,
	role.NotPrimary:    instance.CodeNotPrimary,
	role.StorageFailed: instance.CodeStorage,
}

// refusal converts an outcome of the role machine to an error of the instance API; nil if it was accepted.
func refusal(r role.Result) *instance.Error {
	if r.Accepted() {
		return nil
	}
	return &instance.Error{Code: refusalCodes[r.Outcome], Message: r.Reason}
}

func millis(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

// SetLogin says how to log in at other instances, from the next attempt to connect on.
func (c *Core) SetLogin(user, password string) {
	o := &c.orders
	if o.user, o.password = user, password; o.hello != nil {
		o.hello.User, o.hello.Password = user, password
	}
}

// Promote makes this instance the primary of an epoch. login is for r.Origin, if there is one.
func (c *Core) Promote(r instance.PromoteRequest, login *link.Login) *instance.Error {
	c.electionIsOver(r.Epoch)
	if err := c.unfitToLead(r); err != nil {
		return err
	}
	t := transition{RoleChange: RoleChange{To: Primary, Was: c.machine.Role()}, lease: millis(r.LeaseMillis), sync: syncTerms(r.Epoch, r.Sync)}
	if o := r.Origin; o != nil {
		t.To, t.Origin, t.Target = Relay, o, link.Target{Host: o.Host, Port: o.Port, Login: login}
		t.Held = o.Standby != nil && o.Standby.KeepData
	}
	switch result := c.machine.Promote(r.Epoch, r.Members, t.lease, c.host.Now()); {
	case result.Outcome == role.Unchanged && t.To == Relay:
		return c.changeOrigin(t.RoleChange)
	case result.Outcome != role.Applied:
		return refusal(result)
	case t.To == Relay:
		c.machine.FollowOrigin()
		c.orders.relay, c.orders.cuttingOver = t.RoleChange, false
		c.logger.Noticef("Primary of epoch %d, in a cluster of %d that follows another", r.Epoch, r.Members)
		c.become(t)
	default:
		c.become(t)
		c.node.TellAncestors(c.node.History().ID, r.Ancestors)
		c.logger.Noticef("Primary of epoch %d, at offset %d, in a cluster of %d", r.Epoch, c.node.Offset(), r.Members)
	}
	c.fencing.obeyed = max(c.fencing.obeyed, r.Epoch)
	c.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq})
	return nil
}

// unfitToLead returns why this process must not take the role.
func (c *Core) unfitToLead(r instance.PromoteRequest) *instance.Error {
	switch d := c.node.Divergence(); {
	case r.BootID != "" && r.BootID != c.bootID:
		// The process that was chosen has ended, perhaps while the request was on its way. This one may have less data.
		return &instance.Error{Code: instance.CodeConflict, Message: "another process of this instance was chosen, and it has ended; this one is " + c.bootID}
	case r.Origin == nil && c.machine.RoleEpoch() == r.Epoch:
		return nil // a repetition, which the role machine judges
	case c.host.Loading():
		return errLoading
	case r.Origin != nil:
		return nil // the origin has all of the data
	case d != nil:
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is not its primary's: " + d.String()}
	case !c.node.Whole():
		return &instance.Error{Code: instance.CodeNotReady, Message: "a full resynchronization is under way, so the data set is not complete"}
	}
	return nil
}

// changeOrigin changes how a Relay follows its origin.
func (c *Core) changeOrigin(to RoleChange) *instance.Error {
	if !c.machine.FollowsOrigin() {
		return &instance.Error{Code: instance.CodeConflict, Message: fmt.Sprintf("this primary takes writes in epoch %d; following another server needs a higher epoch", c.machine.RoleEpoch())}
	}
	if o := &c.orders; o.relay.Origin.Revision != to.Origin.Revision && !o.cuttingOver && c.handover == nil {
		o.relay = to
		c.become(transition{RoleChange: to, lease: c.node.Lease()})
	}
	return nil
}

// Held reports whether this instance is a Relay that does not follow its origin yet.
func (c *Core) Held() bool {
	return c.state == Relay && c.orders.relay.Held && c.machine.FollowsOrigin()
}

// ReleaseRelay lets a held Relay follow.
func (c *Core) ReleaseRelay() {
	if o := &c.orders; c.Held() && !o.cuttingOver {
		o.relay.Held = false
		c.become(transition{RoleChange: o.relay, lease: c.node.Lease()})
	}
}

// Follow makes this instance a replica.
func (c *Core) Follow(r instance.FollowRequest) *instance.Error {
	c.electionIsOver(r.Epoch)
	if c.state == Unassigned && c.host.Loading() {
		return errLoading
	}
	t := transition{RoleChange: RoleChange{To: Replica, Was: c.machine.Role(), Planned: c.HandedOver()}, lease: millis(r.LeaseMillis)}
	if err := refusal(c.machine.Follow(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, c.host.Elapsed())); err != nil {
		return err
	}
	c.fencing.obeyed = max(c.fencing.obeyed, r.Epoch)
	o := &c.orders
	c.node.TellAncestors(r.ReplicationID, r.Ancestors)
	full := r.ResyncFull //nolint:staticcheck // released, so it goes on working
	if !full && repeats(r, o.followed) {
		c.node.SetLease(t.lease)
		return nil
	}
	o.hello = &replication.Hello{Epoch: r.Epoch, InstanceID: c.ledger.InstanceID(), User: o.user, Password: o.password}
	t.Target = link.Target{Host: r.Primary.Host, Port: r.Primary.Port, Hello: o.hello, Encrypted: r.Primary.TLS, Full: full}
	if from := r.Source; from != nil {
		t.Target.Source = &link.Target{Host: from.Host, Port: from.Port, Hello: o.hello, Encrypted: from.TLS}
	}
	c.logger.Noticef("Replica of %s in epoch %d", r.Primary.Address(), r.Epoch)
	c.become(t)
	o.followed = &r
	return nil
}

// Followed returns the primary of a Replica in a cluster.
func (c *Core) Followed() (primary instance.Endpoint, ok bool) {
	if c.orders.followed == nil {
		return primary, false
	}
	return c.orders.followed.Primary, true
}

// repeats reports whether an order leaves the link of the one before as it is. An operator that takes over does not know
// which source its predecessor has named, and a full resync that is under way must not begin anew for that.
func repeats(r instance.FollowRequest, before *instance.FollowRequest) bool {
	return before != nil && r.Epoch == before.Epoch && r.Primary == before.Primary && r.RepairAfter == before.RepairAfter &&
		(r.Source == nil || before.Source != nil && *r.Source == *before.Source)
}

// RenewLease takes the operator's grant.
func (c *Core) RenewLease(r instance.LeaseRequest) *instance.Error {
	now := c.host.Now()
	if in, primary := c.machine.Lease(now); r.SetsTerms() && primary && (r.Members != in.Members || r.LeaseMillis != in.DurationMillis) {
		// An operator that speaks level 0 of the API has no separate request for the terms.
		if err := c.SetTerms(instance.TermsRequest{Epoch: r.Epoch, Members: r.Members, LeaseMillis: r.LeaseMillis}); err != nil {
			return err
		}
	}
	could := c.machine.CanWrite(now)
	err := refusal(c.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}))
	if could != c.machine.CanWrite(now) {
		c.host.Changed()
	}
	return err
}

// SetTerms changes the terms of the primary's lease and quorum.
func (c *Core) SetTerms(r instance.TermsRequest) *instance.Error {
	lease := millis(r.LeaseMillis)
	if err := refusal(c.machine.SetTerms(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, r.Members, lease, c.host.Elapsed())); err != nil {
		return err
	}
	c.node.SetLease(lease)
	if r.Sync != nil {
		c.setSync(syncTerms(r.Epoch, r.Sync))
	}
	c.host.Changed()
	return nil
}

// ObserveEpoch records the epoch of a request that servers of any role carry out.
func (c *Core) ObserveEpoch(epoch uint64) *instance.Error {
	return refusal(c.machine.ObserveEpoch(epoch))
}
