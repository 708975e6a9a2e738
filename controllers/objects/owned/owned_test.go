package owned

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestWhatMayBeWritten(t *testing.T) {
	meta := metav1.ObjectMeta{Namespace: "shop", Name: "demo", UID: "ours"}
	c, s := &v1alpha1.LockstepCluster{ObjectMeta: meta}, &v1alpha1.LockstepShardSet{ObjectMeta: meta}
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name         string
		change       func(*corev1.Secret)
		ownerDeleted bool
		written      bool
	}{
		{"its own", func(*corev1.Secret) {}, false, true},
		{"one that has lost its owner", func(o *corev1.Secret) { o.OwnerReferences = nil }, false, true},
		{"the same after the owner's deletion", func(o *corev1.Secret) { o.OwnerReferences = nil }, true, false},
		{"one of an earlier owner of this name", func(o *corev1.Secret) { o.OwnerReferences[0].UID = "earlier" }, false, false},
		{"a user's", func(o *corev1.Secret) { o.OwnerReferences, o.Labels = nil, nil }, false, false},
	} {
		for _, owner := range []Owner{Cluster(c), Set(s)} {
			have := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo-app", Labels: desired.Labels(c, desired.ComponentCredentials)}}
			owner.mark(&have.ObjectMeta)
			tt.change(have)
			api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(have)
			if !tt.ownerDeleted {
				api = api.WithObjects(owner.object())
			}
			kube := api.Build()
			w := Writer{Client: kube, Live: kube, Owner: owner}
			refusal := w.WriteSecret(t.Context(), have, &corev1.Secret{Data: map[string][]byte{"password": []byte("new")}})
			after, err := w.Secret(t.Context(), have.Name)
			if err != nil {
				t.Fatal(err)
			}
			written := len(after.Data) > 0 && metav1.IsControlledBy(after, owner.object())
			_, foreign := errors.AsType[*NotOurs](refusal)
			if written != tt.written || foreign != (!tt.written && !tt.ownerDeleted) {
				t.Errorf("%T, %s: written: %t, error: %v", owner, tt.name, written, refusal)
			}
		}
	}
}
