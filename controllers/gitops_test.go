package controllers

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// kstatus is what Helm and Flux make of the cluster.
func (s *scene) kstatus() *kstatus.Result {
	s.t.Helper()
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	s.succeeds(s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo"}, u))
	result, err := kstatus.Compute(u)
	s.succeeds(err)
	return result
}

func (s *scene) succeeds(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// helmWait is helm --wait, which gives up at the first failure.
func (s *scene) helmWait() {
	s.t.Helper()
	s.eventually("kstatus says Current", func() (bool, string) {
		result := s.kstatus()
		if result.Status == kstatus.FailedStatus {
			s.t.Fatalf("Helm would roll back: %s", result.Message)
		}
		return result.Status == kstatus.CurrentStatus, result.Message
	})
	if c := s.get("demo"); !isReady(c) {
		s.t.Errorf("Current too early: %s", describe(c))
	}
}

func TestHelmWaitsForAnInstallationAndAnUpdate(t *testing.T) {
	t.Parallel()
	startAPIServer(t)
	for _, instances := range []int32{1, 3} {
		t.Run(fmt.Sprint(instances), func(t *testing.T) {
			s := newScene(t)
			s.operator.stop()
			s.create("demo", v1alpha1.LockstepClusterSpec{Instances: instances})
			if got := s.kstatus().Status; got != kstatus.InProgressStatus {
				t.Errorf("%s before the operator has seen it", got)
			}
			s.operator = s.startOperator(nil)
			s.helmWait()
			primary := s.get("demo").Status.Primary
			last := s.podUID(primary)
			s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Image = "localhost/lockstep:next" })
			if s.helmWait(); s.podUID(primary) == last {
				t.Error("Current before the last pod was replaced")
			}
			s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
				spec.InheritedMetadata.Labels = map[string]string{"team": "two words"}
			})
			s.eventually("a mistake fails the release", func() (bool, string) { r := s.kstatus(); return r.Status == kstatus.FailedStatus, r.Message })
		})
	}
}

func TestARestoredSliceDoesNotLeadToTheOriginal(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	c, _ := wellCluster()
	original := desired.Backend{Instance: "demo-1", PodUID: "original", Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.1")}}
	slice := desired.EndpointSlices(c, "demo-rw", nil, []desired.Backend{original})[0]
	slice.Namespace, slice.OwnerReferences = s.namespace, nil
	s.succeeds(s.client.Create(t.Context(), slice))
	s.eventuallyRouted("demo-rw", "demo-1")
	s.create("demo", v1alpha1.LockstepClusterSpec{Paused: true}) // no election comes to the rescue
	s.eventuallyRouted("demo-rw")
}

func TestAnOldPrimaryStaysListedWhileItProxies(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	old, next := s.ready().Status.Primary, "demo-3"
	if old == next {
		next = "demo-2"
	}
	s.requestSwitchover(next)
	for _, want := range [][]string{{next + " true false", old + " false true"}, {next + " true false"}} {
		s.eventually(fmt.Sprintf("name, ready and terminating are %q", want), func() (bool, string) {
			slice := &discoveryv1.EndpointSlice{}
			s.succeeds(s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-rw-ipv4"}, slice))
			var got []string
			for _, e := range slice.Endpoints {
				got = append(got, fmt.Sprint(e.TargetRef.Name+" ", *e.Conditions.Ready, *e.Conditions.Terminating))
			}
			return slices.Equal(got, want), fmt.Sprint(got)
		})
	}
}

// provide creates a Secret as a secrets controller does, which fails if the operator has been quicker.
func (s *scene) provide(name, password string) *corev1.Secret {
	s.t.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name}, Data: map[string][]byte{"password": []byte(password)}}
	s.succeeds(s.client.Create(s.t.Context(), secret))
	return secret
}

func TestTheOperatorWaitsForANamedSecret(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"demo-app", "vault"} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.create("demo", v1alpha1.LockstepClusterSpec{PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: name}, Key: "password"}})
			s.eventuallyCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonPasswordMissing, name)
			s.provide(name, "mine")
			s.ready()
			s.everybodyKnows("only that password", func(u instance.User) bool { return slices.Equal(u.Passwords, []string{credentials.Hash("mine")}) }, "default")
			if own := s.secret(name); len(own.Data) != 1 || own.OwnerReferences != nil || s.password() != "mine" {
				t.Errorf("the Secret is now %+v, and demo-app has the password %q", own, s.password())
			}
		})
	}
}

func TestAProvidedSecretIsNotReplacedWhileItIsMissing(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	secret := s.provide("demo-app", "mine")
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.ready()
	s.succeeds(s.client.Delete(t.Context(), secret))
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionFalse, v1alpha1.ReasonPasswordMissing)
	if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(secret), secret); !apierrors.IsNotFound(err) {
		t.Fatalf("the operator has created one of its own: %v", err)
	}
	s.provide("demo-app", "next")
	s.eventuallyEvent("PasswordChanged", "demo-app")
}
