package certificates

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

const (
	// foreignCertEvery is how often a certificate that somebody else renews is looked at. One of the
	// cluster's own authority is looked at as often as passwords are: programs mount what they need
	// to trust it, and cannot start when somebody has deleted that.
	foreignCertEvery = 10 * time.Second
	// unmountedEvery is the same without spec.tls. Only instances mount that Secret, and podsMayMissSecrets covers them.
	unmountedEvery = time.Hour
	// shownEvery is how often the instances are asked which certificate they show, once all show
	// the right one, and spreadEvery before.
	shownEvery  = 5 * time.Minute
	spreadEvery = time.Second
	// showDeadline is how long an instance may take for the handshake.
	showDeadline = time.Second
)

// clientCerts is what a reconciler keeps of the certificates that clients are shown.
type clientCerts struct {
	generation  int64 // of the spec for which the secret was last written
	due         time.Time
	read        time.Time         // when the secret was last looked at
	stored      bool              // there is a secret, which the pods can mount
	storedCA    bool              // it holds authorities of clients
	standsIn    bool              // it still holds a certificate of the cluster's CA, although the spec names one of the user's
	wanted      *x509.Certificate // nil: not known
	authorities []byte            // that clients need to trust it
	askedAt     time.Time
	shown       map[string]decide.ShownCertificate // by the instance's name
}

// ensureClientCertificate keeps the secret from which the instances read the certificate that
// they show to clients. Only certificates that can be used get into it, wherever they come
// from: a mistake changes nothing for running clients.
func (k Keeper) ensureClientCertificate(ctx context.Context) error {
	m, spec := &k.Memory.clients, k.Cluster.Spec.ClientTLS()
	if m.generation == k.Cluster.Generation && m.due.After(k.Now()) && !k.podsMayMissSecrets(m.read) {
		return nil
	}
	m.read = k.Now()
	name := desired.ClientSecretName(k.Cluster.Name)
	have, err := k.ownSecret(ctx, name)
	if err != nil {
		return err
	}
	presentCA := have.Data[desired.ClientCAKey]
	m.storedCA = len(presentCA) > 0
	present := pki.Pair{}
	if m.stored = have.UID != ""; m.stored {
		present = pki.Pair{Cert: have.Data[corev1.TLSCertKey], Key: have.Data[corev1.TLSPrivateKeyKey]}
	}
	pair, trust, err := k.clientPair(ctx, present)
	m.standsIn = spec.CertificateSecret != nil && pair.Cert == nil && present.IsForClients()
	if err != nil || pair.Cert == nil {
		return err
	}
	content := map[string][]byte{corev1.TLSCertKey: pair.Cert, corev1.TLSPrivateKeyKey: pair.Key}
	if from := spec.ClientCASecret; from != nil {
		authorities, err := k.SecretKey(ctx, "spec.tls.clientCASecret", from)
		if err != nil {
			return err
		}
		if !x509.NewCertPool().AppendCertsFromPEM([]byte(authorities)) {
			k.Problem(v1alpha1.ReasonCertificatesInvalid, "key %s of Secret %s holds no certificate; spec.tls.clientCASecret needs a CA certificate in PEM format", from.Key, from.Name)
			return nil
		}
		content[desired.ClientCAKey] = []byte(authorities)
	} else if m.storedCA && slices.ContainsFunc(k.Obs.Members, func(one decide.Member) bool {
		return one.Pod.Outdated || one.Pod.Reconfiguring || lifecycle.Paused(k.Cluster) || k.Obs.SpecError != ""
	}) {
		// The configuration of an old pod may name the file, and its server could not start again.
		content[desired.ClientCAKey] = presentCA
	}
	cert, err := pair.Check(k.Now())
	if err != nil {
		return fmt.Errorf("check the certificate for clients: %w", err)
	}
	if err := k.putSecret(ctx, have, desired.Secret(k.Cluster, name, content)); err != nil {
		return err
	}
	m.stored, m.storedCA = true, len(content[desired.ClientCAKey]) > 0
	m.authorities = trust
	if err := k.ensureTrustSecret(ctx, trust); err != nil {
		return err
	}
	if m.wanted == nil || !m.wanted.Equal(cert) {
		m.askedAt = time.Time{}
	}
	m.generation, m.wanted, m.due = k.Cluster.Generation, cert, k.nextLook()
	return nil
}

// nextLook is when to check the Secrets for clients again.
func (k Keeper) nextLook() time.Time {
	switch spec := k.Cluster.Spec.TLS; {
	case spec == nil:
		return k.Now().Add(unmountedEvery)
	case spec.CertificateSecret != nil, spec.ClientCASecret != nil:
		return k.Now().Add(foreignCertEvery)
	}
	return k.Now().Add(k.Every)
}

// ensureTrustSecret keeps NAME-trust for a cluster with spec.tls. Beside other clusters that name may be taken, by the
// copy that a standby has of its source's.
func (k Keeper) ensureTrustSecret(ctx context.Context, authorities []byte) error {
	if k.Cluster.Spec.TLS == nil {
		return nil
	}
	have, err := k.ownSecret(ctx, desired.TrustSecretName(k.Cluster.Name))
	if err != nil {
		return err
	}
	return k.putSecret(ctx, have, desired.TrustSecret(k.Cluster, authorities))
}

// clientPair is the certificate to show, with what clients need to trust it. It is empty when
// there is none yet that can be used, and the status says why.
func (k Keeper) clientPair(ctx context.Context, present pki.Pair) (pair pki.Pair, trust []byte, err error) {
	from := k.Cluster.Spec.ClientTLS().CertificateSecret
	if from == nil {
		return k.issuedPair(ctx, present)
	}
	secret := &corev1.Secret{}
	err = k.Live.Get(ctx, types.NamespacedName{Namespace: k.Cluster.Namespace, Name: from.Name}, secret)
	if err != nil && !apierrors.IsNotFound(err) {
		return pair, nil, fmt.Errorf("get secret %s: %w", from.Name, err)
	}
	pair = pki.Pair{Cert: secret.Data[corev1.TLSCertKey], Key: secret.Data[corev1.TLSPrivateKeyKey]}
	if _, wrong := pair.Check(k.Now()); err != nil || wrong != nil {
		why := "it does not exist"
		if err == nil {
			why = wrong.Error()
		}
		k.Problem(v1alpha1.ReasonCertificatesInvalid, "Secret %s, which spec.tls.certificateSecret names, cannot be used: %s; the instances keep their current certificate until you correct it", from.Name, why)
		return pki.Pair{}, nil, nil
	}
	trust = secret.Data[desired.TrustKey]
	if len(trust) == 0 {
		trust = issuers(pair.Cert)
	}
	return pair, trust, nil
}

// issuedPair is clientPair for a certificate of the cluster's own CA. A CA that is missing, invalid or somebody else's is
// left to ensureCertificates, which makes or reports it.
func (k Keeper) issuedPair(ctx context.Context, present pki.Pair) (pair pki.Pair, trust []byte, err error) {
	authority, err := k.Secret(ctx, desired.AuthoritySecretName(k.Cluster.Name))
	if authority == nil || !desired.Owns(k.Cluster, authority) {
		return pair, nil, err
	}
	material := pki.Secrets{Authority: authority.Data}.Material()
	pair, err = pki.ForClients(material, present, desired.DNSNames(k.Cluster), k.Now())
	if errors.Is(err, pki.ErrAuthority) {
		return pki.Pair{}, nil, nil
	}
	return pair, material.Trust, err
}

// issuers are the certificates behind the first one of a chain. One that comes alone has to be trusted itself.
func issuers(chain []byte) []byte {
	_, rest := pem.Decode(chain)
	if next, _ := pem.Decode(rest); next == nil {
		return chain
	}
	return rest
}

// ownSecret reads one of the cluster's secrets; its UID is empty when there is none.
func (k Keeper) ownSecret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := k.Live.Get(ctx, types.NamespacedName{Namespace: k.Cluster.Namespace, Name: name}, secret)
	switch {
	case apierrors.IsNotFound(err):
		return &corev1.Secret{}, nil
	case err != nil:
		return nil, fmt.Errorf("get secret %s: %w", name, err)
	case !k.Owns("Secret", secret):
		return nil, fmt.Errorf("secret %s is not the cluster's", name)
	}
	return secret, nil
}

func (k Keeper) putSecret(ctx context.Context, have, want *corev1.Secret) error {
	if have.UID == "" {
		have = nil
	}
	return k.Writer().WriteSecret(ctx, have, want)
}

// AskInstances asks the instances which certificate they show, by a handshake: what is in
// a secret says little about what clients see. The answers are for the condition CertificateValid, which needs spec.tls.
func (k Keeper) AskInstances(ctx context.Context) {
	m := &k.Memory.clients
	if k.Cluster.Spec.TLS == nil {
		m.shown, m.askedAt = nil, time.Time{}
		return
	}
	every := spreadEvery
	if m.allShow(k.Obs.Members) {
		every = shownEvery
	}
	if m.wanted == nil || k.Now().Sub(m.askedAt) < every {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, showDeadline)
	defer cancel()
	var mu sync.Mutex
	shown := map[string]decide.ShownCertificate{}
	var wg sync.WaitGroup
	for _, member := range k.Obs.Members {
		if st := member.View.Status; st == nil || !st.TLS || member.Pod.IP == "" || !member.View.Open() {
			continue
		}
		wg.Go(func() {
			cert, err := k.Instances.ShownCertificate(ctx, member.Pod.IP)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				shown[member.Name] = decide.ShownCertificate{Problem: err.Error()}
				return
			}
			shown[member.Name] = decide.ShownCertificate{Until: cert.NotAfter, Current: cert.Equal(m.wanted)}
		})
	}
	wg.Wait()
	m.shown, m.askedAt = shown, k.Now()
}

// allShow reports whether every instance has shown the right certificate. One that was not in touch
// has shown none.
func (m *clientCerts) allShow(members []decide.Member) bool {
	return !slices.ContainsFunc(members, func(one decide.Member) bool { return one.Wanted && !m.shown[one.Name].Current })
}
