package controllers

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// longestTurn is how long one cluster's update may keep the others waiting. Three
// instances take a minute or two, and longer with much data.
const longestTurn = 10 * time.Minute

// turns lets clusters update one after the other when a new version of the operator changes the
// pods of all of them. So a fault in that version, or an image that nobody can pull, shows in one
// cluster only. An update after a change of the spec does not wait.
type turns struct {
	mu     sync.Mutex // guards what follows
	holder types.NamespacedName
	since  time.Time // when the holder's turn began; zero without a holder
	// ready: all of the holder's instances were, in that moment, and generation is that of its spec.
	ready      bool
	generation int64
	// failing: an updated pod of the holder does not start, for whatever reason.
	failing bool
	// broken: that is the update's fault. Others would fare no better.
	broken bool
	// resumed: this operator has looked for a cluster that was broken under the last leader.
	resumed bool
}

// resume gives the turn back to a cluster whose status says that the upgrade fails there. It looks once, under
// the lock: a cluster that is deleted meanwhile then gives the turn up afterwards, and does not keep it for ever.
func (t *turns) resume(ctx context.Context, caches client.Reader, now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.resumed {
		return nil
	}
	list := &v1alpha1.LockstepClusterList{}
	if err := caches.List(ctx, list); err != nil {
		return fmt.Errorf("list clusters: %w", err)
	}
	t.resumed = true
	for i := range list.Items {
		if c := &list.Items[i]; upgradeFailed(c) {
			t.holder, t.since, t.ready, t.generation = client.ObjectKeyFromObject(c), now, true, c.Generation
			t.failing, t.broken = true, true
			break
		}
	}
	return nil
}

// upgradeFailed reports whether a cluster was broken when its status was written, and has the same spec still.
func upgradeFailed(c *v1alpha1.LockstepCluster) bool {
	update := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRollingUpdate)
	return update != nil && update.Reason == v1alpha1.ReasonUpgradeFails && update.ObservedGeneration == c.Generation && c.DeletionTimestamp == nil
}

// take returns the cluster whose turn it is, and reports whether it is this one's.
func (t *turns) take(cluster types.NamespacedName, ready, failing bool, generation int64, now time.Time) (holder types.NamespacedName, mine bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.since.IsZero() || t.holder != cluster && !t.broken && now.Sub(t.since) >= longestTurn {
		t.holder, t.since, t.ready, t.generation = cluster, now, ready, generation
		t.failing, t.broken = failing, false
	}
	return t.holder, t.holder == cluster
}

// noteFailing records whether an updated pod of a cluster does not start. That is the update's fault only if
// everything ran before, and nobody has changed the spec since. It reports whether it is.
func (t *turns) noteFailing(cluster types.NamespacedName, failing bool, generation int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.holder == cluster {
		t.failing, t.broken = failing, failing && t.ready && generation == t.generation
	}
	return t.holder == cluster && t.broken
}

// isFailing reports whether an updated pod of the holder does not start.
func (t *turns) isFailing() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.failing
}

// give ends the cluster's turn, if it has it.
func (t *turns) give(cluster types.NamespacedName) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.holder == cluster {
		t.holder, t.since, t.failing, t.broken = types.NamespacedName{}, time.Time{}, false, false
	}
}

// awaitTurn ignores pods that are outdated only because the operator has changed,
// until it is the cluster's turn. A pod that needs repair does not wait: this operator may be the rollback that
// cures it. But it does while a new pod of the holder does not start, even if that may not be the update's fault.
func (p *pass) awaitTurn(ctx context.Context, obs *decide.Observation) error {
	upgrades := slices.ContainsFunc(obs.Members, func(m decide.Member) bool { return m.Wanted && m.Pod.Upgrade })
	failing := decide.UpdatedPodFails(p.c, *obs, p.Now())
	if upgrades || upgradeFailed(p.c) {
		if err := p.turns.resume(ctx, p.Client, p.Now()); err != nil {
			return err
		}
	}
	obs.UpgradeFails = p.turns.noteFailing(p.key, failing, p.c.Generation)
	ready := decide.AllReady(p.c, *obs, p.Now())
	if !upgrades {
		if ready {
			p.turns.give(p.key)
		}
		return nil
	}
	holder, mine := p.turns.take(p.key, ready, failing, p.c.Generation, p.Now())
	if mine {
		return nil
	}
	obs.UpdatesAfter = holder.String()
	holderFails := p.turns.isFailing()
	for i, m := range obs.Members {
		if m.Pod.Upgrade && (holderFails || !decide.NeedsRepair(p.c, *obs, m, p.Now())) {
			obs.Members[i].Pod.Outdated = false
		}
	}
	return nil
}

// notePresentSpec notes on the pods that they are what the present spec asks for. Without that, every edit that
// concerns no pod, such as another number of instances, would make the operator's next upgrade look like a change
// of the spec, which waits for no other cluster.
func (p *pass) notePresentSpec(ctx context.Context) error {
	for _, m := range p.obs.Members {
		pod := p.objects.pods[m.Name]
		if pod == nil || m.Pod.Outdated || m.Pod.Upgrade || m.Pod.Resizing || m.Pod.Reconfiguring || p.obs.SpecError != "" || pod.DeletionTimestamp != nil || desired.MadeFromPresentSpec(pod, p.c) {
			continue
		}
		noted := pod.DeepCopy()
		noted.Annotations[v1alpha1.AnnotationGeneration] = strconv.FormatInt(p.c.Generation, 10)
		if err := p.Client.Patch(ctx, noted, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("note the present spec on pod %s: %w", m.Name, err)
		}
	}
	return nil
}
