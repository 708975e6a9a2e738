package e2e

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
	"github.com/lockstep-db/lockstep/test/chaos"
	"github.com/lockstep-db/lockstep/test/rig"
)

// asInTheREADME gives a cluster the spec of the README's manifest.
func asInTheREADME(t *testing.T) func(*v1alpha1.LockstepCluster) {
	t.Helper()
	readme, err := os.ReadFile("README.md")
	succeed(t, err)
	manifest := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(readme)
	if manifest == nil {
		t.Fatal("the README has no manifest")
	}
	var example v1alpha1.LockstepCluster
	succeed(t, yaml.UnmarshalStrict(manifest[1], &example))
	return func(lc *v1alpha1.LockstepCluster) { lc.Spec = *example.Spec.DeepCopy() }
}

// The default class, like kind's, cannot expand volumes.
func TestSizingTakesAnImportOnTheDefaultClass(t *testing.T) {
	skipWithoutSizing(t)
	for _, instances := range []int32{1, 3} {
		t.Run(fmt.Sprint(instances), func(t *testing.T) {
			c := newCluster(t, "import", func(lc *v1alpha1.LockstepCluster) {
				asInTheREADME(t)(lc)
				lc.Spec.Instances = instances
			})
			message := c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonBelowCeiling)
			if !strings.HasSuffix(message, "can grow to 4Gi") {
				t.Error("the cluster does not promise its ceiling")
			}
			g := c.grower()
			g.pipe(250_000)
			succeed(t, g.growTo(2100, 0))
			g.mustBeIn(c)
			c.mustBeUnharmed()
			c.logSteps()
		})
	}
}

// pipe adds keys with redis-cli --pipe, as fast as the primary takes them.
func (g *grower) pipe(keys int) {
	t := g.c.t
	host, port, _ := net.SplitHostPort(g.c.service("rw"))
	cli := exec.CommandContext(t.Context(), rig.RedisTool(t, "redis-cli"), "-h", host, "-p", port, "--pipe")
	cli.Env = append(os.Environ(), "REDISCLI_AUTH="+g.c.password())
	// A file, so that producing the commands does not set the pace.
	commands, err := os.Create(filepath.Join(t.TempDir(), "commands"))
	succeed(t, err)
	defer commands.Close()
	noise, buffered := make([]byte, g.valueBytes-len(g.mark(0))), bufio.NewWriterSize(commands, mebi)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise) // it cannot fail
	for n := g.acknowledged; n < g.acknowledged+keys; n++ {
		key := fmt.Sprint("key:", n)
		_, _ = fmt.Fprintf(buffered, "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s%s\r\n", len(key), key, g.valueBytes, g.mark(n), noise)
	}
	succeed(t, buffered.Flush())
	_, err = commands.Seek(0, io.SeekStart)
	succeed(t, err)
	cli.Stdin = commands
	began := time.Now()
	g.c.expect(cli, true, fmt.Sprintf("errors: 0, replies: %d", keys))
	g.acknowledged += keys
	t.Logf("%d MB took %v, of which writes waited %d ms for growth", keys*g.valueBytes/1e6, time.Since(began).Round(time.Second),
		g.c.infoNumber(g.c.service("rw"), "stats", "lockstep_growth_wait_ms"))
}

func TestSizingLeavesTheQuotaToAMissingVolume(t *testing.T) {
	class := newStorageClass(t, false)
	c := newCluster(t, "quota", func(lc *v1alpha1.LockstepCluster) {
		asInTheREADME(t)(lc)
		lc.Spec.Storage.ClassName, lc.Spec.Storage.Size = &class.name, *quantity("2Gi")
	})
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "storage"}}
	quota.Spec.Hard = corev1.ResourceList{corev1.ResourceRequestsStorage: *quantity("6Gi")}
	succeed(t, kube.Create(t.Context(), quota))
	g := c.grower()
	succeed(t, g.growTo(210, 0))
	c.waitLimit("768Mi", 503)
	for _, replica := range c.replicas(c.get()) {
		before := c.claimUIDs()
		c.succeeds("resync "+c.name+" "+replica, "has finished its full resync")
		eventually(t, settle, "a new claim", func() (bool, string) {
			now := c.claimUIDs()
			return len(now) == len(before) && !slices.Equal(now, before), fmt.Sprint(now)
		})
		g.mustBeIn(c)
		if sizes := c.volumeSizes(); sizes != "2Gi 2Gi 2Gi" {
			t.Fatalf("the volumes have %s", sizes)
		}
	}
	message := c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonBelowCeiling)
	if !strings.Contains(message, "ResourceQuota storage") {
		t.Error("the message does not name the quota")
	}
}

func (c *cluster) claimUIDs() (uids []types.UID) {
	var claims corev1.PersistentVolumeClaimList
	succeed(c.t, kube.List(c.t.Context(), &claims, client.InNamespace(c.namespace)))
	for _, claim := range claims.Items {
		uids = append(uids, claim.UID)
	}
	return uids
}

func TestSizingKeepsAReplicaOnAFullNode(t *testing.T) {
	skipWithoutSizing(t)
	c := newCluster(t, "crowded", func(lc *v1alpha1.LockstepCluster) {
		asInTheREADME(t)(lc)
		lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity("256Mi")}
	})
	replica := c.pod(c.replicas(c.get())[0])
	release := c.fillNodes(replica.Spec.NodeName)
	waiting := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: neighbours, Name: "waiting"}, Spec: corev1.PodSpec{
		NodeSelector: map[string]string{corev1.LabelHostname: replica.Spec.NodeName},
		Containers:   []corev1.Container{c.neighbour(200 * mebi)},
	}}
	succeed(t, kube.Create(t.Context(), waiting))

	check, g := c.undisturbed(), c.grower()
	succeed(t, g.growTo(crowding, 0))
	eventually(t, settle, "the step to shrink to the 16Mi that the node has left", func() (bool, string) {
		size := c.get().Status.Size
		return size.ReachedBytes == 272*mebi, fmt.Sprintf("%+v", size)
	})
	message := c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonNodeFull)
	if !strings.Contains(message, "enough resource: memory") {
		t.Error("the message does not quote the kubelet")
	}
	// Release 0.5.0 deleted the pod after 30 s.
	eventually(t, settle, "the resize to have been deferred for 45 s", func() (bool, string) {
		check()
		conditions := c.pod(replica.Name).Status.Conditions
		return slices.ContainsFunc(conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodResizePending && time.Since(c.LastTransitionTime.Time) > 45*time.Second
		}), fmt.Sprint(conditions)
	})
	release()
	c.waitLimit("384Mi", 186)
	check()
	g.mustBeIn(c)
}

func TestSizingGivesOlderDataTheMemoryItNeeds(t *testing.T) {
	skipWithoutSizing(t)
	const small = "256Mi"
	manifest := func(instances int32, limit string) func(*v1alpha1.LockstepCluster) {
		return func(lc *v1alpha1.LockstepCluster) {
			lc.Spec.Instances = instances
			lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity(limit)}
		}
	}
	// shrink leaves 250 MiB on the fourth claim only.
	shrink := func(c *cluster) {
		c.update(manifest(3, "1Gi"))
		eventually(c.t, settle, "the fourth instance to go", func() (bool, string) {
			return len(c.instancePods()) == 3 && len(c.get().Status.Members) == 3, ""
		})
		c.waitReady()
		primary := c.grower().dial(c.service("rw"))
		defer primary.Close()
		succeed(t, primary.FlushAll(t.Context()).Err())
		c.waitSameData()
		c.rewriteAOFs()
		c.update(manifest(3, small))
		c.waitLimit(small, 110)
		c.waitReady()
	}

	t.Run("a claim that was scaled away, and an archive", func(t *testing.T) {
		c := newCluster(t, "older", manifest(4, "1Gi"))
		succeed(t, c.grower().growTo(250, 0))
		c.waitSameData()
		c.backUpTo(storetest.S3(t, controlPlane))
		shrink(c)
		c.update(manifest(4, small))
		c.waitReady()
		c.waitSameData()
		c.mustBeUnharmed()
		c.rewriteAOFs() // the fourth pod keeps its memory while its AOF has the deleted keys
		c.waitLimit(small, 110)
		c.waitReady()
		c.succeeds("restore-keys "+c.name+" --before-flush --match key:7", `(?s)Starting again with.*restored 1 key of`)
	})
	t.Run("a cluster that is created again", func(t *testing.T) {
		c := newCluster(t, "again", manifest(4, "1Gi"))
		succeed(t, c.grower().growTo(250, 0))
		c.waitSameData()
		shrink(c)
		succeed(t, kubectl("--namespace", c.namespace, "delete", "lsc", c.name, "--cascade=foreground"))
		c.create(manifest(3, small))
		c.waitLimit(small, 110)
		c.grower().mustBeIn(c)
	})
}

// rewriteAOFs follows a FLUSHALL. It waits until the keys are freed, because a server would count their memory for the new AOF.
func (c *cluster) rewriteAOFs() {
	for _, pod := range c.instancePods() {
		eventually(c.t, settle, "the flushed keys to be freed", func() (bool, string) {
			pending := c.infoField(c.address(pod.Name), "memory", "lazyfree_pending_objects")
			return pending == "0", pending
		})
		server := c.grower().dial(c.address(pod.Name))
		eventually(c.t, settle, "an AOF rewrite", func() (bool, string) {
			err := server.BgRewriteAOF(c.t.Context()).Err()
			return err == nil, fmt.Sprint(err)
		})
		_ = server.Close()
	}
}

func TestGrownClusterIsUpgraded(t *testing.T) {
	skipWithoutSizing(t)
	image := os.Getenv("LOCKSTEP_UPGRADE_IMAGE")
	if image == "" {
		t.Skip("needs the operator of a release: run make test-grown-upgrade")
	}
	c := newCluster(t, "grown", asInTheREADME(t))
	g := c.grower()
	succeed(t, g.growTo(400, 5))
	eventually(t, settle, "two steps of growth", func() (bool, string) {
		size := c.get().Status.Size
		return size.ReachedBytes == 1152*mebi, fmt.Sprintf("%+v", size)
	})
	c.waitLimit("1152Mi", 800)
	claims := c.claimUIDs()
	writer := chaos.Start(t.Context(), c.service("rw"), chaos.Options{Password: c.password(), Prefix: c.name})
	c.waitWrites(writer, steady)

	upgradeOperator(t, image)
	c.waitImage(image)
	after := c.waitReady()
	c.waitWrites(writer, writer.Acknowledged()+steady)
	history := writer.Stop()
	c.waitSameData()
	if lost := c.checkLoss(history, after); lost > 0 {
		t.Errorf("%d acknowledged writes are lost", lost)
	}
	t.Logf("%d writes were acknowledged; errors: %v", len(history.Acked), history.Errors)
	if strings.Contains(fmt.Sprint(history.Errors), "OOM") {
		t.Error("writes were refused for lack of memory")
	}
	c.waitLimit("1152Mi", 800)
	if now := c.claimUIDs(); !slices.Equal(now, claims) || len(c.events("MemoryFull")) > 0 {
		t.Errorf("the claims were %v, and are %v; events: %v", claims, now, c.events("MemoryFull"))
	}
	c.mustBeUnharmed()
}
