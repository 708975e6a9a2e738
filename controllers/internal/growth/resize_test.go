package growth

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func TestWhichRefusalsANewPodOvercomes(t *testing.T) {
	invalid := func(why string) error {
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "demo-1", field.ErrorList{field.Forbidden(field.NewPath("spec"), why)})
	}
	pods := schema.GroupResource{Resource: "pods"}
	for err, want := range map[error]bool{
		apierrors.NewNotFound(pods, "demo-1"):                                true,
		invalid("Pod running on node without support for resize"):            true,
		invalid("only cpu and memory resources are mutable"):                 false,
		apierrors.NewForbidden(pods, "demo-1", errors.New("exceeded quota")): false,
	} {
		if got := onlyResizeIsRefused(err); got != want {
			t.Errorf("%v: %t", err, got)
		}
	}
}
