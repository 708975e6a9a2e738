package controllers

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/fleet/schedule"
)

// upgradeFailed reports whether a cluster was broken when its status was written, and has the same spec still.
func upgradeFailed(c *v1alpha1.LockstepCluster) bool {
	update := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionRollingUpdate)
	return update != nil && update.Reason == v1alpha1.ReasonUpgradeFails && update.ObservedGeneration == c.Generation && c.DeletionTimestamp == nil
}

// findFailedUpgrade returns a cluster for which upgradeFailed holds, or nil.
func findFailedUpgrade(ctx context.Context, caches client.Reader) (key *types.NamespacedName, generation int64, err error) {
	list := &v1alpha1.LockstepClusterList{}
	if err := caches.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, 0, fmt.Errorf("list clusters: %w", err)
	}
	for i := range list.Items {
		if c := &list.Items[i]; upgradeFailed(c) {
			return new(client.ObjectKeyFromObject(c)), c.Generation, nil
		}
	}
	return nil, 0, nil
}

// awaitTurn ignores pods that are outdated only because the operator has changed,
// until it is the cluster's turn. A pod that needs repair does not wait: this operator may be the rollback that
// cures it. But it does while a new pod of the holder does not start, even if that may not be the update's fault.
func (p *pass) awaitTurn(ctx context.Context, obs *decide.Observation) error {
	if obs.TooOld != "" { // its update never ends, and must not hold up the other clusters
		p.schedule.EndUpgrade(p.Key)
		return nil
	}
	upgrades := slices.ContainsFunc(obs.Members, func(m decide.Member) bool { return m.Wanted && m.Pod.Upgrade })
	health := schedule.Health{Generation: p.Cluster.Generation, Failing: decide.UpdatedPodFails(p.Cluster, *obs, p.Now())}
	if upgrades || upgradeFailed(p.Cluster) {
		find := func() (*types.NamespacedName, int64, error) { return findFailedUpgrade(ctx, p.Client) }
		if err := p.schedule.ResumeUpgrade(p.Now(), find); err != nil {
			return err
		}
	}
	obs.UpgradeFails = p.schedule.NoteHealth(p.Key, health)
	health.Ready = decide.AllReady(p.Cluster, *obs, p.Now())
	if !upgrades {
		if health.Ready {
			p.schedule.EndUpgrade(p.Key)
		}
		return nil
	}
	holder, holderFails := p.schedule.BeginUpgrade(p.Key, health, p.Now())
	if holder == p.Key {
		return nil
	}
	obs.UpdatesAfter = holder.String()
	for i, m := range obs.Members {
		if m.Pod.Upgrade && (holderFails || !decide.NeedsRepair(p.Cluster, *obs, m, p.Now())) {
			obs.Members[i].Pod.Outdated = false
		}
	}
	return nil
}
