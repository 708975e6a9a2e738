package volumes

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// TestAnInstanceThatBeginsWithASnapshotIsNotEmpty: otherwise an instance that starts faster would
// become the first primary, without the data.
func TestAnInstanceThatBeginsWithASnapshotIsNotEmpty(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Name = "demo"
	c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup", Path: "dump.rdb"}}
	pending := func(instance string) Known {
		claim := desired.Claim(c, instance)
		claim.Status.Phase = corev1.ClaimPending
		return Known{Claim: claim}
	}
	for _, tt := range []struct {
		instance string
		known    Known
		want     decide.ClaimState
	}{
		{"demo-1", Known{}, decide.ClaimPrepared}, {"demo-1", pending("demo-1"), decide.ClaimPrepared},
		{"demo-2", Known{}, decide.ClaimMissing}, {"demo-2", pending("demo-2"), decide.ClaimUnbound},
	} {
		if got := State(c, tt.instance, tt.known); got != tt.want {
			t.Errorf("the claim of %s is %s, want %s", tt.instance, got, tt.want)
		}
	}
	c.Spec.Storage.Ephemeral = true
	if got := State(c, "demo-1", Known{}); got != decide.ClaimPrepared {
		t.Errorf("the ephemeral storage of the first instance is %s", got)
	}
}

// TestANewVolumeIsKnownToBeEmpty also when it is bound at once: a new cluster never got a primary when one of its
// instances could not run.
func TestANewVolumeIsKnownToBeEmpty(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Name, c.UID = "demo", "this"
	bound := func(uid types.UID) Known {
		by := c.DeepCopy()
		by.UID = uid
		claim := desired.Claim(by, "demo-2")
		claim.Status.Phase = corev1.ClaimBound
		return Known{Claim: claim}
	}
	restored := bound("this")
	restored.Claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "VolumeSnapshot", Name: "yesterday"}
	for _, tt := range []struct {
		name    string
		known   Known
		history string
		want    decide.ClaimState
	}{
		{"made for this cluster", bound("this"), "", decide.ClaimNew},
		{"since then there was a primary", bound("this"), "H", decide.ClaimBound},
		{"left by an earlier cluster", bound("earlier"), "", decide.ClaimBound},
		{"filled from a snapshot", restored, "", decide.ClaimBound},
	} {
		c.Status.PreviousReplicationID = tt.history
		if got := State(c, "demo-2", tt.known); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}
