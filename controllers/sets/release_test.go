package sets

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

func TestADeletedShardLosesItsClaimsOnlyIfItIsEmptyAndTheyAreTheOperators(t *testing.T) {
	for name, tt := range map[string]struct {
		discard             []string
		usersClaim, deleted bool
	}{
		"the shard is known to be empty": {discard: []string{"big-0"}, deleted: true},
		"the shard may have keys":        {},
		"another shard is empty":         {discard: []string{"big-1"}},
		"a user has made the claim":      {discard: []string{"big-0"}, usersClaim: true},
	} {
		t.Run(name, func(t *testing.T) {
			p := testPass(t, "a")
			p.Of = func(c *v1alpha1.LockstepCluster) client.ListOption { return client.InNamespace(c.Namespace) }
			shard := p.oldest().LockstepCluster
			shard.DeletionTimestamp, shard.Status.SlotFloor = new(metav1.Now()), 10
			claim := desired.Claim(shard, "big-0-1")
			if tt.usersClaim {
				delete(claim.Labels, "app.kubernetes.io/managed-by")
			}
			must(t, p.Client.Create(t.Context(), claim))
			// The later steps, which make the set's other objects, lack what they need here.
			_ = p.keepClusters(t.Context(), shardset.Decision{Delete: []string{"big-0"}, Discard: tt.discard})
			err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(claim), &corev1.PersistentVolumeClaim{})
			if got := apierrors.IsNotFound(err); got != tt.deleted {
				t.Errorf("the claim is deleted: %v, want %v", got, tt.deleted)
			}
		})
	}
}
