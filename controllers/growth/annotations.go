package growth

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// bytesIn reads the quantity in an annotation; 0 when there is none. The length bounds the work that a huge exponent takes.
func bytesIn(text string) int64 {
	const longest, most = 32, 64 << 40
	if text == "" || len(text) > longest || strings.ContainsAny(text, "eE") {
		return 0
	}
	quantity, err := resource.ParseQuantity(text)
	if err != nil || quantity.Sign() < 0 || quantity.CmpInt64(most) > 0 {
		return 0
	}
	return quantity.Value()
}

// IgnoredExpectation returns why the annotation lockstep.dev/expected-data has no effect. It is empty if the annotation
// works or is absent.
func IgnoredExpectation(c *v1alpha1.LockstepCluster) string {
	text, annotated := c.Annotations[v1alpha1.AnnotationExpectedData]
	switch {
	case !annotated:
		return ""
	case c.Spec.Autoscaling == nil:
		return fmt.Sprintf("the annotation %s is ignored: it needs spec.autoscaling", v1alpha1.AnnotationExpectedData)
	case bytesIn(text) == 0:
		return fmt.Sprintf("the annotation %s is ignored: %q is not a quantity such as 500Mi, 1G or 3Gi",
			v1alpha1.AnnotationExpectedData, scope.Shortened(text))
	}
	return ""
}

// ShareOfExpectation divides the value of a set's annotation lockstep.dev/expected-data among its shards. A value that is
// no quantity is returned as it is, so that the shards warn of it.
func ShareOfExpectation(text string, shards int) string {
	bytes := bytesIn(text)
	if bytes == 0 {
		return text
	}
	return fmt.Sprintf("%dMi", (bytes/int64(max(shards, 1))+mebibyte-1)/mebibyte)
}
