// Package lifecycle combines spec.paused, spec.hibernated and spec.fencedInstances into one stage for
// the cluster and one intent for each instance. Decisions ask it instead of reading those fields.
//
// Pause wins over the other two: it leaves the cluster at the stage that it has reached. The package is
// pure, and has no state.
package lifecycle

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Stage is where a cluster is between running and hibernation. Only a Running one elects primaries.
type Stage string

// The stages, in their order.
const (
	Running     Stage = "Running"
	Hibernating Stage = "Hibernating" // pods are left to stop
	Hibernated  Stage = "Hibernated"
	// Waking lasts until the last primary is back: a replica may have been behind, and may start minutes earlier.
	Waking Stage = "Waking"
)

// Intent is what the operator does about an instance's pod.
type Intent string

// The intents.
const (
	Run  Intent = "Run"  // create and replace it as needed
	Stop Intent = "Stop" // the instance is to have none; it stays a voter
	Keep Intent = "Keep" // neither create nor delete it; failovers and switchovers go on
)

// Facts are the observations that a stage depends on.
type Facts struct {
	HasPods     bool
	PrimaryAway bool // the last primary may have data and does not run, and nobody has named another
}

// Lifecycle is the stage of one cluster at one moment.
type Lifecycle struct {
	Stage  Stage
	Paused bool
	fenced []string
	// expanding is the instance that has no pod while its volume is expanded; empty when there is none.
	expanding string
}

// Of derives the lifecycle from the spec, the stored decisions and the facts.
func Of(c *v1alpha1.LockstepCluster, f Facts) Lifecycle {
	l := Lifecycle{Stage: Running, Paused: Paused(c), fenced: c.Spec.FencedInstances}
	if outage := c.Status.Size.Outage; outage != nil && outage.Reason == v1alpha1.OutageExpandVolume {
		l.expanding = outage.Instance
	}
	asked, begun := c.Spec.Hibernated, c.Status.Hibernated
	switch {
	case asked && !f.HasPods && (begun || !l.Paused):
		l.Stage = Hibernated
	case asked && (begun && f.PrimaryAway || !l.Paused):
		l.Stage = Hibernating
	case begun && f.PrimaryAway:
		l.Stage = Waking
	}
	return l
}

// Stored is the lifecycle as of the last status, for controllers that do not observe the instances.
func Stored(c *v1alpha1.LockstepCluster) Lifecycle {
	return Of(c, Facts{HasPods: c.Status.Instances > 0, PrimaryAway: c.Status.Hibernated})
}

// Paused reports whether pods, volume claims and Services are to be left as they are. No fact changes that.
func Paused(c *v1alpha1.LockstepCluster) bool { return c.Spec.Paused }

// StopsAll reports whether the cluster is hibernated or on its way there.
func (l Lifecycle) StopsAll() bool { return l.Stage == Hibernating || l.Stage == Hibernated }

// Intent says what to do about an instance's pod.
func (l Lifecycle) Intent(instance string, hasPod bool) Intent {
	switch stop := l.StopsAll() || slices.Contains(l.fenced, instance) || (l.expanding != "" && instance == l.expanding); {
	case l.Paused && (hasPod || !stop):
		return Keep
	case stop:
		return Stop
	}
	return Run
}

// Remedy says what a person has to change so that an instance gets a pod; empty when nothing is in the way.
func (l Lifecycle) Remedy(instance string) string {
	switch {
	case l.Paused:
		return "set spec.paused to false"
	case slices.Contains(l.fenced, instance):
		return "remove the instance from spec.fencedInstances"
	case l.expanding != "" && instance == l.expanding:
		return "it was stopped to expand its volume, and is about to be started again"
	}
	return ""
}
