package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// hpaTolerance is the deviation from its target that a HorizontalPodAutoscaler ignores.
const hpaTolerance = 1.1

// The local Kubernetes has no metrics server, so the test reads what one would, and applies the autoscaler's rule.
func TestSizingOfTheManualsHPA(t *testing.T) {
	skipWithoutSizing(t)
	page, err := os.ReadFile("docs/sharding.md")
	succeed(t, err)
	stated := regexp.MustCompile(`averageUtilization: (\d+)`).FindSubmatch(page)
	if stated == nil {
		t.Fatal("the manual has no target")
	}
	target, _ := strconv.ParseFloat(string(stated[1]), 64) // it is digits
	for limit, maxmemoryMiB := range map[string]int{"512Mi": 262, "1Gi": 706} {
		t.Run(limit, func(t *testing.T) {
			c := newCluster(t, "hpa", func(lc *v1alpha1.LockstepCluster) {
				oneInstance(lc)
				lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity(limit)}
			})
			g, utilization := &grower{c: c, valueBytes: 720}, 0.0
			for _, percent := range []int{50, 80} {
				succeed(t, g.growTo(maxmemoryMiB*percent/100, 0))
				utilization = 100 * c.workingSet(c.name+"-1") / float64(quantity(limit).Value())
				t.Logf("at %d %% of maxmemory the working set is %.0f %% of the request", percent, utilization)
			}
			if utilization <= target*hpaTolerance {
				t.Errorf("a target of %.0f %% adds no shard in time", target)
			}
		})
	}
}

// workingSet is the memory of a pod's server as its kubelet next measures it, in bytes.
func (c *cluster) workingSet(pod string) (bytes float64) {
	sample := regexp.MustCompile(fmt.Sprintf(`container_memory_working_set_bytes\{container="server",namespace="%s",pod="%s"\} (\S+) (\d+)`,
		c.namespace, pod))
	path, asked := "/api/v1/nodes/"+c.pod(pod).Spec.NodeName+"/proxy/metrics/resource", time.Now()
	eventually(c.t, settle, "a new measurement of "+pod, func() (bool, string) {
		out, err := exec.CommandContext(c.t.Context(), "kubectl", "get", "--raw", path).CombinedOutput()
		match := sample.FindSubmatch(out)
		if match == nil {
			return false, fmt.Sprintf("%v: %.500s", err, out)
		}
		bytes, _ = strconv.ParseFloat(string(match[1]), 64) // the caller judges a result of 0
		millis, _ := strconv.ParseInt(string(match[2]), 10, 64)
		return time.UnixMilli(millis).After(asked), string(match[0])
	})
	return bytes
}
