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
	// Start, when set, is for the primary. It may be sent any number of times.
	Start *instance.CheckRequest
	// Wake is when to decide again if no instance reports anything new; zero: no need.
	Wake time.Time
}

// situation is a cluster at one moment. Its methods change state, which is a copy, and the decision.
type situation struct {
	Cluster
	Decision
	state *v1alpha1.ConsistencyStatus
	now   time.Time
}

// newSituation begins with all that is known, which can be more than the status has stored.
func newSituation(c Cluster, now time.Time) *situation {
	s := &situation{Cluster: c, state: c.stored().DeepCopy(), now: now}
	s.recallFindings()
	s.openDispute()
	s.noteAnswer()
	return s
}

func (c Cluster) stored() *v1alpha1.ConsistencyStatus {
	return cmp.Or(c.Status.Consistency, &v1alpha1.ConsistencyStatus{})
}

// Decide says what to do about checks and repairs. It does nothing during a change of primary, whose own writes of
// the status must not meet a conflict.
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

// stamp is a time as the API server keeps it.
func stamp(t time.Time) metav1.Time { return metav1.NewTime(t.Truncate(time.Second)) }

// reached reports whether a time has come, and otherwise has the caller wake up then.
func (s *situation) reached(t time.Time) bool {
	if !t.After(s.now) {
		return true
	}
	s.wakeAt(t)
	return false
}

func (s *situation) wakeAt(t time.Time) {
	if s.Wake.IsZero() || t.Before(s.Wake) {
		s.Wake = t
	}
}

// noteRequest takes in a new value of the annotation. A check that runs already does not answer it: that has
// compared older data.
func (s *situation) noteRequest() {
	switch value, known := s.Annotations[v1alpha1.AnnotationVerify], s.state.Request; {
	case value == "":
		s.state.Request = nil
	case known == nil || known.Value != value:
		s.state.Request = &v1alpha1.CheckRequestStatus{Value: value, Phase: v1alpha1.RequestWaiting}
	}
}

// requestIs reports whether there is a request in one of these phases.
func (s *situation) requestIs(phases ...v1alpha1.CheckRequestPhase) bool {
	return s.state.Request != nil && slices.Contains(phases, s.state.Request.Phase)
}

func (s *situation) answer(phase v1alpha1.CheckRequestPhase, message string) {
	s.state.Request.Phase, s.state.Request.Message = phase, message
}
