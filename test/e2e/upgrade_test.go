package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/chaos"
)

// TestUpgrade finds the operator of the last release installed, and upgrades it as a user does. A cluster that keeps
// the released servers still fails over, and a set still moves slots.
func TestUpgrade(t *testing.T) {
	image := upgradeImage(t, "test-upgrade")
	released := operatorLeader(t).Spec.Containers[0].Image
	pinned := newCluster(t, "upgrade-pinned", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Image = released })
	clusters := map[*cluster]string{ // with the image that each is to end with
		newCluster(t, "upgrade-async", async): image,
		newCluster(t, "upgrade-quorum", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Durability.Mode = v1alpha1.DurabilityQuorum }): image,
		pinned: released,
	}
	writers, probers := map[*cluster]*chaos.Writer{}, map[*cluster]*prober{}
	for c := range clusters {
		probers[c] = c.startProber()
		writers[c] = chaos.Start(t.Context(), c.service("rw"), chaos.Options{Password: c.password(), Prefix: c.name})
		c.waitWrites(writers[c], steady)
	}

	checkSet := startReleasedSet(t)

	resyncs := map[*cluster][]string{}
	for c := range clusters {
		resyncs[c] = c.events("FullResync")
	}

	start := time.Now()
	upgradeOperator(t, image)
	for c, want := range clusters {
		c.waitImage(want)
		c.waitTLS() // which replaces the pods of a pinned image too
	}
	for c, writer := range writers {
		c.mustHaveLostNothing(writer, start)
		c.mustHaveResyncedPartially(resyncs[c])
	}
	checkSet(image)
	pinned.loseAndRecover(fault{name: "released server killed", strike: killProcess}, 0)
	pinned.loseAndRecover(fault{name: "released server frozen", strike: freezeProcess}, 0)
	for c, prober := range probers {
		prober.mustHaveBeenRefused(released, clusters[c])
	}
}

// TestUpgradeOfOneCluster upgrades from the last release under writes, tries mode Auto, and rolls back. Servers of both
// releases restart on the way. No write may be lost, and no server may admit a client without a password.
func TestUpgradeOfOneCluster(t *testing.T) {
	image := upgradeImage(t, "test-upgrade-short")
	c := newCluster(t, "upgraded", nil)
	released := c.pod(c.get().Status.Primary).Spec.Containers[0].Image
	if released == image {
		t.Fatalf("the cluster runs %s before the upgrade", image)
	}
	prober := c.startProber()
	writer := chaos.Start(t.Context(), c.service("rw"), chaos.Options{Password: c.password(), Prefix: c.name})
	c.waitWrites(writer, steady)
	resyncs, start := c.events("FullResync"), time.Now()
	c.applyWithoutMode()

	c.changeReleaseWithRestarts(image, func() { upgradeOperator(t, image) })
	c.waitTLS()
	c.mustHaveResyncedPartially(resyncs)
	c.applyWithoutMode()
	c.applyWithoutMode("--server-side")
	if mode := c.get().Spec.Durability.Mode; mode != v1alpha1.DurabilityAsync {
		t.Errorf("the upgrade has changed the mode to %q", mode)
	}
	c.mergeIntoSpec(`{"durability": {"mode": "Auto"}}`)
	c.waitQuorum()
	c.waitWrites(writer, writer.Acknowledged()+steady)
	c.mergeIntoSpec(`{"durability": {"mode": "Async"}}`)
	eventually(t, settle, "the end of mode Auto", func() (bool, string) {
		st := c.get().Status
		return st.SyncTarget == nil && st.SyncReplicas == 0, fmt.Sprintf("%+v", st.SyncTarget)
	})
	c.waitWrites(writer, writer.Acknowledged()+steady)
	c.changeReleaseWithRestarts(released, func() { helmOnOperator(t, "rollback", "lockstep") })
	c.mustHaveResyncedPartially(resyncs)

	c.mustHaveLostNothing(writer, start)
	prober.mustHaveBeenRefused(released, image)
	prober.mustNoticeAnOpenCluster()
}

// changeReleaseWithRestarts takes the cluster to an image, and kills a server in each of the two mixed phases: one of the
// former release under the new operator, and the first one of the new release. Both are replicas, because mode Async does
// not promise to keep the last writes of a primary that is killed.
func (c *cluster) changeReleaseWithRestarts(image string, changeOperator func()) {
	c.t.Helper()
	c.mergeIntoSpec(`{"paused": true}`) // the rolling update would replace the killed server before that has restarted
	changeOperator()
	eventually(c.t, settle, "only operators with "+image, func() (bool, string) {
		var pods corev1.PodList
		err := kube.List(c.t.Context(), &pods, client.InNamespace(operatorNamespace))
		isFormer := func(pod corev1.Pod) bool { return pod.Spec.Containers[0].Image != image }
		return err == nil && !slices.ContainsFunc(pods.Items, isFormer), fmt.Sprintf("error %v, %d pods", err, len(pods.Items))
	})
	former := c.pod(c.replicas(c.get())[0])
	if former.Spec.Containers[0].Image == image {
		c.t.Fatalf("%s was updated while the cluster was paused", former.Name)
	}
	c.restartServer(former)

	c.mergeIntoSpec(`{"paused": false}`)
	var updated *corev1.Pod
	eventually(c.t, settle, "a server with "+image, func() (bool, string) {
		var pods corev1.PodList
		err := kube.List(c.t.Context(), &pods, client.InNamespace(c.namespace))
		for _, pod := range pods.Items {
			if pod.Spec.Containers[0].Image == image && len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].Ready {
				updated = &pod
			}
		}
		return updated != nil, fmt.Sprintf("error %v, %d pods", err, len(pods.Items))
	})
	c.restartServer(updated)
	c.waitImage(image)
	c.waitReady()
}

// restartServer kills a replica's server, and waits until the next one in the same pod replicates.
func (c *cluster) restartServer(pod *corev1.Pod) {
	c.t.Helper()
	killProcess(c, pod)
	eventuallyEvery(c.t, 5*poll, settle, "the server of "+pod.Name+" to restart", func() (bool, string) {
		now := c.pod(pod.Name)
		if now.UID != pod.UID {
			c.t.Fatalf("%s was replaced instead of restarted", pod.Name)
		}
		restarted := now.Status.ContainerStatuses[0].RestartCount > pod.Status.ContainerStatuses[0].RestartCount
		link := c.replicationField(c.address(pod.Name), "master_link_status")
		isInService := link == "up" || c.get().Status.Primary == pod.Name // the update may have gone on meanwhile
		return restarted && isInService, fmt.Sprintf("restarted: %v, link: %q", restarted, link)
	})
}

// applyWithoutMode applies a manifest that leaves the durability to the default.
func (c *cluster) applyWithoutMode(flags ...string) {
	c.t.Helper()
	file := filepath.Join(c.t.TempDir(), "cluster.yaml")
	manifest := fmt.Sprintf("{apiVersion: %s, kind: LockstepCluster, metadata: {name: %s, namespace: %s}, spec: {instances: 3}}",
		v1alpha1.GroupVersion, c.name, c.namespace)
	if err := os.WriteFile(file, []byte("---\n"+manifest), 0o600); err != nil {
		c.t.Fatal(err)
	}
	if err := kubectl(append([]string{"apply", "-f", file}, flags...)...); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) mergeIntoSpec(fields string) {
	c.t.Helper()
	if err := kube.Patch(c.t.Context(), c.get(), client.RawPatch(types.MergePatchType, []byte(`{"spec": `+fields+`}`))); err != nil {
		c.t.Fatalf("merge %s into the spec of %s: %v", fields, c.name, err)
	}
}

// upgradeImage returns the image of this clone, and skips the test unless hack/e2e has installed the operator of a release.
func upgradeImage(t *testing.T, target string) string {
	t.Helper()
	image := os.Getenv("LOCKSTEP_UPGRADE_IMAGE")
	if image == "" {
		t.Skip("needs the operator of a release: run make " + target)
	}
	return image
}

// mustHaveLostNothing stops the writer once the cluster serves it again, and records its longest gap since start.
func (c *cluster) mustHaveLostNothing(writer *chaos.Writer, start time.Time) {
	c.t.Helper()
	after := c.waitReady()
	c.waitWrites(writer, writer.Acknowledged()+steady)
	history := writer.Stop()
	c.waitSameData()
	lost := c.checkLoss(history, after)
	if lost > 0 || len(history.Overlaps()) > 0 {
		c.t.Errorf("%s: %d acknowledged writes are lost; two primaries: %v", c.name, lost, history.Overlaps())
	}
	record(c.name+", longest gap", history.GapAfter(start).Length(), len(history.Acked), lost)
}

func upgradeOperator(t *testing.T, image string) {
	t.Helper()
	repository, tag, _ := strings.Cut(image, ":")
	values := "image.repository=" + repository + ",image.tag=" + tag + ",routingDelay=" + os.Getenv("ROUTING_DELAY")
	helmOnOperator(t, "upgrade", "lockstep", "charts/lockstep", "--set-string", values)
}

func helmOnOperator(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("helm", append(args, "--namespace", operatorNamespace, "--wait")...).CombinedOutput(); err != nil {
		t.Fatalf("helm %s: %v\n%s", args[0], err, out)
	}
}

// startReleasedSet has the released operator create a set and move its slots, under appends. The result is for after
// the upgrade: it moves the slots back, and checks the history.
func startReleasedSet(t *testing.T) (check func(image string)) {
	s := newShardSet(t, "upgrade-set")
	s.fill()
	appends := s.seed.startAppends(16)
	s.scale(3)
	s.waitReady()
	return func(image string) {
		for _, shard := range s.get().Status.Shards {
			s.shard(shard.Name).waitImage(image)
		}
		s.waitReady()
		awaitAppends(t, appends)
		s.scale(2)
		s.waitReady()
		awaitAppends(t, appends)
		if !appends.Finish().Valid() {
			t.Error("the history of the set is not strictly serializable")
		}
		s.mustHaveRestingKeys()
	}
}

func (c *cluster) podUIDs() (all []types.UID) {
	for _, m := range c.get().Status.Members {
		all = append(all, c.pod(m.Name).UID)
	}
	return all
}

// mustHaveResyncedPartially is for a cluster whose pods are all new. The counters of the old primary have gone
// with it, so it reads the replicas' side: their logs, and the events beyond the earlier ones.
func (c *cluster) mustHaveResyncedPartially(earlier []string) {
	c.t.Helper()
	if now := c.events("FullResync"); len(now) > len(earlier) {
		c.t.Errorf("%s: the rolling update has needed a full resync: %q", c.name, now)
	}
	for _, m := range c.get().Status.Members {
		log, err := exec.Command("kubectl", "logs", "--namespace", c.namespace, m.Name).CombinedOutput()
		if err != nil || !strings.Contains(string(log), "Successful partial resynchronization") || strings.Contains(string(log), "Full resync from master") {
			c.t.Errorf("%s has not continued with partial resyncs alone (%v):\n%s", m.Name, err, log)
		}
	}
}

func (c *cluster) waitImage(image string) {
	c.t.Helper()
	c.waitPods("run "+image, func(pod *corev1.Pod) bool { return pod.Spec.Containers[0].Image == image })
}

func (c *cluster) waitTLS() {
	c.t.Helper()
	c.waitPods("speak TLS", desired.ServesTLS)
}

func (c *cluster) waitPods(what string, does func(*corev1.Pod) bool) {
	c.t.Helper()
	eventually(c.t, 4*settle, "all instances of "+c.name+" to "+what, func() (bool, string) {
		members := c.get().Status.Members
		for _, m := range members {
			pod := &corev1.Pod{}
			if err := kube.Get(c.t.Context(), types.NamespacedName{Namespace: c.namespace, Name: m.Name}, pod); err != nil {
				return false, err.Error()
			}
			if !does(pod) {
				return false, m.Name + " does not, and runs " + pod.Spec.Containers[0].Image
			}
		}
		return len(members) > 0, "no members"
	})
}
