package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
)

// Package consistency decides which replicas hold wrong data. This file gives that package its input, and
// says what an exclusion means for elections.

// ForChecks returns the input for package consistency. step is the last step that was decided.
func ForChecks(c *v1alpha1.LockstepCluster, obs Observation, step Step, now time.Time) consistency.Cluster {
	return newFacts(c, obs, now).forChecks(step)
}

// forChecks translates the observation for package consistency. An instance takes part if it is wanted or still votes.
func (fs facts) forChecks(step Step) consistency.Cluster {
	c := consistency.Cluster{LockstepCluster: fs.cluster, Image: fs.primary.Pod.Image}
	noChangeIsDue := step.Kind == StepNone && fs.status.Failover == nil
	primaryStays := !leaving(fs.primary) && (fs.primary.Wanted || fs.primary.Voter)
	c.Steady = fs.primaryActs() && noChangeIsDue && primaryStays
	switch {
	case fs.standsBy():
		c.Origin = fs.status.Standby.Source
	case fs.movesIn():
		c.Origin = fs.status.Bootstrap.From
	}
	for _, m := range fs.obs.Members {
		if !m.Wanted && !m.Voter {
			continue
		}
		member := consistency.Member{
			Name: m.Name, InstanceID: fs.instanceID(m), Serving: fs.ready(m) && !leaving(m), HeardSince: m.View.BootHeardAt,
		}
		if m.heard() {
			member.Status = m.View.Status
		}
		c.Members = append(c.Members, member)
		if m.Pod.IP != "" && m.View.Untried() {
			c.Steady = false // an operator that has just started would mistake the instance for unreachable
		}
		if m.Pod.Outdated || m.Pod.Image != fs.primary.Pod.Image {
			c.Image = ""
		}
	}
	return c
}

// instanceID returns the ID that an instance last reported, to this operator or to an earlier operator; empty if the instance has
// never reported.
func (fs facts) instanceID(m Member) string {
	if st := m.View.Status; st != nil {
		return st.InstanceID
	}
	return lastReported(fs.status, m.Name).InstanceID
}

// excluded reports whether an instance is a replica whose data is known to be wrong.
func (fs facts) excluded(m Member) bool {
	return m.Name != fs.status.Primary && fs.hasWrongData(m)
}

// hasWrongData reports whether an instance's data is known to be wrong, even if a person has made the instance the primary.
func (fs facts) hasWrongData(m Member) bool {
	return consistency.Excludes(fs.status.Consistency, fs.instanceID(m), m.View.Status)
}

// disputed reports whether a person has yet to say which instance has the right data. Until then any copy may be the only
// right copy, so the operator by itself neither moves the primary nor deletes data.
func (fs facts) disputed() bool { return consistency.Disputed(fs.forChecks(Step{})) }

// changesServedData reports whether an instance is on another side of a dispute than the primary, or has differed from
// the primary in the last check.
func changesServedData(checks *v1alpha1.ConsistencyStatus, m Member) bool {
	return consistency.ChangesServedData(checks, m.View.Status)
}

// pardoned names the instance that a person wants as the next primary, even if the instance is excluded; empty when nobody is named.
// The person must also accept the loss, because the switchover annotation alone may date from before the exclusion.
func (fs facts) pardoned() string {
	if !fs.lossAccepted() {
		return ""
	}
	return fs.switchoverTarget()
}

// excludes reports whether the ballot rules an instance out because the instance's data is known to be wrong.
func (b Ballot) excludes(m Member) bool {
	st := m.View.Status
	subjectToChecks := !b.pardonsAll && m.Name != b.pardoned
	return st != nil && subjectToChecks && consistency.Excludes(b.checks, st.InstanceID, st)
}
