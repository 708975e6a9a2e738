package owned

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func TestARefusalReadsTheSameWhateverTheOrderOfItsCauses(t *testing.T) {
	a, b := field.Invalid(field.NewPath("labels"), "a a", "no"), field.Invalid(field.NewPath("labels"), "b b", "no")
	words := func(causes ...*field.Error) string {
		return RefusalInWords(apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "demo-1", causes))
	}
	if one, other := words(a, b), words(b, a); one != other || !strings.Contains(one, `"b b"`) {
		t.Errorf("once %q, and once %q", one, other)
	}
}
