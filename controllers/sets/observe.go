package sets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
	"github.com/lockstep-db/lockstep/controllers/sets/reach"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// shard is what is known of one cluster. Its objects belong to the caches, and must not be changed.
type shard struct {
	*v1alpha1.LockstepCluster
	pods        []corev1.Pod // of its instances
	views       map[string]decide.View
	nextPrimary string // see pass.nextPrimary
	address     reach.Verdict
}

// observe reads the stored state and the shards.
func (p *pass) observe(ctx context.Context) (err error) {
	if p.state, err = readState(&p.set.Status); err != nil {
		return err
	}
	p.recovery, p.template, p.shards = p.set.Status.Recovery, desired.TemplateHash(p.set), map[string]*shard{}
	clusters, err := p.attribute(ctx)
	if err != nil {
		return err
	}
	abandoned := false
	for i := range clusters {
		switch c := &clusters[i]; {
		case slices.Contains(p.own.Members, c.Name):
			p.shards[c.Name], err = p.observeShard(ctx, c)
		case slices.Contains(p.own.Disowned, c.Name):
			err = p.unprotect(ctx, c)
		case c.ShardSet() == p.set.Name:
			abandoned = true // by an earlier set of this name
		}
		if err != nil {
			return err
		}
	}
	if abandoned {
		return p.releaseAbandoned(ctx, p.key(p.set.Name))
	}
	return nil
}

func (p *pass) observeShard(ctx context.Context, c *v1alpha1.LockstepCluster) (*shard, error) {
	p.setOf.Store(p.key(c.Name), p.key(p.set.Name))
	pods := &corev1.PodList{}
	if err := p.Client.List(ctx, pods, p.Of(c), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list pods of %s: %w", c.Name, err)
	}
	other := func(pod corev1.Pod) bool {
		_, instance := desired.Ordinal(c.Name, pod.Name)
		return !instance || !desired.Owns(c, &pod)
	}
	s := &shard{LockstepCluster: c, pods: slices.DeleteFunc(pods.Items, other), views: p.Fleet.Views(p.key(c.Name)), nextPrimary: p.nextPrimary(c)}
	s.address = p.memory.reach.Check(ctx, p.set, c, p.Now())
	if s.address.Unreachable != "" && !c.Spec.Hibernated {
		p.lookIn(lookSoon) // neither a Secret nor a shard's Service triggers a reconcile
	}
	return s, nil
}

// entry is what the state says of a shard; zero when nothing.
func (p *pass) entry(name string) shardset.Shard {
	if i := slices.IndexFunc(p.state.Shards, func(s shardset.Shard) bool { return s.Name == name }); i >= 0 {
		return p.state.Shards[i]
	}
	return shardset.Shard{}
}

// members visits the shards that exist and stay, oldest first.
func (p *pass) members(yield func(shardset.Shard, *shard) bool) {
	for _, entry := range p.state.Shards {
		if s := p.shards[entry.Name]; s != nil && !entry.Removing && !yield(entry, s) {
			return
		}
	}
}

// oldest is nil while the set has no shard.
func (p *pass) oldest() *shard {
	for _, s := range p.members {
		return s
	}
	return nil
}

// leftToOther reports whether another installation of the operator looks after the set: that of its oldest shard.
func (p *pass) leftToOther() bool {
	s := p.oldest()
	if s == nil || p.Installation == "" {
		return false
	}
	return cmp.Or(s.Status.Operator, s.Annotations[v1alpha1.AnnotationCreatedBy]) != p.Installation
}

func (p *pass) observation() shardset.Observation {
	obs := shardset.Observation{}
	for name, s := range p.shards {
		obs[name] = p.describe(s)
	}
	return obs
}

func (p *pass) describe(s *shard) shardset.Cluster {
	c := shardset.Cluster{
		UID: string(s.UID), Epoch: uint64(s.Status.Epoch), Floor: slots.Position(s.SlotFloor()),
		Primary: s.primary(p.Now()), Replicas: int(s.Status.Instances) - 1, Endpoint: s.endpoint(),
		Unstarted: s.unstarted(p.Now()),
		Restoring: s.Annotations[v1alpha1.AnnotationRestoredFor] == string(p.set.UID),
		Restored:  s.lastRestore(p.Now()),
		Deleting:  s.DeletionTimestamp != nil,
		Outdated:  s.SlotFloor() != 0 && s.Annotations[v1alpha1.AnnotationTemplate] != p.template,
		Settled:   s.settled(),
		Full:      s.full(),
		Unready:   cmp.Or(p.unadoptable(s), p.lacksMap(s), p.unlisted(s)),

		Unreachable: cmp.Or(s.address.Unreachable, s.address.Unrouted),
		Autoscales:  s.Spec.Autoscaling != nil,
		CanGrow:     !meta.IsStatusConditionFalse(s.Status.Conditions, v1alpha1.ConditionCanGrow),
	}
	if p.entry(s.Name).Unused {
		c.Unreachable = cmp.Or(c.Unreachable, s.address.Settling)
	}
	if s.Spec.Backup != nil {
		c.ArchivedUntil = new(p.Backups.ArchivedUntil(s.LockstepCluster))
	}
	return c
}

// tooOld reports whether the shard's own controller leaves it untouched, or is about to.
func (s *shard) tooOld() bool {
	var members []decide.Member
	for _, pod := range s.pods {
		running := decide.Pod{State: decide.PodRunning, UID: string(pod.UID), CreatedAt: pod.CreationTimestamp.Time}
		members = append(members, decide.Member{Name: pod.Name, Pod: running, View: s.views[pod.Name]})
	}
	return decide.TooOld(s.LockstepCluster, members) != ""
}

// tooOldShard names the oldest shard that is tooOld; empty when there is none.
func (p *pass) tooOldShard() string {
	for _, entry := range p.state.Shards {
		if s := p.shards[entry.Name]; s != nil && s.tooOld() {
			return entry.Name
		}
	}
	return ""
}

// unstarted reports whether the cluster has never had a primary, and each of its pods that runs is known to be empty.
func (s *shard) unstarted(now time.Time) bool {
	return s.Status.Epoch == 0 && !slices.ContainsFunc(s.pods, func(pod corev1.Pod) bool {
		st := s.heard(pod.Name, now)
		empty := st != nil && st.Offset != nil && *st.Offset == 0 && st.Keys != nil && *st.Keys == 0 && (st.Shard == nil || st.Shard.Ledger == "")
		return pod.Status.Phase == corev1.PodRunning && !empty
	})
}

// lastRestore is nil unless the cluster has lately gone back to its archive, or to an old volume, after a loss of volumes.
func (s *shard) lastRestore(now time.Time) *shardset.Rollback {
	r := s.Status.Recovery
	if r == nil || r.Epoch == 0 || r.CompletedAt == nil || now.Sub(r.CompletedAt.Time) >= lossShown {
		return nil
	}
	if r.Phase != v1alpha1.RecoveryRestored && r.Phase != v1alpha1.RecoveryArchiveAhead {
		return nil // the ledger shows it if a shard has started empty
	}
	return &shardset.Rollback{At: r.CompletedAt.Time, Message: r.Message}
}

// heard is the status of an instance; nil unless it is in touch.
func (s *shard) heard(name string, now time.Time) *instance.Status {
	m := decide.Member{View: s.views[name]}
	if m.Verdict(now, s.Spec.Failover.DetectionTimeout.Duration) == liveness.Heard {
		return m.View.Status
	}
	return nil
}

// primary is the status of the committed process; nil unless it is in touch.
func (s *shard) primary(now time.Time) *instance.Status {
	if st := s.heard(s.Status.Primary, now); st != nil && st.BootID == s.Status.PrimaryBootID {
		return st
	}
	return nil
}

// pod is nil unless the instance has one with an address.
func (s *shard) pod(name string) *corev1.Pod {
	for i := range s.pods {
		if pod := &s.pods[i]; pod.Name == name && pod.Status.PodIP != "" {
			return pod
		}
	}
	return nil
}

// endpoint is where other shards reach the primary; nil when there is none.
func (s *shard) endpoint() *instance.Endpoint {
	pod := s.pod(s.Status.Primary)
	if pod == nil {
		return nil
	}
	return &instance.Endpoint{
		Host: pod.Status.PodIP, Port: desired.ClientPort, TLS: desired.ServesTLS(pod),
		Name: pki.ServerName(pki.Cluster{Namespace: s.Namespace, Name: s.Name}),
	}
}

// settled reports whether the cluster is ready, and has done all that it was asked. Annotations have no generation.
func (s *shard) settled() bool {
	ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == s.Generation &&
		s.Status.Failover == nil && s.nextPrimary == "" &&
		!slices.ContainsFunc(s.pods, func(pod corev1.Pod) bool { return desired.RestartAsked(s.LockstepCluster, &pod) })
}

// full reports whether all that the cluster lacks is memory or disk space for further writes.
func (s *shard) full() bool {
	st := s.views[s.Status.Primary].Status
	available := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionPrimaryAvailable)
	return st != nil && st.Writes == instance.WritesAllowed && st.Refusal != nil && st.Refusal.Reason != instance.RefusesReplicas &&
		available != nil && available.Reason == v1alpha1.ReasonPrimaryRefusesWrites && available.ObservedGeneration == s.Generation &&
		s.Status.ReadyInstances >= s.Spec.Instances && !meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionRollingUpdate)
}

// readyReplicas returns their names.
func (s *shard) readyReplicas() (names []string) {
	for _, m := range s.Status.Members {
		if m.Name != s.Status.Primary && m.Role == v1alpha1.MemberReplica && m.State == v1alpha1.MemberReady {
			names = append(names, m.Name)
		}
	}
	return names
}
