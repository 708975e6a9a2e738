package control

import (
	"context"
	"net/http"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// memoryQuota is a ResourceQuota on limits.memory, with a stand-in for Kubernetes' quota controller. The API server only
// ever adds to a quota's usage, and charges a resize twice if it has to repeat the update of the pod. The controller then
// counts the pods anew.
type memoryQuota struct {
	key client.ObjectKey
	// podWrites is shared by the operator's requests. A count during one of them would miss what it was just charged.
	podWrites sync.RWMutex
}

// limitMemory creates a quota. Call it before the operator starts.
func (c *cluster) limitMemory(hard string) {
	object := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "memory"}}
	object.Spec.Hard = corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse(hard)}
	c.succeeds(stage.client.Create(c.t.Context(), object))
	quota := &memoryQuota{key: client.ObjectKeyFromObject(object)}
	c.succeeds(quota.recount(c.t.Context()))
	c.wrapRequests = func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			if request.Method == http.MethodGet || !strings.Contains(request.URL.Path, "/pods") {
				return next.RoundTrip(request)
			}
			quota.podWrites.RLock()
			response, err := next.RoundTrip(request)
			quota.podWrites.RUnlock()
			if err := quota.recount(c.t.Context()); err != nil && c.t.Context().Err() == nil {
				c.t.Errorf("count the quota's usage: %v", err)
			}
			return response, err
		})
	}
}

func (q *memoryQuota) recount(ctx context.Context) error {
	q.podWrites.Lock()
	defer q.podWrites.Unlock()
	object, pods := &corev1.ResourceQuota{}, &corev1.PodList{}
	if err := stage.client.Get(ctx, q.key, object); err != nil {
		return err
	}
	if err := stage.client.List(ctx, pods, client.InNamespace(q.key.Namespace)); err != nil {
		return err
	}
	var used resource.Quantity
	for _, pod := range pods.Items {
		for _, container := range pod.Spec.Containers {
			used.Add(*container.Resources.Limits.Memory())
		}
	}
	counted := object.DeepCopy()
	counted.Status = corev1.ResourceQuotaStatus{Hard: object.Spec.Hard, Used: corev1.ResourceList{corev1.ResourceLimitsMemory: used}}
	return stage.client.Status().Patch(ctx, counted, client.MergeFrom(object))
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
