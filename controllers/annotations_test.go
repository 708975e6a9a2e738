package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestAPodInBackOffStaysUntilItsSuccessorHasAConfiguration(t *testing.T) {
	for _, stored := range []bool{false, true} {
		c, obs := wellCluster()
		pod := desired.Pod(c, "demo-1", desired.PodInputs{})
		obs.Members[0].Pod.UID, obs.Members[0].Pod.BackedOff = string(pod.UID), true
		obs.Members[0].View = decide.View{TryingSince: testNow}
		kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(c, pod).Build()
		options := Options{Client: kube, Live: kube, Connect: newFakeWorld(), Events: events.NewFakeRecorder(1)}
		options.Now = func() time.Time { return testNow }
		p := passOf(NewReconciler(options), c, obs)
		p.Decision.DeletePod = &decide.PodDeletion{Name: pod.Name, UID: string(pod.UID), Reason: decide.DeleteBackedOff}
		if err := p.certificates().Ensure(t.Context()); err != nil {
			t.Fatal(err)
		}
		if stored {
			p.Applied.Note("ConfigMap", desired.ConfigMap(c), "1")
		}
		if err := p.driver(t.Context()).DeletePod(); err != nil {
			t.Fatal(err)
		}
		if err := kube.Get(t.Context(), client.ObjectKeyFromObject(pod), &corev1.Pod{}); (err != nil) != stored {
			t.Errorf("the configuration is stored: %t; looking for the pod: %v", stored, err)
		}
	}
}

// TestARequestThatArrivesWhileTheLastOneIsAnsweredStays: the operator removed it unseen.
func TestARequestThatArrivesWhileTheLastOneIsAnsweredStays(t *testing.T) {
	c, obs := wellCluster()
	c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-1"}
	p := reporting(t, c, obs, nil)
	next := c.DeepCopy()
	next.Annotations[v1alpha1.AnnotationSwitchover] = "demo-2"
	if err := p.Client.Update(t.Context(), next); err != nil {
		t.Fatal(err)
	}
	dropped := p.dropSwitchover(t.Context(), decide.Answer{Done: true})
	stored := &v1alpha1.LockstepCluster{}
	if err := p.Live.Get(t.Context(), p.Key, stored); err != nil {
		t.Fatal(err)
	}
	if asked := stored.Annotations[v1alpha1.AnnotationSwitchover]; asked != "demo-2" || !apierrors.IsConflict(dropped) {
		t.Errorf("the annotation is %q, and the answer ends with %v", asked, dropped)
	}
}
