package desired_test

import (
	"slices"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func shardOf(spec v1alpha1.LockstepShardSetSpec) (*v1alpha1.LockstepShardSet, *v1alpha1.LockstepCluster) {
	set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "big", UID: "set"}, Spec: spec}
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "big-0"}}
	desired.ApplyTemplate(set, c)
	desired.JoinSet(set, c)
	return set, c
}

func TestAnAnnouncedShardHasItsNameInMapServiceAndCertificate(t *testing.T) {
	spec := v1alpha1.LockstepShardSetSpec{Announce: "{shard}.example.com:7000"}
	spec.Template.TLS = &v1alpha1.TLSSpec{}
	spec.Template.Services.ReadWrite.Annotations = map[string]string{"hostname": "{shard}.example.com"}
	set, c := shardOf(spec)
	got := []string{desired.ShardAddress(set, c.Name), desired.ReadWriteService(c).Annotations["hostname"], desired.SeedService(set).Annotations["hostname"]}
	if want := []string{"big-0.example.com:7000", "big-0.example.com", "big.example.com"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for _, name := range []string{"big-0.example.com", "big.example.com", "big-rw.shop.svc"} {
		if !slices.Contains(desired.DNSNames(c), name) {
			t.Errorf("the certificate lacks %s", name)
		}
	}
}

func TestTheNetworkPolicyOfAShardAdmitsTheOthersToTheClientPort(t *testing.T) {
	apps := networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "shop"}}}
	_, c := shardOf(v1alpha1.LockstepShardSetSpec{Template: v1alpha1.LockstepClusterSpec{
		NetworkPolicy: &v1alpha1.NetworkPolicySpec{Clients: []networkingv1.NetworkPolicyPeer{apps}},
	}})
	for set, want := range map[string]bool{"big": true, "other": false} {
		other := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "a", Labels: map[string]string{v1alpha1.LabelShardSet: set}}}
		pod := labels.Set(desired.Pod(other, "a-1", desired.PodInputs{}).Labels)
		got := slices.ContainsFunc(desired.NetworkPolicy(c, "").Spec.Ingress[1].From, func(peer networkingv1.NetworkPolicyPeer) bool {
			return labels.SelectorFromSet(peer.PodSelector.MatchLabels).Matches(pod)
		})
		if got != want {
			t.Errorf("a pod of the set %s is admitted: %v", set, got)
		}
	}
}

func TestADeletionInTheForegroundCannotTakeTheVolumesOfAShard(t *testing.T) {
	_, c := shardOf(v1alpha1.LockstepShardSetSpec{Template: v1alpha1.LockstepClusterSpec{Storage: v1alpha1.StorageSpec{WhenDeleted: v1alpha1.DeleteClaims}}})
	if owners := desired.Claim(c, "big-0-1").OwnerReferences; len(owners) > 0 {
		t.Errorf("the claim would go with %v", owners)
	}
}
