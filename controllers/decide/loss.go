package decide

import "time"

// The two ends of a wait for a person: the question, and a consent that has become needless. weigh.go says when to ask.

// lossAverted reports whether a person has given the primary up, and the primary has come back instead. The consent
// then has to be withdrawn, or it would still count when the same primary is lost on another day.
func (el election) lossAverted(step Step) bool {
	givenUp := el.facts.lossAccepted() || el.facts.saidToBeStopped()
	return step.Kind == StepNone && el.facts.primaryActs() && el.status.Failover == nil && givenUp
}

// wouldLose returns the step of an election that could lose writes: a wait until enough instances are back, or a person accepts the
// loss.
func wouldLose(risk waitReason, lookAgain time.Time) Step {
	return Step{Kind: StepWait, Why: WhyWouldLose, Until: lookAgain, reason: risk}
}
