package control

import (
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The primary is frozen, and only a person may replace it.
func TestReplicasWithAllWritesAnswerReadsDuringAnOutage(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{Automatic: new(false)}})
	o := c.ready()
	c.write("key", "value")
	var readers []*redis.Client
	for _, name := range replicasOf(o) {
		c.mustHold(name, "key", "value")
		readers = append(readers, c.clientOf(name))
	}
	c.signalAll(syscall.SIGSTOP, o.Status.Primary)
	defer c.signalAll(syscall.SIGCONT, o.Status.Primary)
	for end := time.Now().Add(instance.StaleAfter + 3*time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for _, reader := range readers {
			c.succeeds(reader.Get(t.Context(), "key").Err())
		}
	}
	c.readersGoTo("demo-ro", replicasOf(o)...)
}

// readBehindSlowLinks limits both links to 600 kbit/s, and writes 0.3 MB/s. Answers were 80 s old, and the phase Healthy.
func (c *cluster) readBehindSlowLinks(j *judge) {
	c.mergeSpec(`{"replication": {"compression": "Never"}}`)
	o := c.upToDate()
	primary, replica := c.clientOf(o.Status.Primary), c.clientOf(replicasOf(o)[0])
	j.startApplication(3000, 10*time.Millisecond)
	mend := c.kubelet.limitLinks(75_000, o.Status.Primary, replicasOf(o)...)
	oldest := time.Duration(0)
	c.eventually("the replica refuses reads", func(*v1alpha1.LockstepCluster) bool {
		asked := time.Now()
		c.succeeds(primary.Set(c.t.Context(), "time", asked.UnixMilli(), 0).Err())
		written, err := replica.Get(c.t.Context(), "time").Int64()
		if err == nil {
			oldest = max(oldest, asked.Sub(time.UnixMilli(written)))
		}
		return redis.HasErrorPrefix(err, "MASTERDOWN")
	})
	c.t.Logf("the oldest answer was %v old", oldest)
	if oldest > instance.StaleAfter+time.Second {
		c.t.Error("that is too old")
	}
	c.readersGoTo("demo-ro", o.Status.Primary)
	c.eventually("the cluster is degraded", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Phase == v1alpha1.PhaseDegraded })
	mend()
	c.ready()
	c.readersGoTo("demo-ro", replicasOf(o)...)
	c.succeeds(replica.Get(c.t.Context(), "time").Err())
}
