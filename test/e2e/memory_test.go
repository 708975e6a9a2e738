package e2e

import (
	"fmt"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestTheKernelEndsNoPodThatIsFull: everything that takes memory is at its limit in the same moment. The data
// is evicted, one replica reads nothing, neither do some clients, and snapshots are written.
func TestTheKernelEndsNoPodThatIsFull(t *testing.T) {
	const limitMiB = 256
	c := newCluster(t, "full", func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity(fmt.Sprint(limitMiB, "Mi"))}
		lc.Spec.Replication.Backlog.Memory = *quantity("32Mi")
		lc.Spec.Config = map[string]v1alpha1.DirectiveValue{"maxmemory-policy": "allkeys-lru"}
	})
	lc := c.waitReady()
	primary := c.address(lc.Status.Primary)
	c.fill(limitMiB)
	if c.infoNumber(primary, "stats", "evicted_keys") == 0 {
		t.Fatal("the data has not reached its limit")
	}

	slow := processOf(t, c.pod(c.replicas(lc)[0]), serverProgram)
	t.Cleanup(func() { _ = syscall.Kill(slow, syscall.SIGCONT) }) // also after a failure, when it may be gone
	for range 3 {
		c.askAndNeverRead(primary)
		signal(t, slow, syscall.SIGSTOP)
		// So many writes begin one by themselves now and then, which is as good.
		if err := c.beginRewrite(primary); err != nil && !redis.HasErrorPrefix(err, "Background append only file rewriting already") {
			t.Fatalf("begin a snapshot: %v", err)
		}
		c.fill(limitMiB / 4)
		signal(t, slow, syscall.SIGCONT)
	}

	after := c.waitReady()
	c.waitSameData()
	for _, m := range after.Status.Members {
		if st := c.pod(m.Name).Status.ContainerStatuses[0]; st.RestartCount > 0 {
			t.Errorf("%s was started anew: %+v", m.Name, st.LastTerminationState.Terminated)
		}
	}
}

// askAndNeverRead connects clients that ask for more than the pod has, and stay until the test ends.
func (c *cluster) askAndNeverRead(addr string) {
	c.t.Helper()
	requests := "AUTH " + c.password() + "\r\n" + strings.Repeat("EVAL \"return string.rep('x', 100000)\" 0\r\n", 200)
	for range 20 {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			c.t.Fatalf("connect to %s: %v", addr, err)
		}
		c.t.Cleanup(func() { _ = conn.Close() })
		_, _ = conn.Write([]byte(requests)) // the server may have closed it for its replies by now
	}
}
