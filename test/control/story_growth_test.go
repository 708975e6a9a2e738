package control

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// In a story with the habit grows, every store is a cache that autoscales. So wherever it lacks memory, a key is lost.
// No volume can be expanded in any story. With the habit confined, a LimitRange also bounds pods and claims.

const crowd verb = "write until more than three quarters are full in"

// mostCrowded is the largest maxmemory that a story fills, which bounds what it costs.
const mostCrowded = 64 << 20

// smallAndGrowing starts with a maxmemory of 15Mi. The next steps have 43Mi and 85Mi.
func smallAndGrowing(spec *v1alpha1.LockstepClusterSpec) {
	spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse("1Gi")}
	spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("96Mi")}
	spec.Config = map[string]v1alpha1.DirectiveValue{"maxmemory-policy": "allkeys-lru"}
}

// confine cuts the second step of growth short, and refuses claims of the ceiling's size.
func (w *world) confine() {
	maxLimit := "200Mi"
	if w.backup {
		maxLimit = "256Mi" // the archiver's
	}
	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "confined"}}
	limits.Spec.Limits = []corev1.LimitRangeItem{
		{Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(maxLimit)}},
		{Type: corev1.LimitTypePersistentVolumeClaim, Max: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("2Gi")}},
	}
	w.succeeds(stage.client.Create(w.t.Context(), limits))
}

// offerGrowth is for stories with the habit grows.
func (w *world) offerGrowth(stores []*store, offer func(weight int, s step)) {
	for _, s := range stores {
		if w.grows && s.stalled() == nil {
			offer(16, step{verb: crowd, name: s.GetName()})
		}
	}
}

// crowd fills each primary of a store to four fifths, with keys that no account follows.
func (w *world) crowd(s *store) {
	value := strings.Repeat("x", 32<<10)
	_ = w.eachPrimary(s, func(primary *redis.Client) error { // the check that follows judges a store that does not serve
		used, most := memoryOf(w.t, primary)
		for tries := 0; most <= mostCrowded && used < most/5*4 && tries < 10_000; tries++ {
			w.written++
			if primary.Set(w.t.Context(), fmt.Sprint("bulk-", w.written), value, 0).Err() == nil { // or it is another shard's
				used, _ = memoryOf(w.t, primary)
			}
		}
		return nil
	})
}

// memoryOf returns what counts against maxmemory, and maxmemory; both are 0 if the server does not answer.
func memoryOf(t *testing.T, server *redis.Client) (used, most int64) {
	info := server.InfoMap(t.Context(), "memory")
	field := func(name string) int64 {
		n, _ := strconv.ParseInt(info.Item("Memory", name), 10, 64)
		return n
	}
	return field("used_memory") - field("mem_not_counted_for_evict"), field("maxmemory")
}

// judgeSize: a store that serves has room, or says why it cannot grow. None has evicted a key.
func (w *world) judgeSize(s *store) error {
	if !w.grows {
		return nil
	}
	hindered := slices.ContainsFunc(s.clusters, func(c v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionCanGrow)
	})
	return w.eachPrimary(s, func(primary *redis.Client) error {
		if evicted := primary.InfoMap(w.t.Context(), "stats").Item("Stats", "evicted_keys"); evicted != "0" && evicted != "" {
			return fmt.Errorf("%s has evicted %s keys", s.GetName(), evicted)
		}
		// 78 % leaves a margin for the clients of this check.
		if used, most := memoryOf(w.t, primary); used > most/100*78 && !hindered {
			return fmt.Errorf("%s uses %d of %d bytes, and does not grow", s.GetName(), used, most)
		}
		return nil
	})
}
