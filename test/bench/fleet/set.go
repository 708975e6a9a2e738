package main

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// addSet creates a set with all shards but one, and scales it out: every shard then gives slots to the last.
func (b *bench) addSet(ctx context.Context) error {
	set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: namespace(0), Name: "set"}}
	set.Spec.Shards, set.Spec.Template.Durability.Mode = int32(b.shards-1), v1alpha1.DurabilityAsync
	progress("creating a set of %d shards", set.Spec.Shards)
	if err := b.client.Create(ctx, set); err != nil {
		return fmt.Errorf("create shard set: %w", err)
	}
	creation, err := b.awaitBalanced(ctx, set)
	if err != nil {
		return err
	}
	progress("scaling it out")
	before := set.DeepCopy()
	set.Spec.Shards++
	if err := b.client.Patch(ctx, set, client.MergeFrom(before)); err != nil {
		return fmt.Errorf("scale shard set: %w", err)
	}
	scaling, err := b.awaitBalanced(ctx, set)
	if err != nil {
		return err
	}
	moves := set.Status.LastMove - before.Status.LastMove - 1 // one ID is for the new shard's assignment
	fmt.Printf("A set of %d shards was ready after %.0f s. One more took %.0f s, and %d moves.\n\n", before.Spec.Shards, creation.Seconds(), scaling.Seconds(), moves)
	b.clusters, b.hasSet = b.clusters+b.shards, true
	return nil
}

// awaitBalanced waits for as long as moves or assignments go on.
func (b *bench) awaitBalanced(ctx context.Context, set *v1alpha1.LockstepShardSet) (time.Duration, error) {
	began, asked := time.Now(), set.Generation
	balanced := func() error {
		err := b.client.Get(ctx, client.ObjectKeyFromObject(set), set)
		if st := set.Status; err == nil && (st.ObservedGeneration < asked || st.Phase != v1alpha1.PhaseHealthy || st.ReadyShards != set.Spec.Shards) {
			return fmt.Errorf("the set is %s after move %d: %v", st.Phase, st.LastMove, st.Conditions)
		}
		return err
	}
	for {
		before := set.Status.LastMove
		if err := await(ctx, balanced); err == nil || set.Status.LastMove == before || set.Status.Retry != nil {
			return time.Since(began), err
		}
	}
}
