// Package certificates keeps the Secrets with a cluster's certificates: those of the instance API, and in clients.go
// the one that clients are shown. Package pki makes and renews them.
//
// A Memory belongs to its cluster's reconcile.
package certificates

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Instances are the operator's connections to the instances.
type Instances interface {
	// ShownCertificate returns the certificate that an instance shows to clients.
	ShownCertificate(ctx context.Context, ip string) (*x509.Certificate, error)
	// Forget is called when a cluster's certificates have changed.
	Forget(cluster types.NamespacedName)
}

// Keeper keeps the certificates of one cluster, for one reconcile.
type Keeper struct {
	*scope.Scope
	Memory    *Memory
	Instances Instances
	// Every is how often to check the Secrets for clients.
	Every time.Duration
}

// Memory is what outlasts a reconcile. The zero value is ready for use.
type Memory struct {
	due        time.Time
	read       time.Time // when the Secrets of the instance API were last read
	generation int64     // for which they were
	clients    clientCerts
}

// Due is when to call Ensure again, for the instance API and for clients; zero when there is no need.
func (m *Memory) Due() (api, clients time.Time) { return m.due, m.clients.due }

// Shown is what the instances have last shown to clients, by their names.
func (m *Memory) Shown() map[string]decide.ShownCertificate { return m.clients.shown }

// Authorities are what clients need to trust the certificate that they are shown, in PEM; empty while that is not known.
func (m *Memory) Authorities() []byte { return m.clients.authorities }

// Serves reports whether the Secret has every file that a server with these settings reads. A certificate of the
// cluster's CA does not stand in for the user's: a server that refuses plain text would then have no clients.
func (m *Memory) Serves(tls *v1alpha1.TLSSpec) bool {
	return m.clients.stored && !m.clients.standsIn && (tls.ClientCASecret == nil || m.clients.storedCA)
}

// Ensure makes and renews all certificates.
func (k Keeper) Ensure(ctx context.Context) error {
	return errors.Join(k.ensureCertificates(ctx), k.ensureClientCertificate(ctx))
}

// mountedAgain is how often to look whether the secrets are there that a pod waits for.
const mountedAgain = 5 * time.Second

// podsMayMissSecrets reports whether a pod has yet to mount its secrets, which were read some time ago, or may not be able
// to use them. Somebody may have deleted one or put something else into it, which nobody notices until then.
func (k Keeper) podsMayMissSecrets(read time.Time) bool {
	return k.Now().Sub(read) >= mountedAgain && slices.ContainsFunc(k.Obs.Members, func(m decide.Member) bool {
		waits := m.Pod.State == decide.PodPending && m.Pod.Unschedulable == ""
		// The second is also what a secret of the operator leads to that holds no certificate.
		misfits := m.View.Failure == instance.FailureTLS || m.View.Failure == instance.FailureProtocol
		return m.Wanted && (waits || misfits || m.Pod.CrashLoops)
	})
}

// ensureCertificates makes and renews the certificates of the instance API. The
// secrets are read from the API server, and only when something may be due.
func (k Keeper) ensureCertificates(ctx context.Context) error {
	now := k.Now()
	if k.Memory.due.After(now) && k.Memory.generation == k.Cluster.Generation && !k.podsMayMissSecrets(k.Memory.read) {
		return nil
	}
	k.Memory.read = now
	names := []string{desired.AuthoritySecretName(k.Cluster.Name), desired.ServerSecretName(k.Cluster.Name), desired.OperatorSecretName(k.Cluster.Name)}
	have := make([]*corev1.Secret, len(names))
	data := make([]map[string][]byte, len(names))
	for i, name := range names {
		secret, err := k.Secret(ctx, name)
		if err != nil {
			return err
		}
		if secret == nil {
			continue
		}
		if !k.Owns("Secret", secret) {
			return nil
		}
		have[i], data[i] = secret, secret.Data
	}
	shared, err := k.SharedSecret(ctx, desired.AuthoritySecretName)
	if err != nil {
		return err
	}
	if shared != nil {
		data[0] = shared
	}
	whom := pki.Cluster{Namespace: k.Cluster.Namespace, Name: k.Cluster.Name}
	old := pki.Secrets{Authority: data[0], Server: data[1], Operator: data[2]}.Material()
	material, changes, err := pki.Renew(whom, old, now)
	if err != nil {
		k.Problem(v1alpha1.ReasonCertificatesInvalid, "the certificates of the instance API cannot be used: %v; delete Secret %s, and the operator creates new ones", err, names[0])
		return nil
	}
	want := material.Secrets()
	want.Server[instance.HashSecretFile] = hashSecret(data[1], want.Authority)
	for i, content := range []map[string][]byte{want.Authority, want.Server, want.Operator} {
		if err := k.Writer().WriteSecret(ctx, have[i], desired.Secret(k.Cluster, names[i], content)); err != nil {
			return err
		}
	}
	if len(changes) > 0 {
		k.Instances.Forget(k.Key)
		k.Memory.clients.due = now // the certificate for clients may be of the same CA
	}
	k.Memory.generation = k.Cluster.Generation
	// At least every hour, so that a deleted secret comes back.
	k.Memory.due = now.Add(min(pki.RenewIn(whom, material, now)+time.Second, time.Hour))
	return nil
}

// hashSecret outlasts renewals, because a running instance cannot change it. The first one is derived from the CA's Secret,
// so that it is the same again if the instances' Secret is deleted, or written by an operator of an earlier version.
func hashSecret(server, authority map[string][]byte) []byte {
	if kept := server[instance.HashSecretFile]; len(kept) > 0 {
		return kept
	}
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(authority)) {
		sum.Write(authority[name])
	}
	return hex.AppendEncode(nil, sum.Sum(nil))
}
