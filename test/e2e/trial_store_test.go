package e2e

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The quick start's lesson, with the sample's pod as it is but for the image, which is made of this machine's rclone.
func TestTheTrialStoreUndoesAFlush(t *testing.T) {
	rclone := needed(t, "LOCKSTEP_RCLONE", "test-trial-store")
	needPlugin(t, "test-trial-store")
	sample, err := os.ReadFile("config/samples/trial_store.yaml")
	succeed(t, err)
	image := regexp.MustCompile(`\S+/rclone:(\S+)`).FindStringSubmatch(string(sample))
	if version := outputOf(t, exec.Command(rclone, "version")); !strings.Contains(version, "rclone v"+image[1]) {
		t.Fatalf("the sample has %s, but hack/tools/programs gives %s", image[0], version)
	}
	c := newCluster(t, "trial", nil)
	applyManifest(t, c.namespace, strings.Replace(string(sample), image[0], imageOf(t, rclone, "/usr/local/bin/rclone"), 1))
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(runKubectl(t, "logs", "store", "-n", c.namespace, "--tail=40"))
		}
	})
	runKubectl(t, "wait", "pod/store", "-n", c.namespace, "--for=condition=Ready", "--timeout", settle.String())

	rdb := redis.NewClient(&redis.Options{Addr: c.service("rw"), Password: c.password(), ReadTimeout: settle})
	defer rdb.Close()
	written := map[string]string{}
	write := func(mebibytes int) { // enough for objects of the full size, under the pod's memory limit
		for range mebibytes {
			key, value := strconv.Itoa(len(written)), make([]byte, 1<<20)
			rand.Read(value)
			written[key] = string(value)
			succeed(t, rdb.Set(t.Context(), key, value, 0).Err())
		}
	}
	write(20)
	c.update(func(lc *v1alpha1.LockstepCluster) {
		destination := fmt.Sprintf("s3://backups?endpoint=http://%s:8333", c.pod("store").Status.PodIP)
		lc.Spec.Backup = &v1alpha1.BackupSpec{Destination: v1alpha1.StoreURL(destination)}
		lc.Spec.Backup.CredentialsSecret = &corev1.LocalObjectReference{Name: "store"}
		lc.Spec.Backup.Plaintext = v1alpha1.PlaintextAccepted
	})
	c.waitTrue(v1alpha1.ConditionBackupCurrent)
	c.waitTrue(v1alpha1.ConditionBackupVerified)
	write(20)
	succeed(t, rdb.FlushAll(t.Context()).Err())

	c.succeeds("search trial --command FLUSHALL", "FLUSHALL")
	c.succeeds("restore-keys trial --match * --before-flush", strconv.Itoa(len(written)))
	for key, want := range written {
		if got, err := rdb.Get(t.Context(), key).Result(); got != want {
			t.Errorf("the key %s has come back with %d other bytes: %v", key, len(got), err)
		}
	}
	if status := c.pod("store").Status.ContainerStatuses[0]; status.RestartCount > 0 {
		t.Errorf("the store has restarted: %v", status.LastTerminationState)
	}
}
