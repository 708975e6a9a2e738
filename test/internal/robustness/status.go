package robustness

import (
	"regexp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Status is what the cluster's status has said from a moment on.
type Status struct {
	At      time.Duration
	Phase   string
	Primary string
	// SyncReplicas is how many replicas hold each write.
	SyncReplicas int
	// Available and Message are those of the condition PrimaryAvailable. Electing says that no primary acts at all.
	Available, Electing bool
	Message             string
	// Epoch and Replaced describe the last change of primary. ReportsLoss is false if its report rules a loss out.
	Epoch       int64
	Replaced    string
	ReportsLoss bool
	// MostBytesLost is the report's upper bound of the loss; negative if the report has none.
	MostBytesLost int64
}

// StatusOf returns what the judge needs of a cluster's status.
func StatusOf(st *v1alpha1.LockstepClusterStatus) Status {
	s := Status{Phase: string(st.Phase), Primary: st.Primary, SyncReplicas: int(st.SyncReplicas), Electing: st.Failover != nil}
	if available := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionPrimaryAvailable); available != nil {
		s.Available, s.Message = available.Status == metav1.ConditionTrue, available.Message
		s.Electing = s.Electing || available.Reason == v1alpha1.ReasonPrimaryUnreachable
	}
	if report := st.LastFailover; report != nil {
		s.Epoch, s.Replaced = report.Epoch, report.From
		rulesLossOut := report.AcknowledgedWritesKept || (report.BytesLostLimit != nil && *report.BytesLostLimit == 0)
		s.ReportsLoss, s.MostBytesLost = !rulesLossOut, -1
		if limit := report.BytesLostLimit; limit != nil {
			s.MostBytesLost = *limit
		}
	}
	return s
}

var advice = regexp.MustCompile(`kubectl (annotate lsc \S+ -n \S+ --overwrite( lockstep\.dev/[a-z-]+=[\w-]+)+|` +
	`delete pod \S+ -n [\w-]+( --now)?)`)

// Command returns the words of the first command in the message that keeps the spec; none if the message has no such command,
// or says to wait before running it.
func (s Status) Command() []string {
	if strings.Contains(s.Message, "Wait for the new pod") {
		return nil
	}
	return strings.Fields(advice.FindString(s.Message))
}

// namesWayOut reports whether the message has a command, or names the disk whose repair loses least.
func (s Status) namesWayOut() bool {
	return strings.Contains(s.Message, "kubectl ") || strings.Contains(s.Message, "repair its disk")
}

func (s Status) healthy() bool { return s.Phase == "Healthy" }
