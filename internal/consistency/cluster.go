package consistency

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Cluster is the spec, the stored decisions, and what is known of the instances.
type Cluster struct {
	*v1alpha1.LockstepCluster
	// Members are the instances that the spec asks for, or that still vote.
	Members []Member
	// Steady: the primary acts and is to stay, and the operator has tried to reach every instance.
	Steady bool
	// Origin is the server that the primary replicates from, as in a standby; empty when there is none.
	Origin string
	// Image is that of all pods; empty while an update is under way, or a pod is missing.
	Image string
}

// Member is one instance.
type Member struct {
	Name string
	// InstanceID is the last one known; empty when none is.
	InstanceID string
	// Status is nil unless the instance is in touch.
	Status *instance.Status
	// Serving: it is the acting primary or a connected replica, and is not about to stop.
	Serving bool
	// HeardSince is when this operator first heard its present process.
	HeardSince time.Time
}

// member is zero when the cluster has none of this name.
func (c Cluster) member(name string) Member {
	for _, m := range c.Members {
		if m.Name == name {
			return m
		}
	}
	return Member{}
}

func (c Cluster) primary() Member { return c.member(c.Status.Primary) }

// names lists the members that fit.
func (c Cluster) names(fits func(Member) bool) (names []string) {
	for _, m := range c.Members {
		if fits(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// checks is what the instance knows of checks; zero when it is out of touch, or too old for them.
func (m Member) checks() instance.CheckState {
	if m.Status == nil || m.Status.Check == nil {
		return instance.CheckState{}
	}
	return *m.Status.Check
}

// copy is what the instance knows of its data; zero when it is out of touch, or too old for that.
func (m Member) copy() instance.CopyState {
	if m.Status == nil || m.Status.Copy == nil {
		return instance.CopyState{}
	}
	return *m.Status.Copy
}

func (m Member) tooOld() bool { return m.Status != nil && m.Status.Check == nil }

// comparable reports whether the instance would take part in a check that starts now.
func (m Member) comparable() bool { return m.Serving && !m.tooOld() }

// resultOf is nil unless this check is the last that has ended on the instance.
func (m Member) resultOf(id string) *instance.CheckResult {
	if last := m.checks().Last; last != nil && last.ID == id {
		return last
	}
	return nil
}

// stillDiffers reports whether the instance has differed in a check, and remembers that as its last one. A restart,
// a full resync and a later check each end that, and the server then ignores an order to repair.
func (m Member) stillDiffers(id string) bool {
	result := m.resultOf(id)
	return result != nil && result.Outcome == instance.CheckDifferent && m.checks().Differences > 0
}
