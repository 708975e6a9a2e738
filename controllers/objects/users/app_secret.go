package users

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// appSecret is where the password of the default user is.
type appSecret struct {
	name, key string
	data      map[string][]byte // nil when there is no such Secret
	provided  bool              // NAME-app is somebody else's
}

// ensureAppSecret finds the password of the default user, and keeps the Secret NAME-app unless that is somebody
// else's. wasProvided says that it was when last seen: a tool that deletes it is about to create it again.
func (k Keeper) ensureAppSecret(ctx context.Context, wasProvided bool) (appSecret, error) {
	name := desired.AppSecretName(k.Cluster.Name)
	app := appSecret{name: name, key: corev1.BasicAuthPasswordKey, provided: wasProvided}
	have, err := k.Secret(ctx, name)
	if err != nil {
		return app, err
	}
	if have != nil {
		if owner := metav1.GetControllerOf(have); owner != nil && owner.Kind == v1alpha1.Kind && owner.UID != k.Cluster.UID {
			return app, k.Lasting(&owned.NotOurs{Kind: "Secret", Object: have})
		}
		app.data, app.provided = have.Data, !desired.Owns(k.Cluster, have)
	}
	if from := k.Cluster.Spec.PasswordSecret; from != nil {
		app = appSecret{name: from.Name, key: from.Key, provided: have != nil && app.provided}
		source, err := k.Secret(ctx, from.Name)
		if source == nil {
			return app, err
		}
		if app.data = source.Data; from.Name == name || len(app.data[app.key]) == 0 {
			return app, nil
		}
	}
	if app.provided {
		return app, nil
	}
	if password := app.data[app.key]; len(password) > 0 {
		return app, k.writeAppSecret(ctx, have, string(password))
	}
	password := credentials.New()
	if err := k.writeAppSecret(ctx, have, password); err != nil {
		return app, err
	}
	k.Note("PasswordCreated", "CreatePassword", "created a password for user %s in Secret %s", v1alpha1.DefaultUser, name)
	app.data = map[string][]byte{app.key: []byte(password)}
	return app, nil
}

// writeAppSecret puts a password into NAME-app, also into its URIs. Keys that others have added stay.
func (k Keeper) writeAppSecret(ctx context.Context, have *corev1.Secret, password string) error {
	want := desired.AppSecret(k.Cluster, password, k.Authorities)
	if have != nil && have.Data != nil {
		all := maps.Clone(have.Data)
		maps.Copy(all, want.Data)
		want.Data = all
	}
	return k.Writer().WriteSecret(ctx, have, want)
}
