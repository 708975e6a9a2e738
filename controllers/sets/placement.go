package sets

import (
	"cmp"
	"context"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// primaryRest is how long a primary stays where a failover has put it, and how long a switchover that
// has failed is not tried again.
const primaryRest = 10 * time.Minute

// switchover is one that the set has asked for.
type switchover struct {
	at time.Time
	to string // the instance
}

// spreadPrimaries switches primaries over to nodes that have at least two fewer. A primary takes a core, and a lost node
// should stop few slots.
//
// A switchover disconnects blocked clients. So a shard is placed before it has any, and later only if its primary has
// been displaced, one shard at a time.
func (p *pass) spreadPrimaries(ctx context.Context) error {
	maps.DeleteFunc(p.memory.switched, func(_ string, s switchover) bool { return p.Now().Sub(s.at) >= primaryRest })
	primaries, changing := map[string]int{}, false // by node
	for entry, s := range p.members {
		changing = changing || s.Status.Failover != nil || s.nextPrimary != ""
		if pod := s.pod(cmp.Or(s.nextPrimary, s.Status.Primary)); pod != nil && entry.EmptiedAt.IsZero() {
			primaries[pod.Spec.NodeName]++
		}
	}
	for entry, s := range p.members {
		from := s.pod(s.Status.Primary)
		if from == nil || !p.maySwitch(entry, s) || p.hasClients(entry) && (changing || !s.displaced()) {
			continue
		}
		if to := p.emptierNode(ctx, s, primaries); to != nil {
			if err := p.switchOver(ctx, s, to); err != nil {
				return err
			}
			primaries[from.Spec.NodeName]--
			primaries[to.Spec.NodeName]++
			changing = true
		}
	}
	return nil
}

// hasClients is false for a shard without slots, and for those of a new set that is not ready.
func (p *pass) hasClients(entry shardset.Shard) bool {
	starting := p.set.Generation == 1 && p.set.Spec.Adopt == "" && p.Now().Sub(p.set.CreationTimestamp.Time) < primaryRest &&
		!meta.IsStatusConditionTrue(p.set.Status.Conditions, v1alpha1.ConditionReady)
	return len(entry.Slots) > 0 && !starting
}

// displaced reports whether the primary is where a failure, a drain or an update has left it.
func (s *shard) displaced() bool {
	last := s.Status.LastFailover
	return last != nil && last.From != "" && last.Reason != v1alpha1.FailoverSwitchover
}

// nextPrimary is the target of a switchover that has been asked for, even if the cache does not show that yet.
func (p *pass) nextPrimary(c *v1alpha1.LockstepCluster) string {
	if asked := p.memory.switched[c.Name]; p.Now().Sub(asked.at) < lookSoon {
		p.lookIn(lookSoon)
		return asked.to
	}
	return c.Annotations[v1alpha1.AnnotationSwitchover]
}

func (p *pass) maySwitch(entry shardset.Shard, s *shard) bool {
	last, move, automatic := s.Status.LastFailover, p.state.Move, s.Spec.Failover.Automatic
	switch {
	case p.set.Spec.Paused, s.Spec.Paused, s.tooOld(), automatic != nil && !*automatic, !p.memory.switched[s.Name].at.IsZero():
		return false
	case entry.Position == 0, entry.Assigning != 0, !entry.EmptiedAt.IsZero(), move != nil && (move.From == s.Name || move.To == s.Name):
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
		err := p.Client.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, node)
		if err == nil && !pods.NodeCordoned(s.LockstepCluster, node, pod) {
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
	s.LockstepCluster, s.nextPrimary, p.memory.switched[s.Name] = next, target.Name, switchover{p.Now(), target.Name}
	p.note(s.Name, "PrimarySpread", "%s is becoming the primary of %s, because its node %s has fewer primaries",
		target.Name, s.Name, target.Spec.NodeName)
	return nil
}
