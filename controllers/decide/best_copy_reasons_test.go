package decide

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func TestEachReasonToRestoreTheArchive(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*setting)
		want   copyVerdict
	}{
		{"all volumes are new", func(s *setting) { *s = settingWith(allVolumesLost) }, restoreAllDataLost},
		{"an earlier operator has found the volume stale", func(s *setting) {
			s.take(t, StepRestore)
			s.Archive = control.End{}
		}, restoreAlreadyDecided},
		{"the archive ends in an unknown history", func(s *setting) { s.Archive.Position.ID = "I" }, restoreUnknownHistory},
		{"the primary is away, and the replica was disconnected long before", func(s *setting) {
			s.primaryIsAway()
			s.followedUntil(time.Minute)
		}, restoreChoiceIsStale},
		{"the primary's volume is lost", func(*setting) {}, restoreArchiveHasMore},
		{"the archiver does not report", func(s *setting) {
			s.Archive, s.Status.Failover.StartedAt = control.End{}, metav1.NewMicroTime(ago(archiverGrace))
			s.Members[2].View.BootHeardAt = ago(archiverGrace)
		}, restoreEndUnknown},
	} {
		s := oneStaleVolumeLeft()
		tt.change(&s)
		choice := &Choice{Name: "demo-3", Offset: *s.Members[2].View.Status.Offset, Standing: StandingUnrelated}
		if got := newDataSource(s.LockstepCluster, s.Observation, testNow).bestCopy(choice); got != tt.want {
			t.Errorf("%s: verdict %d, want %d", tt.name, got, tt.want)
		}
		if step := s.decide().Step; step.Kind != StepRestore && step.Why != WhyRestoring {
			t.Errorf("%s: the step is %+v, want a restore", tt.name, step)
		}
	}
}
