package backup

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// sessionLife is how soon a changed Secret is noticed. The operator may not watch Secrets.
const sessionLife = time.Minute

// session is what was read from a cluster's Secrets.
type session struct {
	uid        types.UID
	generation int64
	readAt     time.Time

	tls      *tls.Config
	http     *http.Client
	password string // of instance.ReplicationUser
	// storeSecrets is a hash of the store's credentials and CA; storeErr says why they could not be read.
	storeSecrets string
	storeErr     error
}

func (r *Controller) session(ctx context.Context, c *v1alpha1.LockstepCluster) (*session, error) {
	key := client.ObjectKeyFromObject(c)
	known, _ := r.sessions.Load(key)
	if s, ok := known.(*session); ok && s.uid == c.UID && s.generation == c.Generation && r.Now().Sub(s.readAt) < sessionLife {
		if s.storeErr != nil {
			s.storeSecrets, s.storeErr = r.hashStoreSecrets(ctx, c)
		}
		return s, nil
	}
	certificates, err := r.secret(ctx, c, desired.OperatorSecretName(c.Name))
	if err != nil {
		return nil, err
	}
	passwords, err := r.secret(ctx, c, desired.CredentialsSecretName(c.Name))
	if err != nil {
		return nil, err
	}
	s := &session{uid: c.UID, generation: c.Generation, readAt: r.Now(), password: string(passwords[desired.KeyReplication])}
	pem := pki.Secrets{Operator: certificates, Server: certificates}.Material().ForOperator()
	if s.tls, err = instance.ClientTLS(pem, pki.ServerName(pki.Cluster{Namespace: c.Namespace, Name: c.Name})); err != nil {
		return nil, fmt.Errorf("use the operator's certificate: %w", err)
	}
	// The timeout closes the connection of a session that has been dropped.
	s.http = &http.Client{Transport: &http.Transport{TLSClientConfig: s.tls, IdleConnTimeout: 3 * pollEvery}}
	s.storeSecrets, s.storeErr = r.hashStoreSecrets(ctx, c)
	r.sessions.Store(key, s)
	return s, nil
}

func (r *Controller) hashStoreSecrets(ctx context.Context, c *v1alpha1.LockstepCluster) (string, error) {
	content := []byte(c.UID)
	if from := c.Spec.Backup.CredentialsSecret; from != nil {
		data, err := r.secret(ctx, c, from.Name)
		if err != nil {
			return "", fmt.Errorf("spec.backup.credentialsSecret: %w", err)
		}
		content = fmt.Appendf(content, "%q", data) // in the order of the keys
	}
	if from := c.Spec.Backup.CASecret; from != nil {
		data, err := r.secret(ctx, c, from.Name)
		if err != nil {
			return "", fmt.Errorf("spec.backup.caSecret: %w", err)
		}
		if len(data[from.Key]) == 0 {
			return "", fmt.Errorf("spec.backup.caSecret: secret %s has no key %q", from.Name, from.Key)
		}
		content = append(content, data[from.Key]...)
	}
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:]), nil
}

func (r *Controller) secret(ctx context.Context, c *v1alpha1.LockstepCluster, name string) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	if err := r.Live.Get(ctx, types.NamespacedName{Namespace: c.Namespace, Name: name}, secret); err != nil {
		return nil, fmt.Errorf("get secret: %w", err)
	}
	return secret.Data, nil
}
