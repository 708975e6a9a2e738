package sets

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// writer writes the set's objects.
func (p *pass) writer() owned.Writer {
	return owned.Writer{Client: p.Client, Live: p.Live, Owner: owned.Set(p.set), Applied: p.memory.applied}
}

// lasting turns an error of the writer into a problem, if only a person can end it.
func lasting(err error) error {
	if foreign, ok := errors.AsType[*owned.NotOurs](err); ok {
		return notOwned(foreign.Kind, foreign.Object.GetName())
	}
	if owned.Refused(err) {
		return problemf(v1alpha1.ReasonObjectRefused, "the API server refuses to %v", err)
	}
	return err
}

// mayOwn asks the API server before the set becomes the owner of a cluster: see owned.Writer.MayAdopt.
func (p *pass) mayOwn(ctx context.Context, object client.Object) error {
	if metav1.IsControlledBy(object, p.set) {
		return nil
	}
	return p.writer().MayAdopt(ctx)
}
