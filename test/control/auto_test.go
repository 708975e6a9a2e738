package control

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// The default mode on real parts. Pauses depend on the machine, and are only logged.

// createDefault leaves the mode to the API server.
func (c *cluster) createDefault(instances int32) *cluster {
	c.t.Helper()
	object := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "demo"}}
	object.Spec.Instances = instances
	c.succeeds(stage.client.Create(c.t.Context(), object))
	return c.start()
}

func (c *cluster) keepsCopies(copies int32) *v1alpha1.LockstepCluster {
	c.t.Helper()
	return c.eventually(fmt.Sprint("each write has ", copies, " copies"), func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Copies == copies
	})
}

// It is not parallel, because it limits links.
func TestByDefaultACutOffPrimaryWithSlowReplicasLosesNothing(t *testing.T) {
	enterStage(t)
	if !kubelet.Isolated() {
		t.Skip("not applicable without a network namespace, in which links are limited")
	}
	for _, instances := range []int32{2, 3} {
		t.Run(fmt.Sprint(instances), func(t *testing.T) {
			c := newNamespace(t)
			c.kubelet.bindsSource = true
			j := c.createDefault(instances).newJudge()
			defer j.verdict()
			o := c.keepsCopies(2)
			const valueBytes, pace = 3000, 10 * time.Millisecond // four times what the links carry
			widen := c.kubelet.limitLinks(75_000, o.Status.Primary, replicasOf(o)...)
			client := j.startApplication(valueBytes, pace)
			client.writesMore(100)
			end := j.recorder.Begin(robustness.Fault{Name: "the primary is cut off", Impairs: []string{o.Status.Primary},
				Effect: robustness.Silent})
			mend := c.kubelet.cutOff(o.Status.Primary)
			report := c.failedOver(o.Status.Epoch)
			widen()
			mend()
			end()
			client.goesOn()
			client.mustHaveLostNothing()
			if !report.AcknowledgedWritesKept {
				t.Errorf("the report does not say that all writes were kept: %s", show(report))
			}
		})
	}
}

func TestByDefaultAPrimaryWithoutReplicasGoesOnAndSaysSo(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createDefault(3)
	j := c.newJudge()
	defer j.verdict()
	client := j.startApplication(100, 5*time.Millisecond)
	for range 2 {
		replicas := replicasOf(c.ready())
		c.signalAll(syscall.SIGSTOP, replicas...)
		o := c.says(v1alpha1.ConditionQuorumSatisfied, v1alpha1.ReasonPrimaryAlone, "only its volume has the new writes")
		if o.Status.Phase != v1alpha1.PhaseDegraded || o.Status.Copies != 1 {
			t.Errorf("the phase is %s, with %d copies", o.Status.Phase, o.Status.Copies)
		}
		client.writesMore(20)
		c.signalAll(syscall.SIGCONT, replicas...)
		c.keepsCopies(2)
	}
	client.mustHaveLostNothing()
	client.mustHaveNoError()
	t.Logf("the longest pause was %v", client.longestPause())
}

func TestByDefaultAPairIsUpdatedAndChangesItsModeUnderWrites(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createDefault(2)
	j := c.newJudge()
	defer j.verdict()
	epoch := c.keepsCopies(2).Status.Epoch
	client := j.startApplication(100, 5*time.Millisecond)
	c.mergeSpec(`{"durability": {"mode": "Async"}}`)
	c.says(v1alpha1.ConditionQuorumSatisfied, v1alpha1.ReasonQuorumNotAsked, `{"durability":{"mode":"Auto"}}`)
	c.keepsCopies(1)
	c.mergeSpec(`{"durability": {"mode": "Auto"}}`)
	c.keepsCopies(2)
	c.mergeSpec(`{"config": {"databases": "32"}}`)
	c.failedOver(epoch)
	c.upToDate()
	client.mustHaveLostNothing()
	t.Logf("the longest pause was %v", client.longestPause())
}

func TestAClusterThatHasLostAllVolumesStartsEmptyOnlyWhenAsked(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createDefault(3)
	epoch := c.ready().Status.Epoch
	c.write("before", "1")
	c.loseAllVolumes()
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, fmt.Sprint(v1alpha1.AnnotationStartEmpty, "=", epoch))
	if reply, err := c.command(c.kubelet.clientAddress("demo-1"), "EXISTS before"); reply == ":0" {
		t.Errorf("the empty instance answers %q (%v)", reply, err)
	}
	c.annotate(v1alpha1.AnnotationStartEmpty, fmt.Sprint(epoch))
	c.reportsRecovery(epoch, v1alpha1.RecoveryStartedEmpty)
	c.write("after", "2")
}
