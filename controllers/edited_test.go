package controllers

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// What people change by hand in the operator's objects, often at night.

// TestAPodWhoseLabelsWereTakenAwayIsFoundAgain: the operator took it for one that was deleted by force, and waited for
// the end of its server.
func TestAPodWhoseLabelsWereTakenAwayIsFoundAgain(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	for _, name := range []string{"demo-3", "demo-1"} { // a replica, and the primary
		pod := &corev1.Pod{}
		if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: name}, pod); err != nil {
			t.Fatal(err)
		}
		bare := pod.DeepCopy()
		bare.Labels = nil
		if err := s.client.Patch(t.Context(), bare, client.MergeFrom(pod)); err != nil {
			t.Fatal(err)
		}
		s.eventually(name+" has its labels again", func() (bool, string) {
			now := &corev1.Pod{}
			if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(pod), now); err != nil {
				return false, err.Error()
			}
			return now.UID == pod.UID && now.Labels[v1alpha1.LabelCluster] == "demo", now.Labels[v1alpha1.LabelCluster]
		})
		s.ready()
	}
}

// TestAPodWithoutLabelsIsFoundAlsoWhenTheQuotaIsUsedUp: the API server then refuses to make the pod, and does not say that
// it exists.
func TestAPodWithoutLabelsIsFoundAlsoWhenTheQuotaIsUsedUp(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	s.operator = s.startOperator(func(what string) error {
		if what == "create *v1.Pod" {
			return apierrors.NewForbidden(corev1.Resource("pods"), "demo-3", errors.New("exceeded quota: pods"))
		}
		return nil
	})
	s.kill("demo-3") // otherwise the operator hears it, and looks for its pod
	s.eventuallyCluster("the operator has lost demo-3", func(c *v1alpha1.LockstepCluster) bool { return c.Status.ReadyInstances == 2 })
	pod := &corev1.Pod{}
	if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-3"}, pod); err != nil {
		t.Fatal(err)
	}
	bare := pod.DeepCopy()
	bare.Labels = nil
	if err := s.client.Patch(t.Context(), bare, client.MergeFrom(pod)); err != nil {
		t.Fatal(err)
	}
	s.eventually("it has its labels again", func() (bool, string) {
		err := s.client.Get(t.Context(), client.ObjectKeyFromObject(pod), pod)
		return err == nil && pod.Labels[v1alpha1.LabelCluster] == "demo", fmt.Sprint(pod.Labels, err)
	})
}

// TestASelectorDoesNotLeadWritersToReplicas: applying a service again does not take off a selector that somebody has
// given it, and Kubernetes leads clients to all pods that it selects.
func TestASelectorDoesNotLeadWritersToReplicas(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.eventuallyRouted("demo-rw", "demo-1")
	service := &corev1.Service{}
	if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-rw"}, service); err != nil {
		t.Fatal(err)
	}
	s.leadsTo("demo-rw", "demo-3", "mesh", "mesh.example.com") // what others make on purpose stays
	// No controllers run beside this API server. This is what they make when there is a selector, and when it is gone.
	for _, controller := range []string{"endpointslice-controller.k8s.io", "endpointslicemirroring-controller.k8s.io"} {
		selecting := service.DeepCopy()
		selecting.Spec.Selector = map[string]string{v1alpha1.LabelCluster: "demo"}
		if err := s.client.Patch(t.Context(), selecting, client.MergeFrom(service)); err != nil {
			t.Fatal(err)
		}
		endpoints := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Endpoints"}}
		endpoints.SetNamespace(s.namespace)
		endpoints.SetName(service.Name)
		if err := s.client.Create(t.Context(), endpoints); err != nil {
			t.Fatal(err)
		}
		s.leadsTo("demo-rw", "demo-2", "made", controller)
		s.eventually("the service has no selector", func() (bool, string) {
			if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(service), service); err != nil {
				return false, err.Error()
			}
			return len(service.Spec.Selector) == 0, fmt.Sprint(service.Spec.Selector)
		})
		s.eventuallyRouted("demo-rw", "demo-1", "demo-3")
		s.eventually("nothing is left of which Kubernetes could make slices again", func() (bool, string) {
			err := s.client.Get(t.Context(), client.ObjectKeyFromObject(endpoints), endpoints)
			return apierrors.IsNotFound(err), fmt.Sprint(err)
		})
	}
	s.eventuallyEvent("SelectorRemoved", "demo-rw")
}

// leadsTo makes an EndpointSlice for a service, as its manager would.
func (s *scene) leadsTo(service, instance, name, manager string) {
	s.t.Helper()
	labels := desired.Labels(s.get("demo"), desired.ComponentServer)
	labels[discoveryv1.LabelServiceName], labels[discoveryv1.LabelManagedBy] = service, manager
	slice := &discoveryv1.EndpointSlice{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: service + "-" + name, Labels: labels}, AddressType: discoveryv1.AddressTypeIPv4,
		Endpoints: []discoveryv1.Endpoint{{Addresses: []string{"10.0.0.9"}, TargetRef: &corev1.ObjectReference{Kind: "Pod", Name: instance}}},
	}
	if err := s.client.Create(s.t.Context(), slice); err != nil {
		s.t.Fatal(err)
	}
}

// canMount reports whether the secrets are there that a pod mounts. Until then a kubelet does not start it.
func (s *scene) canMount(ctx context.Context, pod *corev1.Pod) bool {
	for _, v := range pod.Spec.Volumes {
		if v.Secret == nil {
			continue
		}
		if err := s.client.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: v.Secret.SecretName}, &corev1.Secret{}); err != nil {
			return false
		}
	}
	return true
}

// TestASecretThatWasDeletedIsThereWhenAPodNeedsIt: it came back within an hour, and until then no pod could start.
func TestASecretThatWasDeletedIsThereWhenAPodNeedsIt(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{TLS: &v1alpha1.TLSSpec{ClientCertificates: v1alpha1.ClientCertificatesNone, Plaintext: v1alpha1.PlaintextRefused}})
	s.ready()
	for _, name := range []string{desired.ServerSecretName("demo"), desired.ClientSecretName("demo")} {
		if err := s.client.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name}}); err != nil {
			t.Fatal(err)
		}
	}
	before := s.podUID("demo-3")
	if err := s.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-3"}}); err != nil {
		t.Fatal(err)
	}
	s.eventually("the new pod runs", func() (bool, string) {
		pod := &corev1.Pod{}
		if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-3"}, pod); err != nil {
			return false, err.Error()
		}
		return string(pod.UID) != before && pod.Status.Phase == corev1.PodRunning, string(pod.Status.Phase)
	})
}

// TestWhatClientsTrustComesBack: programs mount it, and could not start for up to an hour after somebody had deleted it.
func TestWhatClientsTrustComesBack(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{TLS: &v1alpha1.TLSSpec{ClientCertificates: v1alpha1.ClientCertificatesNone, Plaintext: v1alpha1.PlaintextRefused}})
	s.ready()
	trust := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: desired.TrustSecretName("demo")}}
	if err := s.client.Delete(t.Context(), trust); err != nil {
		t.Fatal(err)
	}
	s.eventually("the secret is there again", func() (bool, string) {
		err := s.client.Get(t.Context(), client.ObjectKeyFromObject(trust), trust)
		return err == nil && len(trust.Data[desired.TrustKey]) > 0, fmt.Sprint(err)
	})
}

// TestASecretThatHoldsNonsenseIsMadeAnewWhenAServerCannotUseIt: that took up to an hour, in which no container of the cluster
// could start again.
func TestASecretThatHoldsNonsenseIsMadeAnewWhenAServerCannotUseIt(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	secret := &corev1.Secret{}
	if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: desired.ServerSecretName("demo")}, secret); err != nil {
		t.Fatal(err)
	}
	secret.Data[corev1.TLSCertKey] = []byte("nonsense")
	if err := s.client.Update(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	s.kill("demo-3")
	pod := &corev1.Pod{}
	if err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-3"}, pod); err != nil {
		t.Fatal(err)
	}
	crashes := pod.DeepCopy()
	crashes.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	crashes.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: "no certificate found in the PEM data"}
	if err := s.client.Status().Patch(t.Context(), crashes, client.MergeFrom(pod)); err != nil {
		t.Fatal(err)
	}
	s.eventually("the secret has a certificate again", func() (bool, string) {
		if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(secret), secret); err != nil {
			return false, err.Error()
		}
		_, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
		return err == nil, fmt.Sprint(err)
	})
}
