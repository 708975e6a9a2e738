package controllers

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// Certificates that clients are shown.

// mountedCertificate is what an instance shows whose pod mounts a certificate for clients: as a
// real server does, the one that is in the secret at the moment. nil: its pod mounts none.
func (s *scene) mountedCertificate(ctx context.Context, pod *corev1.Pod) func() (*x509.Certificate, error) {
	cluster := pod.Labels[v1alpha1.LabelCluster]
	name := types.NamespacedName{Namespace: s.namespace, Name: desired.ClientSecretName(cluster)}
	if !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil && v.Secret.SecretName == name.Name }) {
		return nil
	}
	return func() (*x509.Certificate, error) {
		secret := &corev1.Secret{}
		if err := s.client.Get(ctx, name, secret); err != nil {
			return nil, err
		}
		return pki.Pair{Cert: secret.Data[corev1.TLSCertKey], Key: secret.Data[corev1.TLSPrivateKeyKey]}.Check(time.Now())
	}
}

func (s *scene) shown(instance string) *x509.Certificate {
	s.t.Helper()
	cert, err := s.world.ShownCertificate(s.t.Context(), s.world.byName(instance).ip)
	if err != nil {
		s.t.Fatalf("%s shows no certificate: %v", instance, err)
	}
	return cert
}

func (s *scene) eventuallyCertificate(reason, says string) {
	s.t.Helper()
	s.eventuallyCluster("CertificateValid has the reason "+reason+" and says "+says, func(c *v1alpha1.LockstepCluster) bool {
		condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificateValid)
		return condition != nil && condition.Reason == reason && strings.Contains(condition.Message, says)
	})
}

func TestTLSNeedsNoMoreThanTheField(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{TLS: &v1alpha1.TLSSpec{DNSNames: []string{"redis.example.org"}}})
	s.ready()
	cert := s.shown("demo-1")
	s.eventuallyCertificate(v1alpha1.ReasonCertificateShown, "valid until "+cert.NotAfter.UTC().Format(time.DateOnly))
	trust := &corev1.Secret{}
	if err := s.client.Get(t.Context(), types.NamespacedName{Namespace: s.namespace, Name: "demo-trust"}, trust); err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(trust.Data["ca.crt"])
	for _, name := range []string{"demo-rw", "demo-ro." + s.namespace + ".svc", "demo-2.demo-instances." + s.namespace + ".svc.cluster.local", "redis.example.org", "localhost"} {
		if _, err := cert.Verify(x509.VerifyOptions{Roots: roots, DNSName: name}); err != nil {
			t.Errorf("a client that connects to %s does not trust the certificate: %v", name, err)
		}
	}
	instances := pki.ServerName(pki.Cluster{Namespace: s.namespace, Name: "demo"})
	if cert.VerifyHostname(instances) == nil {
		t.Error("the certificate for clients would pass for that of an instance")
	}
}

// A standby may have a copy of its source's NAME-trust under that name.
func TestTheAppSecretHasWhatTLSNeedsWithoutAnyField(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.certificateOf("demo-trust")
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.ready()
	app := s.secret("demo-app").Data
	uri := string(app["uri"])
	if !strings.HasPrefix(uri, "redis://") || string(app["tls-uri"]) != strings.Replace(uri, "redis", "rediss", 1) {
		t.Errorf("the URIs are %s and %s", uri, app["tls-uri"])
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(app["ca.crt"])
	if _, err := s.shown("demo-1").Verify(x509.VerifyOptions{Roots: roots, DNSName: string(app["host"])}); err != nil {
		t.Errorf("a client with NAME-app does not trust the certificate: %v", err)
	}

	if err := s.client.Delete(t.Context(), s.secret("demo-trust")); err != nil {
		t.Fatal(err)
	}
	want := s.certificateOf("own")
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.TLS = &v1alpha1.TLSSpec{CertificateSecret: &corev1.LocalObjectReference{Name: "own"}, Plaintext: v1alpha1.PlaintextAccepted}
	})
	s.eventually("NAME-app has what the user's certificate needs", func() (bool, string) {
		block, _ := pem.Decode(s.secret("demo-app").Data["ca.crt"])
		return block != nil && slices.Equal(block.Bytes, want.Raw), "another CA"
	})
}

// certificateOf writes a pair into a secret, as cert-manager does, and returns it.
func (s *scene) certificateOf(secret string) *x509.Certificate {
	s.t.Helper()
	material, _, err := pki.Renew(pki.Cluster{Namespace: "other", Name: "other"}, pki.Material{}, time.Now())
	if err != nil {
		s.t.Fatal(err)
	}
	s.writeCertificate(secret, material.Server.Cert, material.Server.Key)
	cert, err := material.Server.Check(time.Now())
	if err != nil {
		s.t.Fatal(err)
	}
	return cert
}

func (s *scene) writeCertificate(name string, cert, key []byte) {
	s.t.Helper()
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name}, Type: corev1.SecretTypeTLS,
		Data: map[string][]byte{corev1.TLSCertKey: cert, corev1.TLSPrivateKeyKey: key},
	}
	err := s.client.Create(s.t.Context(), secret)
	if err != nil {
		err = s.client.Update(s.t.Context(), secret)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func TestACertificateFromASecretIsShownOnceItCanBeUsed(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.writeCertificate("own", []byte("half"), []byte("a pair"))
	s.create("demo", v1alpha1.LockstepClusterSpec{TLS: &v1alpha1.TLSSpec{CertificateSecret: &corev1.LocalObjectReference{Name: "own"}}})
	s.eventuallyCluster("the condition Stalled names the secret", func(c *v1alpha1.LockstepCluster) bool {
		stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == v1alpha1.ReasonCertificatesInvalid && strings.Contains(stalled.Message, "Secret own")
	})
	want := s.certificateOf("own")
	s.ready()
	s.eventually("the certificate is shown", func() (bool, string) {
		cert := s.shown("demo-3")
		return cert.Equal(want), cert.Subject.String()
	})
}

func TestPlainTextIsRefusedAndAcceptedAgainByARollingUpdate(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	if err := s.world.write("demo-1", 100); err != nil {
		t.Fatal(err)
	}
	for _, spec := range []*v1alpha1.TLSSpec{{}, nil} {
		before := s.podUIDs()
		s.edit(func(next *v1alpha1.LockstepClusterSpec) { next.TLS = spec })
		s.eventually("every instance has changed over, with its data", func() (bool, string) {
			changed := 0
			for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
				if i := s.world.byName(name); i != nil && !slices.Contains(before, s.podUID(name)) {
					s.world.change(func() {
						if !i.dead && i.shows != nil && i.offset >= 100 {
							changed++
						}
					})
				}
			}
			return changed == 3, fmt.Sprint(changed)
		})
		s.ready()
	}
	if c := s.get("demo"); meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificateValid) != nil {
		t.Error("the condition about certificates stays without spec.tls")
	}
}

// authoritiesIn names the certificate of a secret as the authority of the clients.
func authoritiesIn(secret string) *corev1.SecretKeySelector {
	return &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: secret}, Key: corev1.TLSCertKey}
}

// TestAuthoritiesOfClientsThatCannotBeReadReplaceNoPod: the secret that pods mount was there from before,
// and the new pod's server ended for want of the one file.
func TestAuthoritiesOfClientsThatCannotBeReadReplaceNoPod(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, TLS: &v1alpha1.TLSSpec{}})
	s.ready()
	before := s.podUID("demo-1")
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.TLS.ClientCASecret = authoritiesIn("clients") })
	s.eventuallyCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonCredentialMissing, "Secret clients")
	s.writeCertificate("clients", []byte("no PEM"), []byte("no key"))
	s.eventuallyCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonCertificatesInvalid, "Secret clients")
	if s.podUID("demo-1") != before {
		t.Fatal("the pod was replaced")
	}
	s.certificateOf("clients")
	s.eventuallyCluster("the pod is replaced once there are authorities", func(c *v1alpha1.LockstepCluster) bool {
		return s.podUID("demo-1") != before && isReady(c)
	})
}

// TestAuthoritiesOfClientsStayWhileAPodNamesThem: they went with the field, and the server of an old pod could
// not start again.
func TestAuthoritiesOfClientsStayWhileAPodNamesThem(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.certificateOf("clients")
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, TLS: &v1alpha1.TLSSpec{ClientCASecret: authoritiesIn("clients")}})
	s.ready()
	stored := func() bool { return len(s.secret(desired.ClientSecretName("demo")).Data[desired.ClientCAKey]) > 0 }
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.TLS.ClientCASecret = nil
		spec.Users = []v1alpha1.UserSpec{{Name: v1alpha1.DefaultUser, Rules: "+nonsense"}} // keeps the old pod
	})
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionFalse, v1alpha1.ReasonUserWrong)
	if !stored() {
		t.Fatal("the authorities are gone, and the old pod's configuration names their file")
	}
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Users = nil })
	s.eventually("the authorities go after the last old pod", func() (bool, string) { return !stored(), "they are in the secret" })
}
