package control

import (
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The operator sends no renewals while the replicas keep the lease, so it has to step in before that ends.
func TestAPrimaryWhoseReplicasFreezeRefusesNoWrite(t *testing.T) {
	lease := metav1.Duration{Duration: 4 * time.Second} // long enough for a busy machine
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{LeaseDuration: lease, DetectionTimeout: lease}})
	o := c.ready()
	address, password := c.kubelet.clientAddress(o.Status.Primary), c.password()
	for _, m := range o.Status.Members {
		if m.Name == o.Status.Primary {
			continue
		}
		if err := c.kubelet.signal(m.Name, syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
	}
	pace := time.Tick(20 * time.Millisecond)
	for frozen := time.Now(); time.Since(frozen) < lease.Duration*3/2; <-pace {
		if reply, err := say(address, password, "SET key value"); reply != "+OK" {
			t.Fatalf("%v after the replicas froze: %q, %v", time.Since(frozen), reply, err)
		}
	}
}
