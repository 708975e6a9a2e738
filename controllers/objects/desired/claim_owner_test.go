package desired

import (
	"cmp"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Kubernetes deletes a claim together with its owner.
func TestAUsersClaimGetsNoOwnerEvenAfterTheClusterHasUsedIt(t *testing.T) {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo", UID: "present"}}
	c.Spec.Storage.WhenDeleted, c.Status.Epoch = v1alpha1.DeleteClaims, 1
	found := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: ClaimName("demo-1")}}
	if owners := cmp.Or(Adopted(c, "demo-1", found), found).OwnerReferences; len(owners) > 0 {
		t.Errorf("the claim has the owners %v", owners)
	}
}
