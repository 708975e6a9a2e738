package controllers

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// TestInstancesAreReachedWhileTheAPIServerIsAway: after ten minutes without it the operator could not connect to an
// instance that had restarted.
func TestInstancesAreReachedWhileTheAPIServerIsAway(t *testing.T) {
	key := types.NamespacedName{Namespace: "test", Name: "demo"}
	material, _, err := pki.Renew(pki.Cluster(key), pki.Material{}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c := &v1alpha1.LockstepCluster{}
	c.Namespace, c.Name = key.Namespace, key.Name
	away := false
	kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(desired.Secret(c, desired.OperatorSecretName(c.Name), material.Secrets().Operator)).
		WithInterceptorFuncs(interceptor.Funcs{Get: func(ctx context.Context, inner client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			if away {
				return errors.New("connection refused")
			}
			return inner.Get(ctx, key, o, opts...)
		}}).Build()
	p := NewPodConnector(kube)
	connect := func() error {
		i, err := p.Instance(t.Context(), key, "127.0.0.1")
		if err == nil {
			i.Close()
		}
		return err
	}
	if err := connect(); err != nil {
		t.Fatal(err)
	}
	away = true
	p.configs[key] = clientConfig{p.configs[key].tls, time.Now().Add(-2 * certificatesFor)}
	if err := connect(); err != nil {
		t.Errorf("with certificates that are still valid: %v", err)
	}
	away = false
	edited := desired.Secret(c, desired.OperatorSecretName(c.Name), map[string][]byte{"tls.crt": []byte("nonsense")})
	if err := kube.Update(t.Context(), edited); err != nil {
		t.Fatal(err)
	}
	if err := connect(); err != nil {
		t.Errorf("while the secret holds nonsense: %v", err)
	}
	p.Forget(key)
	if connect() == nil {
		t.Error("it connects without certificates")
	}
}

// TestAnInstanceIsDialedWithTheCertificatesThatWereReadLast: an operator that had run for three months could
// make no new connection to a pod as old, and so could not fail over.
func TestAnInstanceIsDialedWithTheCertificatesThatWereReadLast(t *testing.T) {
	key := types.NamespacedName{Namespace: "test", Name: "demo"}
	c := &v1alpha1.LockstepCluster{}
	c.Namespace, c.Name = key.Namespace, key.Name
	issue := func() (pki.Material, client.Object) {
		material, _, err := pki.Renew(pki.Cluster(key), pki.Material{}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		return material, desired.Secret(c, desired.OperatorSecretName(c.Name), material.Secrets().Operator)
	}
	_, old := issue()
	kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(old).Build()
	p := NewPodConnector(kube)
	first, err := p.config(t.Context(), key)
	if err != nil {
		t.Fatal(err)
	}
	material, renewed := issue()
	pair, err := tls.X509KeyPair(material.Server.Cert, material.Server.Key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	defer server.Close()
	i := instance.NewRenewingClient(server.Listener.Addr().String(), p.newest(key, first))
	defer i.Close()
	if _, err := i.Status(t.Context()); instance.FailureOf(err) != instance.FailureTLS {
		t.Fatalf("with the old certificates: %v", err)
	}
	if err := kube.Update(t.Context(), renewed); err != nil {
		t.Fatal(err)
	}
	p.Forget(key)
	p.Refresh(t.Context(), key)
	if _, err := i.Status(t.Context()); instance.FailureOf(err) == instance.FailureTLS {
		t.Errorf("with the renewed certificates: %v", err)
	}
}

// TestTheInstancesOfAClusterShareOneReadOfItsCertificates: an operator that started read the secret for each of them.
func TestTheInstancesOfAClusterShareOneReadOfItsCertificates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := wellCluster()
		key := client.ObjectKeyFromObject(c)
		material, _, err := pki.Renew(pki.Cluster(key), pki.Material{}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		var reads atomic.Int64
		answer := make(chan struct{})
		p := NewPodConnector(fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(desired.Secret(c, desired.OperatorSecretName(c.Name), material.Secrets().Operator)).
			WithInterceptorFuncs(interceptor.Funcs{Get: func(ctx context.Context, inner client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
				reads.Add(1)
				<-answer
				return inner.Get(ctx, key, o, opts...)
			}}).Build())
		var dialing sync.WaitGroup
		for range 3 {
			dialing.Go(func() {
				if _, err := p.Instance(t.Context(), key, "127.0.0.1"); err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		close(answer)
		dialing.Wait()
		if reads.Load() != 1 {
			t.Errorf("the secret was read %d times", reads.Load())
		}
	})
}
