package desired

import (
	"net"
	"net/url"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
)

// KeyTLSURI is the key of NAME-app with the URI for TLS. The key uri has that only with spec.tls, because a
// client that was not given the CA could not connect.
const KeyTLSURI = "tls-uri"

// AppSecret tells applications how to connect to the primary: user, password, host and port, all of them as one URI,
// and the authorities to trust, which are empty while they are not known. Changing the password in it changes the
// user's password.
func AppSecret(c *v1alpha1.LockstepCluster, password string, authorities []byte) *corev1.Secret {
	host, port := WriterHost(c), strconv.Itoa(ClientPort)
	tlsURI := url.URL{Scheme: "rediss", User: url.UserPassword(v1alpha1.DefaultUser, password), Host: net.JoinHostPort(host, port)}
	uri := tlsURI
	if c.Spec.TLS == nil {
		uri.Scheme = "redis"
	}
	secret := &corev1.Secret{
		ObjectMeta: object(c, AppSecretName(c.Name), ComponentCredentials),
		Type:       corev1.SecretTypeBasicAuth,
		Data: map[string][]byte{
			corev1.BasicAuthUsernameKey: []byte(v1alpha1.DefaultUser),
			corev1.BasicAuthPasswordKey: []byte(password),
			"host":                      []byte(host),
			"port":                      []byte(port),
			"uri":                       []byte(uri.String()),
			KeyTLSURI:                   []byte(tlsURI.String()),
		},
	}
	if len(authorities) > 0 {
		secret.Data[TrustKey] = authorities
	}
	return secret
}

// Keys of the secret with the credentials.
const (
	// KeyPasswords holds a credentials.Book.
	KeyPasswords = "passwords.json"
	// KeyReplication holds the password with which instances log in at each other.
	KeyReplication = "replication-password"
	// KeyShardPassword holds the one with which the shards of a set do.
	KeyShardPassword = "shard-password"
	// KeyAccess repeats status.access. After a rollback, the operator of 0.8.0 would
	// open a cluster that has neither.
	KeyAccess = "access"
	// KeyAppSecretProvided is there once somebody else has provided the Secret NAME-app. The
	// operator then waits for it when it is missing.
	KeyAppSecretProvided = "app-secret-provided"
)

// CredentialsSecret holds what the operator has to remember of passwords.
func CredentialsSecret(c *v1alpha1.LockstepCluster, access v1alpha1.AccessMode, replication string, book credentials.Book) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: object(c, CredentialsSecretName(c.Name), ComponentCredentials),
		Data:       map[string][]byte{KeyPasswords: book.Text(), KeyReplication: []byte(replication), KeyAccess: []byte(access)},
	}
}

// unrestricted are the rules of a user who may run every command that a client can. An instance
// need not check the commands of such a user.
var unrestricted = []string{"~*", "&*", "+@all"}

// Users returns the users that instances must know. valid returns the hashes of a user's
// passwords; a user without any cannot log in.
func Users(c *v1alpha1.LockstepCluster, access v1alpha1.AccessMode, valid func(user string) []string) []instance.User {
	// The programs of an open cluster can use the password before it is closed.
	app := instance.User{Name: v1alpha1.DefaultUser, NoPassword: access == v1alpha1.AccessOpen, Passwords: valid(v1alpha1.DefaultUser), Rules: unrestricted}
	users := make([]instance.User, 1, len(c.Spec.Users)+1)
	for _, u := range c.Spec.Users {
		if u.Name == v1alpha1.DefaultUser {
			app.Rules = u.Words()
			continue
		}
		users = append(users, instance.User{Name: u.Name, Passwords: valid(u.Name), Rules: u.Words()})
	}
	users[0] = app
	return users
}
