package decide

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/consistency"
)

// Package consistency decides which replicas hold wrong data. This file tells it what is known of the cluster, and
// says what an exclusion means for elections.

// ForChecks is the cluster as package consistency sees it. step is the last one that was decided.
func ForChecks(c *v1alpha1.LockstepCluster, obs Observation, step Step, now time.Time) consistency.Cluster {
	return newSituation(c, obs, now).forChecks(step)
}

func (s situation) forChecks(step Step) consistency.Cluster {
	c := consistency.Cluster{LockstepCluster: s.cluster, Image: s.primary.Pod.Image}
	c.Steady = step.Kind == StepNone && s.acting() && s.status.Failover == nil && !leaving(s.primary) && (s.primary.Wanted || s.primary.Voter)
	switch {
	case s.standsBy():
		c.Origin = s.status.Standby.Source
	case s.movesIn():
		c.Origin = s.status.Bootstrap.From
	}
	for _, m := range s.obs.Members {
		if !m.Wanted && !m.Voter {
			continue
		}
		member := consistency.Member{Name: m.Name, InstanceID: s.instanceID(m), Serving: s.ready(m) && !leaving(m), HeardSince: m.View.BootHeardAt}
		if m.View.Heard(s.now, s.silence) {
			member.Status = m.View.Status
		}
		c.Members = append(c.Members, member)
		if m.Pod.IP != "" && m.View.Untried() {
			c.Steady = false // an operator that has just started would take it for lost
		}
		if m.Pod.Outdated || m.Pod.Image != s.primary.Pod.Image {
			c.Image = ""
		}
	}
	return c
}

func (s situation) replicasConsistent(d Decision) metav1.Condition {
	c := consistency.Condition(s.forChecks(d.Step), s.now)
	c.Message = Shorten(c.Message, longestMessage)
	return c
}

// instanceID is the last one that this operator or an earlier one has heard from an instance; empty when none has.
func (s situation) instanceID(m Member) string {
	if st := m.View.Status; st != nil {
		return st.InstanceID
	}
	return lastReported(s.status, m.Name).InstanceID
}

// excluded reports whether an instance is a replica whose data is known to be wrong.
func (s situation) excluded(m Member) bool {
	return m.Name != s.status.Primary && consistency.Excludes(s.status.Consistency, s.instanceID(m), m.View.Status)
}

// disputed reports whether a person has yet to say which instance has the right data. Until then any copy may be the only
// right one, so the operator by itself neither moves the primary nor deletes data.
func (s situation) disputed() bool { return consistency.Disputed(s.forChecks(Step{})) }

// changesServedData reports whether an instance is on another side of a dispute than the primary, or has just differed from it.
func changesServedData(checks *v1alpha1.ConsistencyStatus, m Member) bool {
	return consistency.ChangesServedData(checks, m.View.Status)
}

// destroysDisputedData reports whether an update or a fence would take a disputed copy along with its pod.
func (s situation) destroysDisputedData(deletion *PodDeletion) bool {
	m, _ := s.obs.Member(deletion.Name)
	goesWithPod := (m.Claim == ClaimEphemeral || m.Claim == ClaimDeleted) && m.Pod.State == PodRunning
	return goesWithPod && (deletion.Reason == DeleteOutdated || deletion.Reason == DeleteStopped) && s.disputed()
}

// dataQuestions are what only a person can do about the instances' data.
func (s situation) dataQuestions(d Decision) []Problem {
	reason, message := consistency.Question(s.forChecks(d.Step), s.now)
	if reason == "" || !s.acting() {
		return nil // without a primary, none of the answers can be given
	}
	return []Problem{{Reason: reason, Message: message}}
}

// pardoned names the instance that a person wants as the next primary, even if it is excluded; empty when there is none.
// The name alone is not enough: it may be that of a switchover from before the exclusion.
func (s situation) pardoned() string {
	if !s.lossAccepted(s.old()) {
		return ""
	}
	return s.switchoverTarget()
}

// excludes reports whether the ballot rules an instance out for its data.
func (b Ballot) excludes(m Member) bool {
	st := m.View.Status
	return st != nil && !b.pardonsAll && m.Name != b.pardoned && consistency.Excludes(b.checks, st.InstanceID, st)
}

// wayWithExcluded continues the message of an election that waits, if an excluded replica could end the wait.
func (s situation) wayWithExcluded() string {
	i := slices.IndexFunc(s.obs.Members, func(m Member) bool { return s.excluded(m) && s.up(m) && m.View.Status.Offset != nil })
	if i < 0 {
		return ""
	}
	name := s.obs.Members[i].Name
	return fmt.Sprintf(". To let %s become the primary although some of its data is wrong: %s %s=%s", name, s.acceptLossCommand(), v1alpha1.AnnotationSwitchover, name)
}
