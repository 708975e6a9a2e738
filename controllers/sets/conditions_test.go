package sets

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

func TestRebalancingHidesNoTrouble(t *testing.T) {
	for name, c := range map[string]struct {
		ready  int32
		backup metav1.Condition
		want   v1alpha1.Phase
	}{
		"all is well":          {2, condition(v1alpha1.ConditionBackupCurrent, true, v1alpha1.ReasonArchiving, ""), v1alpha1.PhaseRebalancing},
		"a shard is not ready": {1, condition(v1alpha1.ConditionBackupCurrent, true, v1alpha1.ReasonArchiving, ""), v1alpha1.PhaseDegraded},
		"the store fails":      {2, condition(v1alpha1.ConditionBackupCurrent, false, v1alpha1.ReasonStoreFailing, ""), v1alpha1.PhaseDegraded},
	} {
		st := &v1alpha1.LockstepShardSetStatus{CurrentShards: 2, ReadyShards: c.ready, Conditions: []metav1.Condition{
			condition(v1alpha1.ConditionReady, false, v1alpha1.ReasonMoving, ""), condition(v1alpha1.ConditionSlotsServed, true, v1alpha1.ReasonAllSlotsServed, ""), c.backup,
		}}
		if got := phase(shardset.Decision{Why: shardset.WhyMoving}, st); got != c.want {
			t.Errorf("%s: the phase is %s, want %s", name, got, c.want)
		}
	}
}

func TestASetSaysNoLossOnlyIfNoFailoverMayHaveLostWrites(t *testing.T) {
	for name, c := range map[string]struct {
		failover v1alpha1.FailoverReport
		want     string
	}{
		"a switchover":        {v1alpha1.FailoverReport{BytesLostLimit: new(int64(0))}, v1alpha1.ReasonNoLoss},
		"a quorum's failover": {v1alpha1.FailoverReport{AcknowledgedWritesKept: true}, v1alpha1.ReasonNoLoss},
		"a bounded loss":      {v1alpha1.FailoverReport{BytesLostLimit: new(int64(100))}, v1alpha1.ReasonAsyncFailover},
		"an unknown loss":     {want: v1alpha1.ReasonAsyncFailover},
	} {
		p, seen := testPass(t, "ab"), survey{}
		c.failover.From, c.failover.CompletedAt = "big-0-2", metav1.NewMicroTime(time.Now())
		p.oldest().Status.LastFailover = &c.failover
		seen.add(shardset.Shard{Name: "big-0", Slots: slots.All()}, p.oldest(), time.Now())
		if got := p.slotsIntact(nil, seen); got.Reason != c.want {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}

func TestASetIsConsistentOnlyIfEveryShardIs(t *testing.T) {
	const yes, no, unknown = metav1.ConditionTrue, metav1.ConditionFalse, metav1.ConditionUnknown
	for name, c := range map[string]struct {
		shards [2]metav1.ConditionStatus // empty: the shard has no condition yet
		want   metav1.ConditionStatus
		says   string
	}{
		"all agree":               {[2]metav1.ConditionStatus{yes, yes}, yes, "the oldest check was on shard big-1"},
		"one was not compared":    {[2]metav1.ConditionStatus{yes, unknown}, unknown, "shard big-1"},
		"one has not reported":    {[2]metav1.ConditionStatus{yes, ""}, unknown, "shard big-1"},
		"a difference goes first": {[2]metav1.ConditionStatus{unknown, no}, no, "shard big-1"},
	} {
		p := testPass(t, "ab ab")
		for i, status := range c.shards {
			entry := &p.state.Shards[i]
			entry.Slots = slots.All()
			st := &p.shards[entry.Name].Status
			st.Consistency = &v1alpha1.ConsistencyStatus{Last: &v1alpha1.CheckReport{Time: metav1.Unix(int64(100-i), 0)}}
			if status != "" {
				st.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReplicasConsistent, Status: status}}
			}
		}
		if got := p.replicasConsistent(p.state); got.Status != c.want || !strings.Contains(got.Message, c.says) {
			t.Errorf("%s: got %+v, want %s with %q", name, got, c.want, c.says)
		}
	}
}
