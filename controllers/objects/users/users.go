// Package users reads a cluster's passwords from Secrets, keeps old ones valid for a while, and says what the
// instances have to be told. Package credentials has the rules; passwords.go reads the Secrets, and app_secret.go keeps
// the one for applications.
//
// A Memory belongs to its cluster's reconcile. The package sends nothing to instances.
//
//   - A user whose rules cannot be used keeps the old ones, with the new passwords. Otherwise a slip of the pen in one user
//     would keep the leaked password of another alive.
//   - An instance that has never heard of users lets nobody in, whatever its data directory holds. One that is restarted while
//     the operator is away has its file.
//   - Instances log in as lockstep-replication. Its password, one for each cluster, comes with the users, and stays in memory:
//     after a restart an instance needs the operator anyway before it may follow anybody. Only this user can introduce an
//     instance, with which it could fence a primary or extend its lease, or pass on a client, which then has the rights of
//     another user. An application can do neither, whatever its rules are.
package users

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// missingAgain is how often to look for a Secret that is missing. A secrets controller is probably about to create it.
const missingAgain = 5 * time.Second

// Keeper keeps the users of one cluster, for one reconcile.
type Keeper struct {
	*scope.Scope
	Memory *Memory
	// Every is how often to look for new passwords. An instance asks for a look at once when a client gives it an
	// unknown password, but less often after several such looks have found nothing.
	Every time.Duration
	// Authorities go into NAME-app, for clients that encrypt. While they are empty, that Secret keeps what it has.
	Authorities []byte
	// Views returns the newest views of the instances.
	Views func() map[string]decide.View
	// Store writes the cluster's status.
	Store func(context.Context, *v1alpha1.LockstepCluster) error
}

// Memory is what instances are told. It is read again when the time has come or
// the spec has changed. The zero value knows no users.
type Memory struct {
	users       decide.Users
	request     instance.UsersRequest // without the status on which it is decided
	due         time.Time
	lookups     uint64 // that instances had asked for by then
	generation  int64
	set         string // that the cluster was a shard of
	authorities []byte // that were written to NAME-app
	// own is the operator's own Secret with the valid passwords, as it was read at ownRead; nil when it has to be read.
	own     *corev1.Secret
	ownRead time.Time
}

// pollsPerOwnRead is for how many looks at the passwords one read of the operator's own Secret serves. Nobody else
// writes it, so the read only finds out that it was deleted, and an update fails if the copy is stale.
const pollsPerOwnRead = 10

// credentialsSecret returns the Secret with the valid passwords, or nil, and when it was read.
func (k Keeper) credentialsSecret(ctx context.Context, routine bool) (*corev1.Secret, time.Time, error) {
	known := k.Memory
	own := known.own
	known.own = nil // until this look has succeeded
	if routine && own != nil && k.Now().Sub(known.ownRead) < pollsPerOwnRead*k.Every {
		return own, known.ownRead, nil
	}
	own, err := k.Secret(ctx, desired.CredentialsSecretName(k.Cluster.Name))
	return own, k.Now(), err
}

// lookupsAsked is how often instances have asked for a look at the passwords.
func (k Keeper) lookupsAsked() uint64 {
	sum := uint64(0)
	for _, view := range k.Views() {
		if view.Status != nil && view.Status.Users != nil {
			sum += view.Status.Users.Lookups
		}
	}
	return sum
}

// Ensure makes the credentials of a new cluster, takes in new passwords, and ends
// those whose time is over.
func (k Keeper) Ensure(ctx context.Context) error {
	now, known, lookups := k.Now(), k.Memory, k.lookupsAsked()
	routine := known.generation == k.Cluster.Generation && known.lookups == lookups && known.set == k.Cluster.ShardSet()
	if routine && known.due.After(now) && bytes.Equal(known.authorities, k.Authorities) {
		return nil
	}
	kept, keptRead, err := k.credentialsSecret(ctx, routine && k.AllWell())
	if err != nil {
		return err
	}
	shared, err := k.SharedSecret(ctx, desired.CredentialsSecretName)
	if err != nil {
		return err
	}
	data := shared // a new shard begins with the passwords that work at the others
	if kept != nil {
		if !k.Owns("Secret", kept) {
			return nil
		}
		data = kept.Data
	}
	book, err := credentials.ReadBook(data[desired.KeyPasswords])
	if err != nil {
		log.FromContext(ctx).Error(err, "the list of old passwords cannot be read, so they stop working now")
		book = credentials.Book{}
	}
	app, err := k.ensureAppSecret(ctx, data[desired.KeyAppSecretProvided] != nil)
	if err != nil {
		return err
	}
	users, err := k.readPasswords(ctx, book, app)
	if err != nil {
		return err
	}
	replication := string(data[desired.KeyReplication])
	if replication == "" {
		replication = credentials.New()
	}
	access := decide.Access(k.Cluster)
	next := desired.CredentialsSecret(k.Cluster, access, replication, book)
	if app.provided {
		next.Data[desired.KeyAppSecretProvided] = []byte("true")
	}
	if password := cmp.Or(string(shared[desired.KeyShardPassword]), string(data[desired.KeyShardPassword])); password != "" && k.Cluster.ShardSet() != "" {
		next.Data[desired.KeyShardPassword] = []byte(password)
	}
	// First what another operator has to know, then what instances are told.
	if err := k.Writer().WriteSecret(ctx, kept, next); err != nil {
		return err
	}
	if access != k.Cluster.Status.Access {
		next := k.Cluster.DeepCopy()
		next.Status.Access = access
		if err := k.Store(ctx, next); err != nil {
			return err
		}
	}
	valid := func(user string) []string { return book.Valid(user, now) }
	request := instance.UsersRequest{Users: desired.Users(k.Cluster, access, valid), ReplicationPassword: replication}
	request.ShardPassword = string(next.Data[desired.KeyShardPassword])
	request.Version = versionOf(request)
	due := now.Add(k.Every)
	if soon := now.Add(missingAgain); users.Missing && soon.Before(due) {
		due = soon
	}
	if end := book.NextEnd(); !end.IsZero() && end.Before(due) {
		due = end
	}
	users.Version = request.Version
	*known = Memory{users: users, request: request, due: due, lookups: lookups, generation: k.Cluster.Generation, set: k.Cluster.ShardSet()}
	known.authorities = k.Authorities
	if routine && maps.EqualFunc(data, next.Data, bytes.Equal) {
		known.own, known.ownRead = kept, keptRead
	}
	return nil
}

// DecidedOnPresent reports whether the decision knew the users of the present spec. They are read
// after it, so the first decision after an edit knows nothing of a mistake in them.
func (k Keeper) DecidedOnPresent() bool {
	known := k.Memory
	return known.generation == k.Cluster.Generation && known.users.Version == k.Obs.Users.Version
}

// versionOf names what a request says.
func versionOf(r instance.UsersRequest) string {
	text, err := json.Marshal(r)
	if err != nil {
		panic(fmt.Sprintf("encode users: %v", err)) // they are texts
	}
	return credentials.Hash(string(text))
}

// Users is what decisions may know of the users.
func (m *Memory) Users() decide.Users { return m.users }

// Due is when to call Ensure again; zero before the first call.
func (m *Memory) Due() time.Time { return m.due }

// Request tells an instance who may log in; ok is false when it knows, or cannot be told.
func (m *Memory) Request(view decide.View, epoch uint64) (request instance.UsersRequest, ok bool) {
	if m.users.Version == "" || !view.Open() || view.Status.Users == nil || view.Status.Users.Version == m.users.Version {
		return instance.UsersRequest{}, false
	}
	request = m.request
	request.Epoch, request.BootID, request.StatusSeq = epoch, view.Status.BootID, view.Status.Seq
	return request, true
}
