package failover

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func TestARequestThatFailsBecauseTheOperatorIsLateConfirmsNoLoss(t *testing.T) {
	for failure, wantEpoch := range map[instance.Failure]int64{instance.FailureLate: 1, instance.FailureSilence: 2} {
		s := newStage(t)
		s.settle()
		s.losePrimary()()
		s.contacts["demo-1"].Break(&instance.TransportError{Failure: instance.FailureReset}, true, s.now)
		s.refusal = &instance.TransportError{Failure: failure}
		s.settle()
		if epoch := s.Cluster.Status.Epoch; epoch != wantEpoch {
			t.Errorf("after the failure %s the epoch is %d, want %d", failure, epoch, wantEpoch)
		}
		if _, renewing := s.grants.Assigned(); renewing != (wantEpoch == 1) {
			t.Errorf("after the failure %s the lease is renewed: %t", failure, renewing)
		}
	}
}

func TestAnAnswerConfirmsNoLoss(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.confirm(decide.Step{Kind: decide.StepConfirm, Names: names})
	if at := s.contacts["demo-1"].View.ConfirmedAt; !at.IsZero() {
		t.Errorf("the loss of a primary that has answered is confirmed at %v", at)
	}
}

func TestOnlyARealFailoverHoldsUpOtherClusters(t *testing.T) {
	breaks := func(failure instance.Failure) func(*stage) {
		return func(s *stage) { s.contacts["demo-1"].Break(&instance.TransportError{Failure: failure}, true, s.now) }
	}
	for _, tt := range []struct {
		name  string
		fault func(*stage)
		want  bool
	}{
		{"the primary's status is overdue", func(*stage) {}, false},
		{"its silence is not confirmed", breaks(instance.FailureSilence), false},
		{"its silence is confirmed", func(s *stage) {
			breaks(instance.FailureSilence)(s)
			s.contacts["demo-1"].Unanswered(s.now, s.now)
		}, true},
		{"its kernel has closed the stream", breaks(instance.FailureClosed), true},
	} {
		s := newStage(t)
		delete(s.statuses, "demo-1")
		s.passes(2 * time.Second)
		tt.fault(s)
		if err := s.observeAndDecide(); err != nil {
			t.Fatal(err)
		}
		if got := s.FailingOver(); got != tt.want {
			t.Errorf("%s (step %s): %t, want %t", tt.name, s.Decision.Step.Kind, got, tt.want)
		}
	}
}
