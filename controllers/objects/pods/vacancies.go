package pods

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Reaches remembers at which nodes persistent volumes can be attached, by the volumes' names. The value is nil for a volume that
// any node can have. No cache has the volumes, and a decision must not wait for the API server.
type Reaches map[string]*corev1.NodeSelector

// Learn reads the volumes that are not known yet, and forgets all others.
func (r Reaches) Learn(ctx context.Context, live client.Reader, volumes []string) error {
	maps.DeleteFunc(r, func(name string, _ *corev1.NodeSelector) bool { return !slices.Contains(volumes, name) })
	for _, name := range volumes {
		if _, isKnown := r[name]; isKnown {
			continue
		}
		list := &corev1.PersistentVolumeList{} // the operator's role has no other verb for volumes
		err := live.List(ctx, list, client.MatchingFields{"metadata.name": name})
		if err != nil && !apierrors.IsForbidden(err) {
			return fmt.Errorf("read persistent volume %s: %w", name, err)
		}
		for _, volume := range list.Items {
			r[volume.Name] = nil
			if affinity := volume.Spec.NodeAffinity; affinity != nil {
				r[volume.Name] = affinity.Required
			}
		}
	}
	return nil
}

// Vacancies returns the nodes that would take another pod like this one. reach is that of the pod's volume. There are none for a pod
// that its user wants beside other pods, because the scheduler would put it back there.
func Vacancies(c *v1alpha1.LockstepCluster, pod *corev1.Pod, reach *corev1.NodeSelector, nodes []corev1.Node) (all []decide.Vacancy) {
	if affinity := pod.Spec.Affinity; affinity != nil && affinity.PodAffinity != nil {
		return nil
	}
	selects := nodeaffinity.GetRequiredNodeAffinity(pod)
	attaches := func(*corev1.Node) (bool, error) { return true, nil }
	if reach != nil {
		attaches = nodeaffinity.NewLazyErrorNodeSelector(reach).Match
	}
	for i := range nodes {
		node := &nodes[i]
		// The scheduler, too, takes a selector that it cannot parse for one that matches nothing.
		if isSelected, _ := selects.Match(node); !isSelected || nodeLost(node) || NodeCordoned(c, node, pod) || repels(node, pod) {
			continue
		}
		isInReach, _ := attaches(node)
		all = append(all, decide.Vacancy{Node: node.Name, Zone: node.Labels[corev1.LabelTopologyZone], BeyondVolume: !isInReach})
	}
	return all
}

// repels reports whether a node has a taint that the pod does not tolerate.
func repels(node *corev1.Node, pod *corev1.Pod) bool {
	return slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool { return !isTolerated(taint, pod) })
}
