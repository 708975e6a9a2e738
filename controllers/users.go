package controllers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/credentials"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/human"
)

// passwordsEvery is how often the operator looks for new passwords. It cannot watch the
// secrets, because whoever may watch some of a namespace may read all of them.
//
// An instance asks for a look at once when a client gives it an unknown password, but less
// often after several such looks have found nothing.
const passwordsEvery = 30 * time.Second

// knownUsers are what instances are told. They are read again when the time has come or
// the spec has changed.
type knownUsers struct {
	decide.Users
	request    instance.UsersRequest // without the status on which it is decided
	due        time.Time
	lookups    uint64 // that instances had asked for by then
	generation int64
	set        string // that the cluster was a shard of
	// own is the operator's own Secret with the valid passwords, as it was read at ownRead; nil when it has to be read.
	own     *corev1.Secret
	ownRead time.Time
}

// pollsPerOwnRead is for how many looks at the passwords one read of the operator's own Secret serves. Nobody else
// writes it, so the read only finds out that it was deleted, and an update fails if the copy is stale.
const pollsPerOwnRead = 10

// credentialsSecret returns the Secret with the valid passwords, or nil, and when it was read.
func (p *pass) credentialsSecret(ctx context.Context, routine bool) (*corev1.Secret, time.Time, error) {
	known := &p.memory.users
	own := known.own
	known.own = nil // until this look has succeeded
	if routine && own != nil && p.Now().Sub(known.ownRead) < pollsPerOwnRead*cmp.Or(p.PasswordsEvery, passwordsEvery) {
		return own, known.ownRead, nil
	}
	own, err := p.secret(ctx, desired.CredentialsSecretName(p.c.Name))
	return own, p.Now(), err
}

// lookupsAsked is how often instances have asked for a look at the passwords.
func (p *pass) lookupsAsked() uint64 {
	sum := uint64(0)
	for _, view := range p.Fleet.Views(p.key, 0) {
		if view.Status != nil && view.Status.Users != nil {
			sum += view.Status.Users.Lookups
		}
	}
	return sum
}

// ensureUsers makes the credentials of a new cluster, takes in new passwords, and ends
// those whose time is over.
func (p *pass) ensureUsers(ctx context.Context) error {
	now, known, lookups := p.Now(), &p.memory.users, p.lookupsAsked()
	routine := known.generation == p.c.Generation && known.lookups == lookups && known.set == p.c.ShardSet()
	if routine && known.due.After(now) {
		return nil
	}
	kept, keptRead, err := p.credentialsSecret(ctx, routine && p.allWell())
	if err != nil {
		return err
	}
	shared, err := sharedSecret(ctx, p.Live, p.c, desired.CredentialsSecretName)
	if err != nil {
		return err
	}
	data := shared // a new shard begins with the passwords that work at the others
	if kept != nil {
		if !desired.Owns(p.c, kept) {
			p.notOwned("Secret", kept)
			return nil
		}
		data = kept.Data
	}
	book, err := credentials.ReadBook(data[desired.KeyPasswords])
	if err != nil {
		log.FromContext(ctx).Error(err, "old passwords end at once")
		book = credentials.Book{}
	}
	app, err := p.ensureAppSecret(ctx, data[desired.KeyAppSecretProvided] != nil)
	if err != nil {
		return err
	}
	users, err := p.readPasswords(ctx, book, app)
	if err != nil {
		return err
	}
	replication := string(data[desired.KeyReplication])
	if replication == "" {
		replication = credentials.New()
	}
	access := decide.Access(p.c, p.obs, v1alpha1.AccessMode(data[desired.KeyAccess]), now)
	next := desired.CredentialsSecret(p.c, access, replication, book)
	if app.provided {
		next.Data[desired.KeyAppSecretProvided] = []byte("true")
	}
	if password := cmp.Or(string(shared[desired.KeyShardPassword]), string(data[desired.KeyShardPassword])); password != "" && p.c.ShardSet() != "" {
		next.Data[desired.KeyShardPassword] = []byte(password)
	}
	// First what another operator has to know, then what instances are told.
	if err := p.writeSecret(ctx, kept, next); err != nil {
		return err
	}
	if access != p.c.Status.Access {
		next := p.c.DeepCopy()
		next.Status.Access = access
		if err := p.store(ctx, next); err != nil {
			return err
		}
	}
	valid := func(user string) []string { return book.Valid(user, now) }
	request := instance.UsersRequest{Users: desired.Users(p.c, access, valid), ReplicationPassword: replication}
	request.ShardPassword = string(next.Data[desired.KeyShardPassword])
	request.Version = versionOf(request)
	due := now.Add(cmp.Or(p.PasswordsEvery, passwordsEvery))
	if soon := now.Add(mountedAgain); users.Missing && soon.Before(due) {
		due = soon // a secrets controller is probably about to create it
	}
	if end := book.NextEnd(); !end.IsZero() && end.Before(due) {
		due = end
	}
	users.Version = request.Version
	*known = knownUsers{Users: users, request: request, due: due, lookups: lookups, generation: p.c.Generation, set: p.c.ShardSet()}
	if routine && equalData(data, next.Data) {
		known.own, known.ownRead = kept, keptRead
	}
	return nil
}

// decidedOnPresentUsers reports whether the decision knew the users of the present spec. They are read
// after it, so the first decision after an edit knows nothing of a mistake in them.
func (p *pass) decidedOnPresentUsers() bool {
	known := &p.memory.users
	return known.generation == p.c.Generation && known.Version == p.obs.Users.Version
}

// versionOf names what a request says.
func versionOf(r instance.UsersRequest) string {
	text, err := json.Marshal(r)
	if err != nil {
		panic(fmt.Sprintf("encode users: %v", err)) // they are texts
	}
	return credentials.Hash(string(text))
}

// readPasswords brings the book up to date, and says whose password is missing. Such a user
// keeps the one that it had.
func (p *pass) readPasswords(ctx context.Context, book credentials.Book, app appSecret) (users decide.Users, err error) {
	overlap := v1alpha1.DefaultPasswordOverlap
	if asked := p.c.Spec.PasswordOverlap; asked != nil {
		overlap = asked.Duration
	}
	names := []string{v1alpha1.DefaultUser}
	read := func(user, secret, key string, data map[string][]byte) {
		password := string(data[key])
		users.Missing = users.Missing || password == ""
		switch {
		case data == nil:
			users.Wrong = append(users.Wrong, fmt.Sprintf("the password of user %s cannot be read: there is no Secret %s", user, secret))
		case password == "":
			users.Wrong = append(users.Wrong, fmt.Sprintf("the password of user %s cannot be read: Secret %s has nothing under the key %q", user, secret, key))
		default:
			if strings.HasSuffix(password, "\n") {
				users.Wrong = append(users.Wrong, fmt.Sprintf("the password of user %s ends with a line break, which is part of it: mend the key %q of Secret %s", user, key, secret))
			}
			if valid := book.Valid(user, p.Now()); len(valid) > 0 && !slices.Contains(valid, credentials.Hash(password)) {
				p.note("PasswordChanged", "ReadPassword", "Secret %s has a new password for user %s; the old one works for another %s", secret, user, human.Duration(overlap))
			}
			book.Set(user, password, overlap, p.Now())
		}
	}
	read(v1alpha1.DefaultUser, app.name, app.key, app.data)
	for _, u := range p.c.Spec.Users {
		if u.PasswordSecret == nil {
			continue
		}
		names = append(names, u.Name)
		secret, err := p.secret(ctx, u.PasswordSecret.Name)
		if err != nil {
			return users, err
		}
		var data map[string][]byte
		if secret != nil {
			data = secret.Data
		}
		read(u.Name, u.PasswordSecret.Name, u.PasswordSecret.Key, data)
	}
	book.Retain(names)
	return users, nil
}

// secret reads one from the API server; nil when there is none.
func (p *pass) secret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := p.Live.Get(ctx, types.NamespacedName{Namespace: p.c.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("get secret %s: %w", name, err)
	}
	return secret, nil
}

// tellUsers tells an instance who may log in, unless it knows. It has to know before it
// serves as a primary, or logs in at one.
func (p *pass) tellUsers(ctx context.Context, name string) {
	known, view := &p.memory.users, p.Fleet.Views(p.key, 0)[name]
	if known.Version == "" || !view.Open() || view.Status.Users == nil || view.Status.Users.Version == known.Version {
		return
	}
	request := known.request
	request.Epoch, request.BootID, request.StatusSeq = uint64(p.c.Status.Epoch), view.Status.BootID, view.Status.Seq
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	_, err := p.order(ctx, name, func(ctx context.Context, i Instance) (*instance.Status, error) { return i.Users(ctx, request) })
	if err != nil && !errors.Is(err, errKeptOut) {
		log.FromContext(ctx).Info("tell users", "instance", name, "error", err.Error())
	}
}

// spreadUsers tells every instance. The primary comes first, because the others log in
// there.
func (p *pass) spreadUsers(ctx context.Context) {
	p.tellUsers(ctx, p.c.Status.Primary)
	var wg sync.WaitGroup
	for _, m := range p.obs.Members {
		if m.Name != p.c.Status.Primary {
			wg.Go(func() { p.tellUsers(ctx, m.Name) })
		}
	}
	wg.Wait()
}
