// Package growth hosts package sizing in the operator. It translates pods, claims and statuses for the decision
// (observe.go), resizes the pods (resize.go), and tells people (report.go). Package volumes expands the claims.
//
// All that it keeps between reconciles is what the API server has refused: see Refusals.
package growth

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/inplace"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/sizing"
)

// Seen is what one observation has found.
type Seen struct {
	Obs      decide.Observation
	Pods     map[string]*corev1.Pod                   // by the instance's name
	Claims   map[string]*corev1.PersistentVolumeClaim // the same
	Refusals *Refusals
	Now      time.Time
}

// Plan is the decision about a cluster's size in one observation.
type Plan struct {
	sizing.Decision
	// Cluster has the decided size in its status. Pods are compared with it, so that one reconcile can store a step of
	// growth and take it, and so that a limit which is held back never makes a pod look outdated.
	Cluster *v1alpha1.LockstepCluster

	seen  Seen
	input sizing.Observation
	// reconfiguring: an instance has yet to take its directives.
	reconfiguring bool
}

// Decide plans the size of a cluster.
func Decide(c *v1alpha1.LockstepCluster, seen Seen) *Plan {
	input := seen.observation(c)
	d := sizing.Decide(specOf(c, seen), c.Status.Size, input, seen.Now)
	planned := *c
	planned.Status.Size = d.Size
	return &Plan{Decision: d, Cluster: &planned, seen: seen, input: input}
}

// Restrain returns what to change of a pod after all: nothing is replaced while a limit is held back, and no working
// pod is given up for resources that no node has.
func (p *Plan) Restrain(ctx context.Context, caches client.Reader, change inplace.Change) (inplace.Change, error) {
	if p.Size.Held && change.Replace {
		return inplace.Change{}, nil
	}
	if !change.Failed {
		return change, nil
	}
	nodes := &corev1.NodeList{}
	if err := caches.List(ctx, nodes, client.UnsafeDisableDeepCopy); err != nil {
		return change, fmt.Errorf("list nodes: %w", err)
	}
	if someNodeFits(nodes.Items, desired.StatedResources(p.Cluster)) {
		return change, nil
	}
	return inplace.Change{Resizing: true, Infeasible: true}, nil
}

// someNodeFits reports whether a node could hold a pod if it were empty. Nodes that report no capacity may.
func someNodeFits(nodes []corev1.Node, r corev1.ResourceRequirements) bool {
	fits := func(node corev1.Node, name corev1.ResourceName) bool {
		request, requested := r.Requests[name]
		if !requested {
			request = r.Limits[name]
		}
		allocatable, reported := node.Status.Allocatable[name]
		return !reported || request.Cmp(allocatable) <= 0
	}
	return len(nodes) == 0 || slices.ContainsFunc(nodes, func(node corev1.Node) bool {
		return fits(node, corev1.ResourceMemory) && fits(node, corev1.ResourceCPU)
	})
}

// Amend adds to an observation what the plan means for the other decisions, once the pods have been compared.
func (p *Plan) Amend(obs *decide.Observation, changes map[string]inplace.Change) {
	autoscales := sized.Autoscales(p.Cluster)
	for i := range obs.Members {
		m := &obs.Members[i]
		if changes[m.Name].Infeasible {
			obs.Size.Obstacle = p.infeasible(m.Name)
		}
		pod := p.seen.Pods[m.Name]
		if !autoscales || pod == nil {
			continue
		}
		if m.Pod.Reconfiguring && p.seen.hears(p.Cluster, *m) && decide.MayLearnEpoch(p.Cluster, *obs, m.Name, p.seen.Now) {
			p.reconfiguring = true
		}
		if desired.MadeFromPresentSpec(pod, p.Cluster) && !changes[m.Name].Resize {
			// Only growth changes this pod, and the cluster stays Ready during that.
			m.Pod.Resizing, m.Pod.Reconfiguring = false, false
		}
		if result := m.Pod.Seed.Result; result != nil && result.Outcome == control.NeedsMemory && p.Obstacle != sizing.Frozen {
			m.Pod.Seed.Result = nil // it is no failure: the restore begins again in a larger pod
		}
	}
	switch {
	case len(p.AwaitsRewrite) > 0:
		obs.Size.Obstacle = p.aofDoesNotFit()
	case p.Size.Held && p.FittingLimit > 0:
		obs.Size.Obstacle = p.doesNotFit()
	}
	obs.Size.Growing, obs.Size.VolumesGrow = p.underWay(), p.volumesGrow()
	if p.AwaitsRoom(p.reconfiguring) {
		obs.Size.AwaitsRoom = "the instances grow to hold the restored data before a primary is chosen"
	}
	obs.Size.StorageTooSmall, obs.Size.StorageRemark = p.ephemeralLimitTooLow(), p.volumesAboveSpec()
}

// volumesGrow reports whether a claim asks for less than the memory needs, and the API server has not refused more.
func (p *Plan) volumesGrow() bool {
	for _, m := range p.seen.Obs.Members {
		if claim := p.seen.Claims[m.Name]; m.Wanted && claim != nil && p.VolumeSize(claim.Spec.Resources.Requests.Storage().Value()) > 0 {
			if _, refused := p.seen.Refusals.of(claim); !refused {
				return true
			}
		}
	}
	return false
}

// underWay reports whether maxmemory is about to rise.
func (p *Plan) underWay() bool { return p.Growing || p.reconfiguring }
