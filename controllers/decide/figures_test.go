package decide

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The figures and details that reports and records carry.

func TestAMistakeInTheUsersIsNamedOnce(t *testing.T) {
	c, obs := wellCluster()
	obs.Users.Version = "1"
	for _, m := range obs.Members {
		m.View.Status.Users = &instance.UsersState{Version: "1", Mistakes: []instance.UserMistake{{User: "ann", Message: "no such rule"}}}
	}
	got := conditionOf(c, obs, v1alpha1.ConditionUsersReady)
	if got.Reason != v1alpha1.ReasonUserWrong || strings.Count(got.Message, "user ann: no such rule") != 1 {
		t.Errorf("%s: %s", got.Reason, got.Message)
	}
}

func TestTheProgressOfAFullResyncIsToldInTenths(t *testing.T) {
	if got := transferInWords(&instance.Progress{DoneBytes: 379, TotalBytes: new(int64(1000))}); !strings.Contains(got, " 30% ") {
		t.Error(got)
	}
}

func TestAForcedPromotionNamesMissingBytesOnlyIfThereAreAny(t *testing.T) {
	for lag, named := range map[int64]bool{0: false, 1: true} {
		c, obs := wellCluster()
		c.Status.Standby = &v1alpha1.StandbyStatus{
			Phase: v1alpha1.StandbyFollowing, Source: "east:6379", LagBytes: &lag, CurrentAsOf: &metav1.Time{Time: ago(time.Minute)},
		}
		if got := newReport(c, obs, testNow).standbyAfter(); strings.Contains(got.Message, "are missing") != named {
			t.Errorf("with a lag of %d: %s", lag, got.Message)
		}
	}
}

// A standby knows the data up to a fork under the lost primary's ID, and would refuse a history that seems to leave that out.
func TestASuccessorThatEndsAtTheLastForkContinuesTheLostPrimary(t *testing.T) {
	for offset, want := range map[int64]string{499: "H", 500: "H", 501: "G"} {
		c, obs := wellCluster()
		electing(c)
		c.Status.Ancestors = []v1alpha1.Ancestor{{ID: "G", Through: 500}}
		chain := newDataSource(c, obs, testNow).ancestorsAfter(&Choice{Name: "demo-2", History: "G", Offset: offset})
		if last := chain[len(chain)-1]; last.ID != want || last.Through != offset {
			t.Errorf("at offset %d the ancestors are %+v, want them to end with %s", offset, chain, want)
		}
	}
}

// An election may wait for long, while the old primary lives on behind a partition (G5).
func TestTheBoundOfALossReachesUntilTheCommit(t *testing.T) {
	c, obs := wellCluster()
	electing(c)
	c.Status.Failover.FromOffsetLimit = new(int64(1))
	old := &obs.Members[0].View
	old.MadeAfter, old.Status.Window.WriteBytesPerSecond = ago(10*time.Second), new(100.0)
	step := Step{Kind: StepCommit, Epoch: 2, Choice: &Choice{Name: "demo-2", History: "H", Offset: 900, Standing: StandingSame}}
	got := Committed(c, step, obs, testNow, testNow).Status.Failover.FromOffsetLimit
	if want := *old.Status.Offset + 10*100*burst; got == nil || *got != want {
		t.Errorf("the bound is %d, want %d", number(got), want)
	}
}

func TestABacklogThatFitsKeepsItsSize(t *testing.T) {
	const room = 1000 // growth would have to leave an eighth of it free
	for was, want := range map[int64]int64{512: 512, 1000: 1000, 1024: 512} {
		if got := nextBacklogSize(was, 0, 64, room); got != want {
			t.Errorf("a backlog of %d bytes gets %d, want %d", was, got, want)
		}
	}
}

func TestAPromotionAfterTheLastWriteIsReportedWithoutLoss(t *testing.T) {
	c, obs := wellCluster()
	c.Spec.Standby = &v1alpha1.StandbySpec{Promote: v1alpha1.PromotePlanned}
	c.Status.Standby = &v1alpha1.StandbyStatus{Phase: v1alpha1.StandbyFollowing}
	obs.Members[0].View.Status.Origin = &instance.OriginState{Left: true, Standby: instance.StandbyState{Drained: true}}
	got := newReport(c, obs, testNow).standbyAfter()
	if got.Promotion != v1alpha1.PromotePlanned || got.LagBytes == nil || *got.LagBytes != 0 {
		t.Errorf("the promotion is reported as %+v", got)
	}
}
