package decide

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// oneStaleVolumeLeft: demo-3 is back with 600 bytes of the history H, the other volumes are new, and the archive has 800.
func oneStaleVolumeLeft() setting {
	s := settingWith(allVolumesLost)
	s.Status.Failover.StartedAt = metav1.NewMicroTime(ago(5 * time.Second))
	s.startWith(2, "H", 600)
	s.Archive = control.End{Position: control.Position{ID: "H", Offset: 800}, AsOf: ago(time.Minute), AskedAt: ago(time.Second)}
	return s
}

// followedUntil makes demo-3 a replica that has lived on, and has last acknowledged some time ago.
func (s setting) followedUntil(age time.Duration) {
	st := s.Members[2].View.Status
	st.Role, st.RoleEpoch, st.LastAckAgeMillis = instance.RoleReplica, 1, ptr(age.Milliseconds())
}

func (s setting) primaryIsAway() {
	s.Members[0].View = View{Failure: instance.FailureRefused, FenceTriedAt: testNow}
	s.Status.Failover.FromEnded = string(EndedContainer)
}

func TestTheBestCopyWins(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*setting)
		kind   StepKind
		why    Why
	}{
		{"an archive that has more is restored", func(*setting) {}, StepRestore, ""},
		{"a volume that has as much leads", func(s *setting) { s.startWith(2, "H", 800) }, StepCommit, ""},
		{"so does one that lacks only a heartbeat", func(s *setting) {
			s.startWith(2, "H", 766)
			s.Archive.IdleBytes = 34
		}, StepCommit, ""},
		{"but not one that lacks a byte of the last write", func(s *setting) {
			s.startWith(2, "H", 765)
			s.Archive.IdleBytes = 34
		}, StepRestore, ""},
		{"an idle history still wins against a divergent tail", func(s *setting) {
			s.startWith(2, "G", 2000)
			s.Archive.IdleBytes = 400
		}, StepRestore, ""},
		{"an archive that never had a base has nothing to restore", func(s *setting) {
			s.Archive = control.Status{Archived: s.Archive.Position, Pending: true, NoBaseYet: true}.End(s.Archive.AskedAt)
		}, StepCommit, ""},
		{"a volume from before the last failover is stale", func(s *setting) { s.startWith(2, "G", 400) }, StepRestore, ""},
		{"also with a long tail that the cluster never had", func(s *setting) { s.startWith(2, "G", 2000) }, StepRestore, ""},
		{"and from two failovers ago", func(s *setting) {
			s.Status.Ancestors = []v1alpha1.Ancestor{{ID: "F", Through: 200}, {ID: "G", Through: 500}}
			s.startWith(2, "F", 100)
		}, StepRestore, ""},
		{"an archive's abandoned branch counts only up to the fork", func(s *setting) { s.Archive.Position = control.Position{ID: "G", Offset: 2000} }, StepCommit, ""},
		{"data that a person has brought is not displaced", func(s *setting) { s.startWith(2, "X", 100) }, StepCommit, ""},
		{"a person may call the restore off", func(s *setting) { s.Annotations = map[string]string{v1alpha1.AnnotationSkipRestore: "1"} }, StepCommit, ""},
		{"a report from before the loss may be behind", func(s *setting) {
			s.Archive.Position.Offset, s.Archive.AskedAt = 600, ago(time.Minute)
		}, StepWait, WhyArchiver},
		{"as may one with writes to upload", func(s *setting) { s.Archive.Position.Offset, s.Archive.Pending = 600, true }, StepWait, WhyArchiver},
		{"without any report, a restore finds out", func(s *setting) {
			s.Archive, s.Status.Failover.StartedAt = control.End{}, metav1.NewMicroTime(ago(archiverGrace))
			s.Members[2].View.BootHeardAt = ago(archiverGrace)
		}, StepRestore, ""},
		{"a connected replica does not wait for the archiver", func(s *setting) {
			s.Archive = control.End{}
			s.followedUntil(5 * time.Second)
		}, StepCommit, ""},
		{"an ordinary failover does not wait for the store", func(s *setting) {
			s.primaryIsAway()
			s.followedUntil(5 * time.Second)
		}, StepCommit, ""},
		{"a replica that was cut off long before loses", func(s *setting) {
			s.primaryIsAway()
			s.followedUntil(time.Minute)
		}, StepRestore, ""},
	} {
		s := oneStaleVolumeLeft()
		tt.change(&s)
		if step := s.decide().Step; step.Kind != tt.kind || step.Why != tt.why {
			t.Errorf("%s: the step is %+v", tt.name, step)
		}
	}
}

func TestAnEmptyInstanceRestoresBesideTheStaleOne(t *testing.T) {
	s := oneStaleVolumeLeft()
	s.take(t, StepRestore)
	s.Archive = control.End{} // the next operator knows nothing of it
	if d := s.decide(); d.Step.Why != WhyRestoring || d.DeletePod == nil || d.DeletePod.Name != "demo-1" || s.Status.Recovery.SetsAside {
		t.Fatalf("the decision is %+v", d)
	}
	s.Members[0].View, s.Members[0].Pod = View{}, Pod{State: PodPending, UID: "seeded", Seed: s.healingSeed(control.Result{Outcome: control.StoreUnreachable})}
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonRestoreFailing, "lockstep.dev/skip-restore=1")
	s.startWith(0, "H", 800).Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored})
	if s.take(t, StepCommit); s.Status.Primary != "demo-1" || s.Status.Recovery.Phase != v1alpha1.RecoveryRestored {
		t.Errorf("%s leads, and the report is %+v", s.Status.Primary, s.Status.Recovery)
	}
}

func TestARestoreThatEndsInAnEarlierHistoryStillWins(t *testing.T) {
	s := oneStaleVolumeLeft()
	s.startWith(2, "G", 300)
	s.Archive.Position = control.Position{ID: "G", Offset: 550}
	s.take(t, StepRestore)
	s.startWith(0, "G", 550).Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored})
	if s.take(t, StepCommit); s.Status.Primary != "demo-1" {
		t.Errorf("%s leads", s.Status.Primary)
	}
}

// The status is from a backup of etcd, and has missed the failover that began the history I.
func TestARestoreComparesAVolumeWithAnArchiveOfAnUnknownHistory(t *testing.T) {
	later := control.Position{ID: "I", Offset: 700}
	comparing := func() setting {
		s := oneStaleVolumeLeft()
		s.Archive.Position = later
		s.take(t, StepRestore)
		if r := s.Status.Recovery; r.StaleHistory != "H" || *r.StaleOffset != 600 {
			t.Fatalf("the restore is told %+v", r)
		}
		return s
	}
	s := comparing()
	s.startWith(0, "I", 700).Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored, Position: later})
	s.take(t, StepCommit)
	if s.Status.Primary != "demo-1" {
		t.Errorf("the archive was ahead, and %s leads", s.Status.Primary)
	}

	s = comparing()
	s.Members[0].Pod.Seed = s.healingSeed(control.Result{Outcome: control.Empty})
	s.take(t, StepCommit)
	if s.Status.Primary != "demo-3" {
		t.Errorf("the archive was not ahead, and %s leads", s.Status.Primary)
	}
}

// Under a new UID and an old status, the cluster's own volume counted as foreign data, and led although the archive had more.
func TestARestoredResourceStillComparesItsVolumesWithTheArchive(t *testing.T) {
	later := control.Position{ID: "J", Offset: 700}
	giveVolume := func(s setting, i int, history, uid string, offset int64) {
		st := s.startWith(i, history, offset).View.Status
		st.ClusterUID, st.Copy = uid, &instance.CopyState{}
	}
	restoredResource := func() setting {
		s := oneStaleVolumeLeft()
		s.UID, s.Archive.Position = "restored", later
		giveVolume(s, 2, "I", "first", 900)
		return s
	}
	for _, tt := range []struct {
		name            string
		archiverReports bool
		outcome         control.Outcome
		primary         string
	}{
		{"the archive continues the volume", true, control.Restored, "demo-1"},
		{"it does, and the archiver is silent", false, control.Restored, "demo-1"},
		{"the volume is another cluster's", true, control.Empty, "demo-3"},
		{"it is, and the archiver is silent", false, control.Empty, "demo-3"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := restoredResource()
			if !tt.archiverReports {
				s.Archive, s.Status.Failover.StartedAt = control.End{}, metav1.NewMicroTime(ago(archiverGrace))
				s.Members[2].View.BootHeardAt = ago(archiverGrace)
			}
			s.take(t, StepRestore)
			if r := s.Status.Recovery; r.StaleHistory != "I" || *r.StaleOffset != 900 {
				t.Fatalf("the restore is told %+v", r)
			}
			result := control.Result{Outcome: tt.outcome}
			if tt.outcome == control.Restored {
				result.Position = later
				s.startWith(0, later.ID, later.Offset)
			}
			s.Members[0].Pod.Seed = s.healingSeed(result)
			s.take(t, StepCommit)
			if s.Status.Primary != tt.primary {
				t.Errorf("%s leads", s.Status.Primary)
			}
		})
	}
	t.Run("an archive that the status knows cannot continue the volume", func(t *testing.T) {
		s := restoredResource()
		s.Archive.Position.ID = "H"
		s.take(t, StepCommit)
	})
	t.Run("a volume that comes back with more than the archive wins", func(t *testing.T) {
		s := restoredResource()
		s.take(t, StepRestore)
		s.startWith(0, later.ID, later.Offset).Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored, Position: later})
		giveVolume(s, 1, later.ID, "first", later.Offset+50)
		s.take(t, StepCommit)
		if s.Status.Primary != "demo-2" {
			t.Errorf("%s leads", s.Status.Primary)
		}
	})
	t.Run("only the compared volume sets its data aside", func(t *testing.T) {
		s := restoredResource()
		giveVolume(s, 0, "I", "first", 600)
		giveVolume(s, 1, "I", "first", 600)
		s.take(t, StepRestore)
		if r := s.Status.Recovery; r.Instance != "demo-3" || !r.SetsAside {
			t.Errorf("the restore is told %+v", r)
		}
	})
}

func TestWhenAllVolumesAreStaleOneSetsItsDataAside(t *testing.T) {
	allStale := func() setting {
		s := oneStaleVolumeLeft()
		s.startWith(0, "H", 600)
		s.startWith(1, "H", 550)
		return s
	}
	s := allStale()
	s.take(t, StepRestore)
	if d := s.decide(); d.DeletePod == nil || d.DeletePod.Name != "demo-1" || !s.Status.Recovery.SetsAside {
		t.Fatalf("the decision is %+v", d)
	}
	restored := control.Result{Outcome: control.Restored, Position: s.Archive.Position}
	s.Members[0].Pod.Seed = s.healingSeed(restored)
	if step := s.decide().Step; step.Why != WhyRestoring {
		t.Fatalf("with the status of the pod before: %+v", step)
	}
	s.startWith(0, "H", 800).Pod.Seed = s.healingSeed(restored)
	if s.take(t, StepCommit); !strings.Contains(strings.Join(s.Status.Recovery.Warnings, ""), "displaced-600") {
		t.Errorf("the report is %+v", s.Status.Recovery)
	}

	t.Log("ephemeral data would go with its pod, so it leads, and the report names the archive")
	s = allStale()
	for i := range s.Members {
		s.Members[i].Claim = ClaimEphemeral
	}
	if s.take(t, StepCommit); s.Status.Recovery.Phase != v1alpha1.RecoveryArchiveAhead || !strings.Contains(s.Status.Recovery.Message, "restore-keys demo -n default --history H") {
		t.Errorf("the report is %+v", s.Status.Recovery)
	}
}

func TestAnOfferToAcceptALossFirstNamesEveryCopy(t *testing.T) {
	for _, quorum := range []bool{false, true} {
		s := oneStaleVolumeLeft()
		if quorum {
			s.Spec.Durability.Mode, s.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
		}
		s.Status.Failover.StartedAt = metav1.NewMicroTime(ago(time.Minute))
		s.Members[2].View = View{Failure: instance.FailureRefused, FenceTriedAt: testNow}
		s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "the backup is then restored")
		s.Status.Failover.FromEnded = string(EndedContainer)
		s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused,
			"may have the writes: demo-3. The backup has the writes before "+s.Archive.AsOf.UTC().Format(time.RFC3339)+". To restore the backup")
		s.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
		s.take(t, StepRestore)
		s.startWith(0, "G", 550).Pod.Seed = s.healingSeed(control.Result{Outcome: control.Restored})
		s.take(t, StepCommit)
	}
}

func TestQuorumAsksBeforeTheArchiveWins(t *testing.T) {
	s := oneStaleVolumeLeft()
	s.Spec.Durability.Mode, s.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
	s.Status.Failover.StartedAt = metav1.NewMicroTime(ago(time.Minute))
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "The backup has the writes before")
	s.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
	s.take(t, StepRestore)
}

func TestARecreatedClusterPrefersItsArchiveToAStaleVolume(t *testing.T) {
	s := settingWith(allVolumesLost)
	s.Status = v1alpha1.LockstepClusterStatus{}
	s.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: &v1alpha1.ArchiveSource{Source: "s3://backups", IfEmpty: v1alpha1.IfEmptyCreate}}}
	s.startWith(2, "H", 600)
	first := s.startWith(0, "copy", 800)
	first.View.Status.Epoch, first.Pod.Seed.Result = 0, &control.Result{Outcome: control.Restored, Position: control.Position{ID: "H", Offset: 800}}
	first.View.Status.ObeyedEpoch = first.View.Status.Epoch
	if step := s.decide().Step; step.Kind != StepElect || step.Target != "demo-1" {
		t.Errorf("the step is %+v", step)
	}
}

// The stale volume could not set its data aside, because its claim would go with its pod. So it became the primary.
func TestAStaleVolumeDoesNotWinBecauseNoInstanceCanRestoreYet(t *testing.T) {
	for trouble, change := range map[string]func(setting, *Member){
		"have lost their volumes": func(_ setting, m *Member) {
			m.Claim, m.View = ClaimLost, View{Failure: instance.FailureRefused, FenceTriedAt: testNow}
		},
		"are empty and out of reach": func(_ setting, m *Member) { m.Liveness = liveness.Silent },
		"are empty and fenced":       func(s setting, m *Member) { s.Spec.FencedInstances = append(s.Spec.FencedInstances, m.Name) },
	} {
		s := oneStaleVolumeLeft()
		s.Members[2].Claim = ClaimDeleted
		change(s, &s.Members[0])
		change(s, &s.Members[1])
		step := newElection(s.LockstepCluster, s.Observation, testNow).withRecovery(Step{Kind: StepCommit, Choice: &Choice{
			Name: "demo-3", History: "H", Offset: 600, Standing: StandingSame,
		}})
		if step.Kind != StepRestore || step.Target != "demo-1" || step.SetsAside {
			t.Errorf("the other instances %s, and the step is %+v", trouble, step)
		}
	}
}
