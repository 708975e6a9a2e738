package control

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/rig"
)

// startOldServer runs a real Redis outside the cluster.
func startOldServer(t *testing.T) (host string, port int) {
	t.Helper()
	enterStage(t)
	host = stage.network.NewAddress()
	return host, rig.StartServer(t, rig.Peer(t, rig.Redis), "--bind", host, "--requirepass", "old-password", "--repl-diskless-sync-delay", "0").Port
}

// writePace is the pause of a client between two commands. Without it the clients would take the
// processor from the operator and the API server.
const writePace = time.Millisecond

// writer counts up, one key after the other, and never stops. Whoever refuses a write, or does not
// answer, is left for the next address.
type writer struct {
	mu      sync.Mutex // guards what follows
	written int
	longest time.Duration // between two acknowledgements
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.written
}

// run writes to the addresses in turn until the context ends. connect returns nil while there is
// nobody to connect to.
func (w *writer) run(ctx context.Context, connect ...func() *redis.Client) {
	last := time.Now()
	for turn := 0; ctx.Err() == nil; turn++ {
		time.Sleep(writePace)
		c := connect[turn%len(connect)]()
		if c == nil {
			continue
		}
		for ctx.Err() == nil && c.Set(ctx, strconv.Itoa(w.count()+1), "value", 0).Err() == nil {
			w.mu.Lock()
			w.written++
			w.longest = max(w.longest, time.Since(last))
			w.mu.Unlock()
			last = time.Now()
			time.Sleep(writePace)
		}
		_ = c.Close() // it is of no use any more
	}
}

func options(address, password string) *redis.Options {
	return &redis.Options{Addr: address, Password: password, MaxRetries: -1, DialTimeout: time.Second, ReadTimeout: 2 * time.Second, PoolSize: 1}
}

func (c *cluster) mustHoldAll(written int) {
	c.t.Helper()
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		c.mustHold(name, strconv.Itoa(written), "value") // the last write, and so all before it
		reader := c.client(c.kubelet.clientAddress(name))
		for n := 1; n <= written; n++ {
			if got, err := reader.Get(c.t.Context(), strconv.Itoa(n)).Result(); got != "value" {
				c.t.Errorf("%s: write %d of %d was acknowledged and is %q (%v)", name, n, written, got, err)
				break
			}
		}
		_ = reader.Close() // nothing is under way
	}
}

func (c *cluster) client(address string) *redis.Client {
	return redis.NewClient(options(address, c.password()))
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
		Host: host, Port: int32(port),
		PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "old"}, Key: "password"},
	}}}, func(o *v1alpha1.LockstepCluster) {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: o.Namespace, Name: "old"}, Data: map[string][]byte{"password": []byte("old-password")}}
		if err := stage.client.Create(t.Context(), secret); err != nil {
			t.Fatal(err)
		}
	})
	ctx, stop := context.WithCancel(context.Background())
	var w writer
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		w.run(ctx,
			func() *redis.Client {
				return redis.NewClient(options(net.JoinHostPort(host, strconv.Itoa(port)), "old-password"))
			},
			func() *redis.Client { return c.writers() })
	})
	began := time.Now()
	c.eventually("ready to take over", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionCutoverReady) && o.Status.ReadyInstances == 3 && w.count() > 100
	})
	inStep, before := time.Since(began), w.count()
	c.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverStopWriters)
	o := c.ready()
	c.eventually("the writer goes on", func(*v1alpha1.LockstepCluster) bool { return w.count() > before+100 })
	stop()
	running.Wait()
	c.mustHoldAll(w.count())
	t.Logf("in step after %v; %d writes, the longest pause was %v; %s; %s", inStep.Round(time.Millisecond), w.count(), w.longest.Round(time.Millisecond),
		o.Status.Bootstrap.Remark, show(o.Status.LastFailover))
}

// writers is a client of the primary, by way of the service for writers; nil while that leads
// nowhere.
func (c *cluster) writers() *redis.Client {
	address := c.primaryAddress()
	if address == "" {
		return nil
	}
	return c.client(address)
}

// TestTLSIsTurnedOnUnderWrites: clients that do not encrypt yet are served on, and those that do
// trust what the cluster shows.
func TestTLSIsTurnedOnUnderWrites(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	o := c.ready()
	ctx, stop := context.WithCancel(context.Background())
	var w writer
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { w.run(ctx, func() *redis.Client { return c.writers() }) })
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
	before := w.count()
	c.eventually("the writer goes on", func(*v1alpha1.LockstepCluster) bool { return w.count() > before+100 })
	stop()
	running.Wait()
	c.mustHoldAll(w.count())
	t.Logf("%d writes, the longest pause was %v", w.count(), w.longest.Round(time.Millisecond))
}
