package commit

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/role"
)

// handover is a planned change of the primary: writes wait, the target catches up, and this server gives up
// its role. Writes never wait longer than the timeout.
type handover struct {
	target   string // instance ID
	deadline time.Duration
	lease    time.Duration // before the handover
	timer    link.Timer
	answer   func(*instance.Error)
}

const (
	// HandoverPoll is how often to look whether the target has everything.
	HandoverPoll = time.Millisecond
	// HandoverPatience is how long a server that has handed over expects the order to follow its successor.
	// The operator sends that within milliseconds.
	HandoverPatience = 2 * time.Second
)

// Handover gives the role up when a replica has everything. It calls answer exactly once.
func (c *Core) Handover(r instance.HandoverRequest, answer func(*instance.Error)) {
	if c.onlineReplica(r.TargetInstanceID) == nil && c.machine.ActingPrimary() && c.machine.RoleEpoch() == r.Epoch {
		answer(&instance.Error{Code: instance.CodeUnknownTarget, Message: fmt.Sprintf("instance %s is not an online replica of this one", r.TargetInstanceID)})
		return
	}
	now, timeout := c.host.Elapsed(), millis(r.TimeoutMillis)
	if err := refusal(c.machine.Pause(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, now)); err != nil {
		answer(err)
		return
	}
	c.handover = &handover{target: r.TargetInstanceID, deadline: now + timeout, lease: c.node.Lease(), answer: answer}
	c.node.HandingOver = true // a busy target would be one heartbeat behind for ever
	if c.state == Relay {
		c.become(transition{RoleChange: RoleChange{To: RelayPaused}})
	} else {
		c.node.RequestAcks() // the last bytes before the pause, which replicas acknowledge at once
	}
	c.host.PauseWrites(timeout)
	c.logger.Noticef("Handing over to instance %s: writes wait at offset %d", r.TargetInstanceID, c.node.Offset())
	c.host.Changed()
	c.pollHandover()
}

// onlineReplica goes by an instance's newest connection, because an older one may be dead.
func (c *Core) onlineReplica(instanceID string) *link.Feed {
	for _, f := range slices.Backward(c.node.Feeds()) {
		if f.InstanceID() == instanceID {
			if f.Online() {
				return f
			}
			break
		}
	}
	return nil
}

func (c *Core) pollHandover() {
	h, now := c.handover, c.host.Elapsed()
	switch target, late := c.onlineReplica(h.target), now >= h.deadline; {
	case target == nil:
		c.failHandover(instance.CodeUnknownTarget, fmt.Sprintf("instance %s went away; writes go on here", h.target))
	case c.Check(c.End(), Need{Replica: target}) == Safe && (late || !c.repliesAreComing()):
		// A process that was frozen comes here late. Its clients have given up, so their writes must not be proxied.
		c.yield("this instance has handed over", min(now, h.deadline))
		c.logger.Noticef("Handed over to instance %s at offset %d; this instance takes no more writes in epoch %d", h.target, c.node.Offset(), c.machine.RoleEpoch())
		c.endHandover(nil)
	case late:
		c.failHandover(instance.CodeHandoverTimeout, fmt.Sprintf("instance %s had acknowledged %d of %d bytes in time; writes go on here",
			h.target, target.Progress().Confirmed, c.node.Offset()))
	default:
		h.timer = c.host.After(HandoverPoll, c.pollHandover)
	}
}

// repliesAreComing reports whether replies wait for other replicas, or for a disk that works. A handover gives them
// time, because their clients could not be proxied.
func (c *Core) repliesAreComing() bool {
	return c.AwaitingReplicas() > 0 || c.log.failure == nil && c.sessions.held[byLog]+len(c.sessions.pending) > 0
}

// yield gives up the role. If the lease is valid, no other instance has been the primary until now, and the
// replies of this term may leave also afterwards.
func (c *Core) yield(why string, at time.Duration) {
	if c.machine.MayReply(c.host.Elapsed()) {
		c.countAcks()
		c.lease.vouched = c.lease.term
	}
	c.orders.yieldedAt = at
	c.become(transition{RoleChange: RoleChange{To: Yielded}, why: why})
}

// failHandover lets the server go on as before.
func (c *Core) failHandover(code instance.Code, message string) {
	if c.state == RelayPaused && c.machine.FollowsOrigin() {
		c.become(transition{RoleChange: c.orders.relay, lease: c.handover.lease})
	}
	c.endHandover(&instance.Error{Code: code, Message: message})
}

// breakOffHandover ends a handover, if there is one, because the role ends in another way.
func (c *Core) breakOffHandover(code instance.Code, what string) {
	if h := c.handover; h != nil {
		c.endHandover(&instance.Error{Code: code, Message: fmt.Sprintf("%s while instance %s was catching up", what, h.target)})
	}
}

func (c *Core) endHandover(err *instance.Error) {
	h := c.handover
	stop(&h.timer)
	c.machine.Resume()
	c.handover, c.node.HandingOver = nil, false
	c.host.UnpauseWrites()
	if err != nil {
		c.logger.Warningf("Handover: %s", err.Message)
	}
	h.answer(err)
}

// HasYielded reports whether the server has given up its role for a successor, and has no new one.
func (c *Core) HasYielded() bool { return c.orders.yieldedAt != 0 }

// HandedOver reports whether it has just done so, and will soon be told to follow that successor.
func (c *Core) HandedOver() bool {
	return c.HasYielded() && c.host.Elapsed()-c.orders.yieldedAt < HandoverPatience
}

// BeginCutover admits a request to leave the origin. The host then stops the origin, waits until ShortOf is nil, and
// calls EndCutover.
func (c *Core) BeginCutover(r instance.CutoverRequest) *instance.Error {
	if err := refusal(c.machine.Pause(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, c.host.Elapsed())); err != nil {
		return err
	}
	if c.state != Relay {
		c.machine.Resume()
		return &instance.Error{Code: instance.CodeConflict, Message: "this primary follows no server outside the cluster"}
	}
	c.orders.cuttingOver = true
	return nil
}

// EndCutover gives up the role for a primary that takes writes, unless failure says why the origin was not left.
func (c *Core) EndCutover(epoch uint64, failure error) *instance.Error {
	if c.machine.RoleEpoch() != epoch || !c.machine.FollowsOrigin() {
		// The next primary follows the origin as well, and the operator sends it the request again.
		return &instance.Error{Code: instance.CodeStaleEpoch, Message: "this instance has lost its role during the cutover"}
	}
	c.orders.cuttingOver = false
	origin := c.orders.relay.Target
	if failure != nil {
		c.machine.Resume()
		c.logger.Warningf("Cutover: %s was not left: %v", origin, failure)
		return &instance.Error{Code: instance.CodeOrigin, Message: failure.Error()}
	}
	c.logger.Noticef("Left %s at offset %d; the next primary of the cluster takes writes", origin, c.node.Offset())
	c.yield("the cluster has left its origin", c.host.Elapsed())
	return nil
}
