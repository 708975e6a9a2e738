package users

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
	"github.com/lockstep-db/lockstep/internal/human"
)

// entry is the key of a Secret that holds a user's password, or hashes of passwords.
type entry struct {
	secret, key string
	data        map[string][]byte // nil when there is no such Secret
	hashed      bool
}

// readPasswords brings the book up to date, and says whose password is missing. Such a user
// keeps the ones that it had.
func (k Keeper) readPasswords(ctx context.Context, book credentials.Book, app appSecret) (users decide.Users, err error) {
	names := []string{v1alpha1.DefaultUser}
	entries := map[string][]entry{v1alpha1.DefaultUser: {{secret: app.name, key: app.key, data: app.data}}}
	for _, u := range k.Cluster.Spec.Users {
		if u.Name != v1alpha1.DefaultUser {
			names = append(names, u.Name)
		}
		for _, from := range []*corev1.SecretKeySelector{u.PasswordSecret, u.PasswordHashSecret} {
			if from == nil {
				continue
			}
			secret, err := k.Secret(ctx, from.Name)
			if err != nil {
				return users, err
			}
			e := entry{secret: from.Name, key: from.Key, hashed: from == u.PasswordHashSecret}
			if secret != nil {
				e.data = secret.Data
			}
			entries[u.Name] = append(entries[u.Name], e)
		}
	}
	for _, user := range names {
		k.takePasswords(book, user, entries[user], &users)
	}
	book.Retain(names)
	return users, nil
}

// takePasswords makes what the entries hold the present passwords of a user, unless one of them cannot be read.
func (k Keeper) takePasswords(book credentials.Book, user string, entries []entry, users *decide.Users) {
	overlap := v1alpha1.DefaultPasswordOverlap
	if asked := k.Cluster.Spec.PasswordOverlap; asked != nil {
		overlap = asked.Duration
	}
	var present []string
	valid, changedIn := book.Valid(user, k.Now()), ""
	for _, e := range entries {
		hashes, wrong := e.hashes(user)
		if wrong != "" {
			users.Wrong = append(users.Wrong, wrong)
		}
		if hashes == nil {
			users.Missing = true
			return
		}
		if len(valid) > 0 && slices.ContainsFunc(hashes, func(hash string) bool { return !slices.Contains(valid, hash) }) {
			changedIn = e.secret
		}
		present = append(present, hashes...)
	}
	if changedIn != "" {
		k.Note("PasswordChanged", "ReadPassword", "Secret %s has a new password for user %s; the old one works for another %s",
			changedIn, user, human.Duration(overlap))
	}
	book.SetHashes(user, slices.Compact(slices.Sorted(slices.Values(present))), overlap, k.Now())
}

// hashes is nil if the entry cannot be used. wrong says why, or what else the user has to correct.
func (e entry) hashes(user string) (hashes []string, wrong string) {
	text, unreadable := string(e.data[e.key]), "the password of user "+user+" cannot be read: "
	switch {
	case e.data == nil:
		return nil, fmt.Sprintf("%sSecret %s does not exist; create it", unreadable, e.secret)
	case e.hashed:
		hashes, err := credentials.ParseHashes(text)
		if err != nil {
			return nil, fmt.Sprintf("%sthe key %q of Secret %s has to hold SHA-256 hashes, but %v", unreadable, e.key, e.secret, err)
		}
		return hashes, ""
	case text == "":
		return nil, fmt.Sprintf("%sSecret %s has nothing under the key %q; put the password there", unreadable, e.secret, e.key)
	case strings.HasSuffix(text, "\n"):
		wrong = fmt.Sprintf("the password of user %s ends with a line break, which clients would have to send too: "+
			"remove it from the key %q of Secret %s", user, e.key, e.secret)
	}
	return []string{credentials.Hash(text)}, wrong
}
