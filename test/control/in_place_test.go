package control

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// mergeSpec patches the spec as kubectl patch --type merge does.
func (c *cluster) mergeSpec(spec string) {
	c.t.Helper()
	if err := stage.client.Patch(c.t.Context(), c.get(), client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))); err != nil {
		c.t.Fatal(err)
	}
}

// says waits until a condition of the present spec has a reason, and a text in its message.
func (c *cluster) says(kind, reason, text string) *v1alpha1.LockstepCluster {
	c.t.Helper()
	return c.eventually(fmt.Sprintf("%s is %s with %q", kind, reason, text), func(o *v1alpha1.LockstepCluster) bool {
		got := meta.FindStatusCondition(o.Status.Conditions, kind)
		return got != nil && got.ObservedGeneration == o.Generation && got.Reason == reason && strings.Contains(got.Message, text)
	})
}

func (c *cluster) upToDate() *v1alpha1.LockstepCluster {
	c.t.Helper()
	return c.says(v1alpha1.ConditionReady, v1alpha1.ReasonAllInstancesReady, "")
}

func (c *cluster) clientOf(name string) *redis.Client {
	with := options(c.kubelet.clientAddress(name), c.password())
	with.ReadTimeout, with.WriteTimeout = patience, patience
	server := redis.NewClient(with)
	c.t.Cleanup(func() { _ = server.Close() })
	return server
}

func (c *cluster) allRunWith(directive, want string) {
	c.t.Helper()
	for _, m := range c.get().Status.Members {
		if got, err := c.clientOf(m.Name).ConfigGet(c.t.Context(), directive).Result(); err != nil || got[directive] != want {
			c.t.Errorf("%s runs with %v (%v), want %s", m.Name, got, err, want)
		}
	}
}

func (c *cluster) podsByUID() map[types.UID]string {
	c.t.Helper()
	list := &corev1.PodList{}
	if err := stage.client.List(c.t.Context(), list, client.InNamespace(c.namespace)); err != nil {
		c.t.Fatal(err)
	}
	pods := map[types.UID]string{}
	for _, pod := range list.Items {
		pods[pod.UID] = pod.Name
	}
	return pods
}

func (c *cluster) healthyAfter(epoch int64) {
	c.t.Helper()
	c.eventually("healthy in a later epoch", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Epoch > epoch && o.Status.Phase == v1alpha1.PhaseHealthy
	})
}

func TestDirectivesChangeWithoutANewPod(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1})
	epoch, pods := c.ready().Status.Epoch, c.podsByUID()
	c.mergeSpec(`{"config": {"timeout": 300, "maxmemory": "200Mi", "lazyfree-lazy-expire": "true"}}`)
	c.upToDate()
	c.allRunWith("maxmemory", fmt.Sprint(200<<20))

	c.mergeSpec(`{"config": {"timeout": 5, "maxmemory-polcy": "allkeys-lru"}}`)
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonSpecInvalid, `"maxmemory-policy"`)
	if err := c.kubelet.signal("demo-1", syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	c.eventually("a new epoch", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Epoch > epoch })
	c.write("restarted", "1")
	c.allRunWith("timeout", "300")
	if !maps.Equal(pods, c.podsByUID()) {
		t.Error("the pod was replaced")
	}

	epoch = c.get().Status.Epoch
	if err := stage.client.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(c.namespace)); err != nil {
		t.Fatal(err)
	}
	c.eventually("a lost pod is back despite the mistake", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Epoch > epoch && o.Status.Failover == nil
	})
	c.allRunWith("timeout", "300")
	c.mergeSpec(`{"config": null}`)
	c.upToDate()
	c.allRunWith("timeout", "0")
}

// argoHealth runs the health check of the docs, for which the server lends its Lua.
func (c *cluster) argoHealth() string {
	c.t.Helper()
	page, err := os.ReadFile("../../docs/production.md")
	if err != nil {
		c.t.Fatal(err)
	}
	_, check, _ := strings.Cut(string(page), "lockstep.dev_LockstepCluster: &health |")
	check, _, _ = strings.Cut(check, "resource.customizations") // the key for sets
	object, err := json.Marshal(c.get())
	if err != nil {
		c.t.Fatal(err)
	}
	health, err := c.clientOf("demo-1").Eval(c.t.Context(), "return (function(obj)"+check+"end)(cjson.decode(ARGV[1])).status", nil, object).Text()
	if err != nil {
		c.t.Fatal(err)
	}
	return health
}

func TestConfigSetIsNamedInTheStatus(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1})
	c.ready()
	for _, step := range []struct {
		name, value, reason string
		phase               v1alpha1.Phase
	}{
		{"maxmemory-policy", "allkeys-lru", v1alpha1.ReasonConfigDrift, v1alpha1.PhaseHealthy},
		{"appendonly", "no", v1alpha1.ReasonDurabilityReduced, v1alpha1.PhaseDegraded},
		{"appendonly", "yes", v1alpha1.ReasonConfigDrift, v1alpha1.PhaseHealthy},
		{"appendfsync", "no", v1alpha1.ReasonDurabilityReduced, v1alpha1.PhaseDegraded},
	} {
		if err := c.clientOf("demo-1").ConfigSet(t.Context(), step.name, step.value).Err(); err != nil {
			t.Fatal(err)
		}
		c.says(v1alpha1.ConditionConfigApplied, step.reason, `demo-1 has maxmemory-policy "allkeys-lru" instead of "noeviction"`)
		c.eventually(string(step.phase), func(o *v1alpha1.LockstepCluster) bool { return o.Status.Phase == step.phase })
		if got := c.argoHealth(); got != string(step.phase) {
			t.Errorf("Argo CD would say %s in the phase %s", got, step.phase)
		}
	}
}

func TestTheLimitOfALimitRangeIsDivided(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1}, func(o *v1alpha1.LockstepCluster) {
		limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: o.Namespace, Name: "defaults"}}
		limits.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer, Default: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("192Mi")}}}
		if err := stage.client.Create(t.Context(), limits); err != nil {
			t.Fatal(err)
		}
	})
	c.ready()
	c.allRunWith("repl-backlog-size", fmt.Sprint(12<<20))
	c.allRunWith("maxmemory", "75694080") // (192 - 48 - 13.5 - 24 - 24) * 7/8 MiB
	c.mergeSpec(`{"config": {"maxmemory": "2gb"}}`)
	if o := c.says(v1alpha1.ConditionMemoryBounded, v1alpha1.ReasonMaxmemoryTooHigh, "192Mi"); o.Status.Phase == v1alpha1.PhaseHealthy {
		t.Error("Healthy with a maxmemory above the limit")
	}
}

func TestAClusterInQuorumModeWakesWithItsData(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Durability: v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum}})
	c.ready()
	epoch := c.says(v1alpha1.ConditionQuorumSatisfied, v1alpha1.ReasonWritesHeld, "").Status.Epoch
	c.write("before", "1")
	c.mergeSpec(`{"hibernated": true}`)
	c.eventually("hibernated", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Phase == v1alpha1.PhaseHibernated && len(c.podsByUID()) == 0
	})
	c.mergeSpec(`{"hibernated": false}`)
	c.healthyAfter(epoch)
	c.mustHold(c.get().Status.Primary, "before", "1")
}
