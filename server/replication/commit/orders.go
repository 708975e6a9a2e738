package commit

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// orders is what the operator has last asked for.
type orders struct {
	followed    *instance.FollowRequest // the order that a Replica is following; nil in other states
	relay       RoleChange              // the role change that made the server a Relay, kept to repeat it
	cuttingOver bool                    // the Relay is between BeginCutover and EndCutover

	user, password string             // the credentials with which the server logs in at other instances
	hello          *replication.Hello // what the link to the primary sends at each connect; SetLogin updates it
}

var errLoading = &instance.Error{Code: instance.CodeNotReady, Message: "the data set is being loaded"}

// refusalCodes maps the role machine's refusals to the error codes of the instance API.
var refusalCodes = map[role.Outcome]instance.Code{
	role.Stale:         instance.CodeStaleEpoch,
	role.Conflict:      instance.CodeConflict,
	role.Outdated:      instance.CodeOutdated,
	role.NotPrimary:    instance.CodeNotPrimary,
	role.StorageFailed: instance.CodeStorage,
}

// refusal converts a result of the role machine to an error of the instance API, or to nil if the machine accepted the
// request.
func refusal(r role.Result) *instance.Error {
	if r.Accepted() {
		return nil
	}
	return &instance.Error{Code: refusalCodes[r.Outcome], Message: r.Reason}
}

// millis converts the milliseconds of the instance API to a duration.
func millis(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

// SetLogin sets the credentials for logging in at other instances. They apply from the next attempt to connect.
func (c *Core) SetLogin(user, password string) {
	o := &c.orders
	o.user, o.password = user, password
	if o.hello != nil {
		o.hello.User, o.hello.Password = user, password
	}
}

// Promote makes this instance the primary of an epoch. If the request names an origin, the instance becomes a Relay,
// and logs in at the origin with login. Repeating the order changes nothing, except that a Relay takes over new
// settings of its origin.
func (c *Core) Promote(r instance.PromoteRequest, login *link.Login) *instance.Error {
	c.electionIsOver(r.Epoch)
	if err := c.promotionRefusal(r); err != nil {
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
		c.lease.followersDueUntil = c.host.Elapsed() + millis(r.PatienceMillis)
		c.node.TellAncestors(c.node.History().ID, r.Ancestors)
		c.logger.Noticef("Primary of epoch %d, at offset %d, in a cluster of %d", r.Epoch, c.node.Offset(), r.Members)
	}
	c.fencing.obeyed = max(c.fencing.obeyed, r.Epoch)
	// The order also grants the first lease, which counts from when this server made the status with the sequence number
	// r.StatusSeq. An order without that number grants no lease.
	c.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq})
	return nil
}

// promotionRefusal returns why this process must not become the primary, or nil if nothing speaks against the
// promotion.
func (c *Core) promotionRefusal(r instance.PromoteRequest) *instance.Error {
	switch d := c.node.Divergence(); {
	case r.BootID != "" && r.BootID != c.bootID:
		// The elected process has exited, perhaps while the request was on its way. The present process may have less
		// data.
		return &instance.Error{Code: instance.CodeConflict, Message: "another process of this instance was chosen, and it has ended; this one is " + c.bootID}
	case r.Origin == nil && c.machine.RoleEpoch() == r.Epoch:
		return nil // the instance already has a role in this epoch, so the role machine judges the repeated order
	case c.host.Loading():
		return errLoading
	case r.Origin != nil:
		return nil // a Relay may have incomplete data, because it can get all data from the origin
	case d != nil:
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is not its primary's: " + d.String()}
	case !c.node.Whole():
		return &instance.Error{Code: instance.CodeNotReady, Message: "a full resynchronization is under way, so the data set is not complete"}
	}
	return nil
}

// changeOrigin handles a repeated promotion that names an origin. If the origin's settings have a new revision, the
// Relay follows the origin with the new settings. During a cutover or a handover the change is ignored.
func (c *Core) changeOrigin(to RoleChange) *instance.Error {
	if !c.machine.FollowsOrigin() {
		return &instance.Error{Code: instance.CodeConflict, Message: fmt.Sprintf("this primary takes writes in epoch %d; following another server needs a higher epoch", c.machine.RoleEpoch())}
	}
	o := &c.orders
	revised := o.relay.Origin.Revision != to.Origin.Revision
	leavingRole := o.cuttingOver || c.handover != nil
	if revised && !leavingRole {
		o.relay = to
		c.become(transition{RoleChange: to, lease: c.node.Lease()})
	}
	return nil
}

// Held reports whether this instance is a Relay that is kept from following its origin, because the origin may lack
// some of this instance's data: see RoleChange.Held.
func (c *Core) Held() bool {
	return c.state == Relay && c.orders.relay.Held && c.machine.FollowsOrigin()
}

// ReleaseRelay lets a Held Relay begin to follow its origin. The host calls ReleaseRelay once it has found that
// following loses no protected data. The call does nothing during a cutover, since the Relay is about to leave the
// origin.
func (c *Core) ReleaseRelay() {
	if o := &c.orders; c.Held() && !o.cuttingOver {
		o.relay.Held = false
		c.become(transition{RoleChange: o.relay, lease: c.node.Lease()})
	}
}

// Follow makes this instance a replica of the primary that the order names. If the order repeats the previous order,
// the link stays connected, and only the lease duration and the record of the primary's ancestors are updated.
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
	c.node.OriginIsDown = r.OriginIsDown
	if repeatsOrder(r, o.followed) {
		c.node.SetLease(t.lease)
		return nil
	}
	o.hello = &replication.Hello{Epoch: r.Epoch, InstanceID: c.ledger.InstanceID(), User: o.user, Password: o.password}
	t.Target = link.Target{Host: r.Primary.Host, Port: r.Primary.Port, Hello: o.hello, Encrypted: r.Primary.TLS}
	// The order may name another instance from which to take a full resync.
	if from := r.Source; from != nil {
		t.Target.Source = &link.Target{Host: from.Host, Port: from.Port, Hello: o.hello, Encrypted: from.TLS}
	}
	c.logger.Noticef("Replica of %s in epoch %d", r.Primary.Address(), r.Epoch)
	c.become(t)
	o.followed = &r
	return nil
}

// Followed returns the primary that the operator has told this Replica to follow. ok is false in all other states, and
// on a standalone server.
func (c *Core) Followed() (primary instance.Endpoint, ok bool) {
	if c.orders.followed == nil {
		return primary, false
	}
	return c.orders.followed.Primary, true
}

// repeatsOrder reports whether r asks for the same link as the previous order, before, which may be nil. An order that
// names no source for the full resync matches any source. A newly started operator does not know which source its
// predecessor has named, and a running full resync must not begin anew for that reason.
func repeatsOrder(r instance.FollowRequest, before *instance.FollowRequest) bool {
	if before == nil {
		return false
	}
	samePrimary := r.Epoch == before.Epoch && r.Primary == before.Primary
	sameRepair := r.RepairAfter == before.RepairAfter
	sameSource := r.Source != nil && before.Source != nil && *r.Source == *before.Source
	keepsSource := r.Source == nil || sameSource
	return samePrimary && sameRepair && keepsSource
}

// RenewLease extends the primary's lease on the operator's word. The lease counts from when this server made the
// status whose sequence number is r.StatusSeq, so a delay of the request does not move the lease's end.
func (c *Core) RenewLease(r instance.LeaseRequest) *instance.Error {
	now := c.host.Now()
	couldWrite := c.machine.CanWrite(now)
	err := refusal(c.machine.RenewLease(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}))
	if couldWrite != c.machine.CanWrite(now) {
		c.host.Changed()
	}
	return err
}

// SetTerms changes the primary's lease duration and number of members, and also its quorum settings if the request has
// any.
func (c *Core) SetTerms(r instance.TermsRequest) *instance.Error {
	lease := millis(r.LeaseMillis)
	if err := refusal(c.machine.SetTerms(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, r.Members, lease, c.host.Elapsed())); err != nil {
		return err
	}
	c.node.SetLease(lease)
	if r.Sync != nil {
		c.setSync(syncTerms(r.Epoch, r.Sync), c.gracePeriod())
	}
	c.host.Changed()
	return nil
}

// ObserveEpoch records the epoch of a request that servers of any role carry out, and returns an error if the role
// machine refuses the epoch.
func (c *Core) ObserveEpoch(epoch uint64) *instance.Error {
	return refusal(c.machine.ObserveEpoch(epoch))
}
