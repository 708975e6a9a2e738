package consistency

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Decision is what to do now, in this order.
type Decision struct {
	// Store, when set, is the next status.consistency.
	Store *v1alpha1.ConsistencyStatus
	// Start, when set, is the request that makes the primary start a check. The request is idempotent.
	Start *instance.CheckRequest
	// Wake is when to decide again if no instance reports anything new; zero: no need.
	Wake time.Time
}

// situation is the working state of one decision. The methods change only Decision and state, a copy of status.consistency.
type situation struct {
	Cluster
	Decision
	state *v1alpha1.ConsistencyStatus
	now   time.Time
}

// newSituation begins with the stored state, and adds what the cluster's status may lack: the findings on the volumes, a dispute that
// the last check calls for, and a person's answer to the dispute.
func newSituation(c Cluster, now time.Time) *situation {
	s := &situation{Cluster: c, state: c.stored().DeepCopy(), now: now}
	s.importVolumeFindings()
	s.openDispute()
	s.noteAnswer()
	return s
}

// stored returns status.consistency, and never nil.
func (c Cluster) stored() *v1alpha1.ConsistencyStatus {
	return cmp.Or(c.Status.Consistency, &v1alpha1.ConsistencyStatus{})
}

// Decide says what to do about checks and repairs. Decide does nothing during a change of primary, because a write of
// status.consistency could make the failover's own write of the status fail with a conflict.
func Decide(c Cluster, now time.Time) Decision {
	if !c.Steady {
		return Decision{}
	}
	s := newSituation(c, now)
	wereOpen := s.openFindings()
	s.noteRequest()
	s.reviewRepairs()
	s.followCheck()
	s.openDispute()
	s.closeDisputeIfAllAgree()
	s.noteCleared(wereOpen)
	s.beginRepair()
	s.beginCheck()
	if !equality.Semantic.DeepEqual(c.stored(), s.state) {
		s.Store = s.state
	}
	return s.Decision
}

// apiTime truncates a time to seconds, as the API server does. Otherwise the stored state would never equal the computed state.
func apiTime(t time.Time) metav1.Time { return metav1.NewTime(t.Truncate(time.Second)) }

// isDue reports whether a time has come. If not, isDue also schedules another decision for that time.
func (s *situation) isDue(t time.Time) bool {
	if !t.After(s.now) {
		return true
	}
	s.wakeAt(t)
	return false
}

// wakeAt schedules another decision for t at the latest.
func (s *situation) wakeAt(t time.Time) {
	if s.Wake.IsZero() || t.Before(s.Wake) {
		s.Wake = t
	}
}

// noteRequest turns a new value of the verify annotation into a waiting request. A check that is already running does not fulfil the
// request, because that check compares older data.
func (s *situation) noteRequest() {
	switch value, known := s.Annotations[v1alpha1.AnnotationVerify], s.state.Request; {
	case value == "":
		s.state.Request = nil
	case known == nil || known.Value != value:
		s.state.Request = &v1alpha1.CheckRequestStatus{Value: value, Phase: v1alpha1.RequestWaiting}
	}
}

// requestIs reports whether a user's request for a check exists, and is in one of these phases.
func (s *situation) requestIs(phases ...v1alpha1.CheckRequestPhase) bool {
	return s.state.Request != nil && slices.Contains(phases, s.state.Request.Phase)
}

// setRequestPhase tells the user how far the requested check is.
func (s *situation) setRequestPhase(phase v1alpha1.CheckRequestPhase, message string) {
	s.state.Request.Phase, s.state.Request.Message = phase, message
}
