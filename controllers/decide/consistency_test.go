package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// exclude stores that demo-2 has differed from demo-1 and demo-3. Among equals, it would win an election.
func exclude(c *v1alpha1.LockstepCluster, phase v1alpha1.RepairPhase) {
	c.Status.Consistency = &v1alpha1.ConsistencyStatus{
		Last: &v1alpha1.CheckReport{ID: "check", Epoch: 1, Primary: "demo-1", Majority: []string{"demo-1", "demo-3"}, Instances: []v1alpha1.CheckedInstance{
			{Name: "demo-1", InstanceID: "id-demo-1", Result: v1alpha1.ResultSame},
			{Name: "demo-2", InstanceID: "id-demo-2", Result: v1alpha1.ResultDifferent},
			{Name: "demo-3", InstanceID: "id-demo-3", Result: v1alpha1.ResultSame},
		}},
		Repairs: []v1alpha1.ReplicaRepair{{Name: "demo-2", InstanceID: "id-demo-2", Phase: phase, Check: "check"}},
	}
}

func TestAnExcludedReplicaGetsNoReadersAndNoHandover(t *testing.T) {
	c, obs := wellCluster()
	exclude(c, v1alpha1.RepairExcluded)
	obs.Members[1].View.Status.Check, obs.Members[1].View.Status.Copy = &instance.CheckState{}, &instance.CopyState{}
	if got := Serving(c, obs, testNow); !slices.Equal(got, []string{"demo-1", "demo-3"}) {
		t.Errorf("serving: %v", got)
	}
	st := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status
	if st.Members[1].State != v1alpha1.MemberExcluded || st.ReadyInstances != 2 || st.Phase != v1alpha1.PhaseDegraded {
		t.Errorf("%s with %d ready instances and %+v", st.Phase, st.ReadyInstances, st.Members[1])
	}
	c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
	if d := Decide(c, obs, testNow); d.Step.Acts() || d.DropSwitchover == nil || !strings.Contains(d.DropSwitchover.Message, "wrong data") {
		t.Errorf("a switchover to it: %+v, %+v", d.Step, d.DropSwitchover)
	}
	c.Annotations, obs.Members[0].Pod.Deleting = nil, true
	if step := Decide(c, obs, testNow).Step; step.Kind != StepHandover || step.Target != "demo-3" {
		t.Errorf("the primary is deleted: %+v", step)
	}
}

func TestOnlyADifferenceMakesAClusterUnhealthy(t *testing.T) {
	c, obs := wellCluster()
	st := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status
	if is := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionReplicasConsistent); is.Status != "Unknown" || st.Phase != v1alpha1.PhaseHealthy {
		t.Errorf("a cluster that was never checked is %s with %+v", st.Phase, is)
	}
	exclude(c, v1alpha1.RepairExcluded)
	c.Status.Consistency.Repairs = nil
	if st := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status; st.Phase != v1alpha1.PhaseStalled {
		t.Errorf("a cluster whose instances differ is %s", st.Phase)
	}
}

func TestAnElectionWithAnExcludedReplica(t *testing.T) {
	const way = "lockstep.dev/accept-data-loss=1 lockstep.dev/switchover-to=demo-2"
	accepted := map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
	named := map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
	both := map[string]string{v1alpha1.AnnotationAcceptLoss: "1", v1alpha1.AnnotationSwitchover: "demo-2"}
	ahead := func(o *Observation) { o.Members[1].View.Status.Offset = ptr(int64(950)) }
	lastCopy := func(o *Observation) {
		for _, i := range []int{0, 2} {
			o.Members[i] = with(heardMember(i+1, 0), func(m *Member) {
				m.View.Status.InstanceID, m.View.Status.BootID, m.View.Status.History.ReplicationID = "new-"+m.Name, "new", "other-"+m.Name
			})
		}
	}
	for _, tt := range []struct {
		name        string
		quorum      int32
		change      func(*Observation)
		annotations map[string]string
		want        string // the next primary; empty: the operator waits, and names the way out
	}{
		{"the other replica takes over", 0, func(*Observation) {}, nil, "demo-3"},
		{"also with less data", 0, ahead, nil, "demo-3"},
		{"an earlier switchover does not count", 0, ahead, named, "demo-3"},
		{"it still shows that a quorum's writes are there", 1, func(*Observation) {}, nil, "demo-3"},
		{"writes that only it may have are not given up", 1, ahead, nil, ""},
		{"unless each write is on both replicas", 2, ahead, nil, "demo-3"},
		{"or a person accepts that", 1, ahead, accepted, "demo-3"},
		{"or prefers its data", 1, ahead, both, "demo-2"},
		{"as the last copy it is neither promoted nor wiped", 0, lastCopy, nil, ""},
		{"not by accepting a loss either", 0, lastCopy, accepted, ""},
		{"until a person names it", 0, lastCopy, both, "demo-2"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			if tt.quorum > 0 {
				c, obs = quorumCluster()
				c.Status.SyncReplicas = tt.quorum
			}
			exclude(c, v1alpha1.RepairExcluded)
			lost(&obs)
			c = Elected(c, Step{Epoch: 2, Reason: v1alpha1.FailoverPrimaryUnreachable, Since: ago(time.Minute)}, obs, ago(time.Minute))
			c.Annotations, c.Status.Failover.FromEnded = tt.annotations, string(EndedKernel)
			tt.change(&obs)
			for i := range obs.Members {
				v := &obs.Members[i].View
				if v.FenceTriedAt = testNow; v.Heard(testNow, time.Second) {
					v.Status.Epoch, v.Status.ObeyedEpoch = 2, 2
				}
			}
			switch step := Decide(c, obs, testNow).Step; {
			case tt.want == "" && (step.Kind != StepWait || !strings.Contains(step.Message, way)):
				t.Errorf("got %+v, want to wait with %q", step, way)
			case tt.want != "" && (step.Kind != StepCommit || step.Choice.Name != tt.want):
				t.Errorf("got %+v (%+v), want %s", step, step.Choice, tt.want)
			}
		})
	}
}

func TestAFullResyncComesOnlyFromRightData(t *testing.T) {
	large := func(phase v1alpha1.RepairPhase) (*v1alpha1.LockstepCluster, Observation) {
		c, obs := wellCluster()
		exclude(c, phase)
		primary := obs.Members[0].View.Status
		primary.Volume, primary.Window.WriteBytesPerSecond = &instance.Volume{NextSnapshotBytes: smallCopy}, ptr(0.0)
		return c, obs
	}
	c, obs := large(v1alpha1.RepairResyncing)
	if f := Decide(c, obs, testNow).Follow; len(f) != 1 || f[0].Request.RepairAfter != "check" || f[0].Request.Source == nil || f[0].Request.Source.Host != "10.0.0.3" {
		t.Errorf("the repair is %+v, want it from demo-3", f)
	}
	c.Status.Consistency.Last.Instances[2].Result = v1alpha1.ResultNotCompared
	if f := Decide(c, obs, testNow).Follow; len(f) != 1 || f[0].Request.Source != nil {
		t.Errorf("the repair is %+v, want it from the primary", f)
	}

	c, obs = large(v1alpha1.RepairExcluded)
	obs.Members[2] = with(heardMember(3, 0), func(m *Member) {
		m.View.Status.Epoch, m.View.Status.ObeyedEpoch, m.View.Status.History.ReplicationID = 1, 1, "other"
	})
	if f := Decide(c, obs, testNow).Follow; len(f) != 1 || !f[0].Full || f[0].Request.Source != nil {
		t.Errorf("a new replica is told %+v, want a copy from the primary", f)
	}
}

// A replica that was told to repair itself goes on until another order calls that off, as when writes have come to need its data.
func TestAReplicaIsToldOfEachChangeOfItsRepair(t *testing.T) {
	for _, row := range []struct {
		phase        v1alpha1.RepairPhase
		told, wanted string
	}{
		{v1alpha1.RepairResyncing, "", "check"},
		{v1alpha1.RepairResyncing, "earlier-check", "check"},
		{v1alpha1.RepairResyncing, "check", "check"},
		{v1alpha1.RepairExcluded, "check", ""},
		{v1alpha1.RepairExcluded, "", ""},
	} {
		c, obs := wellCluster()
		exclude(c, row.phase)
		obs.Members[1].View.Followed.RepairAfter = row.told
		orders := Decide(c, obs, testNow).Follow
		if row.told == row.wanted && len(orders) > 0 {
			t.Errorf("%+v: the order is repeated: %+v", row, orders)
		}
		if row.told != row.wanted && (len(orders) != 1 || orders[0].Request.RepairAfter != row.wanted) {
			t.Errorf("%+v: the orders are %+v", row, orders)
		}
	}
}

func TestAnExcludedReplicaBesideABackup(t *testing.T) {
	s := oneStaleVolumeLeft()
	volume := s.startWith(2, "H", 900).View.Status // ahead of the archive
	s.Status.Consistency = &v1alpha1.ConsistencyStatus{
		Repairs: []v1alpha1.ReplicaRepair{{Name: "demo-3", InstanceID: volume.InstanceID, Phase: v1alpha1.RepairExcluded}},
	}
	if step := s.decide().Step; step.Kind != StepWait || !strings.Contains(step.Message, "switchover-to=demo-3") {
		t.Fatalf("before a person has chosen, the step is %+v", step)
	}
	s.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
	s.take(t, StepRestore)
	if r := s.Status.Recovery; r.Instance == "demo-3" || r.SetsAside {
		t.Errorf("the restore would displace the excluded replica's data: %+v", r)
	}
}

// The election waited for an instance that was back already, and named no way out.
func TestAnExcludedInstanceIsOfferedAgainIfItRestartsAfterItsPromotion(t *testing.T) {
	c, obs := wellCluster()
	exclude(c, v1alpha1.RepairExcluded)
	c.Status.Primary, c.Status.PrimaryInstanceID, c.Status.PrimaryBootID = "demo-2", "id-demo-2", "an earlier boot"
	if way := newReport(c, obs, testNow).words.wayWithExcluded(); !strings.Contains(way, v1alpha1.AnnotationSwitchover+"=demo-2") {
		t.Errorf("the way out is %q", way)
	}
}
