package decide

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/human"
)

// configOf returns what an instance reports about its directives; zero when the instance is unreachable.
func (rp report) configOf(m Member) instance.ConfigState {
	if !m.heard() || m.View.Status.Config == nil {
		return instance.ConfigState{}
	}
	return *m.View.Status.Config
}

// specMistake says what the operator or a server refuses in the spec; empty when the spec is accepted.
func (rp report) specMistake() string {
	if rp.obs.SpecError != "" {
		return rp.obs.SpecError + "; no pod is changed until that is corrected"
	}
	if name := rp.unknownFenced(); name != "" {
		return fmt.Sprintf("spec.fencedInstances: there is no instance %q; the instances are %v", name, rp.facts.wanted())
	}
	for _, m := range rp.obs.Members {
		if why := rp.configOf(m).Error; why != "" && !m.Pod.Reconfiguring && !m.Pod.Outdated {
			return fmt.Sprintf("spec.config: %s refuses the new directives, and keeps the previous ones: %s", m.Name, strings.ReplaceAll(why, "\n", " "))
		}
	}
	return ""
}

// configApplied returns the condition ConfigApplied: whether every instance runs with the directives and resources of the spec.
func (rp report) configApplied() metav1.Condition {
	const kind = v1alpha1.ConditionConfigApplied
	if why := rp.specMistake(); why != "" {
		return condition(kind, false, v1alpha1.ReasonSpecInvalid, "%s", why)
	}
	if obstacle := rp.obs.Size.Obstacle; obstacle.Reason != "" {
		return condition(kind, false, obstacle.Reason, "%s", obstacle.Message)
	}
	var pending, drift []string
	reason := v1alpha1.ReasonConfigDrift
	for _, m := range rp.obs.Members {
		// The backlog follows the write rate, and a burst of writes must not make a cluster unready.
		changesInPlace := m.Pod.Resizing || (m.Pod.Reconfiguring && !m.Pod.SizesBacklog)
		if m.Wanted && changesInPlace && m.heard() {
			pending = append(pending, m.Name)
		}
		for _, d := range rp.configOf(m).Drift {
			drift = append(drift, fmt.Sprintf("%s has %s %q instead of %q", m.Name, d.Name, d.Running, d.Declared))
			if reducesDurability(d) {
				reason = v1alpha1.ReasonDurabilityReduced
			}
		}
	}
	switch {
	case len(pending) > 0:
		return condition(kind, false, v1alpha1.ReasonConfigPending, "directives or resources are being changed without a restart on %s", strings.Join(pending, ", "))
	case len(drift) > 0:
		return condition(kind, false, reason, "a CONFIG SET lasts only until that server restarts, so put the change into spec.config or undo it: %s", strings.Join(drift, "; "))
	}
	return condition(kind, true, v1alpha1.ReasonConfigInForce, "no instance reports a directive that differs from the spec")
}

// reducesDurability reports whether a drift lets writes be lost that the spec would keep.
func reducesDurability(d instance.Drift) bool {
	switch d.Name {
	case "appendonly", "stop-writes-on-bgsave-error", "replica-ignore-maxmemory", "replica-read-only":
		return d.Running == "no"
	case "appendfsync":
		weakestFirst := []string{"no", "everysec", "always"}
		return slices.Index(weakestFirst, d.Running) < slices.Index(weakestFirst, d.Declared)
	case "save":
		return d.Running == ""
	case "min-replicas-to-write":
		return d.Running == "0"
	}
	return false
}

// memoryBounded returns the condition MemoryBounded: whether maxmemory keeps each server below the pod's memory limit.
func (rp report) memoryBounded() metav1.Condition {
	const kind = v1alpha1.ConditionMemoryBounded
	bounded := condition(kind, false, v1alpha1.ReasonNoMemoryLimit, "no running pod has a memory limit, so the data can outgrow its node: set spec.resources.limits.memory")
	if rp.cluster.Spec.Autoscaling != nil || !rp.cluster.Spec.Resources.Limits.Memory().IsZero() {
		bounded = condition(kind, false, v1alpha1.ReasonMaxmemoryUnknown, "no instance has reported its maxmemory yet")
	}
	bounded.Status = metav1.ConditionUnknown
	for _, m := range rp.obs.Members {
		limit, st := m.Pod.MemoryLimit, m.View.Status
		if limit == 0 || st == nil {
			continue
		}
		data, backlog, _ := desired.MemoryShares(rp.cluster, limit)
		switch {
		case m.Pod.Resizing || m.Pod.Reconfiguring || m.Pod.Outdated:
			// The limit or maxmemory is about to change, so a mismatch would only be temporary.
		case st.Memory != nil && (st.Memory.MaxBytes == 0 || st.Memory.MaxBytes > max(data, limit-backlog-v1alpha1.ServerMemory)):
			return condition(kind, false, v1alpha1.ReasonMaxmemoryTooHigh,
				"maxmemory of %s (%s) is too high for the memory limit of %s, so all instances can be OOM-killed together: leave maxmemory to the operator, which sets %s, or raise spec.resources.limits.memory",
				m.Name, human.Bytes(st.Memory.MaxBytes), human.Bytes(limit), human.Bytes(data))
		}
		bounded = condition(kind, true, v1alpha1.ReasonWithinLimit, "maxmemory keeps the servers below the memory limit of %s", human.Bytes(limit))
	}
	return bounded
}

// volumeBelowMemory returns a warning about a volume that is too small for the data that maxmemory allows; empty when all volumes
// suffice. The warning comes long before the volume is full, because not all storage can be expanded.
func (rp report) volumeBelowMemory() string {
	for _, m := range rp.obs.Members {
		data, _, _ := desired.MemoryShares(rp.cluster, m.Pod.MemoryLimit)
		if st := m.View.Status; st != nil && st.Memory != nil {
			data = st.Memory.MaxBytes
		}
		if m.Wanted && m.Volume.Bytes > 0 && m.Volume.Bytes/3 < data {
			return fmt.Sprintf("%s may hold %s of data, and its volume of %s is too small, because snapshots and the AOF need three times the data: set spec.storage.size to %dGi",
				m.Name, human.Bytes(data), human.Bytes(m.Volume.Bytes), (data>>20*3)>>10+1)
		}
	}
	return ""
}
