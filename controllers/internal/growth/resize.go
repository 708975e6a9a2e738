package growth

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/owned"
	"github.com/lockstep-db/lockstep/controllers/internal/scope"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
	"github.com/lockstep-db/lockstep/internal/sizing"
)

const (
	// causeNodeCapacity is how newer API servers refuse a resize that the kubelet would find infeasible.
	causeNodeCapacity = "NodeCapacity"
	// nodeWithoutResize is how they refuse one for a kubelet that reports no resources. That has no cause of its own.
	nodeWithoutResize = "node without support for resize"
)

// ResizePods asks for the stored target on all pods at once: maxmemory waits for the last of them anyway. It changes
// only their memory, which leaves the CPU to other autoscalers.
func (p *Plan) ResizePods(ctx context.Context, s *scope.Scope) error {
	if !sized.Autoscales(s.Cluster) || p.Obstacle == sizing.Frozen || s.Obs.SpecError != "" {
		return nil
	}
	target := s.Cluster.Status.Size.TargetBytes
	var failures []error
	for _, m := range s.Obs.Members {
		pod := s.Pods[m.Name]
		switch {
		case pod == nil:
		case desired.Server(pod).Resources.Limits.Memory().Value() == target:
			p.seen.Refusals.Forget(pod)
		case m.Pod.State != decide.PodRunning || m.Pod.Deleting:
		case m.Pod.MemoryLimit == 0 || m.Pod.MemoryLimit > target: // only a new pod can have less
		case p.seen.Refusals.Due(pod, s.Now()):
			failures = append(failures, p.resizePod(ctx, s, pod, target))
		}
	}
	return errors.Join(failures...)
}

func (p *Plan) resizePod(ctx context.Context, s *scope.Scope, pod *corev1.Pod, limit int64) error {
	next := pod.DeepCopy()
	server := desired.Server(next)
	server.Resources = sized.WithMemory(s.Cluster, server.Resources, limit)
	err := s.Client.SubResource("resize").Patch(ctx, next, client.StrategicMergeFrom(pod))
	newPodHelps := onlyResizeIsRefused(err)
	switch {
	case err == nil:
		p.seen.Refusals.Forget(pod)
	case newPodHelps || owned.Refused(err):
		p.seen.Refusals.note(pod, refusal{at: s.Now(), why: scope.Shortened(owned.RefusalInWords(err)), newPodHelps: newPodHelps})
	default:
		return fmt.Errorf("resize pod %s: %w", pod.Name, err)
	}
	return nil
}

// onlyResizeIsRefused reports whether a new pod could have what the API server has refused a running one.
func onlyResizeIsRefused(err error) bool {
	noSubresource := apierrors.IsNotFound(err) // before Kubernetes 1.33
	oldNode := apierrors.IsInvalid(err) && strings.Contains(err.Error(), nodeWithoutResize)
	return noSubresource || oldNode || apierrors.HasStatusCause(err, causeNodeCapacity)
}
