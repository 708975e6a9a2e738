package controllers

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// restore is what people do with a backup: they make a volume claim of the right name,
// without any labels, and put data there.
func (s *scene) restore(name string, data fakeInstance) {
	s.t.Helper()
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: desired.ClaimName(name)},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}
	if err := s.client.Create(s.t.Context(), claim); err != nil {
		s.t.Fatal(err)
	}
	data.id = randomID()
	s.world.change(func() { s.world.volumes[name] = &data })
}

// leftBehind is what a deleted cluster leaves of an instance: its volume, and the claim with the operator's labels.
func (s *scene) leftBehind(name string, data fakeInstance) {
	s.t.Helper()
	s.restore(name, data)
	claim := s.claim(name)
	claim.Labels = desired.Claim(&v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}}, name).Labels
	claim.Spec.VolumeName = "volume-of-" + name
	if err := s.client.Update(s.t.Context(), claim); err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) claim(instance string) *corev1.PersistentVolumeClaim {
	s.t.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.namespace, Name: desired.ClaimName(instance)}, claim); err != nil {
		s.t.Fatal(err)
	}
	return claim
}

// everybodyHas waits until all three instances hold the given number of keys.
func (s *scene) everybodyHas(keys int64) {
	s.t.Helper()
	s.ready()
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		i := s.world.byName(name)
		s.world.look(func() {
			if i.keys != keys {
				s.t.Errorf("%s holds %d keys, want %d: data was lost", name, i.keys, keys)
			}
		})
	}
}

func TestARestoredVolumeIsNotWipedByInstancesThatStartFaster(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.restore("demo-2", fakeInstance{history: instance.History{ReplicationID: "backup"}, offset: 5000, keys: 70, loading: true})
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.inTouch(s.operator, 3)
	s.eventuallyCluster("it waits for the restored one, and says so", func(c *v1alpha1.LockstepCluster) bool {
		available := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionPrimaryAvailable)
		return available != nil && containsAll(available.Message, []string{"may hold data", "demo-2 is loading"})
	})
	s.world.change(func() { s.world.volumes["demo-2"].loading = false })
	s.everybodyHas(70)
	if c := s.get("demo"); c.Status.Primary != "demo-2" {
		t.Errorf("the primary is %s, want demo-2, which has the data", c.Status.Primary)
	}
	claim := s.claim("demo-2")
	if len(claim.OwnerReferences) > 0 || claim.Labels[v1alpha1.LabelInstance] != "demo-2" {
		t.Errorf("the restored claim has owners %v and labels %v, want no owner and the label of its instance", claim.OwnerReferences, claim.Labels)
	}
	s.eventuallyEvent("ClaimAdopted", "demo-2-data")
}

func TestOfTwoRestoredVolumesTheNewerDataLives(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name     string
		old, new fakeInstance
	}{
		{"of one history", fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 400, keys: 4},
			fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 900, keys: 9}},
		{"of histories of different epochs", fakeInstance{history: instance.History{ReplicationID: "G"}, offset: 4000, keys: 4, epoch: 3},
			fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 900, keys: 9, epoch: 7}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newScene(t)
			s.restore("demo-1", tt.old)
			s.restore("demo-3", tt.new)
			s.create("demo", v1alpha1.LockstepClusterSpec{})
			s.everybodyHas(9)
		})
	}
}

// TestAClusterThatIsCreatedAgainWithFewerInstancesHasTheNewestData: the last writes may be on the volume of an
// instance that the spec does not ask for any more. Once it was scaled up again, they would be overwritten.
func TestAClusterThatIsCreatedAgainWithFewerInstancesHasTheNewestData(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.leftBehind("demo-1", fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 400, keys: 4, epoch: 3})
	s.leftBehind("demo-3", fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 900, keys: 9, epoch: 3})
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.eventuallyCluster("one instance, which is the primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary == "demo-1" && c.Status.Instances == 1 && slices.Equal(c.Status.Voters, []string{"demo-1"}) && isReady(c)
	})
	i := s.world.byName("demo-1")
	s.world.look(func() {
		if i.keys != 9 {
			t.Errorf("it holds %d keys, want the 9 that were on the volume of demo-3", i.keys)
		}
	})
}

// TestAClusterThatIsCreatedAgainGrowsOntoItsOldVolumes: one that still had the earlier cluster's UID would be taken for
// somebody's restore, and wait for a person.
func TestAClusterThatIsCreatedAgainGrowsOntoItsOldVolumes(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.leftBehind("demo-1", fakeInstance{clusterUID: "earlier", epoch: 3, history: instance.History{ReplicationID: "H"}, offset: 900, keys: 9})
	s.leftBehind("demo-3", fakeInstance{clusterUID: "earlier", epoch: 1, history: instance.History{ReplicationID: "F"}, offset: 400, keys: 4})
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	c := s.eventuallyCluster("one instance", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Instances == 1 && isReady(c) })
	s.world.look(func() {
		if uid := s.world.volumes["demo-3"].clusterUID; uid != string(c.UID) {
			t.Errorf("the volume of demo-3 is of the cluster %q, want %q", uid, c.UID)
		}
	})
	s.scale(3)
	s.eventuallyCluster("three voters", func(c *v1alpha1.LockstepCluster) bool { return len(c.Status.Voters) == 3 })
	s.everybodyHas(9)
}

// TestARecoveryIsNotUndoneByWhatItLeavesOut: people create the cluster again under its name, with what was there
// before a FLUSHALL. The volumes of its other instances are still there, and know more of the same history.
func TestARecoveryIsNotUndoneByWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.leftBehind("demo-2", fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 900, keys: 1, epoch: 3})
	s.world.change(func() {
		s.world.volumes["demo-1"] = &fakeInstance{id: randomID(), history: instance.History{ReplicationID: "H"}, offset: 400, keys: 70}
	})
	s.create("demo", v1alpha1.LockstepClusterSpec{Bootstrap: &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{ClaimName: "copy"}}})
	c := s.eventuallyCluster("Stalled says what is in the way, and what to do", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == v1alpha1.ReasonHoldsData && containsAll(stalled.Message, []string{"demo-2", "spec.bootstrap", "delete the volume claim"})
	})
	if c.Status.Epoch != 0 {
		t.Errorf("epoch %d has begun", c.Status.Epoch)
	}
}

func TestWithContradictingDataTheClusterWaitsForAHuman(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.restore("demo-1", fakeInstance{history: instance.History{ReplicationID: "G"}, offset: 400, keys: 4})
	s.restore("demo-3", fakeInstance{history: instance.History{ReplicationID: "H"}, offset: 900, keys: 9})
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	c := s.eventuallyCluster("Stalled names both", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && containsAll(stalled.Message, []string{"demo-1", "demo-3", "hold different data"})
	})
	if c.Status.Epoch != 0 {
		t.Errorf("epoch %d has begun", c.Status.Epoch)
	}
}

// TestAClaimThatNeverGetsAVolumeIsNamed: after a mistake in spec.storage people delete the cluster and create it
// again, with the right values. Its volume claims are still there, and ask for the wrong ones.
func TestAClaimThatNeverGetsAVolumeIsNamed(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	wrong := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo"}}
	wrong.Spec.Storage.ClassName = new("fsat")
	v1alpha1.SetDefaults(wrong)
	left := desired.Claim(wrong, "demo-2")
	left.Annotations = nil // of an earlier operator; this one would replace its own
	if err := s.client.Create(t.Context(), left); err != nil {
		t.Fatal(err)
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{Storage: v1alpha1.StorageSpec{ClassName: new("fast")}})
	s.eventuallyCluster("Stalled names the claim, and what to do", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && containsAll(stalled.Message, []string{"demo-2-data", `"fsat"`, `"fast"`, "kubectl delete pvc"})
	})
	claim := s.claim("demo-2")
	released := claim.DeepCopy()
	released.Finalizers = nil // as a controller does that does not run here
	if err := s.client.Patch(t.Context(), released, client.MergeFrom(claim)); err != nil {
		t.Fatal(err)
	}
	if err := s.client.Delete(t.Context(), released); err != nil {
		t.Fatal(err)
	}
	s.eventually("the new claim asks for what the spec does", func() (bool, string) {
		claim := &corev1.PersistentVolumeClaim{}
		if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-2-data"}, claim); err != nil {
			return false, err.Error()
		}
		return *claim.Spec.StorageClassName == "fast", *claim.Spec.StorageClassName
	})
}

// TestASizeThatTheStorageCannotGiveIsTakenBack: a size cannot shrink, so the cluster stayed stalled for good.
func TestASizeThatTheStorageCannotGiveIsTakenBack(t *testing.T) {
	t.Parallel()
	startAPIServer(t)
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.ready()
	s.bind("demo-1")
	storageIs := func(reason string) {
		t.Helper()
		s.eventuallyCluster("StorageReady: "+reason, func(c *v1alpha1.LockstepCluster) bool {
			return meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStorageReady).Reason == reason
		})
	}
	s.resize("2Gi")
	storageIs(v1alpha1.ReasonVolumesCannotGrow)
	s.resize("1Gi")
	storageIs(v1alpha1.ReasonVolumesBound)
}

func TestClaimsOutliveTheirClusterUnlessTheSpecSaysOtherwise(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.restore("demo-2", fakeInstance{})
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	if owners := s.claim("demo-1").OwnerReferences; len(owners) > 0 {
		t.Errorf("the claim would be deleted with the cluster: %v", owners)
	}
	c := s.get("demo")
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Storage.WhenDeleted = v1alpha1.DeleteClaims })
	s.eventually("the operator's claims belong to the cluster", func() (bool, string) {
		claim := s.claim("demo-1")
		return metav1.IsControlledBy(claim, c), describeOwners(claim)
	})
	if owners := s.claim("demo-2").OwnerReferences; len(owners) > 0 {
		t.Errorf("a claim that somebody else has made would be deleted: %v", owners)
	}

	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Storage.WhenDeleted = v1alpha1.RetainClaims })
	s.eventually("the claims outlive the cluster again", func() (bool, string) {
		claim := s.claim("demo-1")
		return len(claim.OwnerReferences) == 0, describeOwners(claim)
	})
}

// TestAVolumeOfAnotherClusterIsNotWiped: it brings an epoch along, and passed for a member that had been away. This
// cluster was made from a copy of that one, so only the first election tells their volumes apart.
func TestAVolumeOfAnotherClusterIsNotWiped(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.restore("demo-1", fakeInstance{clusterUID: "other", epoch: 3, history: instance.History{ReplicationID: "G"}, offset: 400, keys: 4})
	s.leftBehind("demo-2", fakeInstance{clusterUID: "other", epoch: 2, history: instance.History{ReplicationID: "F"}, offset: 100, keys: 1})
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.everybodyHas(4)
	s.restore("demo-4", fakeInstance{clusterUID: "other", epoch: 40, history: instance.History{ReplicationID: "X"}, offset: 5000, keys: 70})
	c := s.get("demo")
	more := c.DeepCopy()
	more.Spec.Instances = 4
	if err := s.client.Patch(t.Context(), more, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	keptBeside := func(what string, after int64) {
		t.Helper()
		c = s.eventuallyCluster(what, func(c *v1alpha1.LockstepCluster) bool {
			stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
			return c.Status.Epoch > after && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionPrimaryAvailable) &&
				stalled.Reason == v1alpha1.ReasonHoldsData &&
				containsAll(stalled.Message, []string{"demo-4 does not replicate", "holds 70 keys", "delete the volume claim", "create a new cluster"})
		})
		i := s.world.byName("demo-4")
		s.world.look(func() {
			if i.keys != 70 || i.clusterUID != "other" {
				t.Errorf("demo-4 holds %d keys of the cluster %q, want its 70 of the other one", i.keys, i.clusterUID)
			}
		})
	}
	keptBeside("the cluster serves, and Stalled names the volume", 40)
	s.kill(c.Status.Primary)
	keptBeside("the same after a failover", c.Status.Epoch)
}

// TestABackupThatArrivesLateIsNotWiped: the cluster has a primary already when the volume is bound.
func TestABackupThatArrivesLateIsNotWiped(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	c := s.ready()
	s.restore("demo-4", fakeInstance{history: instance.History{ReplicationID: "backup"}, offset: 5000, keys: 70, loading: true})
	more := c.DeepCopy()
	more.Spec.Instances = 4
	if err := s.client.Patch(t.Context(), more, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	s.inTouch(s.operator, 4)
	i := s.world.byName("demo-4")
	s.world.change(func() { i.loading = false })
	staysAsItIs := func(primary string) {
		t.Helper()
		s.eventuallyCluster("Stalled says whose data it is, and what to do", func(c *v1alpha1.LockstepCluster) bool {
			stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
			return stalled != nil && stalled.Reason == v1alpha1.ReasonHoldsData && c.Status.Primary == primary &&
				containsAll(stalled.Message, []string{"demo-4 does not replicate from " + primary, "holds 70 keys", "delete the volume claim"})
		})
		s.world.look(func() {
			if i.keys != 70 || i.epoch != 0 {
				t.Errorf("demo-4 holds %d keys, want its 70, and knows of epoch %d, which would make them look outdated", i.keys, i.epoch)
			}
		})
	}
	staysAsItIs("demo-1")
	// Nor does an election touch it.
	s.kill("demo-1")
	c = s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Failover == nil && c.Status.Primary != "" && c.Status.Primary != "demo-1"
	})
	staysAsItIs(c.Status.Primary)
}

func describeOwners(claim *corev1.PersistentVolumeClaim) string {
	if owner := metav1.GetControllerOf(claim); owner != nil {
		return owner.Name
	}
	return "no owner"
}

// TestAClusterWhoseObjectsHaveNoOwnerTakesThemBack: a tool that restores a namespace leaves the owners out, and whoever
// moves to another definition of the resource deletes with --cascade=orphan. Nothing restarts, and programs can still
// log in.
func TestAClusterWhoseObjectsHaveNoOwnerTakesThemBack(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Storage: v1alpha1.StorageSpec{Ephemeral: true}})
	s.ready()
	if err := s.world.write("demo-1", 1000); err != nil {
		t.Fatal(err)
	}
	password := s.password()
	pods := map[string]string{"demo-1": s.podUID("demo-1"), "demo-2": s.podUID("demo-2"), "demo-3": s.podUID("demo-3")}

	s.operator.stop()
	s.orphan("demo")
	if err := s.client.Delete(t.Context(), s.get("demo")); err != nil {
		t.Fatal(err)
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{Storage: v1alpha1.StorageSpec{Ephemeral: true}})
	s.operator = s.startOperator(nil)

	c := s.ready()
	s.eventuallyRouted("demo-rw", c.Status.Primary)
	s.eventuallyEvent("PodAdopted", "demo-1")
	s.eventually("every object has its owner again", func() (bool, string) {
		var orphans []string
		for _, object := range s.objectsOf("demo") {
			if !metav1.IsControlledBy(object, c) {
				orphans = append(orphans, fmt.Sprintf("%T %s", object, object.GetName()))
			}
		}
		return len(orphans) == 0, fmt.Sprint(orphans)
	})
	for name, uid := range pods {
		if s.podUID(name) != uid {
			t.Errorf("%s was replaced", name)
		}
	}
	if s.password() != password {
		t.Error("programs have another password than the Secret")
	}
	s.world.look(func() {
		for _, i := range s.world.instances {
			if !i.dead && i.offset < 1000 {
				t.Errorf("%s ends at byte %d: data was lost", i.name, i.offset)
			}
		}
	})
}

// objectsOf are all objects that the operator has made for a cluster.
func (s *scene) objectsOf(cluster string) []client.Object {
	s.t.Helper()
	var objects []client.Object
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.SecretList{}, &corev1.ConfigMapList{}, &corev1.ServiceList{},
		&corev1.ServiceAccountList{}, &discoveryv1.EndpointSliceList{}, &policyv1.PodDisruptionBudgetList{},
	} {
		if err := s.client.List(s.t.Context(), list, client.InNamespace(s.namespace), client.MatchingLabels{v1alpha1.LabelCluster: cluster}); err != nil {
			s.t.Fatal(err)
		}
		err := meta.EachListItem(list, func(item runtime.Object) error {
			objects = append(objects, item.(client.Object))
			return nil
		})
		if err != nil {
			s.t.Fatal(err)
		}
	}
	return objects
}

// orphan takes the owners off a cluster's objects, as the garbage collector does for --cascade=orphan.
func (s *scene) orphan(cluster string) {
	s.t.Helper()
	for _, object := range s.objectsOf(cluster) {
		orphan := object.DeepCopyObject().(client.Object)
		orphan.SetOwnerReferences(nil)
		if err := s.client.Patch(s.t.Context(), orphan, client.MergeFrom(object)); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *scene) password() string {
	s.t.Helper()
	secret := &corev1.Secret{}
	if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.namespace, Name: desired.AppSecretName("demo")}, secret); err != nil {
		s.t.Fatal(err)
	}
	return string(secret.Data[corev1.BasicAuthPasswordKey])
}
