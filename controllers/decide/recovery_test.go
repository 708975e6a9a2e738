package decide

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// startWith gives an instance a new volume and a fenced process.
func (s setting) startWith(i int, history string, offset int64) *Member {
	m := heardMember(i+1, offset)
	st := m.View.Status
	st.InstanceID, st.BootID, st.Role, st.RoleEpoch, st.History.ReplicationID = "new-"+m.Name, "new", instance.RoleUnassigned, 0, history
	st.LastAckAgeMillis = nil
	s.Members[i] = m
	return &s.Members[i]
}

// take stores the next step, which has to be of a kind.
func (s setting) take(t *testing.T, kind StepKind) {
	t.Helper()
	switch step := s.decide().Step; {
	case step.Kind != kind:
		t.Fatalf("the step is %+v, want %s", step, kind)
	case kind == StepRestore:
		*s.LockstepCluster = *Restoring(s.LockstepCluster, step)
	default:
		*s.LockstepCluster = *Committed(s.LockstepCluster, step, s.Observation, testNow, testNow)
	}
}

func allVolumesLost(s setting) {
	s.Spec.Backup = &v1alpha1.BackupSpec{Destination: "s3://backups"}
	for i := range s.Members {
		s.startWith(i, "empty", 0)
	}
	s.Status.Epoch, s.Status.Primary = 2, ""
	s.Status.Failover = &v1alpha1.FailoverProgress{
		Epoch: 2, Phase: v1alpha1.FailoverElecting, From: "demo-1", FromEpoch: 1, FromInstanceID: "id-demo-1", FromBootID: "boot-demo-1",
	}
	s.Status.Failover.FromEnded = string(endedHow(OldPrimary{Name: "demo-1", InstanceID: "id-demo-1", BootID: "boot-demo-1", Epoch: 1}, s.Members))
}

func (s setting) healingSeed(r control.Result) Seed {
	return Seed{ID: desired.HealingSeed(s.LockstepCluster, "demo-1"), FromArchive: true, Result: &r}
}

func TestAClusterThatHasLostAllVolumesRestoresItsArchive(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.take(t, StepRestore)
	if d := s.decide(); d.Step.Why != WhyRestoring || d.DeletePod == nil || d.DeletePod.Name != "demo-1" || s.reported().Phase != v1alpha1.PhaseRestoring {
		t.Fatalf("before the restore: %+v", d)
	}
	s.Members[0].Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored, Position: control.Position{ID: "H", Offset: 800}})
	if step := s.decide().Step; step.Why != WhyRestoring {
		t.Fatalf("with the status of the pod before: %+v", step)
	}
	m := s.startWith(0, "H", 800)
	m.Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored, Archive: "a1", Time: ago(time.Minute), Warnings: []string{"of namespace other"}})
	m.View.Status.Memory = &instance.Memory{UsedBytes: 200, MaxBytes: 100, EvictedKeys: 282}
	s.take(t, StepCommit)
	r := s.reported().Recovery
	if r.Phase != v1alpha1.RecoveryRestored || r.Archive != "a1" || *r.Keys != 800 || r.EvictedKeys != 282 || len(r.Warnings) != 2 || !strings.Contains(r.Message, "were lost") {
		t.Errorf("the report is %+v", r)
	}
	if got := Ancestors(&s.Status); got != "H/800/reloaded" {
		t.Errorf("the ancestors are %q", got)
	}
}

func TestASelfRestoreThatNeedsNobodyIsNotStalled(t *testing.T) {
	s := settingWith(allVolumesLost)
	for i := range s.Members {
		s.Members[i].View, s.Members[i].Pod = View{}, Pod{State: PodPending, CreatedAt: ago(time.Second)}
	}
	for i := range s.Members {
		s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonNotStalled, "")
		s.startWith(i, "empty", 0)
	}
	s.take(t, StepRestore)
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonNotStalled, "")
}

func TestASelfRestoreThatWaitsForLostNodesIsStalled(t *testing.T) {
	s := settingWith(allVolumesLost)
	for i := range s.Members {
		s.Members[i].View, s.Members[i].Pod.NodeLost = View{FenceTriedAt: testNow}, true
	}
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "unreachable")
}

func TestAFailingRestoreWaitsUntilAPersonStartsEmpty(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Annotations = map[string]string{v1alpha1.AnnotationStartEmpty: "7"} // of another loss
	s.take(t, StepRestore)
	s.Members[0].View, s.Members[0].Pod = View{}, Pod{State: PodPending, UID: "seeded", Seed: s.healingSeed(control.Result{Outcome: control.StoreUnreachable})}
	s.Status.Hibernated = true // waking must not hide the failure
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonRestoreFailing, "kubectl annotate lsc demo -n default --overwrite lockstep.dev/start-empty=1")
	s.Annotations[v1alpha1.AnnotationStartEmpty] = "1"
	if d := s.decide().DeletePod; d == nil || d.UID != "seeded" {
		t.Errorf("the deletion is %+v", d)
	}
	s.startWith(0, "empty", 0)
	if s.take(t, StepCommit); s.Status.Recovery.Phase != v1alpha1.RecoveryStartedEmpty {
		t.Errorf("the report is %+v", s.Status.Recovery)
	}
}

func TestAVolumeThatComesBackEndsTheRestore(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.take(t, StepRestore)
	s.startWith(2, "H", 900)
	s.Archive = control.End{Position: control.Position{ID: "H", Offset: 800}, AskedAt: testNow}
	if s.take(t, StepCommit); s.Status.Primary != "demo-3" || s.Status.Recovery != nil {
		t.Errorf("%s leads, and the report is %+v", s.Status.Primary, s.Status.Recovery)
	}
}

func TestACacheGoesOnEmptyAndSaysSo(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Spec.Backup, s.Spec.Storage.Ephemeral = nil, true
	if s.take(t, StepCommit); s.Status.Recovery.Phase != v1alpha1.RecoveryStartedEmpty {
		t.Errorf("the report is %+v", s.Status.Recovery)
	}
}

func TestQuorumAsksBeforeItRestores(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Spec.Durability.Mode, s.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "To restore the backup")
	s.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
	s.take(t, StepRestore)
}

func TestTheLastingManifestPrefersVolumesToTheArchive(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Status = v1alpha1.LockstepClusterStatus{}
	s.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: &v1alpha1.ArchiveSource{Source: "s3://backups", IfEmpty: v1alpha1.IfEmptyCreate}}}
	s.startWith(1, "H", 900)
	for history, outcome := range map[string]control.Outcome{"H": control.Kept, "copy": control.Restored} {
		first := s.startWith(0, history, 800)
		first.Pod.Seed.Result = &control.Result{Outcome: outcome, Position: control.Position{ID: "H", Offset: 800}}
		if outcome == control.Restored {
			first.View.Status.Epoch, first.View.Status.ObeyedEpoch = 0, 0
		}
		if step := s.decide().Step; step.Kind != StepElect || step.Target != "demo-2" {
			t.Errorf("%s: the step is %+v", outcome, step)
		}
	}
}

func TestTheAncestorsAfterAnElection(t *testing.T) {
	for _, tt := range []struct {
		history   string
		offset    int64
		following bool
		want      string
	}{
		{"H", 700, true, "G/500/failover H/700/failover"},
		{"G", 400, true, "G/500/failover H/400/failover"},
		{"H", 850, false, "G/500/failover H/850/failover"},
		{"H", 849, false, "G/500/failover H/849/reloaded"},
		{"G", 600, false, "G/600/reloaded"},
		{"X", 600, false, "X/600/reloaded"},
	} {
		s := settingWith(allVolumesLost)
		s.Spec.Backup = nil
		s.Status.Ancestors = []v1alpha1.Ancestor{{ID: "G", Through: 500}}
		old := &s.Members[0].View
		old.LastBoot, old.Watermark = heardMember(1, 900).View.Status, Watermark{History: instance.History{ReplicationID: "H"}, Offset: 850}
		if st := s.startWith(1, tt.history, tt.offset).View.Status; tt.following {
			st.Role, st.CaughtUp = instance.RoleReplica, true
		}
		if s.take(t, StepCommit); Ancestors(&s.Status) != tt.want {
			t.Errorf("%+v: %s", tt, Ancestors(&s.Status))
		}
	}
}

func TestAFollowerSaysWhyItNeedsAPerson(t *testing.T) {
	origin := v1alpha1.OriginSpec{Host: "east", Port: 6379, PasswordSecret: &corev1.SecretKeySelector{Key: "password"}}
	origin.PasswordSecret.Name = "east-app"
	for field, follow := range map[string]func(setting){
		"spec.standby": func(s setting) {
			s.Spec.Standby, s.Status.Standby = &v1alpha1.StandbySpec{OriginSpec: origin}, &v1alpha1.StandbyStatus{Phase: v1alpha1.StandbyFollowing, Source: "east:6379"}
		},
		"spec.bootstrap": func(s setting) {
			s.Spec.Bootstrap, s.Status.Bootstrap = &v1alpha1.BootstrapSpec{ReplicaOf: &origin}, &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing}
		},
	} {
		s := settingWith(follow)
		s.Members[0].View.Status.Origin = &instance.OriginState{Refusal: "it is unrelated"}
		s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonHistoryDiverged, field+".discardHistory to H")
		s.Members[0].View.Status.Origin = &instance.OriginState{LoginRefused: true}
		s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonPasswordRefused, "Secret east-app")
	}
}

func TestAPrimaryThatIsBackWithANewVolumeIsNotWaitedFor(t *testing.T) {
	s := settingWith(func(s setting) { lost(&s.Observation) })
	v := &s.startWith(0, "empty", 0).View
	v.LastBoot, v.ConfirmedAt, v.Status.Epoch = heardMember(1, 901).View.Status, testNow, 0
	v.Status.ObeyedEpoch = v.Status.Epoch
	if step := s.decide().Step; step.Kind != StepElect {
		t.Errorf("the step is %+v", step)
	}
}

func TestARestoreWithALostTailIsNoOutsider(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.take(t, StepRestore)
	m := s.startWith(0, "G", 600)
	m.View.Status.Epoch, m.Pod.Seed = 0, s.healingSeed(control.Result{Outcome: control.Restored})
	m.View.Status.ObeyedEpoch = m.View.Status.Epoch
	if step := s.decide().Step; step.Kind != StepFence {
		t.Errorf("the step is %+v", step)
	}
	s.Annotations = map[string]string{v1alpha1.AnnotationStartEmpty: "1"}
	s.startWith(1, "G", 100)
	if step := s.decide().Step; step.Kind != StepFence {
		t.Errorf("called off too late: the step is %+v", step)
	}
}

func TestARecreatedClusterNamesTheHistoryThatItHasRestored(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Status = v1alpha1.LockstepClusterStatus{Epoch: 2, Failover: &v1alpha1.FailoverProgress{Epoch: 2, Phase: v1alpha1.FailoverElecting}}
	s.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: &v1alpha1.ArchiveSource{}}}
	s.startWith(0, "copy", 800).Pod.Seed.Result = &control.Result{Outcome: control.Restored, Position: control.Position{ID: "H", Offset: 800}}
	if s.take(t, StepCommit); Ancestors(&s.Status) != "H/800/reloaded copy/800/reloaded" || s.Status.Recovery.Epoch != 0 {
		t.Errorf("the ancestors are %q, and the report is %+v", Ancestors(&s.Status), s.Status.Recovery)
	}
}

func TestAMigrationPutsNoEmptyInstanceOverTheLastCopy(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Spec.Bootstrap, s.Status.Bootstrap = &v1alpha1.BootstrapSpec{ReplicaOf: &v1alpha1.OriginSpec{}}, &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing}
	s.startWith(2, "H", 900).View.HeardAt = ago(time.Minute)
	if step := s.decide().Step; step.Why != WhyNoCandidate {
		t.Errorf("the step is %+v", step)
	}
}

func TestARestoreThatWasCalledOffTooLateIsNoFailover(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.take(t, StepRestore)
	m := s.startWith(0, "H", 800)
	m.Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored})
	m.View.LastBoot, m.View.Watermark = heardMember(1, 900).View.Status, Watermark{History: instance.History{ReplicationID: "H"},
		Offset: 700}
	s.Annotations = map[string]string{v1alpha1.AnnotationStartEmpty: "1"}
	if s.take(t, StepCommit); Ancestors(&s.Status) != "H/800/reloaded" || s.Status.Recovery.Phase != v1alpha1.RecoveryRestored {
		t.Errorf("the ancestors are %q, and the report is %+v", Ancestors(&s.Status), s.Status.Recovery)
	}
}
