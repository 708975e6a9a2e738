package commit

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// handover is the primary's side of a switchover: writes wait, the target replica catches up, and this server gives up
// its role. Writes never wait longer than the request's timeout.
type handover struct {
	target   string                // the instance ID of the replica that is to take over
	deadline time.Duration         // when the handover times out, on the monotonic clock
	patience time.Duration         // how long clients may wait for the successor afterwards
	lease    time.Duration         // the lease duration before the handover, which a Relay gets back after a failure
	timer    link.Timer            // runs the next pollHandover
	answer   func(*instance.Error) // answers the operator's request
}

// HandoverPoll is how often a handover checks whether the target replica has caught up.
const HandoverPoll = time.Millisecond

// Handover pauses writes, and gives up the primary's role as soon as the target replica has acknowledged the whole
// stream. Handover calls answer exactly once, with nil on success.
func (c *Core) Handover(r instance.HandoverRequest, answer func(*instance.Error)) {
	// An instance that is not the primary of the epoch gets the role machine's refusal below instead.
	if c.onlineReplica(r.TargetInstanceID) == nil && c.machine.ActingPrimary() && c.machine.RoleEpoch() == r.Epoch {
		answer(&instance.Error{Code: instance.CodeUnknownTarget, Message: fmt.Sprintf("instance %s is not an online replica of this one", r.TargetInstanceID)})
		return
	}
	now, timeout := c.host.Elapsed(), millis(r.TimeoutMillis)
	if err := refusal(c.machine.Pause(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, now)); err != nil {
		answer(err)
		return
	}
	err := c.awaitCatchUp(r, c.onlineReplica(r.TargetInstanceID), now)
	if err == nil && r.OnlyCatchUp {
		err = &instance.Error{Code: instance.CodeCatchingUp, Message: fmt.Sprintf("instance %s has caught up", r.TargetInstanceID)}
	}
	if err != nil {
		c.machine.Resume()
		answer(err)
		return
	}
	c.handover = &handover{
		target: r.TargetInstanceID, deadline: now + timeout, patience: millis(r.PatienceMillis), lease: c.node.Lease(), answer: answer,
	}
	// Stop the heartbeats, or a busy target would stay one heartbeat behind for ever. The operator keeps the lease
	// valid meanwhile.
	c.node.HandingOver = true
	if c.state == Relay {
		c.become(transition{RoleChange: RoleChange{To: RelayPaused}})
	} else {
		c.node.RequestAcks() // adds the last bytes before the pause, which replicas acknowledge at once
	}
	c.host.PauseWrites(timeout)
	c.logger.Noticef("Handing over to instance %s: writes wait at offset %d", r.TargetInstanceID, c.node.Offset())
	c.host.Changed()
	c.pollHandover()
}

// onlineReplica returns the link to the replica with the instance ID, or nil if the replica is not online. Only the
// instance's newest connection counts, because an older connection may be dead.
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

// pollHandover completes the handover if the target has caught up, fails it if the target is gone or the deadline has
// passed, and otherwise polls again. Until the deadline, the handover also waits for pending replies.
func (c *Core) pollHandover() {
	h, now := c.handover, c.host.Elapsed()
	target, late := c.onlineReplica(h.target), now >= h.deadline
	hasCaughtUp := target != nil && c.Check(c.End(), Need{Replica: target}) == Safe
	switch {
	case target == nil:
		c.failHandover(instance.CodeUnknownTarget, fmt.Sprintf("instance %s went away; writes continue here", h.target))
	case hasCaughtUp && late && c.AwaitingReplicas() > 0 && !c.Stuck():
		// The end of the role would drop these replies, one of which may carry a popped element.
		c.failHandover(instance.CodeHandoverTimeout, "replies still wait for further replicas; writes continue here")
	case hasCaughtUp && (late || !c.repliesAreComing()):
		// A process that was frozen gets here long after the deadline. Its clients have given up, so their writes must
		// not be proxied to the successor. Dating the handover back to the deadline lets HandoverPatience run out.
		c.yield("this instance has handed over", min(now, h.deadline), h.patience)
		c.logger.Noticef("Handed over to instance %s at offset %d; this instance takes no more writes in epoch %d", h.target, c.node.Offset(), c.machine.RoleEpoch())
		c.endHandover(nil)
	case late:
		c.failHandover(instance.CodeHandoverTimeout, fmt.Sprintf(
			"instance %s had acknowledged %d of %d bytes in time; writes continue here",
			h.target, target.Progress().Confirmed, c.node.Offset()))
	default:
		h.timer = c.host.After(HandoverPoll, c.pollHandover)
	}
}

// repliesAreComing reports whether replies wait for the quorum or, unless the AOF has failed, for the AOF or the next
// Ready. A handover gives such replies time to leave, because a client with a waiting reply cannot be proxied to the
// successor.
func (c *Core) repliesAreComing() bool {
	if c.AwaitingReplicas() > 0 {
		return true
	}
	return c.log.failure == nil && c.sessions.waiting[forLog]+len(c.sessions.pending) > 0
}

// failHandover ends the handover with an error, and the server keeps its role. A paused Relay follows its origin again.
func (c *Core) failHandover(code instance.Code, message string) {
	if c.state == RelayPaused && c.machine.FollowsOrigin() {
		c.become(transition{RoleChange: c.orders.relay, lease: c.handover.lease})
	}
	c.endHandover(&instance.Error{Code: code, Message: message})
}

// breakOffHandover fails a running handover, if there is one, because the role is ending in another way. what names the
// cause, and begins the error message.
func (c *Core) breakOffHandover(code instance.Code, what string) {
	if h := c.handover; h != nil {
		c.endHandover(&instance.Error{Code: code, Message: fmt.Sprintf("%s while instance %s was catching up", what, h.target)})
	}
}

// endHandover ends the pause of writes, and answers the operator's request with err, which is nil on success.
func (c *Core) endHandover(err *instance.Error) {
	h := c.handover
	stopTimer(&h.timer)
	c.machine.Resume()
	c.handover, c.node.HandingOver = nil, false
	c.host.UnpauseWrites()
	if err != nil {
		c.logger.Warningf("Handover: %s", err.Message)
	}
	h.answer(err)
}

// BeginCutover accepts or refuses the operator's request that a Relay stop following its origin. If the result is nil,
// the host stops the writes at the origin, waits until ShortOf returns nil, and calls EndCutover.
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

// EndCutover ends the cutover that began in the epoch. If failure is nil, the Relay gives up its role, so that the
// operator can promote a primary that takes writes. Otherwise the Relay goes on following its origin, and the result
// reports the failure.
func (c *Core) EndCutover(epoch uint64, failure error) *instance.Error {
	if c.machine.RoleEpoch() != epoch || !c.machine.FollowsOrigin() {
		// The next primary follows the origin as well, and the operator repeats the request there.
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
	c.yield("the cluster has left its origin", c.host.Elapsed(), HandoverPatience)
	return nil
}
