package decide

import (
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestWhoMayAnswerReadsWithoutAPrimary(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	both := []string{"demo-2", "demo-3"}
	for _, tt := range []struct {
		name   string
		change func(cluster, *Observation)
		want   []string
	}{
		{"replicas that have all writes", func(cluster, *Observation) {}, both},
		{"not one that lacks a write of the other", func(_ cluster, o *Observation) {
			o.Members[1].View.Status.Offset = new(int64(901))
		}, both[:1]},
		{"none if the primary had reported more", func(_ cluster, o *Observation) {
			o.Members[0].View.Status.Offset = new(int64(901))
		}, nil},
		{"unless that was only heartbeats", func(_ cluster, o *Observation) {
			st := o.Members[0].View.Status
			st.Offset, st.Recency = new(int64(934)), &instance.Recency{LastWriteOffset: 900}
		}, both},
		{"none if another operator had heard more", func(c cluster, _ *Observation) { c.Status.StaleBelowOffset = 901 }, nil},
		{"not one with another history", func(_ cluster, o *Observation) {
			o.Members[2].View.Status.History.ReplicationID = "X"
		}, both[:1]},
		{"none while a replica renews the primary's lease", func(_ cluster, o *Observation) {
			o.Members[1].View.Status.LastAckAgeMillis = new(int64(10))
		}, nil},
		{"none while a replica that may do so is out of reach", func(_ cluster, o *Observation) { o.Members[1].View = View{} }, nil},
		{"none while the primary is well", func(_ cluster, o *Observation) {
			_, well := wellCluster()
			o.Members[0] = well.Members[0]
		}, nil},
		{"none in a standby, whose source may accept writes", func(c cluster, _ *Observation) {
			c.Status.Standby = &v1alpha1.StandbyStatus{Phase: v1alpha1.StandbyFollowing}
		}, nil},
	} {
		c, o := wellCluster()
		c.Spec.Failover.Automatic = new(false)
		lost(&o)
		for _, m := range o.Members[1:] {
			m.View.Status.LastAckAgeMillis = new((5 * time.Second).Milliseconds())
		}
		tt.change(c, &o)
		if d := Decide(c, o, testNow); !slices.Equal(d.Current, tt.want) {
			t.Errorf("%s: got %v, at the step %+v", tt.name, d.Current, d.Step)
		}
	}
}

// The phase was Healthy while both replicas were 80 s behind.
func TestAStaleReplicaDegradesTheCluster(t *testing.T) {
	for _, tt := range []struct {
		name             string
		lagMillis        int64
		primary, replica instance.ReadVerdict
		want             bool
	}{
		{"it lags a little", 9500, instance.ReadsFresh, instance.ReadsDoubtful, false},
		{"one of 0.8.0 lags far", 10_000, instance.ReadsFresh, "", true},
		{"it refuses reads", 0, instance.ReadsFresh, instance.ReadsStale, true},
		{"so does the primary, whose source is down", 0, instance.ReadsStale, instance.ReadsStale, false},
	} {
		c, o := leftWell()
		primary := o.Members[0].View.Status
		primary.Reads, primary.Replicas[0].LagMillis, o.Members[1].View.Status.Reads = tt.primary, tt.lagMillis, tt.replica
		status := Reported(c, o, Decide(c, o, testNow), nil, testNow).Status
		reason := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReplicationHealthy).Reason
		if (reason == v1alpha1.ReasonReplicasStale) != tt.want || (status.Phase == v1alpha1.PhaseDegraded) != tt.want {
			t.Errorf("%s: the phase is %s, and the reason %s", tt.name, status.Phase, reason)
		}
	}
}
