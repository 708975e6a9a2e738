package control

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
	"github.com/lockstep-db/lockstep/test/rig"
)

// startOldServer runs a real Redis outside the cluster.
func startOldServer(t *testing.T) (host string, port int) {
	t.Helper()
	enterStage(t)
	host = stage.network.NewAddress()
	return host, rig.StartServer(t, rig.Peer(t, rig.Redis), "--bind", host, "--requirepass", "old-password", "--repl-diskless-sync-delay", "0").Port
}

func options(address, password string) *redis.Options {
	return &redis.Options{Addr: address, Password: password, MaxRetries: -1, DialTimeout: time.Second, ReadTimeout: 2 * time.Second, PoolSize: 1}
}

func (c *cluster) annotate(key, value string) {
	c.t.Helper()
	o := c.get()
	with := o.DeepCopy()
	metav1.SetMetaDataAnnotation(&with.ObjectMeta, key, value)
	if err := stage.client.Patch(c.t.Context(), with, client.MergeFrom(o)); err != nil {
		c.t.Fatal(err)
	}
}

// TestMovingIn: a cluster takes over from a server whose writer never stops. Nothing that either of
// them has acknowledged is lost.
func TestMovingIn(t *testing.T) {
	host, port := startOldServer(t)
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Bootstrap: &v1alpha1.BootstrapSpec{ReplicaOf: &v1alpha1.OriginSpec{
		Host: host, Port: int32(port), Plaintext: v1alpha1.PlaintextAccepted,
		PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "old"}, Key: "password"},
	}}}, func(o *v1alpha1.LockstepCluster) {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: o.Namespace, Name: "old"}, Data: map[string][]byte{"password": []byte("old-password")}}
		if err := stage.client.Create(t.Context(), secret); err != nil {
			t.Fatal(err)
		}
	})
	old := robustness.Route{Address: func() string { return net.JoinHostPort(host, strconv.Itoa(port)) }, Password: "old-password"}
	c.eventually("the cluster has a password", func(*v1alpha1.LockstepCluster) bool { return c.password() != "" })
	app := c.startMigratingApplication(old, c.route())
	app.writesMore(100)
	began := time.Now()
	c.eventually("ready to take over", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionCutoverReady) && o.Status.ReadyInstances == 3
	})
	inStep := time.Since(began)
	c.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverStopWriters)
	o := c.ready()
	app.writesMore(100)
	app.mustBeOnAllInstances(c)
	t.Logf("in step after %v; %s; %s", inStep.Round(time.Millisecond), o.Status.Bootstrap.Remark, show(o.Status.LastFailover))
}

// TestTLSIsTurnedOnUnderWrites: with spec.tls, clients that do not encrypt yet are served on, and those that do
// trust what the cluster shows.
func TestTLSIsTurnedOnUnderWrites(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	j := c.newJudge()
	defer j.verdict()
	app := j.startApplication(10, writePace)
	o := c.ready()
	with := o.DeepCopy()
	with.Spec.TLS = &v1alpha1.TLSSpec{Plaintext: v1alpha1.PlaintextAccepted}
	if err := stage.client.Patch(t.Context(), with, client.MergeFrom(o)); err != nil {
		t.Fatal(err)
	}
	c.eventually("every instance shows a certificate", func(o *v1alpha1.LockstepCluster) bool {
		shown := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionCertificateValid)
		return shown != nil && shown.Reason == v1alpha1.ReasonCertificateShown && o.Status.Phase == v1alpha1.PhaseHealthy
	})
	trust := &corev1.Secret{}
	if err := stage.client.Get(t.Context(), types.NamespacedName{Namespace: c.namespace, Name: desired.TrustSecretName("demo")}, trust); err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(trust.Data[desired.TrustKey])
	encrypted := options(c.primaryAddress(), c.password())
	encrypted.TLSConfig = &tls.Config{RootCAs: roots, ServerName: fmt.Sprintf("demo-rw.%s.svc", c.namespace)}
	client := redis.NewClient(encrypted)
	defer client.Close()
	if err := client.Set(t.Context(), "encrypted", "yes", 0).Err(); err != nil {
		t.Error(err)
	}
	app.writesMore(100)
	app.mustBeOnAllInstances(c)
}
