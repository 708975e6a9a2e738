package control

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Each shard counted on all of the free quota, so the first took everything.
func TestShardsShareAQuotaEvenly(t *testing.T) {
	t.Parallel()
	home := newNamespace(t)
	home.limitMemory("768Mi")
	const share = 128 << 20 // of each of the six pods
	spec := v1alpha1.LockstepShardSetSpec{Shards: 3}
	spec.Template.Instances = 2
	smallAndGrowing(&spec.Template)
	set := home.start().addSet("big", spec)
	set.eventually("every shard to run", func(*v1alpha1.LockstepShardSet) bool {
		running := 0
		for _, shard := range set.clusters() {
			if shard.Status.Phase == v1alpha1.PhaseHealthy {
				running++
			}
		}
		return running == 3
	})
	annotate := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: "1Gi"}}}`, v1alpha1.AnnotationExpectedData)
	home.succeeds(stage.client.Patch(t.Context(), set.get(), client.RawPatch("application/merge-patch+json", annotate)))
	for _, shard := range set.clusters() {
		c := set.shard(shard.Name)
		c.eventually("to have its share", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Size.ReachedBytes >= share })
		o := c.says(v1alpha1.ConditionCanGrow, v1alpha1.ReasonResizeRefused, "the shards share it evenly")
		if o.Status.Size.ReachedBytes != share {
			t.Errorf("%s has %+v", shard.Name, o.Status.Size)
		}
	}
}

// A new operator promised growth until its first probe, and the cache delayed its writes instead of evicting.
func TestANewOperatorDoesNotStopACacheThatIsFullAtItsQuota(t *testing.T) {
	t.Parallel()
	c := newNamespace(t)
	c.limitMemory("96Mi")
	spec := v1alpha1.LockstepClusterSpec{Instances: 1}
	smallAndGrowing(&spec)
	c.create(spec)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = c.kubelet.Run(t.Context()) }) // a failure shows in the cluster
	var first sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	defer first.Wait()
	defer stop()
	c.operate(ctx, &first)
	c.ready()
	c.says(v1alpha1.ConditionCanGrow, v1alpha1.ReasonResizeRefused, "ResourceQuota memory")

	cache, written := c.clientOf("demo-1"), 0
	stat := func(name string) string { return cache.InfoMap(t.Context(), "stats").Item("Stats", name) }
	write := func() {
		written++
		c.succeeds(cache.Set(t.Context(), fmt.Sprint(written), strings.Repeat("x", 100<<10), 0).Err())
	}
	for written < 1000 && stat("evicted_keys") == "0" {
		write()
	}
	stop()
	first.Wait()
	c.mergeSpec(`{"config": {"hz": "20"}}`)
	c.operate(t.Context(), &running)
	c.eventually("the next operator to have configured the cache", func(*v1alpha1.LockstepCluster) bool {
		write()
		return cache.ConfigGet(t.Context(), "hz").Val()["hz"] == "20"
	})
	c.ready()
	write()
	if waited := stat("lockstep_growth_wait_ms"); waited != "0" || stat("evicted_keys") == "0" {
		t.Errorf("writes have waited for %s ms, and %s keys were evicted", waited, stat("evicted_keys"))
	}
}

func TestAPodWhoseSizeIsRefusedGetsTheMostThatIsAllowed(t *testing.T) {
	t.Parallel()
	spec := v1alpha1.LockstepClusterSpec{Instances: 1}
	smallAndGrowing(&spec)
	c := newCluster(t, spec)
	c.ready()
	// The payload is far larger than maxmemory, so only its request makes the cluster grow.
	source := servertest.StartRedis(t).Client(t)
	source.Do("SETRANGE", "value", fmt.Sprint(60<<20), "x")
	server := redis.NewClient(&redis.Options{Addr: c.kubelet.clientAddress("demo-1"), Password: c.password(), ReadTimeout: patience})
	defer server.Close()
	c.succeeds(server.Restore(t.Context(), "value", 0, source.Text("DUMP", "value")).Err())
	const allowed = 200 << 20
	c.eventually("the last step", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Size.ReachedBytes > allowed })

	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "lowered"}}
	limits.Spec.Limits = []corev1.LimitRangeItem{{
		Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(allowed, resource.BinarySI)},
	}}
	c.succeeds(stage.client.Create(t.Context(), limits))
	c.succeeds(stage.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "demo-1"}}))
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonObjectRefused, "maximum memory usage")
	c.eventually("a smaller pod", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Size.ReachedBytes == allowed })
	c.ready()
	if length := c.clientOf("demo-1").StrLen(t.Context(), "value"); length.Val() != 60<<20+1 {
		t.Error(length)
	}
}
