package headroom

import (
	"context"
	"fmt"
	"slices"
	"sort"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Quotas are the ResourceQuotas that apply to the instances in a namespace.
type Quotas []corev1.ResourceQuota

// ReadQuotas lists the quotas of a namespace. It returns none if the operator's role may not list them, and leaves out
// quotas whose scope may exclude the instances. The API server still enforces those, one object at a time.
func ReadQuotas(ctx context.Context, api client.Reader, namespace string) (Quotas, error) {
	list := &corev1.ResourceQuotaList{}
	err := api.List(ctx, list, client.InNamespace(namespace))
	if apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list resource quotas: %w", err)
	}
	return slices.DeleteFunc(list.Items, mayExcludeInstances), nil
}

func mayExcludeInstances(quota corev1.ResourceQuota) bool {
	return quota.Spec.ScopeSelector != nil || slices.ContainsFunc(quota.Spec.Scopes, func(scope corev1.ResourceQuotaScope) bool {
		return scope != corev1.ResourceQuotaScopeNotTerminating && scope != corev1.ResourceQuotaScopeNotBestEffort
	})
}

// Demand is how much of a quota's resource the instances use now, and would use at another size.
type Demand struct {
	// Resources are the names under which a quota can bound the resource.
	Resources []corev1.ResourceName
	// Present is what each instance is charged now, in bytes. It is 0 for an instance that lacks its pod or claim.
	Present []int64
	// Charge is what one instance is charged at a size. With nil, that is the size itself.
	Charge func(size int64) int64
}

// Of returns the demand of so many instances, of which those beyond Present are charged nothing yet.
func (d Demand) Of(instances int) Demand {
	d.Present = slices.Concat(d.Present, make([]int64, max(instances-len(d.Present), 0)))
	return d
}

// Share is the largest size, in whole units up to high, that the quotas allow for all instances at once. Instances that
// are larger already stay so. The result is None if the quotas allow high.
func (q Quotas) Share(d Demand, high, unit int64) Bound {
	bound := None
	for _, quota := range q {
		for _, name := range d.Resources {
			hard, bounded := quota.Status.Hard[name]
			used := quota.Status.Used[name]
			free := max(hard.Value()-used.Value(), 0)
			if !bounded || d.increase(high) <= free {
				continue
			}
			units := sort.Search(int(high/unit), func(n int) bool { return d.increase(int64(n+1)*unit) > free })
			bound = Lower(bound, Bound{
				Bytes: int64(units) * unit,
				Cause: fmt.Sprintf("the ResourceQuota %s limits %s to %v, of which %v is used", quota.Name, name, &hard, &used),
			})
		}
	}
	return bound
}

// increase is how much more all instances together are charged at a size.
func (d Demand) increase(size int64) (sum int64) {
	if d.Charge != nil {
		size = d.Charge(size)
	}
	for _, present := range d.Present {
		sum += max(size-present, 0)
	}
	return sum
}

// StorageResources are the names under which a quota bounds the claims of a storage class, which may be nil.
func StorageResources(class *string) []corev1.ResourceName {
	names := []corev1.ResourceName{corev1.ResourceRequestsStorage}
	if class != nil {
		names = append(names, corev1.ResourceName(*class+".storageclass.storage.k8s.io/requests.storage"))
	}
	return names
}
