package decide

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// setting is a cluster with what is observed of it.
type setting struct {
	*v1alpha1.LockstepCluster
	Observation
}

// settingWith is a well cluster with 1Gi of memory and 2Gi of volume, after a change.
func settingWith(change func(setting)) setting {
	c, obs := wellCluster()
	primary := &obs.Members[0]
	primary.Pod.Live, primary.Pod.MemoryLimit = true, 1<<30
	primary.View.Status.Volume = &instance.Volume{SizeBytes: 2 << 30, FreeBytes: 2 << 30}
	primary.View.Status.Memory = &instance.Memory{MaxBytes: 567 << 20}
	s := setting{c, obs}
	change(s)
	return s
}

func (s setting) writes(miBPerSecond float64) *instance.Status {
	st := s.Members[0].View.Status
	st.Window.WriteBytesPerSecond = ptr(miBPerSecond * (1 << 20))
	return st
}

func (s setting) newClass() {
	for i := range s.Members {
		s.Members[i].Volume.Outdated = true
	}
}

func TestTheSizeOfTheBacklog(t *testing.T) {
	for _, tt := range []struct {
		name         string
		change       func(setting)
		memory, disk int64 // MiB
	}{
		{"a low rate needs nothing", func(s setting) { s.writes(0.2) }, 0, 0},
		{"ten times as much does", func(s setting) { s.writes(2) }, 0, 256},
		{"it stays after a burst", func(s setting) { s.writes(0); s.Status.Backlog.DiskBytes = 256 << 20 }, 0, 256},
		{"the volume bounds it", func(s setting) { s.writes(100) }, 0, 1024},
		{"the data comes first", func(s setting) {
			s.writes(100).Volume.NextSnapshotBytes = 700 << 20
			s.Status.Backlog.DiskBytes = 1 << 30
		}, 0, 0},
		{"the user's size stays", func(s setting) { s.writes(2); s.Spec.Replication.Backlog.Disk = resource.MustParse("64Mi") }, 0, 0},
		{"without a volume it borrows memory", func(s setting) { s.writes(2); s.Spec.Storage.Ephemeral = true }, 128, 0},
		{"and returns it", func(s setting) {
			s.writes(2).Memory.UsedBytes, s.Spec.Storage.Ephemeral, s.Status.Backlog.MemoryBytes = 400<<20, true, 128<<20
		}, 0, 0},
	} {
		s := settingWith(tt.change)
		if got := Backlog(s.LockstepCluster, s.Observation, testNow); got.MemoryBytes != tt.memory<<20 || got.DiskBytes != tt.disk<<20 {
			t.Errorf("%s: %+v, want %dMi and %dMi", tt.name, got, tt.memory, tt.disk)
		}
	}
}

func TestWhatAConditionTellsAPlatform(t *testing.T) {
	for _, tt := range []struct {
		change             func(setting)
		kind, reason, text string
	}{
		{func(s setting) { s.Members[0].Pod.Outdated = true }, v1alpha1.ConditionReady, v1alpha1.ReasonReplacingPods, "demo-1"},
		{func(s setting) { s.Members[1].Pod.Zone, s.Members[2].Pod.Zone = "b", "b" }, v1alpha1.ConditionReplicationHealthy, v1alpha1.ReasonReplicasShareZone, "demo-2, demo-3 are in the zone b"},
		{func(s setting) { s.Members[1].Pod.Zone, s.Members[2].Pod.Zone = "b", "c" }, v1alpha1.ConditionReplicationHealthy, v1alpha1.ReasonAllReplicasConnected, ""},
		{func(s setting) { s.Spec.Durability.MinSyncReplicas = ptr(int32(1)) }, v1alpha1.ConditionQuorumSatisfied, v1alpha1.ReasonQuorumNotAsked, "has no effect"},
		{func(s setting) { s.Spec.FencedInstances = []string{"2"} }, v1alpha1.ConditionStalled, v1alpha1.ReasonSpecInvalid, `no instance "2"`},
		{func(s setting) { s.writes(30).Window.CapacityBytes = 1 << 30 },
			v1alpha1.ConditionBacklogSufficient, v1alpha1.ReasonWindowTooShort, "spec.storage.size"},
		{func(s setting) { s.writes(0.5).Offset = ptr(int64(50 << 20)) },
			v1alpha1.ConditionBacklogSufficient, v1alpha1.ReasonReplicaNearEnd,
			"the backlog (64Mi) covers 2m8s of writes at 512Ki/s, and demo-2 is 50Mi behind"},
	} {
		s := settingWith(tt.change)
		got := meta.FindStatusCondition(Reported(s.LockstepCluster, s.Observation, Decision{}, nil, testNow).Status.Conditions, tt.kind)
		if got.Reason != tt.reason || !strings.Contains(got.Message, tt.text) {
			t.Errorf("%s is %s: %s; want %s with %q", tt.kind, got.Reason, got.Message, tt.reason, tt.text)
		}
	}
}

func TestWhoIsStoppedOrRebuiltNext(t *testing.T) {
	hibernate := func(s setting) { s.Spec.Hibernated, s.Status.Hibernated = true, true }
	for _, tt := range []struct {
		name   string
		change func(setting)
		want   string
	}{
		{"a hibernation begins with the primary", hibernate, "demo-1"},
		{"the replicas stay while it hands them its last writes", func(s setting) { hibernate(s); s.Members[0].Pod.Deleting = true }, ""},
		{"a volume that would go with its pod stays", func(s setting) { hibernate(s); s.Members[0].Claim = ClaimDeleted }, ""},
		{"a fenced primary hands over first", func(s setting) { s.Spec.FencedInstances = []string{"demo-1"} }, ""},
		{"a new class begins with a replica", setting.newClass, "demo-2"},
		{"the next waits for it", func(s setting) { s.newClass(); s.Members[1].Pod.Deleting = true }, ""},
		{"also when only its claim shows that it goes", func(s setting) { s.newClass(); s.Members[1].Claim = ClaimDeleted }, ""},
		{"no volume goes without a primary", func(s setting) { s.newClass(); lost(&s.Observation) }, ""},
		{"somebody else's claim is not resynced", func(s setting) {
			s.Annotations, s.Members[1].Volume.Bytes = map[string]string{v1alpha1.AnnotationResync: "demo-2"}, 1<<30
		}, ""},
	} {
		s, got := settingWith(tt.change), ""
		if d := PodToDelete(s.LockstepCluster, s.Observation, testNow); d != nil {
			got = d.Name
		}
		if got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAWakingClusterGoesOnIfReplicasHoldEachWriteAndThePrimaryFindsNoNode(t *testing.T) {
	s := settingWith(func(s setting) {
		s.Status.Hibernated = true
		s.Members[0].Pod, s.Members[0].View = Pod{State: PodPending, Unschedulable: "0/3 nodes are available"}, View{}
	})
	if step := s.decide().Step; step.Why != WhyHibernated {
		t.Errorf("in mode Async: %+v", step)
	}
	inQuorum(s)
	if step := s.decide().Step; step.Why == WhyHibernated {
		t.Errorf("in mode Quorum: %+v", step)
	}
}

func TestAWakingClusterWaitsForItsLastPrimary(t *testing.T) {
	s := settingWith(func(s setting) { s.Status.Hibernated = true; lost(&s.Observation) })
	if step := Decide(s.LockstepCluster, s.Observation, testNow).Step; step.Why != WhyHibernated {
		t.Errorf("%+v", step)
	}
	s.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
	if step := Decide(s.LockstepCluster, s.Observation, testNow).Step; step.Kind != StepElect {
		t.Errorf("with another one named: %+v", step)
	}
}

func TestAQuorumVouchesForAcknowledgedWritesUnlessALossWasAccepted(t *testing.T) {
	for accepted, want := range map[string]bool{"": true, "1": false} {
		c, obs := wellCluster()
		c.Spec.Durability.Mode, c.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
		c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: accepted}
		standing := lineageOf(&c.Status).standingOf("id-demo-2", obs.Members[1].View.Status.History, 800)
		c = Elected(c, Step{Epoch: 2, Since: testNow}, obs, testNow)
		c = Committed(c, Step{Choice: &Choice{Name: "demo-2", Offset: 800, Standing: standing}}, obs, testNow, testNow)
		if r := Completed(c, obs, testNow, testNow, testNow).Status.LastFailover; r.AcknowledgedWritesKept != want || *r.BytesLost != 100 {
			t.Errorf("accepted %q: %+v", accepted, r)
		}
	}
}

func TestASavedTailCorrectsALossThatWasNotKnown(t *testing.T) {
	old := follower(2)
	old.View.Status.TailBytes = 693
	if r := corrected(&v1alpha1.FailoverReport{Epoch: 1, FromBootID: "before the power loss"}, old); r.BytesLost == nil || *r.BytesLost != 693 {
		t.Errorf("%+v", r)
	}
}
