package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Spreading is an attempt to move a replica, by deleting its pod. It is stored before the deletion.
type Spreading struct {
	// podUID is the pod that is deleted.
	PodUID string `json:"podUID"`

	// time is when the attempt began.
	Time metav1.Time `json:"time"`

	// attempts counts this attempt and those right before it that did not help.
	Attempts int32 `json:"attempts"`

	// sharing is how many pairs of instances shared a node, plus how many shared a zone. The move has helped if there are fewer now.
	Sharing int32 `json:"sharing"`

	// vacancies is a hash of the names of the nodes that would have been better.
	Vacancies string `json:"vacancies"`
}
