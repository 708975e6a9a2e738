package decide

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// promisingCluster is quorumCluster with a promise in the spec, and another one in the status and in the primary's terms.
func promisingCluster(wanted, inForce promise) (*v1alpha1.LockstepCluster, Observation) {
	c, o := quorumCluster()
	c.Spec.Durability = v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityAsync}
	switch {
	case wanted.maxLoss > 0:
		c.Spec.Durability.MaxLoss = &metav1.Duration{Duration: wanted.maxLoss}
		c.Spec.Durability.MinSyncReplicas = new(int32(wanted.replicas))
	case wanted.replicas > 0:
		c.Spec.Durability.Mode, c.Spec.Durability.MinSyncReplicas = v1alpha1.DurabilityQuorum, new(int32(wanted.replicas))
	}
	stored := inForce.inStatus(nil)
	c.Status.SyncReplicas, c.Status.LossBound = stored.SyncReplicas, stored.LossBound
	st := o.Members[0].View.Status
	st.Recency = &instance.Recency{LastWriteOffset: 900}
	st.Sync.Replicas, st.Sync.MaxLossMillis = inForce.replicas, inForce.maxLoss.Milliseconds()
	told(&o)
	return c, o
}

// From each promise to each other one, the status never claims more than the primary has kept for all writes.
func TestAChangeOfThePromiseNeverClaimsTooMuch(t *testing.T) {
	promises := []promise{{}, {1, 0}, {2, 0}, {1, 2 * time.Second}, {1, time.Minute}, {2, 2 * time.Second}, {2, time.Minute}}
	for _, from := range promises {
		for _, to := range promises {
			c, o := promisingCluster(to, from)
			sync, kept := o.Members[0].View.Status.Sync, from
			for range 10 {
				switch d := Decide(c, o, testNow); {
				case d.Promise != nil:
					c.Status.SyncReplicas, c.Status.LossBound = d.Promise.SyncReplicas, d.Promise.LossBound
				case d.Terms != nil:
					sync.SyncTerms, sync.Settled = *d.Terms.Sync, false
					kept = kept.or(promiseOf(sync.SyncTerms))
					told(&o)
				default:
					sync.Settled, kept = true, promiseOf(sync.SyncTerms)
				}
				if stored := storedPromise(&c.Status); !kept.implies(stored) {
					t.Fatalf("from %v to %v: %v is stored, and %v kept", from, to, stored, kept)
				}
			}
			if stored := storedPromise(&c.Status); stored != to || kept != to {
				t.Errorf("from %v to %v: in the end %v is stored, and %v kept", from, to, stored, kept)
			}
		}
	}
}

func TestLossBoundedFollowsWhatIsStored(t *testing.T) {
	wanted := promise{1, 5 * time.Second}
	for inForce, want := range map[promise]bool{{}: false, {1, time.Minute}: false, wanted: true, {1, 0}: true} {
		c, o := promisingCluster(wanted, inForce)
		conditions := Reported(c, o, Decision{}, nil, testNow).Status.Conditions
		if meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionLossBounded) != want {
			t.Errorf("with %v in force, want LossBounded to be %t", inForce, want)
		}
	}
}

func TestAnElectionUnderABoundCountsHolders(t *testing.T) {
	bound := promise{1, 5 * time.Second}
	c, o := promisingCluster(bound, bound)
	lost(&o)
	if step := Decide(c, o, testNow).Step; step.Kind != StepElect {
		t.Errorf("with both replicas the step is %+v", step)
	}
	restartedWithLess(&o.Members[2])
	if step := Decide(c, o, testNow).Step; step.Why != WhyWouldLose || !strings.Contains(step.Message, "more than 5s") {
		t.Errorf("with a replica that may have forgotten writes the step is %+v", step)
	}
}
