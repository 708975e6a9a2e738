package control

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

var rotations = flag.Int("rotations", 3, "how often TestRotationsFailNoCommand changes the password and the certificate")

// program is one that connects as the Secret tells it at the moment.
type program struct {
	*redis.Client
	password string
	dials    atomic.Int64
	serial   atomic.Value // of the certificate that it was shown
}

func (c *cluster) program(ctx context.Context) (*program, error) {
	secrets := [2]corev1.Secret{}
	for i, name := range []string{desired.AppSecretName("demo"), desired.TrustSecretName("demo")} {
		if err := stage.client.Get(ctx, types.NamespacedName{Namespace: c.namespace, Name: name}, &secrets[i]); err != nil {
			return nil, err
		}
	}
	app, roots := secrets[0].Data, x509.NewCertPool()
	roots.AppendCertsFromPEM(secrets[1].Data[desired.TrustKey])
	p := &program{password: string(app[corev1.BasicAuthPasswordKey])}
	o := options(c.primaryAddress(), p.password)
	o.ReadTimeout = patience // the machine may be busy; what counts is that nothing fails
	o.Dialer = func(ctx context.Context, network, address string) (net.Conn, error) {
		p.dials.Add(1)
		dialer := tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: string(app["host"])}}
		conn, err := dialer.DialContext(ctx, network, address)
		if err == nil {
			p.serial.Store(conn.(*tls.Conn).ConnectionState().PeerCertificates[0].SerialNumber.String())
		}
		return conn, err
	}
	p.Client = redis.NewClient(o)
	return p, nil
}

// newcomers connect one after the other, each with what the Secrets say at that moment. seen is
// told what each of them got in with.
//
// A login with a new password waits until the operator has read it, but not for ever: on a busy
// machine some are refused, and the program tries again.
func (c *cluster) newcomers(ctx context.Context, seen func(password, certificate string)) (refused int, err error) {
	for ctx.Err() == nil {
		p, err := c.program(ctx)
		if err == nil {
			err = p.Set(ctx, "newcomer", "value", 0).Err()
			_ = p.Close() // it was answered, or err says why not
		}
		switch {
		case ctx.Err() != nil:
		case err != nil && strings.HasPrefix(err.Error(), "WRONGPASS"):
			refused++
		case err != nil:
			return refused, fmt.Errorf("a program that has just read the Secrets: %w", err)
		default:
			seen(p.password, p.serial.Load().(string))
		}
	}
	return refused, nil
}

// TestRotationsFailNoCommand: the password and the certificate change again and again, the one in
// its Secret and the other by the cluster's own authority. Programs that are connected notice
// nothing, and those that connect get in with what they have just read.
func TestRotationsFailNoCommand(t *testing.T) {
	c := newCluster(t, v1alpha1.LockstepClusterSpec{TLS: &v1alpha1.TLSSpec{}})
	c.ready()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var clients sync.WaitGroup
	defer clients.Wait()
	var commands atomic.Int64
	var lasting []*program
	for n := range 4 {
		p, err := c.program(ctx)
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		lasting = append(lasting, p)
		clients.Go(func() {
			for ctx.Err() == nil {
				if err := p.Incr(ctx, fmt.Sprint("lasting-", n)).Err(); err != nil && !errors.Is(err, context.Canceled) {
					t.Errorf("a program that was connected: %v", err)
					return
				}
				commands.Add(1)
				time.Sleep(writePace)
			}
		})
	}
	var mu sync.Mutex // guards the next three
	logins, password, certificates := 0, "", map[string]bool{}
	refused := 0 // read it when clients has ended
	clients.Go(func() {
		var err error
		refused, err = c.newcomers(ctx, func(with, certificate string) {
			mu.Lock()
			defer mu.Unlock()
			logins, password, certificates[certificate] = logins+1, with, true
		})
		if err != nil {
			t.Error(err)
		}
	})

	began := time.Now()
	for n := 1; n <= *rotations && !t.Failed(); n++ {
		next := fmt.Sprint("password-", n)
		secret := &corev1.Secret{}
		if err := stage.client.Get(ctx, types.NamespacedName{Namespace: c.namespace, Name: desired.AppSecretName("demo")}, secret); err != nil {
			t.Fatal(err)
		}
		changed := secret.DeepCopy()
		changed.Data[corev1.BasicAuthPasswordKey] = []byte(next)
		if err := stage.client.Patch(ctx, changed, client.MergeFrom(secret)); err != nil {
			t.Fatal(err)
		}
		o := c.get()
		renewed := o.DeepCopy()
		renewed.Spec.TLS.DNSNames = []string{fmt.Sprintf("renewed-%d.example.org", n)} // which needs a new certificate
		if err := stage.client.Patch(ctx, renewed, client.MergeFrom(o)); err != nil {
			t.Fatal(err)
		}
		c.eventually("programs get in with the new password, and see the new certificate", func(*v1alpha1.LockstepCluster) bool {
			mu.Lock()
			defer mu.Unlock()
			return t.Failed() || password == next && len(certificates) > n
		})
	}
	took := time.Since(began)
	stop()
	clients.Wait()
	for _, p := range lasting {
		if dials := p.dials.Load(); dials != 1 {
			t.Errorf("a program had to connect %d times", dials)
		}
	}
	t.Logf("%d passwords and %d certificates in %v: %d commands on lasting connections, %d logins, %d refused at first", *rotations, len(certificates)-1, took.Round(time.Second), commands.Load(), logins, refused)
}
