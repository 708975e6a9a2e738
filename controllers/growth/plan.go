// Package growth hosts package sizing in the operator. Package volumes creates and expands the claims.
//
//	observe.go   pods, claims and statuses as the input of the decision
//	plan.go      what the decision means for the operator's other decisions
//	probe.go     how large the API server would let pods and claims become
//	shares.go    how a quota is divided; turns.go: one cluster at a time counts on it
//	resize.go    resizes the pods
//	new_pod.go   the memory of a new pod, if it is not the usual
//	report.go    the condition CanGrow, problems and events
//	refusals.go  all that is kept between reconciles
package growth

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/inplace"
	"github.com/lockstep-db/lockstep/internal/archive/control"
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

	seen        Seen
	spec        sizing.Spec
	observation sizing.Observation
	probe       probe
	// newBounds: a probe has found other bounds than the decision was based on.
	newBounds bool
	// reconfiguring: an instance has yet to take its directives.
	reconfiguring bool
}

// remountDelay is how long a full cluster waits for the kubelet to expand a mounted file system, before it concludes
// that only a new pod will do. A cluster that has room waits longer: see desired.GrowsWithNewPod.
const remountDelay = 20 * time.Second

// Decide plans the size of a cluster.
func Decide(c *v1alpha1.LockstepCluster, seen Seen) *Plan {
	spec, bounds := specOf(c, seen), seen.Refusals.lastProbe(c)
	observation := seen.observation(c, bounds)
	d := sizing.Decide(spec, c.Status.Size, observation, seen.Now)
	if c.Spec.Autoscaling != nil {
		d.Size.MemoryBound, d.Size.VolumeBound = toStore(bounds.memory), toStore(bounds.volume)
	}
	planned := *c
	planned.Status.Size = d.Size
	return &Plan{Decision: d, Cluster: &planned, seen: seen, spec: spec, observation: observation, probe: bounds}
}

// Instance returns what the decision knows of an instance. Of one that is no member, it knows only the claim.
func (p *Plan) Instance(name string) sizing.Instance {
	for _, i := range slices.Concat(p.observation.Instances, p.observation.Surplus) {
		if i.Name == name {
			return i
		}
	}
	return sizing.Instance{Name: name, Volume: p.seen.volume(p.Cluster, name, p.probe)}
}

// IsBlocked reports whether Kubernetes keeps the cluster from growing, or the archive or an AOF from shrinking. No event
// announces the end of that.
func (p *Plan) IsBlocked() bool {
	awaitsFiles := p.AwaitsBase || len(p.AwaitsRewrite) > 0
	return awaitsFiles || (sized.Autoscales(p.Cluster) && !p.CanGrow() && p.Bound.Obstacle != sizing.Ceiling)
}

// HasNewBounds reports whether the decision should be taken again, because a probe has found other bounds.
func (p *Plan) HasNewBounds() bool { return p.newBounds }

// ReachableMaxMemory is the maxmemory that growth can still bring the servers to, in bytes, or 0 if maxmemory cannot
// rise now. A primary that is full below that size delays writes instead of refusing them.
func (p *Plan) ReachableMaxMemory() int64 {
	_, stated := p.Cluster.Spec.Config["maxmemory"]
	// The last step is not over before the servers have its maxmemory.
	willRise := p.CanGrow() || p.reconfiguring
	if !sized.Autoscales(p.Cluster) || stated || !willRise {
		return 0
	}
	return p.spec.Plan.MaxMemory(p.Bound.Limit)
}

// ReplayBound is what an instance's AOF has to meet before the spec's lower limit is applied; zero if it does.
func (p *Plan) ReplayBound(name string) instance.ReplayBound {
	// This condition has been false at least since the limit was lowered. Its time is cut to the second.
	held := meta.FindStatusCondition(p.Cluster.Status.Conditions, v1alpha1.ConditionConfigApplied)
	if !slices.Contains(p.AwaitsRewrite, name) || p.spec.Paused || held == nil || held.Status != metav1.ConditionFalse {
		return instance.ReplayBound{}
	}
	return instance.ReplayBound{
		Bytes:           p.spec.Plan.Loadable(cmp.Or(p.spec.Ceiling, p.spec.Floor)),
		SinceUnixMillis: held.LastTransitionTime.Truncate(time.Second).Add(time.Second).UnixMilli(),
	}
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
		if pod == nil {
			continue
		}
		if !p.spec.Paused && (p.hasSpareLoadLimit(*m, pod) || p.needsRemount(m.Name, pod)) {
			m.Pod.Outdated = true
		}
		if !autoscales {
			continue
		}
		if m.Pod.Reconfiguring && p.seen.hears(p.Cluster, *m) && decide.MayLearnEpoch(p.Cluster, *obs, m.Name, p.seen.Now) {
			p.reconfiguring = true
		}
		if desired.MadeFromPresentSpec(pod, p.Cluster) && !changes[m.Name].Resize {
			// Only growth changes this pod, and the cluster stays Ready during that.
			m.Pod.Resizing, m.Pod.Reconfiguring = false, false
		}
		if result := m.Pod.Seed.Result; result != nil && result.Outcome == control.NeedsMemory && !p.spec.Paused {
			m.Pod.Seed.Result = nil // it is no failure: the restore begins again in a larger pod
		}
	}
	switch {
	case len(p.AwaitsRewrite) > 0:
		obs.Size.Obstacle = p.aofDoesNotFit()
	case p.AwaitsBase:
		obs.Size.Obstacle = p.awaitsBase()
	case p.Size.Held && p.FittingLimit > 0:
		obs.Size.Obstacle = p.doesNotFit()
	}
	obs.Size.Growing, obs.Size.VolumesGrow = p.underWay() || p.hasJustGrown(), p.volumesGrow()
	if autoscales && !p.CanGrow() {
		_, obs.Size.CannotGrow = p.obstacle()
	}
	if autoscales && p.DelaysElection(p.reconfiguring) {
		obs.Size.AwaitsRoom = "the restored data needs more memory, so the operator is resizing the pods before it chooses a primary"
	}
	obs.Size.StorageTooSmall, obs.Size.StorageRemark = p.ephemeralLimitTooLow(), p.volumesAboveSpec()
}

// hasSpareLoadLimit reports whether a pod has got extra memory to load an old claim, and is to give that memory up:
// the claim's data now fits the cluster's limit, or a user has lowered the record for a pod that finds no node.
func (p *Plan) hasSpareLoadLimit(m decide.Member, pod *corev1.Pod) bool {
	loadLimit := sized.LoadLimit(pod)
	if p.Size.Held || p.LoadLimit(m.Name) >= loadLimit {
		return false
	}
	if m.Pod.State == decide.PodPending {
		return m.Pod.Unschedulable != ""
	}
	usual := cmp.Or(p.Size.TargetBytes, p.spec.Floor, sizing.Unbounded)
	return loadLimit > usual && p.Instance(m.Name).Volume.RecordedLimit <= usual
}

// needsRemount reports whether the memory is full, and growth waits for a file system that expands only at its next mount.
func (p *Plan) needsRemount(name string, pod *corev1.Pod) bool {
	claim, i := p.seen.Claims[name], p.Instance(name)
	if claim == nil || !p.Growing || i.Resize == sizing.ResizeBlocked {
		return false
	}
	since, awaitsMount := sized.AwaitsMountSince(claim)
	newPodMayHelp := awaitsMount && p.seen.Now.Sub(since) >= remountDelay && pod.CreationTimestamp.Time.Before(since)
	holdsUpGrowth := i.Volume.Bytes < p.spec.Plan.Volume(p.Size.TargetBytes)
	return newPodMayHelp && holdsUpGrowth && isFull(p.seen.memory(p.Cluster))
}

// isFull allows for the client buffers and the eviction that make a full server's usage waver around maxmemory.
func isFull(m v1alpha1.MemoryStatus) bool {
	return m.MaxBytes > 0 && m.UsedBytes >= m.MaxBytes-m.MaxBytes/50
}

// hasJustGrown reports whether the primary of a cluster that autoscales has room. A server reports a refusal for some
// seconds after the last one, although a step of growth has removed the cause.
func (p *Plan) hasJustGrown() bool {
	memory := p.seen.memory(p.Cluster)
	return sized.Autoscales(p.Cluster) && memory.MaxBytes > 0 && !isFull(memory)
}

// volumesGrow reports whether a claim is about to request the size that the memory needs.
func (p *Plan) volumesGrow() bool {
	return slices.ContainsFunc(p.observation.Instances, func(i sizing.Instance) bool {
		claim := p.seen.Claims[i.Name]
		if claim == nil {
			return false
		}
		_, refused := p.seen.Refusals.Of(ToGrow(claim), p.seen.Now)
		return !refused && p.ExpandedVolume(claim.Spec.Resources.Requests.Storage().Value()).Preferred > 0
	})
}

// underWay reports whether maxmemory is about to rise.
func (p *Plan) underWay() bool { return p.Growing || p.reconfiguring }
