package decide

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// The answers to switchovers and resyncs that a person has asked for.

// answerSwitchover returns the answer to a user's switchover request that is done or impossible; nil while the request has to wait,
// and without a request.
func (rp report) answerSwitchover() *Answer {
	name := rp.facts.switchoverTarget()
	if name == "" || !rp.facts.primaryActs() || rp.status.Failover != nil {
		return nil
	}
	m, known := rp.obs.Member(name)
	f := rp.obs.Handover
	attemptsFailed := f != nil && f.Target == name && f.Reason == v1alpha1.FailoverSwitchover
	switch {
	case name == rp.status.Primary:
		return &Answer{Done: true, Message: name + " is the primary"}
	case !known || !m.Wanted:
		return &Answer{Message: fmt.Sprintf("there is no instance %q; the instances are %v", name, rp.facts.wanted())}
	case rp.facts.excluded(m):
		return &Answer{Message: fmt.Sprintf(
			"%s %s, and cannot become the primary before its repair; the condition ReplicasConsistent says more",
			name, standingInWords[standingExcluded])}
	case redundancyOf(rp.facts).wouldNotStay(m):
		return &Answer{Message: fmt.Sprintf("the node %s of %s is cordoned or tainted, so the primary would leave it again: "+
			"uncordon the node first", m.Pod.Node, name)}
	case attemptsFailed && f.Failures >= handoverAttempts:
		return &Answer{Message: fmt.Sprintf("%s could not hand over to %s in %d attempts: %v", rp.status.Primary, name, f.Failures, f.Err)}
	}
	return nil
}

// switchoverWaits says what a switchover waits for; empty when the switchover can proceed, or has been answered. A condition
// shows the text, so the text must not contain a number that keeps growing: each change would be a write of the status.
func (rp report) switchoverWaits() string {
	name := rp.facts.switchoverTarget()
	m, known := rp.obs.Member(name)
	validTarget := known && m.Wanted && name != rp.status.Primary
	primaryIsSteady := rp.facts.primaryActs() && rp.status.Failover == nil
	catchesUp := name == rp.facts.catchingUp()
	if !validTarget || !primaryIsSteady || (rp.facts.canTakeOver(m) && !catchesUp) {
		return ""
	}
	why := "is not ready"
	switch {
	case catchesUp:
		why = "is catching up while writes are throttled"
	case m.Pod.Deleting:
		why = "is being deleted"
	case rp.facts.ready(m):
		why = "is too far behind"
	}
	return fmt.Sprintf("the switchover waits for %s, which %s; remove the annotation %s to cancel the switchover",
		name, why, v1alpha1.AnnotationSwitchover)
}

// resyncRefusal says why the resync that the user has asked for cannot be done; empty when the resync is possible, now or later.
func (rp report) resyncRefusal() string {
	name := rp.facts.resyncTarget()
	switch rp.upkeep.resyncObstacle() {
	case resyncOfNoInstance:
		return fmt.Sprintf("there is no instance %q; the instances are %v", name, rp.facts.wanted())
	case resyncOfThePrimary:
		return name + " is the primary: switch over first"
	case resyncOfAStoppedInstance:
		return name + " is fenced, or the cluster is hibernated or paused"
	case resyncOnAUsersClaim:
		return fmt.Sprintf("the operator has not created the volume claim %s, and never deletes it: "+
			"delete the claim and the pod yourself", desired.ClaimName(name))
	default:
		return ""
	}
}
