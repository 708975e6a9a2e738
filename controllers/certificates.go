package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/pki"
)

// mountedAgain is how often to look whether the secrets are there that a pod waits for.
const mountedAgain = 5 * time.Second

// podsMayMissSecrets reports whether a pod has yet to mount its secrets, which were read some time ago, or may not be able
// to use them. Somebody may have deleted one or put something else into it, which nobody notices until then.
func (p *pass) podsMayMissSecrets(read time.Time) bool {
	return p.Now().Sub(read) >= mountedAgain && slices.ContainsFunc(p.obs.Members, func(m decide.Member) bool {
		waits := m.Pod.State == decide.PodPending && m.Pod.Unschedulable == ""
		// The second is also what a secret of the operator leads to that holds no certificate.
		misfits := m.View.Failure == instance.FailureTLS || m.View.Failure == instance.FailureProtocol
		return m.Wanted && (waits || misfits || m.Pod.CrashLoops)
	})
}

// ensureCertificates makes and renews the certificates of the instance API. The
// secrets are read from the API server, and only when something may be due.
func (p *pass) ensureCertificates(ctx context.Context) error {
	now := p.Now()
	if p.memory.certsDue.After(now) && p.memory.certsFor == p.c.Generation && !p.podsMayMissSecrets(p.memory.certsRead) {
		return nil
	}
	p.memory.certsRead = now
	names := []string{desired.AuthoritySecretName(p.c.Name), desired.ServerSecretName(p.c.Name), desired.OperatorSecretName(p.c.Name)}
	have := make([]*corev1.Secret, len(names))
	data := make([]map[string][]byte, len(names))
	for i, name := range names {
		secret, err := p.secret(ctx, name)
		if err != nil {
			return err
		}
		if secret == nil {
			continue
		}
		if !desired.Owns(p.c, secret) {
			p.notOwned("Secret", secret)
			return nil
		}
		have[i], data[i] = secret, secret.Data
	}
	shared, err := sharedSecret(ctx, p.Live, p.c, desired.AuthoritySecretName)
	if err != nil {
		return err
	}
	if shared != nil {
		data[0] = shared
	}
	whom := pki.Cluster{Namespace: p.c.Namespace, Name: p.c.Name}
	old := pki.Secrets{Authority: data[0], Server: data[1], Operator: data[2]}.Material()
	material, changes, err := pki.Renew(whom, old, now)
	if err != nil {
		p.problem(v1alpha1.ReasonCertificatesInvalid, "the certificates of the instance API cannot be used: %v; delete secret %s to have new ones made", err, names[0])
		return nil
	}
	want := material.Secrets()
	for i, content := range []map[string][]byte{want.Authority, want.Server, want.Operator} {
		if err := p.writeSecret(ctx, have[i], desired.Secret(p.c, names[i], content)); err != nil {
			return err
		}
	}
	if len(changes) > 0 {
		p.Connect.Forget(p.key)
	}
	p.memory.certsFor = p.c.Generation
	// At least every hour, so that a deleted secret comes back.
	p.memory.certsDue = now.Add(min(pki.RenewIn(whom, material, now)+time.Second, time.Hour))
	return nil
}

func (p *pass) writeSecret(ctx context.Context, have, want *corev1.Secret) error {
	desired.Inherit(p.accepted(), &want.ObjectMeta)
	if have == nil {
		if err := p.Client.Create(ctx, want); err != nil {
			return fmt.Errorf("create secret %s: %w", want.Name, err)
		}
		return nil
	}
	owned := metav1.IsControlledBy(have, p.c)
	next := have.DeepCopy()
	desired.Inherit(p.accepted(), &next.ObjectMeta)
	if owned && equalData(have.Data, want.Data) && sameMetadata(have, next) {
		return nil
	}
	next.Data = want.Data
	if !owned { // it had lost its owner
		if err := p.mayAdopt(ctx); err != nil {
			return fmt.Errorf("adopt secret %s: %w", want.Name, err)
		}
		next.OwnerReferences = append(next.OwnerReferences, desired.Owner(p.c))
	}
	if err := p.Client.Update(ctx, next); err != nil {
		return fmt.Errorf("update secret %s: %w", want.Name, err)
	}
	return nil
}

func equalData(a, b map[string][]byte) bool {
	if len(a) != len(b) {
		return false
	}
	for key, value := range a {
		if other, ok := b[key]; !ok || !slices.Equal(value, other) {
			return false
		}
	}
	return true
}
