package sized

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A LimitRange with a maxLimitRequestRatio of 3 refused a ratio of 3.000004.
func TestGrowthNeverRaisesTheRatioOfLimitToRequest(t *testing.T) {
	const mebibyte = 1 << 20
	c := &v1alpha1.LockstepCluster{}
	c.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceMemory: Quantity(256 * mebibyte)}
	c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: Quantity(768 * mebibyte)}
	for limit := int64(768 * mebibyte); limit < 1<<41; limit += (limit/7/mebibyte + 1) * mebibyte {
		if request := Request(c, limit); 3*request < limit || 3*(request-1024) >= limit {
			t.Fatalf("a limit of %d has a request of %d", limit, request)
		}
	}
}
