package e2e

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// envSplitBrain is set by make test-split-brain.
const envSplitBrain = "LOCKSTEP_E2E_SPLIT_BRAIN"

// TestOnePrimaryWhenTheLeadersNodeIsCutOff cuts off the node that has the leading operator and three primaries with different
// leases, at ten moments of a second. Up to 0.6.0 the standby saw only the first renewal of the lock in each second, and
// promoted too early if the cut came late in a second.
func TestOnePrimaryWhenTheLeadersNodeIsCutOff(t *testing.T) {
	if os.Getenv(envSplitBrain) == "" {
		t.Skip("takes five minutes: run make test-split-brain")
	}
	var clusters []*cluster
	var kinds []robustness.Kind
	for _, lease := range []time.Duration{1200 * time.Millisecond, 2 * time.Second, 5 * time.Second} {
		kind := robustness.Kind{Name: fmt.Sprint("lease-", lease.Milliseconds()), Instances: 3, Lease: lease}
		kinds = append(kinds, kind)
		clusters = append(clusters, newCluster(t, kind.Name, func(lc *v1alpha1.LockstepCluster) { specifyKind(&lc.Spec, kind) }))
	}
	for moment := 990 * time.Millisecond; moment > 0; moment -= 100 * time.Millisecond {
		waitNodesSettled(t)
		var recorders []*robustness.Recorder
		var stops []func()
		for i, c := range clusters {
			besideLeader(c)
			c.waitReady()
			recorder, stop := c.record(robustness.Episode{Kind: kinds[i]}, c.password())
			recorders, stops = append(recorders, recorder), append(stops, stop)
		}
		cutLeadersNodeOff(t, moment, recorders)
		for i, recorder := range recorders {
			stops[i]()
			record, err := recorder.Finish(t.Context(), nil)
			succeed(t, err)
			t.Logf("%v into a second, lease %v: outage %v", moment, kinds[i].Lease, record.Outage().Round(time.Millisecond))
			for _, violation := range robustness.Judge(record) {
				if violation.Rule == robustness.OnePrimary {
					t.Errorf("%v into a second, lease %v: %v", moment, kinds[i].Lease, violation)
				}
			}
		}
	}
}

// cutLeadersNodeOff returns when every cluster has another primary, and the node is connected again.
func cutLeadersNodeOff(t *testing.T, moment time.Duration, recorders []*robustness.Recorder) {
	node := operatorLeader(t).Spec.NodeName
	var epochs []int64
	for _, recorder := range recorders {
		eventually(t, settle, "steady writes", func() (bool, string) {
			return recorder.WritesFlow(time.Second) && recorder.Status().Primary != "", ""
		})
		epochs = append(epochs, recorder.Status().Epoch)
	}
	sleepUntilMoment(moment)
	setCable(t, node, false)
	defer setCable(t, node, true)
	for i, recorder := range recorders {
		eventually(t, settle, "a failover", func() (bool, string) {
			return recorder.Status().Epoch > epochs[i] && recorder.Outage() < time.Second/4, recorder.Status().Message
		})
	}
	time.Sleep(time.Second) // the longest overlap that a missed renewal can cause
}
