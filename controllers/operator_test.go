package controllers

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func cacheOf(namespace string) cache.Options {
	return cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: {}}}
}

func TestANewClusterBecomesReady(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	c := s.ready()
	if c.Status.Epoch != 1 || c.Status.Primary != "demo-1" {
		t.Errorf("the first primary is %q in epoch %d, want demo-1 in epoch 1", c.Status.Primary, c.Status.Epoch)
	}
	if want := []string{"demo-1", "demo-2", "demo-3"}; !slices.Equal(c.Status.Voters, want) {
		t.Errorf("voters are %v, want %v", c.Status.Voters, want)
	}
	s.eventuallyRouted("demo-rw", "demo-1")
	s.eventuallyRouted("demo-ro", "demo-2", "demo-3")
	s.eventuallyEvent("PrimaryChosen", "demo-1")
	if err := s.world.write("demo-1", 100); err != nil {
		t.Error(err)
	}
}

// TestWhoWroteTheStatusIsKeptInAWord: each step of a failover stores the status, and the API server takes the longer
// for it, the more it keeps about the writers of single fields.
func TestWhoWroteTheStatusIsKeptInAWord(t *testing.T) {
	t.Parallel()
	startAPIServer(t) // the client in memory does not keep who wrote what
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	kept := ""
	for _, written := range s.ready().ManagedFields {
		if written.Subresource == "status" {
			kept += written.FieldsV1.GetRawString()
		}
	}
	if kept != `{"f:status":{}}` {
		t.Errorf("the API server keeps %q", kept)
	}
}

func TestAKilledPrimaryIsReplacedWithoutWaitingForItsLease(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	lease := 30 * time.Second // longer than everything else takes on the busiest machine
	s.create("demo", v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{LeaseDuration: metav1.Duration{Duration: lease}}})
	s.ready()
	if err := s.world.write("demo-1", 1000); err != nil {
		t.Fatal(err)
	}
	s.kill("demo-1")
	c := s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary != "" && c.Status.Primary != "demo-1" && c.Status.LastFailover != nil && c.Status.LastFailover.From == "demo-1"
	})
	s.eventuallyRouted("demo-rw", c.Status.Primary)
	f := c.Status.LastFailover
	if f.Reason != v1alpha1.FailoverPrimaryTerminated {
		t.Errorf("reason is %s, want %s", f.Reason, v1alpha1.FailoverPrimaryTerminated)
	}
	if f.BytesLost == nil || *f.BytesLost != 0 {
		t.Errorf("bytes lost: %v (%s), want 0: every replica had everything", f.BytesLost, f.BytesLostExplanation)
	}
	if took := time.Duration(*f.Steps.PromotedMillis) * time.Millisecond; took >= lease/2 {
		t.Errorf("promoted after %v: the lease of %v was waited for, although the process had ended", took, lease)
	}
	t.Logf("steps: %s", stepsInWords(f.Steps))
	s.eventuallyEvent("PrimaryChanged", "took over from demo-1 in epoch 2 (PrimaryTerminated)", "lost: 0 bytes")
	if err := s.world.write(c.Status.Primary, 100); err != nil {
		t.Error(err)
	}
}

func TestAFrozenPrimaryIsReplacedOnlyAfterItsLease(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	longerThanAllElse := metav1.Duration{Duration: 3 * time.Second}
	s.create("demo", v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{LeaseDuration: longerThanAllElse}})
	s.ready()
	i := s.world.byName("demo-1")
	s.world.change(func() { i.frozen = true })
	c := s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.LastFailover != nil && c.Status.LastFailover.From == "demo-1"
	})
	if steps := c.Status.LastFailover.Steps; *steps.LeaseEndedMillis <= *steps.FencedMillis {
		t.Errorf("fenced after %d ms and promoted at once: the primary might have woken up and taken writes", *steps.FencedMillis)
	}
	if r := c.Status.LastFailover.Reason; r != v1alpha1.FailoverPrimaryUnreachable {
		t.Errorf("reason is %s, want %s", r, v1alpha1.FailoverPrimaryUnreachable)
	}
	t.Logf("steps: %s", stepsInWords(c.Status.LastFailover.Steps))
	s.world.change(func() { i.frozen = false })
	if err := s.world.write("demo-1", 1); err == nil {
		t.Error("the old primary took a write when it woke up")
	}
	s.ready()
	s.eventually("the old primary follows the new one", func() (bool, string) {
		s.world.mu.Lock()
		defer s.world.mu.Unlock()
		return i.role == instance.RoleReplica && i.linked() != nil, fmt.Sprintf("%s, epoch %d", i.role, i.epoch)
	})
}

func TestAPrimaryThatOnlyTheOperatorCanNotReachStays(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	i := s.world.byName("demo-1")
	s.world.change(func() { i.cut = true })
	c := s.eventuallyCluster("the condition PrimaryAvailable names the replica that hears it", func(c *v1alpha1.LockstepCluster) bool {
		condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionPrimaryAvailable)
		return condition.Reason == v1alpha1.ReasonPrimaryUnreachable && strings.Contains(condition.Message, "so there is no failover")
	})
	if c.Status.Epoch != 1 || c.Status.Primary != "demo-1" {
		t.Errorf("primary is %q in epoch %d, want demo-1 in epoch 1", c.Status.Primary, c.Status.Epoch)
	}
	s.world.change(func() { i.cut = false })
	s.ready()
}

func TestARestartedEmptyPrimaryDoesNotWipeItsReplicas(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	if err := s.world.write("demo-1", 5000); err != nil {
		t.Fatal(err)
	}
	// The process comes back at once, in the same pod, and has lost everything.
	old := s.world.byName("demo-1")
	empty := &fakeInstance{history: instance.History{ReplicationID: randomID(), SecondValidThrough: -1}}
	s.world.look(func() { empty.id, empty.ip, empty.epoch = old.id, old.ip, old.epoch })
	s.kill("demo-1")
	s.world.change(func() { old.ip = "" })
	s.world.start("demo-1", empty)
	s.world.change(func() {})
	s.eventuallyCluster("a replica with the data takes over", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Epoch >= 2 && c.Status.Primary != "" && c.Status.Primary != "demo-1" && isReady(c)
	})
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		i := s.world.byName(name)
		s.world.look(func() {
			if i.offset < 5000 {
				t.Errorf("%s ends at byte %d: data was lost", name, i.offset)
			}
		})
	}
}

func TestADeletedPrimaryPodHandsOverFirst(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-1"}}
	if err := s.client.Delete(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	c := s.eventuallyCluster("another primary, and three instances again", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary != "" && c.Status.Primary != "demo-1" && isReady(c)
	})
	if c.Status.LastFailover.BytesLost == nil || *c.Status.LastFailover.BytesLost != 0 {
		t.Errorf("bytes lost: %v (%s)", c.Status.LastFailover.BytesLost, c.Status.LastFailover.BytesLostExplanation)
	}
}

func TestASwitchoverMovesThePrimaryToTheNamedInstance(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.requestSwitchover("demo-3")
	c := s.eventuallyCluster("demo-3 is the primary and the annotation is gone", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary == "demo-3" && c.Annotations[v1alpha1.AnnotationSwitchover] == "" && isReady(c)
	})
	f := c.Status.LastFailover
	if f.Reason != v1alpha1.FailoverSwitchover || f.BytesLost == nil || *f.BytesLost != 0 {
		t.Errorf("reason %s, bytes lost %v (%s), want %s and 0", f.Reason, f.BytesLost, f.BytesLostExplanation, v1alpha1.FailoverSwitchover)
	}
	t.Logf("steps: %s", stepsInWords(f.Steps))
	s.eventuallyEvent("SwitchoverDone", "demo-3")
}

func TestASwitchoverToThePrimarySaysThatNothingWasMoved(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.requestSwitchover(s.get("demo").Status.Primary)
	s.eventuallyEvent("SwitchoverNotNeeded", "nothing was moved")
}

// TestAnAcceptedLossThatDidNotComeIsForgotten: it would have counted weeks later, when the same primary was lost.
func TestAnAcceptedLossThatDidNotComeIsForgotten(t *testing.T) {
	t.Parallel()
	for _, word := range []string{v1alpha1.AnnotationAcceptLoss, v1alpha1.AnnotationPrimaryStopped, v1alpha1.AnnotationStartEmpty} {
		t.Run(path.Base(word), func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			s.create("demo", v1alpha1.LockstepClusterSpec{Durability: v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum}})
			s.annotate(word, fmt.Sprint(s.ready().Status.Epoch))
			s.eventuallyEvent("LossNotNeeded", "nothing was lost")
			if value, there := s.get("demo").Annotations[word]; there {
				t.Errorf("the annotation is still %q", value)
			}
		})
	}
}

func TestASwitchoverToNobodyIsRefused(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.requestSwitchover("demo-7")
	s.eventuallyEvent("SwitchoverRefused", `there is no instance "demo-7"`)
	if c := s.get("demo"); c.Status.Epoch != 1 {
		t.Errorf("epoch is %d, want 1", c.Status.Epoch)
	}
}

func (s *scene) scale(instances int32) {
	s.t.Helper()
	c := s.get("demo")
	patched := c.DeepCopy()
	patched.Spec.Instances = instances
	if err := s.client.Patch(s.t.Context(), patched, client.MergeFrom(c)); err != nil {
		s.t.Fatal(err)
	}
}

// TestQuorumModeReachesThePrimaries: each one that comes, and the one that is there when the mode
// changes.
func TestQuorumModeReachesThePrimaries(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Durability: v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum}})
	replicas := func(want int) *v1alpha1.LockstepCluster {
		t.Helper()
		return s.eventuallyCluster(fmt.Sprintf("each write is on %d replicas", want), func(c *v1alpha1.LockstepCluster) bool {
			s.world.mu.Lock()
			defer s.world.mu.Unlock()
			primary := s.world.volumes[c.Status.Primary]
			return primary != nil && int(c.Status.SyncReplicas) == want && primary.held.Replicas == want && len(primary.held.Instances) == 2*want &&
				meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionQuorumSatisfied)
		})
	}
	s.ready()
	old := replicas(1).Status.Primary
	s.kill(old)
	s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Primary != "" && c.Status.Primary != old })
	c := replicas(1)

	async := c.DeepCopy()
	async.Spec.Durability.Mode = v1alpha1.DurabilityAsync
	if err := s.client.Patch(t.Context(), async, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	replicas(0)
}

func TestScalingUpAddsVotersAndScalingDownNeverRemovesThePrimaryFirst(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.ready()
	if err := s.world.write("demo-1", 10); err != nil {
		t.Fatal(err)
	}
	s.scale(3)
	s.eventuallyCluster("three voters", func(c *v1alpha1.LockstepCluster) bool { return len(c.Status.Voters) == 3 && isReady(c) })

	s.requestSwitchover("demo-3")
	s.eventuallyCluster("demo-3 is the primary", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Primary == "demo-3" && isReady(c) })

	s.scale(1)
	c := s.eventuallyCluster("one instance, which is a primary with the data", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary == "demo-1" && c.Status.Instances == 1 && isReady(c)
	})
	if c.Status.LastFailover.Reason != v1alpha1.FailoverScaleDown {
		t.Errorf("reason is %s, want %s", c.Status.LastFailover.Reason, v1alpha1.FailoverScaleDown)
	}
	if !slices.Equal(c.Status.Voters, []string{"demo-1"}) {
		t.Errorf("voters are %v", c.Status.Voters)
	}
	if i := s.world.byName("demo-1"); i.offset < 10 {
		t.Errorf("demo-1 ends at byte %d: data was lost", i.offset)
	}
}

func TestARollingUpdateReplacesThePrimaryLast(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	c := s.ready()
	before := map[string]string{}
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		before[name] = s.podUID(name)
	}
	patched := c.DeepCopy()
	patched.Spec.Image = "localhost/lockstep:newer"
	patched.Spec.Config = map[string]v1alpha1.DirectiveValue{"timeout": "300"}
	if err := s.client.Patch(t.Context(), patched, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	c = s.eventuallyCluster("every pod is new", func(c *v1alpha1.LockstepCluster) bool {
		for name, uid := range before {
			if now := s.podUID(name); now == uid || now == "" {
				return false
			}
		}
		return isReady(c) && c.Status.Phase == v1alpha1.PhaseHealthy
	})
	if f := c.Status.LastFailover; f.Reason != v1alpha1.FailoverRollingUpdate || f.From != "demo-1" {
		t.Errorf("last change of primary: from %s because of %s, want from demo-1 because of %s", f.From, f.Reason, v1alpha1.FailoverRollingUpdate)
	}
	if c.Status.Epoch != 2 {
		t.Errorf("epoch is %d, want 2: one change of primary is enough", c.Status.Epoch)
	}
	s.eventually("the old configuration is gone", func() (bool, string) {
		list := &corev1.ConfigMapList{}
		if err := s.client.List(t.Context(), list, client.InNamespace(s.namespace), client.HasLabels{v1alpha1.LabelCluster}); err != nil {
			return false, err.Error()
		}
		return len(list.Items) == 1, fmt.Sprint(len(list.Items))
	})
}

// TestAMistakeThatLeavesNothingToMountReplacesNoPod: the new pod could not start, and a cluster of one would be
// gone until somebody looks.
func TestAMistakeThatLeavesNothingToMountReplacesNoPod(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.ready()
	before := s.podUID("demo-1")
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.TLS = &v1alpha1.TLSSpec{CertificateSecret: &corev1.LocalObjectReference{Name: "typo"}}
	})
	s.eventuallyCluster("Stalled names the secret", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return strings.Contains(stalled.Message, "Secret typo")
	})
	if s.podUID("demo-1") != before {
		t.Error("the pod was replaced")
	}
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.TLS.CertificateSecret = nil })
	s.eventuallyCluster("the mended spec has its pod", func(c *v1alpha1.LockstepCluster) bool {
		return s.podUID("demo-1") != before && isReady(c)
	})
}

func (s *scene) podUID(name string) string {
	pod := &corev1.Pod{}
	if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.namespace, Name: name}, pod); err != nil {
		return ""
	}
	return string(pod.UID)
}

func TestWithoutAutomaticFailoverTheClusterWaitsForAHuman(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	no := false
	s.create("demo", v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{Automatic: &no}})
	s.ready()
	s.kill("demo-1")
	c := s.eventuallyCluster("the condition says that it waits", func(c *v1alpha1.LockstepCluster) bool {
		condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionFailoverInProgress)
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return condition.Reason == v1alpha1.ReasonFailoverDisabled && stalled.Reason == v1alpha1.ReasonFailoverRefused
	})
	if c.Status.Epoch != 1 {
		t.Errorf("epoch is %d, want 1", c.Status.Epoch)
	}
	s.requestSwitchover("demo-3")
	s.eventuallyCluster("the named instance takes over", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Primary == "demo-3" })
}

func TestAReplicaOutsideTheWindowTakesAFullCopyAndTheEventSaysByHowMuch(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	if err := s.world.write("demo-1", 500); err != nil {
		t.Fatal(err)
	}
	replica, primary := s.world.byName("demo-2"), s.world.byName("demo-1")
	s.world.change(func() { replica.dead = true })
	if err := s.world.write("demo-1", 10_000); err != nil {
		t.Fatal(err)
	}
	s.world.change(func() { primary.first = 8001 })
	s.world.start("demo-2", replica)
	s.world.change(func() {})
	s.ready()
	s.eventuallyEvent("FullResync", "demo-2 needs a full resync from demo-1", "is at offset 500", "begins at offset 8001", "7500 bytes are missing")
}

func TestAnUnusableManifestIsRefusedWithAWordOnWhatToChange(t *testing.T) {
	t.Parallel()
	startAPIServer(t)
	s := newScene(t)
	c := &v1alpha1.LockstepCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo"},
		Spec:       v1alpha1.LockstepClusterSpec{Config: map[string]v1alpha1.DirectiveValue{"port": "7000"}},
	}
	err := s.client.Create(t.Context(), c)
	if err == nil || !strings.Contains(err.Error(), "set by the operator") {
		t.Errorf("the API server said %v", err)
	}
}

func TestAnObjectOfSomebodyElseIsLeftAlone(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	foreign := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-rw", Labels: map[string]string{"mine": "yes"}},
		Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
	}
	if err := s.client.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.eventuallyCluster("Stalled names the service", func(c *v1alpha1.LockstepCluster) bool {
		condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return condition != nil && condition.Reason == v1alpha1.ReasonObjectNotOwned && strings.Contains(condition.Message, "Service demo-rw")
	})
	after := &corev1.Service{}
	if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(foreign), after); err != nil {
		t.Fatal(err)
	}
	if after.Spec.Ports[0].Port != 80 || len(after.OwnerReferences) > 0 {
		t.Errorf("somebody else's service was changed: %v", after.Spec.Ports)
	}
}

// TestAPrimaryThatWentWhileNoOperatorRanIsReplaced: the new operator has never heard
// the old primary, so it knows neither since when it is silent nor how far it came.
func TestAPrimaryThatWentWhileNoOperatorRanIsReplaced(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-1"}}
	if err := s.client.Delete(t.Context(), pod, client.GracePeriodSeconds(0)); err != nil {
		t.Fatal(err)
	}
	s.operator = s.startOperator(nil)
	c := s.eventuallyCluster("another primary, and three instances again", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Epoch == 2 && isReady(c)
	})
	s.eventuallyRouted("demo-rw", c.Status.Primary)
	if err := s.world.write(c.Status.Primary, 1); err != nil {
		t.Error(err)
	}
}

// TestAClusterOfOneGoesOnWhenItsDataIsGone: its new pod begins with an empty volume, as always with
// ephemeral storage. Nobody else could tell that the old process has ended.
func TestAClusterOfOneGoesOnWhenItsDataIsGone(t *testing.T) {
	t.Parallel()
	for _, away := range []bool{false, true} {
		t.Run(fmt.Sprintf("operator_away_%t", away), func(t *testing.T) {
			s := newScene(t)
			s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, Storage: v1alpha1.StorageSpec{Ephemeral: true}})
			s.ready()
			if away {
				s.operator.stop()
			}
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-1"}}
			if err := s.client.Delete(t.Context(), pod, client.GracePeriodSeconds(0)); err != nil {
				t.Fatal(err)
			}
			if away {
				s.operator = s.startOperator(nil)
			}
			s.eventuallyCluster("a primary again", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Epoch == 2 && isReady(c) })
			if err := s.world.write("demo-1", 1); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestReplicasFollowWhileNothingElseCanBeApplied is about a webhook that is down, as
// after the loss of the node that it ran on. An operator that has just taken over
// applies every object anew.
func TestReplicasFollowWhileNothingElseCanBeApplied(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	s.operator = s.startOperator(func(what string) error {
		if slices.Contains([]string{"apply ConfigMap", "apply Service", "apply ServiceAccount", "create *v1.Secret"}, what) {
			return apierrors.NewInternalError(errors.New("failed calling webhook"))
		}
		return nil
	})
	s.inTouch(s.operator, 3)
	s.kill("demo-1")
	c := s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Failover == nil && c.Status.Primary != "" && c.Status.Primary != "demo-1"
	})
	s.eventuallyRouted("demo-rw", c.Status.Primary)
	s.eventuallyOneFollows()
	s.eventuallyCluster("the status says what cannot be applied", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled.Reason == v1alpha1.ReasonRequestsFail && containsAll(stalled.Message, []string{"ConfigMap", "Service demo-rw", "failed calling webhook"})
	})
}

// TestReplicasFollowWhileWritersCannotBeRouted: clients that find the primary without its
// service would otherwise write to a single copy.
func TestReplicasFollowWhileWritersCannotBeRouted(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	var fails atomic.Bool
	s.operator = s.startOperator(func(what string) error {
		if what == "apply EndpointSlice" && fails.Load() {
			return apierrors.NewInternalError(errors.New("failed calling webhook"))
		}
		return nil
	})
	s.inTouch(s.operator, 3)
	fails.Store(true)
	s.kill("demo-1")
	c := s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Failover == nil && c.Status.Epoch > 1
	})
	s.eventuallyOneFollows()
	s.eventuallyCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonRequestsFail, "demo-rw")
	fails.Store(false)
	s.eventuallyRouted("demo-rw", c.Status.Primary)
}

// TestWritersAreLedFromOnePrimaryToTheNextInOneWrite: kube-proxy needs up to two seconds
// to take up a slice that was emptied a moment before.
func TestWritersAreLedFromOnePrimaryToTheNextInOneWrite(t *testing.T) {
	t.Parallel()
	startAPIServer(t)
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.eventuallyRouted("demo-rw", "demo-1")
	watching, err := client.NewWithWatch(apiServer.config, client.Options{Scheme: testScheme()})
	if err != nil {
		t.Fatal(err)
	}
	// On etcd 3.4.16, a watch without a resource version times out while the API server waits for its cache.
	present := &discoveryv1.EndpointSliceList{}
	namespace, service := client.InNamespace(s.namespace), client.MatchingLabels{discoveryv1.LabelServiceName: "demo-rw"}
	if err := watching.List(t.Context(), present, namespace, service); err != nil {
		t.Fatal(err)
	}
	watch, err := watching.Watch(t.Context(), present, namespace, service, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: present.ResourceVersion}})
	if err != nil {
		t.Fatal(err)
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-1"}}
	if err := s.client.Delete(t.Context(), pod, client.GracePeriodSeconds(0)); err != nil {
		t.Fatal(err)
	}
	c := s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Epoch == 2 && isReady(c) })
	s.eventuallyRouted("demo-rw", c.Status.Primary)
	for {
		event := <-watch.ResultChan()
		slice, ok := event.Object.(*discoveryv1.EndpointSlice)
		if !ok {
			t.Fatalf("the watch has ended: %v", event.Object)
		}
		slice.Endpoints = slices.DeleteFunc(slice.Endpoints, func(e discoveryv1.Endpoint) bool { return *e.Conditions.Terminating })
		if len(slice.Endpoints) != 1 {
			t.Fatalf("the slice had %d endpoints in between", len(slice.Endpoints))
		}
		if slice.Endpoints[0].TargetRef.Name == c.Status.Primary {
			watch.Stop()
			return
		}
	}
}

func TestAWebhookThatHangsDoesNotDelayAFailover(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, request string
		cause         func(*v1alpha1.LockstepClusterSpec)
	}{
		{"on an object that pods need", "apply ConfigMap", func(*v1alpha1.LockstepClusterSpec) {}},
		{"on a new pod", "create *v1.Pod", func(spec *v1alpha1.LockstepClusterSpec) { spec.Instances = 4 }},
		{"on the dry run of a pod", "create *v1.Pod", func(spec *v1alpha1.LockstepClusterSpec) { spec.Image = "localhost/lockstep:next" }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newScene(t)
			s.create("demo", v1alpha1.LockstepClusterSpec{})
			s.ready()
			s.operator.stop()
			var hangs atomic.Bool
			s.operator = s.startOperator(func(what string) error {
				if what == tt.request {
					hangs.Store(true)
					return errNoAnswer
				}
				return nil
			})
			s.inTouch(s.operator, 3)
			s.edit(tt.cause)
			s.eventually("the operator waits for the webhook", func() (bool, string) { return hangs.Load(), "" })
			s.kill("demo-1")
			s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
				return c.Status.Failover == nil && c.Status.Primary != "" && c.Status.Primary != "demo-1"
			})
		})
	}
}

// The cluster stayed Healthy for 18 s without a write, because the report waited for the upkeep.
func TestAWebhookThatHangsDoesNotKeepAClusterHealthyWhoseWritesWait(t *testing.T) {
	t.Parallel()
	s := newSceneInMemory(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	var hangs atomic.Bool
	s.operator = s.startOperator(func(what string) error {
		if what == "apply ConfigMap" {
			hangs.Store(true)
			return errNoAnswer
		}
		return nil
	})
	s.eventually("the operator waits for the webhook", func() (bool, string) { return hangs.Load(), "" })
	primary := s.world.byName("demo-1")
	s.world.change(func() { primary.noRoom = true })
	s.eventuallyCluster("the phase Updating", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Phase == v1alpha1.PhaseUpdating })
}

// TestAWebhookThatHangsDoesNotDelayASecondFailover: within a minute of the first, it did not interrupt even its own cluster's request.
func TestAWebhookThatHangsDoesNotDelayASecondFailover(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 5})
	s.ready()
	s.operator.stop()
	var hangs atomic.Bool
	s.operator = s.startOperator(func(what string) error {
		if what == "apply ConfigMap" {
			hangs.Store(true)
			return errNoAnswer
		}
		return nil
	})
	s.inTouch(s.operator, 5)
	for primary, lost := "demo-1", 0; lost < 2; lost++ {
		s.eventually("the operator waits for the webhook", func() (bool, string) { return hangs.Swap(false), "" })
		s.kill(primary)
		primary = s.eventuallyCluster("another primary than "+primary, func(c *v1alpha1.LockstepCluster) bool {
			return c.Status.Failover == nil && c.Status.Primary != "" && c.Status.Primary != primary
		}).Status.Primary
	}
}

func TestAClusterBelongsToOneInstallationUntilThatIsGone(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	taken := func(seen time.Time) {
		c := s.get("demo")
		c.Status.Operator, c.Status.OperatorSeenAt = "elsewhere/lockstep-operator", &metav1.Time{Time: seen}
		if err := s.client.Status().Update(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	taken(time.Now())
	s.operator = s.startOperator(nil)
	s.eventuallyEvent("LeftAlone", "elsewhere/lockstep-operator manages it")
	s.kill("demo-1")
	if c := s.get("demo"); c.Status.Epoch != 1 || c.Status.Operator != "elsewhere/lockstep-operator" {
		t.Errorf("the cluster was not left alone: %s, operator %s", describe(c), c.Status.Operator)
	}
	taken(time.Now().Add(-goneAfter))
	s.eventuallyCluster("this installation takes over, and replaces the primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Operator == "here/lockstep-operator" && c.Status.Epoch == 2 && c.Status.Primary != ""
	})
}

// TestAFailoverGoesOnWhereAnOperatorDied kills the operator before each of its
// writes and requests in the course of a failover, one after the other, and lets
// another one go on.
func TestAFailoverGoesOnWhereAnOperatorDied(t *testing.T) {
	if testing.Short() {
		t.Skip("takes a failover for each action: run make test-apiserver")
	}
	t.Parallel()
	for death := 1; ; death++ {
		died := false
		t.Run(fmt.Sprintf("before_its_action_%d", death), func(t *testing.T) { died = failoverWithDeath(t, death) })
		if t.Failed() || !died {
			return
		}
	}
}

// failoverWithDeath reports whether the operator died at all before it was done.
func failoverWithDeath(t *testing.T, death int) (died bool) {
	s := newScene(t)
	short := metav1.Duration{Duration: 500 * time.Millisecond}
	s.create("demo", v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{LeaseDuration: short}})
	s.ready()
	if err := s.world.write("demo-1", 1000); err != nil {
		t.Fatal(err)
	}
	s.operator.stop()

	var killed, dead atomic.Bool
	var mu sync.Mutex
	var actions []string
	act := func(what string) error {
		if dead.Load() {
			return errOperatorDied
		}
		mu.Lock()
		defer mu.Unlock()
		// The story begins with the election; what the operator was doing
		// before is of no interest.
		if !killed.Load() || len(actions) == 0 && what != "status write" {
			return nil
		}
		if actions = append(actions, what); len(actions) == death {
			dead.Store(true)
			return errOperatorDied
		}
		return nil
	}
	s.world.change(func() {
		s.world.beforeRequest = func(verb, name string) error {
			if verb == "lease" {
				return nil
			}
			return act(verb + " " + name)
		}
	})
	doomed := s.startOperator(act)
	s.inTouch(doomed, 3)
	s.ready()
	s.kill("demo-1")
	killed.Store(true)
	deadline := time.Now().Add(3 * time.Second)
	for !dead.Load() && time.Now().Before(deadline) && !s.failoverDone() {
		time.Sleep(5 * time.Millisecond)
	}
	doomed.stop()
	died = dead.Load()
	s.world.change(func() { s.world.beforeRequest = nil })
	mu.Lock()
	t.Logf("actions: %v, died: %v", actions, died)
	mu.Unlock()

	s.operator = s.startOperator(nil)
	c := s.eventuallyCluster("another primary", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Failover == nil && c.Status.Primary != "" && c.Status.Primary != "demo-1" && c.Status.ReplicationID != ""
	})
	s.eventuallyRouted("demo-rw", c.Status.Primary)
	// Its lease may have run out while no operator was there to renew it.
	s.eventually("the new primary takes a write", func() (bool, string) {
		err := s.world.write(c.Status.Primary, 1)
		return err == nil, fmt.Sprint(err)
	})
	s.eventuallyOneFollows()
	primaries := 0
	s.world.look(func() {
		for _, i := range s.world.instances {
			if !i.dead && i.verdict() == instance.WritesAllowed {
				primaries++
			}
			if !i.dead && i.offset < 1000 {
				t.Errorf("%s ends at byte %d: data was lost", i.name, i.offset)
			}
		}
	})
	if primaries != 1 {
		t.Errorf("%d instances take writes, want 1", primaries)
	}
	return died
}

// eventuallyOneFollows waits until exactly one instance has a link to its primary: the other replica, when
// one of three has died.
func (s *scene) eventuallyOneFollows() {
	s.t.Helper()
	s.eventually("the other replica follows", func() (bool, string) {
		s.world.mu.Lock()
		defer s.world.mu.Unlock()
		linked := 0
		for _, i := range s.world.instances {
			if i.linked() != nil {
				linked++
			}
		}
		return linked == 1, fmt.Sprint(linked)
	})
}

func (s *scene) failoverDone() bool {
	c := s.get("demo")
	return c.Status.LastFailover != nil && c.Status.LastFailover.From == "demo-1"
}

// TestAClusterThatIsCreatedAgainAtOnceElectsNoServerOfTheLastOne: it would have had its first epoch, and so skipped
// spec.bootstrap.
func TestAClusterThatIsCreatedAgainAtOnceElectsNoServerOfTheLastOne(t *testing.T) {
	s := newSceneInMemory(t) // whose operator never sees that a cluster is gone
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	if err := s.client.Delete(t.Context(), s.ready()); err != nil {
		t.Fatal(err)
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	c := s.eventuallyCluster("a first report", func(c *v1alpha1.LockstepCluster) bool { return len(c.Status.Members) > 0 })
	if c.Status.Epoch != 0 {
		t.Errorf("it has no pod of its own yet: %s", describe(c))
	}
}
