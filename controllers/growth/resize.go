package growth

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Sender sends requests that do not depend on each other, and returns when all have ended.
type Sender func(requests []func() error) error

// SideBySide is the Sender of the operator. Writers may be waiting, and admission may take seconds for each request.
func SideBySide(requests []func() error) error {
	failures := make([]error, len(requests))
	var sending sync.WaitGroup
	for i, request := range requests {
		sending.Go(func() { failures[i] = request() })
	}
	sending.Wait()
	return errors.Join(failures...)
}

// ResizePods resizes all running pods at once, because maxmemory waits for the last of them anyway. It requests no more
// than the API server allows for all of them, and changes only memory, which leaves the CPU to other autoscalers.
func (p *Plan) ResizePods(ctx context.Context, k pods.Keeper, send Sender) error {
	if !sized.Autoscales(k.Cluster) || p.spec.Paused {
		return nil
	}
	stepDue := slices.ContainsFunc(p.seen.Obs.Members, func(m decide.Member) bool {
		return isResizable(m) && specLimit(p.seen.Pods[m.Name]) < p.wantedLimitOf(m)
	})
	// An older probe may count on quota that another cluster has taken since.
	resizesNow := slices.ContainsFunc(p.seen.Obs.Members, func(m decide.Member) bool {
		pod := p.seen.Pods[m.Name]
		return isResizable(m) && p.nextLimit(m, pod) > specLimit(pod) && p.resizeIsDue(pod, k.Now())
	})
	var probed error
	if resizesNow || p.probeIsDue(k.Now(), stepDue || p.IsBlocked()) {
		endTurn, err := p.refreshProbe(ctx, k)
		defer endTurn()
		probed = err
	}
	var resizes []func() error
	for _, m := range p.seen.Obs.Members {
		if !isResizable(m) {
			continue
		}
		pod := p.seen.Pods[m.Name]
		switch limit := p.nextLimit(m, pod); {
		case limit == specLimit(pod):
			p.seen.Refusals.Forget(ToGrow(pod))
		case p.resizeIsDue(pod, k.Now()):
			resizes = append(resizes, func() error { return p.resizePod(ctx, k.Scope, pod, limit) })
		}
	}
	return errors.Join(probed, send(resizes))
}

// resizeIsDue reports whether to ask for a pod's resize now. Restored keys are not given up on the strength of an old refusal.
func (p *Plan) resizeIsDue(pod *corev1.Pod, now time.Time) bool {
	return p.ElectionWouldEvict() || p.seen.Refusals.Due(ToGrow(pod), now)
}

// isResizable reports whether an instance has a running pod with a memory limit.
func isResizable(m decide.Member) bool {
	return m.Pod.State == decide.PodRunning && !m.Pod.Deleting && m.Pod.MemoryLimit > 0
}

// specLimit is the memory limit in a pod's spec, which the kubelet may not have applied yet.
func specLimit(pod *corev1.Pod) int64 { return desired.Server(pod).Resources.Limits.Memory().Value() }

// wantedLimitOf is the limit that an instance should have. One that is being scaled away takes no step ahead of the others.
func (p *Plan) wantedLimitOf(m decide.Member) int64 {
	if m.Wanted {
		return p.ResizeLimit
	}
	return max(p.Size.ReachedBytes, p.Size.RestoreBytes)
}

// nextLimit is the limit to put into a pod's spec. It is never below the limit that the pod has: only a new pod has less.
func (p *Plan) nextLimit(m decide.Member, pod *corev1.Pod) int64 {
	actual, pending := desired.MemoryLimit(pod), specLimit(pod)
	if pending == actual {
		return max(actual, min(p.wantedLimitOf(m), max(p.probe.memory.Bytes, p.Size.ReachedBytes)))
	}
	// A resize is in progress. It shrinks to what the node has room for, or to a ceiling that was lowered meanwhile.
	if room := limitThatFitsNode(pod); room > actual {
		pending = min(pending, room)
	}
	return max(actual, min(pending, p.Size.TargetBytes))
}

func (p *Plan) resizePod(ctx context.Context, s *scope.Scope, pod *corev1.Pod, limit int64) error {
	// The resize subresource ignores annotations. The record comes first: without it, the limit would pass for admission's.
	var err error
	if sized.RequestedLimit(pod) < limit {
		recorded := pod.DeepCopy()
		sized.SetRequestedLimit(recorded, limit)
		err = s.Client.Patch(ctx, recorded, client.MergeFrom(pod))
	}
	if err == nil {
		err = p.requestResize(ctx, s.Client, pod, limit)
	}
	switch {
	case err == nil:
		p.seen.Refusals.Forget(ToGrow(pod))
	case owned.Refused(err):
		p.seen.Refusals.Note(ToGrow(pod), owned.RefusalInWords(err), s.Now())
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("resize pod %s: %w", pod.Name, err)
	}
	return nil
}

// requestResize sends one resize. Its error satisfies owned.Refused whenever the pod does not get the limit for good.
func (p *Plan) requestResize(
	ctx context.Context, api client.Client, pod *corev1.Pod, limit int64, opts ...client.SubResourcePatchOption,
) error {
	next := pod.DeepCopy()
	server, before := desired.Server(next), desired.Server(pod).Resources
	server.Resources = sized.WithMemory(p.Cluster, before, limit)
	if request := before.Requests.Memory(); limit > specLimit(pod) && request.Cmp(*server.Resources.Requests.Memory()) > 0 {
		server.Resources.Requests[corev1.ResourceMemory] = *request // admission has raised the request, and that stays
	}
	err := api.SubResource("resize").Patch(ctx, next, client.StrategicMergeFrom(pod), opts...)
	switch {
	case apierrors.IsNotFound(err):
		// Kubernetes before 1.33 has no such subresource. If instead the pod is gone, its refusal goes with it.
		return apierrors.NewBadRequest("pods/resize: " + err.Error())
	case err == nil && specLimit(next) < limit:
		return apierrors.NewBadRequest(fmt.Sprintf("admission lowers the memory limit of %s to %s", pod.Name, spell(specLimit(next))))
	}
	return err
}

// nodeShortage matches the kubelet's message for a resize that is deferred or infeasible for lack of memory. The numbers
// are memory requests in bytes, and "used" leaves out the pod itself. Only the message has them.
var nodeShortage = regexp.MustCompile(`memory, requested: \d+,(?: used: (\d{1,18}),)? capacity: (\d{1,18})`)

// limitThatFitsNode is the largest limit for which the kubelet says that a pod's node has room, or 0 if it does not say.
func limitThatFitsNode(pod *corev1.Pod) int64 {
	pending, request := pendingResize(pod), desired.Server(pod).Resources.Requests.Memory().Value()
	if pending == nil || request == 0 {
		return 0
	}
	numbers := nodeShortage.FindStringSubmatch(pending.Message)
	if numbers == nil {
		return 0
	}
	used, _ := strconv.ParseInt(numbers[1], 10, 64) // absent for an infeasible resize, and then 0
	capacity, _ := strconv.ParseInt(numbers[2], 10, 64)
	room := capacity - used - requestsBesideServer(pod)
	if room >= request {
		return specLimit(pod)
	}
	limit := int64(float64(room) / float64(request) * float64(specLimit(pod)))
	return max(limit, 0) / mebibyte * mebibyte
}

// requestsBesideServer is the memory that a pod requests for its sidecars and its overhead.
func requestsBesideServer(pod *corev1.Pod) int64 {
	sum := pod.Spec.Overhead.Memory().Value()
	for _, container := range pod.Spec.Containers {
		if container.Name != desired.ContainerName {
			sum += container.Resources.Requests.Memory().Value()
		}
	}
	for _, container := range pod.Spec.InitContainers {
		if container.RestartPolicy != nil {
			sum += container.Resources.Requests.Memory().Value()
		}
	}
	return sum
}

// pendingResize is the kubelet's objection to the resize in a pod's spec, or nil. An objection to an earlier resize stays
// on the pod for a moment, and does not count.
func pendingResize(pod *corev1.Pod) *corev1.PodCondition {
	condition := podCondition(pod, corev1.PodResizePending)
	if condition == nil {
		return nil
	}
	if condition.ObservedGeneration != 0 && condition.ObservedGeneration < pod.Generation {
		return nil
	}
	return condition
}

// podCondition returns a condition of a pod if it is true, and nil otherwise.
func podCondition(pod *corev1.Pod, kind corev1.PodConditionType) *corev1.PodCondition {
	for i, condition := range pod.Status.Conditions {
		if condition.Type == kind && condition.Status == corev1.ConditionTrue {
			return &pod.Status.Conditions[i]
		}
	}
	return nil
}
