package failover

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// listening is a stage that remembers what people are told.
type listening struct {
	*stage
	failures []string
	reports  []*v1alpha1.FailoverReport
}

func newListening(t *testing.T) *listening {
	l := &listening{stage: newStage(t)}
	l.Host = l
	return l
}

func (l *listening) Failed(action string, _ error)             { l.failures = append(l.failures, action) }
func (l *listening) Completed(report *v1alpha1.FailoverReport) { l.reports = append(l.reports, report) }

func (l *listening) failedTo(text string) bool {
	return slices.ContainsFunc(l.failures, func(action string) bool { return strings.Contains(action, text) })
}

func TestAFailoverIsReportedOnce(t *testing.T) {
	l := newListening(t)
	l.settle()
	l.losePrimary()
	for range 5 {
		l.settle()
		l.passes(time.Second)
	}
	if len(l.reports) != 1 || l.reports[0].From != "demo-1" || l.reports[0].To != l.Cluster.Status.Primary {
		t.Errorf("the reports are %+v", l.reports)
	}
}

func TestALeaseThatIsWithheldIsReported(t *testing.T) {
	l := newListening(t)
	l.writeFails = []error{errTimeout}
	l.settle()
	if !l.failedTo("granting a lease") || l.renews() {
		t.Errorf("the failures are %q", l.failures)
	}
}

// Another leader may have stored the election, and counts on it that the old primary gets no more grants.
func TestRenewalsEndWithADecisionThatWantsNoLease(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.Decision.Lease = nil
	if err := s.grantLease(); err != nil {
		t.Fatal(err)
	}
	if lease, renewing := s.grants.Assigned(); renewing {
		t.Errorf("%+v is still renewed", lease)
	}
}

func TestFailedCutoversAreCountedUntilOneSucceeds(t *testing.T) {
	s := newStage(t)
	s.settle()
	for i, refusal := range []error{errTimeout, errTimeout, nil} {
		s.refusal = refusal
		if err := s.cutover(decide.Step{Kind: decide.StepCutover, Epoch: 1, Mode: instance.CutoverStop}); err != nil {
			t.Fatal(err)
		}
		if failed := s.Memory.failedCutover; (failed != nil) != (refusal != nil) || (failed != nil && failed.Failures != i+1) {
			t.Errorf("after attempt %d: %+v", i+1, failed)
		}
	}
}

func TestAFindingThatDoesNotReachItsVolumeIsReported(t *testing.T) {
	for _, refusal := range []error{nil, errTimeout} {
		l := newListening(t)
		l.statuses["demo-3"].Copy = &instance.CopyState{}
		l.passes(time.Millisecond)
		l.settle()
		l.Cluster.Status.Consistency = &v1alpha1.ConsistencyStatus{Repairs: []v1alpha1.ReplicaRepair{
			{Name: "demo-3", InstanceID: "id-demo-3", Phase: v1alpha1.RepairExcluded, FoundIn: "check"},
		}}
		l.refusal = refusal
		if untold := l.recordFindings(); (len(untold) > 0) != (refusal != nil) || l.failedTo("demo-3") != (refusal != nil) {
			t.Errorf("after %v: %q were not told, and the failures are %q", refusal, untold, l.failures)
		}
	}
}
