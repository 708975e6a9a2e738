// Package usercert stands in for a user's own certificate authority.
package usercert

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// SecretName is the Secret that Issue writes.
const SecretName = "own"

// Issue replaces the Secret with a certificate of a new CA, for exactly these Services of the namespace.
func Issue(t testing.TB, kube client.Client, namespace string, services ...string) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatalf("issue a certificate: %v", err)
		}
	}
	var names []string
	for _, service := range services {
		names = append(names, service+"."+namespace+".svc")
	}
	authority, _, err := pki.Renew(pki.Cluster{Namespace: namespace, Name: SecretName}, pki.Material{}, time.Now())
	must(err)
	pair, err := pki.ForClients(authority, pki.Pair{}, names, time.Now())
	must(err)
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: SecretName},
		Data:       map[string][]byte{corev1.TLSCertKey: pair.Cert, corev1.TLSPrivateKeyKey: pair.Key, desired.TrustKey: authority.Trust},
	}
	must(client.IgnoreNotFound(kube.Delete(t.Context(), secret)))
	must(kube.Create(t.Context(), secret))
}
