package controllers

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// bind gives an instance's claim a volume of the size that it asks for.
func (s *scene) bind(instance string) {
	s.t.Helper()
	claim := s.claim(instance)
	bound := claim.DeepCopy()
	bound.Spec.VolumeName = "volume-of-" + instance
	if err := s.client.Patch(s.t.Context(), bound, client.MergeFrom(claim)); err != nil {
		s.t.Fatal(err)
	}
	s.storageSays(instance, func(st *corev1.PersistentVolumeClaimStatus) {
		st.Phase, st.Capacity = corev1.ClaimBound, claim.Spec.Resources.Requests
	})
}

// storageSays changes the status of an instance's claim, as the storage's own controllers do.
func (s *scene) storageSays(instance string, change func(*corev1.PersistentVolumeClaimStatus)) {
	s.t.Helper()
	claim := s.claim(instance)
	next := claim.DeepCopy()
	change(&next.Status)
	if err := s.client.Status().Patch(s.t.Context(), next, client.MergeFrom(claim)); err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) resize(size string) {
	s.t.Helper()
	c := s.get("demo")
	resized := c.DeepCopy()
	resized.Spec.Storage.Size = resource.MustParse(size)
	if err := s.client.Patch(s.t.Context(), resized, client.MergeFrom(c)); err != nil {
		s.t.Fatal(err)
	}
}

// claimsNeverAskForLess is so before Kubernetes 1.32.
func (s *scene) claimsNeverAskForLess() bool {
	claim := s.claim("demo-1")
	less := claim.DeepCopy()
	less.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse("2Gi")
	return owned.Refused(s.client.Patch(s.t.Context(), less, client.MergeFrom(claim), client.DryRunAll))
}

func (s *scene) eventuallyAsksFor(instance, size string) {
	s.t.Helper()
	s.eventually("the claim of "+instance+" asks for "+size, func() (bool, string) {
		asked := s.claim(instance).Spec.Resources.Requests.Storage().String()
		return asked == size, asked
	})
}

// TestATypoInTheSizeIsMendedWithASmallerOne: the API server accepts any size, and the storage fails later. The volumes
// then never grew again, because the claims went on asking for the impossible.
func TestATypoInTheSizeIsMendedWithASmallerOne(t *testing.T) {
	s := newScene(t)
	expandable := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: s.namespace + "-expandable"}, Provisioner: "example.com/disks", AllowVolumeExpansion: new(true)}
	if err := s.client.Create(t.Context(), expandable); err != nil {
		t.Fatal(err)
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, Storage: v1alpha1.StorageSpec{ClassName: &expandable.Name}})
	s.ready()
	s.bind("demo-1")
	s.resize("500Ti")
	s.eventuallyAsksFor("demo-1", "500Ti")
	s.storageSays("demo-1", func(st *corev1.PersistentVolumeClaimStatus) {
		st.Conditions = []corev1.PersistentVolumeClaimCondition{{
			Type: corev1.PersistentVolumeClaimControllerResizeError, Status: corev1.ConditionTrue, Message: "the largest volume has 64Ti", LastTransitionTime: metav1.Now(),
		}}
	})
	s.eventuallyCluster("StorageReady says why the volume does not grow", func(c *v1alpha1.LockstepCluster) bool {
		ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStorageReady)
		return ready.Reason == v1alpha1.ReasonVolumesCannotGrow && containsAll(ready.Message, []string{"demo-1", "1Gi", "500Ti", "the largest volume has 64Ti"})
	})
	if s.claimsNeverAskForLess() {
		s.resize("1Gi")
		s.ready()
		return
	}
	s.resize("500Gi")
	s.eventuallyAsksFor("demo-1", "500Gi")
	s.eventuallyCluster("StorageReady says the same of the smaller size", func(c *v1alpha1.LockstepCluster) bool {
		ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStorageReady)
		return ready.Reason == v1alpha1.ReasonVolumesCannotGrow && strings.Contains(ready.Message, "500Gi")
	})
	// The API server refuses 1Gi, which the volume has: the claim would go on asking for 500Gi, and get them one day.
	s.resize("1Gi")
	s.eventuallyAsksFor("demo-1", "1073741825")
}

// Some storage refuses small claims, and Kubernetes cannot enlarge a claim that has no volume.
func TestAClaimWithoutAVolumeFollowsTheStatedSize(t *testing.T) {
	s := newScene(t)
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo"}}
	v1alpha1.SetDefaults(c)
	tooSmall := desired.Claim(c, "demo-1")
	s.succeeds(s.client.Create(t.Context(), tooSmall))
	s.succeeds(s.client.Patch(t.Context(), tooSmall, client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"finalizers": null}}`))))

	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, Storage: v1alpha1.StorageSpec{Size: resource.MustParse("10Gi")}})
	s.eventually("a claim of 10Gi", func() (bool, string) {
		claim := &corev1.PersistentVolumeClaim{}
		err := s.client.Get(t.Context(), client.ObjectKeyFromObject(tooSmall), claim)
		return err == nil && claim.Spec.Resources.Requests.Storage().String() == "10Gi", fmt.Sprint(claim.Spec, err)
	})
}

func TestANewClusterFindsWhatAdmissionAllows(t *testing.T) {
	startAPIServer(t) // for its admission
	s := newScene(t)
	spec := v1alpha1.LockstepClusterSpec{Instances: 1, Autoscaling: &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse("4Gi")}}
	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "claims"}}
	limits.Spec.Limits = []corev1.LimitRangeItem{{
		Type: corev1.LimitTypePersistentVolumeClaim, Max: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("5Gi")},
	}}
	s.succeeds(s.client.Create(t.Context(), limits))
	s.create("demo", spec)
	// The kubelet of these tests reports no resources, like one that cannot resize pods.
	s.eventuallyCondition(v1alpha1.ConditionCanGrow, metav1.ConditionFalse, v1alpha1.ReasonResizeRefused,
		"refuses a memory limit above 512Mi")
	s.eventuallyAsksFor("demo-1", "5Gi")
}
