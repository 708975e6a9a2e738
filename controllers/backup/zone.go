package backup

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// nearFirst moves the replicas in the archiver's zone to the front, since bytes between zones cost money.
// The primary stays last: a failover could leave the archive with a tail that the cluster has lost.
func (r *Controller) nearFirst(ctx context.Context, sources []control.Source, archiver *corev1.Pod, instances map[string]*corev1.Pod, primary *corev1.Pod) {
	zone, rank := r.zoneOf(ctx, archiver), map[string]int{}
	for _, pod := range instances {
		if zone != "" && pod != primary && r.zoneOf(ctx, pod) == zone {
			rank[address(pod, desired.ClientPort)] = -1
		}
	}
	slices.SortStableFunc(sources, func(a, b control.Source) int { return cmp.Compare(rank[a.Address], rank[b.Address]) })
}

// zoneOf is empty for a pod that is nil, or whose zone is not known.
func (r *Controller) zoneOf(ctx context.Context, pod *corev1.Pod) string {
	node := &corev1.Node{}
	if pod == nil || pod.Spec.NodeName == "" || r.Client.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, node) != nil {
		return ""
	}
	return node.Labels[corev1.LabelTopologyZone]
}
