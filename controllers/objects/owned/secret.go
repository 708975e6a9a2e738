package owned

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Secret reads a Secret in the owner's namespace from the API server, whoever owns it; nil when there is none. The
// operator cannot watch Secrets, because whoever may watch some of a namespace may read all of them.
func (w Writer) Secret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := w.Live.Get(ctx, client.ObjectKey{Namespace: w.Owner.object().GetNamespace(), Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("get Secret %s: %w", name, err)
	}
	return secret, nil
}

// WriteSecret gives a Secret the data of want. have is the Secret as it was read; nil when there was none.
func (w Writer) WriteSecret(ctx context.Context, have, want *corev1.Secret) error {
	if have == nil {
		w.Owner.mark(&want.ObjectMeta)
		if err := w.Client.Create(ctx, want); err != nil {
			return fmt.Errorf("create Secret %s: %w", want.Name, err)
		}
		return nil
	}
	if err := w.MayWrite(ctx, "Secret", have); err != nil {
		return err
	}
	next := have.DeepCopy()
	next.Data = want.Data
	w.Owner.mark(&next.ObjectMeta)
	if equality.Semantic.DeepEqual(have, next) {
		return nil
	}
	if err := w.Client.Update(ctx, next); err != nil {
		return fmt.Errorf("update Secret %s: %w", want.Name, err)
	}
	return nil
}
