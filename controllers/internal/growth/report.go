package growth

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/human"
	"github.com/lockstep-db/lockstep/controllers/internal/scope"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
	"github.com/lockstep-db/lockstep/internal/sizing"
)

// memory is how full the primary is, or was when it was last heard.
func (s Seen) memory(c *v1alpha1.LockstepCluster) v1alpha1.MemoryStatus {
	primary, _ := s.Obs.Member(c.Status.Primary)
	if !s.hears(c, primary) || primary.View.Status.Memory == nil || primary.View.Status.BootID != c.Status.PrimaryBootID {
		return c.Status.Memory
	}
	m := primary.View.Status.Memory
	memory := v1alpha1.MemoryStatus{
		Usage: human.Bytes(m.UsedBytes), UsedBytes: m.UsedBytes, MaxBytes: m.MaxBytes, LimitBytes: primary.Pod.MemoryLimit,
	}
	if m.MaxBytes > 0 {
		memory.Usage += "/" + human.Bytes(m.MaxBytes)
	}
	return memory
}

// Report puts status.memory and the condition CanGrow into the next status.
func (p *Plan) Report(next *v1alpha1.LockstepCluster) {
	next.Status.Memory = p.seen.memory(next)
	if next.Spec.Autoscaling == nil {
		meta.RemoveStatusCondition(&next.Status.Conditions, v1alpha1.ConditionCanGrow)
		return
	}
	condition := metav1.Condition{Type: v1alpha1.ConditionCanGrow, Status: metav1.ConditionFalse, ObservedGeneration: next.Generation}
	condition.Reason, condition.Message = p.canGrow()
	if condition.Reason == v1alpha1.ReasonGrowing || condition.Reason == v1alpha1.ReasonBelowCeiling {
		condition.Status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&next.Status.Conditions, condition)
}

func (p *Plan) canGrow() (reason, message string) {
	reached, target, ceiling := spell(p.Size.ReachedBytes), spell(p.Size.TargetBytes), spell(sized.Ceiling(p.Cluster))
	switch {
	case p.Size.Held:
		return v1alpha1.ReasonAtCeiling, fmt.Sprintf("the instances have more than the ceiling of %s, which is held back", ceiling)
	case p.Growing, p.reconfiguring && p.Size.ReachedBytes == p.Size.TargetBytes && p.Obstacle == sizing.AtCeiling:
		return v1alpha1.ReasonGrowing, fmt.Sprintf("the memory limit grows to %s; the ceiling is %s", target, ceiling)
	}
	switch p.Obstacle {
	case sizing.AtCeiling:
		return v1alpha1.ReasonAtCeiling, fmt.Sprintf(
			"the memory limit has reached the ceiling of %s: for more data, raise spec.autoscaling.maxMemoryLimit", ceiling)
	case sizing.Frozen:
		if p.seen.Obs.SpecError != "" {
			return v1alpha1.ReasonSpecInvalid, "no pod is resized until the spec is corrected; the condition Stalled names the mistake"
		}
		return v1alpha1.ReasonPaused, "no pod is resized while the cluster is paused: set spec.paused to false"
	case sizing.NodeFull:
		return v1alpha1.ReasonNodeFull, p.nodeFull()
	case sizing.Refused:
		refusal, _ := p.seen.Refusals.of(p.seen.Pods[p.Hindered])
		return v1alpha1.ReasonResizeRefused, fmt.Sprintf(
			"the API server refuses to resize %s from %s to %s; raise the quota or the LimitRange, and growth goes on: %s",
			p.Hindered, reached, target, refusal.why)
	case sizing.VolumeTooSmall:
		return v1alpha1.ReasonVolumesCannotGrow, p.volumeTooSmall()
	default:
		return v1alpha1.ReasonBelowCeiling, fmt.Sprintf("the memory limit is %s, and can grow to %s", reached, ceiling)
	}
}

func (p *Plan) nodeFull() string {
	problem := fmt.Sprintf("%s cannot be resized to %s on its node", p.Hindered, spell(p.Size.TargetBytes))
	switch {
	case p.Size.Outage != nil:
		return fmt.Sprintf("%s, so a new pod looks for another node for up to %s", problem, human.Duration(sizing.LongestOutage))
	case p.Size.NextOutageAt != nil:
		return fmt.Sprintf("%s, and a new pod has found no other: free memory on that node, or add a node; the next attempt is at %s",
			problem, p.Size.NextOutageAt.UTC().Format("15:04 MST"))
	}
	return problem + ": free memory on that node; the operator moves a pod only while three or more instances " +
		"are ready and the quorum can spare one"
}

func (p *Plan) volumeTooSmall() string {
	if p.Cluster.Spec.Storage.Ephemeral {
		need := specOf(p.Cluster, p.seen).Plan.Volume(sized.Ceiling(p.Cluster))
		return fmt.Sprintf("%s may use %s of ephemeral storage, and data needs three times its size: "+
			"set spec.resources.limits.ephemeral-storage to %dGi",
			p.Hindered, human.Bytes(ephemeralLimit(p.seen.Pods[p.Hindered])), need>>30+1)
	}
	claim := p.seen.Claims[p.Hindered]
	problem := fmt.Sprintf("the volume of %s has %v, and data needs three times its size", p.Hindered, claim.Status.Capacity.Storage())
	if sized.ExpandsOnlyOffline(claim) {
		return problem + "; " + sized.OfflineAdvice
	}
	refusal, _ := p.seen.Refusals.of(claim)
	return fmt.Sprintf("%s; let its storage class expand volumes, or name another in spec.storage.className: %s",
		problem, cmp.Or(refusal.why, scope.Shortened(desired.FailsToGrow(claim, p.seen.Now))))
}

// limitField is the field of the spec that bounds the memory.
func (p *Plan) limitField() string {
	if p.Cluster.Spec.Autoscaling != nil {
		return "spec.autoscaling.maxMemoryLimit"
	}
	return "spec.resources.limits.memory"
}

func (p *Plan) wantedLimit() string {
	return spell(cmp.Or(sized.Ceiling(p.Cluster), sized.Floor(p.Cluster)))
}

func (p *Plan) doesNotFit() decide.Problem {
	return decide.Problem{Reason: v1alpha1.ReasonDataDoesNotFit, Message: fmt.Sprintf(
		"the data does not fit a memory limit of %s, so the pods keep their memory, and none is replaced: "+
			"set %s to %s or more, or delete keys",
		p.wantedLimit(), p.limitField(), spell(p.FittingLimit))}
}

func (p *Plan) aofDoesNotFit() decide.Problem {
	return decide.Problem{Reason: v1alpha1.ReasonDataDoesNotFit, Message: fmt.Sprintf(
		"the AOF still holds deleted keys, and a pod with a memory limit of %s could not load it, so none is replaced: "+
			"run BGREWRITEAOF on %s",
		p.wantedLimit(), strings.Join(p.AwaitsRewrite, ", "))}
}

func (p *Plan) infeasible(instance string) decide.Problem {
	why := ""
	if pending := resizePending(p.seen.Pods[instance]); pending != nil && pending.Message != "" {
		why = " (" + scope.Shortened(pending.Message) + ")"
	}
	return decide.Problem{Reason: v1alpha1.ReasonResizeInfeasible, Message: fmt.Sprintf(
		"no node is large enough for spec.resources, so the resize has stopped at %s%s: lower spec.resources; "+
			"if a node autoscaler can add a larger node, replace the pods with: kubectl lockstep restart --namespace %s %s",
		instance, why, p.Cluster.Namespace, p.Cluster.Name)}
}

// ephemeralLimitTooLow warns of a limit at which the kubelet would evict the pods for their snapshots. All instances
// save by the same rules, so all copies of the data could go together.
func (p *Plan) ephemeralLimitTooLow() string {
	if !p.Cluster.Spec.Storage.Ephemeral {
		return ""
	}
	for _, m := range p.seen.Obs.Members {
		limit, st := ephemeralLimit(p.seen.Pods[m.Name]), m.View.Status
		if limit == 0 || st == nil {
			continue
		}
		var snapshot int64
		if st.Memory != nil {
			snapshot = st.Memory.MaxBytes
		}
		if st.Volume != nil {
			snapshot = max(snapshot, st.Volume.NextSnapshotBytes)
		}
		if snapshot > limit/3 {
			return fmt.Sprintf("the kubelet evicts %s above %s of ephemeral storage, and snapshots need three times the data: "+
				"set spec.resources.limits.ephemeral-storage to %dGi", m.Name, human.Bytes(limit), (snapshot>>20*3)>>10+1)
		}
	}
	return ""
}

func (p *Plan) volumesAboveSpec() string {
	if p.Size.VolumeBytes == 0 {
		return ""
	}
	return fmt.Sprintf("; spec.storage.size (%v) is a minimum, which the volumes of %s already meet",
		&p.Cluster.Spec.Storage.Size, human.Bytes(p.Size.VolumeBytes))
}

// ReportProblems adds what a person has to mend, and no other decision needs to know.
func (p *Plan) ReportProblems(s *scope.Scope) {
	source := p.seen.source(p.Cluster)
	if source == nil || !source.SourceTooLarge || p.underWay() || p.Obstacle == sizing.NoObstacle {
		return
	}
	_, remedy := p.canGrow()
	s.Problem(v1alpha1.ReasonSourceTooLarge,
		"the source has more data than this cluster can hold, so the cluster stays disconnected and keeps its data: %s", remedy)
}

// AnnounceEviction warns that a cache will evict keys for a lower limit, and reports whether it will.
func (p *Plan) AnnounceEviction(s *scope.Scope) bool {
	if p.Size.Held || p.FittingLimit == 0 {
		return false
	}
	s.Warn("KeysWillBeEvicted", "Resize",
		"the cache holds %s, and evicts keys to fit a memory limit of %s; to keep all of them, set %s to %s",
		human.Bytes(p.UsedBytes), p.wantedLimit(), p.limitField(), spell(p.FittingLimit))
	return true
}

// AnnounceSteps writes an event for each step from an earlier size to the one that was just stored.
func (p *Plan) AnnounceSteps(s *scope.Scope, was v1alpha1.SizeStatus) {
	now := p.Size
	if was.ReachedBytes > 0 && now.ReachedBytes > 0 && now.TargetBytes > was.TargetBytes {
		s.Note("MemoryGrowing", "Grow", "the memory limit grows from %s to %s, because %s",
			spell(was.TargetBytes), spell(now.TargetBytes), p.causeOfStep(was))
	}
	if was.ReachedBytes > 0 && now.ReachedBytes > was.ReachedBytes {
		data, _, _ := desired.MemoryShares(p.Cluster, now.ReachedBytes)
		s.Note("MemoryGrown", "Grow", "the instances have %s, so maxmemory rises to %s", spell(now.ReachedBytes), human.Bytes(data))
	}
	switch outage := now.Outage; {
	case outage != nil && was.Outage == nil && outage.Reason == v1alpha1.OutageReschedule:
		s.NoteOf(outage.Instance, "Rescheduling", "Grow", "%s gets a new pod, because it cannot be resized on its node", outage.Instance)
	case outage != nil && was.Outage == nil:
		s.NoteOf(outage.Instance, "ExpandingOffline", "Grow", "%s is stopped until its volume has been expanded", outage.Instance)
	case was.Outage != nil && now.NextOutageAt != nil:
		s.WarnOf(was.Outage.Instance, "GrowthPostponed", "Grow",
			"%s could not grow, and returns with its earlier size", was.Outage.Instance)
	}
}

func (p *Plan) causeOfStep(was v1alpha1.SizeStatus) string {
	obs := p.input
	switch {
	case !p.Size.LastOOMKill.Equal(was.LastOOMKill):
		return "an instance was OOM-killed"
	case obs.RestoreBytes > p.UsedBytes:
		return "the restore needs about " + human.Bytes(obs.RestoreBytes)
	case obs.ExpectedBytes > p.UsedBytes:
		return human.Bytes(obs.ExpectedBytes) + " of data is expected"
	case p.Size.TargetBytes == sized.Floor(p.Cluster):
		return "that is the minimum in the spec"
	}
	return "the data takes " + human.Bytes(p.UsedBytes)
}

// spell writes a limit exactly, as it would stand in the spec.
func spell(limit int64) string { return new(sized.Quantity(limit)).String() }
