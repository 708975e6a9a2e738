package control

import (
	"strings"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// What a failover loses. loss_scenarios_test.go has the scenarios that take minutes.

func boundedSpec(instances int32, maxLoss time.Duration) v1alpha1.LockstepClusterSpec {
	durability := v1alpha1.DurabilitySpec{MaxLoss: &metav1.Duration{Duration: maxLoss}}
	return v1alpha1.LockstepClusterSpec{Instances: instances, Durability: durability}
}

// bounded waits until the cluster is healthy, and its bound is in force.
func (c *cluster) bounded() *v1alpha1.LockstepCluster {
	c.t.Helper()
	c.says(v1alpha1.ConditionLossBounded, v1alpha1.ReasonLossWithinBound, "")
	return c.ready()
}

func replicasOf(o *v1alpha1.LockstepCluster) (names []string) {
	for _, m := range o.Status.Members {
		if m.Name != o.Status.Primary {
			names = append(names, m.Name)
		}
	}
	return names
}

func (c *cluster) signalAll(sig syscall.Signal, names ...string) {
	c.t.Helper()
	for _, name := range names {
		c.succeeds(c.kubelet.signal(name, sig))
	}
}

// failedOver waits for the report of a change of primary after an epoch.
func (c *cluster) failedOver(epoch int64) *v1alpha1.FailoverReport {
	c.t.Helper()
	return c.eventually("another epoch has a primary", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Epoch > epoch && o.Status.Failover == nil
	}).Status.LastFailover
}

// staleReplicas waits until the operator knows that the replicas lack writes of instance.StaleAfter.
func (c *cluster) staleReplicas() {
	c.t.Helper()
	c.eventually("the replicas are stale", func(o *v1alpha1.LockstepCluster) bool { return o.Status.StaleBelowOffset > 0 })
}

func TestAStaleReplicaDoesNotReplaceAPrimaryThatRestarts(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	j := c.newJudge()
	defer j.verdict()
	o := c.ready()
	c.signalAll(syscall.SIGSTOP, replicasOf(o)...)
	// More than the sockets hold, so that the replicas do not find it there when they wake.
	c.succeeds(c.clientOf(o.Status.Primary).Set(t.Context(), "large", strings.Repeat("v", 30<<20), 0).Err())
	client := j.startApplication(10, 20*time.Millisecond)
	c.staleReplicas()
	c.signalAll(syscall.SIGKILL, o.Status.Primary)
	c.signalAll(syscall.SIGCONT, replicasOf(o)...)
	if report := c.failedOver(o.Status.Epoch); report.To != o.Status.Primary {
		t.Errorf("%s has replaced %s: %s", report.To, o.Status.Primary, show(report))
	}
	client.mustHaveLostNothing()
}

func TestHeartbeatsAreNoLoss(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	c.ready()
	c.write("key", "value")
	for range 2 {
		o := c.ready()
		old := o.Status.Primary
		for _, name := range replicasOf(o) {
			c.mustHold(name, "key", "value")
		}
		c.signalAll(syscall.SIGSTOP, old)
		c.failedOver(o.Status.Epoch)
		c.signalAll(syscall.SIGCONT, old)
		o = c.eventually(old+" has told what it had written", func(o *v1alpha1.LockstepCluster) bool {
			return strings.Contains(o.Status.LastFailover.BytesLostExplanation, "came back")
		})
		if report := o.Status.LastFailover; *report.BytesLost != 0 || report.MillisLost != nil {
			t.Errorf("the report is %s", show(report))
		}
		for _, m := range o.Status.Members {
			if m.SavedTail != "" || m.SetAside != nil {
				t.Errorf("%s has saved %q, and set aside %+v", m.Name, m.SavedTail, m.SetAside)
			}
		}
	}
	families, err := c.metrics.Gather()
	c.succeeds(err)
	for _, family := range families {
		name := family.GetName()
		if name == "lockstep_operator_failover_lost_bytes_total" || name == "lockstep_operator_failover_unknown_loss_total" {
			if count := family.GetMetric()[0].GetCounter().GetValue(); count != 0 {
				t.Errorf("%s is %v, so LockstepWritesLost fires", name, count)
			}
		}
	}
}

func TestTwoInstancesStopWritesAtTheBound(t *testing.T) {
	t.Parallel()
	const bound = 2 * time.Second
	c := newCluster(t, boundedSpec(2, bound))
	o := c.bounded()
	j := c.newJudge()
	defer j.verdict()
	client := j.startApplication(10, 10*time.Millisecond)
	reader := c.clientOf(o.Status.Primary).Conn()
	c.signalAll(syscall.SIGSTOP, replicasOf(o)...)
	frozen := j.recorder.Now()
	c.succeeds(reader.Set(t.Context(), "own", "write", 0).Err())
	c.refusesWrites()
	client.mustHaveStoppedWithin(bound, frozen)
	if got, err := reader.Get(t.Context(), "own").Result(); got != "write" {
		t.Errorf("a client reads its unreplicated write as %q, %v", got, err)
	}
	c.says(v1alpha1.ConditionLossBounded, v1alpha1.ReasonLossWithinBound, "refuses writes until replicas catch up")
	c.signalAll(syscall.SIGCONT, replicasOf(o)...)
	client.goesOn()

	j.strike(c.bounded().Status.Primary, syscall.SIGKILL, robustness.Killed)
	if report := c.failedOver(o.Status.Epoch); report.AcknowledgedWritesKept {
		t.Errorf("the report claims as much as in mode Quorum: %s", show(report))
	}
	client.goesOn()
}
