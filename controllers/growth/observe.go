package growth

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/inplace"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func specOf(c *v1alpha1.LockstepCluster, seen Seen) sizing.Spec {
	spec := sizing.Spec{
		Floor: sized.Floor(c), Ceiling: sized.Ceiling(c), SyncReplicas: c.Status.PromisedReplicas(),
		// The volatile policies do not count: they refuse writes when no key has a TTL.
		Cache:  strings.HasPrefix(strings.ToLower(strings.Trim(string(c.Spec.Config["maxmemory-policy"]), ` "'`)), "allkeys-"),
		Paused: lifecycle.Paused(c) || seen.Obs.SpecError != "",
	}
	if !c.Spec.Storage.Ephemeral {
		spec.VolumeBytes = c.Spec.Storage.Size.Value()
	}
	asked := *c
	asked.Status.Size = v1alpha1.SizeStatus{VolumeBytes: c.Status.Size.VolumeBytes}
	spec.Plan = memoryPlan{sized.Base(&asked)}
	return spec
}

// memoryPlan divides limits as the spec of a cluster asks.
type memoryPlan struct{ cluster *v1alpha1.LockstepCluster }

func (p memoryPlan) MaxMemory(limit int64) int64 {
	if _, stated := p.cluster.Spec.Config["maxmemory"]; stated {
		return p.Loadable(limit) // a stated maxmemory does not change with the limit
	}
	data, _, _ := desired.MemoryShares(p.cluster, limit)
	return data
}

func (p memoryPlan) Loadable(limit int64) int64 {
	data, backlog, _ := desired.MemoryShares(p.cluster, limit)
	return max(data, limit-backlog-v1alpha1.ServerMemory)
}

func (p memoryPlan) Volume(limit int64) int64 {
	const most = 1 << 60 // more would overflow
	data, _, _ := desired.MemoryShares(p.cluster, limit)
	return 3*min(data, most) + min(p.cluster.Spec.Replication.Backlog.Disk.Value(), most)
}

func (s Seen) observation(c *v1alpha1.LockstepCluster, bounds probe) sizing.Observation {
	recovery := c.Status.Recovery
	obs := sizing.Observation{
		AdmittedLimit: bounds.memory.Bytes,
		ExpectedBytes: bytesIn(c.Annotations[v1alpha1.AnnotationExpectedData]),
		Restoring:     desired.BeforeFirstPrimary(c) || (recovery != nil && recovery.Phase == v1alpha1.RecoveryRestoring),
	}
	if memory := s.memory(c); memory.UsedBytes > 0 {
		obs.LastUsage = &sizing.Usage{Bytes: memory.UsedBytes, Limit: cmp.Or(memory.LimitBytes, sizing.Unbounded)}
	}
	if source := s.source(c); source != nil {
		obs.ExpectedBytes = max(obs.ExpectedBytes, source.SourceBytes)
	}
	if backup := c.Status.Backup; c.Spec.Backup != nil && backup != nil && backup.LastBase != nil {
		obs.Archive = &sizing.Archive{SizeBase: backup.SizeBase}
	}
	serving := decide.Serving(c, s.Obs, s.Now)
	for _, m := range s.Obs.Members {
		if result := m.Pod.Seed.Result; result != nil && result.Outcome == control.NeedsMemory {
			obs.RestoreBytes = max(obs.RestoreBytes, result.MemoryBytes)
		}
		if s.hears(c, m) && m.View.Status.Memory != nil && m.View.Status.Memory.WantedBytes > 0 {
			obs.ExpectedBytes = max(obs.ExpectedBytes, m.View.Status.Memory.UsedBytes+m.View.Status.Memory.WantedBytes)
		}
		i := s.instance(c, m, slices.Contains(serving, m.Name))
		i.Volume = s.volume(c, m.Name, bounds)
		if m.Wanted {
			obs.Instances = append(obs.Instances, i)
		} else {
			obs.Surplus = append(obs.Surplus, i)
		}
	}
	return obs
}

func (s Seen) hears(c *v1alpha1.LockstepCluster, m decide.Member) bool {
	return m.Verdict(s.Now, c.Spec.Failover.DetectionTimeout.Duration) == liveness.Heard
}

// source is what the primary knows of the server that it follows; nil when it follows none.
func (s Seen) source(c *v1alpha1.LockstepCluster) *instance.OriginState {
	if primary, _ := s.Obs.Member(c.Status.Primary); s.hears(c, primary) && primary.View.Status.Writes == instance.WritesOrigin {
		return primary.View.Status.Origin
	}
	return nil
}

func (s Seen) instance(c *v1alpha1.LockstepCluster, m decide.Member, serving bool) sizing.Instance {
	i := sizing.Instance{Name: m.Name, Primary: m.Name == c.Status.Primary, Serving: serving, Pod: s.podState(c, m)}
	i.Silent = m.Verdict(s.Now, c.Spec.Failover.DetectionTimeout.Duration).Lost()
	if s.hears(c, m) && m.View.Status.Memory != nil {
		memory := m.View.Status.Memory
		i.UsedBytes, i.MaxMemory, i.ReplayBytes = memory.UsedBytes, memory.MaxBytes, memory.ReplayBytes
		i.Loaded = m.View.Status.Loading == nil
	}
	pod := s.Pods[m.Name]
	if pod == nil {
		return i
	}
	i.OOMKilledAt = lastOOMKill(pod)
	i.Limit = cmp.Or(m.Pod.MemoryLimit, sizing.Unbounded)
	i.RequestedLimit = min(i.Limit, requestedLimit(c, pod))
	i.HasOldData = sized.LoadLimit(pod) > 0 && !serving
	i.Resize = s.resizeState(pod)
	return i
}

// requestedLimit is the limit that the operator has requested for a pod, or Unbounded if only the pod's own limit tells.
func requestedLimit(c *v1alpha1.LockstepCluster, pod *corev1.Pod) int64 {
	if limit := sized.RequestedLimit(pod); limit > 0 {
		return limit
	}
	fixed := sized.Base(c).Spec.Resources.Limits.Memory().Value() // during a hold, that is the held limit
	hasFixedLimit := c.Spec.Autoscaling == nil && fixed > 0
	if hasFixedLimit && desired.MemoryLimit(pod) != fixed && !desired.ResourcesChanged(c, pod) {
		return fixed
	}
	return sizing.Unbounded
}

func (s Seen) resizeState(pod *corev1.Pod) sizing.ResizeState {
	if _, refused := s.Refusals.Of(ToGrow(pod), s.Now); refused {
		return sizing.ResizeRefused
	}
	actual := desired.MemoryLimit(pod)
	switch {
	case specLimit(pod) == actual, limitThatFitsNode(pod) > actual:
		return sizing.ResizeUnblocked
	case pendingResize(pod) != nil, inplace.ResizeFails(pod, s.Now, inplace.GrowthPatience):
		return sizing.ResizeBlocked
	}
	return sizing.ResizeUnblocked
}

func (s Seen) podState(c *v1alpha1.LockstepCluster, m decide.Member) sizing.PodState {
	switch pod := m.Pod; {
	case pod.NodeLost, pod.Kept, pod.Rejected, slices.Contains(c.Spec.FencedInstances, m.Name):
		return sizing.PodDown
	case pod.State == decide.PodMissing && (c.Spec.Hibernated || slices.ContainsFunc(c.Status.Problems, isRefusal)):
		return sizing.PodDown
	case pod.Deleting || (pod.State != decide.PodPending && pod.State != decide.PodRunning):
		return sizing.PodAbsent
	case pod.State == decide.PodPending:
		return sizing.PodPending
	case pod.Trouble != "" && !s.hears(c, m):
		return sizing.PodDown
	}
	return sizing.PodRunning
}

func isRefusal(problem v1alpha1.ProblemStatus) bool {
	return problem.Reason == v1alpha1.ReasonObjectRefused && problem.GoneAt == nil
}

// lastOOMKill looks at the server and at the container that restores its data, but not at sidecars.
func lastOOMKill(pod *corev1.Pod) (last time.Time) {
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if status.Name != desired.ContainerName && status.Name != desired.SeedContainerName {
			continue
		}
		for _, end := range []*corev1.ContainerStateTerminated{status.State.Terminated, status.LastTerminationState.Terminated} {
			if end != nil && end.Reason == "OOMKilled" && end.FinishedAt.After(last) {
				last = end.FinishedAt.Time
			}
		}
	}
	return last
}

func (s Seen) volume(c *v1alpha1.LockstepCluster, name string, bounds probe) sizing.Volume {
	if c.Spec.Storage.Ephemeral {
		bytes := cmp.Or(ephemeralLimit(s.Pods[name]), sizing.Unbounded)
		return sizing.Volume{Bytes: bytes, MaxBytes: bytes}
	}
	claim := s.Claims[name]
	if claim == nil {
		return sizing.Volume{}
	}
	requested, capacity := claim.Spec.Resources.Requests.Storage().Value(), claim.Status.Capacity.Storage().Value()
	v := sizing.Volume{Bytes: capacity, GrantedBytes: min(requested, capacity), MaxBytes: max(bounds.volume.Bytes, requested, capacity)}
	if claim.DeletionTimestamp == nil {
		v.RecordedLimit = bytesIn(claim.Annotations[v1alpha1.AnnotationMemoryLimit])
	}
	switch {
	case sized.ExpandsOnlyOffline(claim):
		v.Expansion = sizing.ExpansionOffline
	case sized.AwaitsMount(claim):
		v.Expansion = sizing.ExpansionAwaitsMount
	case capacity > 0 && capacity < requested:
		v.Expansion = sizing.ExpansionPending
	}
	if _, refused := s.Refusals.Of(ToGrow(claim), s.Now); refused {
		v.MaxBytes = max(requested, capacity)
	}
	if ExpansionFailure(claim, s.Now) != "" {
		v.MaxBytes = capacity
	}
	return v
}

// ExpansionFailure returns why the storage does not give a claim the size that it requests. It is empty while the
// expansion makes progress, or only waits for the pod to stop.
func ExpansionFailure(claim *corev1.PersistentVolumeClaim, now time.Time) string {
	if sized.ExpandsOnlyOffline(claim) {
		return ""
	}
	if sized.AwaitsMount(claim) {
		// The storage driver has finished, so an error of its own is outdated. An error of the node counts.
		claim = claim.DeepCopy()
		claim.Status.Conditions = slices.DeleteFunc(claim.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool {
			return c.Type == corev1.PersistentVolumeClaimControllerResizeError
		})
	}
	return desired.FailsToGrow(claim, now)
}

// ephemeralLimit is the disk space at which the kubelet evicts a pod, whoever has set it; 0 when there is no such
// limit. An emptyDir counts against the sum of the containers' limits.
func ephemeralLimit(pod *corev1.Pod) (bytes int64) {
	if pod == nil {
		return 0
	}
	for _, container := range pod.Spec.Containers {
		bytes += container.Resources.Limits.StorageEphemeral().Value()
	}
	return bytes
}
