package e2e

import (
	"os/exec"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// installed is the cluster of a release of the chart lockstep-cluster, with a limit of 256Mi.
func installed(t *testing.T, name, flags string) *cluster {
	t.Helper()
	c := &cluster{t: t, name: name, namespace: "e2e-" + name}
	t.Cleanup(func() {
		if t.Failed() {
			c.describe()
		}
		removeNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.namespace}})
	})
	class := newStorageClass(t, false)
	c.upgrade("256Mi", "--install --create-namespace --wait --set spec.storage.className="+class.name+" "+flags)
	c.waitReady()
	return c
}

func (c *cluster) helm(line string) (string, error) {
	out, err := exec.CommandContext(c.t.Context(), "helm", append(strings.Fields(line), "--namespace", c.namespace)...).CombinedOutput()
	c.t.Logf("$ helm %s\n%.300s", line, out)
	return string(out), err
}

func (c *cluster) upgrade(limit, flags string) {
	c.t.Helper()
	const chart = " charts/lockstep-cluster --reuse-values"
	_, err := c.helm("upgrade " + c.name + chart + " --set spec.resources.limits.memory=" + limit + " " + flags)
	succeed(c.t, err)
}

func TestSizingHoldsBackARollbackThatTheDataDoesNotFit(t *testing.T) {
	c := installed(t, "rollback", "")
	c.upgrade("512Mi", "--wait")
	c.waitLimit("512Mi", 262)
	check, g := c.undisturbed(), c.grower()
	succeed(t, g.growTo(140, 0))
	if _, err := c.helm("rollback " + c.name + " 1 --wait --timeout 20s"); err == nil {
		t.Error("Helm reports that the rollback has succeeded")
	}
	if message := c.says(settle, v1alpha1.ConditionStalled, v1alpha1.ReasonDataDoesNotFit); !strings.Contains(message, "to 384Mi or more") {
		t.Error("the message does not name the limit that fits")
	}
	succeed(t, g.growTo(150, 0))
	check()

	c.upgrade("256Mi", "--set spec.config.maxmemory-policy=allkeys-lru")
	c.waitLimit("256Mi", 110)
	if warnings := c.events("KeysWillBeEvicted"); len(warnings) != 1 {
		t.Errorf("the warnings to a cache are %q", warnings)
	}
}

func TestSizingLetsHelmRollBackAcrossALargerVolume(t *testing.T) {
	c := installed(t, "volume", "--set spec.storage.size=1Gi")
	check := c.undisturbed()
	c.upgrade("256Mi", "--wait --set spec.storage.size=2Gi")
	eventually(t, settle, "volumes of 2Gi", func() (bool, string) { return c.volumeSizes() == "2Gi 2Gi 2Gi", c.volumeSizes() })
	_, err := c.helm("rollback " + c.name + " 1 --wait")
	succeed(t, err)
	if message := c.says(settle, v1alpha1.ConditionStorageReady, v1alpha1.ReasonVolumesBound); !strings.Contains(message, "is a minimum") {
		t.Error("the message does not say why the volumes are larger")
	}
	check()
	c.upgrade("256Mi", "--wait --set spec.instances=4")
	if sizes := c.volumeSizes(); sizes != "2Gi 2Gi 2Gi 2Gi" {
		t.Errorf("with a new replica the volumes have %s", sizes)
	}
}

func TestSizingUndoesAResizeThatNoNodeCanGive(t *testing.T) {
	c := installed(t, "infeasible", "")
	check := c.undisturbed()
	c.upgrade("64Ti", "")
	c.says(settle, v1alpha1.ConditionStalled, v1alpha1.ReasonResizeInfeasible)
	if asked := append(c.events("PodResized"), c.events("ResizeRefused")...); len(asked) != 1 {
		t.Errorf("the resize has not stopped at the first pod: %q", asked)
	}
	_, err := c.helm("rollback " + c.name + " 1 --wait")
	succeed(t, err)
	c.waitReady()
	check()
	for _, pod := range c.instancePods() {
		if limit := pod.Spec.Containers[0].Resources.Limits.Memory(); limit.String() != "256Mi" {
			t.Errorf("%s asks for %v", pod.Name, limit)
		}
	}
	if sizes := c.volumeSizes(); sizes != "1Gi 1Gi 1Gi" {
		t.Errorf("the mistake has left volumes of %s", sizes)
	}

	c.upgrade("1Gi", "--wait")
	eventually(t, settle, "the volumes to follow", func() (bool, string) { return c.volumeSizes() == "3Gi 3Gi 3Gi", c.volumeSizes() })
	check()
}
