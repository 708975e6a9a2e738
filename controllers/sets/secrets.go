package sets

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// A set has the Secrets of a cluster, and each shard keeps copies of them. What the set lacks it takes from its oldest
// shard. So an adoption changes neither a password nor the CA, and nor does the deletion of a Secret.

type data = map[string][]byte

// keepSecrets checks them when that is due, and before a shard is created. They cannot be watched.
func (p *pass) keepSecrets(ctx context.Context, creating bool) error {
	m := p.memory
	if !creating && m.secretsFor == p.set.Generation && p.Now().Before(m.secretsDue) {
		return nil
	}
	m.secretsFor, m.secretsDue = 0, p.Now().Add(lookAgain)
	authorities, err := p.keepAuthority(ctx)
	if err != nil {
		return err
	}
	if authorities, err = p.keepTrust(ctx, authorities); err != nil {
		return err
	}
	if err := p.keepCredentials(ctx); err != nil {
		return err
	}
	if err := p.keepAppSecret(ctx, authorities); err != nil {
		return err
	}
	m.secretsFor = p.set.Generation
	return nil
}

// keepAuthority keeps the CA, and returns the certificates by which to trust it.
func (p *pass) keepAuthority(ctx context.Context) ([]byte, error) {
	have, copied, err := p.secretAndCopy(ctx, desired.AuthoritySecretName)
	if err != nil {
		return nil, err
	}
	if have.UID != "" {
		copied = have.Data
	}
	material, _, err := pki.Renew(pki.Cluster(p.key(p.set.Name)), pki.Secrets{Authority: copied}.Material(), p.Now())
	name := desired.AuthoritySecretName(p.set.Name)
	if err != nil {
		return nil, problemf(v1alpha1.ReasonCertificatesInvalid, "Secret %s: %v; delete it to have it restored from a shard", name, err)
	}
	return material.Trust, p.writeSecret(ctx, have, desired.Secret(desired.AsCluster(p.set), name, material.Secrets().Authority))
}

// keepTrust returns the authorities that clients need: the set's own, or those of the user's certificate, which are empty
// until a shard has read it. With template.tls it keeps them in NAME-trust.
func (p *pass) keepTrust(ctx context.Context, authorities []byte) ([]byte, error) {
	tls := p.set.Spec.Template.TLS
	if tls == nil {
		return authorities, nil
	}
	have, copied, err := p.secretAndCopy(ctx, desired.TrustSecretName)
	if err != nil {
		return nil, err
	}
	if tls.CertificateSecret != nil {
		authorities = copied[desired.TrustKey] // the shard has checked the certificate
	}
	if len(authorities) == 0 {
		p.awaitSecret()
		return nil, nil
	}
	return authorities, p.writeSecret(ctx, have, desired.TrustSecret(desired.AsCluster(p.set), authorities))
}

// keepCredentials keeps the password between shards. The rest follows the oldest shard, so that a new one also
// accepts the old passwords that still work there. It has no replication password: with a shared one, a replica could
// follow a pod of another shard that has got its primary's address.
func (p *pass) keepCredentials(ctx context.Context) error {
	have, copied, err := p.secretAndCopy(ctx, desired.CredentialsSecretName)
	if err != nil {
		return err
	}
	password := cmp.Or(string(have.Data[desired.KeyShardPassword]), string(copied[desired.KeyShardPassword]), credentials.New())
	want := desired.CredentialsSecret(desired.AsCluster(p.set), "", "", nil)
	want.Data = data{desired.KeyShardPassword: []byte(password), desired.KeyPasswords: copied[desired.KeyPasswords], desired.KeyAccess: copied[desired.KeyAccess]}
	return p.writeSecret(ctx, have, want)
}

func (p *pass) keepAppSecret(ctx context.Context, authorities []byte) error {
	have, copied, err := p.secretAndCopy(ctx, desired.AppSecretName)
	if err != nil || have.UID != "" && !desired.MadeByOperator(have) { // somebody else provides it
		return err
	}
	const key = corev1.BasicAuthPasswordKey
	password := cmp.Or(string(have.Data[key]), string(copied[key]), credentials.New())
	if from := p.set.Spec.Template.PasswordSecret; from != nil {
		source, err := p.secret(ctx, from.Name)
		if err != nil || from.Name == desired.AppSecretName(p.set.Name) {
			return err
		}
		if password = string(source.Data[from.Key]); password == "" {
			p.awaitSecret() // the shards say so
			return nil
		}
	}
	want := desired.AppSecret(desired.AsCluster(p.set), password, authorities)
	for key, value := range have.Data {
		if want.Data[key] == nil { // others have added it
			want.Data[key] = value
		}
	}
	return p.writeSecret(ctx, have, want)
}

func (p *pass) awaitSecret() {
	p.memory.secretsDue = p.Now().Add(lookSoon)
	p.lookIn(lookSoon)
}

// secretAndCopy reads the set's Secret of a kind, and the data of its oldest shard's.
func (p *pass) secretAndCopy(ctx context.Context, name func(string) string) (*corev1.Secret, data, error) {
	have, err := p.secret(ctx, name(p.set.Name))
	oldest := p.oldest()
	if err != nil || oldest == nil {
		return have, nil, err
	}
	copied, err := p.secret(ctx, name(oldest.Name))
	return have, copied.Data, err
}

// secret has no UID when there is none.
func (p *pass) secret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	return secret, failed("get Secret", name, client.IgnoreNotFound(p.Live.Get(ctx, p.key(name), secret)))
}

func (p *pass) writeSecret(ctx context.Context, have, want *corev1.Secret) error {
	if have.UID == "" {
		have = nil
	}
	return lasting(p.writer().WriteSecret(ctx, have, want))
}
