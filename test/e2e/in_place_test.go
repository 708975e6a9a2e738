package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestMemoryIsDoubledInPlace, and the eviction policy changed, under a client that never retries.
func TestMemoryIsDoubledInPlace(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "resize", func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity("128Mi")}
	})
	before := c.get()
	containers := map[string]string{}
	for _, m := range before.Status.Members {
		containers[m.Name] = c.infoField(c.address(m.Name), "server", "run_id")
	}
	writer := redis.NewClient(&redis.Options{Addr: c.address(before.Status.Primary), Password: c.password(), MaxRetries: -1, ReadTimeout: settle})
	defer writer.Close()

	c.update(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Resources.Limits[corev1.ResourceMemory] = *quantity("256Mi")
		lc.Spec.Config = map[string]v1alpha1.DirectiveValue{"maxmemory-policy": "allkeys-lru"}
	})
	for lc, began := c.get(), time.Now(); lc.Status.ObservedGeneration != lc.Generation || lc.Status.Phase != v1alpha1.PhaseHealthy; lc = c.get() {
		if err := writer.Incr(t.Context(), "writes").Err(); err != nil || time.Since(began) > settle {
			t.Fatalf("after %v the phase is %s, and the last write's error: %v", time.Since(began), lc.Status.Phase, err)
		}
	}
	t.Logf("%s writes during the change", writer.Get(t.Context(), "writes").Val())
	c.fill(130) // more than the old limit
	c.waitSameData()
	for name, run := range containers {
		addr := c.address(name)
		got := fmt.Sprintln(c.infoField(addr, "server", "run_id"), c.infoNumber(addr, "memory", "maxmemory")>>20, c.infoField(addr, "memory", "maxmemory_policy"))
		if want := fmt.Sprintln(run, 110, "allkeys-lru"); got != want {
			t.Errorf("process, MiB of maxmemory and policy of %s: %s, want %s", name, got, want)
		}
	}
	if epoch := c.get().Status.Epoch; epoch != before.Status.Epoch {
		t.Errorf("the epoch went from %d to %d", before.Status.Epoch, epoch)
	}
}

// TestTheDataMovesToAnotherStorageClass, and then through a hibernation into pods with a template.
func TestTheDataMovesToAnotherStorageClass(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "class", nil)
	c.fill(1)
	claimOf := func(name string) *corev1.PersistentVolumeClaim {
		claim := &corev1.PersistentVolumeClaim{}
		if err := kube.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: name + "-data"}, claim); err != nil {
			t.Fatal(err)
		}
		return claim
	}
	class := filepath.Join(t.TempDir(), "class.yaml")
	manifest := "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: e2e-other}, volumeBindingMode: WaitForFirstConsumer, provisioner: %q}"
	if err := os.WriteFile(class, fmt.Appendf(nil, "---\n"+manifest, claimOf("class-1").Annotations["volume.kubernetes.io/storage-provisioner"]), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := kubectl("apply", "-f", class); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = kubectl("delete", "-f", class) }) // one that stays disturbs nobody

	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Storage.ClassName = new("e2e-other") })
	c.waitReady()
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Hibernated = true })
	eventually(t, settle, "the hibernation", func() (bool, string) {
		st := c.get().Status
		return st.Phase == v1alpha1.PhaseHibernated && st.Instances == 0, string(st.Phase)
	})
	c.update(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Hibernated = false
		lc.Spec.PodTemplate.Spec = &runtime.RawExtension{Raw: []byte(`{"containers": [{"name": "server", "env": [{"name": "TZ", "value": "UTC"}]}]}`)}
	})
	for _, m := range c.waitReady().Status.Members {
		class, keys := *claimOf(m.Name).Spec.StorageClassName, c.infoField(c.address(m.Name), "keyspace", "db0")
		if env := c.pod(m.Name).Spec.Containers[0].Env; class != "e2e-other" || !strings.HasPrefix(keys, "keys=1024,") || len(env) != 1 {
			t.Errorf("%s has the class %s, %s and the environment %v", m.Name, class, keys, env)
		}
	}
}
