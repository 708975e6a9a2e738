package controllers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/fleet/streampoll"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// Instance is how the operator talks to one server. *instance.Client implements it,
// and documents the errors.
type Instance interface {
	Status(context.Context) (*instance.Status, error)
	Watch(ctx context.Context, silence time.Duration, each func(*instance.Status) error) error
	Fence(context.Context, instance.FenceRequest) (*instance.Status, error)
	Promote(context.Context, instance.PromoteRequest) (*instance.Status, error)
	Follow(context.Context, instance.FollowRequest) (*instance.Status, error)
	Lease(context.Context, instance.LeaseRequest) (*instance.Status, error)
	Terms(context.Context, instance.TermsRequest) (*instance.Status, error)
	Handover(context.Context, instance.HandoverRequest) (*instance.Status, error)
	Cutover(context.Context, instance.CutoverRequest) (*instance.Status, error)
	Users(context.Context, instance.UsersRequest) (*instance.Status, error)
	// Dial makes a new connection to the instance API's port and closes it.
	Dial(context.Context) error
	Close()
}

// Connector makes connections to instances. It is an interface so that tests can
// replace pods by servers of their own.
type Connector interface {
	// Instance returns the cluster's instance at the IP address, without dialing it.
	Instance(ctx context.Context, cluster types.NamespacedName, ip string) (Instance, error)
	// DialClientPort makes a new connection to the instance's port for clients and
	// closes it.
	DialClientPort(ctx context.Context, ip string) error
	// ShownCertificate returns the certificate that an instance shows to clients.
	ShownCertificate(ctx context.Context, ip string) (*x509.Certificate, error)
	// Refresh reads a cluster's certificates again when that is due, so that the new connections of its
	// instances have the renewed ones. If it cannot, they go on with the old ones.
	Refresh(ctx context.Context, cluster types.NamespacedName)
	// Forget drops everything kept for a cluster that is gone, or whose
	// certificates have changed.
	Forget(cluster types.NamespacedName)
}

// certificatesFor is how long to use certificates before reading them again. They
// are renewed a month before they run out.
const certificatesFor = 10 * time.Minute

// PodConnector connects to pods with the certificates in the clusters' secrets. It
// is safe for concurrent use.
type PodConnector struct {
	reader  client.Reader // fixed; reads secrets by name, not through a cache
	streams streampoll.Poller

	mu      sync.Mutex // guards what follows
	configs map[types.NamespacedName]clientConfig
	reading map[types.NamespacedName]chan struct{} // closed when the read has ended: see firstToRead
}

type clientConfig struct {
	tls    *tls.Config
	readAt time.Time
}

// NewPodConnector reads the certificates with reader.
func NewPodConnector(reader client.Reader) *PodConnector {
	return &PodConnector{reader: reader, configs: map[types.NamespacedName]clientConfig{}, reading: map[types.NamespacedName]chan struct{}{}}
}

// Instance connects to the instance API.
func (p *PodConnector) Instance(ctx context.Context, cluster types.NamespacedName, ip string) (Instance, error) {
	config, err := p.config(ctx, cluster)
	if err != nil {
		return nil, err
	}
	at := instance.Endpoint{Host: ip, Port: desired.InstancePort}
	c := instance.NewRenewingClient(at.Address(), p.newest(cluster, config))
	c.AcceptDeltas()
	c.WrapConnections(p.streams.Wrap)
	return c, nil
}

// newest returns a function that gives the certificates that were read last, and never waits for the API server:
// a failover may need the connection.
func (p *PodConnector) newest(cluster types.NamespacedName, last *tls.Config) func() *tls.Config {
	return func() *tls.Config {
		p.mu.Lock()
		defer p.mu.Unlock()
		if known, ok := p.configs[cluster]; ok {
			last = known.tls
		}
		return last
	}
}

// Refresh reads the secret if its certificates are older than certificatesFor, or forgotten.
func (p *PodConnector) Refresh(ctx context.Context, cluster types.NamespacedName) {
	_, _ = p.config(ctx, cluster) // the pass that keeps the secret reports what is wrong with it
}

// DialClientPort dials the port of the clients.
func (p *PodConnector) DialClientPort(ctx context.Context, ip string) error {
	at := instance.Endpoint{Host: ip, Port: desired.ClientPort}
	c := instance.NewClient(at.Address(), &tls.Config{MinVersion: tls.VersionTLS13})
	defer c.Close()
	return c.Dial(ctx)
}

// ShownCertificate shakes hands on the port of the clients. Whether the certificate is to be
// trusted does not matter: it is only looked at.
func (p *PodConnector) ShownCertificate(ctx context.Context, ip string) (*x509.Certificate, error) {
	var shown *x509.Certificate
	errSeen := errors.New("seen")
	dialer := tls.Dialer{Config: &tls.Config{
		MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, //nolint:gosec // nothing is said on this connection
		VerifyConnection: func(state tls.ConnectionState) error {
			shown = state.PeerCertificates[0]
			return errSeen
		},
	}}
	at := instance.Endpoint{Host: ip, Port: desired.ClientPort}
	conn, err := dialer.DialContext(ctx, "tcp", at.Address())
	if err == nil {
		_ = conn.Close() // nothing was said
	}
	if shown == nil {
		return nil, fmt.Errorf("shake hands with %s: %w", at.Address(), err)
	}
	return shown, nil
}

// firstToRead lets one caller read certificates that are not known yet, and has the others wait for it. An operator that
// starts dials all instances at once, and cannot fail a cluster over until the API server has got to its request.
func (p *PodConnector) firstToRead(ctx context.Context, cluster types.NamespacedName) (done func()) {
	p.mu.Lock()
	_, known := p.configs[cluster]
	other := p.reading[cluster]
	if known || other != nil {
		p.mu.Unlock()
		if !known {
			select {
			case <-other: // if it has failed, the caller tries for itself
			case <-ctx.Done():
			}
		}
		return func() {}
	}
	own := make(chan struct{})
	p.reading[cluster] = own
	p.mu.Unlock()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.reading, cluster)
		close(own)
	}
}

func (p *PodConnector) config(ctx context.Context, cluster types.NamespacedName) (*tls.Config, error) {
	done := p.firstToRead(ctx, cluster)
	defer done()
	p.mu.Lock()
	known, ok := p.configs[cluster]
	p.mu.Unlock()
	if ok && time.Since(known.readAt) < certificatesFor {
		return known.tls, nil
	}
	secret := &corev1.Secret{}
	name := types.NamespacedName{Namespace: cluster.Namespace, Name: desired.OperatorSecretName(cluster.Name)}
	if err := p.reader.Get(ctx, name, secret); err != nil {
		if ok {
			return known.tls, nil // the API server may be away, and instances must be reached all the same
		}
		return nil, fmt.Errorf("get secret %s: %w", name, err)
	}
	// The operator's secret also holds the trusted authorities, under the same key
	// as the instances' secret.
	pem := pki.Secrets{Operator: secret.Data, Server: secret.Data}.Material().ForOperator()
	config, err := instance.ClientTLS(pem, pki.ServerName(pki.Cluster{Namespace: cluster.Namespace, Name: cluster.Name}))
	if err != nil && ok {
		return known.tls, nil // somebody has edited the secret, which is made anew
	}
	if err != nil {
		return nil, fmt.Errorf("use secret %s: %w", name, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.configs[cluster] = clientConfig{config, time.Now()}
	return config, nil
}

// Forget drops the certificates that were read.
func (p *PodConnector) Forget(cluster types.NamespacedName) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.configs, cluster)
}

// statusOf is the status in a refusal; nil when there is none.
func statusOf(err error) *instance.Status {
	var refusal *instance.Error
	if errors.As(err, &refusal) {
		return refusal.Status
	}
	return nil
}
