package headroom

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

const mi = 1 << 20

func TestSearchFindsTheLargestAllowedSize(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		r := Range{Low: rng.Int64N(500), High: rng.Int64N(5000), Unit: 1 + rng.Int64N(64), Hint: rng.Int64N(2) * rng.Int64N(6000)}
		allowed, requests := rng.Int64N(6000), 0
		dryRun := func(bytes int64) error {
			requests++
			if bytes > allowed {
				return apierrors.NewBadRequest(fmt.Sprint("at most ", allowed))
			}
			return nil
		}
		got, err := Search(r, dryRun)
		right := got == None
		if r.High > max(allowed, r.Low) {
			right = got.Bytes <= max(allowed, r.Low) && got.Bytes > allowed-r.Unit && got.Cause == fmt.Sprint("at most ", allowed)
		}
		if err != nil || !right || requests > 18 {
			t.Fatalf("%+v with %d allowed: %+v after %d requests (%v)", r, allowed, got, requests, err)
		}
		if got != None && got.Bytes > 0 {
			r.Hint, requests = got.Bytes, 0
			if again, _ := Search(r, dryRun); again != got || requests > 2 {
				t.Fatalf("%+v with %d allowed: %+v after %d requests, and before %+v", r, allowed, again, requests, got)
			}
		}
	}
}

func TestAFailedRequestIsNoBound(t *testing.T) {
	got, err := Search(Range{High: 10, Unit: 1}, func(int64) error { return context.DeadlineExceeded })
	if got != None || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%+v, %v", got, err)
	}
}

func quota(name, hard, used string, scopes ...corev1.ResourceQuotaScope) *corev1.ResourceQuota {
	q := &corev1.ResourceQuota{Spec: corev1.ResourceQuotaSpec{Scopes: scopes}}
	q.Namespace, q.Name = "shop", name
	q.Status.Hard = corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse(hard)}
	q.Status.Used = corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse(used)}
	return q
}

func TestAQuotaIsSharedEvenly(t *testing.T) {
	api := fake.NewClientBuilder().WithObjects(
		quota("team", "1100Mi", "768Mi", corev1.ResourceQuotaScopeNotTerminating),
		quota("jobs", "1Mi", "1Mi", corev1.ResourceQuotaScopeTerminating),
	).Build()
	quotas, err := ReadQuotas(t.Context(), api, "shop")
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		present []int64
		want    int64
	}{
		"three equal pods":                     {[]int64{256 * mi, 256 * mi, 256 * mi}, 366 * mi},
		"one that is larger already":           {[]int64{512 * mi, 128 * mi, 128 * mi}, 294 * mi},
		"a missing pod comes before the other": {[]int64{384 * mi, 384 * mi, 0}, 332 * mi},
	} {
		got := quotas.Share(Demand{Resources: []corev1.ResourceName{corev1.ResourceLimitsMemory}, Present: tt.present}, 4096*mi, mi)
		if got.Bytes != tt.want || got.Cause != "the ResourceQuota team limits limits.memory to 1100Mi, of which 768Mi is used" {
			t.Errorf("%s: %d MiB: %s", name, got.Bytes/mi, got.Cause)
		}
	}
}

func TestARoleOfAnEarlierReleaseSeesNoQuotas(t *testing.T) {
	api := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "resourcequotas"}, "", errors.New("no right"))
		},
	}).Build()
	if quotas, err := ReadQuotas(t.Context(), api, "shop"); quotas != nil || err != nil {
		t.Errorf("%v, %v", quotas, err)
	}
}
