package growth

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/internal/human"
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
	wasGrowing := false
	if before := meta.FindStatusCondition(p.Cluster.Status.Conditions, v1alpha1.ConditionCanGrow); before != nil {
		wasGrowing = before.Reason == v1alpha1.ReasonGrowing
	}
	switch ceiling := spell(p.spec.Ceiling); {
	case p.Size.Held:
		condition.Reason = v1alpha1.ReasonAtCeiling
		condition.Message = fmt.Sprintf("the instances have more memory than the new ceiling of %s, "+
			"which the operator applies once it has seen that the data fits; if this lasts, delete keys or raise the ceiling", ceiling)
	case p.Growing, wasGrowing && p.reconfiguring:
		condition.Status, condition.Reason = metav1.ConditionTrue, v1alpha1.ReasonGrowing
		condition.Message = fmt.Sprintf("the memory limit grows to %s%s; the ceiling is %s",
			spell(min(p.Size.TargetBytes, p.Bound.Limit)), p.awaitedVolume(), ceiling)
	case p.CanGrow():
		condition.Status, condition.Reason = metav1.ConditionTrue, v1alpha1.ReasonBelowCeiling
		condition.Message = fmt.Sprintf("the memory limit is %s, and can grow to %s", spell(p.Size.ReachedBytes), spell(p.Bound.Limit))
		if p.Bound.Obstacle != sizing.Ceiling {
			_, why := p.obstacle()
			condition.Message += fmt.Sprintf(", but not to the ceiling of %s: %s", ceiling, why)
		}
	default:
		condition.Reason, condition.Message = p.obstacle()
	}
	meta.SetStatusCondition(&next.Status.Conditions, condition)
}

// awaitedVolume names a volume whose expansion holds up the present step. It is empty if there is none.
func (p *Plan) awaitedVolume() string {
	for _, i := range p.observation.Instances {
		switch {
		case i.Volume.Bytes >= p.spec.Plan.Volume(min(p.Size.TargetBytes, p.Bound.Limit)):
		case i.Volume.Expansion == sizing.ExpansionAwaitsMount:
			return fmt.Sprintf(" once the node has expanded the file system of %s (FileSystemResizePending)", i.Name)
		case i.Volume.Expansion != sizing.ExpansionNone:
			return fmt.Sprintf(" once the volume of %s has been expanded", i.Name)
		}
	}
	return ""
}

// obstacle describes what stops the growth at p.Bound. Each message ends with Kubernetes' own words, if there are any.
func (p *Plan) obstacle() (reason, message string) {
	name, bound := p.Bound.Instance, spell(p.Bound.Limit)
	switch p.Bound.Obstacle {
	case sizing.Paused:
		if p.seen.Obs.SpecError != "" {
			return v1alpha1.ReasonSpecInvalid, "no pod is resized until the spec is corrected; the condition Stalled names the mistake"
		}
		return v1alpha1.ReasonPaused, "no pod is resized while the cluster is paused: set spec.paused to false"
	case sizing.Admission:
		why := p.probe.memory.Cause
		if name != "" {
			refusal, _ := p.seen.Refusals.Of(ToGrow(p.seen.Pods[name]), p.seen.Now)
			why = refusal.Why
		}
		return v1alpha1.ReasonResizeRefused, fmt.Sprintf(
			"the API server refuses a memory limit above %s, and growth resumes once it allows more: %s", bound, scope.Shortened(why))
	case sizing.Node:
		return v1alpha1.ReasonNodeFull, fmt.Sprintf(
			"the node of %s cannot give the pod more than %s; free memory on that node, or, if you have a node autoscaler, "+
				"raise spec.resources.limits.memory and run kubectl lockstep restart; the kubelet says: %s",
			name, bound, kubeletsObjection(p.seen.Pods[name]))
	case sizing.VolumeSize:
		return v1alpha1.ReasonVolumesCannotGrow, p.volumeTooSmall(name)
	case sizing.Ceiling, sizing.NoObstacle:
	}
	return v1alpha1.ReasonAtCeiling, fmt.Sprintf(
		"the memory limit has reached the ceiling of %s: for more data, raise spec.autoscaling.maxMemoryLimit", spell(p.spec.Ceiling))
}

// kubeletsObjection quotes the condition that holds up a pod's resize.
func kubeletsObjection(pod *corev1.Pod) string {
	condition := cmp.Or(pendingResize(pod), podCondition(pod, corev1.PodResizeInProgress))
	switch {
	case condition == nil:
		return "the kubelet gives no reason"
	case condition.Message == "":
		return strings.TrimSpace(fmt.Sprint(condition.Type, " ", condition.Reason))
	}
	return scope.Shortened(condition.Reason + ": " + condition.Message)
}

func (p *Plan) volumeTooSmall(name string) string {
	if p.Cluster.Spec.Storage.Ephemeral {
		return fmt.Sprintf("%s may use %s of ephemeral storage, and the data needs three times its size: "+
			"set spec.resources.limits.ephemeral-storage to %dGi",
			name, human.Bytes(ephemeralLimit(p.seen.Pods[name])), p.spec.Plan.Volume(p.spec.Ceiling)/gibibyte+1)
	}
	claim, volume := p.seen.Claims[name], p.Instance(name).Volume
	problem := fmt.Sprintf("the ceiling needs volumes of %dGi, but the volume of %s",
		(p.spec.Plan.Volume(p.spec.Ceiling)+gibibyte-1)/gibibyte, name)
	if why := ExpansionFailure(claim, p.seen.Now); why != "" {
		return fmt.Sprintf("%s stays at %s; Kubernetes keeps retrying, which helps if the storage limits how often volumes expand, "+
			"and a larger spec.storage.size needs fewer expansions; the storage reports: %s",
			problem, human.Bytes(volume.Bytes), scope.Shortened(why))
	}
	if volume.Expansion == sizing.ExpansionOffline && !p.ExpandsOffline {
		return fmt.Sprintf("%s has %s; %s", problem, human.Bytes(volume.Bytes), sized.OfflineAdvice)
	}
	refusal, _ := p.seen.Refusals.Of(ToGrow(claim), p.seen.Now)
	return fmt.Sprintf("%s cannot exceed %s; growth resumes once the API server allows a larger claim: %s",
		problem, human.Bytes(volume.MaxBytes), scope.Shortened(cmp.Or(refusal.Why, p.probe.volume.Cause)))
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
		"the data does not fit a memory limit of %s, so the pods keep their current limit: "+
			"set %s to %s or more, or delete keys",
		p.wantedLimit(), p.limitField(), spell(p.FittingLimit))}
}

func (p *Plan) aofDoesNotFit() decide.Problem {
	return decide.Problem{Reason: v1alpha1.ReasonAwaitsAOFRewrite, Message: fmt.Sprintf(
		"the AOF still holds deleted keys, and a pod with a memory limit of %s could not load it, so no pod is replaced before "+
			"a rewrite. A flush since the limit was lowered postpones that, so that it can be undone. Not to wait, run BGREWRITEAOF on %s",
		p.wantedLimit(), strings.Join(p.AwaitsRewrite, ", "))}
}

func (p *Plan) awaitsBase() decide.Problem {
	return decide.Problem{Reason: v1alpha1.ReasonAwaitsBaseBackup, Message: fmt.Sprintf(
		"the archive may hold deleted keys that a pod with a memory limit of %s could not restore, so no pod is replaced "+
			"before a new base backup is complete: if that takes long, read the condition BackupCurrent",
		p.wantedLimit())}
}

func (p *Plan) infeasible(instance string) decide.Problem {
	why := ""
	if pending := pendingResize(p.seen.Pods[instance]); pending != nil && pending.Message != "" {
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
	cannotGrow := sized.Autoscales(p.Cluster) && !p.CanGrow() && !p.underWay()
	if source == nil || !source.SourceTooLarge || !cannotGrow {
		return
	}
	_, remedy := p.obstacle()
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
		s.Note("MemoryGrowing", "Grow", "the memory limit grows from %s to %s, because %s; kubectl lockstep keys %s shows what fills it",
			spell(was.TargetBytes), spell(now.TargetBytes), p.causeOfStep(was), p.Cluster.Name)
	}
	if was.ReachedBytes > 0 && now.ReachedBytes > was.ReachedBytes {
		data, _, _ := desired.MemoryShares(p.Cluster, now.ReachedBytes)
		s.Note("MemoryGrown", "Grow", "the instances have %s, so maxmemory rises to %s", spell(now.ReachedBytes), human.Bytes(data))
	}
	if now.ReachedBytes > 0 && now.ReachedBytes < min(was.ReachedBytes, p.spec.Ceiling) {
		s.Warn("MemoryReduced", "Grow",
			"not every instance can get %s, so maxmemory falls to %s; the data still fits, and the condition CanGrow names the obstacle",
			spell(was.ReachedBytes), human.Bytes(p.spec.Plan.MaxMemory(now.ReachedBytes)))
	}
	switch outage := now.Outage; {
	case outage != nil && was.Outage == nil:
		s.NoteOf(outage.Instance, "ExpandingOffline", "Grow", "%s is stopped until its volume has been expanded", outage.Instance)
	case was.Outage != nil && now.NextOutageAt != nil:
		s.WarnOf(was.Outage.Instance, "GrowthPostponed", "Grow",
			"the storage did not expand the volume of %s while that instance was stopped, so the operator starts it again, "+
				"and retries later; kubectl describe pvc may say why", was.Outage.Instance)
	}
}

func (p *Plan) causeOfStep(was v1alpha1.SizeStatus) string {
	obs := p.observation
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
