package desired

import (
	"cmp"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestAClusterOwnsAClaimThatItFindsOnlyOnceItHasGoneOnWithTheData(t *testing.T) {
	for name, c := range map[string]struct {
		set             string // of the earlier cluster
		epoch           int64
		ready           bool
		owned, labelled bool
	}{
		"not before its first primary":                    {},
		"after that":                                      {epoch: 1, owned: true},
		"a shard's data stays the set's":                  {set: "big", epoch: 1, labelled: true},
		"unless the cluster shows that there was no such": {set: "big", epoch: 1, ready: true, owned: true},
	} {
		earlier := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "big-0", UID: "earlier", Labels: map[string]string{v1alpha1.LabelShardSet: c.set}}}
		present := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "big-0", UID: "present"}}
		present.Spec.Storage.WhenDeleted, present.Status.Epoch = v1alpha1.DeleteClaims, c.epoch
		if c.ready {
			present.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}}
		}
		found := Claim(earlier, "big-0-1")
		claim := cmp.Or(Adopted(present, "big-0-1", found), found)
		if metav1.IsControlledBy(claim, present) != c.owned || (claim.Labels[v1alpha1.LabelShardSet] != "") != c.labelled {
			t.Errorf("%s: the claim has the owners %v and the labels %v", name, claim.OwnerReferences, claim.Labels)
		}
	}
}
