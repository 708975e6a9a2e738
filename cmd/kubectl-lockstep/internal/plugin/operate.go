package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func instanceNames(c *v1alpha1.LockstepCluster) (names []string) {
	for _, m := range c.Status.Members {
		names = append(names, m.Name)
	}
	return names
}

// member finds an instance by its name or its number.
func member(c *v1alpha1.LockstepCluster, name string) (v1alpha1.Member, error) {
	for _, m := range c.Status.Members {
		if m.Name == name || m.Name == c.Name+"-"+name {
			return m, nil
		}
	}
	return v1alpha1.Member{}, fmt.Errorf("%s has no instance %q; it has: %s", c.Name, name, orDash(strings.Join(instanceNames(c), ", ")))
}

// bestReplica is the ready replica with the least lag.
func bestReplica(c *v1alpha1.LockstepCluster) (best v1alpha1.Member, err error) {
	for _, m := range c.Status.Members {
		ready := m.Role == v1alpha1.MemberReplica && m.State == v1alpha1.MemberReady
		if ready && (best.LagBytes == nil || m.LagBytes != nil && *m.LagBytes < *best.LagBytes) {
			best = m
		}
	}
	if best.Name == "" {
		return best, fmt.Errorf("%s has no ready replica: see kubectl lockstep status %s", c.Name, c.Name)
	}
	return best, nil
}

// notPaused refuses an action on pods that the operator would leave undone.
func notPaused(c *v1alpha1.LockstepCluster) error {
	if c.Spec.Paused {
		return fmt.Errorf("%s is paused, so the operator leaves its pods alone: remove spec.paused first", c.Name)
	}
	return nil
}

func awake(c *v1alpha1.LockstepCluster) error {
	if c.Spec.Hibernated {
		return fmt.Errorf("%s is hibernated: kubectl lockstep wake %s", c.Name, cmp.Or(c.ShardSet(), c.Name))
	}
	return nil
}

func annotate(c *v1alpha1.LockstepCluster, name, value string) func() {
	return func() { metav1.SetMetaDataAnnotation(&c.ObjectMeta, name, value) }
}

func (p *plugin) switchoverCommand() *cobra.Command {
	return p.action(p.verb("switchover NAME [INSTANCE]", "Move the primary without losing a write", p.onCluster(p.switchover),
		"switchover demo           # to the replica with the least lag", "switchover demo demo-3"))
}

func (p *plugin) switchover(ctx context.Context, c *v1alpha1.LockstepCluster, args []string) error {
	target, err := bestReplica(c)
	if len(args) > 0 {
		target, err = member(c, args[0])
	}
	if err := cmp.Or(awake(c), err); err != nil {
		return err
	}
	refusal := p.refusals(ctx, c, "SwitchoverRefused")
	return p.act(ctx, c, annotate(c, v1alpha1.AnnotationSwitchover, target.Name), func(c *v1alpha1.LockstepCluster) (string, error) {
		answered := c.Annotations[v1alpha1.AnnotationSwitchover] != target.Name && hasPrimary(c)
		if answered && c.Status.Primary != target.Name {
			return "", cmp.Or(refusal(), fmt.Errorf("%s is the primary, not %s: see kubectl describe lsc %s", c.Status.Primary, target.Name, c.Name))
		}
		return when(answered, "%s is the primary", target.Name)
	})
}

func (p *plugin) restartCommand() *cobra.Command {
	return p.action(p.verb("restart NAME", "Replace the pods one at a time, the primary's last", p.onEither(p.restart, p.restartSet), "restart demo"))
}

func (p *plugin) restart(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
	if err := cmp.Or(notPaused(c), awake(c)); err != nil {
		return err
	}
	return p.act(ctx, c, annotate(c, v1alpha1.AnnotationRestart, time.Now().UTC().Format(time.RFC3339Nano)), p.restarted(ctx))
}

func (p *plugin) restarted(ctx context.Context) outcome {
	return func(c *v1alpha1.LockstepCluster) (string, error) {
		pods, err := p.pods(ctx, desired.PodLabels(c))
		if err != nil {
			return "", err
		}
		waits := slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
			return pod.Annotations[v1alpha1.AnnotationRestart] != c.Annotations[v1alpha1.AnnotationRestart] || pod.Status.Phase != corev1.PodRunning
		})
		return when(!waits && len(pods) == int(c.Status.ReadyInstances) && settled(c), "every pod is new, and %s is the primary", c.Status.Primary)
	}
}

func (p *plugin) pods(ctx context.Context, labels client.MatchingLabels) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	if err := p.client.List(ctx, list, client.InNamespace(p.namespace), labels); err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}
	return list.Items, nil
}

func (p *plugin) resyncCommand() *cobra.Command {
	return p.action(p.verb("resync NAME INSTANCE", "Give a replica an empty volume and a full resync", p.onCluster(p.resync), "resync demo demo-2"))
}

func (p *plugin) resync(ctx context.Context, c *v1alpha1.LockstepCluster, args []string) error {
	old, err := member(c, args[0])
	if err := cmp.Or(err, notPaused(c), awake(c)); err != nil {
		return err
	}
	if old.Name == c.Status.Primary {
		return fmt.Errorf("%s is the primary: first run kubectl lockstep switchover %s", old.Name, c.Name)
	}
	refusal := p.refusals(ctx, c, "ResyncRefused")
	return p.act(ctx, c, annotate(c, v1alpha1.AnnotationResync, old.Name), func(c *v1alpha1.LockstepCluster) (string, error) {
		m, err := member(c, old.Name)
		if err != nil || m.InstanceID == old.InstanceID {
			return "", cmp.Or(err, refusal())
		}
		return when(m.State == v1alpha1.MemberReady, "%s has finished its full resync", m.Name)
	})
}

func (p *plugin) fenceCommand() *cobra.Command {
	return p.action(p.verb("fence NAME INSTANCE", "Stop an instance and keep its volume; a primary switches over first",
		p.onCluster(p.fencing(v1alpha1.MemberStopped)), "fence demo demo-2"))
}

func (p *plugin) unfenceCommand() *cobra.Command {
	return p.action(p.verb("unfence NAME INSTANCE", "Start a fenced instance again", p.onCluster(p.fencing(v1alpha1.MemberReady)), "unfence demo demo-2"))
}

func (p *plugin) fencing(goal v1alpha1.MemberState) func(context.Context, *v1alpha1.LockstepCluster, []string) error {
	return func(ctx context.Context, c *v1alpha1.LockstepCluster, args []string) error {
		m, err := member(c, args[0])
		if err := cmp.Or(err, notPaused(c), awake(c)); err != nil {
			return err
		}
		change := func() {
			c.Spec.FencedInstances = slices.DeleteFunc(c.Spec.FencedInstances, func(name string) bool { return name == m.Name })
			if goal == v1alpha1.MemberStopped {
				c.Spec.FencedInstances = append(c.Spec.FencedInstances, m.Name)
			}
		}
		return p.act(ctx, c, change, func(c *v1alpha1.LockstepCluster) (string, error) {
			now, err := member(c, m.Name)
			if err != nil {
				return "", err
			}
			return when(now.State == goal, "%s is %s", m.Name, strings.ToLower(string(goal)))
		})
	}
}

func (p *plugin) hibernateCommand() *cobra.Command {
	return p.action(p.verb("hibernate NAME", "Stop all instances and keep their volumes", p.onEither(p.hibernation(true), p.setHibernation(true)), "hibernate demo"))
}

func (p *plugin) wakeCommand() *cobra.Command {
	return p.action(p.verb("wake NAME", "Start a hibernated cluster", p.onEither(p.hibernation(false), p.setHibernation(false)), "wake demo"))
}

func (p *plugin) hibernation(on bool) func(context.Context, *v1alpha1.LockstepCluster, []string) error {
	return func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		if set := c.ShardSet(); set != "" {
			return fmt.Errorf("%s is a shard, and hibernates and wakes with its set: name %s", c.Name, set)
		}
		if err := notPaused(c); err != nil {
			return err
		}
		return p.act(ctx, c, func() { c.Spec.Hibernated = on }, func(c *v1alpha1.LockstepCluster) (string, error) {
			if on {
				return hibernated(c)
			}
			return when(settled(c), "%s is the primary", c.Status.Primary)
		})
	}
}

// hibernated also waits for the archiver's last upload: the volumes may be deleted next.
func hibernated(c *v1alpha1.LockstepCluster) (string, error) {
	done := c.Status.Phase == v1alpha1.PhaseHibernated && !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionBackupCurrent)
	return when(done, "%s", strings.Join(append([]string{c.Name + " is hibernated"}, archiveWarning(c)...), ".\n"))
}
