package e2e

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/chaos"
)

// routeToReplicas adds or deletes routes in the primary's pod that drop all it sends to its replicas.
func (c *cluster) routeToReplicas(verb string, lc *v1alpha1.LockstepCluster) {
	c.t.Helper()
	var process string
	eventually(c.t, settle, "the server of "+lc.Status.Primary, func() (bool, string) { // the kubelet may be about to restart it
		pid, found := findProcess(c.t, string(c.pod(lc.Status.Primary).UID), serverProgram)
		process = fmt.Sprint(pid)
		return found, "it does not run"
	})
	for _, name := range c.replicas(lc) {
		route := exec.Command("nsenter", "--target", process, "--net", "ip", "route", verb, "blackhole", c.pod(name).Status.PodIP)
		if out, err := route.CombinedOutput(); err != nil {
			c.t.Fatalf("%s the route to %s: %v: %s", verb, name, err, out)
		}
	}
}

func (c *cluster) waitStatus(what string, holds func(*v1alpha1.LockstepClusterStatus) bool) *v1alpha1.LockstepCluster {
	c.t.Helper()
	var lc *v1alpha1.LockstepCluster
	eventually(c.t, settle, what, func() (bool, string) {
		lc = c.get()
		return holds(&lc.Status), fmt.Sprintf("%+v", lc.Status.Conditions)
	})
	return lc
}

// cutReplicasOff starts a client, and cuts the replicas off from the primary.
func (c *cluster) cutReplicasOff(lc *v1alpha1.LockstepCluster, prefix string) *chaos.Writer {
	c.t.Helper()
	options := chaos.Options{Password: c.password(), Prefix: prefix, Pace: 5 * time.Millisecond}
	writer := chaos.Start(c.t.Context(), c.service("rw"), options)
	eventually(c.t, settle, "writes", func() (bool, string) { return writer.Acknowledged() >= steady, fmt.Sprint(writer.Acknowledged()) })
	c.routeToReplicas("add", lc)
	return writer
}

// lostAfterFailover stops a client when the cluster is Ready again, and returns what it has lost.
func (c *cluster) lostAfterFailover(writer *chaos.Writer) []chaos.Write {
	c.t.Helper()
	lc, before := c.waitReady(), writer.Acknowledged()
	eventually(c.t, settle, "writes to resume", func() (bool, string) { return writer.Acknowledged() > before, fmt.Sprint(before) })
	lost, err := writer.Stop().Lost(c.t.Context(), c.address(lc.Status.Primary))
	if err != nil {
		c.t.Fatal(err)
	}
	return lost
}

// TestReplicasCutOff: without a bound the primary goes on, and leads again after a kill. With one it stops, and the
// loss of its volume costs no more than the bound.
func TestReplicasCutOff(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "cut-off", async)
	before := c.waitReady()
	failedOver := func(st *v1alpha1.LockstepClusterStatus) bool {
		return st.Epoch > before.Status.Epoch && st.Failover == nil
	}

	writer := c.cutReplicasOff(before, "unbounded")
	c.waitStatus("stale replicas", func(st *v1alpha1.LockstepClusterStatus) bool { return st.StaleBelowOffset > 0 })
	killProcess(c, c.pod(before.Status.Primary))
	if after := c.waitStatus("a failover", failedOver); after.Status.Primary != before.Status.Primary {
		t.Fatalf("the stale %s has replaced %s", after.Status.Primary, before.Status.Primary)
	}
	c.routeToReplicas("del", before)
	if lost := c.lostAfterFailover(writer); len(lost) > 0 {
		t.Fatalf("%d acknowledged writes are lost", len(lost))
	}

	const bound = 5 * time.Second
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Durability.MaxLoss = &metav1.Duration{Duration: bound} })
	before = c.waitStatus("the bound", func(st *v1alpha1.LockstepClusterStatus) bool {
		return meta.IsStatusConditionTrue(st.Conditions, v1alpha1.ConditionLossBounded)
	})
	writer = c.cutReplicasOff(before, "bounded")
	c.waitStatus("writes to be refused", func(st *v1alpha1.LockstepClusterStatus) bool {
		return strings.Contains(meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionPrimaryAvailable).Message, "durability.maxLoss")
	})
	primary := c.pod(before.Status.Primary)
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: desired.ClaimName(primary.Name)}}
	if err := kube.Delete(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	deletePod(c, primary)
	report := c.waitStatus("a failover", failedOver).Status.LastFailover
	lost := c.lostAfterFailover(writer)
	if len(lost) == 0 || report.MillisLost == nil {
		t.Fatalf("%d writes are lost, and the report is %+v", len(lost), report)
	}
	span := lost[len(lost)-1].Sent.Sub(lost[0].Acked)
	t.Logf("%d writes of %v are lost; the report says %d ms", len(lost), span, *report.MillisLost)
	if span > bound {
		t.Errorf("that is more than %v", bound)
	}
}

func TestPluginBringsLostWritesBack(t *testing.T) {
	needPlugin(t, "test-nodes")
	c := newCluster(t, "lost-writes", async)
	before := c.waitReady()
	c.routeToReplicas("add", before)
	c.succeeds("cli "+c.name+" -- SET order:1 paid", "OK")
	// The server is frozen before the replicas count as stale, and is killed only after the failover.
	// Otherwise the kubelet could restart it in time to lead again, and no write would be lost.
	primary := c.pod(before.Status.Primary)
	freezeProcess(c, primary)
	c.waitStatus("a failover", func(st *v1alpha1.LockstepClusterStatus) bool {
		return st.Primary != before.Status.Primary && st.Failover == nil
	})
	c.routeToReplicas("del", before)
	killProcess(c, primary)
	c.waitReady()
	c.succeeds("cli "+c.name+" -- EXISTS order:1", "^0")

	var named string
	eventually(t, settle, "the event", func() (bool, string) {
		_, named, _ = strings.Cut(strings.Join(c.events("TailSaved"), " "), "kubectl lockstep ")
		return named != "", "no event names the command"
	})
	c.succeeds(named, `Z  db 0  SET order:1\n1 lost writes match`)
	commands, err := c.plugin("lost-writes " + c.name + " -o commands").Output()
	if err != nil {
		t.Fatal(err)
	}
	replay := c.plugin("cli " + c.name)
	replay.Stdin = bytes.NewReader(commands)
	c.expect(replay, true, "OK")
	c.succeeds("cli "+c.name+" -- GET order:1", "paid")
}
