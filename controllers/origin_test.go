package controllers

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Clusters that move in from a server outside.

// movingIn is the spec of one, whose password is in the secret "old".
func movingIn() v1alpha1.LockstepClusterSpec {
	return v1alpha1.LockstepClusterSpec{Bootstrap: &v1alpha1.BootstrapSpec{ReplicaOf: &v1alpha1.OriginSpec{
		Host: "old.example", Port: 6379, Plaintext: v1alpha1.PlaintextAccepted,
		PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "old"}, Key: "password"},
	}}}
}

// newOrigin puts a server outside the cluster that has data.
func (s *scene) newOrigin() *fakeOrigin {
	s.t.Helper()
	o := &fakeOrigin{history: randomID(), offset: 1000, password: "secret"}
	s.world.change(func() { s.world.origin = o })
	s.setPassword("secret")
	return o
}

func (s *scene) setPassword(password string) {
	s.t.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "old"}, Data: map[string][]byte{"password": []byte(password)}}
	err := s.client.Create(s.t.Context(), secret)
	if err != nil {
		err = s.client.Update(s.t.Context(), secret)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) inStep() *v1alpha1.LockstepCluster {
	s.t.Helper()
	return s.eventuallyCluster("every instance has the data of the old server", func(c *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionCutoverReady) && c.Status.Phase == v1alpha1.PhaseFollowing &&
			c.Status.ReadyInstances == c.Spec.Instances
	})
}

func (s *scene) annotate(key, value string) {
	s.t.Helper()
	c := s.get("demo")
	with := c.DeepCopy()
	metav1.SetMetaDataAnnotation(&with.ObjectMeta, key, value)
	if err := s.client.Patch(s.t.Context(), with, client.MergeFrom(c)); err != nil {
		s.t.Fatal(err)
	}
}

func TestAServiceThatLeadsOutsideGetsNoClearTextWithoutConsent(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.newOrigin()
	for name, leadsTo := range map[string]string{"old": "alias." + s.namespace + ".svc.cluster.local", "alias": "old.example"} {
		service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name},
			Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: leadsTo}}
		if err := s.client.Create(t.Context(), service); err != nil {
			t.Fatal(err)
		}
	}
	spec := movingIn()
	spec.Bootstrap.ReplicaOf.Host, spec.Bootstrap.ReplicaOf.Plaintext = "old", ""
	s.create("demo", spec)
	c := s.eventuallyCluster("the setting is named", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && strings.Contains(stalled.Message, "leads to old.example") &&
			strings.Contains(stalled.Message, "plaintext: Accepted")
	})
	if b := c.Status.Bootstrap; b != nil && b.Link == "connected" {
		t.Errorf("status.bootstrap is %+v", b)
	}
	consenting := c.DeepCopy()
	consenting.Spec.Bootstrap.ReplicaOf.Plaintext = v1alpha1.PlaintextAccepted
	if err := s.client.Patch(t.Context(), consenting, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	s.inStep()
}

func TestAClusterFollowsTheOldServerUntilTheCutover(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	old := s.newOrigin()
	s.create("demo", movingIn())
	c := s.inStep()
	if b := c.Status.Bootstrap; b.From != "old.example:6379" || b.Link != "connected" || b.LagBytes == nil {
		t.Errorf("status.bootstrap is %+v", b)
	}
	if err := s.world.write(c.Status.Primary, 1); err == nil {
		t.Error("the cluster took a write while the old server takes them")
	}
	s.eventuallyRouted("demo-rw", "demo-1")
	s.world.change(func() { old.offset = 5000 })
	s.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverStopWriters)
	c = s.ready()
	if b := c.Status.Bootstrap; b.Phase != v1alpha1.BootstrapDone || b.Remark != "it refuses writes" {
		t.Errorf("status.bootstrap is %+v", b)
	}
	if f := c.Status.LastFailover; f.Reason != v1alpha1.FailoverCutover {
		t.Errorf("the reason of the change is %s", f.Reason)
	}
	s.world.change(func() {
		if !old.stopped {
			t.Error("the old server still takes writes")
		}
	})
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		i := s.world.byName(name)
		s.world.change(func() {
			if i.sync(); i.offset < 5000 {
				t.Errorf("%s ends at byte %d of 5000", name, i.offset)
			}
		})
	}
	if err := s.world.write(c.Status.Primary, 1); err != nil {
		t.Error(err)
	}
	s.eventuallyEvent("CutoverDone", "old.example:6379")

	// It never goes back, although the manifest still names the old server.
	s.kill(c.Status.Primary)
	before := c.Status.Primary
	c = s.eventuallyCluster("another primary takes writes", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary != "" && c.Status.Primary != before && c.Status.Failover == nil
	})
	if err := s.world.write(c.Status.Primary, 1); err != nil {
		t.Error(err)
	}
}

func TestALostPrimaryIsReplacedWhileTheClusterMovesIn(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	old := s.newOrigin()
	s.create("demo", movingIn())
	first := s.inStep().Status.Primary
	s.kill(first)
	c := s.eventuallyCluster("another instance follows the old server", func(c *v1alpha1.LockstepCluster) bool {
		// The cutover is not offered while the killed instance is missing.
		offer := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCutoverReady)
		hasCaughtUp := offer != nil && strings.HasPrefix(offer.Message, c.Status.Primary+" has caught up")
		return c.Status.Primary != first && c.Status.Primary != "" && hasCaughtUp
	})
	s.world.change(func() { old.offset = 7000 })
	i := s.world.byName(c.Status.Primary)
	s.world.change(func() {
		if i.sync(); i.offset != 7000 {
			t.Errorf("%s is at byte %d, the old server at 7000", i.name, i.offset)
		}
	})
}

func TestMovingInOverwritesNoDataThatWasThereBefore(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.newOrigin()
	s.restore("demo-2", fakeInstance{history: instance.History{ReplicationID: randomID(), SecondValidThrough: -1}, offset: 300, keys: 3})
	s.create("demo", movingIn())
	s.eventuallyCluster("the condition Stalled names the volume and what to do", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == v1alpha1.ReasonHoldsData && c.Status.Epoch == 0
	})
	// Its owner prefers what is there.
	s.leave()
	if c := s.ready(); c.Status.Primary != "demo-2" || c.Status.Bootstrap != nil {
		t.Errorf("the primary is %s, status.bootstrap %+v", c.Status.Primary, c.Status.Bootstrap)
	}
}

// leave removes spec.bootstrap.
func (s *scene) leave() {
	s.t.Helper()
	c := s.get("demo")
	without := c.DeepCopy()
	without.Spec.Bootstrap = nil
	if err := s.client.Patch(s.t.Context(), without, client.MergeFrom(c)); err != nil {
		s.t.Fatal(err)
	}
}

func TestWithoutBootstrapAClusterLeavesTheOldServerAsItIs(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	old := s.newOrigin()
	s.create("demo", movingIn())
	s.inStep()
	s.leave()
	c := s.ready()
	if c.Status.Bootstrap.Phase != v1alpha1.BootstrapDone {
		t.Errorf("status.bootstrap is %+v", c.Status.Bootstrap)
	}
	s.world.change(func() {
		if old.stopped {
			t.Error("the old server was told to refuse writes")
		}
	})
	if err := s.world.write(c.Status.Primary, 1); err != nil {
		t.Error(err)
	}
}

func TestAMendedPasswordIsToldToThePrimary(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.newOrigin()
	s.setPassword("a typing error")
	s.create("demo", movingIn())
	s.eventuallyCluster("the condition CutoverReady tells of the password", func(c *v1alpha1.LockstepCluster) bool {
		ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCutoverReady)
		return ready != nil && ready.Reason == v1alpha1.ReasonNotLinked
	})
	s.setPassword("secret")
	s.inStep()
}

func TestARefusedCutoverLeavesEverythingAsItWas(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, obstacle, refuses string }{
		{"known before", "its user may not set min-replicas-to-write", ""},
		{"found out on the way", "", "the last byte did not arrive in time"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newScene(t)
			old := s.newOrigin()
			s.create("demo", movingIn())
			following := s.inStep()
			s.world.change(func() { old.obstacle, old.refuses = tt.obstacle, tt.refuses })
			s.eventually("the operator has heard of the obstacle", func() (bool, string) {
				views := s.operator.reconciler.Fleet.Views(client.ObjectKeyFromObject(following), 0)
				heard := views[following.Status.Primary].Status.Origin.Obstacle
				return heard == tt.obstacle, heard
			})
			s.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverStopWriters)
			s.eventuallyEvent("CutoverRefused", tt.obstacle+tt.refuses)
			c := s.get("demo")
			if _, asked := c.Annotations[v1alpha1.AnnotationCutover]; asked || c.Status.Bootstrap.Phase != v1alpha1.BootstrapFollowing || c.Status.Epoch != 1 {
				t.Errorf("annotations %v, bootstrap %+v, epoch %d", c.Annotations, c.Status.Bootstrap, c.Status.Epoch)
			}
			if tt.obstacle != "" { // whoever has stopped the writers may go on
				s.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverWritersStopped)
				s.ready()
			}
		})
	}
}

// TestAnOperatorThatDiesDuringTheCutoverLeavesItToTheNext, at each of its writes.
func TestAnOperatorThatDiesDuringTheCutoverLeavesItToTheNext(t *testing.T) {
	t.Parallel()
	for survived := range 5 {
		t.Run(fmt.Sprintf("after %d writes", survived), func(t *testing.T) {
			s := newScene(t)
			s.newOrigin()
			s.create("demo", movingIn())
			s.inStep()
			s.operator.stop()
			writes := 0
			dying := s.startOperator(func(what string) error {
				if what != "status write" {
					return nil
				}
				if writes++; writes > survived {
					return errOperatorDied
				}
				return nil
			})
			s.inTouch(dying, 3)
			s.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverStopWriters)
			s.eventually("the operator has tried to write", func() (bool, string) {
				c := s.get("demo")
				return c.Status.Epoch > 1 || s.world.byName("demo-1").hasLeft(), describe(c)
			})
			dying.stop()
			s.operator = s.startOperator(nil)
			c := s.ready()
			if c.Status.Bootstrap.Phase != v1alpha1.BootstrapDone {
				t.Errorf("status.bootstrap is %+v", c.Status.Bootstrap)
			}
			if err := s.world.write(c.Status.Primary, 1); err != nil {
				t.Error(err)
			}
		})
	}
}

func (i *fakeInstance) hasLeft() bool {
	i.world.mu.Lock()
	defer i.world.mu.Unlock()
	return i.left
}

// createWithoutSecret creates a cluster that moves in, and waits until it misses the old server's password.
func (s *scene) createWithoutSecret() {
	t := s.t
	t.Helper()
	s.newOrigin()
	secret := &corev1.Secret{}
	if err := s.client.Get(t.Context(), types.NamespacedName{Namespace: s.namespace, Name: "old"}, secret); err != nil {
		t.Fatal(err)
	}
	if err := s.client.Delete(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	s.create("demo", movingIn())
	s.eventuallyCluster("the condition Stalled names the secret", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == v1alpha1.ReasonCredentialMissing
	})
}

// TestAMissingSecretIsNamed, and the cluster goes on when it is there.
func TestAMissingSecretIsNamed(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.createWithoutSecret()
	s.setPassword("secret")
	s.inStep()
}

// TestAClusterGivesUpMovingInBeforeItHasFollowed: its primary had no origin to leave, so the cluster moved
// in for ever, without replicas.
func TestAClusterGivesUpMovingInBeforeItHasFollowed(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.createWithoutSecret()
	s.leave()
	c := s.ready()
	if c.Status.Bootstrap.Phase != v1alpha1.BootstrapDone {
		t.Errorf("status.bootstrap is %+v", c.Status.Bootstrap)
	}
	if err := s.world.write(c.Status.Primary, 1); err != nil {
		t.Error(err)
	}
}

// TestARefusalIsStoredBeforeTheRequestIsRemoved: when the status write failed, nobody learned the answer.
func TestARefusalIsStoredBeforeTheRequestIsRemoved(t *testing.T) {
	c, obs := wellCluster()
	c.Annotations = map[string]string{v1alpha1.AnnotationCutover: v1alpha1.CutoverStopWriters}
	c.Status.Bootstrap = &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing, From: "old:6379"}
	var failure error
	p := reporting(t, c, obs, func(string) error { return failure })
	for _, failure = range []error{errOperatorDied, nil} {
		err := p.dropCutover(t.Context(), decide.Answer{Message: "too slow"})
		stored := &v1alpha1.LockstepCluster{}
		if err := p.Live.Get(t.Context(), p.Key, stored); err != nil {
			t.Fatal(err)
		}
		_, asked := stored.Annotations[v1alpha1.AnnotationCutover]
		if remark := stored.Status.Bootstrap.Remark; asked != (failure != nil) || !asked && remark != "too slow" {
			t.Errorf("the status write ends with %v and the answer with %v; still asked: %v, remark %q", failure, err, asked, remark)
		}
	}
}
