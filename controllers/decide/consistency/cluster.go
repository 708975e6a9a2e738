package consistency

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Cluster is the spec, the stored decisions, and what is known of the instances.
type Cluster struct {
	*v1alpha1.LockstepCluster
	// Members are the instances that the spec asks for, and the scaled-down instances that still vote.
	Members []Member
	// Steady is true when the primary is serving, no change of primary is due, and the operator has tried to reach every instance.
	Steady bool
	// Origin is the server that the primary replicates from, as in a standby; empty when there is none.
	Origin string
	// Image is the container image that all pods run; empty during a rolling update, or while a pod is missing.
	Image string
}

// Member is one instance.
type Member struct {
	Name string
	// InstanceID identifies the instance's volume, as last reported; empty when the instance has never reported an ID.
	InstanceID string
	// Status is the server's latest report; nil while the instance is unreachable.
	Status *instance.Status
	// Serving is true for the acting primary and for connected replicas, unless the instance is about to stop.
	Serving bool
	// HeardSince is when this operator first heard from the instance's current process.
	HeardSince time.Time
}

// member returns the instance with this name, or the zero Member.
func (c Cluster) member(name string) Member {
	for _, m := range c.Members {
		if m.Name == name {
			return m
		}
	}
	return Member{}
}

func (c Cluster) primary() Member { return c.member(c.Status.Primary) }

// names returns the names of the members that match.
func (c Cluster) names(matches func(Member) bool) (names []string) {
	for _, m := range c.Members {
		if matches(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// checks is what the instance reports about checks; zero when the instance is unreachable.
func (m Member) checks() instance.CheckState {
	if m.Status == nil || m.Status.Check == nil {
		return instance.CheckState{}
	}
	return *m.Status.Check
}

// copyState is what the instance's volume records about the data; zero when the instance is unreachable.
func (m Member) copyState() instance.CopyState {
	if m.Status == nil || m.Status.Copy == nil {
		return instance.CopyState{}
	}
	return *m.Status.Copy
}

// comparable reports whether the instance would take part in a check that starts now.
func (m Member) comparable() bool { return m.Serving }

// resultOf returns the instance's result in a check. A server remembers only its latest result, so any other check gives nil.
func (m Member) resultOf(id string) *instance.CheckResult {
	if last := m.checks().Last; last != nil && last.ID == id {
		return last
	}
	return nil
}

// stillDiffers reports whether the instance differed in a check, and still remembers that result. A restart, a full resync or a later
// check erases the result, and the server then ignores a repair order that names the check. Differences counts the checks in a row in
// which the instance has differed.
func (m Member) stillDiffers(id string) bool {
	result := m.resultOf(id)
	return result != nil && result.Outcome == instance.CheckDifferent && m.checks().Differences > 0
}
