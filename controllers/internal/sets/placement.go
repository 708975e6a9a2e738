package sets

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// primaryRest is how long a primary stays where a failover or a person has put it, and how long a switchover that
// has failed is not tried again.
const primaryRest = 10 * time.Minute

// spreadPrimaries asks for one switchover at a time, to a node that has at least two primaries fewer. A primary takes
// a core, and a lost node should stop few slots.
func (p *pass) spreadPrimaries(ctx context.Context) error {
	maps.DeleteFunc(p.memory.switched, func(_ string, at time.Time) bool { return p.Now().Sub(at) >= primaryRest })
	primaries := map[string]int{} // by node
	var movable []*shard
	for entry, s := range p.members {
		// The cache may not show the last request yet.
		if s.Status.Failover != nil || s.Annotations[v1alpha1.AnnotationSwitchover] != "" || p.Now().Sub(p.memory.switched[s.Name]) < lookSoon {
			p.lookIn(lookSoon)
			return nil
		}
		if pod := s.pod(s.Status.Primary); pod != nil && entry.EmptiedAt.IsZero() {
			primaries[pod.Spec.NodeName]++
			if entry.Position != 0 && entry.Assigning == 0 && p.maySwitch(s) {
				movable = append(movable, s)
			}
		}
	}
	for _, s := range slices.Backward(movable) { // the newest may have no clients yet
		if target := p.emptierNode(ctx, s, primaries); target != nil {
			return p.switchOver(ctx, s, target)
		}
	}
	return nil
}

func (p *pass) maySwitch(s *shard) bool {
	last, move, automatic := s.Status.LastFailover, p.state.Move, s.Spec.Failover.Automatic
	switch {
	case p.set.Spec.Paused, s.Spec.Paused, automatic != nil && !*automatic, !p.memory.switched[s.Name].IsZero():
		return false
	case move != nil && (move.From == s.Name || move.To == s.Name):
		return false
	case last != nil && last.From != "" && p.Now().Sub(last.CompletedAt.Time) < primaryRest:
		return false
	}
	return s.settled() && s.Annotations[v1alpha1.AnnotationTemplate] == p.template
}

// emptierNode returns the replica's pod whose node has the fewest primaries; nil unless that evens them.
func (p *pass) emptierNode(ctx context.Context, s *shard, primaries map[string]int) (best *corev1.Pod) {
	below := primaries[s.pod(s.Status.Primary).Spec.NodeName] - 1 // from 2 to 1 would only swap the counts
	for _, name := range s.readyReplicas() {
		pod, node := s.pod(name), &corev1.Node{}
		if pod == nil || primaries[pod.Spec.NodeName] >= below {
			continue
		}
		if err := p.Client.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, node); err == nil && !node.Spec.Unschedulable {
			best, below = pod, primaries[node.Name]
		}
	}
	return best
}

func (p *pass) switchOver(ctx context.Context, s *shard, target *corev1.Pod) error {
	next := s.DeepCopy()
	next.Annotations[v1alpha1.AnnotationSwitchover] = target.Name
	if err := p.patch(ctx, s.LockstepCluster, next); err != nil {
		return err
	}
	s.LockstepCluster, p.memory.switched[s.Name] = next, p.Now()
	p.note(s.Name, "PrimarySpread", "%s is to be the primary of %s, since its node %s has fewer primaries", target.Name, s.Name, target.Spec.NodeName)
	return nil
}
